//! The command line of `quorate cluster`. An option that redis-cli has also goes by its name there.

use std::path::PathBuf;

use clap::{ArgGroup, Args, Subcommand, ValueHint};
use quorate::cluster::{Address, SLOTS};
use quorate_simulator::Time;

use crate::arguments::time;

pub(crate) const EXIT_CODES: &str = "Exit codes: 0 success; 1 the operation failed or was declined, or a check found a \
problem; 2 invalid input, or no seed is reachable; 128 + N signal N stopped it.\n\
The password comes from REDISCLI_AUTH or VALKEYCLI_AUTH, or from --askpass.";

const COUNTS: &str = "a repeated run would move more slots; pass --total with the primary's final number of slots, or \
list them with --slots";
const MIGRATE_TIMEOUT: &str =
    "the timeout of MIGRATE follows from cluster-node-timeout; see --timeout and --allow-large-keys";

#[derive(Debug, Args)]
pub(crate) struct Cluster {
    #[command(subcommand)]
    pub(super) action: Action,
    /// The longest wait without progress [default: 120s]
    #[arg(long, global = true, value_name = "TIME", value_parser = time)]
    pub(super) timeout: Option<Time>,
    /// Print the result as one line of JSON
    #[arg(long, global = true)]
    pub(super) json: bool,
    #[arg(long, global = true, value_parser = refuse(MIGRATE_TIMEOUT), hide = true)]
    cluster_timeout: Option<u16>,
    #[command(flatten)]
    pub(super) connection: Connection,
}

#[derive(Debug, Subcommand)]
pub(super) enum Action {
    /// Print the shards, and each problem with its remedy
    #[command(after_help = EXIT_CODES)]
    Check {
        #[command(flatten)]
        seeds: Seeds,
    },
    /// Form a cluster of empty nodes
    #[command(after_help = EXIT_CODES)]
    Create {
        /// All nodes, as HOST:PORT or in one URL
        #[arg(value_name = "NODE", required = true)]
        nodes: Vec<String>,
        /// The number of replicas per primary
        #[arg(long, visible_alias = "cluster-replicas", value_name = "COUNT", default_value_t = 0)]
        replicas: usize,
        /// Create a cluster of fewer than three primaries, which cannot fail over by itself
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        consent: Consent,
    },
    /// Add an empty node, as a primary without slots or as a replica
    #[command(after_help = EXIT_CODES)]
    AddNode {
        /// The new node, as HOST:PORT
        #[arg(value_name = "NEW")]
        node: String,
        #[command(flatten)]
        seeds: Seeds,
        /// Make it a replica of this primary, given by its ID or as HOST:PORT
        #[arg(
            long,
            visible_alias = "cluster-master-id",
            alias = "cluster-primary-id",
            value_name = "NODE"
        )]
        replica_of: Option<String>,
        /// Has no further effect; redis-cli needs it beside --cluster-master-id
        #[arg(long, alias = "cluster-replica", requires = "replica_of", hide = true)]
        cluster_slave: bool,
        #[command(flatten)]
        consent: Consent,
    },
    /// Reset a node and forget it. A primary first hands its shard to a replica
    #[command(visible_alias = "del-node", after_help = EXIT_CODES)]
    RemoveNode {
        /// A node that stays, as HOST:PORT or as a URL. Separate several by commas
        seed: String,
        /// The node to remove, by its ID or as HOST:PORT
        node: String,
        /// Give a primary's slots and replicas to the other primaries instead
        #[arg(long)]
        dissolve: bool,
        #[command(flatten)]
        moving: Moving,
    },
    /// Make a replica the primary of its shard, without losing a write
    #[command(after_help = EXIT_CODES)]
    Failover {
        /// The replica that takes over, as HOST:PORT or as a URL
        node: String,
        /// Take over although its primary is down, which loses the writes that it has not received
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        consent: Consent,
    },
    /// Move a replica to another primary
    #[command(after_help = EXIT_CODES)]
    Replicate {
        /// The replica, or a primary without slots, as HOST:PORT or as a URL
        node: String,
        /// Its new primary, by its ID or as HOST:PORT
        primary: String,
        #[command(flatten)]
        consent: Consent,
    },
    /// Move slots, with their keys, to a primary
    #[command(visible_alias = "reshard", after_help = EXIT_CODES, group = ArgGroup::new("amount").required(true))]
    Move {
        #[command(flatten)]
        seeds: Seeds,
        /// The primary that gets the slots, by its ID or as HOST:PORT
        #[arg(long, visible_alias = "cluster-to", value_name = "NODE")]
        to: String,
        /// Move these slots, such as 0-99,512
        #[arg(long, group = "amount", value_name = "RANGES", value_delimiter = ',', value_parser = slot_range)]
        slots: Vec<(u16, u16)>,
        /// Take slots from all other primaries, until it has this many
        #[arg(long, group = "amount", value_name = "COUNT")]
        total: Option<u16>,
        #[arg(long, value_parser = refuse(COUNTS), hide = true)]
        cluster_slots: Option<u16>,
        #[arg(long, value_parser = refuse(COUNTS), hide = true)]
        cluster_from: Option<u16>,
        #[command(flatten)]
        moving: Moving,
    },
    /// Give each primary its share of the slots, also one that has none yet
    #[command(after_help = EXIT_CODES)]
    Rebalance {
        #[command(flatten)]
        seeds: Seeds,
        /// A primary's weight, which is 1 otherwise. Weight 0 empties it. May be repeated
        #[arg(long = "weight", visible_alias = "cluster-weight", value_name = "NODE=WEIGHT")]
        #[arg(num_args = 1.., value_parser = weight)]
        weights: Vec<(String, f32)>,
        /// Share the memory of the keys instead of the number of slots
        #[arg(long)]
        by_memory: bool,
        /// Always applies
        #[arg(long, alias = "cluster-use-empty-primaries", hide = true)]
        cluster_use_empty_masters: bool,
        #[command(flatten)]
        moving: Moving,
    },
    /// Complete interrupted moves, assign unowned slots, return stray keys, and let each shard fail over
    #[command(after_help = EXIT_CODES)]
    Fix {
        #[command(flatten)]
        seeds: Seeds,
        #[command(flatten)]
        moving: Moving,
    },
}

#[derive(Debug, Args)]
pub(super) struct Seeds {
    /// One or more of the cluster's nodes, as HOST:PORT or in one URL
    #[arg(value_name = "SEED", required = true)]
    pub(super) seeds: Vec<String>,
}

#[derive(Debug, Args)]
pub(super) struct Consent {
    /// Do not ask before the changes
    #[arg(short, long, visible_alias = "cluster-yes")]
    pub(super) yes: bool,
    /// Only check and print the plan
    #[arg(long, visible_alias = "cluster-simulate")]
    pub(super) dry_run: bool,
    /// Leave slots unable to fail over, for lack of a usable replica or of a third primary
    #[arg(long)]
    pub(super) allow_less_redundancy: bool,
    /// Go on although a server's release has a fault that can lose data
    #[arg(long)]
    pub(super) allow_server_faults: bool,
}

/// The options of the actions that move keys.
#[derive(Debug, Args)]
pub(super) struct Moving {
    #[command(flatten)]
    pub(super) consent: Consent,
    /// Give up the keys of primaries that are down, and let fix reverse a move that cannot finish
    #[arg(
        long,
        visible_alias = "cluster-fix-with-unreachable-masters",
        alias = "cluster-fix-with-unreachable-primaries"
    )]
    pub(super) force: bool,
    /// Move key by key, also where the servers have atomic slot migration
    #[arg(long)]
    pub(super) no_atomic: bool,
    /// The most keys in one MIGRATE [default: 250]
    #[arg(long, visible_alias = "cluster-pipeline", value_name = "COUNT")]
    pub(super) keys_per_migrate: Option<u32>,
    /// Move a key that may block its nodes until they are failed over, or may exceed its receiver's limits
    #[arg(long)]
    pub(super) allow_large_keys: bool,
    /// Let the move make its nodes evict keys
    #[arg(long)]
    pub(super) allow_eviction: bool,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Connection")]
pub(super) struct Connection {
    /// The ACL user on all nodes
    #[arg(long, global = true, value_name = "NAME")]
    pub(super) user: Option<String>,
    /// Ask for the password
    #[arg(long, global = true)]
    pub(super) askpass: bool,
    /// Connect with TLS, as a rediss:// URL does
    #[arg(long, global = true)]
    pub(super) tls: bool,
    /// Trust the authorities in this PEM file [default: the system's]
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(super) cacert: Option<PathBuf>,
    /// Present this PEM certificate chain
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(super) cert: Option<PathBuf>,
    /// The certificate's private key [default: in the certificate's file]
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath, requires = "cert")]
    pub(super) key: Option<PathBuf>,
    /// The name to ask for and to verify on all nodes [default: each node's host name, or its address]
    #[arg(long, global = true, value_name = "NAME")]
    pub(super) sni: Option<String>,
    /// Accept a trusted certificate for any name, as redis-cli does
    #[arg(long, global = true)]
    pub(super) any_name: bool,
    /// Accept any certificate
    #[arg(long, global = true)]
    pub(super) insecure: bool,
}

/// Parses `HOST:PORT`. The error omits anything that may be a login.
pub(super) fn address(text: &str) -> Result<Address, String> {
    let shown = text.rsplit('@').next().unwrap_or_default();
    Address::parse(text).ok_or_else(|| format!("expected an address as HOST:PORT, found {shown:?}"))
}

fn slot_range(text: &str) -> Result<(u16, u16), &'static str> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.trim().parse(), last.trim().parse()) {
        (Ok(first), Ok(last @ ..SLOTS)) if first <= last => Ok((first, last)),
        _ => Err("expected a slot from 0 to 16383, or FIRST-LAST"),
    }
}

fn weight(text: &str) -> Result<(String, f32), &'static str> {
    let parsed = text
        .rsplit_once('=')
        .and_then(|(node, weight)| Some((node.into(), weight.parse().ok()?)));
    parsed.ok_or("expected NODE=WEIGHT, such as 10.0.0.1:6379=2")
}

/// Returns the parser of an option of redis-cli that has no equivalent.
fn refuse(reason: &'static str) -> impl Fn(&str) -> Result<u16, &'static str> + Clone {
    move |_| Err(reason)
}
