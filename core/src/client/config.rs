//! The settings of a client.

use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::{Address, ReadPolicy};
use crate::resp::Limits;
use crate::secrets::debug_without_secrets;

const DEFAULT_TIMEOUT_MS: u64 = 60_000;

/// The servers that a client talks to.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Servers {
    /// One server.
    One(Address),
    /// The master that sentinels know by a name, whichever server that is.
    Sentinels {
        /// The master's name.
        name: String,
        /// Sentinels that are asked first; they name the others. At least one.
        sentinels: Vec<Address>,
    },
    /// A cluster.
    Cluster {
        /// Nodes that are asked for the map first. At least one.
        seeds: Vec<Address>,
    },
}

impl Servers {
    /// Returns the first address.
    pub fn first(&self) -> &Address {
        const NONE: &Address = &Address {
            host: String::new(),
            port: 0,
        };
        match self {
            Self::One(address) => address,
            Self::Sentinels { sentinels: all, .. } | Self::Cluster { seeds: all } => all.first().unwrap_or(NONE),
        }
    }
}

/// Settings of a [`Client`](super::Client). Read them [from a URL](Self::from_url), or begin with the defaults, and change what you like.
///
/// ```
/// use quorate::client::Config;
///
/// let mut config = Config::from_url("redis://:secret@10.0.0.1/2")?;
/// config.name = Some("worker-7".into());
/// assert_eq!((config.servers.first().port, config.database), (6379, 2));
/// assert!(!format!("{config:?}").contains("secret"));
/// # Ok::<(), quorate::client::UrlError>(())
/// ```
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Config {
    /// The servers. Default one server, `localhost:6379`.
    pub servers: Servers,
    /// Whether connections are encrypted. Default false.
    pub tls: bool,
    /// The ACL user. Without one, a password is that of the user `default`. Without a password, an empty one is sent.
    pub username: Option<String>,
    /// The password. Default none.
    pub password: Option<String>,
    /// The ACL user for sentinels. Default none.
    pub sentinel_username: Option<String>,
    /// The password for sentinels. Default none.
    pub sentinel_password: Option<String>,
    /// Where read-only commands go. With sentinels, every policy but [`ReadPolicy::Primary`], the default, means a healthy replica if
    /// there is one.
    pub reads: ReadPolicy,
    /// The number of the database. Default 0.
    pub database: u32,
    /// The name of the connections in `CLIENT LIST`. Default none.
    pub name: Option<String>,
    /// How long a connection may take, handshake included, in milliseconds. Default 5,000.
    pub connect_timeout_ms: u64,
    /// How long a command may take from [`submit`](super::Client::submit) to its end, in milliseconds. A blocking command's own timeout
    /// is added. 0 is no limit. Default 60,000: a failover at the servers' default settings takes less.
    pub timeout_ms: u64,
    /// How many milliseconds a command without a deadline waits for a connection. 0 is no limit. The default, `None`, means
    /// `timeout_ms`, or 60,000 if that is 0.
    pub outage_timeout_ms: Option<u64>,
    /// After so many milliseconds without an expected reply, a connection is replaced and its reads are sent again. Its writes wait
    /// for their deadlines; without one, they fail. Health checks use it too. 0 is never. Default 10,000.
    pub silence_ms: u64,
    /// Makes silence fail writes before their deadlines, and keeps the order of sentinels. The simulator's saved runs depend on both.
    #[doc(hidden)]
    pub has_legacy_rules: bool,
    /// After so many idle milliseconds, a connection for blocking commands, sessions or subscriptions is closed. 0 is never. Default 10,000.
    pub idle_timeout_ms: u64,
    /// Whether errors come as [`Error::WithCause`](super::Error::WithCause) where the cause is known. Default false; all drivers set it.
    pub names_causes: bool,
    /// Milliseconds before the second attempt to connect; they double with each that fails. Default 8.
    pub backoff_ms: u64,
    /// The most milliseconds between two attempts. Default 1,000.
    pub max_backoff_ms: u64,
    /// Whether a write is sent again when its outcome is unknown. Default false.
    pub retry_writes: bool,
    /// Whether every pipeline takes effect in order, also across the keys of a cluster, where each command then costs a round trip.
    /// Default false.
    pub strict_pipelines: bool,
    /// The most bytes of commands that wait for their replies; beyond it, commands are refused. Default 256 MiB.
    pub max_waiting: usize,
    /// The size of the client-side cache in bytes (Redis 6 and later). 0, the default, turns it off.
    pub cache_bytes: usize,
    /// The most milliseconds for which a cached reply is served after another client has changed its key. 0 is no bound. Default 500.
    pub cache_stale_ms: u64,
    /// The most milliseconds for which a reply is cached. 0 is no bound. Default 60,000.
    pub cache_max_age_ms: u64,
    /// Bounds on replies.
    pub limits: Limits,
    /// Seeds the backoff's jitter and the choice among replicas. Give each client another. Default 0, for which drivers draw one.
    pub seed: u64,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            servers: Servers::One(Address::new("localhost", 6379)),
            tls: false,
            username: None,
            password: None,
            sentinel_username: None,
            sentinel_password: None,
            reads: ReadPolicy::Primary,
            database: 0,
            name: None,
            connect_timeout_ms: 5_000,
            timeout_ms: DEFAULT_TIMEOUT_MS,
            outage_timeout_ms: None,
            silence_ms: 10_000,
            has_legacy_rules: false,
            idle_timeout_ms: 10_000,
            names_causes: false,
            backoff_ms: 8,
            max_backoff_ms: 1_000,
            retry_writes: false,
            strict_pipelines: false,
            max_waiting: 256 << 20,
            cache_bytes: 0,
            cache_stale_ms: 500,
            cache_max_age_ms: 60_000,
            limits: Limits::default(),
            seed: 0,
        }
    }
}

impl Config {
    /// Returns the defaults, for a server at that address.
    pub fn new(address: Address) -> Self {
        Self {
            servers: Servers::One(address),
            ..Self::default()
        }
    }

    /// Returns the settings as a driver uses them: errors name their causes, and `random` is the seed unless one was set.
    #[must_use]
    pub fn for_driver(self, random: u64) -> Self {
        Self {
            names_causes: true,
            seed: if self.seed == 0 { random } else { self.seed },
            ..self
        }
    }

    /// Returns whether a command without a deadline has waited too long for a connection.
    pub(super) fn is_outage_too_long(&self, waited_ms: u64) -> bool {
        match (self.outage_timeout_ms, self.timeout_ms) {
            (Some(0), _) => false,
            (None, 0) => waited_ms >= DEFAULT_TIMEOUT_MS,
            (Some(limit), _) | (None, limit) => waited_ms >= limit,
        }
    }

    /// Returns the settings for connections to sentinels, which have their own users and no databases.
    pub(super) fn for_sentinels(&self) -> Self {
        Self {
            username: self.sentinel_username.clone(),
            password: self.sentinel_password.clone(),
            database: 0,
            cache_bytes: 0,
            ..self.clone()
        }
    }
}

debug_without_secrets!(Config {
    servers, tls, username, sentinel_username, reads, database, name, connect_timeout_ms, timeout_ms, outage_timeout_ms, silence_ms,
    has_legacy_rules, idle_timeout_ms, names_causes, backoff_ms, max_backoff_ms, retry_writes, strict_pipelines, max_waiting,
    cache_bytes, cache_stale_ms, cache_max_age_ms, limits, seed; password, sentinel_password
});
