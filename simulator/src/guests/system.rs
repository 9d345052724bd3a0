//! The deployments that test fixtures and the `quorate` command serve.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::kinds::Kind;
/// All but the unreserved characters of RFC 3986.
pub(super) const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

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
    /// A master and two replicas behind one endpoint that follows the master, as cloud services have.
    Managed,
}

impl System {
    /// Returns all systems.
    pub fn all() -> impl Iterator<Item = Self> {
        [Self::Redis, Self::Sentinel, Self::Cluster, Self::Etcd, Self::Managed].into_iter()
    }

    /// Returns the system with this [`name`](Self::name).
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|system| system.name() == name)
    }

    /// Returns `redis`, `sentinel`, `cluster`, `etcd` or `managed`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Redis => "redis",
            Self::Sentinel => "sentinel",
            Self::Cluster => "cluster",
            Self::Etcd => "etcd",
            Self::Managed => "managed",
        }
    }

    /// Returns the kind of its world.
    pub fn kind(self) -> Kind {
        match self {
            Self::Redis | Self::Sentinel | Self::Managed => Kind::Sentinel,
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
            Self::Sentinel | Self::Cluster | Self::Managed => &[],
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
