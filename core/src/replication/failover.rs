//! `FAILOVER`: a primary pauses writes, waits for a replica to catch up, and swaps roles with it (`failoverCommand`,
//! `updateFailoverStatus`).

use alloc::string::String;

use super::error::Error;
use super::primary::{Replica, integer};
use super::replica::PrimaryAddress;
use super::server::Server;
use crate::hash::pinned;
use crate::host::same_host;

/// A failover in progress.
#[pinned("Failover to until_ms force")]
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
        let done = match args {
            [_, word] if word.eq_ignore_ascii_case(b"ABORT") => match self.is_failing_over() {
                true => Ok(None),
                false => Err("No failover in progress."),
            },
            _ => parse(args.get(1..).unwrap_or_default(), now_ms).and_then(|wish| self.allow(wish).map(Some)),
        };
        let wish = done.map_err(Error::Failover)?;
        self.now_ms = now_ms;
        match wish {
            Some(wish) => *self.failover = Some(wish),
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

    fn allow(&self, wish: Failover) -> Result<Failover, &'static str> {
        let target = wish
            .to
            .as_ref()
            .map(|to| self.replicas.attached().find(|replica| is_at(replica, to)));
        Err(match target {
            _ if self.is_failing_over() => "FAILOVER already in progress.",
            _ if !self.is_primary() => "FAILOVER is not valid when server is a replica.",
            _ if self.replicas.attached().next().is_none() => "FAILOVER requires connected replicas.",
            _ if wish.force && (wish.until_ms.is_none() || target.is_none()) => {
                "FAILOVER with force option requires both a timeout and target HOST and IP."
            }
            Some(None) => "FAILOVER target HOST and PORT is not a replica.",
            Some(Some(replica)) if !replica.is_online() => "FAILOVER target replica is not online.",
            _ => return Ok(wish),
        })
    }

    /// Steps down once the target has caught up. The target takes over when it receives `PSYNC … FAILOVER`.
    pub(super) fn advance_failover(&mut self) {
        let Some(wish) = self.failover.as_ref().filter(|_| self.is_primary()) else {
            return;
        };
        let late = wish.until_ms.is_some_and(|until| until <= self.now_ms);
        if late && !wish.force {
            return self.abort_failover();
        }
        let wanted = |replica: &&Replica| wish.to.as_ref().is_none_or(|to| is_at(replica, to));
        let level = |replica: &&Replica| replica.is_online() && replica.ack_offset == self.history.offset;
        let to = match late {
            true => wish.to.clone(),
            false => self.replicas.attached().filter(wanted).find(level).and_then(address_of),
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
    const NO_NUMBER: &str = "value is not an integer or out of range";
    let mut wish = Failover::default();
    while let [name, rest @ ..] = options {
        options = match (&name.to_ascii_uppercase()[..], rest) {
            (b"TIMEOUT", [span, rest @ ..]) if wish.until_ms.is_none() => {
                let span = u64::try_from(integer(span).ok_or(NO_NUMBER)?)
                    .ok()
                    .filter(|span| *span > 0);
                wish.until_ms = Some(now_ms.saturating_add(span.ok_or("FAILOVER timeout must be greater than 0")?));
                rest
            }
            (b"TO", [host, port, rest @ ..]) if wish.to.is_none() => {
                let port = integer(port).and_then(|port| port.try_into().ok()).ok_or(NO_NUMBER)?;
                let host = String::from_utf8_lossy(host).into_owned();
                wish.to = Some(PrimaryAddress { host, port });
                rest
            }
            (b"FORCE", rest) if !wish.force => {
                wish.force = true;
                rest
            }
            _ => return Err("syntax error"),
        };
    }
    Ok(wish)
}
