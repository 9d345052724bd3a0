//! Authentication and the state that a connection negotiates: `AUTH`, `HELLO` and `RESET` (`acl.c`).
//!
//! Users and passwords apply to guests: sentinels, replicas and simulated clients need none.

use alloc::format;

use quorate::resp::{Bytes, Value};

use crate::redis::keyspace::{CommandResult, array, count, int, is};
use crate::redis::server::Redis;
use crate::redis::server::commands::errors::{SYNTAX, shown};
use crate::redis::server::commands::operator::OPERATOR;
use crate::redis::server::sessions::clients::{ReplyMode, checked_name};
use crate::redis::server::sessions::session::{CommandContext, Session};
use crate::redis::{VERSION, bulk, ok};

pub(crate) const DEFAULT_USER: &[u8] = b"default";

impl Redis {
    /// Returns whether a new connection has to authenticate.
    pub(crate) fn needs_login(&self) -> bool {
        match self.process.as_ref().and_then(|it| it.admin.users.get(DEFAULT_USER)) {
            Some(user) => !(user.is_enabled && user.has_nopass),
            None => self.required_password().is_some(),
        }
    }

    /// Returns the password that is in force. `CONFIG SET requirepass` overrides the configured one.
    pub(crate) fn required_password(&self) -> Option<&Bytes> {
        let changed = self.process.as_ref().and_then(|it| it.admin.options.password.as_ref());
        changed
            .or(self.password.as_ref())
            .filter(|password| !password.is_empty())
    }
}

impl CommandContext<'_, '_> {
    pub(crate) fn is_authenticated(&self) -> bool {
        self.connection == OPERATOR
            || !self.redis.needs_login()
            || self.client().is_ok_and(|client| client.is_authenticated)
    }

    pub(crate) fn auth(&mut self, args: &[&[u8]]) -> CommandResult {
        let (user, password) = match args {
            [password] => (DEFAULT_USER, *password),
            [user, password] => (*user, *password),
            _ => return Err(SYNTAX.into()),
        };
        // A server without a password or users accepts any login, so that a program can keep its usual settings.
        let is_open = !self.redis.needs_login() && !self.redis.running()?.admin.users.are_in_use;
        if !is_open && !self.redis.user(user).is_some_and(|user| user.accepts(password)) {
            return Err("WRONGPASS invalid username-password pair or user is disabled.".into());
        }
        let client = self.client_mut()?;
        client.is_authenticated = true;
        client.user = (!is_open).then(|| user.into());
        Ok(ok())
    }

    pub(crate) fn hello(&mut self, args: &[&[u8]]) -> CommandResult {
        let version = args.first().map(|version| int(version)).transpose();
        let resp3 = match version.or(Err("ERR Protocol version is not an integer or out of range"))? {
            None => self.session.resp3,
            Some(version @ (2 | 3)) => version == 3,
            Some(_) => return Err("NOPROTO unsupported protocol version".into()),
        };
        // As in Redis 7.0, an option takes effect even if a later one fails.
        let mut options = args.get(1..).unwrap_or_default();
        loop {
            options = match options {
                [] => break,
                [option, user, password, rest @ ..] if is(option, "auth") => {
                    self.auth(&[user, password])?;
                    rest
                }
                [option, name, rest @ ..] if is(option, "setname") => {
                    self.session.name = checked_name(name)?;
                    rest
                }
                [option, ..] => return Err(format!("ERR Syntax error in HELLO option '{}'", shown(option))),
            };
        }
        if !self.is_authenticated() {
            return Err(
                "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> \
                 <pass> option can be used to authenticate the client and select the RESP protocol version at the same \
                 time"
                    .into(),
            );
        }
        self.session.resp3 = resp3;
        let is_master = self.redis.running()?.server.is_primary();
        Ok(map([
            ("server", bulk("redis")),
            ("version", bulk(VERSION)),
            ("proto", count(2 + u8::from(resp3))),
            ("id", self.id()),
            ("mode", bulk(self.mode())),
            ("role", bulk(if is_master { "master" } else { "replica" })),
            ("modules", array([])),
        ]))
    }

    /// Executes `RESET`, which returns the connection to its initial state.
    pub(crate) fn reset(&mut self) -> CommandResult {
        let is_authenticated = !self.redis.needs_login();
        let client = self.client_mut()?;
        client.is_authenticated = is_authenticated;
        client.user = None;
        if client.replies == ReplyMode::Off {
            client.replies = ReplyMode::On;
        }
        let subscribers = &mut self.redis.running_mut()?.subscribers;
        subscribers.remove_all(self.connection, &self.session);
        let Session { inbox, answered, .. } = core::mem::take(&mut self.session);
        self.session = Session::default();
        self.session.inbox = inbox;
        self.session.answered = answered;
        Ok(Value::SimpleString("RESET".into()))
    }
}

pub(crate) fn map<const N: usize>(fields: [(&str, Value); N]) -> Value {
    Value::Map(fields.into_iter().map(|(name, value)| (bulk(name), value)).collect())
}
