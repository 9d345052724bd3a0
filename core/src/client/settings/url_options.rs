//! The options in a URL's query, including those that redis-py and ioredis have under other names.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::address_map::AddressMapping;
use super::config::{Config, Servers};
use super::endpoint_type::EndpointType;
use super::url::{UrlError, address, decoded, decoded_optional};
use crate::cluster::{Address, ReadPolicy};
use crate::resp::split_inline;

/// Returns our name for an option of lettuce, go-redis, rueidis, redis-py, Celery or ioredis.
fn canonical(name: &str) -> &str {
    match name {
        "sentinelMasterId" | "master_name" | "master_set" => "master",
        "virtual_host" => "db",
        "connectionName" => "client_name",
        "socket_timeout" | "commandTimeout" => "timeout_ms",
        "socket_connect_timeout" | "connectTimeout" => "connect_timeout_ms",
        "health_check_interval" => "health_check_ms",
        "socket_keepalive" | "keepAlive" => "keepalive_ms",
        "sentinelUsername" => "sentinel_username",
        "sentinelPassword" => "sentinel_password",
        "keyPrefix" => "key_prefix",
        "enableOfflineQueue" => "fail_fast",
        name => name,
    }
}

/// One option, as the URL has it.
#[derive(Clone, Copy)]
struct Parameter<'a> {
    name: &'a str,
    value: &'a str,
}

impl Parameter<'_> {
    fn invalid(self, problem: &'static str) -> UrlError {
        let option = self.name.into();
        UrlError::Unsupported { option, problem }
    }

    fn number<T: TryFrom<u64>>(self) -> Result<T, UrlError> {
        let number: u64 = self.value.parse().map_err(|_| UrlError::Value(self.name.into()))?;
        T::try_from(number).map_err(|_| self.invalid("is too large"))
    }

    /// Returns a time in milliseconds. redis-py's options are in seconds, with an optional fraction.
    fn milliseconds(self) -> Result<u64, UrlError> {
        if !(self.name.starts_with("socket_") || self.name == "health_check_interval") {
            return self.number();
        }
        let (whole, fraction) = self.value.split_once('.').unwrap_or((self.value, ""));
        let digits = || whole.bytes().chain(fraction.bytes());
        if digits().next().is_none() || !digits().all(|digit| digit.is_ascii_digit()) {
            return Err(UrlError::Value(self.name.into()));
        }
        let append = |number: u64, digit: u8| number.saturating_mul(10).saturating_add((digit - b'0').into());
        let truncated = digits().chain(*b"000").take(whole.len() + 3).fold(0, append);
        // A tiny limit must not become 0, which is no limit.
        Ok(truncated.max(digits().any(|digit| digit != b'0').into()))
    }

    fn bytes_from_mb(self) -> Result<u64, UrlError> {
        Ok(self.number::<u64>()?.saturating_mul(1 << 20))
    }

    fn flag(self) -> Result<bool, UrlError> {
        match self.value.to_ascii_lowercase().as_str() {
            "1" | "true" | "yes" => Ok(true),
            "0" | "false" | "no" => Ok(false),
            _ => Err(self.invalid("must be 0 or 1")),
        }
    }

    fn fails_fast(self) -> Result<bool, UrlError> {
        Ok(self.flag()? != (self.name == "enableOfflineQueue"))
    }

    /// Returns a value that `CLIENT SETINFO` accepts.
    fn word(self) -> Result<Option<String>, UrlError> {
        match decoded(self.value)? {
            word if !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_graphic()) => Ok(Some(word)),
            _ => Err(self.invalid("must be printable ASCII, without spaces")),
        }
    }

    /// Returns the words of an inline command. Form encoders write its spaces as `+`.
    fn command(self) -> Result<Vec<Vec<u8>>, UrlError> {
        let line = decoded(&self.value.replace('+', " "))?;
        split_inline(line.as_bytes()).map_err(|_| self.invalid("has unbalanced quotes"))
    }

    /// Returns a username or password. In these options, redis-py and ioredis read `+` as a space.
    fn credential(self, in_authority: Option<&String>) -> Result<Option<String>, UrlError> {
        let value = decoded_optional(&self.value.replace('+', " "))?;
        match in_authority.is_some_and(|other| Some(other) != value.as_ref()) {
            true => Err(UrlError::Repeated(self.name.into())),
            false => Ok(value),
        }
    }

    fn read_policy(self) -> Result<ReadPolicy, UrlError> {
        let value = decoded(self.value)?;
        Ok(match (value.as_str(), value.strip_prefix("zone:")) {
            ("primary", _) => ReadPolicy::Primary,
            ("replica", _) => ReadPolicy::RoundRobinReplicas,
            ("any", _) => ReadPolicy::RoundRobin,
            (_, Some(zone)) if !zone.is_empty() => ReadPolicy::ZoneWithPrimary(zone.into()),
            _ => return Err(UrlError::Reads(value)),
        })
    }

    /// Parses `from=to,from=to`, where each side is a host with an optional port.
    fn address_map(self) -> Result<Vec<AddressMapping>, UrlError> {
        let side = |text: &str| {
            if text.is_empty() || text.starts_with(':') {
                return None;
            }
            let parsed = address(text, 0).ok()?;
            Address::parse(&parsed.to_string()).filter(|address| !address.host.contains('='))
        };
        let mut entries: Vec<AddressMapping> = Vec::new();
        for entry in decoded(self.value)?.split(',') {
            let sides = entry.split_once('=').and_then(|(from, to)| side(from).zip(side(to)));
            let Some((from, to)) = sides.filter(|(_, to)| to.host != "*") else {
                return Err(self.invalid("must be a list such as 10.0.0.1:6379=host:7001,10.0.0.2=host2,*=gateway"));
            };
            if entries.iter().any(|other| other.from == from && other.to != to) {
                return Err(self.invalid("maps one address to two others"));
            }
            entries.push(AddressMapping { from, to });
        }
        Ok(entries)
    }

    fn endpoint_type(self) -> Result<Option<EndpointType>, UrlError> {
        match EndpointType::ALL.into_iter().find(|kind| kind.as_str() == self.value) {
            Some(kind) => Ok(Some(kind)),
            None => self
                .flag()
                .map(|is_on| is_on.then_some(EndpointType::None))
                .map_err(|_| self.invalid("must be 0, 1, internal-ip, internal-fqdn, external-ip or external-fqdn")),
        }
    }

    /// Accepts an option of another client if it asks for what this client does anyway.
    fn check_foreign(self) -> Result<(), UrlError> {
        let is_true = self.flag().is_ok_and(|is_on| is_on);
        let problem = match (self.name, self.value) {
            ("family", "0") | ("ssl_cert_reqs", "required" | "CERT_REQUIRED") => return Ok(()),
            ("ssl_check_hostname" | "lazyConnect" | "enableAutoPipelining" | "noDelay", _) if is_true => {
                return Ok(());
            }
            ("family", _) => "must be 0: every address of a name is tried",
            ("lazyConnect" | "enableAutoPipelining" | "noDelay", _) => "cannot be turned off",
            (name, _) if name.starts_with("ssl") || name == "tls" => {
                "is not supported: use a rediss scheme, and pass other TLS settings to the driver"
            }
            ("decode_responses" | "encoding", _) => "is not supported: pass the encoding to the driver",
            ("retry_on_timeout" | "retry_on_error" | "maxRetriesPerRequest", _) => {
                "is not supported: commands are retried until timeout_ms, and writes only with retry_writes=1"
            }
            _ => return Err(UrlError::Option(self.name.into())),
        };
        Err(self.invalid(problem))
    }
}

fn saturating_usize(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// For limits on replies, 0 means none.
fn limit<T: Default + PartialEq>(value: T) -> Option<T> {
    (value != T::default()).then_some(value)
}

impl Config {
    /// Applies a URL's query to settings that have their servers already.
    pub(super) fn apply_query(&mut self, query: &str) -> Result<(), UrlError> {
        let mut seen: Vec<Parameter<'_>> = Vec::new();
        for text in query.split('&').filter(|text| !text.is_empty()) {
            let (name, value) = text.split_once('=').unwrap_or((text, ""));
            let option = Parameter { name, value };
            let is_same = |earlier: &Parameter<'_>| match canonical(name).ends_with("_ms") && name != "socket_keepalive"
            {
                true => earlier.milliseconds() == option.milliseconds(),
                false if canonical(name) == "fail_fast" => earlier.fails_fast() == option.fails_fast(),
                false => earlier.value == value,
            };
            match seen.iter().find(|earlier| canonical(earlier.name) == canonical(name)) {
                _ if name == "on_connect" => {}
                Some(earlier) if !is_same(earlier) => return Err(UrlError::Repeated(canonical(name).into())),
                Some(_) => continue,
                None => seen.push(option),
            }
            self.apply(option)?;
        }
        let has = |name: &str| query.split('&').any(|text| text.split('=').next() == Some(name));
        self.relaxes_timeout = self.maintenance_notices.is_some() && has("socket_timeout") && !has("timeout_ms");
        let has_cache_option = has("cache_mb");
        seen.into_iter()
            .try_for_each(|option| self.check_has_effect(option, has_cache_option))
    }

    fn apply(&mut self, option: Parameter<'_>) -> Result<(), UrlError> {
        let value = option.value;
        match canonical(option.name) {
            "db" => self.database = value.parse().map_err(|_| UrlError::Database(value.into()))?,
            "username" => self.username = option.credential(self.username.as_ref())?,
            "password" => self.password = option.credential(self.password.as_ref())?,
            "client_name" => self.name = decoded_optional(value)?,
            "lib_name" => self.lib_name = option.word()?,
            "lib_version" => self.lib_version = option.word()?,
            "on_connect" => self.add_handshake_command(&option.command()?)?,
            "key_prefix" => self.key_prefix = decoded_optional(value)?,
            "reads" => self.reads = option.read_policy()?,
            "seed" => self.seed = option.number()?,
            "protocol" if matches!(value, "2" | "3") => self.resp2 = value == "2",
            "protocol" => return Err(option.invalid("must be 2 or 3")),

            "connect_timeout_ms" if option.milliseconds()? == 0 => {
                return Err(UrlError::unusable("connect_timeout_ms", "must be at least 1"));
            }
            // In redis-py, this makes sockets non-blocking.
            "timeout_ms" if option.name == "socket_timeout" && option.milliseconds()? == 0 => {
                return Err(option.invalid("must be above 0"));
            }
            "sentinel_timeout_ms" | "backoff_ms" | "max_backoff_ms" | "max_waiting_mb" | "max_connections"
                if option.number::<u64>()? == 0 =>
            {
                return Err(option.invalid("must be at least 1"));
            }
            "timeout_ms" => self.timeout_ms = option.milliseconds()?,
            "connect_timeout_ms" => self.connect_timeout_ms = option.milliseconds()?,
            "outage_timeout_ms" => self.outage_timeout_ms = Some(option.number()?),
            "silence_ms" => self.silence_ms = option.number()?,
            "idle_timeout_ms" => self.idle_timeout_ms = option.number()?,
            "health_check_ms" => self.health_check_ms = option.milliseconds()?,
            "keepalive_ms" if option.name == "socket_keepalive" => self.keepalive_ms *= u64::from(option.flag()?),
            "keepalive_ms" => self.keepalive_ms = option.number()?,

            "backoff_ms" => self.backoff_ms = option.number()?,
            "max_backoff_ms" => self.max_backoff_ms = option.number()?,
            "fail_fast" => self.fail_fast = option.fails_fast()?,
            "retry_writes" => self.retry_writes = option.flag()?,
            "strict_pipelines" if option.number::<u64>()? > 1 => {
                return Err(UrlError::unusable("strict_pipelines", "must be 0 or 1"));
            }
            "strict_pipelines" => self.strict_pipelines = option.number::<u64>()? == 1,
            "max_redirects" => self.max_redirects = option.number()?,
            "refresh_ms" => self.refresh_ms = option.number()?,

            "max_connections" => self.max_connections = Some(option.number()?),
            "max_waiting_mb" => self.max_waiting = saturating_usize(option.bytes_from_mb()?),
            "max_reply_mb" => self.limits.max_reply = limit(option.bytes_from_mb()?),
            "max_bulk_mb" => self.limits.max_bulk = limit(option.bytes_from_mb()?),
            "max_line" => self.limits.max_line = limit(option.number()?),
            "max_elements" => self.limits.max_elements = limit(option.number()?),
            "max_depth" => self.limits.max_depth = limit(option.number()?),

            "cache_mb" => self.cache_bytes = saturating_usize(option.bytes_from_mb()?),
            "cache_stale_ms" => self.cache_stale_ms = option.number()?,
            "cache_max_age_ms" => self.cache_max_age_ms = option.number()?,

            "address_map" => self.address_map = option.address_map()?,
            "tls_name" => self.tls_name = decoded_optional(value)?,
            "maintenance_notices" => self.maintenance_notices = option.endpoint_type()?,

            "master" => {
                if let Servers::Sentinels { name, .. } = &mut self.servers {
                    *name = decoded(value)?;
                }
            }
            "sentinel_username" => self.sentinel_username = decoded_optional(value)?,
            "sentinel_password" => self.sentinel_password = decoded_optional(value)?,
            "sentinel_tls" => self.sentinel_tls = Some(option.flag()?),
            "sentinel_tls_name" => self.sentinel_tls_name = decoded_optional(value)?,
            "sentinel_timeout_ms" => self.sentinel_timeout_ms = option.number()?,
            _ => option.check_foreign()?,
        }
        Ok(())
    }

    /// Refuses an option that the other settings would make ineffective.
    fn check_has_effect(&self, option: Parameter<'_>, has_cache_option: bool) -> Result<(), UrlError> {
        let has_sentinels = matches!(self.servers, Servers::Sentinels { .. });
        let is_cluster = matches!(self.servers, Servers::Cluster { .. });
        let is_unix = self.is_unix(self.servers.first());
        let reads_replicas = !matches!(self.reads, ReadPolicy::Primary | ReadPolicy::RoundRobin);
        let problem = match canonical(option.name) {
            name if !has_sentinels && (name.starts_with("sentinel") || name == "master") => {
                return Err(UrlError::NoSentinels(name.into()));
            }
            "cache_stale_ms" if !has_cache_option => {
                return Err(UrlError::unusable("cache_stale_ms", "needs cache_mb"));
            }
            "cache_max_age_ms" if !has_cache_option => {
                return Err(UrlError::unusable("cache_max_age_ms", "needs cache_mb"));
            }
            "reads" if reads_replicas && !has_sentinels && !is_cluster => {
                let problem = "needs replicas: begin the URL with redis-sentinel:// or redis-cluster://";
                return Err(UrlError::unusable("reads", problem));
            }
            "max_redirects" | "refresh_ms" if !is_cluster => "needs a cluster: begin the URL with redis-cluster://",
            "address_map" | "keepalive_ms" | "maintenance_notices" if is_unix => "does not apply to a Unix socket",
            "maintenance_notices" if has_sentinels && self.maintenance_notices.is_some() => {
                "does not apply to sentinels"
            }
            "protocol" if self.resp2 && (self.cache_bytes > 0 || self.maintenance_notices.is_some()) => {
                "must be 3 with cache_mb or maintenance_notices"
            }
            "backoff_ms" | "max_backoff_ms" if self.backoff_ms > self.max_backoff_ms => {
                "would make backoff_ms greater than max_backoff_ms"
            }
            "ssl_cert_reqs" | "ssl_check_hostname" if !self.tls => "needs TLS: use a rediss scheme",
            _ => return Ok(()),
        };
        Err(option.invalid(problem))
    }
}
