//! `MIGRATE`: a server sends keys to another and deletes those that arrive. As in Redis, it executes no other command
//! meanwhile.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;

use quorate::resp::{Bytes, Value};

use super::member::Member;
use crate::base::network::Address;
use crate::base::time::Time;
use crate::redis::payload::{Body, kind_of};
use crate::redis::{Redis, error, keys_in, node_at, ok, send, text};
use crate::scene::effects::Effects;

/// A running `MIGRATE`.
#[derive(Clone, Debug)]
pub(super) struct Migration {
    pub(super) connection: u64,
    to: Address,
    /// The client and connection that sent the command.
    client: (Address, u64),
    argv: alloc::vec::Vec<Bytes>,
    /// The keys that the target has not confirmed, in order.
    keys: VecDeque<Bytes>,
    /// The target's first error reply.
    error: Option<String>,
    /// The timeout, in milliseconds on the server's clock.
    deadline: u64,
}

impl Migration {
    pub(super) fn close(&self, effects: &mut Effects) {
        send(self.to, self.connection, Body::Close, effects);
    }
}

impl Member {
    /// Starts `MIGRATE host port key|"" database timeout [REPLACE] [KEYS key ...]`. Returns `None` if the reply comes
    /// later.
    pub(super) fn start_migration(
        &mut self,
        redis: &Redis,
        client: (Address, u64),
        argv: &[Bytes],
        now: Time,
        effects: &mut Effects,
    ) -> Option<Value> {
        let word = |index: usize| argv.get(index).map_or_else(String::new, |word| text(word));
        let (Some(node), Ok(timeout)) = (node_at(&word(1)), word(5).parse::<u64>()) else {
            return Some(error("ERR Invalid address or timeout"));
        };
        let keys: VecDeque<Bytes> = keys_in(argv).filter(|key| redis.data().has(key)).cloned().collect();
        if keys.is_empty() {
            return Some(Value::SimpleString("NOKEY".into()));
        }
        let migration = Migration {
            connection: self.connection_ids.next(),
            to: Address::Node(node),
            client,
            argv: argv.to_vec(),
            keys,
            error: None,
            deadline: redis.clock_ms(now).saturating_add(timeout.max(1)),
        };
        send(migration.to, migration.connection, Body::Connect, effects);
        if let Some(process) = &mut self.process {
            process.migration = Some(migration);
        }
        None
    }

    /// Handles a message from the target.
    pub(super) fn on_migration_message(&mut self, redis: &mut Redis, body: Body, now: Time, effects: &mut Effects) {
        let Some(migration) = self.process.as_mut().and_then(|process| process.migration.as_mut()) else {
            return;
        };
        match body {
            Body::Accept => {
                let mut options = migration
                    .argv
                    .iter()
                    .skip(6)
                    .take_while(|word| !word.eq_ignore_ascii_case(b"KEYS"));
                let replaces = options.any(|word| word.eq_ignore_ascii_case(b"REPLACE"));
                for key in &migration.keys {
                    let (value, writes) = redis.data().dump(key);
                    let argv = ["RESTORE-ASKING".into(), key.clone(), value.into(), writes.into()];
                    let argv = argv.into_iter().chain((!replaces).then(|| "KEEP".into())).collect();
                    send(migration.to, migration.connection, Body::Command(argv), effects);
                }
            }
            Body::Reply(_, value) => {
                let Some(key) = migration.keys.pop_front() else {
                    return;
                };
                match value {
                    Value::SimpleError(reason) | Value::BulkError(reason) => {
                        migration.error.get_or_insert_with(|| text(&reason));
                    }
                    _ => redis.drop_key(&key, now, effects),
                }
                if migration.keys.is_empty() {
                    let answer = migration.error.take().map_or_else(ok, |reason| {
                        error(&format!("ERR Target instance replied with error: {reason}"))
                    });
                    self.end_migration(answer, effects);
                }
            }
            Body::Close => self.end_migration(io_error(), effects),
            _ => {}
        }
    }

    /// Fails the migration if it has timed out.
    pub(super) fn expire_migration(&mut self, redis: &Redis, now: Time, effects: &mut Effects) {
        let clock = redis.clock_ms(now);
        let migration = self.process.as_ref().and_then(|process| process.migration.as_ref());
        if migration.is_some_and(|migration| migration.deadline <= clock) {
            self.end_migration(io_error(), effects);
        }
    }

    fn end_migration(&mut self, answer: Value, effects: &mut Effects) {
        let Some(migration) = self.process.as_mut().and_then(|process| process.migration.take()) else {
            return;
        };
        migration.close(effects);
        let (client, connection) = migration.client;
        match client {
            // The local operator.
            Address::Node(_) => self.reply = text(answer.as_bytes().unwrap_or_default()),
            Address::Client(_) => {
                let body = Body::Reply(kind_of(&migration.argv), answer);
                send(client, connection, body, effects);
            }
        }
    }
}

/// Returns the reply to an interrupted migration. Unconfirmed keys may exist on both servers.
fn io_error() -> Value {
    error("IOERR error or timeout reading to target instance")
}
