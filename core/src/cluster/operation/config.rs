//! The goal and the settings of an operation.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::Cause;
use crate::cluster::planning::{self, Creation, PlanningError};
use crate::cluster::{Address, SLOTS};

/// The state into which an operation brings a cluster.
///
/// A node is named by its ID or as `host:port`. Where a primary is expected, a replica stands for its primary, so a
/// goal stays valid after a failover.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Deserialize), serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Goal {
    /// Lists the cluster's problems, and changes nothing.
    Check,
    /// Forms a cluster of the seeds, which must be empty. A shard's nodes are on different hosts where possible.
    /// Fewer than three primaries need `force`.
    Create {
        /// The number of replicas per primary.
        replicas: usize,
    },
    /// Adds an empty node. A new primary gets the cluster's functions, and no slots.
    AddNode {
        /// The new node's address.
        node: Address,
        /// The primary that the node replicates, if it is to be a replica.
        replica_of: Option<String>,
    },
    /// Resets a node, and makes all nodes forget it. A primary with slots first hands its shard to a replica.
    RemoveNode {
        /// The node to remove.
        node: String,
    },
    /// Gives a primary's slots and replicas to the other primaries, and then removes it.
    Dissolve {
        /// The node to remove.
        node: String,
    },
    /// Makes a replica the primary of its shard, without losing a write. If its primary is down, this needs `force`.
    Failover {
        /// The replica that takes over.
        node: String,
    },
    /// Makes a replica, or a primary without slots, a replica in another shard.
    Replicate {
        /// The node to move.
        node: String,
        /// The primary that it replicates in the end.
        primary: String,
    },
    /// Moves slots, with their keys in all databases.
    MoveSlots {
        /// The slots, from 0 to 16383.
        slots: Vec<u16>,
        /// The primary that gets them.
        to: String,
    },
    /// Gives a primary slots from all others, until it has a given number.
    Reshard {
        /// The number of slots that the primary has in the end, at least.
        total: u16,
        /// The primary that gets them.
        to: String,
    },
    /// Gives each primary its share of the slots, also one that has none yet.
    Rebalance {
        /// The weights by node. An unlisted primary has weight 1. A node with weight 0 ends without slots.
        weights: Vec<(String, f32)>,
    },
    /// Gives each primary its share of the memory that the keys take, also one that has no slots yet.
    RebalanceMemory {
        /// The weights by node, which must be positive. An unlisted primary has weight 1.
        weights: Vec<(String, f32)>,
    },
    /// Completes interrupted moves, assigns unowned slots, and returns stray keys to their slots' owners. It then lets
    /// each shard fail over, as far as a spare replica or a planned failover can.
    Fix,
}

impl Goal {
    /// Returns the addresses that the goal names.
    pub(super) fn addresses(&self) -> Vec<Address> {
        match self {
            Self::Check | Self::Create { .. } | Self::Fix => Vec::new(),
            Self::AddNode { node, replica_of } => {
                let primary = replica_of.as_deref().and_then(Address::parse);
                primary.into_iter().chain([node.clone()]).collect()
            }
            Self::Replicate { node, primary } => [node, primary]
                .into_iter()
                .filter_map(|name| Address::parse(name))
                .collect(),
            Self::RemoveNode { node }
            | Self::Dissolve { node }
            | Self::Failover { node }
            | Self::MoveSlots { to: node, .. }
            | Self::Reshard { to: node, .. } => Vec::from_iter(Address::parse(node)),
            Self::Rebalance { weights } | Self::RebalanceMemory { weights } => {
                weights.iter().filter_map(|(node, _)| Address::parse(node)).collect()
            }
        }
    }
}

/// The settings of a cluster operation.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Deserialize), serde(default))]
#[non_exhaustive]
pub struct Config {
    /// The nodes through which the others are found. For a new cluster, all its nodes.
    pub seeds: Vec<Address>,
    /// The user on all nodes, if it is not the default user.
    pub username: Option<String>,
    /// The password on all nodes.
    pub password: Option<String>,
    /// Whether to report the changes without making them. Default false.
    pub dry_run: bool,
    /// Whether to give up the keys and writes of primaries that are down, to reverse a move that cannot finish, and to create a
    /// cluster of fewer than three primaries. Default false.
    pub force: bool,
    /// Whether to use atomic slot migration where it is known to be sound. Default true.
    pub atomic: bool,
    /// The longest wait without progress, in milliseconds. Default 120,000.
    pub timeout_ms: u64,
    /// The most keys in one `MIGRATE`, from 1 to 10,000. A node with large keys sends fewer. Default 250.
    pub keys_per_migrate: u32,
    /// Whether to move a key that may block its nodes until they are failed over, that may exceed its receiver's
    /// limits, or that cannot be measured. Default false.
    pub allow_large_keys: bool,
    /// Whether a move may make its nodes evict keys, after a warning. Default false.
    pub allow_eviction: bool,
    /// Whether a change may leave slots unable to fail over, for lack of a usable replica or of a third primary. A fix
    /// then changes no roles. Default false.
    pub allow_less_redundancy: bool,
    /// Whether to go on although a server's release has a fault that can lose data. Atomic migration is then also used
    /// where only a coincidence can cause such a fault. Default false.
    pub allow_server_faults: bool,
    /// A safety rule to violate. For tests.
    #[cfg(feature = "broken-rules")]
    #[cfg_attr(feature = "serde", serde(skip))]
    pub broken: Option<BrokenRule>,
}

impl Config {
    /// Creates the default settings for a cluster.
    pub fn new(seeds: Vec<Address>) -> Self {
        Self {
            seeds,
            username: None,
            password: None,
            dry_run: false,
            force: false,
            atomic: true,
            timeout_ms: 120_000,
            keys_per_migrate: 250,
            allow_large_keys: false,
            allow_eviction: false,
            allow_less_redundancy: false,
            allow_server_faults: false,
            #[cfg(feature = "broken-rules")]
            broken: None,
        }
    }

    /// Creates the default settings with the addresses and the login of a URL. Also returns whether it asks for TLS.
    ///
    /// # Errors
    /// [`Cause::InvalidConfig`] if the URL is invalid, or has a database or options.
    #[cfg(feature = "client")]
    pub fn from_url(url: &str) -> Result<(Self, bool), super::Error> {
        use crate::client::{self, Servers};

        let parts = client::Config::from_url(url).map_err(|error| Cause::InvalidConfig(format!("{error}")))?;
        let seeds = match (parts.servers, parts.database, url.contains('?')) {
            (Servers::One(seed), 0, false) if seed.port != 0 => Vec::from([seed]),
            (Servers::Cluster { seeds }, 0, false) => seeds,
            _ => {
                let reason = "an operation's URL has only a login and the addresses of cluster nodes";
                return Err(Cause::InvalidConfig(reason.into()).into());
            }
        };
        let config = Self {
            username: parts.username,
            password: parts.password,
            ..Self::new(seeds)
        };
        Ok((config, parts.tls))
    }

    pub(super) fn check(&self, goal: &Goal) -> Result<(), Cause> {
        let reason = match goal {
            _ if self.seeds.is_empty() => "seeds must have at least one address".into(),
            _ if self.username.is_some() && self.password.is_none() => "username needs a password".into(),
            _ if self.timeout_ms == 0 => "timeout_ms must be at least 1".into(),
            _ if !(1..=10_000).contains(&self.keys_per_migrate) => "keys_per_migrate must be from 1 to 10000".into(),
            Goal::Check | Goal::AddNode { .. } | Goal::Replicate { .. } if self.force => {
                "force has no effect on this goal".into()
            }
            Goal::Check | Goal::Create { .. } | Goal::AddNode { .. } if self.allow_large_keys => {
                "this goal moves no keys, so allowing large keys has no effect".into()
            }
            Goal::Create { replicas } => return Ok(self.plan_creation(*replicas).map(drop)?),
            Goal::MoveSlots { slots, .. } => match slots.iter().max().ok_or(PlanningError::NoSlots)? {
                slot @ SLOTS.. => format!("a slot must be from 0 to 16383, found {slot}"),
                _ => return Ok(()),
            },
            Goal::Reshard { total, .. } if *total > SLOTS => format!("total must be at most 16384, found {total}"),
            Goal::RebalanceMemory { weights } if weights.iter().any(|(_, weight)| *weight == 0.0) => {
                "a balance of memory cannot empty a primary; balance by slots for a weight of 0".into()
            }
            Goal::Rebalance { weights } | Goal::RebalanceMemory { weights }
                if weights.iter().any(|(_, weight)| !(0.0..=f32::MAX).contains(weight)) =>
            {
                return Err(PlanningError::InvalidWeight.into());
            }
            _ => return Ok(()),
        };
        Err(Cause::InvalidConfig(reason))
    }

    pub(super) fn plan_creation(&self, replicas: usize) -> Result<Creation, PlanningError> {
        planning::create_at_least(if self.force { 1 } else { 3 }, &self.seeds, replicas, 0)
    }

    /// Returns the arguments of `AUTH`, which are none without a password.
    pub(super) fn login(&self) -> Vec<&str> {
        self.username.iter().chain(&self.password).map(String::as_str).collect()
    }

    #[cfg(feature = "broken-rules")]
    pub(super) fn breaks(&self, rule: BrokenRule) -> bool {
        self.broken == Some(rule)
    }

    #[cfg(not(feature = "broken-rules"))]
    pub(super) fn breaks(&self, _: BrokenRule) -> bool {
        false
    }
}

impl Default for Config {
    fn default() -> Self {
        Self::new(Vec::new())
    }
}

/// Omits the password.
impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config")
            .field("seeds", &self.seeds)
            .finish_non_exhaustive()
    }
}

/// A way in which tools have lost keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(
    not(feature = "broken-rules"),
    expect(unreachable_pub, reason = "the feature exports it")
)]
#[non_exhaustive]
pub enum BrokenRule {
    /// An owner that was counted empty goes on accepting keys.
    TrustCounts,
    /// The target claims drained slots without another look at the source.
    SkipOwnerCheck,
    /// A slot is closed while the target of its move is down.
    ForgetTarget,
    /// The slots of a primary that is down count as unowned.
    ForgetOwner,
    /// The hidden copy of a key that is on two nodes is deleted.
    DropDuplicates,
    /// Keys outside a node's slots are ignored.
    IgnoreStrays,
}

#[cfg(feature = "broken-rules")]
impl BrokenRule {
    /// All rules.
    pub const ALL: &[Self] = &[
        Self::TrustCounts,
        Self::SkipOwnerCheck,
        Self::ForgetTarget,
        Self::ForgetOwner,
        Self::DropDuplicates,
        Self::IgnoreStrays,
    ];

    /// Returns the rule's name in scripts.
    pub fn name(self) -> &'static str {
        match self {
            Self::TrustCounts => "trust-counts",
            Self::SkipOwnerCheck => "skip-owner-check",
            Self::ForgetTarget => "forget-target",
            Self::ForgetOwner => "forget-owner",
            Self::DropDuplicates => "drop-duplicates",
            Self::IgnoreStrays => "ignore-strays",
        }
    }
}
