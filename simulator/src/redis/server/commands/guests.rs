//! Dispatches the commands of guests, and implements the simplest ones.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::CommandInfo;
use quorate::resp::{Bytes, Value};

use super::command_info::command;
use crate::redis::keyspace::{CommandResult, array, int, is, missing_command, unsupported, wrong_arity};
use crate::redis::server::databases::DATABASES;
use crate::redis::server::pubsub::Subscription;
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::{Fact, VERSION, bulk, error, ok, text};

impl CommandContext<'_, '_> {
    /// Executes a command that has passed the checks of `admit`, without blocking.
    pub(crate) fn execute(&mut self, argv: &[Bytes]) -> CommandResult {
        let reply = self.run_command(argv);
        self.redis.running_mut()?.schedule.note_command(argv, self.wrote);
        reply.inspect_err(|reply| {
            let missing = missing_command(reply).map(|name| Fact::Unsupported(name.into()));
            self.effects.facts.redis.extend(missing);
        })
    }

    /// Executes a command of a transaction, and returns its element of the reply to `EXEC`.
    pub(crate) fn execute_queued(&mut self, argv: &[Bytes]) -> Value {
        if let Err(denial) = self.check_permissions(argv) {
            return error(&denial.in_transaction());
        }
        let reply = self.counted(argv, |context| match argv.first() {
            Some(name) if is(name, "ssubscribe") => {
                Err("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client".into())
            }
            Some(name) if is(name, "wait") => context.wait_in_transaction(argv).map(Some),
            _ => context.execute(argv).map(Some),
        });
        match reply {
            // RESP3 has no push inside an array.
            Ok(Some(Value::Push(items))) => Value::Array(items),
            Ok(reply) => reply.unwrap_or(Value::Null),
            Err(refusal) => error(&refusal),
        }
    }

    fn run_command(&mut self, argv: &[Bytes]) -> CommandResult {
        let name = CommandInfo::find(argv).map_or("", |info| info.name);
        #[cfg(feature = "lua")]
        if let Some(reply) = self.script_command(name, argv) {
            return reply;
        }
        let words: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        if let Some(reply) = self.run_family(name, &words) {
            return reply;
        }
        Ok(match (name, &words[1..]) {
            ("ping", [_, _, ..]) => return Err(wrong_arity(name)),
            ("ping", args) if self.is_subscriber_only() => array([bulk("pong"), Value::bulk(args.concat())]),
            ("ping", []) => Value::SimpleString("PONG".into()),
            ("ping" | "echo", [word]) => Value::bulk(*word),
            ("time", _) => {
                let date = self.redis.date_ms(self.now);
                array([date / 1_000, date % 1_000 * 1_000 + self.now % 1_000].map(|part| bulk(&part.to_string())))
            }
            ("script|kill", _) => self.redis.kill_script(self.now)?,
            ("role", _) => self.redis.role(),
            ("replicaof" | "slaveof" | "failover", _) => self.change_role(name, argv)?,
            ("lastsave", _) => Value::Integer(self.unix_seconds(self.redis.running()?.admin.last_save)),
            ("debug", [subcommand, seconds]) if is(subcommand, "sleep") => self.sleep(seconds),
            // The latency monitor is off, as by default, and there are no modules.
            ("latency|latest" | "latency|history" | "module|list", _) => array([]),
            ("latency|reset", _) => Value::Integer(0),
            ("lolwut", args) if !args.first().is_some_and(|option| is(option, "version")) => Value::Verbatim {
                format: *b"txt",
                data: format!("Redis ver. {VERSION}\n").into(),
            },
            (_, args) if self.set(name, args)? => ok(),
            (_, [word, ..]) if CommandInfo::find(&[name]).is_some_and(CommandInfo::has_subcommands) => {
                return Err(unsupported(&format!("{name}|{:.64}", text(word))));
            }
            (_, args) => self.on_data(name, args)?,
        })
    }

    /// Executes a command that has a module of its own. Returns `None` if `name` is not such a command.
    fn run_family(&mut self, name: &str, words: &[&[u8]]) -> Option<CommandResult> {
        let family = name.split_once('|').map_or(name, |(container, _)| container);
        Some(match (family, words.get(1..)?) {
            ("acl", _) => self.acl(name, words),
            ("auth", args) => self.auth(args),
            ("hello", args) => self.hello(args),
            ("client", _) => self.client_command(name, words),
            ("cluster" | "asking" | "readonly" | "readwrite", _) => self.cluster_command(name, words),
            ("command", args) => command(name, args),
            ("config", args) => self.config(name, args),
            ("info", sections) => self.info(sections),
            ("memory", args) => self.memory(name, args),
            ("save" | "bgsave", args) => self.save(name, args),
            ("slowlog", _) => self.slowlog(name, words),
            ("publish", [channel, message]) => self.publish(Subscription::Channel, channel, message),
            ("spublish", [channel, message]) => self.publish(Subscription::Shard, channel, message),
            ("pubsub", _) => self.pubsub(name, words),
            (_, channels) if name.ends_with("subscribe") => self.subscribe(name, channels),
            _ => return None,
        })
    }

    /// Executes a command whose reply is `OK`. Returns false if `name` is not such a command.
    fn set(&mut self, name: &str, args: &[&[u8]]) -> Result<bool, String> {
        match (name, args) {
            ("quit", _) => self.quits = true,
            ("unwatch", _) => drop(self.end_transaction()),
            ("select", [number]) if self.gate.is_some() && int(number)? != 0 => {
                return Err("ERR SELECT is not allowed in cluster mode".into());
            }
            ("select", [number]) => {
                let number = u8::try_from(int(number)?).ok().filter(|number| *number < DATABASES);
                self.session.database = number.ok_or("ERR DB index is out of range")?;
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    pub(crate) fn mode(&self) -> &'static str {
        if self.gate.is_some() { "cluster" } else { "standalone" }
    }
}
