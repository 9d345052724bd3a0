//! `FAILOVER`: a primary stops its writers, waits until a replica has everything, and changes places with it (`failoverCommand`,
//! `updateFailoverStatus`).

use alloc::string::String;

use super::error::Error;
use super::primary::{Replica, integer};
use super::replica::PrimaryAddress;
use super::server::Server;
use crate::hash::pinned;
use crate::host::same_host;

/// A failover that is under way.
#[pinned("Failover to until_ms force")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Failover {
    /// `None` for whichever replica has everything first.
    to: Option<PrimaryAddress>,
    until_ms: Option<u64>,
    /// Whether the places are changed at that time, whatever is lost.
    force: bool,
}

impl Server {
    /// `FAILOVER [TO host port [FORCE]] [TIMEOUT ms]` or `FAILOVER ABORT`, its name included.
    ///
    /// While [`is_failing_over`](Self::is_failing_over), the caller holds back what would be replicated, as `CLIENT PAUSE WRITE` does, and refuses
    /// `REPLICAOF`. Afterwards this server is a replica, or, if the time ran out or the other refused, a primary as before.
    ///
    /// # Errors
    /// [`Error::Failover`].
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

    /// Whether a [`failover`](Self::failover) is under way.
    pub fn is_failing_over(&self) -> bool {
        self.failover.is_some()
    }

    /// `master_failover_state` of INFO.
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

    /// Steps down as soon as the replica has everything. It takes over when it reads `PSYNC … FAILOVER`.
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

    /// `abortFailover`: one that has stepped down is a primary again.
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
