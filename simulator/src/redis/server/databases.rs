//! Runs guests' commands on the databases, and passes their changes on to replicas and to `WATCH`.

use alloc::sync::Arc;

use quorate::saved;

use super::session::{CommandContext, Session};
use crate::redis::data::{GUEST_WRITE, Stamp};
use crate::redis::keyspace::CommandResult;
use crate::redis::ok;

pub(super) const DATABASES: u8 = 16;

impl CommandContext<'_, '_> {
    /// Executes a command on the data. `name` is in lower case.
    pub(super) fn on_data(&mut self, name: &str, args: &[&[u8]]) -> CommandResult {
        match name {
            "flushall" => {
                (0..DATABASES).try_for_each(|database| self.on_keys(database, "flushdb", &[]).map(drop))?;
                Ok(ok())
            }
            _ => self.on_keys(self.session.database, name, args),
        }
    }

    /// Executes a keyspace command. Changes are propagated to replicas and abort the transactions that watch the keys.
    fn on_keys(&mut self, database: u8, name: &str, args: &[&[u8]]) -> CommandResult {
        let clock = self.redis.clock_ms(self.now);
        let stamp = Stamp {
            write: self.write(),
            database,
            now_ms: self.redis.date_ms(self.now),
        };
        let (answer, changed) = Arc::make_mut(&mut self.redis.data).run(stamp, self.session.resp3, name, args);
        if let Some(process) = self.redis.process.as_mut().filter(|_| !changed.is_empty()) {
            let head = [GUEST_WRITE, &saved::encode(&stamp), name.as_bytes()];
            self.session.offset = process.server.propagate(0, &[&head, args].concat(), clock);
            (self.wrote, self.redis.guests_wrote) = (true, true);
            let touch = |session: &mut Session| {
                session.is_touched |= session
                    .watched
                    .keys()
                    .any(|(of, key)| *of == database && changed.contains(key));
            };
            touch(&mut self.session);
            process.for_each_watcher(touch);
        }
        answer
    }
}
