//! Dispatch of commands from clients and other sentinels.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::sessions::bulk;
use super::table::{self, Command};
use crate::resp::{Bytes, Value};
use crate::sentinel::machine::{ClientId, Millis, Sentinel};
use crate::sentinel::monitoring::hello::HELLO_CHANNEL;
use crate::sentinel::reports::output::Output;

/// The text of an error reply, worded as in Redis.
pub(crate) struct Refusal(pub(crate) String);

pub(crate) type Answer = Result<Value, Refusal>;

impl Refusal {
    pub(crate) fn new(text: &str) -> Self {
        Self(text.to_owned())
    }

    pub(crate) fn syntax() -> Self {
        Self::new("ERR syntax error")
    }

    pub(crate) fn not_an_integer() -> Self {
        Self::new("ERR value is not an integer or out of range")
    }
}

impl Sentinel {
    /// Runs a client's command. If `may_wait` is set, a command with a hostname is deferred until that is resolved.
    pub(crate) fn client_command(&mut self, client: ClientId, argv: &[&[u8]], may_wait: bool, now: Millis) {
        // Like Redis, ignore an empty request.
        if argv.is_empty() {
            return;
        }
        let command = match self.admit(client, argv, now) {
            Ok(command) => command,
            Err(refusal) => {
                self.scripts.forget_missing();
                return self.answer(client, Err(refusal));
            }
        };
        let args = &argv[if command.subcommand.is_some() { 2 } else { 1 }..];
        if may_wait && let Some(host) = self.name_to_resolve(command, args) {
            return self.defer_command(client, host, argv);
        }
        let changes = self.outbox.changes;
        let answer = match (command.name, command.subcommand, args) {
            ("subscribe" | "psubscribe", ..) => return self.subscribe(client, command.name, args),
            ("unsubscribe" | "punsubscribe", ..) => return self.unsubscribe(client, command.name, args),
            ("ping", ..) => Ok(self.pong(client, args)),
            ("sentinel", Some(subcommand), _) => self.sentinel_command(client, subcommand, args, now),
            ("client", Some(subcommand), _) => self.client_subcommand(client, subcommand, args, now),
            ("acl", Some(subcommand), _) => self.acl_subcommand(client, subcommand, args, now),
            ("command", subcommand, _) => self.command_subcommand(client, subcommand, args),
            ("publish", _, [channel, payload]) => self.publish_command(channel, payload, now),
            ("info", ..) => Ok(self.info_command(args, now)),
            ("role", ..) => Ok(self.role_command()),
            ("auth", ..) => self.auth_command(client, args, now),
            ("hello", ..) => self.hello_command(client, args, now),
            ("shutdown", ..) => match check_shutdown(args) {
                Ok(()) => return self.push(Output::Exit { code: 0 }),
                Err(refusal) => Err(refusal),
            },
            _ => Err(table::wrong_arity(command.name)),
        };
        self.scripts.forget_missing();
        if self.outbox.changes != changes && answer.as_ref().is_ok_and(|value| *value == ok()) {
            self.outbox.confirm_when_saved(client);
        }
        self.answer(client, answer);
    }

    /// Checks that a command is well formed and that this connection may run it.
    fn admit(&mut self, client: ClientId, argv: &[&[u8]], now: Millis) -> Result<Command, Refusal> {
        self.record_activity(client, now);
        if self.user_of(client).is_none() && !any_of(argv[0], &["auth", "hello"]) {
            return Err(Refusal::new("NOAUTH Authentication required."));
        }
        let command = table::check(argv)?;
        self.record_command(client, command, now);
        self.authorize(client, command, &argv[1..], now)?;
        if self.is_resp2_subscriber(client) && command.name != "ping" && !command.name.ends_with("subscribe") {
            return Err(Refusal(format!(
                "ERR Can't execute '{}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this \
                 context",
                command.full_name()
            )));
        }
        Ok(command)
    }

    /// Returns whether the client is in RESP2 subscriber mode, where replies cannot be distinguished from messages.
    fn is_resp2_subscriber(&self, client: ClientId) -> bool {
        let session = self.sessions.by_client.get(&client);
        session.is_some_and(|session| session.subscriptions() > 0 && !session.resp3)
    }

    pub(crate) fn speaks_resp3(&self, client: ClientId) -> bool {
        self.sessions
            .by_client
            .get(&client)
            .is_some_and(|session| session.resp3)
    }

    /// Returns key-value pairs as a map in RESP3, or as a flat array in RESP2.
    pub(crate) fn pairs(&self, client: ClientId, pairs: Vec<(Value, Value)>) -> Value {
        if self.speaks_resp3(client) {
            return Value::Map(pairs.into());
        }
        let flat: Vec<Value> = pairs.into_iter().flat_map(|(name, value)| [name, value]).collect();
        Value::Array(flat.into())
    }

    /// Returns a map or a flat array like [`pairs`](Self::pairs), for static keys.
    pub(crate) fn fields(&self, client: ClientId, fields: impl IntoIterator<Item = (&'static str, Value)>) -> Value {
        self.pairs(
            client,
            fields.into_iter().map(|(name, value)| (bulk(name), value)).collect(),
        )
    }

    fn pong(&self, client: ClientId, args: &[&[u8]]) -> Value {
        let text = Value::BulkString(Bytes::from(args.first().copied().unwrap_or_default()));
        match args {
            _ if self.is_resp2_subscriber(client) => Value::Array(Vec::from([bulk("pong"), text]).into()),
            [] => Value::SimpleString("PONG".into()),
            _ => text,
        }
    }

    /// Handles a hello published directly to this sentinel (`sentinelPublishCommand`).
    fn publish_command(&mut self, channel: &[u8], payload: &[u8], now: Millis) -> Answer {
        if channel != HELLO_CHANNEL.as_bytes() {
            return Err(Refusal::new(
                "ERR Only HELLO messages are accepted by Sentinel instances.",
            ));
        }
        self.hello(payload, now);
        Ok(Value::Integer(1))
    }

    fn role_command(&self) -> Value {
        let names = self
            .groups
            .by_name
            .iter()
            .map(|&group| bulk(&self.groups[group].config.name));
        let names: Vec<Value> = names.collect();
        Value::Array(Vec::from([bulk("sentinel"), Value::Array(names.into())]).into())
    }

    fn hello_command(&mut self, client: ClientId, args: &[&[u8]], now: Millis) -> Answer {
        let mut resp3 = self.speaks_resp3(client);
        let (mut args, mut new_name) = (args, None);
        if let [version, rest @ ..] = args {
            resp3 = match *version {
                b"2" => false,
                b"3" => true,
                _ if version.iter().all(u8::is_ascii_digit) => {
                    return Err(Refusal::new("NOPROTO unsupported protocol version"));
                }
                _ => return Err(Refusal::new("ERR Protocol version is not an integer or out of range")),
            };
            args = rest;
        }
        while let [option, rest @ ..] = args {
            args = match rest {
                [user, pass, rest @ ..] if any_of(option, &["auth"]) => {
                    self.auth_command(client, &[user, pass], now)?;
                    rest
                }
                [name, rest @ ..] if any_of(option, &["setname"]) => {
                    new_name = Some(*name);
                    rest
                }
                _ => {
                    let option = String::from_utf8_lossy(option);
                    return Err(Refusal(format!("ERR Syntax error in HELLO option '{option}'")));
                }
            };
        }
        if self.user_of(client).is_none() {
            return Err(Refusal::new(
                "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> \
                 <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
            ));
        }
        if let Some(name) = new_name {
            self.set_client_name(client, name, now)?;
        }
        self.sessions.set_resp3(client, resp3);
        let pairs = Vec::from([
            (bulk("server"), bulk("redis")),
            (bulk("version"), bulk("7.0.15")),
            (bulk("proto"), Value::Integer(if resp3 { 3 } else { 2 })),
            (bulk("id"), Value::Integer(client.cast_signed())),
            (bulk("mode"), bulk("sentinel")),
            (bulk("modules"), Value::Array(Vec::new().into())),
        ]);
        Ok(self.pairs(client, pairs))
    }
}

pub(crate) fn ok() -> Value {
    Value::SimpleString("OK".into())
}

/// Returns whether `word` is one of `words`, ignoring ASCII case.
pub(crate) fn any_of(word: &[u8], words: &[&str]) -> bool {
    words.iter().any(|known| word.eq_ignore_ascii_case(known.as_bytes()))
}

/// Checks the options of `SHUTDOWN`. A sentinel has no data and waits for no replica, so only `ABORT` has an effect.
fn check_shutdown(options: &[&[u8]]) -> Result<(), Refusal> {
    let has = |name| options.iter().any(|option| any_of(option, &[name]));
    let are_known = options
        .iter()
        .all(|option| any_of(option, &["nosave", "save", "now", "force"]));
    match options {
        [_] if has("abort") => Err(Refusal::new("ERR No shutdown in progress.")),
        _ if are_known && !(has("save") && has("nosave")) => Ok(()),
        _ => Err(Refusal::syntax()),
    }
}
