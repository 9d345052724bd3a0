//! Executes the commands of simulated clients, sentinels and operators.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::replication::{Access, Error as ReplicationError, Refusal};
use quorate::resp::{Bytes, Decoder, Value};

use crate::base::time::Time;
use crate::redis::data::is_write;
use crate::redis::server::conditions::{LOADING, rejection};
use crate::redis::server::{Redis, Subscription};
use crate::redis::{Fact, SERVER_PORT, VERSION, Write, bulk, error, ok, text, write_named};
use crate::scene::effects::Effects;

impl Redis {
    /// Executes a command without a connection, whatever the [`Condition`](crate::redis::server::Condition) of the
    /// server.
    pub(crate) fn command(&mut self, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let value = self.execute(0, argv, now, effects);
        self.recheck_guests();
        self.process_outputs(now, effects);
        value
    }

    pub(crate) fn handle_command(
        &mut self,
        connection: u64,
        argv: &[Bytes],
        now: Time,
        effects: &mut Effects,
    ) -> Value {
        let is = |word: &str| {
            argv.first()
                .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
        };
        let Some(peer) = self
            .process
            .as_mut()
            .and_then(|process| process.peers.get_mut(&connection))
        else {
            return error("ERR no such connection");
        };
        if is("MULTI") {
            peer.queued = Some(Vec::new());
            return ok();
        }
        if is("EXEC") {
            let Some(queued) = peer.queued.take() else {
                return error("ERR EXEC without MULTI");
            };
            if let Some(refusal) = queued.iter().find_map(|argv| self.condition_refusal(argv, now)) {
                return error(&rejection("exec", refusal));
            }
            let values: Vec<Value> = queued
                .iter()
                .map(|argv| self.execute(connection, argv, now, effects))
                .collect();
            return Value::Array(values.into());
        }
        if let Some(queued) = &mut peer.queued {
            queued.push(argv.to_vec());
            return Value::SimpleString("QUEUED".into());
        }
        self.condition_reply(argv, now)
            .unwrap_or_else(|| self.execute(connection, argv, now, effects))
    }

    pub(crate) fn execute(&mut self, connection: u64, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let clock = self.clock_ms(now);
        if self.process.as_ref().is_some_and(|process| process.load_ends.is_some()) && !runs_while_loading(argv) {
            return error(LOADING);
        }
        if let [name, channel, message] = argv
            && name.eq_ignore_ascii_case(b"PUBLISH")
        {
            // A replica does not propagate a `PUBLISH`; it only delivers it to its own subscribers.
            if let Some(process) = self.process.as_mut().filter(|process| process.server.is_primary()) {
                process.server.propagate(0, &[name, channel, message], clock);
            }
            return Value::Integer(self.publish(Subscription::Channel, channel, message, effects));
        }
        if let ([name, ..], Some(process)) = (argv, &self.process)
            && name.eq_ignore_ascii_case(b"PING")
        {
            return match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => Value::SimpleString("PONG".into()),
            };
        }
        let words: Vec<String> = argv.iter().map(|word| text(word)).collect();
        let name = words.first().map(|name| name.to_ascii_uppercase()).unwrap_or_default();
        let rest: Vec<&str> = words.iter().skip(1).map(String::as_str).collect();
        if is_write(argv) {
            return self.write(argv, now, effects);
        }
        let Some(process) = &mut self.process else {
            return error("ERR down");
        };
        match (name.as_str(), rest.as_slice()) {
            ("INFO", _) => bulk(&self.info()),
            ("ROLE", _) => self.role(),
            ("GET", [key]) => match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => bulk(self.data.get(key)),
            },
            ("MGET", keys) => match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => Value::Array(keys.iter().map(|key| bulk(self.data.get(key))).collect()),
            },
            ("SUBSCRIBE", [channel]) => {
                if let Some(peer) = process.peers.get_mut(&connection) {
                    peer.subscribed = true;
                }
                Value::Array(Vec::from([bulk("subscribe"), bulk(channel), Value::Integer(1)]).into())
            }
            ("FAILOVER", _) => {
                let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                let begun = process.server.failover(&args, clock);
                begun.map_or_else(|refused| error(&format!("ERR {refused}")), |()| ok())
            }
            ("SLAVEOF" | "REPLICAOF", _) if process.server.is_failing_over() => {
                error("ERR REPLICAOF not allowed while failing over.")
            }
            ("SLAVEOF" | "REPLICAOF", [host, port]) => {
                let changed = if host.eq_ignore_ascii_case("no") && port.eq_ignore_ascii_case("one") {
                    process.server.promote(clock)
                } else {
                    match port.parse() {
                        Ok(port) => process.server.replicate_from(host, port, clock),
                        Err(_) => return error("ERR Invalid master port"),
                    }
                };
                if changed {
                    effects.facts.redis.push(Fact::ReplicasReset);
                }
                ok()
            }
            ("CONFIG", [subcommand, options @ ..]) if subcommand.eq_ignore_ascii_case("set") => {
                self.set(options, clock)
            }
            ("CONFIG", [subcommand]) if subcommand.eq_ignore_ascii_case("rewrite") => {
                self.rewrite_config();
                ok()
            }
            ("CLIENT", [subcommand, kind, class, ..])
                if subcommand.eq_ignore_ascii_case("kill") && kind.eq_ignore_ascii_case("type") =>
            {
                let subscribers = class.eq_ignore_ascii_case("pubsub");
                Value::Integer(self.kill(connection, subscribers, now, effects))
            }
            ("CLIENT", [subcommand, span, ..]) if subcommand.eq_ignore_ascii_case("pause") => match span.parse::<u32>()
            {
                Ok(span_ms) => {
                    process.paused_until = process.paused_until.max(now + Time::from(span_ms) * 1_000);
                    ok()
                }
                Err(_) => error("ERR timeout is not an integer or out of range"),
            },
            ("CLIENT", [subcommand]) if subcommand.eq_ignore_ascii_case("unpause") => {
                process.unpause();
                ok()
            }
            ("CLIENT", [subcommand, name]) if subcommand.eq_ignore_ascii_case("setname") => {
                if let Some(peer) = process.peers.get_mut(&connection) {
                    peer.client.name = (*name).into();
                }
                ok()
            }
            ("CLIENT", _) => ok(),
            ("SCRIPT", _) => error("NOTBUSY No scripts in execution right now."),
            _ => error(&format!("ERR unknown command '{name}'")),
        }
    }

    /// Executes a write of a simulated client.
    fn write(&mut self, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return error("ERR down");
        };
        let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let is_wrapped = self.wraps_writes && process.server.check(Access::Write).is_ok();
        if is_wrapped {
            process.server.propagate(0, &[b"MULTI"], clock);
        }
        let mut written = process.server.write(0, &args, clock);
        if is_wrapped {
            written = written.and(Ok(process.server.propagate(0, &[b"EXEC"], clock)));
        }
        #[cfg(feature = "broken-rules")]
        if written == Err(ReplicationError::Refused(Refusal::NoReplicas)) && self.settings.ignores_lag {
            written = Ok(process.server.propagate(0, &args, clock));
        }
        match written {
            Ok(offset) => {
                let id = process.server.history().id;
                // A master without a backlog does not advance its offset, so the ledger cannot track its writes.
                let counted = process.server.backlog().is_some();
                self.apply_write(argv);
                let names = match argv.get(3) {
                    Some(names) if counted => text(names),
                    _ => String::new(),
                };
                for write in names.split(',').filter_map(write_named) {
                    effects.facts.redis.push(Fact::Executed { write, id, offset });
                }
                ok()
            }
            Err(ReplicationError::Refused(refusal)) => {
                self.refused += u64::from(refusal == Refusal::NoReplicas);
                error(refusal.reply())
            }
            Err(other) => error(&format!("ERR {other}")),
        }
    }

    /// Deletes the matching keys, bypassing the checks on client writes, and propagates the deletion.
    pub(crate) fn drop_keys(&mut self, wanted: impl Fn(&[u8]) -> bool, now: Time, effects: &mut Effects) {
        let keys: Vec<Bytes> = self.data.keys().filter(|key| wanted(key)).map(Bytes::from).collect();
        // Writes know their keys only as text, which has another slot if the key is not UTF-8.
        let names = BTreeSet::from_iter(keys.iter().map(|key| text(key)));
        let writes = self
            .data
            .writes()
            .iter()
            .filter(|(_, key)| match key.contains(char::REPLACEMENT_CHARACTER) {
                true => names.contains(&***key),
                false => wanted(key.as_bytes()),
            });
        self.delete(keys, writes.map(|(write, _)| *write).collect(), now, effects);
    }

    /// Deletes one key, as [`drop_keys`](Self::drop_keys) does, without searching the others.
    pub(crate) fn drop_key(&mut self, key: &[u8], now: Time, effects: &mut Effects) {
        let keys = alloc::vec![Bytes::from(key); self.data.count(key)];
        self.delete(keys, self.data.writes_to(key), now, effects);
    }

    fn delete(&mut self, keys: Vec<Bytes>, writes: Vec<Write>, now: Time, effects: &mut Effects) {
        if keys.is_empty() {
            return;
        }
        let argv: Vec<Bytes> = [Bytes::from(&b"DEL"[..])].into_iter().chain(keys).collect();
        let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let clock = self.clock_ms(now);
        if let Some(process) = &mut self.process {
            process.server.propagate(0, &args, clock);
        }
        effects.facts.redis.push(Fact::Dropped(writes));
        self.apply_write(&argv);
        self.process_outputs(now, effects);
    }

    pub(crate) fn info(&self) -> String {
        let Some(process) = &self.process else {
            return String::new();
        };
        format!(
            "# Server\r\nredis_version:{VERSION}\r\nrun_id:{}\r\ntcp_port:{SERVER_PORT}\r\n# Replication\r\n{}",
            process.run_id,
            process.server.info()
        )
    }

    pub(crate) fn role(&self) -> Value {
        let mut decoder = Decoder::default();
        if let Some(process) = &self.process {
            decoder.feed(&process.server.role().encode());
        }
        match decoder.poll() {
            Ok(Some(view)) => view.to_value(),
            _ => error("ERR no role"),
        }
    }
}

/// Returns whether Redis runs a command while it loads a snapshot.
fn runs_while_loading(argv: &[Bytes]) -> bool {
    let allowed = ["INFO", "ROLE", "CONFIG", "CLIENT", "PUBLISH", "SUBSCRIBE"];
    let is_name = |word: &&str| {
        argv.first()
            .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
    };
    allowed.iter().any(is_name)
}
