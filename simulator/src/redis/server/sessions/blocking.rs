//! The commands that make a guest wait: blocking pops, stream reads and `WAIT` (`blocked.c`). A blocked command is
//! tried again until it has a reply.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use quorate::replication;
use quorate::resp::{Bytes, Value};

use super::session::CommandContext;
use crate::redis::keyspace::{CommandResult, StreamRead, StreamWait, Table, int, timeout, timeout_ms};

/// The state of a server when a command first ran. It is only valid while that command is blocked.
#[derive(Clone, Debug, Default)]
pub(crate) struct BlockedAt {
    /// A read may block on a replica. On a master, it is unblocked when the server becomes a replica.
    pub(super) on_replica: bool,
    streams: StreamWait,
}

impl CommandContext<'_, '_> {
    /// Executes a command that may block. Returns `None` while it has to wait.
    pub(super) fn execute_blocking(&mut self, name: &str, argv: &[Bytes]) -> Result<Option<Value>, String> {
        if self.session.blocked.is_none() {
            self.session.blocked_at.on_replica = self.redis.follows().is_some();
        }
        // The arity of each command was checked.
        let last = argv.len() - 1;
        match name {
            "wait" => self.wait(argv),
            "xread" | "xreadgroup" => self.read_streams(name, argv),
            "blpop" | "brpop" => self.pop(argv, last, 1..last, "list"),
            "bzpopmin" | "bzpopmax" => self.pop(argv, last, 1..last, "zset"),
            "blmove" | "brpoplpush" => self.pop(argv, last, 1..2, "list"),
            "blmpop" | "bzmpop" => {
                let keys = 3 + int(&argv[2]).unwrap_or(0).clamp(0, last as i64 - 2) as usize;
                self.pop(argv, 1, 3..keys, if name == "blmpop" { "list" } else { "zset" })
            }
            _ => self.execute(argv).map(Some),
        }
    }

    /// Executes a queued `WAIT`, which never blocks. As in Redis 7.0, it covers all writes before `MULTI`, and no later
    /// one.
    pub(crate) fn wait_in_transaction(&self, argv: &[Bytes]) -> CommandResult {
        self.check_wait(argv)?;
        let server = &self.redis.running()?.server;
        Ok(Value::Integer(
            server.count_acknowledged(self.session.multi_offset).cast_signed(),
        ))
    }

    /// Returns whether the command has been blocked for `seconds`; 0 means no timeout.
    fn has_waited(&mut self, seconds: f64) -> bool {
        let waited = self.now - *self.session.blocked.get_or_insert(self.now);
        seconds > 0.0 && waited as f64 >= seconds * 1e6
    }

    /// Pops from the keys of type `kind`. `seconds` and `keys` are positions in `argv`.
    fn pop(&mut self, argv: &[Bytes], seconds: usize, keys: Range<usize>, kind: &str) -> Result<Option<Value>, String> {
        let is_new = self.session.blocked.is_none();
        let expired = self.has_waited(timeout(&argv[seconds])?).then_some(Value::NullArray);
        let (table, now_ms) = self.table();
        let has_kind =
            |key: &Bytes| Some(table?.get(&key[..]).filter(|entry| entry.is_live(now_ms))?.type_name() == kind);
        let reply = if is_new || !argv[keys.clone()].iter().any(|key| has_kind(key) == Some(false)) {
            self.execute(argv)?
        } else if let Some(ready) = argv[keys.clone()].iter().find(|key| has_kind(key) == Some(true)) {
            // A key that got another type during the wait causes no error, so leave it out.
            let mut argv = argv.to_vec();
            argv[keys].fill(ready.clone());
            self.execute(&argv)?
        } else {
            Value::Null
        };
        Ok(match reply {
            Value::Null | Value::NullArray => expired,
            reply => Some(reply),
        })
    }

    fn read_streams(&mut self, name: &str, argv: &[Bytes]) -> Result<Option<Value>, String> {
        let read = StreamRead::parse(name, &Vec::from_iter(argv[1..].iter().map(|word| &word[..])))?;
        let Some(timeout_ms) = read.timeout_ms else {
            return self.execute(argv).map(Some);
        };
        if self.session.blocked.is_none() {
            let reply = self.execute(argv)?;
            if reply != Value::NullArray {
                return Ok(Some(reply));
            }
            let (table, now_ms) = self.table();
            self.session.blocked_at.streams = read.start_waiting(table, now_ms);
        }
        let (table, now_ms) = self.table();
        match read.wake(&self.session.blocked_at.streams, table, now_ms)? {
            Some(args) => self
                .on_data(name, &Vec::from_iter(args.iter().map(Vec::as_slice)))
                .map(Some),
            None => Ok(self.has_waited(timeout_ms as f64 / 1e3).then_some(Value::NullArray)),
        }
    }

    /// Returns the selected database, and the date that decides which of its keys have expired.
    fn table(&self) -> (Option<&Table>, i64) {
        let table = self.redis.data.tables.get(&self.session.database);
        (table, self.redis.date_ms(self.now).cast_signed())
    }

    /// Returns the number of replicas and the timeout of a `WAIT`, or its error.
    fn check_wait(&self, argv: &[Bytes]) -> Result<(i64, u64), String> {
        if !self.redis.running()?.server.is_primary() {
            return Err(format!("ERR {}", replication::Error::WaitOnReplica));
        }
        // The arity was checked.
        Ok((int(&argv[1])?, timeout_ms(&argv[2])?))
    }

    fn wait(&mut self, argv: &[Bytes]) -> Result<Option<Value>, String> {
        let (replicas, timeout_ms) = self.check_wait(argv)?;
        let (is_new, has_timed_out) = (self.session.blocked.is_none(), self.has_waited(timeout_ms as f64 / 1e3));
        let clock = self.redis.clock_ms(self.now);
        let server = &mut self.redis.running_mut()?.server;
        let have = server.count_acknowledged(self.session.offset).cast_signed();
        // Redis 7.0 does this after every command. Clients send `WAIT 0` for it, to cover their other connections.
        if replicas == 0 {
            self.session.offset = server.history().offset;
        }
        if is_new && have < replicas {
            server.propagate(0, &[b"REPLCONF", b"GETACK", b"*"], clock);
        }
        Ok((have >= replicas || has_timed_out).then_some(Value::Integer(have)))
    }
}
