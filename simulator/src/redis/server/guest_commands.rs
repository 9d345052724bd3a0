//! Dispatches the commands of guests, and implements the connection and server commands (`HELLO`, `INFO`, `COMMAND`).

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::{BeginSearch, CommandFlag, CommandInfo, FindKeys, RequestPolicy, ResponsePolicy, keys_of};
use quorate::resp::{Bytes, Value};

use super::databases::DATABASES;
use super::session::CommandContext;
use crate::redis::keyspace::{CommandResult, array, count, int, is, missing_command, unsupported};
use crate::redis::{Fact, bulk, ok, text};

impl CommandContext<'_, '_> {
    /// Executes a command that has passed the checks of `admit`, without blocking.
    pub(super) fn execute(&mut self, argv: &[Bytes]) -> CommandResult {
        self.run_command(argv).inspect_err(|reply| {
            let missing = missing_command(reply).map(|name| Fact::Unsupported(name.into()));
            self.effects.redis.extend(missing);
        })
    }

    fn run_command(&mut self, argv: &[Bytes]) -> CommandResult {
        let name = CommandInfo::find(argv).map_or("", |info| info.name);
        let words: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let clock = self.redis.clock_ms(self.now);
        if name.starts_with("cluster") || matches!(name, "asking" | "readonly" | "readwrite") {
            let gate = self
                .gate
                .as_mut()
                .ok_or("ERR This instance has cluster support disabled")?;
            self.session.readonly = name == "readonly" || (self.session.readonly && name != "readwrite");
            return Ok(if name.starts_with("cluster") {
                gate.node.command(&words, clock)
            } else {
                ok()
            });
        }
        Ok(match (name, &words[1..]) {
            ("ping", args) if self.is_subscriber_only() => array([bulk("pong"), Value::bulk(args.concat())]),
            ("ping", []) => Value::SimpleString("PONG".into()),
            ("ping" | "echo", [word]) => Value::bulk(*word),
            ("hello", args) => self.hello(args)?,
            ("client|getname", _) if self.session.name.is_empty() => Value::Null,
            ("client|getname", _) => Value::BulkString(self.session.name.clone()),
            ("client|id", _) => self.id(),
            ("time", _) => {
                let date = self.redis.date_ms(self.now);
                array([date / 1_000, date % 1_000 * 1_000 + self.now % 1_000].map(|part| bulk(&part.to_string())))
            }
            ("role", _) => self.redis.role(),
            ("info", sections) => Value::Verbatim {
                format: *b"txt",
                data: self.info(sections).into(),
            },
            ("command", []) => array(commands().map(describe)),
            ("command|count", _) => count(commands().count()),
            ("command|info", [_, names @ ..]) => array(
                names
                    .iter()
                    .map(|name| CommandInfo::find(&[name]).map_or(Value::Null, describe)),
            ),
            ("command|getkeys", [_, argv @ ..]) => {
                let keys = keys_of(argv)
                    .ok()
                    .filter(|keys| !keys.is_empty())
                    .ok_or("ERR The command has no key arguments")?;
                array(keys.iter().map(|key| Value::bulk(argv[key.index as usize])))
            }
            ("publish", [channel, message]) => self.publish(channel, message),
            ("subscribe" | "psubscribe" | "unsubscribe" | "punsubscribe", channels) => self.subscribe(name, channels),
            (_, args) if self.set(name, args)? => ok(),
            (_, [word, ..]) if CommandInfo::find(&[name]).is_some_and(CommandInfo::has_subcommands) => {
                return Err(unsupported(&format!("{name}|{:.64}", text(word))));
            }
            (_, args) => self.on_data(name, args)?,
        })
    }

    /// Executes a command whose reply is `OK`. Returns false if `name` is not such a command.
    fn set(&mut self, name: &str, args: &[&[u8]]) -> Result<bool, String> {
        match (name, args) {
            // Every password is accepted, so that a program can keep its usual settings.
            ("auth" | "client|setinfo" | "client|no-evict" | "client|no-touch", _) => {}
            ("client|setname", [_, name]) => self.session.name = (*name).into(),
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

    fn id(&self) -> Value {
        Value::Integer((self.connection as u32).into())
    }

    fn mode(&self) -> &'static str {
        if self.gate.is_some() { "cluster" } else { "standalone" }
    }

    fn hello(&mut self, args: &[&[u8]]) -> CommandResult {
        match args {
            [] => {}
            [version @ (b"2" | b"3"), ..] => self.session.resp3 = *version == b"3",
            _ => return Err("NOPROTO unsupported protocol version".into()),
        }
        if let Some(pair) = args.windows(2).find(|pair| is(pair[0], "setname")) {
            self.session.name = pair[1].into();
        }
        let fields = [
            ("server", bulk("redis")),
            ("version", bulk("7.0.15")),
            ("proto", count(2 + u8::from(self.session.resp3))),
            ("id", self.id()),
            ("mode", bulk(self.mode())),
            ("role", bulk(self.redis.follows().map_or("master", |_| "replica"))),
            ("modules", array([])),
        ];
        Ok(Value::Map(
            fields.into_iter().map(|(name, value)| (bulk(name), value)).collect(),
        ))
    }

    fn info(&self, wanted: &[&[u8]]) -> String {
        let own = self
            .redis
            .info()
            .replacen("run_id:", &format!("redis_mode:{}\r\nrun_id:", self.mode()), 1);
        let all = format!(
            "{own}# Persistence\r\nloading:0\r\n# Cluster\r\ncluster_enabled:{}\r\n",
            u8::from(self.gate.is_some())
        );
        let is_wanted = |section: &&str| {
            let names = [section.lines().next().unwrap_or(""), "all", "default", "everything"];
            wanted.is_empty() || wanted.iter().any(|word| names.iter().any(|name| is(word, name)))
        };
        Vec::from_iter(
            all.split("# ")
                .skip(1)
                .filter(is_wanted)
                .map(|section| format!("# {section}")),
        )
        .join("\r\n")
    }
}

fn commands() -> impl Iterator<Item = &'static CommandInfo> {
    CommandInfo::ALL.iter().filter(|info| !info.name.contains('|'))
}

/// Returns a command's entry in the `COMMAND` reply. It has no ACL categories or key specifications: keys are given as
/// first, last and step.
fn describe(info: &CommandInfo) -> Value {
    let mut keys = [0; 3];
    for spec in info.keys {
        if let (BeginSearch::Index(first), FindKeys::Range { last, step, .. }) = (spec.begin, spec.find) {
            let (first, last) = (i64::from(first), i64::from(last));
            keys = [
                if keys[0] == 0 { first } else { keys[0] },
                if last < 0 { last } else { first + last },
                step.into(),
            ];
        }
    }
    let flags = CommandFlag::ALL
        .iter()
        .filter(|(_, flag)| info.is(*flag))
        .map(|(name, _)| Value::SimpleString((*name).into()));
    let request = RequestPolicy::NAMES
        .iter()
        .filter(|(_, policy)| *policy == info.request_policy);
    let response = ResponsePolicy::NAMES
        .iter()
        .filter(|(_, policy)| *policy == info.response_policy);
    let tips = request
        .map(|(name, _)| format!("request_policy:{name}"))
        .chain(response.map(|(name, _)| format!("response_policy:{name}")));
    let below = CommandInfo::ALL.iter().filter(|other| {
        other
            .name
            .strip_prefix(info.name)
            .is_some_and(|rest| rest.starts_with('|'))
    });
    let head = [bulk(info.name), Value::Integer(info.arity.into()), array(flags)];
    let tail = [
        array([]),
        array(tips.map(|tip| bulk(&tip))),
        array([]),
        array(below.map(describe)),
    ];
    array(head.into_iter().chain(keys.map(Value::Integer)).chain(tail))
}
