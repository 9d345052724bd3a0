//! The settings of an etcd world.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::revision::Profile;

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::settings::{number, settings, share, switch, time};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::raft::config::RaftConfig;

/// A safety rule of etcd members or clients that can be broken on purpose, to show which invariant depends on it.
#[cfg(feature = "broken-rules")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrokenRevision {
    /// A leader revokes expired leases locally, without replicating the revocation.
    EndAlone,
    /// A leader renews leases without confirming its leadership with a quorum.
    RenewAlone,
    /// A member drops some responses of a watch stream.
    LoseNews,
    /// A member splits the events of one revision into two responses that each look complete.
    SplitNews,
    /// A watch starts after its requested revision.
    LateStart,
    /// A progress notification reports a revision that the watch has not reached.
    EarlyProgress,
    /// A client receives every watch event twice.
    TellTwice,
    /// A client receives some revisions after their successors.
    TellBackwards,
    /// All clients share one lease.
    ShareLease,
    /// Clients delete their lock and election keys unconditionally, so a late retry deletes the key of their next
    /// attempt.
    DeleteBlindly,
    /// A mutex or election receives neither watch responses nor ticks.
    DeafLocks,
    /// Lock and election keys are not attached to a lease.
    KeysWithoutLease,
    /// A client abandons its session as soon as a keep-alive is refused.
    EndAtRefusal,
}

#[cfg(feature = "broken-rules")]
impl BrokenRevision {
    /// All rules, with their names in scripts.
    pub const ALL: [(&'static str, Self); 13] = [
        ("end-alone", Self::EndAlone),
        ("renew-alone", Self::RenewAlone),
        ("lose-news", Self::LoseNews),
        ("split-news", Self::SplitNews),
        ("late-start", Self::LateStart),
        ("early-progress", Self::EarlyProgress),
        ("tell-twice", Self::TellTwice),
        ("tell-backwards", Self::TellBackwards),
        ("share-lease", Self::ShareLease),
        ("delete-blindly", Self::DeleteBlindly),
        ("deaf-locks", Self::DeafLocks),
        ("keys-without-lease", Self::KeysWithoutLease),
        ("end-at-refusal", Self::EndAtRefusal),
    ];
}

settings! {
    /// The settings of an etcd world, including those of its Raft group. [`RevisionConfig::default`] gives five members
    /// with etcd's defaults: `election-ticks 10`, `heartbeat-ticks 1`, `prevote on` and `check-quorum on`.
    ///
    /// Clients are numbered in this order: those that generate reads and writes (`clients`), consumers, watchers,
    /// candidates, workers, the proxy, and clients that only run scripted actions.
    ///
    /// By default, members behave better than real ones: `refusals`, `late` and `overtaking` add their faults. The
    /// guarantees of clients are checked only with `served-within`.
    RevisionConfig {
        /// The number of clients that compete for a lock, each with its own session: 0 to 16.
        "consumers" consumers: u64, number = 0;
        /// The number of clients that watch all keys: 0 to 16.
        "watchers" watchers: u64, number = 0;
        /// The TTL of session leases: whole seconds, at least 2.
        "ttl" ttl: Time, time = 10 * SECOND;
        /// How long before the end of the TTL a client considers its lease lost.
        "margin" margin: Time, time = SECOND;
        /// The interval at which the lock holder writes its fencing token to the key `work`; `0s` disables the writes.
        "work-every" work_every: Time, time = 500 * MILLISECOND;
        /// Whether the lock holder's writes are conditional on still holding the lock.
        "guard" guard: bool, switch = true;
        /// The average time for which a consumer holds the lock; `0s` means as long as it can.
        "hold" hold: Time, time = 0;
        /// The number of revisions that the leader keeps when it compacts, once a second; 0 disables compaction.
        "retention" retention: u64, number = 0;
        /// The version of etcd that the members imitate: `latest`, or `v3_4` to `v3_7`.
        "profile" profile: Profile, profile = Profile::Latest;
        /// The number of clients that campaign in an election, each with its own session: 0 to 16. The setting `hold`
        /// limits their time as leader.
        "candidates" candidates: u64, number = 0;
        /// Whether watches send the metadata `hasleader` (`WithRequireLeader` in etcd's client), so that a member that
        /// stays leaderless cancels them. Without it, such a watch stays open and receives no events.
        "hasleader" hasleader: bool, switch = true;
        /// Whether members refuse requests as etcd does. Without a leader, they reject keep-alives and `hasleader`
        /// watches, and hold other requests for a while; a new leader fails pending reads. If off, they reply at once
        /// that there is no leader.
        "refusals" refusals: bool, switch = false;
        /// Whether the members' whole stores are compared every 16 log entries, up to entry 4,096. If off, only the
        /// changes are, and the whole stores each time that the log doubles from there. That suits large values,
        /// so simulated servers turn it off.
        "whole-comparisons" whole_comparisons: bool, switch = true;
        /// The share of requests, in parts per million, that a member delays by up to three seconds while later ones
        /// pass. They are executed even if the client has timed out and retried.
        "late" late: u64, share = 0;
        /// The share of watch responses, in parts per million, that a member delays until its next tick. Above 0,
        /// progress notifications overtake them, as in etcd before 3.4.25 and 3.5.8 (etcd-io/etcd#15220).
        "overtaking" overtaking: u64, share = 0;
        /// The time without a watch response after which a watcher requests a progress notification.
        "progress-every" progress_every: Time, time = SECOND;
        /// Whether the driver probes silent watches and abandons them after three seconds. If off, the client machines
        /// must detect dead watches.
        "probing" probing: bool, switch = true;
        /// Whether each lock or election owns a session, which lasts as long as its key in the queue. If off, they use
        /// their client's session, and the client notifies them when it ends.
        "own-session" own_session: bool, switch = false;
        /// The longest delay of a resumed client's timers. The client reads its sockets first.
        "drowsy" drowsy: Time, time = 0;
        /// The time after `stop-clients` by which every waiter must be served, every watcher must have all events, and
        /// all queues must be empty. After `stop-clients`, each holder or leader releases and closes its session. Also
        /// checks that holders have a key and that sessions last as long as their leases. `0s` disables all of this.
        "served-within" served_within: Time, time = 0;
        /// The number of clients, numbered after the candidates, that claim a worker number and generate an ID every
        /// `work-every`: 0 to 16.
        "workers" workers: u64, number = 0;
        /// Whether all clients connect through a proxy, which is numbered after them as one more client.
        "proxy" proxy: bool, switch = false;
    }
    and {
        /// The settings of the Raft group.
        raft: RaftConfig = RaftConfig {
            election_ticks: 10,
            heartbeat_ticks: 1,
            prevote: true,
            check_quorum: true,
            ..RaftConfig::default()
        };
        /// The etcd rules to break; Raft's are set in `raft`. Empty by default.
        #[cfg(feature = "broken-rules")]
        broken: Vec<BrokenRevision> = Vec::new();
    }
}

impl RevisionConfig {
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        match Self::NAMES.contains(&name) {
            true => self.set_own(name, value),
            false => self.raft.set(name, value),
        }
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        let mut all = self.own();
        all.extend(self.raft.all());
        all
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        let reason = if [self.consumers, self.watchers, self.candidates, self.workers]
            .iter()
            .any(|clients| *clients > 16)
        {
            "consumers, watchers, candidates and workers must be at most 16"
        } else if !(2 * SECOND..=3_600 * SECOND).contains(&self.ttl) || !self.ttl.is_multiple_of(SECOND) {
            "ttl must be whole seconds, at least 2s and at most an hour"
        } else if self.progress_every < MILLISECOND {
            "progress-every must be at least 1ms"
        } else if [
            self.margin,
            self.work_every,
            self.hold,
            self.progress_every,
            self.drowsy,
            self.served_within,
        ]
        .iter()
        .any(|time| *time > 3_600 * SECOND)
        {
            "times must be at most an hour"
        } else {
            return self.raft.validate();
        };
        Err(Error::InvalidConfig(reason))
    }

    /// Returns the number of active clients other than those that generate reads and writes.
    pub(crate) fn extra_clients(&self) -> u64 {
        self.consumers + self.watchers + self.candidates + self.workers + u64::from(self.proxy)
    }

    /// Returns whether all clients share one lease.
    pub(super) fn shares_lease(&self) -> bool {
        cfg_select! {
            feature = "broken-rules" => self.broken.contains(&BrokenRevision::ShareLease),
            _ => false,
        }
    }

    /// Breaks the etcd or Raft rule with the given name, such as `end-alone`.
    ///
    /// # Errors
    /// [`Error::UnknownRule`] if there is no such rule; [`Error::BrokenRulesAbsent`] without the feature
    /// `broken-rules`.
    pub fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        #[cfg(feature = "broken-rules")]
        if let Some((_, rule)) = BrokenRevision::ALL.iter().find(|(known, _)| *known == name) {
            if !self.broken.contains(rule) {
                self.broken.push(*rule);
            }
            return Ok(());
        }
        self.raft.break_rule(name)
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut broken = self.raft.broken_rules();
        #[cfg(feature = "broken-rules")]
        {
            let ours = BrokenRevision::ALL
                .iter()
                .filter(|(_, rule)| self.broken.contains(rule));
            broken.extend(ours.map(|(name, _)| *name));
        }
        broken
    }
}

/// Creates a world on a local network, with etcd's tick interval.
impl From<RevisionConfig> for Config {
    fn from(config: RevisionConfig) -> Self {
        Self {
            tick: 100 * MILLISECOND,
            latency: MILLISECOND,
            jitter: MILLISECOND,
            disk: 2 * MILLISECOND,
            think: 200 * MILLISECOND,
            timeout: SECOND,
            setup: Setup::Revision(config),
            ..Self::default()
        }
    }
}

mod profile {
    use super::{Profile, String};

    const NAMES: [(&str, Profile); 5] = [
        ("latest", Profile::Latest),
        ("v3_4", Profile::V3_4),
        ("v3_5", Profile::V3_5),
        ("v3_6", Profile::V3_6),
        ("v3_7", Profile::V3_7),
    ];

    pub(super) fn parse(text: &str) -> Option<Profile> {
        NAMES
            .into_iter()
            .find(|(name, _)| *name == text)
            .map(|(_, profile)| profile)
    }

    pub(super) fn print(value: &Profile) -> String {
        let found = NAMES.into_iter().find(|(_, profile)| profile == value);
        found.map_or("latest", |(name, _)| name).into()
    }
}
