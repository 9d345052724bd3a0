//! Settings for service discovery.

use alloc::string::String;
use alloc::vec::Vec;

use super::super::{Address, Millis};

/// Settings of a [`Discovery`](super::Discovery).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Config {
    /// The master name under which the sentinels monitor the primary.
    pub name: String,
    /// The addresses of the initial sentinels. At least one.
    pub sentinels: Vec<Address>,
    /// The time to connect to a sentinel and get its replies. Default 500 ms; at least 1.
    pub sentinel_timeout_ms: Millis,
    /// The time to connect to a server and verify its role. Default 1,000 ms; at least 1.
    pub node_timeout_ms: Millis,
    /// The time for which a request is retried before it fails. Default 10,000 ms. With 0, each sentinel is tried once.
    /// With no value, a request is retried forever.
    pub give_up_after_ms: Option<Millis>,
    /// The delay after a failed round of sentinel queries. It doubles with each failed round, up to
    /// [`max_backoff_ms`](Self::max_backoff_ms), plus up to 25% jitter. Default 100 ms; at least 1.
    pub backoff_ms: Millis,
    /// The maximum delay between failed rounds, before jitter. It is also the delay before a lost subscription is
    /// reopened. Default 2,000 ms.
    pub max_backoff_ms: Millis,
    /// The interval between checks that the primary has not changed, and that the replicas in use still follow it. A
    /// working connection does not prove that. Default 10,000 ms. With no value, there are no periodic checks.
    pub check_every_ms: Option<Millis>,
    /// The number of sentinels to subscribe to, in order to detect a failover immediately. Default 1; 0 disables
    /// subscriptions. Correctness does not depend on them.
    pub listeners: usize,
    /// The number of other sentinels that a sentinel must be able to reach for its answer to be trusted. Those that it
    /// reports as down do not count. Default 0.
    pub min_other_sentinels: usize,
    /// Whether to also query sentinels that other sentinels report, after the initial ones. Those reported as down are
    /// not added. Default true.
    pub learn_sentinels: bool,
    /// The maximum number of known sentinels. Default 64.
    pub max_sentinels: usize,
    /// The maximum number of pending requests. Default 1,024.
    pub max_requests: usize,
    /// The policy for replicas that have lost their link to the primary. Default [`Stale::LastResort`].
    pub stale: Stale,
    /// The NAT mapping: pairs of the announced address of a server or sentinel, and the address to connect to instead.
    pub nat: Vec<(Address, Address)>,
    /// The relative load-balancing weights of servers, by announced address. Default 1 for each; 0 excludes a server
    /// from load balancing.
    pub weights: Vec<(Address, u32)>,
    /// The random seed for backoff jitter, which keeps clients from retrying all at once.
    pub seed: u64,
    /// Whether to emit trace outputs that explain each decision. Default false.
    pub trace: bool,
}

/// The policy for reading from replicas that have lost their link to the primary, and so may have stale data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Stale {
    /// Use a stale replica only if no other permitted server is available, as happens during a failover.
    #[default]
    LastResort,
    /// Never use a stale replica.
    Never,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            name: String::new(),
            sentinels: Vec::new(),
            sentinel_timeout_ms: 500,
            node_timeout_ms: 1_000,
            give_up_after_ms: Some(10_000),
            backoff_ms: 100,
            max_backoff_ms: 2_000,
            check_every_ms: Some(10_000),
            listeners: 1,
            min_other_sentinels: 0,
            learn_sentinels: true,
            max_sentinels: 64,
            max_requests: 1_024,
            stale: Stale::LastResort,
            nat: Vec::new(),
            weights: Vec::new(),
            seed: 0,
            trace: false,
        }
    }
}

impl Config {
    /// Creates settings with a master name and the initial sentinels, and defaults for everything else.
    pub fn new(name: &str, sentinels: &[Address]) -> Self {
        Self {
            name: name.into(),
            sentinels: sentinels.to_vec(),
            ..Self::default()
        }
    }

    pub(super) fn check(&self) -> Result<(), &'static str> {
        let positive = [self.sentinel_timeout_ms, self.node_timeout_ms, self.backoff_ms];
        if self.name.is_empty() {
            Err("name must not be empty")
        } else if self.sentinels.is_empty() {
            Err("sentinels must not be empty")
        } else if self.sentinels.len() > self.max_sentinels {
            Err("the number of sentinels exceeds max_sentinels")
        } else if positive.iter().any(|&setting| setting < 1) {
            Err("sentinel_timeout_ms, node_timeout_ms and backoff_ms must be at least 1")
        } else if self.check_every_ms.is_some_and(|every_ms| every_ms < 1) {
            Err("check_every_ms must be at least 1")
        } else {
            Ok(())
        }
    }

    pub(super) fn map_address(&self, address: &Address) -> Address {
        let entry = self.nat.iter().find(|(announced, _)| announced.same(address));
        entry.map_or(address, |(_, real)| real).clone()
    }

    pub(super) fn weight(&self, address: &Address) -> u32 {
        let entry = self.weights.iter().find(|(announced, _)| announced.same(address));
        entry.map_or(1, |&(_, weight)| weight)
    }
}
