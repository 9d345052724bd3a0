//! The state of a simulated `redis-server`. Replication comes from [`quorate::replication::Server`]; the submodules add
//! the rest.

mod acl;
mod commands;
mod conditions;
mod config;
mod connections;
mod databases;
mod datasets;
mod disk;
mod lifecycle;
mod pubsub;
mod replication;
#[cfg(feature = "lua")]
mod scripts;
mod sessions;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::replication::{Config as ServerConfig, History, ReplicationId, Server, Stored};
use quorate::resp::{Bytes, RequestDecoder};

use super::data::{KeyChange, Shared, is_write};
use super::{clock_ms, node_at, payload, run_id};
use crate::base::network::{Address, ConnectionIds};
use crate::base::random::Random;
use crate::base::time::Time;
use crate::scene::effects::Effects;
pub(crate) use acl::user::{User, digest as password_digest};
use commands::admin;
pub(crate) use commands::admin::Interruption;
pub(crate) use conditions::Condition;
use config::options;
pub(crate) use pubsub::Subscription;
use sessions::{clients, schedule, session};

/// An inbound connection.
#[derive(Clone, Debug)]
struct Peer {
    address: Address,
    client: clients::Client,
    /// Whether it is a sentinel that has subscribed to the hello channel.
    subscribed: bool,
    /// The commands queued since `MULTI`.
    queued: Option<Vec<Vec<Bytes>>>,
    /// Present if the peer is a replica, whose requests arrive as bytes.
    requests: Option<RequestDecoder>,
    /// A command that waits for the end of a pause, and the commands after it.
    held: VecDeque<payload::Payload>,
}

impl Peer {
    /// Returns whether a command would be propagated to replicas.
    fn may_replicate(&self, argv: &[Bytes]) -> bool {
        let is = |argv: &[Bytes], word: &[u8]| argv.first().is_some_and(|name| name.eq_ignore_ascii_case(word));
        let propagates = |argv: &[Bytes]| is_write(argv) || is(argv, b"PUBLISH");
        propagates(argv) || (is(argv, b"EXEC") && self.queued.iter().flatten().any(|argv| propagates(argv)))
    }
}

/// The connection to the master.
#[derive(Clone, Copy, Debug)]
struct Link {
    attempt: u64,
    connection: u64,
    node: u64,
}

/// The state of a running server, which a crash discards.
#[derive(Clone, Debug)]
struct Process {
    server: Server,
    run_id: String,
    peers: BTreeMap<u64, Peer>,
    /// Additional state for the peers that are guests.
    guests: BTreeMap<u64, session::Session>,
    /// The guests that watch keys.
    watchers: BTreeSet<u64>,
    schedule: schedule::Schedule,
    subscribers: pubsub::Subscribers,
    admin: admin::Admin,
    link: Option<Link>,
    /// The connection to the master, as `CLIENT LIST` shows it.
    link_client: clients::Client,
    /// The snapshot that is sent to replicas.
    snapshot: Shared,
    /// The bytes of an incoming snapshot received so far.
    loading: Vec<u8>,
    /// When a slow load of that snapshot ends.
    load_ends: Option<Time>,
    /// Whether the stream has applied a `MULTI` and not its `EXEC`.
    in_transaction: bool,
    saved_at: Time,
    was_master: bool,
    /// The end of the current `CLIENT PAUSE`.
    paused_until: Time,
    /// Whether any command is held back by a pause.
    has_held_commands: bool,
    #[cfg(feature = "lua")]
    scripts: scripts::Scripts,
}

impl Process {
    fn is_paused(&self, now: Time) -> bool {
        now < self.paused_until || self.server.is_failing_over() || self.admin.holds_writes(now)
    }
}

/// A disk write in progress.
#[derive(Clone, Debug)]
enum DiskWrite {
    /// A snapshot for replicas.
    ForReplicas,
    /// A snapshot that survives a crash.
    Saved(Shared, Stored),
    /// The auxiliary file.
    File { ticket: u64, text: String },
}

/// A server's settings.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings {
    /// The replication settings. Each start derives a new seed from this one.
    pub(crate) replication: ServerConfig,
    /// The interval between saves of the dataset to disk; 0 disables them.
    pub(crate) save_every: Time,
    /// The node whose replication history the initial dataset belongs to.
    pub(crate) founder: u64,
    /// The initial master, if the server starts as a replica.
    pub(crate) follows: Option<u64>,
    /// The initial content of the auxiliary file, which a cluster node uses as `nodes.conf`.
    pub(crate) file: Option<String>,
    /// Broken rule: keeps old data when loading the master's snapshot.
    #[cfg(feature = "broken-rules")]
    pub(crate) keeps_data: bool,
    /// Broken rule: accepts writes without checking `min-replicas-to-write`.
    #[cfg(feature = "broken-rules")]
    pub(crate) ignores_lag: bool,
}

/// A server with its disk.
#[derive(Clone, Debug)]
pub(crate) struct Redis {
    pub(crate) id: u64,
    settings: Settings,
    process: Option<Process>,
    /// The dataset. While the server is down, the dataset that it had when it stopped.
    data: Shared,
    saved: Option<(Shared, Stored)>,
    file: Option<String>,
    /// The keys added or removed since the last `take_key_changes`, or `None` if other changes are possible.
    key_changes: Option<Vec<KeyChange>>,
    /// Whether guests wrote since the last tick. This avoids recounting the keys after each of their writes.
    guests_wrote: bool,
    /// Whether a cluster node decides when guests are served.
    pub(crate) in_cluster: bool,
    /// `replicaof` in the configuration file.
    follows: Option<u64>,
    /// The options that guests have changed in the configuration file.
    rewritten: options::Changes,
    /// The users in the configuration file.
    saved_users: acl::Users,
    /// The request that the engine has to carry out after the present input.
    interruption: Option<Interruption>,
    writing: VecDeque<DiskWrite>,
    starts: u64,
    operator_commands: u64,
    /// The offset of its clock from the world's, in milliseconds.
    pub(crate) ahead_ms: i64,
    /// The offset of the date that guests see from its clock, in milliseconds.
    date_offset_ms: i64,
    /// The password that guests need. Without one, any password is accepted.
    pub(crate) password: Option<Bytes>,
    connection_ids: ConnectionIds,
    /// The history last reported to the invariant checkers.
    reported: Option<History>,
    /// `key-load-delay`: how long each key of a primary's snapshot takes to load.
    key_load_delay: Time,
    /// `stream-transactions`: whether each write reaches replicas between `MULTI` and `EXEC`.
    wraps_writes: bool,
    /// The number of writes refused with `NOREPLICAS`.
    pub(crate) refused: u64,
}

impl Redis {
    /// Creates a stopped server. Its saved dataset shares a history with its master and replicas.
    pub(crate) fn new(id: u64, settings: Settings) -> Self {
        let founding = ReplicationId::parse(run_id(settings.founder, 0).as_bytes());
        let saved = founding.map(|id| (Shared::default(), Stored { id, offset: 0 }));
        Self {
            id,
            process: None,
            data: Shared::default(),
            saved,
            file: settings.file.clone(),
            key_changes: Some(Vec::new()),
            guests_wrote: false,
            in_cluster: false,
            follows: settings.follows,
            rewritten: options::Changes::new(),
            saved_users: acl::Users::default(),
            interruption: None,
            writing: VecDeque::new(),
            starts: 0,
            operator_commands: 0,
            // Stagger the clocks, so that they do not all reach the next second together.
            ahead_ms: Random::new(settings.replication.seed, 500 + id)
                .below(1_000)
                .cast_signed(),
            date_offset_ms: 0,
            password: None,
            connection_ids: ConnectionIds::of(Address::Node(id)),
            reported: None,
            key_load_delay: 0,
            wraps_writes: false,
            refused: 0,
            settings,
        }
    }

    pub(crate) fn server(&self) -> Option<&Server> {
        self.process.as_ref().map(|process| &process.server)
    }

    fn running(&self) -> Result<&Process, &'static str> {
        self.process.as_ref().ok_or("ERR down")
    }

    fn running_mut(&mut self) -> Result<&mut Process, &'static str> {
        self.process.as_mut().ok_or("ERR down")
    }

    pub(crate) fn data(&self) -> &Shared {
        &self.data
    }

    pub(crate) fn clock_ms(&self, now: Time) -> u64 {
        clock_ms(now, self.ahead_ms).max(0).cast_unsigned()
    }

    /// Returns the Unix time in milliseconds that guests see: in `TIME`, expiry and stream IDs.
    pub(super) fn date_ms(&self, now: Time) -> u64 {
        self.clock_ms(now).saturating_add_signed(self.date_offset_ms)
    }

    /// Sets the date that guests see. Replication and failover keep their clock, so they notice no jump.
    pub(crate) fn set_date(&mut self, now: Time, date_ms: i64) {
        self.date_offset_ms = date_ms.saturating_sub_unsigned(self.clock_ms(now));
    }

    /// Returns whether two servers belong to one cluster or one replication group.
    pub(super) fn shares_keys_with(&self, other: &Self) -> bool {
        self.in_cluster || self.settings.founder == other.settings.founder
    }

    /// Returns the master's node number, if this server is a replica.
    pub(crate) fn follows(&self) -> Option<u64> {
        match &self.process {
            Some(process) => process.server.primary().and_then(|primary| node_at(&primary.host)),
            None => self.follows,
        }
    }

    pub(crate) fn connections(&self) -> usize {
        self.process.as_ref().map_or(0, |process| process.peers.len())
    }

    /// Sets the master to replicate at the next start.
    pub(crate) fn follow(&mut self, node: Option<u64>) {
        self.follows = node;
    }

    /// Returns the keys that were added or removed since the last call, or `None` if they must be counted again.
    pub(crate) fn take_key_changes(&mut self) -> Option<Vec<KeyChange>> {
        self.key_changes.replace(Vec::new())
    }

    /// Applies a write of a simulated client to the dataset.
    fn apply_write<T: AsRef<[u8]>>(&mut self, args: &[T]) {
        let changes = alloc::sync::Arc::make_mut(&mut self.data).apply(args);
        match &mut self.key_changes {
            _ if changes.is_empty() => {}
            Some(pending) if self.in_cluster && !self.guests_wrote => pending.extend(changes),
            _ => self.key_changes = None,
        }
    }

    fn process_outputs(&mut self, now: Time, effects: &mut Effects) {
        self.replicate(now, effects);
        self.release(now, effects);
        if !self.in_cluster {
            self.serve_guests(None, now, effects);
        }
    }

    /// Appends the server's state as text, for the state hash.
    pub(crate) fn describe(&self, into: &mut String) {
        let _ = match &self.process {
            None => writeln!(into, "server {} down", self.id),
            Some(process) => writeln!(
                into,
                "server {} {} {} {} link {} good {} replicas {} peers {}",
                self.id,
                role_name(process.server.is_primary()),
                process.server.history().id,
                process.server.history().offset,
                process.server.link_state().as_str(),
                process.server.good_replicas(),
                process.server.replicas().count(),
                process.peers.len(),
            ),
        };
        let _ = writeln!(
            into,
            "follows {} ahead {} writing {} refused {} data {:016x}",
            crate::base::hash::optional(self.follows()),
            self.ahead_ms,
            self.writing.len(),
            self.refused,
            crate::base::hash::hash(&self.data.encode())
        );
    }
}

/// Returns the role's name as in the `ROLE` reply.
pub(crate) fn role_name(master: bool) -> &'static str {
    if master { "master" } else { "slave" }
}
