//! The `CLIENT` command, and the limits on connections (`networking.c`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Value};

use super::session::CommandContext;
use crate::base::network::GUESTS;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::redis::keyspace::{CommandResult, array, count, int, is, timeout_ms, unsupported};
use crate::redis::payload::NO_REPLY;
use crate::redis::server::Redis;
use crate::redis::server::acl::auth::{DEFAULT_USER, map};
use crate::redis::server::commands::errors::{SYNTAX, shown, wrong_subcommand};
use crate::redis::server::commands::operator::OPERATOR;
use crate::redis::{bulk, ok};
use crate::scene::effects::Effects;

/// The state of an inbound connection that `CLIENT` reads and changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Client {
    pub(super) connected_at: Time,
    pub(crate) active_at: Time,
    /// The name of a sentinel's connection. A guest's is in its session.
    pub(crate) name: Bytes,
    pub(crate) last_command: Option<&'static str>,
    pub(crate) is_authenticated: bool,
    pub(crate) user: Option<Bytes>,
    pub(crate) replies: ReplyMode,
    pub(super) no_evict: bool,
    /// How `CLIENT UNBLOCK` ends the blocked command.
    unblock: Option<Unblock>,
}

/// The state of `CLIENT REPLY`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ReplyMode {
    #[default]
    On,
    Off,
    /// Skips the reply to the running command, and the next one.
    SkipTwo,
    SkipOne,
}

#[derive(Clone, Copy, Debug)]
enum Unblock {
    Timeout,
    Error,
}

impl Client {
    pub(crate) fn new(now: Time, is_authenticated: bool) -> Self {
        Self {
            connected_at: now,
            active_at: now,
            is_authenticated,
            ..Self::default()
        }
    }

    pub(crate) fn user_name(&self) -> &[u8] {
        self.user.as_deref().unwrap_or(DEFAULT_USER)
    }

    /// Returns the value to send for a command's reply, and counts it against `CLIENT REPLY SKIP`.
    pub(super) fn filter_reply(&mut self, reply: Value) -> Value {
        let is_sent = self.replies == ReplyMode::On || matches!(reply, Value::Push(_));
        self.replies = match self.replies {
            ReplyMode::SkipTwo => ReplyMode::SkipOne,
            ReplyMode::SkipOne => ReplyMode::On,
            mode => mode,
        };
        if is_sent { reply } else { Value::Push(NO_REPLY.into()) }
    }
}

/// Returns the ID that `CLIENT ID` and `CLIENT LIST` show. A guest's is the number of its connection.
pub(super) fn client_id(connection: u64) -> i64 {
    match crate::base::network::ConnectionIds::owner(connection) {
        GUESTS => (connection as u32).into(),
        _ => connection.cast_signed(),
    }
}

pub(crate) fn checked_name(name: &[u8]) -> Result<Bytes, &'static str> {
    match name.iter().all(u8::is_ascii_graphic) {
        true => Ok(name.into()),
        false => Err("ERR Client names cannot contain spaces, newlines or special characters."),
    }
}

impl Redis {
    /// Closes the guests that have been idle for longer than the option `timeout` (`clientsCronHandleTimeout`).
    pub(crate) fn close_idle_guests(&mut self, now: Time, effects: &mut Effects) {
        let Some(process) = self.process.as_ref().filter(|it| it.admin.options.timeout_s > 0) else {
            return;
        };
        let idle = process.peers.iter().filter(|(connection, peer)| {
            let session = process.guests.get(connection);
            peer.address == GUESTS
                && (now - peer.client.active_at) / SECOND > process.admin.options.timeout_s
                && session.is_none_or(|session| session.inbox.is_empty() && !session.is_subscriber())
        });
        for connection in Vec::from_iter(idle.map(|(connection, _)| *connection)) {
            self.disconnect(connection, now, effects);
        }
    }
}

impl CommandContext<'_, '_> {
    pub(crate) fn client(&self) -> Result<&Client, &'static str> {
        let peer = self.redis.running()?.peers.get(&self.connection);
        peer.map(|peer| &peer.client).ok_or("ERR no such connection")
    }

    pub(crate) fn client_mut(&mut self) -> Result<&mut Client, &'static str> {
        let peer = self.redis.running_mut()?.peers.get_mut(&self.connection);
        peer.map(|peer| &mut peer.client).ok_or("ERR no such connection")
    }

    pub(crate) fn id(&self) -> Value {
        Value::Integer(client_id(self.connection))
    }

    /// Executes a subcommand of `CLIENT`.
    pub(crate) fn client_command(&mut self, name: &str, words: &[&[u8]]) -> CommandResult {
        match (name, words.get(2..).unwrap_or_default()) {
            ("client|id", _) => return Ok(self.id()),
            ("client|getname", _) if self.session.name.is_empty() => return Ok(Value::Null),
            ("client|getname", _) => return Ok(Value::BulkString(self.session.name.clone())),
            ("client|info", _) => return self.client_info(),
            ("client|list", args) => return self.list_clients(args),
            ("client|kill", args) => return self.kill_clients(args),
            ("client|unblock", [id, reason @ ..]) if reason.len() <= 1 => return self.unblock(id, reason.first()),
            ("client|getredir", _) => return Ok(Value::Integer(-1)),
            ("client|trackinginfo", _) => {
                let flags = Value::Set([bulk("off")].into());
                return Ok(map([
                    ("flags", flags),
                    ("redirect", Value::Integer(-1)),
                    ("prefixes", array([])),
                ]));
            }
            ("client|caching", _) => {
                return Err(
                    "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT \
                     mode enabled"
                        .into(),
                );
            }
            // Redis 7.0 lacks the first two, but most clients send them.
            ("client|setinfo" | "client|no-touch", _) => {}
            ("client|tracking", [mode]) if is(mode, "off") => {}
            ("client|setname", [name]) => self.session.name = checked_name(name)?,
            ("client|no-evict", [mode]) if is(mode, "on") || is(mode, "off") => {
                self.client_mut()?.no_evict = is(mode, "on");
            }
            ("client|no-evict", _) => return Err(SYNTAX.into()),
            ("client|reply", [mode]) => self.set_reply_mode(mode)?,
            ("client|pause", [span, mode @ ..]) if mode.len() <= 1 => self.pause(span, mode.first())?,
            ("client|unpause", _) => self.redis.running_mut()?.unpause(),
            ("client|pause" | "client|unblock", _) => return Err(wrong_subcommand(words)),
            _ => return Err(unsupported(name)),
        }
        Ok(ok())
    }

    fn set_reply_mode(&mut self, mode: &[u8]) -> Result<(), &'static str> {
        let client = self.client_mut()?;
        client.replies = match &mode.to_ascii_lowercase()[..] {
            b"on" => ReplyMode::On,
            b"skip" if client.replies != ReplyMode::Off => ReplyMode::SkipTwo,
            b"skip" | b"off" => ReplyMode::Off,
            _ => return Err(SYNTAX),
        };
        Ok(())
    }

    fn pause(&mut self, span_ms: &[u8], mode: Option<&&[u8]>) -> Result<(), &'static str> {
        let pauses_reads = mode.is_none_or(|mode| is(mode, "all"));
        if !pauses_reads && !mode.is_some_and(|mode| is(mode, "write")) {
            return Err("ERR CLIENT PAUSE mode must be WRITE or ALL");
        }
        let span_ms = timeout_ms(span_ms)?;
        let admin = &mut self.redis.running_mut()?.admin;
        admin.pauses_reads = pauses_reads || admin.holds_reads(self.now);
        let ends = self.now.saturating_add(span_ms.saturating_mul(MILLISECOND));
        admin.paused_until = admin.paused_until.max(ends);
        Ok(())
    }

    fn unblock(&mut self, id: &[u8], reason: Option<&&[u8]>) -> CommandResult {
        let unblock = match reason {
            Some(reason) if is(reason, "error") => Unblock::Error,
            Some(reason) if !is(reason, "timeout") => {
                return Err("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR".into());
            }
            _ => Unblock::Timeout,
        };
        let (id, process) = (int(id)?, self.redis.running_mut()?);
        let target = process
            .guests
            .iter()
            .find(|(connection, _)| client_id(**connection) == id);
        let blocked = target.filter(|(_, session)| {
            let command = session.inbox.front().and_then(|argv| CommandInfo::find(argv));
            session.blocked.is_some()
                && command.is_some_and(|info| info.name == "wait" || info.is(CommandFlag::Blocking))
        });
        let client = blocked.and_then(|(connection, _)| process.peers.get_mut(connection));
        let was_blocked = client.is_some_and(|peer| peer.client.unblock.replace(unblock).is_none());
        Ok(count(was_blocked))
    }

    /// Returns the reply to the blocked command if `CLIENT UNBLOCK` has ended it.
    pub(super) fn take_unblocked_reply(&mut self, argv: &[Bytes]) -> Result<Option<Value>, String> {
        if self.connection == OPERATOR {
            return Ok(None);
        }
        Ok(match self.client_mut()?.unblock.take() {
            None => None,
            Some(Unblock::Error) => return Err("UNBLOCKED client unblocked via CLIENT UNBLOCK".into()),
            Some(Unblock::Timeout) if argv.first().is_some_and(|name| is(name, "wait")) => {
                let replicas = self.redis.running()?.server.count_acknowledged(self.session.offset);
                Some(Value::Integer(replicas.cast_signed()))
            }
            Some(Unblock::Timeout) => Some(Value::NullArray),
        })
    }
}

/// The classes of connection that `CLIENT LIST` and `CLIENT KILL` distinguish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientType {
    Normal,
    Pubsub,
    Replica,
    Master,
}

impl ClientType {
    pub(crate) fn parse(name: &[u8]) -> Result<Self, String> {
        match &name.to_ascii_lowercase()[..] {
            b"normal" => Ok(Self::Normal),
            b"pubsub" => Ok(Self::Pubsub),
            b"replica" | b"slave" => Ok(Self::Replica),
            b"master" => Ok(Self::Master),
            _ => Err(format!("ERR Unknown client type '{}'", shown(name))),
        }
    }
}
