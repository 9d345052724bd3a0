//! Notices the demotion of a single address's server on connections that no error would tell.
//!
//! A replica accepts `PUBLISH` and `SUBSCRIBE`, but passes no message on to its primary. So while callers publish or
//! listen, the client asks those connections for their server's role.

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, State};
use crate::client::connections::pool::Connections;
use crate::client::context::Context;

const INTERVAL_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct RoleCheck {
    /// The earliest time of the next check.
    due_at: u64,
}

/// Only `HELLO` is allowed on every connection and for every user. A server that lacks it has told no role.
fn can_tell(connection: &Connection) -> bool {
    connection.state == State::Ready && connection.socket.handshake.is_master.is_some()
}

fn is_listening(connection: &Connection) -> bool {
    can_tell(connection) && connection.queue.is_empty() && !connection.subscribed.is_empty()
}

fn ask(cx: &mut Context<'_>, index: usize, is_fence: bool) {
    let pending = PendingRequest {
        is_fence,
        ..PendingRequest::internal(RequestKind::Role)
    };
    cx.push(index, pending, &[b"HELLO"]);
}

impl RoleCheck {
    /// Lets a check go ahead of a message, unless the connection has had one lately. A script may publish too, but
    /// does not wait for the answer.
    pub(crate) fn before_publish(cx: &mut Context<'_>, index: usize, waits: bool) {
        let connection = &mut cx.connections[index];
        let checked_at = connection.socket.role_checked_at.max(connection.socket.ready_at);
        if can_tell(connection) && cx.now.saturating_sub(checked_at) >= INTERVAL_MS {
            connection.socket.role_checked_at = cx.now;
            ask(cx, index, waits);
        }
    }

    pub(crate) fn next_tick_ms(&self, connections: &Connections) -> Option<u64> {
        let listener = connections.iter().find(|connection| is_listening(connection))?;
        connections
            .has_seen_primary
            .then(|| self.due_at.max(listener.socket.ready_at.saturating_add(INTERVAL_MS)))
    }

    /// Checks the subscriber. If that is on a replica, the shared connection finds out when the address leads on.
    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        if self.next_tick_ms(cx.connections).is_none_or(|at| at > cx.now) {
            return;
        }
        self.due_at = cx.now.saturating_add(INTERVAL_MS);
        for index in cx.connections.indexes(is_listening) {
            let is_outdated = cx.connections[index].socket.is_outdated;
            let index = if is_outdated { cx.connections.shared() } else { index };
            if cx.connections[index].queue.is_empty()
                || cx.connections[index].purpose == Purpose::Shared && can_tell(&cx.connections[index])
            {
                ask(cx, index, false);
            }
        }
    }
}
