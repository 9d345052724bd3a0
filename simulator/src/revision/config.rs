//! The settings of a world of etcd.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Deref;

use crate::config::Config;
use crate::error::Error;
use crate::kind::Setup;
use crate::raft::config::RaftConfig;
use crate::settings::{number, settings, share, switch, time};
use crate::time::{MILLISECOND, SECOND, Time};

/// A rule of members or clients of etcd that can be broken, to see which invariant it keeps.
#[cfg(feature = "broken-rules")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrokenRevision {
    /// A leader ends leases by its own clock, and has nobody else do it.
    EndAlone,
    /// A leader keeps leases alive without asking whether it still leads.
    RenewAlone,
    /// News are lost within a stream.
    LoseNews,
    /// The changes of one revision come in two parts, and each looks whole.
    SplitNews,
    /// A watch begins behind where it should.
    LateStart,
    /// A member says that a watch is further than it is.
    EarlyProgress,
    /// A client is told everything twice.
    TellTwice,
    /// A client is told of a revision after the next one.
    TellBackwards,
    /// All clients use one lease.
    ShareLease,
    /// Clients delete their keys in queues on no condition, so that a late repeat deletes the next one.
    DeleteBlindly,
    /// Who waits in a queue hears nothing of its watch, nor of the time.
    DeafLocks,
    /// Keys in queues live by no lease.
    KeysWithoutLease,
    /// A client gives up its session as soon as it is refused to keep it alive.
    EndAtRefusal,
}

#[cfg(feature = "broken-rules")]
impl BrokenRevision {
    /// All of them, by name.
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
    /// The settings of a world of etcd: those of its Raft group, and these. [`RevisionConfig::default`] gives five members, as etcd sets them up.
    ///
    /// Clients are numbered: first those that write and read of themselves (`clients`), then the consumers, then the watchers, then the candidates,
    /// then those who do what they are told.
    ///
    /// Of themselves members are kinder than real ones, and nobody looks at what clients promise: [`RevisionExtras`] has the settings for that.
    RevisionConfig {
        /// How many clients queue for a lock, each by a session of its own: 0 to 16.
        "consumers" consumers: u64, number = 0;
        /// How many clients watch all keys: 0 to 16.
        "watchers" watchers: u64, number = 0;
        /// How long leases last that are not kept alive: whole seconds, from 2 on.
        "ttl" ttl: Time, time = 10 * SECOND;
        /// How long before that a client thinks its lease lost.
        "margin" margin: Time, time = SECOND;
        /// How often whoever holds the lock writes its token to `work`; `0s` is never.
        "work-every" work_every: Time, time = 500 * MILLISECOND;
        /// Whether it writes on the condition that it still has the lock.
        "guard" guard: bool, switch = true;
        /// How long a consumer keeps the lock, on average; `0s` is for as long as it can.
        "hold" hold: Time, time = 0;
        /// How many revisions the leader keeps when it forgets history, once a second; 0 for all.
        "retention" retention: u64, number = 0;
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
        /// The rules that are broken, beside those of Raft. None of them.
        #[cfg(feature = "broken-rules")]
        broken: Vec<BrokenRevision> = Vec::new();
    }
}

settings! {
    /// More settings of a world of etcd: members that are as unkind as real ones, and what is looked at of clients. [`Config::set`] sets them by name like
    /// any other.
    #[non_exhaustive]
    RevisionExtras {
        /// How many clients stand for election, each by a session of its own, and lead as long as consumers keep the lock: 0 to 16.
        "candidates" candidates: u64, number = 0;
        /// Whether watches ask to be ended when their member has long known of no leader, by the metadata `hasleader` (`WithRequireLeader` of
        /// etcd's client). One that does not ask stays, and is told nothing.
        "hasleader" hasleader: bool, switch = true;
        /// Whether members refuse as etcd's do. While nobody leads they take no watch that asks for a leader, refuse to keep leases alive, and keep
        /// all else for a while; a new leader ends what was being read. Off, they say at once that nobody leads.
        "refusals" refusals: bool, switch = false;
        /// How many requests wait in their member for up to three seconds while later ones pass, and are then carried out, whether or not their
        /// client has given up on them and sent them again.
        "late" late: u64, share = 0;
        /// How many news of a watch wait in their member for its next tick. More than none, and answers to progress requests do not wait for them, as in
        /// etcd before 3.4.25 and 3.5.8 (etcd-io/etcd#15220).
        "overtaking" overtaking: u64, share = 0;
        /// After how long without news a watcher asks how far it is.
        "progress-every" progress_every: Time, time = SECOND;
        /// Whether the driver of a watch looks by itself whether that stands, and gives it up after three seconds of silence. Off, it is for the
        /// clients' machines to do.
        "probing" probing: bool, switch = true;
        /// Whether locks and candidates have sessions of their own, which they take and end with their places in the queue; off, they live by the one
        /// session of their client, and it tells them when that ends.
        "own-session" own_session: bool, switch = false;
        /// How late the timers of a client that wakes up may be: it reads its sockets first.
        "drowsy" drowsy: Time, time = 0;
        /// How long after `stop-clients` everybody who waits was served, every watcher was told all, and no key is left in a queue. From then on who
        /// holds a lock or leads gives it back, and ends its session. `0s` is never; else it is also looked at whether who holds has a key, and whether
        /// sessions last as long as their leases.
        "served-within" served_within: Time, time = 0;
        /// How many clients, behind the candidates, claim a worker's number and make an id every `work-every`. Default 0.
        "workers" workers: u64, number = 0;
        /// Whether all clients speak to a proxy, which stands behind them as one more client. Default no.
        "proxy" proxy: bool, switch = false;
    }
    and {
        /// All others.
        config: RevisionConfig = RevisionConfig::default();
    }
}

impl From<RevisionConfig> for RevisionExtras {
    fn from(config: RevisionConfig) -> Self {
        Self {
            config,
            ..Self::default()
        }
    }
}

impl Deref for RevisionExtras {
    type Target = RevisionConfig;

    fn deref(&self) -> &RevisionConfig {
        &self.config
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
        RevisionExtras::from(self.clone()).all()
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        RevisionExtras::from(self.clone()).validate()
    }

    /// Whether all clients use one lease.
    pub(super) fn shares_lease(&self) -> bool {
        #[cfg(feature = "broken-rules")]
        return self.broken.contains(&BrokenRevision::ShareLease);
        #[cfg(not(feature = "broken-rules"))]
        false
    }

    /// Breaks the rule of that name.
    ///
    /// # Errors
    /// [`Error::UnknownRule`]; [`Error::BrokenRulesAbsent`] where none can be broken.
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

impl RevisionExtras {
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        match Self::NAMES.contains(&name) {
            true => self.set_own(name, value),
            false => self.config.set(name, value),
        }
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        let mut all = self.config.own();
        all.extend(self.own());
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

    /// How many clients do something of themselves, beside those that write and read.
    pub(crate) fn companions(&self) -> u64 {
        self.consumers + self.watchers + self.candidates + self.workers + u64::from(self.proxy)
    }

    pub(crate) fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        self.config.break_rule(name)
    }
}

impl From<RevisionExtras> for Config {
    fn from(extras: RevisionExtras) -> Self {
        Self {
            setup: Setup::RevisionExtras(extras.clone()),
            ..extras.config.into()
        }
    }
}

/// A world on a local network, whose clocks tick as etcd's do.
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
