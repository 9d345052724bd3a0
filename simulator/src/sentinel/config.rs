//! The settings of a Sentinel world.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::client::{self, Servers};
use quorate::cluster::Address;
use quorate::sentinel::Profile;

use super::{SENTINEL_PORT, group_name};
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::settings::{number, settings, time};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::redis::{Settings, host};

/// A safety rule of sentinels or servers that can be broken on purpose, to show which invariant depends on it.
#[cfg(feature = "broken-rules")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrokenSentinel {
    /// A restarted sentinel forgets the epochs in which it voted.
    ForgetVote,
    /// A sentinel's configuration is reported as durable before it is.
    VoteBeforeDurable,
    /// A replica keeps its old data when it loads its master's snapshot.
    KeepData,
    /// A master accepts writes without checking `min-replicas-to-write`.
    IgnoreLag,
    /// A restarted sentinel loses the `known-sentinel` lines of its configuration.
    LoseLines,
}

#[cfg(feature = "broken-rules")]
impl BrokenSentinel {
    /// All rules, with their names in scripts.
    pub const ALL: [(&'static str, Self); 5] = [
        ("forget-vote", Self::ForgetVote),
        ("vote-before-durable", Self::VoteBeforeDurable),
        ("keep-data", Self::KeepData),
        ("ignore-lag", Self::IgnoreLag),
        ("lose-lines", Self::LoseLines),
    ];
}

settings! {
    /// The settings of a Sentinel world. [`SentinelConfig::default`] gives one group of three servers, and three
    /// sentinels.
    ///
    /// Servers are numbered group by group, each group starting with its initial master. The sentinels follow. Groups
    /// are named `m1`, `m2` and so on. Clients are assigned to the groups in turn, starting with `c1` to `m1`.
    SentinelConfig {
        /// The number of servers in each group, including the master: 1 to 9.
        "servers" servers: u64, number = 3;
        /// The number of sentinels: 1 to 9.
        "sentinels" sentinels: u64, number = 3;
        /// The number of groups, each a master with its replicas: 1 to 200.
        "groups" groups: u64, number = 1;
        /// The number of sentinels that must consider a master down before a failover is attempted.
        "quorum" quorum: u64, number = 2;
        /// `down-after-milliseconds`: the time without a valid reply after which an instance counts as down.
        "down-after" down_after: Time, time = 3 * SECOND;
        /// `failover-timeout`: the time limit of a failover's stages. A failover is retried after twice this time.
        "failover-timeout" failover_timeout: Time, time = 10 * SECOND;
        /// `parallel-syncs`: the number of replicas that are reconfigured for the new master at once.
        "parallel-syncs" parallel_syncs: u64, number = 1;
        /// The epoch in which votes are counted: `compat` behaves like Redis Sentinel, `strict` uses the failover's own
        /// epoch.
        "profile" profile: Profile, profile = Profile::Compat;
        /// `min-replicas-to-write` on every server: the number of good replicas that a master needs to accept writes.
        "min-replicas-to-write" min_replicas_to_write: u64, number = 0;
        /// `min-replicas-max-lag` on every server: the largest lag of a good replica, in seconds.
        "min-replicas-max-lag" min_replicas_max_lag: u64, number = 10;
        /// `replica-priority` for each server of a group, in order: `100,50,0`. The last value applies to the rest.
        "priorities" priorities: Vec<u64>, priorities = Vec::from([100]);
        /// The interval at which servers save their data to disk, where it survives a crash; `0s` disables saving.
        "save-every" save_every: Time, time = SECOND;
        /// `repl-diskless-sync-delay`: how long a master waits for more replicas before it starts a full sync.
        "sync-delay" sync_delay: Time, time = 5 * SECOND;
        /// `info-period`: the interval at which sentinels send `INFO`.
        "info-period" info_period: Time, time = 10 * SECOND;
        /// `ping-period`: the interval at which sentinels send `PING`.
        "ping-period" ping_period: Time, time = SECOND;
        /// `ask-period`: the interval at which sentinels ask each other whether a master is down.
        "ask-period" ask_period: Time, time = SECOND;
        /// `publish-period`: the interval at which sentinels publish hello messages.
        "publish-period" publish_period: Time, time = 2 * SECOND;
        /// `tilt-trigger`: the gap between two ticks beyond which a sentinel enters TILT mode.
        "tilt-trigger" tilt_trigger: Time, time = 2 * SECOND;
        /// `tilt-period`: how long a sentinel stays in TILT mode.
        "tilt-period" tilt_period: Time, time = 30 * SECOND;
    }
    and {
        /// The rules to break. Empty by default.
        #[cfg(feature = "broken-rules")]
        broken: Vec<BrokenSentinel> = Vec::new();
    }
}

impl SentinelConfig {
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        self.set_own(name, value)
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        self.own()
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        let times = [
            self.down_after,
            self.failover_timeout,
            self.info_period,
            self.ping_period,
            self.ask_period,
            self.publish_period,
            self.tilt_trigger,
            self.tilt_period,
        ];
        let reason = if !(1..=9).contains(&self.servers) || !(1..=9).contains(&self.sentinels) {
            "servers and sentinels must be 1 to 9"
        } else if !(1..=200).contains(&self.groups) {
            "groups must be 1 to 200"
        } else if !(1..=9).contains(&self.quorum) {
            "quorum must be 1 to 9"
        } else if !(1..=9).contains(&self.parallel_syncs) {
            "parallel-syncs must be 1 to 9"
        } else if self.min_replicas_max_lag > 3_600
            || self.sync_delay > 3_600 * SECOND
            || self.save_every > 3_600 * SECOND
        {
            "times must be at most an hour"
        } else if times
            .iter()
            .any(|time| !(MILLISECOND..=crate::base::config::MAX_TIME).contains(time))
        {
            "periods of sentinels must be at least 1ms and at most an hour"
        } else if self.save_every != 0 && self.save_every < 10 * MILLISECOND {
            "save-every must be 0s or at least 10ms"
        } else {
            return Ok(());
        };
        Err(Error::InvalidConfig(reason))
    }

    /// Returns the number of servers in all groups.
    pub(crate) fn all_servers(&self) -> u64 {
        self.groups * self.servers
    }

    /// Returns the number of servers and sentinels.
    pub(crate) fn machines(&self) -> u64 {
        self.all_servers() + self.sentinels
    }

    /// Returns the initial master of a group. Groups are numbered from 0.
    pub(crate) fn first_master(&self, group: u64) -> u64 {
        group * self.servers + 1
    }

    /// Returns the settings of client `id`. Each client lists another sentinel first.
    pub(super) fn client(&self, id: u64) -> client::Config {
        let first = self.all_servers() + 1;
        let nodes = (0..self.sentinels).map(|index| first + (index + id - 1) % self.sentinels);
        let mut config = client::Config::default();
        config.servers = Servers::Sentinels {
            name: group_name((id - 1) % self.groups),
            sentinels: nodes.map(|node| Address::new(host(node), SENTINEL_PORT)).collect(),
        };
        config
    }

    /// Returns the settings of server `id`.
    pub(super) fn server(&self, id: u64, world: &Config) -> Settings {
        let index = usize::try_from((id - 1) % self.servers).unwrap_or(usize::MAX);
        let priority = self.priorities.get(index).or(self.priorities.last());
        let master = self.first_master((id - 1) / self.servers);
        Settings {
            replication: quorate::replication::Config {
                min_replicas_to_write: self.min_replicas_to_write,
                min_replicas_max_lag_s: self.min_replicas_max_lag,
                priority: priority.copied().unwrap_or(100),
                diskless_delay_s: self.sync_delay / SECOND,
                seed: world.seed,
                ..quorate::replication::Config::default()
            },
            save_every: self.save_every,
            founder: master,
            follows: (id != master).then_some(master),
            file: None,
            #[cfg(feature = "broken-rules")]
            keeps_data: self.broken.contains(&BrokenSentinel::KeepData),
            #[cfg(feature = "broken-rules")]
            ignores_lag: self.broken.contains(&BrokenSentinel::IgnoreLag),
        }
    }

    /// Breaks the rule with the given name, such as `forget-vote`.
    ///
    /// # Errors
    /// [`Error::UnknownRule`] if there is no such rule; [`Error::BrokenRulesAbsent`] without the feature
    /// `broken-rules`.
    pub fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        cfg_select! {
            feature = "broken-rules" => {
                let rule = BrokenSentinel::ALL.iter().find(|(known, _)| *known == name);
                let (_, rule) = rule.ok_or_else(|| Error::UnknownRule(name.to_string()))?;
                if !self.broken.contains(rule) {
                    self.broken.push(*rule);
                }
                Ok(())
            }
            _ => Err(Error::BrokenRulesAbsent(name.to_string())),
        }
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        cfg_select! {
            feature = "broken-rules" => {
                let broken = BrokenSentinel::ALL
                    .iter()
                    .filter(|(_, rule)| self.broken.contains(rule));
                broken.map(|(name, _)| *name).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Creates a world on a local network, whose sentinels tick ten to twenty times a second.
impl From<SentinelConfig> for Config {
    fn from(config: SentinelConfig) -> Self {
        Self {
            tick: 100 * MILLISECOND,
            latency: MILLISECOND,
            jitter: MILLISECOND,
            disk: 5 * MILLISECOND,
            think: 200 * MILLISECOND,
            timeout: SECOND,
            setup: Setup::Sentinel(config),
            ..Self::default()
        }
    }
}

mod profile {
    use super::*;

    pub(super) fn parse(text: &str) -> Option<Profile> {
        match text {
            "compat" => Some(Profile::Compat),
            "strict" => Some(Profile::Strict),
            _ => None,
        }
    }

    pub(super) fn print(value: &Profile) -> String {
        match value {
            Profile::Compat => "compat",
            Profile::Strict => "strict",
        }
        .to_string()
    }
}

/// Parses and prints a list such as `100,50,0`.
mod priorities {
    use super::*;

    pub(super) fn parse(text: &str) -> Option<Vec<u64>> {
        text.split(',')
            .map(|word| word.parse().ok().filter(|priority| *priority <= 1_000_000))
            .collect()
    }

    pub(super) fn print(value: &[u64]) -> String {
        let words: Vec<String> = value.iter().map(ToString::to_string).collect();
        words.join(",")
    }
}

impl Config {
    /// Returns the settings for `groups` replication groups of `servers` servers each, monitored by `sentinels`
    /// sentinels.
    pub fn sentinel(groups: u64, servers: u64, sentinels: u64) -> Self {
        SentinelConfig {
            groups,
            servers,
            sentinels,
            ..SentinelConfig::default()
        }
        .into()
    }
}
