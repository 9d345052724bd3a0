//! Runs the action `command N …` as a client that needs no connection and no password.

use quorate::cluster::CommandInfo;
use quorate::resp::{Bytes, Value};

use crate::base::time::Time;
use crate::redis::data::is_write;
use crate::redis::gate::Gate;
use crate::redis::keyspace::is;
use crate::redis::server::Redis;
use crate::redis::server::config::config_set::WORLD_OPTIONS;
use crate::redis::server::sessions::session::{CommandContext, Session};
use crate::redis::{Fact, error, ok};
use crate::scene::effects::Effects;

/// The connection number of the operator.
pub(crate) const OPERATOR: u64 = 0;

impl Redis {
    /// Executes an operator's command. A cluster node passes its `gate`.
    pub(crate) fn operate(
        &mut self,
        argv: &[Bytes],
        gate: Option<&mut Gate<'_>>,
        now: Time,
        effects: &mut Effects,
    ) -> Value {
        if self.is_world_command(argv) {
            return self
                .condition_reply(argv, now)
                .unwrap_or_else(|| self.command(argv, now, effects));
        }
        let name = CommandInfo::find(argv).map_or("", |info| info.name);
        if name.ends_with("subscribe") || matches!(name, "multi" | "watch" | "select" | "wait") {
            return error("ERR this command needs a connection, and an action has none");
        }
        self.operator_commands += 1;
        // The count becomes the ID of a write, which must differ between servers.
        let session = Session {
            answered: self.id << 22 | self.operator_commands,
            ..Session::default()
        };
        let mut context = CommandContext {
            redis: self,
            gate,
            session,
            connection: OPERATOR,
            now,
            effects,
            wrote: false,
            quits: false,
            batch: None,
        };
        let reply = match context.process(argv) {
            Ok(Some(reply)) => reply,
            Ok(None) if name == "shutdown" && context.session.blocked.is_some() => ok(),
            Ok(None) => error("ERR this command would block, and an action cannot wait"),
            Err(refusal) => error(&refusal),
        };
        let (wrote, write, offset) = (context.wrote, context.write(), context.session.offset);
        if wrote && let Some(process) = self.process.as_mut() {
            process.admin.unsaved_writes += 1;
            let id = process.server.history().id;
            effects
                .facts
                .redis
                .extend(process.server.backlog().map(|_| Fact::Executed { write, id, offset }));
        }
        self.recheck_guests();
        self.process_outputs(now, effects);
        reply
    }

    /// Returns whether an operator's command runs as it does for the world's own clients, and not as for guests.
    pub(crate) fn is_world_command(&self, argv: &[Bytes]) -> bool {
        let any_of = |word: &Bytes, names: &[&str]| names.iter().any(|name| is(word, name));
        match (CommandInfo::find(argv).map_or("", |info| info.name), argv) {
            _ if is_write(argv) => true,
            ("config|set", [_, _, pairs @ ..]) => pairs.iter().step_by(2).all(|name| any_of(name, &WORLD_OPTIONS)),
            ("client|kill", [_, _, by, class]) => is(by, "type") && any_of(class, &["normal", "pubsub"]),
            ("client|pause", [_, _, _, mode]) => is(mode, "write"),
            ("get" | "mget" | "ping" | "info" | "role" | "replicaof" | "slaveof" | "client|unpause", _) => true,
            ("failover", _) => !self.in_cluster,
            (_, [name, ..]) => {
                self.in_cluster && any_of(name, &["cluster", "asking", "readonly", "readwrite", "migrate"])
            }
            (_, []) => true,
        }
    }
}
