//! `FAILOVER`: a primary pauses writes, waits for a replica to catch up, and swaps roles with it (`failoverCommand`,
//! `updateFailoverStatus`).

use alloc::string::String;

use super::error::Error;
use super::primary::{Replica, integer};
use super::replica::PrimaryAddress;
use super::server::Server;
use crate::host::same_host;

/// A failover in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Failover {
    /// The target replica, or `None` for the first one that catches up.
    to: Option<PrimaryAddress>,
    until_ms: Option<u64>,
    /// Whether to swap roles at the deadline even if that loses writes.
    force: bool,
}

impl Server {
    /// Executes `FAILOVER [TO host port [FORCE]] [TIMEOUT ms]` or `FAILOVER ABORT`. `args` includes the command name.
    ///
    /// While [`is_failing_over`](Self::is_failing_over) is true, the caller must hold back commands that would be
    /// replicated, as `CLIENT PAUSE WRITE` does, and reject `REPLICAOF`. Afterwards this server is a replica. It stays
    /// a primary if the failover timed out or the target refused.
    ///
    /// # Errors
    /// [`Error::Failover`] if the arguments are invalid or a failover is not possible now.
    pub fn failover(&mut self, args: &[&[u8]], now_ms: u64) -> Result<(), Error> {
        let result = match args {
            [_, word] if word.eq_ignore_ascii_case(b"ABORT") => match self.is_failing_over() {
                true => Ok(None),
                false => Err("No failover in progress."),
            },
            _ => parse(args.get(1..).unwrap_or_default(), now_ms)
                .and_then(|request| self.validate_failover(request).map(Some)),
        };
        let request = result.map_err(Error::Failover)?;
        self.now_ms = now_ms;
        match request {
            Some(request) => *self.failover = Some(request),
            None => self.abort_failover(),
        }
        self.finish();
        Ok(())
    }

    /// Returns whether a [`failover`](Self::failover) is in progress.
    pub fn is_failing_over(&self) -> bool {
        self.failover.is_some()
    }

    /// Returns the `master_failover_state` field of `INFO`.
    pub(super) fn failover_state(&self) -> &'static str {
        match *self.failover {
            None => "no-failover",
            Some(_) if self.is_primary() => "waiting-for-sync",
            Some(_) => "failover-in-progress",
        }
    }

    fn validate_failover(&self, request: Failover) -> Result<Failover, &'static str> {
        let target = request
            .to
            .as_ref()
            .map(|to| self.replicas.attached().find(|replica| is_at(replica, to)));
        Err(match target {
            _ if self.is_failing_over() => "FAILOVER already in progress.",
            _ if !self.is_primary() => "FAILOVER is not valid when server is a replica.",
            _ if self.replicas.attached().next().is_none() => "FAILOVER requires connected replicas.",
            _ if request.force && (request.until_ms.is_none() || target.is_none()) => {
                "FAILOVER with force option requires both a timeout and target HOST and IP."
            }
            Some(None) => "FAILOVER target HOST and PORT is not a replica.",
            Some(Some(replica)) if !replica.is_online() => "FAILOVER target replica is not online.",
            _ => return Ok(request),
        })
    }

    /// Steps down once the target has caught up. The target takes over when it receives `PSYNC … FAILOVER`.
    pub(super) fn advance_failover(&mut self) {
        let Some(request) = self.failover.as_ref().filter(|_| self.is_primary()) else {
            return;
        };
        let timed_out = request.until_ms.is_some_and(|until| until <= self.now_ms);
        if timed_out && !request.force {
            return self.abort_failover();
        }
        let wanted = |replica: &&Replica| request.to.as_ref().is_none_or(|to| is_at(replica, to));
        let caught_up = |replica: &&Replica| replica.is_online() && replica.ack_offset == self.history.offset;
        let to = match timed_out {
            true => request.to.clone(),
            false => self
                .replicas
                .attached()
                .filter(wanted)
                .find(caught_up)
                .and_then(address_of),
        };
        if let Some(to) = to {
            self.replicate_from(&to.host, to.port, self.now_ms);
        }
    }

    /// Cancels the failover, and promotes this server again if it has stepped down (`abortFailover`).
    pub(super) fn abort_failover(&mut self) {
        if self.failover.take().is_some() {
            self.promote(self.now_ms);
        }
    }
}

fn address_of(replica: &Replica) -> Option<PrimaryAddress> {
    let (host, port) = (replica.ip.clone(), replica.port.try_into().ok()?);
    Some(PrimaryAddress { host, port })
}

fn is_at(replica: &Replica, address: &PrimaryAddress) -> bool {
    same_host(&replica.ip, &address.host) && replica.port == i64::from(address.port)
}

fn parse(mut options: &[&[u8]], now_ms: u64) -> Result<Failover, &'static str> {
    const NOT_AN_INTEGER: &str = "value is not an integer or out of range";
    let mut request = Failover::default();
    while let [name, rest @ ..] = options {
        options = match (&name.to_ascii_uppercase()[..], rest) {
            (b"TIMEOUT", [timeout_ms, rest @ ..]) if request.until_ms.is_none() => {
                let timeout_ms = u64::try_from(integer(timeout_ms).ok_or(NOT_AN_INTEGER)?)
                    .ok()
                    .filter(|timeout_ms| *timeout_ms > 0);
                request.until_ms =
                    Some(now_ms.saturating_add(timeout_ms.ok_or("FAILOVER timeout must be greater than 0")?));
                rest
            }
            (b"TO", [host, port, rest @ ..]) if request.to.is_none() => {
                let port = integer(port)
                    .and_then(|port| port.try_into().ok())
                    .ok_or(NOT_AN_INTEGER)?;
                let host = String::from_utf8_lossy(host).into_owned();
                request.to = Some(PrimaryAddress { host, port });
                rest
            }
            (b"FORCE", rest) if !request.force => {
                request.force = true;
                rest
            }
            _ => return Err("syntax error"),
        };
    }
    Ok(request)
}
