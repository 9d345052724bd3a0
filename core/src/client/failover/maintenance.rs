//! Maintenance notices, which Redis Software and Redis Cloud push after `CLIENT MAINT_NOTIFICATIONS ON`.
//!
//! | Notice | Meaning | Reaction |
//! |---|---|---|
//! | `MOVING id seconds endpoint` | The server closes its connections after `seconds` | Reconnect before then |
//! | `MIGRATING`, `FAILING_OVER`, `SMIGRATING` | Replies may be slow | Extend `socket_timeout`, and do not take silence for a failure |
//! | `MIGRATED`, `FAILED_OVER`, `SMIGRATED` | That is over | Undo it; a cluster fetches its slot map |
//!
//! After `MOVING`, the client finishes the commands in flight. It reconnects at once to a named endpoint, and otherwise
//! to the same address halfway through the notice period.

use crate::client::connections::command_queue::PendingRequest;
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::context::Context;
use crate::client::reports::events::{Event, EventKind, Level};
use crate::cluster::Address;
use crate::resp::View;

/// How long silence is tolerated after a maintenance was due to start, in milliseconds.
const TOLERATED_SILENCE_MS: u64 = 20_000;

/// The latest `MOVING` notice.
#[derive(Clone, Debug)]
struct Move {
    id: i64,
    from: Address,
    to: Option<Address>,
    /// When the old endpoint closes. By then its name resolves to the new one.
    ends_at: u64,
    /// When connections are replaced, until that has happened.
    replace_at: Option<u64>,
    /// The newest socket to the old endpoint, once connections have been replaced.
    last_old_link: u64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Maintenance {
    moving: Option<Move>,
    /// The earliest deadline of a request, while a maintenance is announced.
    min_deadline: u64,
}

impl Maintenance {
    /// Returns the endpoint that currently stands in for a server's own.
    pub(crate) fn endpoint(&self, server: &Address, now: u64) -> Option<&Address> {
        let current = self.moving.as_ref().filter(|it| it.from == *server && now < it.ends_at);
        current?.to.as_ref()
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        self.moving.as_ref()?.replace_at
    }
}

struct Notice {
    name: &'static str,
    id: i64,
    /// The time until the maintenance starts, or until the old endpoint closes.
    delay_ms: u64,
    endpoint: Option<Address>,
}

impl Notice {
    fn parse(push: &View<'_>) -> Option<Self> {
        const NAMES: &str = "MOVING MIGRATING MIGRATED FAILING_OVER FAILED_OVER SMIGRATING SMIGRATED";
        let mut items = push.items();
        let name = items.next()?.as_bytes()?;
        let name = NAMES.split(' ').find(|known| known.as_bytes() == name)?;
        let id = items.next()?.as_int()?;
        let seconds = items.next().and_then(|seconds| seconds.as_int()).unwrap_or(0);
        let endpoint = items.next().and_then(|endpoint| endpoint.as_bytes());
        let endpoint = endpoint.and_then(|text| Address::parse(core::str::from_utf8(text).ok()?));
        Some(Self {
            name,
            id,
            delay_ms: u64::try_from(seconds).unwrap_or(0).saturating_mul(1_000),
            endpoint: endpoint.filter(|endpoint| !endpoint.host.is_empty()),
        })
    }
}

impl Maintenance {
    pub(crate) fn min_deadline(&self) -> u64 {
        self.min_deadline
    }

    /// Handles the decoder's last reply, which is a push, if it is a maintenance notice that the client has asked for.
    pub(crate) fn pushed(&mut self, cx: &mut Context<'_>, index: usize) {
        let connection = &mut cx.connections[index];
        let push = connection.socket.decoder.last().next();
        let Some(notice) = cx.config.maintenance_notices.and_then(|_| Notice::parse(&push?)) else {
            return;
        };
        let (address, due_at) = (connection.address.clone(), cx.now.saturating_add(notice.delay_ms));
        match notice.name {
            "MOVING" => {
                // Every connection gets a copy.
                let known = self.moving.as_ref();
                if known.is_some_and(|known| known.id == notice.id && known.from == address && cx.now < known.ends_at) {
                    return;
                }
                let wait = notice.endpoint.as_ref().map_or(notice.delay_ms / 2, |_| 0);
                self.moving = Some(Move {
                    id: notice.id,
                    from: address.clone(),
                    to: notice.endpoint.clone(),
                    ends_at: due_at,
                    replace_at: Some(cx.now.saturating_add(wait)),
                    last_old_link: 0,
                });
            }
            "MIGRATING" | "FAILING_OVER" | "SMIGRATING" => {
                let until = due_at.saturating_add(TOLERATED_SILENCE_MS);
                connection.socket.may_be_silent_until = until;
                if cx.config.relaxes_timeout {
                    self.min_deadline = self.min_deadline.max(until);
                    change_deadlines(cx, &|it| it.deadline.max(self.min_deadline));
                }
            }
            _ => {
                connection.socket.may_be_silent_until = 0;
                let extended = core::mem::take(&mut self.min_deadline);
                let usual = cx.now.saturating_add(cx.config.timeout_ms);
                if usual < extended {
                    // A blocking command may still be within its own timeout.
                    change_deadlines(cx, &|it| {
                        if it.deadline == extended && !it.may_block {
                            usual
                        } else {
                            it.deadline
                        }
                    });
                }
                cx.refresh_map();
            }
        }
        cx.outbox.emit(|| Event {
            target: notice.endpoint,
            ..Event::new(EventKind::Maintenance, Level::Info, Some(&address), Some(notice.name))
        });
        self.tick(cx);
    }

    /// Replaces the connections to an endpoint that is moving, when that is due. Sessions keep theirs until they end.
    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        let is_due = |it: &&mut Move| it.replace_at.is_some_and(|at| at <= cx.now);
        let Some(due) = self.moving.as_mut().filter(is_due) else {
            return;
        };
        due.replace_at = None;
        due.last_old_link = cx.connections.last_link();
        for index in 0..cx.connections.len() {
            if self.is_on_old_endpoint(&cx.connections[index])
                && !matches!(cx.connections[index].purpose, Purpose::Session(_))
            {
                cx.connections.drain(index);
            }
        }
    }

    pub(crate) fn is_on_old_endpoint(&self, connection: &Connection) -> bool {
        let (Some(latest), Some(link)) = (&self.moving, connection.socket.link) else {
            return false;
        };
        latest.from == connection.address && link <= latest.last_old_link
    }
}

fn change_deadlines(cx: &mut Context<'_>, deadline: &dyn Fn(&PendingRequest) -> u64) {
    for connection in cx.connections.iter_mut() {
        connection.queue.change_deadlines(deadline);
    }
    if let Some(cluster) = &mut cx.cluster {
        cluster.routed.change_deadlines(deadline);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn a_notice_extends_deadlines_until_its_end_is_announced() {
        let (mut fixture, mut maintenance) = (
            Fixture::new("redis://a?maintenance_notices=1&socket_timeout=1"),
            Maintenance::default(),
        );
        let (pending, argv) = request(1, "GET a");
        fixture.cx().push(
            0,
            PendingRequest {
                deadline: 1_000,
                ..pending
            },
            &argv,
        );
        for (notice, deadline) in [
            (">3\r\n+FAILING_OVER\r\n:1\r\n:2\r\n", 22_000),
            (">2\r\n+FAILED_OVER\r\n:1\r\n", 0),
        ] {
            fixture.receive(0, notice);
            maintenance.pushed(&mut fixture.cx(), 0);
            assert_eq!(maintenance.min_deadline(), deadline);
            assert_eq!(fixture.connections[0].queue.next_deadline(), Some(deadline.max(1_000)));
        }
        assert_eq!(
            [999, 1_000].map(|now| fixture.connections[0].queue.expire(now, false).len()),
            [0, 1]
        );
    }
}
