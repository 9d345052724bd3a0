//! The deployments that test fixtures and the `quorate` command serve.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::error::Error;
use crate::kind::Kind;
use crate::time::{MILLISECOND, SECOND, Time};
use crate::world::World;

/// The longest time that servers get to start, or to fail over.
const PATIENCE: Time = 60 * SECOND;

/// All but the unreserved characters of RFC 3986.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// A deployment for guests: a kind of world, with the settings that suit a real clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum System {
    /// One Redis server.
    Redis,
    /// A master, two replicas and three sentinels.
    Sentinel,
    /// A Redis Cluster of three masters, with a replica each.
    Cluster,
    /// Three etcd members.
    Etcd,
}

impl System {
    /// All systems.
    pub const ALL: [Self; 4] = [Self::Redis, Self::Sentinel, Self::Cluster, Self::Etcd];

    /// Returns the system with this [`name`](Self::name).
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|system| system.name() == name)
    }

    /// Returns `redis`, `sentinel`, `cluster` or `etcd`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Redis => "redis",
            Self::Sentinel => "sentinel",
            Self::Cluster => "cluster",
            Self::Etcd => "etcd",
        }
    }

    /// Returns the kind of its world.
    pub fn kind(self) -> Kind {
        match self {
            Self::Redis | Self::Sentinel => Kind::Sentinel,
            Self::Cluster => Kind::Cluster,
            Self::Etcd => Kind::Revision,
        }
    }

    /// Returns the names and values of the settings that differ from its kind's defaults.
    pub fn settings(self) -> Vec<(&'static str, &'static str)> {
        // The clock follows real time, so the network is as fast as a loopback interface.
        let network = [("latency", "10us"), ("jitter", "5us")];
        let machines: &[_] = match self {
            Self::Redis => &[("servers", "1"), ("sentinels", "1"), ("quorum", "1")],
            Self::Sentinel | Self::Cluster => &[],
            Self::Etcd => &[("nodes", "3"), ("refusals", "on"), ("whole-comparisons", "off")],
        };
        [&network, machines].concat()
    }

    /// Returns the URL of the machine at `address`, which is a host and a port. An empty password is none.
    pub fn url(self, address: &str, password: &str) -> String {
        let scheme = if self == Self::Etcd { "http" } else { "redis" };
        match password {
            "" => format!("{scheme}://{address}"),
            // Without a user's name, redis-cli would send an empty one.
            _ => format!(
                "{scheme}://default:{}@{address}",
                utf8_percent_encode(password, ESCAPED)
            ),
        }
    }

    /// Returns its kind and its settings as the first lines of a script. Later lines may replace these settings.
    pub fn script(self) -> String {
        let settings = self
            .settings()
            .into_iter()
            .map(|(name, value)| format!("{name} {value}\n"));
        format!("{}\n{}", self.kind().name(), String::from_iter(settings))
    }
}

impl World {
    /// Runs a new world until its servers are ready for guests, for at most a minute.
    pub fn start_servers(&mut self) {
        // Every kind answers this question.
        _ = self.until("converged == yes", PATIENCE);
        if self.kind() == Kind::Revision {
            // Reports learn of a leader at its next tick, and would list the first one as a failover.
            self.run_for(self.config().tick);
        }
    }

    /// Crashes a master or the leader, and runs until another machine has taken its place. Returns the numbers of
    /// both. `machine` defaults to the leader, or to a cluster's first master.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if that machine has no such role or no peer, or if no other has taken over after a minute. The
    /// machine stays down in that case.
    pub fn fail_over(&mut self, machine: Option<u64>) -> Result<(u64, u64), Error> {
        if self.node_count() == 1 || self.engine.scene.servers().len() == 1 {
            return Err(Error::InvalidAction(
                "a single server cannot fail over; crash and restart it instead".into(),
            ));
        }
        let before = self.primaries()?;
        let old = machine.or(before.first().copied()).filter(|old| before.contains(old));
        let old = old.ok_or_else(|| match machine {
            Some(machine) => Error::InvalidAction(format!("machine {machine} is neither a master nor the leader")),
            None => Error::InvalidAction("there is no master or leader now".into()),
        })?;
        self.act(&format!("crash {old}"))?;
        let deadline = self.now().saturating_add(PATIENCE);
        while self.now() < deadline {
            self.serve_guests(10 * MILLISECOND, 0);
            if let Some(new) = self.primaries()?.into_iter().find(|new| !before.contains(new))
                && self.all_follow(new)?
            {
                return Ok((old, new));
            }
        }
        Err(Error::InvalidAction(format!(
            "machine {old} has crashed, but no other has taken over within a minute"
        )))
    }

    fn primaries(&self) -> Result<Vec<u64>, Error> {
        let answer = self.ask(if self.kind() == Kind::Cluster {
            "masters"
        } else {
            "leader"
        })?;
        Ok(answer.split(' ').flat_map(str::parse).collect())
    }

    /// Returns whether all running machines would direct a client to a new master or leader.
    fn all_follow(&self, new: u64) -> Result<bool, Error> {
        let running = (1..=self.node_count()).filter(|node| self.engine.scene.is_up(*node));
        let (questions, expected): (Vec<String>, _) = match self.kind() {
            Kind::Sentinel => (Vec::from(["masters m1".into()]), format!("{new}")),
            Kind::Cluster => (running.map(|node| format!("state {node}")).collect(), "ok".into()),
            _ => (running.map(|node| format!("lead {node}")).collect(), format!("{new}")),
        };
        let answers: Vec<String> = questions
            .iter()
            .map(|question| self.ask(question))
            .collect::<Result<_, _>>()?;
        Ok(answers
            .iter()
            .all(|answer| answer.split(' ').all(|word| word == expected)))
    }
}
