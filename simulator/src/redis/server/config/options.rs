//! `CONFIG` for guests (`config.c`). It changes the options that the simulated server acts on. Any other option can
//! only be set to the value that it has.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use quorate::replication::Config as ServerConfig;
use quorate::resp::{Bytes, Value};
use quorate::text::glob;

use super::option_defaults::{DEFAULTS, IMMUTABLE};
use super::output_limits::OutputLimits;
use crate::base::time::{SECOND, Time};
use crate::redis::keyspace::{CommandResult, int, is, unsupported};
use crate::redis::server::Redis;
use crate::redis::server::commands::errors::{SYNTAX, shown};
use crate::redis::server::pubsub::notifications::EventClasses;
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::{ok, text};

/// The largest value of an option that is a C `int`.
const MAX_INT: i64 = i32::MAX as i64;
/// Redis raises a smaller `repl-backlog-size` to this.
const MIN_BACKLOG: u64 = 16 << 10;

/// Values by option name, as given to `CONFIG SET`.
pub(crate) type Changes = BTreeMap<&'static str, Bytes>;

/// The options that are not replication settings.
#[derive(Clone, Debug)]
pub(crate) struct Options {
    /// `requirepass` and `save`, if they were changed.
    pub(crate) password: Option<Bytes>,
    pub(crate) save_every: Option<Time>,
    pub(crate) timeout_s: u64,
    pub(crate) max_clients: u64,
    pub(crate) max_memory: u64,
    pub(crate) event_classes: EventClasses,
    pub(super) output_limits: OutputLimits,
    pub(crate) shutdown_timeout_s: u64,
    /// `slowlog-log-slower-than`; -1 disables the log.
    pub(crate) slow_us: i64,
    pub(crate) slow_log_len: u64,
    /// All that guests have changed, for `CONFIG REWRITE`.
    changes: Changes,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            password: None,
            save_every: None,
            timeout_s: 0,
            max_clients: 10_000,
            max_memory: 0,
            event_classes: EventClasses::default(),
            output_limits: OutputLimits::DEFAULT,
            shutdown_timeout_s: 10,
            slow_us: 10_000,
            slow_log_len: 128,
            changes: Changes::new(),
        }
    }
}

impl Options {
    /// Applies the changes that `CONFIG REWRITE` has saved, to new options and to `config`.
    pub(crate) fn restore(changes: &Changes, config: &mut ServerConfig) -> Self {
        let mut options = Self::default();
        for (name, value) in changes {
            // Each was accepted before.
            let _ = options.set(name, value, config);
        }
        options
    }

    /// Changes an option. Returns false if the server does not simulate that option or value.
    fn set(&mut self, name: &'static str, value: &[u8], config: &mut ServerConfig) -> Result<bool, String> {
        let at_least = |least: i64| number(value, least..=MAX_INT).map(i64::cast_unsigned);
        match name {
            "requirepass" => self.password = Some(value.into()),
            "timeout" => self.timeout_s = at_least(0)?,
            "maxclients" => self.max_clients = number(value, 1..=u32::MAX.into())?.cast_unsigned(),
            "notify-keyspace-events" => match EventClasses::parse(value)? {
                classes if classes.has('m') => return Ok(false),
                classes => self.event_classes = classes,
            },
            "maxmemory" => self.max_memory = memory(value)?,
            "client-output-buffer-limit" => {
                self.output_limits.set(value)?;
                // A value may name only some classes.
                self.changes.insert(name, self.output_limits.describe().into());
                return Ok(true);
            }
            "shutdown-timeout" => self.shutdown_timeout_s = at_least(0)?,
            "slowlog-log-slower-than" => self.slow_us = number(value, -1..=i64::MAX)?,
            "slowlog-max-len" => self.slow_log_len = number(value, 0..=i64::MAX)?.cast_unsigned(),
            // The simulated server saves at an interval, after any change.
            "save" => match value.strip_suffix(b" 1").map(|seconds| number(seconds, 1..=MAX_INT)) {
                Some(Ok(seconds)) => self.save_every = Some(seconds.cast_unsigned() * SECOND),
                _ if value.is_empty() => self.save_every = Some(0),
                _ => return Ok(false),
            },
            "min-replicas-to-write" => config.min_replicas_to_write = at_least(0)?,
            "min-replicas-max-lag" => config.min_replicas_max_lag_s = at_least(0)?,
            "replica-priority" => config.priority = at_least(0)?,
            "replica-announced" => config.announced = boolean(value)?,
            "replica-serve-stale-data" => config.serve_stale = boolean(value)?,
            "repl-timeout" => config.timeout_s = at_least(1)?,
            "repl-ping-replica-period" => config.ping_period_s = at_least(1)?,
            "repl-diskless-sync-delay" => config.diskless_delay_s = at_least(0)?,
            "repl-backlog-ttl" => config.backlog_ttl_s = number(value, 0..=i64::MAX)?.cast_unsigned(),
            "repl-backlog-size" => {
                let bytes = number(memory(value)?.to_string().as_bytes(), 1..=i64::MAX)?;
                config.backlog_size = bytes.cast_unsigned().max(MIN_BACKLOG);
            }
            _ => return Ok(false),
        }
        self.changes.insert(name, value.into());
        Ok(true)
    }
}

impl Redis {
    /// Executes `CONFIG REWRITE`: the master and guests' changes now outlast a restart.
    pub(crate) fn rewrite_config(&mut self) {
        self.follows = self.follows();
        if let Some(process) = &self.process {
            self.rewritten = process.admin.options.changes.clone();
            self.saved_users = process.admin.users.clone();
        }
    }
}

impl CommandContext<'_, '_> {
    /// Executes a subcommand of `CONFIG`.
    pub(crate) fn config(&mut self, name: &str, args: &[&[u8]]) -> CommandResult {
        match (name, args) {
            ("config|get", [_, patterns @ ..]) => return self.get_options(patterns),
            ("config|set", [_, pairs @ ..]) => self.set_options(pairs)?,
            ("config|resetstat", _) => self.redis.running_mut()?.admin.stats.counters = Default::default(),
            ("config|rewrite", _) => self.redis.rewrite_config(),
            _ => return Err(unsupported(name)),
        }
        Ok(ok())
    }

    fn get_options(&self, patterns: &[&[u8]]) -> CommandResult {
        let mut found = BTreeMap::new();
        for pattern in patterns {
            let (lower, is_name) = (
                pattern.to_ascii_lowercase(),
                !pattern.iter().any(|it| b"*?[".contains(it)),
            );
            for (alias, name, default) in known_options() {
                // Redis repeats a name as it was given, and keeps hidden options from patterns.
                let shown = match is_name {
                    true if is(pattern, alias) => *pattern,
                    false if name != "key-load-delay" && glob(&lower, alias.as_bytes()) => alias.as_bytes(),
                    _ => continue,
                };
                let value = self.option(name, default)?;
                found
                    .entry(alias)
                    .or_insert((Value::bulk(shown), Value::BulkString(value)));
            }
        }
        Ok(Value::Map(found.into_values().collect()))
    }

    /// Applies all changes or none.
    fn set_options(&mut self, args: &[&[u8]]) -> Result<(), String> {
        let (pairs, []) = args.as_chunks::<2>() else {
            return Err(SYNTAX.into());
        };
        let failed = |given: &[u8], reason: &str| {
            format!(
                "ERR CONFIG SET failed (possibly related to argument '{}') - {reason}",
                shown(given)
            )
        };
        let mut changes: Vec<(&str, &str, &str, &[u8])> = Vec::new();
        for &[given, value] in pairs {
            let Some((alias, name, default)) = known_options().find(|(alias, ..)| is(given, alias)) else {
                return Err(format!(
                    "ERR Unknown option or number of arguments for CONFIG SET - '{}'",
                    shown(given)
                ));
            };
            match name {
                "dir" | "dbfilename" => return Err(failed(given, "can't set protected config")),
                _ if IMMUTABLE.split(' ').any(|it| it == name) => {
                    return Err(failed(given, "can't set immutable config"));
                }
                _ if changes.iter().any(|(other, ..)| *other == alias) => {
                    return Err(failed(given, "duplicate parameter"));
                }
                _ => changes.push((alias, name, default, value)),
            }
        }
        let process = self.redis.running()?;
        let (mut options, mut config) = (process.admin.options.clone(), process.server.config().clone());
        let mut key_load_delay = self.redis.key_load_delay;
        for (alias, name, default, value) in changes {
            let invalid = |reason: String| failed(alias.as_bytes(), &reason);
            if name == "key-load-delay" {
                key_load_delay = number(value, 0..=MAX_INT).map_err(invalid)?.cast_unsigned();
            } else if !options.set(name, value, &mut config).map_err(invalid)?
                && !value.eq_ignore_ascii_case(&self.option(name, default)?)
            {
                return Err(unsupported(&format!("config|set {name}")));
            }
        }
        let clock = self.redis.clock_ms(self.now);
        let process = self.redis.running_mut()?;
        let configured = process.server.configure(config, clock);
        configured.map_err(|reason| format!("ERR CONFIG SET failed - {reason}"))?;
        if let Some([_, password]) = pairs.iter().find(|[name, _]| is(name, "requirepass")) {
            process.admin.users.set_default_password(password);
        }
        process.admin.options = options;
        process.admin.memory.invalidate();
        self.redis.key_load_delay = key_load_delay;
        Ok(())
    }

    /// Returns the present value of an option.
    fn option(&self, name: &str, default: &str) -> Result<Bytes, &'static str> {
        let process = self.redis.running()?;
        let (options, config) = (&process.admin.options, process.server.config());
        let yes_or_no = crate::scene::answers::yes_or_no;
        let cluster = self
            .gate
            .as_ref()
            .map(|gate| (gate.node.config(), gate.allow_reads_when_down));
        let value = match (name, cluster) {
            ("requirepass" | "masterauth", _) => {
                return Ok(self.redis.required_password().cloned().unwrap_or_default());
            }
            ("timeout", _) => options.timeout_s.to_string(),
            ("maxclients", _) => options.max_clients.to_string(),
            ("notify-keyspace-events", _) => options.event_classes.describe(),
            ("maxmemory", _) => options.max_memory.to_string(),
            ("client-output-buffer-limit", _) => options.output_limits.describe(),
            ("shutdown-timeout", _) => options.shutdown_timeout_s.to_string(),
            ("slowlog-log-slower-than", _) => options.slow_us.to_string(),
            ("slowlog-max-len", _) => options.slow_log_len.to_string(),
            ("save", _) => match self.redis.save_interval() {
                0 => String::new(),
                every => format!("{} 1", every.div_ceil(SECOND)),
            },
            ("key-load-delay", _) => self.redis.key_load_delay.to_string(),
            ("replicaof", _) => {
                (process.server.primary()).map_or_else(String::new, |it| format!("{} {}", it.host, it.port))
            }
            ("min-replicas-to-write", _) => config.min_replicas_to_write.to_string(),
            ("min-replicas-max-lag", _) => config.min_replicas_max_lag_s.to_string(),
            ("replica-priority", _) => config.priority.to_string(),
            ("replica-announced", _) => yes_or_no(config.announced),
            ("replica-announce-ip", _) => config.announce_ip.clone().unwrap_or_default(),
            ("replica-serve-stale-data", _) => yes_or_no(config.serve_stale),
            ("repl-timeout", _) => config.timeout_s.to_string(),
            ("repl-ping-replica-period", _) => config.ping_period_s.to_string(),
            ("repl-diskless-sync-delay", _) => config.diskless_delay_s.to_string(),
            ("repl-backlog-ttl", _) => config.backlog_ttl_s.to_string(),
            ("repl-backlog-size", _) => config.backlog_size.to_string(),
            ("cluster-enabled", _) => yes_or_no(cluster.is_some()),
            ("cluster-allow-reads-when-down", Some((_, allows))) => yes_or_no(allows),
            ("cluster-allow-replica-migration", Some((node, _))) => yes_or_no(node.allow_replica_migration),
            ("cluster-migration-barrier", Some((node, _))) => node.migration_barrier.to_string(),
            ("cluster-node-timeout", Some((node, _))) => node.node_timeout.to_string(),
            ("cluster-replica-no-failover", Some((node, _))) => yes_or_no(node.replica_no_failover),
            ("cluster-replica-validity-factor", Some((node, _))) => node.replica_validity_factor.to_string(),
            ("cluster-require-full-coverage", Some((node, _))) => yes_or_no(node.require_full_coverage),
            _ => default.into(),
        };
        Ok(value.into())
    }
}

/// Returns each name and alias, with the option's name and its default.
fn known_options() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    DEFAULTS.lines().flat_map(|line| {
        let (names, default) = line.split_once(' ').unwrap_or((line, ""));
        let name = names.split('|').next().unwrap_or(names);
        names.split('|').map(move |alias| (alias, name, default))
    })
}

fn number(value: &[u8], range: RangeInclusive<i64>) -> Result<i64, String> {
    let number = int(value).or(Err("argument couldn't be parsed into an integer"))?;
    match range.contains(&number) {
        true => Ok(number),
        false => Err(format!(
            "argument must be between {} and {} inclusive",
            range.start(),
            range.end()
        )),
    }
}

fn boolean(value: &[u8]) -> Result<bool, &'static str> {
    match is(value, "yes") || is(value, "no") {
        true => Ok(is(value, "yes")),
        false => Err("argument must be 'yes' or 'no'"),
    }
}

/// Parses a number of bytes with an optional unit, such as `64mb`.
pub(crate) fn memory(value: &[u8]) -> Result<u64, &'static str> {
    let value = text(value).to_ascii_lowercase();
    let digits = value.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit: Option<u64> = match &value[digits.len()..] {
        "" | "b" => Some(1),
        "k" => Some(1_000),
        "m" => Some(1_000_000),
        "g" => Some(1_000_000_000),
        "kb" => Some(1 << 10),
        "mb" => Some(1 << 20),
        "gb" => Some(1 << 30),
        _ => None,
    };
    let bytes = unit.and_then(|unit| unit.checked_mul(digits.parse().ok()?));
    bytes.ok_or("argument must be a memory value")
}
