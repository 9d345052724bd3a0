//! `INFO` and `MEMORY` for guests. Fields that would describe the allocator or the operating system are left out.
//! Sentinels and simulated clients get the shorter [`Redis::info`](crate::redis::server::Redis::info).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::errors::SYNTAX;
use crate::base::time::Time;
use crate::redis::keyspace::{CommandResult, int, is, unsupported};
use crate::redis::server::acl::auth::map;
use crate::redis::server::config::memory::{STARTUP_MEMORY, size_of_key};
use crate::redis::server::pubsub::Subscription;
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::server::{Condition, Process};
use crate::redis::{SERVER_PORT, VERSION, host_fields, ok};

/// The sections in Redis' order.
const SECTIONS: [&str; 12] = [
    "Server",
    "Clients",
    "Memory",
    "Persistence",
    "Stats",
    "Replication",
    "CPU",
    "Modules",
    "Commandstats",
    "Errorstats",
    "Cluster",
    "Keyspace",
];

/// Formats the lines of a section.
macro_rules! fields {
    ($($name:ident: $value:expr),+ $(,)?) => {
        [$(format!("{}:{}\r\n", stringify!($name), $value)),+].concat()
    };
}

impl CommandContext<'_, '_> {
    pub(crate) fn info(&self, wanted: &[&[u8]]) -> CommandResult {
        let process = self.redis.running()?;
        let has = |name: &str| wanted.iter().any(|word| is(word, name));
        let (all, default) = (has("all") || has("everything"), wanted.is_empty() || has("default"));
        let is_wanted = |name: &&str| all || has(name) || (default && *name != "Commandstats");
        let sections = SECTIONS.into_iter().filter(is_wanted);
        let sections = sections.map(|name| format!("# {name}\r\n{}", self.section(name, process)));
        Ok(Value::Verbatim {
            format: *b"txt",
            data: Vec::from_iter(sections).join("\r\n").into(),
        })
    }

    fn section(&self, name: &str, process: &Process) -> String {
        let counters = &process.admin.stats.counters;
        match name {
            "Server" => self.server_section(process),
            "Clients" => fields! {
                connected_clients: process.peers.values().filter(|peer| peer.requests.is_none()).count()
                    + usize::from(process.server.link_is_up()),
                maxclients: process.admin.options.max_clients,
                blocked_clients: process.guests.values().filter(|session| session.blocked.is_some()).count(),
                tracking_clients: 0,
            },
            "Memory" => self.memory_section(process),
            "Persistence" => self.persistence_section(process),
            "Stats" => stats_section(process),
            "Replication" => process.server.info(),
            "CPU" => fields! { used_cpu_sys: "0.000000", used_cpu_user: "0.000000" },
            "Commandstats" => String::from_iter(counters.commands.iter().map(|(name, calls)| {
                let mean = calls.duration as f64 / calls.executed.max(1) as f64;
                format!(
                    "cmdstat_{name}:calls={},usec={},usec_per_call={mean:.2},rejected_calls={},failed_calls={}\r\n",
                    calls.executed, calls.duration, calls.rejected, calls.failed
                )
            })),
            "Errorstats" => (counters.errors.iter())
                .map(|(code, count)| format!("errorstat_{code}:count={count}\r\n"))
                .collect(),
            "Cluster" => fields! { cluster_enabled: u8::from(self.gate.is_some()) },
            "Keyspace" => String::from_iter(self.redis.data.tables.keys().map(|number| self.keyspace_line(*number))),
            _ => String::new(),
        }
    }

    fn server_section(&self, process: &Process) -> String {
        let identity = fields! {
            redis_version: VERSION,
            redis_mode: self.mode(),
            run_id: process.run_id,
            tcp_port: SERVER_PORT,
            server_time_usec: self.redis.date_ms(self.now) * 1_000 + self.now % 1_000,
        };
        identity + &host_fields(self.now - process.admin.started_at)
    }

    fn memory_section(&self, process: &Process) -> String {
        let dataset = self.redis.dataset_size(self.now).1;
        let limit = match process.is(Condition::OutOfMemory, self.now) {
            true => STARTUP_MEMORY - 1,
            false => process.admin.options.max_memory,
        };
        fields! {
            used_memory: STARTUP_MEMORY + dataset,
            used_memory_human: human(STARTUP_MEMORY + dataset),
            used_memory_startup: STARTUP_MEMORY,
            used_memory_dataset: dataset,
            maxmemory: limit,
            maxmemory_human: human(limit),
            maxmemory_policy: "noeviction",
        }
    }

    fn persistence_section(&self, process: &Process) -> String {
        fields! {
            loading: u8::from(process.load_ends.is_some() || process.is(Condition::Loading, self.now)),
            async_loading: 0,
            rdb_changes_since_last_save: process.admin.unsaved_writes,
            rdb_bgsave_in_progress: u8::from(process.admin.is_saving),
            rdb_last_save_time: self.unix_seconds(process.admin.last_save),
            rdb_last_bgsave_status: "ok",
            rdb_saves: process.admin.saves,
            aof_enabled: 0,
            aof_rewrite_in_progress: 0,
            aof_rewrite_scheduled: 0,
        }
    }

    pub(super) fn unix_seconds(&self, time: Time) -> i64 {
        (self.redis.date_ms(time) / 1_000).cast_signed()
    }

    fn keyspace_line(&self, database: u8) -> String {
        let keys = self.redis.entries(database, self.now).count();
        if keys == 0 {
            return String::new();
        }
        let date = i128::from(self.redis.date_ms(self.now));
        let deadlines = self
            .redis
            .entries(database, self.now)
            .filter_map(|(_, entry)| entry.expires_ms);
        let (expires, ttl) = deadlines.fold((0, 0), |(count, sum), at| (count + 1, sum + i128::from(at) - date));
        format!(
            "db{database}:keys={keys},expires={expires},avg_ttl={}\r\n",
            ttl / i128::max(expires, 1)
        )
    }

    /// Executes a subcommand of `MEMORY`.
    pub(crate) fn memory(&self, name: &str, args: &[&[u8]]) -> CommandResult {
        let integer = |number: u64| Value::Integer(number.cast_signed());
        Ok(match (name, args) {
            ("memory|usage", [_, key, options @ ..]) => {
                // The whole value is measured, whatever the number of samples.
                for option in options.chunks(2) {
                    match option {
                        [name, samples] if is(name, "samples") && int(samples)? >= 0 => {}
                        _ => return Err(SYNTAX.into()),
                    }
                }
                let table = self.redis.data.tables.get(&self.session.database);
                let entry = table.and_then(|table| table.get(*key));
                let live = entry.filter(|entry| entry.is_live(self.redis.date_ms(self.now).cast_signed()));
                live.map_or(Value::Null, |entry| integer(size_of_key(key, entry)))
            }
            ("memory|stats", _) => {
                let (keys, bytes) = self.redis.dataset_size(self.now);
                map([
                    ("total.allocated", integer(STARTUP_MEMORY + bytes)),
                    ("startup.allocated", integer(STARTUP_MEMORY)),
                    ("keys.count", integer(keys)),
                    ("dataset.bytes", integer(bytes)),
                ])
            }
            // There are no dirty pages to release.
            ("memory|purge", _) => ok(),
            _ => return Err(unsupported(name)),
        })
    }
}

fn stats_section(process: &Process) -> String {
    let counters = &process.admin.stats.counters;
    fields! {
        total_connections_received: counters.connections,
        total_commands_processed: counters.commands.values().map(|calls| calls.executed).sum::<u64>(),
        rejected_connections: counters.rejected_connections,
        expired_keys: counters.expired_keys,
        evicted_keys: 0,
        keyspace_hits: counters.hits,
        keyspace_misses: counters.misses,
        pubsub_channels: process.channels(Subscription::Channel).len(),
        pubsub_patterns: process.channels(Subscription::Pattern).len(),
        pubsubshard_channels: process.channels(Subscription::Shard).len(),
        total_error_replies: counters.errors.values().sum::<u64>(),
    }
}

/// Formats a size as the `_human` fields do.
fn human(bytes: u64) -> String {
    let units = [(50, 'P'), (40, 'T'), (30, 'G'), (20, 'M'), (10, 'K')];
    match units.into_iter().find(|(shift, _)| bytes >> shift > 0) {
        Some((shift, unit)) => format!("{:.2}{unit}", bytes as f64 / (1_u64 << shift) as f64),
        None => format!("{bytes}B"),
    }
}
