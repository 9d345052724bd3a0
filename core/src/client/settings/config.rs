//! The settings of a client.

use alloc::string::String;
use alloc::vec::Vec;

use super::address_map::AddressMapping;
use super::endpoint_type::EndpointType;
use super::url::UrlError;
use crate::cluster::{Address, ReadPolicy};
use crate::command::{CommandTraits, Instead, Waits};
use crate::resp::Limits;
use crate::secrets::debug_without_secrets;

/// The milliseconds between two lookups of the primary while it fails, at sentinels or in a cluster's slot map.
pub(crate) const LOOKUP_INTERVAL_MS: u64 = 400;
/// The milliseconds without a reply after which the client checks whether a server was replaced.
pub(crate) const SUSPECT_AFTER_MS: u64 = 1_000;

const DEFAULT_TIMEOUT_MS: u64 = 60_000;
const DEFAULT_BACKOFF_MS: u64 = 8;
const DEFAULT_MAX_BACKOFF_MS: u64 = 1_000;

/// The deployment that a client connects to: a standalone server, a Sentinel-managed master or a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Servers {
    /// A standalone server. An absolute path as the host, with port 0, is a Unix socket.
    One(Address),
    /// A master that is discovered through Sentinel, and followed across failovers.
    Sentinels {
        /// The master's name in the Sentinel configuration.
        name: String,
        /// The initial sentinels, through which the others are discovered. At least one.
        sentinels: Vec<Address>,
    },
    /// A Redis Cluster.
    Cluster {
        /// The nodes from which the slot map is first fetched. At least one.
        seeds: Vec<Address>,
    },
}

impl Servers {
    /// Returns the first configured address: the server, the first sentinel or the first seed node.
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

/// The settings of a [`Client`](crate::client::Client). Parse them [from a URL](Self::from_url) or start from the
/// defaults, then set individual fields.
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
    /// The deployment to connect to. Default a standalone server at `localhost:6379`.
    pub servers: Servers,
    /// Whether connections use TLS. Default false.
    pub tls: bool,
    /// The ACL username. Default none, which means the user `default`. A username without a password is sent with an
    /// empty password.
    pub username: Option<String>,
    /// The password for the data servers. Default none.
    pub password: Option<String>,
    /// The ACL username for sentinels. Default none.
    pub sentinel_username: Option<String>,
    /// The password for sentinels. Default none.
    pub sentinel_password: Option<String>,
    /// The policy for routing read-only commands. Default [`ReadPolicy::Primary`]. With Sentinel, every other policy
    /// selects a healthy replica if there is one.
    pub reads: ReadPolicy,
    /// The database number to `SELECT`. Default 0.
    pub database: u32,
    /// The client name, as shown by `CLIENT LIST`. Default none.
    pub name: Option<String>,
    /// The timeout for connecting, including the handshake, in milliseconds. Default 5,000.
    pub connect_timeout_ms: u64,
    /// The command timeout in milliseconds, measured from [`submit`](crate::client::Client::submit). A blocking
    /// command's own timeout is added. 0 means no limit. Default 60,000, which outlasts a failover at the servers'
    /// default settings.
    pub timeout_ms: u64,
    /// How long a command without a deadline waits for a connection, in milliseconds. 0 means no limit. The default,
    /// `None`, means `timeout_ms`, or 60,000 if that is 0.
    pub outage_timeout_ms: Option<u64>,
    /// How long a connection may go without an expected reply, in milliseconds, before it is replaced and its reads are
    /// retried. Its writes keep waiting, unless they have no deadline or the server shows that it does not hold them, which
    /// it is asked after half this time. Health checks use the same
    /// limit. 0 means no limit. Default 10,000.
    pub silence_ms: u64,
    /// Whether a maintenance notice extends `timeout_ms`. That is the meaning of redis-py's `socket_timeout`.
    pub(crate) relaxes_timeout: bool,
    /// How long a connection for blocking commands, sessions or subscriptions may stay idle before it is closed, in
    /// milliseconds. 0 means no limit. Default 10,000.
    pub idle_timeout_ms: u64,
    /// The initial reconnect backoff in milliseconds. It doubles with each failed attempt. Default 8; while that is
    /// unchanged, sentinels are asked again after 100.
    pub backoff_ms: u64,
    /// The maximum reconnect backoff in milliseconds. Default 1,000; while that is unchanged, it is 512 for the
    /// commands of a cluster, and 400 for asking sentinels.
    pub max_backoff_ms: u64,
    /// Whether a write with an unknown outcome is retried, at the risk of running twice. Default false.
    pub retry_writes: bool,
    /// Whether every pipeline runs strictly in order, even across different keys of a cluster, where each command then
    /// costs a round trip. Default false.
    pub strict_pipelines: bool,
    /// The maximum total size of the commands awaiting replies, in bytes. Above it, new commands are rejected. Default
    /// 256 MiB.
    pub max_waiting: usize,
    /// The size of the client-side cache in bytes (Redis 6 and later). 0, the default, turns it off.
    pub cache_bytes: usize,
    /// The maximum time for which a cached reply is served after another client has changed its key, in milliseconds. 0
    /// means no limit. Default 500.
    pub cache_stale_ms: u64,
    /// The maximum age of a cached reply in milliseconds. 0 means no limit. Default 60,000.
    pub cache_max_age_ms: u64,
    /// The limits on the size and nesting depth of replies.
    pub limits: Limits,
    /// The seed for backoff jitter and replica selection. Use a different one for each client. Default 0, which
    /// [`Client::with_seed`](crate::client::Client::with_seed) replaces.
    pub seed: u64,
    /// The addresses to connect to in place of those that sentinels and nodes announce, as behind NAT. The closest
    /// match applies, also to the configured servers. Default empty.
    pub address_map: Vec<AddressMapping>,
    /// The name that the certificates of all data servers must have. Default none, which means each one's host.
    pub tls_name: Option<String>,
    /// Whether connections to sentinels use TLS. Default none, which means the same as `tls`.
    pub sentinel_tls: Option<bool>,
    /// The name that the certificates of all sentinels must have. Default none, which means each one's host.
    pub sentinel_tls_name: Option<String>,
    /// How long a sentinel may take to connect and answer, in milliseconds. The server that it
    /// names gets twice as long. At least 1; default 500.
    pub sentinel_timeout_ms: u64,
    /// The maximum number of redirects that a cluster's command follows. Default 16.
    pub max_redirects: u32,
    /// How often a cluster's slot map is fetched even without a redirect or a failure, in milliseconds. 0, the default,
    /// means never. It is fetched at most once a second.
    pub refresh_ms: u64,
    /// How long a shared connection may be idle before it is checked with `PING`, in milliseconds. 0, the default,
    /// means never. The reply must come within `silence_ms`.
    pub health_check_ms: u64,
    /// The idle time before TCP keepalive probes, in milliseconds. 0 turns them off. Default 15,000.
    pub keepalive_ms: u64,
    /// Whether to use RESP2 even if the server has RESP3. It rules out the cache and maintenance notices. Default
    /// false.
    pub resp2: bool,
    /// Whether to ask for maintenance notices, and for which kind of address in them. A server without them refuses the
    /// connection. Default none.
    pub maintenance_notices: Option<EndpointType>,
    /// The most connections to one server for sessions, blocking commands and pipelines with `WAIT`. Further ones wait
    /// for a free connection. With the default, `None`, only sessions beyond 32 wait, and only briefly.
    pub max_connections: Option<usize>,
    /// Whether commands fail at once while their server cannot be reached, instead of waiting for it. Default false.
    pub fail_fast: bool,
    /// The text that is put before every key, and removed from the keys in replies. Default none.
    pub key_prefix: Option<String>,
    /// The library's name in `CLIENT LIST`. Default none, which means `quorate`.
    pub lib_name: Option<String>,
    /// The library's version in `CLIENT LIST`. Default none, which means Quorate's unless `lib_name` is set.
    pub lib_version: Option<String>,
    /// The last commands of each handshake with a data server.
    pub(crate) on_connect: Option<Vec<Vec<Vec<u8>>>>,
    pub(crate) has_credential_provider: bool,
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
            relaxes_timeout: false,
            idle_timeout_ms: 10_000,
            backoff_ms: DEFAULT_BACKOFF_MS,
            max_backoff_ms: DEFAULT_MAX_BACKOFF_MS,
            retry_writes: false,
            strict_pipelines: false,
            max_waiting: 256 << 20,
            cache_bytes: 0,
            cache_stale_ms: 500,
            cache_max_age_ms: 60_000,
            limits: Limits::default(),
            seed: 0,
            address_map: Vec::new(),
            tls_name: None,
            sentinel_tls: None,
            sentinel_tls_name: None,
            sentinel_timeout_ms: 500,
            max_redirects: 16,
            refresh_ms: 0,
            health_check_ms: 0,
            keepalive_ms: 15_000,
            resp2: false,
            maintenance_notices: None,
            max_connections: None,
            fail_fast: false,
            key_prefix: None,
            lib_name: None,
            lib_version: None,
            on_connect: None,
            has_credential_provider: false,
        }
    }
}

impl Config {
    /// Returns the default settings for a standalone server at `address`.
    pub fn new(address: Address) -> Self {
        Self {
            servers: Servers::One(address),
            ..Self::default()
        }
    }

    /// Returns the settings for a client that gets its credentials through
    /// [`CredentialsNeeded`](crate::client::Output::CredentialsNeeded).
    ///
    /// # Errors
    /// [`UrlError::Unusable`] if a password is set too.
    pub fn with_credential_provider(self) -> Result<Self, UrlError> {
        if self.password.is_some() {
            return Err(UrlError::unusable("password", "contradicts the credential provider"));
        }
        Ok(Self {
            has_credential_provider: true,
            ..self
        })
    }

    /// Returns the settings for a driver that was given TLS settings of its own: for all servers, or for sentinels.
    /// They turn TLS on, whatever the URL's scheme. Call this even if there are none, to check the URL's TLS options.
    ///
    /// # Errors
    /// [`UrlError`] if an option needs TLS that is off, or contradicts it.
    pub fn with_tls(mut self, has_tls: bool, has_sentinel_tls: bool) -> Result<Self, UrlError> {
        const NEEDS_TLS: &str = "needs TLS: use a rediss scheme";
        self.tls |= has_tls;
        if has_sentinel_tls && !matches!(self.servers, Servers::Sentinels { .. }) {
            return Err(UrlError::NoSentinels("sentinel_tls".into()));
        }
        if has_sentinel_tls && self.sentinel_tls.replace(true) == Some(false) {
            return Err(UrlError::unusable(
                "sentinel_tls",
                "is off, but sentinels were given TLS settings",
            ));
        }
        if self.tls_name.is_some() && !self.tls {
            Err(UrlError::unusable("tls_name", NEEDS_TLS))
        } else if self.sentinel_tls_name.is_some() && !self.sentinel_tls.unwrap_or(self.tls) {
            Err(UrlError::unusable("sentinel_tls_name", NEEDS_TLS))
        } else if self.tls && self.is_unix(self.servers.first()) {
            Err(UrlError::unusable("tls", "does not apply to a Unix socket"))
        } else {
            Ok(self)
        }
    }

    /// Adds a command, such as `CLIENT NO-EVICT ON`, to the end of each handshake with a data server. If the server
    /// answers it with an error, the connection counts as [refused](crate::client::Error::Refused).
    ///
    /// # Errors
    /// [`UrlError`] if the command is empty, may block, or changes state that the client manages.
    pub fn add_handshake_command<A: AsRef<[u8]>>(&mut self, argv: &[A]) -> Result<(), UrlError> {
        let traits = CommandTraits::of(argv);
        let problem = match traits.instead {
            _ if argv.is_empty() || traits.waits != Waits::No => "needs a command that does not block",
            Some(("auth" | "hello" | "select" | "client|tracking", _)) => {
                "cannot set the login, protocol, db or tracking, which have their own options"
            }
            None | Some((_, Instead::Opening)) => {
                let words = argv.iter().map(|word| word.as_ref().to_vec());
                self.on_connect.get_or_insert_default().push(words.collect());
                return Ok(());
            }
            Some(_) => "cannot change the mode of a shared connection",
        };
        Err(UrlError::unusable("on_connect", problem))
    }

    /// Returns the initial and the maximum backoff in milliseconds, each of them `None` if it has its default.
    pub(crate) fn changed_backoff(&self) -> (Option<u64>, Option<u64>) {
        (
            Some(self.backoff_ms).filter(|ms| *ms != DEFAULT_BACKOFF_MS),
            Some(self.max_backoff_ms).filter(|ms| *ms != DEFAULT_MAX_BACKOFF_MS),
        )
    }

    /// Returns whether a command without a deadline has waited too long for a connection.
    pub(crate) fn is_outage_too_long(&self, waited_ms: u64) -> bool {
        match (self.outage_timeout_ms, self.timeout_ms) {
            (Some(0), _) => false,
            (None, 0) => waited_ms >= DEFAULT_TIMEOUT_MS,
            (Some(limit), _) | (None, limit) => waited_ms >= limit,
        }
    }

    /// Returns the settings for connections to sentinels, which have their own users and no databases.
    pub(crate) fn for_sentinels(&self) -> Self {
        Self {
            username: self.sentinel_username.clone(),
            password: self.sentinel_password.clone(),
            database: 0,
            cache_bytes: 0,
            tls: self.sentinel_tls.unwrap_or(self.tls),
            tls_name: self.sentinel_tls_name.clone(),
            maintenance_notices: None,
            lib_name: None,
            lib_version: None,
            on_connect: None,
            has_credential_provider: false,
            ..self.clone()
        }
    }
}

debug_without_secrets!(Config {
    servers, tls, username, sentinel_username, reads, database, name, connect_timeout_ms, timeout_ms, outage_timeout_ms, silence_ms,
    relaxes_timeout, idle_timeout_ms, backoff_ms, max_backoff_ms, retry_writes, strict_pipelines, max_waiting,
    cache_bytes, cache_stale_ms, cache_max_age_ms, limits, seed, address_map, tls_name, sentinel_tls, sentinel_tls_name,
    sentinel_timeout_ms, max_redirects, refresh_ms, health_check_ms, keepalive_ms, resp2, maintenance_notices,
    max_connections, fail_fast, key_prefix, lib_name, lib_version, has_credential_provider;
    password, sentinel_password, on_connect
});
