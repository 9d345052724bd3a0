//! Parses `redis://user:password@host:port/database`, and the URLs of sentinels and clusters.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::config::{Config, Servers};
use crate::cluster::Address;

/// The reason why a URL is invalid. The message never includes text that may be part of a password.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum UrlError {
    /// The scheme is not supported.
    #[error(
        "unknown URL scheme {0:?}; expected redis://, redis-sentinel://, redis-cluster:// or unix:// (rediss for TLS; valkey is an alias of redis)"
    )]
    Scheme(String),
    /// The port is not a number from 1 to 65535.
    #[error("invalid port {0:?}; expected 1 to 65535")]
    Port(String),
    /// The database is not a number.
    #[error("invalid database {0:?}; expected a number")]
    Database(String),
    /// A `%` is not followed by two hexadecimal digits, or the decoded bytes are not UTF-8.
    #[error("invalid percent-encoding in the URL; it must decode to UTF-8, and a literal % is %25")]
    Percent,
    /// The query has an unknown option.
    #[error(
        "unknown option {0:?}; the manual's page on the client lists the options, such as db, client_name and timeout_ms"
    )]
    Option(String),
    /// A Sentinel URL lacks the `master` option.
    #[error("a Sentinel URL needs a master name: add ?master=NAME")]
    NoMaster,
    /// The read policy is unknown.
    #[error("unknown read policy {0:?}; the option reads takes primary, replica, any or zone:NAME")]
    Reads(String),
    /// The URL of a standalone server lists several addresses.
    #[error("a URL with several addresses must begin with redis-sentinel:// or redis-cluster://")]
    Several,
    /// The value of a numeric option is not a number.
    #[error("the option {0} must be a number in decimal digits, and not negative")]
    Value(String),
    /// The URL is invalid in a part that may belong to a password.
    #[error(
        "the URL has an invalid host, port, database or option; in a username or password, write / as %2F, ? as %3F, & as %26 and @ as %40"
    )]
    Credentials,
    /// A Sentinel option was given in a URL that is not a Sentinel URL.
    #[error("the option {0} needs sentinels: begin the URL with redis-sentinel://")]
    NoSentinels(String),
    /// An option has a value that cannot be used, or contradicts the rest of the URL.
    #[error("the option {option} {problem}")]
    Unusable {
        /// The option's name.
        option: &'static str,
        /// A description of the problem, such as "must be 0 or 1".
        problem: &'static str,
    },
    /// An option was given twice, with different values.
    #[error("the option {0} is given twice, with different values (possibly under another client's name for it)")]
    Repeated(String),
    /// The URL is longer than 64 KiB.
    #[error("the URL is longer than the limit of 64 KiB")]
    TooLong,
    /// The URL of a Unix socket has a host, or lacks a path.
    #[error("a Unix socket's URL needs an absolute path and no host, as in unix:///run/redis.sock")]
    Path,
    /// An option is not supported with this value, or with the rest of the URL.
    #[error("the option {option} {problem}")]
    Unsupported {
        /// The option's name, as the URL has it.
        option: String,
        /// A description of the problem, such as "must be 2 or 3".
        problem: &'static str,
    },
}

impl UrlError {
    pub(super) fn unusable(option: &'static str, problem: &'static str) -> Self {
        Self::Unusable { option, problem }
    }

    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_url"
    }
}

impl Config {
    /// Parses settings from a URL of the form `redis://user:password@host:port/database?option=value`. Every part after
    /// the scheme is optional; the host defaults to `localhost`.
    ///
    /// The schemes are `redis://`, `rediss://` (TLS), `valkey://` and `valkeys://`. `redis-sentinel://` and
    /// `redis-cluster://` take several comma-separated addresses. `unix://user:password@/path?db=1` is a Unix socket.
    ///
    /// The manual's page on the client lists the options. Most are fields of the same name; sizes are in MiB, as in
    /// `cache_mb`. Sentinel URLs need `master`. The options of redis-py and ioredis are applied, or refused by name.
    ///
    /// ```
    /// use quorate::client::{Config, Servers};
    ///
    /// let config = Config::from_url("redis-sentinel://10.0.0.9,10.0.0.10/0?master=orders")?;
    /// assert!(matches!(
    ///     config.servers,
    ///     Servers::Sentinels { name, sentinels } if name == "orders" && sentinels[1].port == 26379
    /// ));
    /// # Ok::<(), quorate::client::UrlError>(())
    /// ```
    ///
    /// # Errors
    /// [`UrlError`] if the URL is malformed, or has an unknown or invalid option.
    pub fn from_url(url: &str) -> Result<Self, UrlError> {
        let url = url.trim();
        if url.len() > 64 << 10 {
            return Err(UrlError::TooLong);
        }
        Self::parse(url).map_err(|error| match may_show_password(url, &error) {
            true => UrlError::Credentials,
            false => error,
        })
    }

    fn parse(url: &str) -> Result<Self, UrlError> {
        let mut config = Self::default();
        // ioredis takes a bare path.
        let is_path = url.starts_with('/') && !url.starts_with("//");
        let (full_scheme, rest) = if is_path {
            ("unix", url)
        } else {
            url.split_once("://").unwrap_or((url, ""))
        };
        let full_scheme = full_scheme.to_ascii_lowercase();
        let (scheme, kind) = match full_scheme.split_once(['-', '+']) {
            None if full_scheme == "unix" => ("redis", "unix"),
            // Celery's name.
            Some((scheme, "socket")) => (scheme, "unix"),
            parts => parts.unwrap_or((&full_scheme, "")),
        };
        config.tls = matches!(scheme, "rediss" | "valkeys");
        let is_known = config.tls || matches!(scheme, "redis" | "valkey");
        let is_unix = kind == "unix" && !config.tls;
        if !is_known || !(is_unix || ["", "sentinel", "cluster"].contains(&kind)) {
            let unknown = if is_known { kind } else { &full_scheme };
            // Where the scheme is missing, a password may follow the first colon.
            return Err(UrlError::Scheme(unknown.split(':').next().unwrap_or_default().into()));
        }
        let (rest, options) = rest.split_once('?').unwrap_or((rest, ""));
        let (server, database) = rest.split_once('/').unwrap_or((rest, ""));
        let (userinfo, server) = server.rsplit_once('@').unwrap_or(("", server));
        let (user, password) = userinfo.split_once(':').unwrap_or((userinfo, ""));
        config.username = decoded_optional(user)?;
        config.password = decoded_optional(password)?;
        let port = if kind == "sentinel" { 26379 } else { 6379 };
        let addresses = server.split(',').map(|server| address(server.trim(), port));
        let mut addresses = addresses.collect::<Result<Vec<Address>, _>>()?;
        config.servers = match kind {
            "cluster" => Servers::Cluster { seeds: addresses },
            "sentinel" => Servers::Sentinels {
                name: String::new(),
                sentinels: addresses,
            },
            _ if addresses.len() > 1 => return Err(UrlError::Several),
            _ => Servers::One(addresses.swap_remove(0)),
        };
        if is_unix {
            if !server.is_empty() || database.is_empty() {
                return Err(UrlError::Path);
            }
            config.servers = Servers::One(Address::new(format!("/{}", decoded(database)?), 0));
        } else if !database.is_empty() {
            config.database = database.parse().map_err(|_| UrlError::Database(database.into()))?;
        }
        let in_path = (!is_unix && !database.is_empty()).then_some(config.database);
        config.apply_query(options)?;
        if in_path.is_some_and(|database| database != config.database) {
            return Err(UrlError::Repeated("db".into()));
        }
        match &config.servers {
            Servers::Sentinels { name, .. } if name.is_empty() => Err(UrlError::NoMaster),
            _ => Ok(config),
        }
    }
}

/// Returns whether the text in an error may come from a password whose special characters are not escaped.
fn may_show_password(url: &str, error: &UrlError) -> bool {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let after_host = rest.find(['/', '?']).map_or("", |at| &rest[at..]);
    // This finds `password`, `sentinel_password` and `sentinelPassword`.
    let may_have_password = |text: &str| {
        let after = rest.split_once("assword=").map_or("", |(_, after)| after);
        // After a wrong separator, the text is followed by the password instead.
        after.contains(text) || text.contains("assword=")
    };
    match error {
        UrlError::Scheme(text) => text.contains('@'),
        // In `redis://user:password`, the host is missing.
        UrlError::Port(text) => after_host.contains('@') || !text.bytes().all(|byte| byte.is_ascii_digit()),
        UrlError::Database(text)
        | UrlError::Option(text)
        | UrlError::Reads(text)
        | UrlError::Unsupported { option: text, .. } => after_host.contains('@') || may_have_password(text),
        _ => false,
    }
}

/// Parses `host`, `host:port`, `[::1]` or `[::1]:port`.
pub(crate) fn address(text: &str, default_port: u16) -> Result<Address, UrlError> {
    // A query without its `?` would become the host's name, in errors and in DNS requests.
    if text.contains('=') {
        return Err(UrlError::Credentials);
    }
    let (host, port) = match text.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((host, port)) => (host, port.strip_prefix(':')),
        None => match text.rsplit_once(':') {
            Some((host, port)) => (host, Some(port)),
            None => (text, None),
        },
    };
    let port = match port {
        None | Some("") => default_port,
        Some(port) => match port.parse() {
            Ok(port) if port > 0 => port,
            _ => return Err(UrlError::Port(port.into())),
        },
    };
    Ok(Address::new(if host.is_empty() { "localhost" } else { host }, port))
}

/// Decodes percent-encoded text.
pub(super) fn decoded(text: &str) -> Result<String, UrlError> {
    // The library keeps a `%` that starts no escape, which would hide a mistake in a password.
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    if !text.split('%').skip(1).all(is_escape) {
        return Err(UrlError::Percent);
    }
    let bytes = percent_encoding::percent_decode_str(text).collect();
    String::from_utf8(bytes).map_err(|_| UrlError::Percent)
}

/// Decodes percent-encoded text, of which empty means none.
pub(super) fn decoded_optional(text: &str) -> Result<Option<String>, UrlError> {
    Ok((!text.is_empty()).then_some(decoded(text)?))
}
