//! The commands that make a guest wait: blocking pops and `WAIT` (`blocked.c`).

use alloc::string::String;

use quorate::resp::{Bytes, Value};

use super::session::CommandContext;
use crate::redis::keyspace::{float, int};

/// The state of a server when a command first ran. It is only valid while that command is blocked.
#[derive(Clone, Debug, Default)]
pub(super) struct BlockedAt {
    /// A read may block on a replica. On a master, it is unblocked when the server becomes a replica.
    pub(super) on_replica: bool,
}

impl CommandContext<'_, '_> {
    /// Executes a command that may block. Returns `None` while it has to wait.
    pub(super) fn execute_blocking(&mut self, name: &str, argv: &[Bytes]) -> Result<Option<Value>, String> {
        match name {
            "wait" => self.wait(int(&argv[1])?, int(&argv[2])?),
            _ if name.starts_with('b') && !name.ends_with("mpop") => self.block(argv),
            _ => self.execute(argv).map(Some),
        }
    }

    /// Returns whether the command has been blocked for `seconds`; 0 means no timeout.
    fn has_waited(&mut self, seconds: f64) -> Result<bool, &'static str> {
        let waited = self.now - *self.session.blocked.get_or_insert(self.now);
        (seconds >= 0.0)
            .then_some(seconds > 0.0 && waited as f64 >= seconds * 1e6)
            .ok_or("ERR timeout is negative")
    }

    fn block(&mut self, argv: &[Bytes]) -> Result<Option<Value>, String> {
        let has_timed_out =
            self.has_waited(float(&argv[argv.len() - 1]).or(Err("ERR timeout is not a float or out of range"))?)?;
        Ok(match self.execute(argv)? {
            Value::Null | Value::NullArray => has_timed_out.then_some(Value::NullArray),
            reply => Some(reply),
        })
    }

    fn wait(&mut self, replicas: i64, timeout_ms: i64) -> Result<Option<Value>, String> {
        let (is_new, has_timed_out) = (
            self.session.blocked.is_none(),
            self.has_waited(timeout_ms as f64 / 1e3)?,
        );
        let clock = self.redis.clock_ms(self.now);
        let primary = self
            .redis
            .process
            .as_mut()
            .map(|process| &mut process.server)
            .filter(|server| server.is_primary());
        let server = primary.ok_or("ERR WAIT cannot be used with replica instances.")?;
        let have = server.count_acknowledged(self.session.offset).cast_signed();
        if is_new && have < replicas {
            server.propagate(0, &[b"REPLCONF", b"GETACK", b"*"], clock);
        }
        Ok((have >= replicas || has_timed_out).then_some(Value::Integer(have)))
    }
}
