//! The server's side of a guest connection: command order, transactions and blocking (`processCommand`, `multi.c`,
//! `blocked.c`).

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::replication::Access;
use quorate::resp::{Bytes, Value};

use crate::base::network::GUESTS;
use crate::base::time::Time;
use crate::redis::gate::{Gate, check_routing, writes};
use crate::redis::keyspace::{CommandResult, array, wrong_arity};
use crate::redis::payload::{Body, kind_of};
use crate::redis::server::commands::catalog::find_command;
use crate::redis::server::commands::errors::unknown_command;
use crate::redis::server::databases::Batch;
use crate::redis::server::{Process, Redis};
use crate::redis::{Fact, Write, error, guest_write, ok, send};
use crate::scene::effects::Effects;

#[derive(Clone, Debug, Default)]
pub(crate) struct Session {
    pub(crate) inbox: VecDeque<Vec<Bytes>>,
    /// The number of commands answered.
    pub(crate) answered: u64,
    pub(crate) resp3: bool,
    pub(crate) database: u8,
    pub(crate) name: Bytes,
    pub(crate) asking: bool,
    pub(crate) readonly: bool,
    /// The subscribed channels, patterns and shard channels, in that order.
    pub(crate) subscribed: [BTreeSet<Vec<u8>>; 3],
    /// The commands queued since `MULTI`, and whether any was rejected.
    pub(crate) queued: Option<(Vec<Vec<Bytes>>, bool)>,
    /// The watched keys with their databases, and whether each existed at `WATCH`.
    pub(crate) watched: BTreeMap<(u8, Vec<u8>), bool>,
    pub(crate) is_touched: bool,
    /// The time since which the first command has been blocked.
    pub(crate) blocked: Option<Time>,
    pub(crate) blocked_at: super::blocking::BlockedAt,
    /// The replication offset after the connection's last write.
    pub(crate) offset: u64,
    /// The server's replication offset at the connection's last `MULTI`.
    pub(crate) multi_offset: u64,
}

/// The context of a running command. Its session is removed from the server meanwhile.
pub(crate) struct CommandContext<'a, 'b> {
    pub(crate) redis: &'a mut Redis,
    pub(crate) gate: Option<&'a mut Gate<'b>>,
    pub(crate) session: Session,
    pub(crate) connection: u64,
    pub(crate) now: Time,
    pub(crate) effects: &'a mut Effects,
    /// Whether the command changed data, and whether it closes the connection.
    pub(crate) wrote: bool,
    pub(crate) quits: bool,
    pub(crate) batch: Option<Batch>,
}

impl Process {
    /// Calls `visit` on each session that watches keys, except the one whose command is running.
    pub(crate) fn for_each_watcher(&mut self, mut visit: impl FnMut(&mut Session)) {
        for connection in &self.watchers {
            if let Some(session) = self.guests.get_mut(connection) {
                visit(session);
            }
        }
    }
}

impl Redis {
    /// Executes a connection's first command. Returns `None` if it has to wait.
    pub(super) fn serve_guest(
        &mut self,
        connection: u64,
        gate: Option<&mut Gate<'_>>,
        now: Time,
        effects: &mut Effects,
    ) -> Option<()> {
        let mut session = self.process.as_mut()?.guests.remove(&connection)?;
        let argv = session.inbox.pop_front()?;
        let mut context = CommandContext {
            redis: self,
            gate,
            session,
            connection,
            now,
            effects,
            wrote: false,
            quits: false,
            batch: None,
        };
        let reply = context.process(&argv).unwrap_or_else(|refusal| Some(error(&refusal)));
        let (
            write,
            CommandContext {
                mut session,
                wrote,
                quits,
                ..
            },
        ) = (context.write(), context);
        let process = self.process.as_mut()?;
        let Some(mut reply) = reply else {
            session.inbox.push_front(argv);
            process.guests.insert(connection, session);
            return None;
        };
        if wrote {
            process.schedule.note_command(&argv, true);
            process.admin.unsaved_writes += 1;
            let (id, offset) = (process.server.history().id, session.offset);
            effects.facts.redis.push(Fact::GuestWrote(write));
            effects
                .facts
                .redis
                .extend(process.server.backlog().map(|_| Fact::Executed { write, id, offset }));
        }
        match session.watched.is_empty() {
            true => process.watchers.remove(&connection),
            false => process.watchers.insert(connection),
        };
        session.answered += 1;
        session.blocked = None;
        if let Some(peer) = process.peers.get_mut(&connection) {
            reply = peer.client.filter_reply(reply);
            peer.client.active_at = now;
        }
        send(GUESTS, connection, Body::Reply(kind_of(&argv), reply), effects);
        process.guests.insert(connection, session);
        if quits {
            self.disconnect(connection, now, effects);
        }
        Some(())
    }
}

impl CommandContext<'_, '_> {
    pub(crate) fn write(&self) -> Write {
        guest_write(self.connection, self.session.answered + 1)
    }

    /// Returns the reply, or `None` if the command has to wait.
    pub(crate) fn process(&mut self, argv: &[Bytes]) -> Result<Option<Value>, String> {
        if let Some(reply) = self.take_unblocked_reply(argv)? {
            return Ok(Some(reply));
        }
        self.redis.measure_memory(self.now);
        self.redis.notify_expired(self.now, self.effects);
        let info = self
            .admit(argv)
            .inspect_err(|_| match argv[0].eq_ignore_ascii_case(b"exec") {
                true => drop(self.end_transaction()),
                false => self.session.queued.iter_mut().for_each(|(_, refused)| *refused = true),
            });
        let is_paused = self.gate.as_ref().is_some_and(|gate| gate.paused)
            || self
                .redis
                .process
                .as_ref()
                .is_some_and(|process| process.is_paused(self.now));
        #[cfg(feature = "lua")]
        if is_paused && info.is_ok() && self.is_script_that_may_write(argv) {
            return Ok(None);
        }
        if is_paused
            && info
                .as_ref()
                .is_ok_and(|info| writes(argv) || matches!(info.name, "exec" | "publish"))
        {
            return Ok(None);
        }
        if info.is_ok() && self.session.blocked.is_none() && self.redis.holds(argv, self.now) {
            return Ok(None);
        }
        let reply = info
            .inspect_err(|refusal| self.count_rejection(argv, refusal))
            .and_then(|info| self.counted(argv, |context| context.dispatch(info, argv)));
        if reply != Ok(None) && self.session.queued.is_none() {
            self.session.asking = argv[0].eq_ignore_ascii_case(b"asking");
        }
        reply
    }

    /// Runs the checks that precede both execution and queuing.
    fn admit(&self, argv: &[Bytes]) -> Result<&'static CommandInfo, String> {
        let info = find_command(argv).ok_or_else(|| unknown_command(argv))?;
        if !info.takes(argv.len()) {
            return Err(wrong_arity(info.name));
        }
        self.check_state(info, argv)?;
        let commands: Vec<&[Bytes]> = match (&self.session.queued, info.name) {
            (Some((queued, _)), "exec") => queued.iter().map(Vec::as_slice).collect(),
            _ => [argv].into(),
        };
        if let Some(gate) = &self.gate {
            check_routing(
                gate.node,
                self.redis.data(),
                &commands,
                gate.asked(self.session.asking, self.session.readonly),
            )?;
        }
        self.check_conditions(info.name, argv, &commands)?;
        let access = if commands.iter().any(|argv| writes(argv)) {
            Access::Write
        } else {
            Access::Read
        };
        match self
            .redis
            .server()
            .map(|server| (server.check(access), server.is_primary()))
        {
            Some((_, false)) if self.session.blocked.is_some() && !self.session.blocked_at.on_replica => Err(
                "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)".into(),
            ),
            Some((Err(refusal), _)) if access == Access::Write || !info.is(CommandFlag::Stale) => {
                Err(refusal.reply().into())
            }
            _ if self.is_subscriber_only()
                && !info.name.ends_with("subscribe")
                && !matches!(info.name, "ping" | "quit" | "reset") =>
            {
                Err(format!(
                    "ERR Can't execute '{}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context",
                    info.name
                ))
            }
            _ => Ok(info),
        }
    }

    fn dispatch(&mut self, info: &CommandInfo, argv: &[Bytes]) -> Result<Option<Value>, String> {
        match (info.name, &mut self.session.queued) {
            ("multi", None) => {
                self.session.multi_offset = self.redis.running()?.server.history().offset;
                self.session.queued = Some(Default::default());
            }
            ("multi", _) => return Err("ERR MULTI calls can not be nested".into()),
            ("watch", Some(_)) => return Err("ERR WATCH inside MULTI is not allowed".into()),
            ("exec" | "discard", None) => return Err(format!("ERR {} without MULTI", info.name.to_uppercase())),
            ("discard", _) => drop(self.end_transaction()),
            ("exec", _) => return self.exec().map(Some),
            ("reset", _) => return self.reset().map(Some),
            (name, Some((queued, _))) if name != "quit" => {
                queued.push(argv.into());
                return Ok(Some(Value::SimpleString("QUEUED".into())));
            }
            ("watch", _) => {
                for key in &argv[1..] {
                    let key = (self.session.database, key.to_vec());
                    let exists = self.exists(&key);
                    self.session.watched.entry(key).or_insert(exists);
                }
            }
            ("shutdown", _) => return self.shutdown(&argv[1..]),
            (name, _) if name == "wait" || info.is(CommandFlag::Blocking) => return self.execute_blocking(name, argv),
            _ => return self.execute(argv).map(Some),
        }
        Ok(Some(ok()))
    }

    fn exists(&self, (database, key): &(u8, Vec<u8>)) -> bool {
        let entry = self
            .redis
            .data
            .tables
            .get(database)
            .and_then(|table| table.get(&key[..]));
        entry.is_some_and(|entry| entry.is_live(self.redis.date_ms(self.now).cast_signed()))
    }

    pub(crate) fn end_transaction(&mut self) -> (Vec<Vec<Bytes>>, bool) {
        self.session.watched = BTreeMap::new();
        self.session.is_touched = false;
        self.session.queued.take().unwrap_or_default()
    }

    fn exec(&mut self) -> CommandResult {
        let is_touched =
            self.session.is_touched || self.session.watched.iter().any(|(key, was)| self.exists(key) != *was);
        match self.end_transaction() {
            (_, true) => Err("EXECABORT Transaction discarded because of previous errors.".into()),
            _ if is_touched => Ok(Value::NullArray),
            (queued, _) => Ok(self.atomically(|context| array(queued.iter().map(|argv| context.execute_queued(argv))))),
        }
    }
}
