//! `CONFIG SET` on a simulated server.

use alloc::format;

use quorate::resp::Value;

use crate::redis::server::Redis;
use crate::redis::{error, ok};

/// The options that [`Redis::set`] knows.
pub(crate) const WORLD_OPTIONS: [&str; 8] = [
    "replica-announce-ip",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-priority",
    "repl-timeout",
    "repl-ping-replica-period",
    "key-load-delay",
    "stream-transactions",
];

impl Redis {
    /// Applies all options or none. `key-load-delay` and `stream-transactions` outlast a restart; the others do not.
    pub(crate) fn set(&mut self, options: &[&str], clock: u64) -> Value {
        let Some(process) = &mut self.process else {
            return error("ERR down");
        };
        let mut config = process.server.config().clone();
        let (mut key_load_delay, mut wraps_writes) = (self.key_load_delay, self.wraps_writes);
        for pair in options.chunks(2) {
            let [name, value] = pair else {
                return error("ERR wrong number of arguments for 'config|set' command");
            };
            match (name.to_ascii_lowercase().as_str(), value.parse::<u64>()) {
                ("replica-announce-ip", _) => config.announce_ip = (!value.is_empty()).then(|| (*value).into()),
                (_, Err(_)) => return error("ERR CONFIG SET failed: argument couldn't be parsed into an integer"),
                ("min-replicas-to-write", Ok(value)) => config.min_replicas_to_write = value,
                ("min-replicas-max-lag", Ok(value)) => config.min_replicas_max_lag_s = value,
                ("replica-priority", Ok(value)) => config.priority = value,
                ("repl-timeout", Ok(value)) => config.timeout_s = value,
                ("repl-ping-replica-period", Ok(value)) => config.ping_period_s = value,
                ("key-load-delay", Ok(value)) => key_load_delay = value,
                ("stream-transactions", Ok(value)) => wraps_writes = value != 0,
                _ => return error("ERR Unknown option or number of arguments for CONFIG SET"),
            }
        }
        if let Err(refused) = process.server.configure(config, clock) {
            return error(&format!("ERR CONFIG SET failed: {refused}"));
        }
        self.key_load_delay = key_load_delay;
        self.wraps_writes = wraps_writes;
        ok()
    }
}
