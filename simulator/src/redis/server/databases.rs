//! Runs guests' commands on the databases, and passes their changes on to replicas and to `WATCH`.

use alloc::format;
use alloc::string::String;

use quorate::saved;

use super::sessions::session::{CommandContext, Session};
use crate::redis::data::{GUEST_WRITE, Stamp};
pub(super) use crate::redis::keyspace::DATABASES;
use crate::redis::keyspace::{Changes, CommandResult, Impact, Transfer, check_flush_mode, sort_lookup_option};
use crate::redis::ok;

/// The state of a transaction or a script, whose writes replicas must apply together.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Batch {
    Empty,
    /// `MULTI` has been sent to the replicas.
    Open,
}

impl CommandContext<'_, '_> {
    /// Sends all writes of `run` to the replicas between one `MULTI` and one `EXEC`.
    pub(super) fn atomically<T>(&mut self, run: impl FnOnce(&mut Self) -> T) -> T {
        if self.batch.is_some() {
            return run(self);
        }
        self.batch = Some(Batch::Empty);
        let result = run(self);
        let clock = self.redis.clock_ms(self.now);
        if self.batch.take() == Some(Batch::Open)
            && let Some(process) = self
                .redis
                .process
                .as_mut()
                .filter(|process| process.server.is_primary())
        {
            let offset = process.server.propagate(0, &[b"EXEC"], clock);
            self.session.offset = if self.wrote { offset } else { self.session.offset };
        }
        result
    }

    /// Executes a command on the data. `name` is in lower case.
    pub(super) fn on_data(&mut self, name: &str, args: &[&[u8]]) -> CommandResult {
        if self.gate.is_some() {
            check_in_cluster(name, args)?;
        }
        if let ("sort" | "sort_ro", [_, options @ ..]) = (name, args) {
            self.check_sort_permissions(name, options)?;
        }
        match name {
            "flushall" => {
                check_flush_mode(args)?;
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
        let (answer, changed) = self
            .redis
            .run_and_notify(stamp, self.session.resp3, name, args, self.effects);
        if !changed.is_empty()
            && let Some(process) = self.redis.process.as_mut()
        {
            if self.batch == Some(Batch::Empty) && process.server.is_primary() {
                self.batch = Some(Batch::Open);
                process.server.propagate(0, &[b"MULTI"], clock);
            }
            let head = [GUEST_WRITE, &saved::encode(&stamp), name.as_bytes()];
            let offset = process.server.propagate(0, &[&head, args].concat(), clock);
            self.redis.guests_wrote = true;
            process.admin.memory.note_write(args);
            if changed.impact >= Impact::Write {
                self.wrote = true;
                self.session.offset = offset;
            }
            if changed.impact == Impact::Watched {
                self.touch_watchers(stamp, name, &changed, Transfer::parse(name, args, database)?);
            }
        }
        answer
    }

    /// Aborts the transactions that watch a key which a command changed.
    fn touch_watchers(&mut self, stamp: Stamp, name: &str, changed: &Changes, transfer: Option<Transfer<'_>>) {
        let tables = &self.redis.data.tables;
        let touch = |session: &mut Session| {
            session.is_touched |= session
                .watched
                .iter()
                .any(|((database, key), existed)| match &transfer {
                    Some(transfer) => transfer.affects((*database, key), tables, stamp.now_ms.cast_signed()),
                    // A flush also reports keys that had expired.
                    None if name == "flushdb" && !existed => false,
                    None => *database == stamp.database && changed.contains(key),
                });
        };
        touch(&mut self.session);
        if let Some(process) = &mut self.redis.process {
            process.for_each_watcher(touch);
        }
    }
}

/// Refuses the commands that need another database, or keys of other slots.
fn check_in_cluster(name: &str, args: &[&[u8]]) -> Result<(), String> {
    match (name, args) {
        ("move", _) => Err("ERR MOVE is not allowed in cluster mode".into()),
        ("swapdb", _) => Err("ERR SWAPDB is not allowed in cluster mode".into()),
        ("copy", _)
            if matches!(
                Transfer::parse(name, args, 0)?,
                Some(Transfer::Copy { to: (1.., _), .. })
            ) =>
        {
            Err("ERR Copying to another database is not allowed in cluster mode".into())
        }
        ("sort" | "sort_ro", [_, options @ ..]) => match sort_lookup_option(name, options) {
            Some(option) => Err(format!("ERR {option} option of SORT denied in Cluster mode.")),
            None => Ok(()),
        },
        _ => Ok(()),
    }
}
