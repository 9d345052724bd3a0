//! The settings of a Redis Cluster world.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::client::{self, Servers};
use quorate::cluster::SLOTS;
use quorate::cluster::bus::NodeId;
use quorate::cluster::node::{Config as NodeConfig, Profile};

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::settings::{number, settings, switch, time};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::redis::node_id::name;
use crate::redis::{SERVER_PORT, Settings, host};

/// A safety rule of Redis Cluster that can be broken on purpose, to show which invariant depends on it.
#[cfg(feature = "broken-rules")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrokenCluster {
    /// A restarted node forgets the epoch in which it last voted.
    ForgetVote,
    /// A node's `nodes.conf` is reported as durable before it is.
    VoteBeforeDurable,
    /// A server accepts writes although it considers the cluster down.
    ServeWhenDown,
    /// A replica starts a failover regardless of the age of its data.
    IgnoreAge,
    /// At the end of a slot migration, the old owner is notified before the new one.
    OldOwnerFirst,
    /// A replica keeps its old data when it loads its master's snapshot.
    KeepData,
    /// A restarted node loses the last peer in its `nodes.conf`.
    LoseLine,
}

#[cfg(feature = "broken-rules")]
impl BrokenCluster {
    /// All rules, with their names in scripts.
    pub const ALL: [(&'static str, Self); 7] = [
        ("forget-vote", Self::ForgetVote),
        ("vote-before-durable", Self::VoteBeforeDurable),
        ("serve-when-down", Self::ServeWhenDown),
        ("ignore-age", Self::IgnoreAge),
        ("old-owner-first", Self::OldOwnerFirst),
        ("keep-data", Self::KeepData),
        ("lose-line", Self::LoseLine),
    ];
}

settings! {
    /// The settings of a Redis Cluster world. [`ClusterConfig::default`] gives three masters with one replica each. The
    /// names are those of `redis.conf`, without `cluster-`.
    ///
    /// Machines are numbered as by `redis-cli --cluster create`: the masters, which share the slots evenly, then the
    /// replicas of the first master, those of the second, and so on. Spare servers come last. The cluster is already
    /// formed when the world starts.
    ClusterConfig {
        /// The initial number of masters: 1 to 100.
        "masters" masters: u64, number = 3;
        /// The number of replicas per master: 0 to 5.
        "replicas" replicas: u64, number = 1;
        /// The number of additional servers that have not joined the cluster: 0 to 9.
        "spares" spares: u64, number = 0;
        /// The server to imitate where implementations differ: `redis` (version 7.0) or `valkey`.
        "profile" profile: Profile, profile = Profile::Redis;
        /// `cluster-node-timeout`: the time without a reply after which a node is flagged `PFAIL`. Redis defaults to
        /// 15s.
        "node-timeout" node_timeout: Time, time = 2 * SECOND;
        /// `cluster-replica-validity-factor`: the number of node timeouts for which a replica may be disconnected from
        /// its master and still fail over.
        "replica-validity-factor" replica_validity_factor: u64, number = 10;
        /// `cluster-migration-barrier`: the number of replicas that a master must keep when one migrates to another
        /// master.
        "migration-barrier" migration_barrier: u64, number = 1;
        /// `cluster-allow-replica-migration`: whether replicas migrate to masters that have none.
        "allow-replica-migration" allow_replica_migration: bool, switch = true;
        /// `cluster-replica-no-failover`: whether replicas fail over only on a manual command.
        "replica-no-failover" replica_no_failover: bool, switch = false;
        /// `cluster-require-full-coverage`: whether the whole cluster is down if any slot is not served.
        "require-full-coverage" require_full_coverage: bool, switch = true;
        /// `cluster-allow-reads-when-down`: whether nodes serve reads while the cluster is down.
        "allow-reads-when-down" allow_reads_when_down: bool, switch = false;
        /// `repl-ping-replica-period`: the interval at which a master pings its replicas.
        "repl-ping-replica-period" repl_ping_period: Time, time = 10 * SECOND;
        /// `min-replicas-to-write` on every server: the number of good replicas that a master needs to accept writes.
        "min-replicas-to-write" min_replicas_to_write: u64, number = 0;
        /// `min-replicas-max-lag` on every server: the largest lag of a good replica, in seconds.
        "min-replicas-max-lag" min_replicas_max_lag: u64, number = 10;
        /// The interval at which servers save their data to disk, where it survives a crash; `0s` disables saving.
        "save-every" save_every: Time, time = SECOND;
        /// `repl-diskless-sync-delay`: how long a master waits for more replicas before it starts a full sync.
        "sync-delay" sync_delay: Time, time = 5 * SECOND;
        /// The number of redirects that a client follows before it fails a command.
        "max-redirects" max_redirects: u64, number = 16;
    }
    and {
        /// The rules to break. Empty by default.
        #[cfg(feature = "broken-rules")]
        broken: Vec<BrokenCluster> = Vec::new();
    }
}

impl ClusterConfig {
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        self.set_own(name, value)
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        self.own()
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        let reason = if !(1..=100).contains(&self.masters) {
            "masters must be 1 to 100"
        } else if self.replicas > 5 || self.spares > 9 {
            "replicas must be at most 5, and spares at most 9"
        } else if !(100 * MILLISECOND..=crate::base::config::MAX_TIME).contains(&self.node_timeout) {
            "node-timeout must be at least 100ms and at most an hour"
        } else if !(SECOND..=3_600 * SECOND).contains(&self.repl_ping_period) {
            "repl-ping-replica-period must be at least 1s and at most an hour"
        } else if self.min_replicas_max_lag > 3_600
            || self.sync_delay > 3_600 * SECOND
            || self.save_every > 3_600 * SECOND
        {
            "times must be at most an hour"
        } else if self.save_every != 0 && self.save_every < 10 * MILLISECOND {
            "save-every must be 0s or at least 10ms"
        } else if self.replica_validity_factor > 1_000_000 || self.migration_barrier > 100 || self.max_redirects > 1_000
        {
            "replica-validity-factor must be at most 1000000, migration-barrier 100, and max-redirects 1000"
        } else {
            return Ok(());
        };
        Err(Error::InvalidConfig(reason))
    }

    /// Returns the initial number of cluster members.
    pub(crate) fn members(&self) -> u64 {
        self.masters * (self.replicas + 1)
    }

    /// Returns the number of machines, including spares.
    pub(crate) fn machines(&self) -> u64 {
        self.members() + self.spares
    }

    /// Returns a node's initial master, or `None` if it does not start as a replica.
    pub(crate) fn first_master(&self, node: u64) -> Option<u64> {
        (node > self.masters && node <= self.members()).then(|| (node - self.masters - 1) / self.replicas + 1)
    }

    /// Returns a master's initial slot range, as `redis-cli --cluster create` assigns it.
    fn first_slots(&self, master: u64) -> (u64, u64) {
        let share = |master: u64| (2 * u64::from(SLOTS) * master + self.masters) / (2 * self.masters);
        (share(master - 1), share(master) - 1)
    }

    /// Returns the master whose initial range has a slot.
    pub(crate) fn first_owner(&self, slot: u16) -> Option<u64> {
        (1..=self.masters).find(|master| u64::from(slot) <= self.first_slots(*master).1)
    }

    /// Returns the settings of client `id`. Each client has other seed nodes.
    pub(super) fn client(&self, id: u64) -> client::Config {
        let members = self.members();
        let seeds = (0..members.min(3)).map(|index| super::address((id - 1 + index) % members + 1));
        let mut config = client::Config::default();
        config.servers = Servers::Cluster { seeds: seeds.collect() };
        config.max_redirects = u32::try_from(self.max_redirects).unwrap_or(u32::MAX);
        config
    }

    /// Returns the settings of server `id`.
    pub(super) fn server(&self, id: u64, world: &Config) -> Settings {
        Settings {
            replication: quorate::replication::Config {
                min_replicas_to_write: self.min_replicas_to_write,
                min_replicas_max_lag_s: self.min_replicas_max_lag,
                diskless_delay_s: self.sync_delay / SECOND,
                ping_period_s: self.repl_ping_period / SECOND,
                seed: world.seed,
                ..quorate::replication::Config::default()
            },
            save_every: self.save_every,
            founder: self.first_master(id).unwrap_or(id),
            follows: self.first_master(id),
            file: self.first_file(id),
            #[cfg(feature = "broken-rules")]
            keeps_data: self.is_broken(BrokenCluster::KeepData),
            ..Settings::default()
        }
    }

    /// Returns the settings of cluster node `id`. A saved `nodes.conf` overrides `node_id`.
    pub(super) fn node(&self, id: u64, node_id: NodeId, seed: u64) -> NodeConfig {
        let factor = u32::try_from(self.replica_validity_factor).unwrap_or(u32::MAX);
        #[cfg(feature = "broken-rules")]
        let factor = if self.is_broken(BrokenCluster::IgnoreAge) {
            0
        } else {
            factor
        };
        NodeConfig {
            profile: self.profile,
            announce_ip: host(id),
            node_timeout: self.node_timeout / MILLISECOND,
            replica_validity_factor: factor,
            repl_ping_period_s: u32::try_from(self.repl_ping_period / SECOND).unwrap_or(u32::MAX),
            migration_barrier: u32::try_from(self.migration_barrier).unwrap_or(u32::MAX),
            allow_replica_migration: self.allow_replica_migration,
            replica_no_failover: self.replica_no_failover,
            require_full_coverage: self.require_full_coverage,
            trace: true,
            ..NodeConfig::new(node_id, SERVER_PORT, seed)
        }
    }

    /// Returns a node's initial `nodes.conf`, which lists all members. A spare has none.
    fn first_file(&self, id: u64) -> Option<String> {
        use core::fmt::Write as _;
        if id > self.members() {
            return None;
        }
        let mut text = String::new();
        for node in 1..=self.members() {
            let myself = if node == id { "myself," } else { "" };
            let bus = SERVER_PORT + 10_000;
            let _ = write!(text, "{} {}:{SERVER_PORT}@{bus} {myself}", name(node, 0), host(node));
            let _ = match self.first_master(node) {
                Some(master) => writeln!(text, "slave {} 0 0 {master} connected", name(master, 0)),
                None => {
                    let (first, last) = self.first_slots(node);
                    writeln!(text, "master - 0 0 {node} connected {first}-{last}")
                }
            };
        }
        let _ = writeln!(text, "vars currentEpoch {} lastVoteEpoch 0", self.masters);
        Some(text)
    }

    /// Breaks the rule with the given name, such as `forget-vote`.
    ///
    /// # Errors
    /// [`Error::UnknownRule`] if there is no such rule; [`Error::BrokenRulesAbsent`] without the feature
    /// `broken-rules`.
    pub fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        cfg_select! {
            feature = "broken-rules" => {
                let rule = BrokenCluster::ALL.iter().find(|(known, _)| *known == name);
                let (_, rule) = rule.ok_or_else(|| Error::UnknownRule(name.to_string()))?;
                if !self.broken.contains(rule) {
                    self.broken.push(*rule);
                }
                Ok(())
            }
            _ => Err(Error::BrokenRulesAbsent(name.to_string())),
        }
    }

    #[cfg(feature = "broken-rules")]
    pub(super) fn is_broken(&self, rule: BrokenCluster) -> bool {
        self.broken.contains(&rule)
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        cfg_select! {
            feature = "broken-rules" => {
                let broken = BrokenCluster::ALL.iter().filter(|(_, rule)| self.broken.contains(rule));
                broken.map(|(name, _)| *name).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Creates a world on a local network, whose nodes tick ten times a second.
impl From<ClusterConfig> for Config {
    fn from(config: ClusterConfig) -> Self {
        Self {
            tick: 100 * MILLISECOND,
            latency: MILLISECOND,
            jitter: MILLISECOND,
            disk: 5 * MILLISECOND,
            keys: 16,
            think: 200 * MILLISECOND,
            timeout: SECOND,
            setup: Setup::Cluster(config),
            ..Self::default()
        }
    }
}

mod profile {
    use super::*;

    pub(super) fn parse(text: &str) -> Option<Profile> {
        match text {
            "redis" => Some(Profile::Redis),
            "valkey" => Some(Profile::Valkey),
            _ => None,
        }
    }

    pub(super) fn print(value: &Profile) -> String {
        match value {
            Profile::Redis => "redis",
            Profile::Valkey => "valkey",
        }
        .to_string()
    }
}

impl Config {
    /// Returns the settings for a Redis Cluster of `masters` masters with `replicas` replicas each.
    pub fn cluster(masters: u64, replicas: u64) -> Self {
        ClusterConfig {
            masters,
            replicas,
            ..ClusterConfig::default()
        }
        .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_has_a_drivers_defaults_with_the_worlds_address_and_timeout() {
        let mut real = NodeConfig::new(NodeId::NULL, SERVER_PORT, 7);
        real.announce_ip = host(1);
        real.node_timeout = 2_000;
        real.trace = true;
        assert_eq!(ClusterConfig::default().node(1, NodeId::NULL, 7), real);
    }
}
