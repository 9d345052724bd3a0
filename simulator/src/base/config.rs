//! The configuration of a world: the settings common to all kinds, and those of its machines.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use super::settings::{number, settings, share, switch, time};
use super::time::{MILLISECOND, Time};
use crate::kinds::{Kind, Setup};

settings! {
    /// The settings of a world. Those common to all kinds of world are here, and those of its machines are in
    /// [`setup`](Self::setup). Scripts set each by its name. Times are in microseconds.
    ///
    /// [`Config::default`] is a Raft group of five on a local network without faults.
    Config {
        /// The seed of all randomness in the run.
        "seed" seed: u64, number = 1;
        /// The time between two ticks of a machine's clock.
        "tick" tick: Time, time = 10 * MILLISECOND;
        /// The minimum time for a message to arrive.
        "latency" latency: Time, time = 5 * MILLISECOND;
        /// The maximum random delay that is added to a message's latency.
        "jitter" jitter: Time, time = 10 * MILLISECOND;
        /// The share of messages that are lost, in parts per million.
        "loss" loss: u64, share = 0;
        /// The share of messages that arrive twice, in parts per million.
        "duplicates" duplicates: u64, share = 0;
        /// The share of messages that are delayed so that others overtake them, in parts per million.
        "reordering" reordering: u64, share = 0;
        /// The maximum extra delay of a reordered message.
        "reordering-delay" reordering_delay: Time, time = 100 * MILLISECOND;
        /// The minimum time for a disk write to become durable.
        "disk" disk: Time, time = MILLISECOND;
        /// The maximum random delay that is added to a disk write.
        "disk-jitter" disk_jitter: Time, time = 0;
        /// Whether a crash may keep any prefix of the writes in flight. If off, it loses all of them.
        "torn-writes" torn_writes: bool, switch = true;
        /// The number of clients that continuously issue puts, appends and gets on their own.
        "clients" clients: u64, number = 0;
        /// The number of keys that those clients share.
        "keys" keys: u64, number = 2;
        /// The maximum time that a client waits between two operations.
        "think" think: Time, time = 50 * MILLISECOND;
        /// The time that a client waits for a reply.
        "client-timeout" timeout: Time, time = 300 * MILLISECOND;
        /// The number of times that a client retries, on another machine, before it gives up.
        "retries" retries: u64, number = 3;
        /// How the machines' drivers treat their writes and reports: `prompt` or `worst`.
        "driver" driver: Driver, driver = Driver::Prompt;
    }
    and {
        /// The kind of the machines, and their settings.
        setup: Setup = Setup::default_raft();
    }
}

/// How the drivers of a world's machines behave.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Driver {
    /// They write, apply and report as soon as they can.
    Prompt,
    /// They delay and lose as much as their contract allows.
    ///
    /// Sentinels and cluster nodes learn of finished writes some ticks late; nodes in batches, newest first. They may
    /// crash right after they request votes, vote or win, and nodes also during a synced write. That happens at most
    /// three times in a run, with a restart within 20 ms. A node's crash loses all writes since the last synced one;
    /// with `torn-writes`, any one of them may remain.
    Worst,
}

impl Driver {
    pub(crate) fn worst_if(is_worst: bool) -> Self {
        if is_worst { Self::Worst } else { Self::Prompt }
    }
}

mod driver {
    use super::{Driver, String};

    pub(super) fn parse(text: &str) -> Option<Driver> {
        match text {
            "prompt" => Some(Driver::Prompt),
            "worst" => Some(Driver::Worst),
            _ => None,
        }
    }

    pub(super) fn print(value: &Driver) -> String {
        match value {
            Driver::Prompt => "prompt".into(),
            Driver::Worst => "worst".into(),
        }
    }
}

impl Config {
    /// Returns the default settings for a world of the given kind.
    pub fn of(kind: Kind) -> Self {
        kind.config()
    }

    /// Returns the number of clients that act on their own.
    pub(crate) fn active_clients(&self) -> u64 {
        self.clients + self.setup.extra_clients()
    }

    pub(crate) fn has_worst_driver(&self) -> bool {
        self.driver == Driver::Worst
    }

    /// Returns the kind of world.
    pub fn kind(&self) -> Kind {
        self.setup.kind()
    }

    /// Sets a setting of the world or of its machines by name. `value` is written as in a script.
    ///
    /// # Errors
    /// [`Error::UnknownSetting`], [`Error::InvalidValue`].
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        match Self::NAMES.contains(&name) {
            true => self.set_own(name, value),
            false if self.kind().ignores_setting(name, Some(value)) => Ok(()),
            false => self.setup.set(name, value),
        }
    }

    /// Returns the name and value of every setting, in the form that [`set`](Self::set) accepts: first the world's,
    /// then its machines'.
    pub fn all(&self) -> Vec<(&'static str, String)> {
        let mut all = self.own();
        all.extend(self.setup.all());
        all
    }

    /// Returns the settings that differ from the defaults for this kind of world.
    pub fn changes(&self) -> Vec<(&'static str, String)> {
        let changes = self.all().into_iter().zip(Self::of(self.kind()).all());
        changes
            .filter(|(ours, usual)| ours != usual)
            .map(|(ours, _)| ours)
            .collect()
    }

    /// Checks that the settings are in range and consistent.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn validate(&self) -> Result<(), Error> {
        let reason = if self.clients > MAX_CLIENTS {
            "clients must be at most 64"
        } else if self.tick == 0 {
            "tick must be at least 1us"
        } else if self.keys == 0 {
            "keys must be at least 1"
        } else if TIMES.iter().any(|time| time(self) > MAX_TIME) {
            "times must be at most an hour"
        } else {
            return self.setup.validate();
        };
        Err(Error::InvalidConfig(reason))
    }

    /// Disables the protocol rule with the given name, to show what it protects against.
    ///
    /// # Errors
    /// [`Error::UnknownRule`]; [`Error::BrokenRulesAbsent`] without the feature `broken-rules`.
    pub fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        self.setup.break_rule(name)
    }

    /// Returns the names of the rules that are broken.
    pub fn broken_rules(&self) -> Vec<&'static str> {
        self.setup.broken_rules()
    }
}

/// The maximum number of clients.
const MAX_CLIENTS: u64 = 64;

/// The maximum of a time setting. Above it, sums of times could overflow in a long run.
pub(crate) const MAX_TIME: Time = 3_600 * 1_000 * MILLISECOND;

const TIMES: [fn(&Config) -> Time; 8] = [
    |config| config.tick,
    |config| config.latency,
    |config| config.jitter,
    |config| config.reordering_delay,
    |config| config.disk,
    |config| config.disk_jitter,
    |config| config.think,
    |config| config.timeout,
];

/// The settings that the `set` action can change during a run.
pub(crate) const RUNTIME_SETTINGS: [&str; 12] = [
    "timers",
    "latency",
    "jitter",
    "loss",
    "duplicates",
    "reordering",
    "reordering-delay",
    "disk",
    "disk-jitter",
    "think",
    "client-timeout",
    "retries",
];
