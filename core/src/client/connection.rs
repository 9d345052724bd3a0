//! A logical connection, which survives reconnects. The [module](super#the-states-of-a-connection) shows its states.

use alloc::string::String;
use alloc::vec::Vec;

use super::handshake::Handshake;
use super::pipeline::HeldReply;
use super::pubsub::Subscribed;
use super::queue::RequestQueue;
use super::retries::Retries;
use super::scan::ServerId;
use super::session::SessionState;
use super::transaction::QueuedReplies;
use crate::cluster::Address;
use crate::resp::{Decoder, Limits};

/// The kind of traffic that a connection carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The commands of all callers.
    Shared,
    /// With Sentinel, the reads that a replica may answer.
    Reader,
    /// One blocking command or pipeline at a time.
    Dedicated,
    /// The commands of one caller, which may change the connection's state.
    Session(SessionState),
    Subscriptions,
    /// The commands that the cluster router sends to one node.
    Node {
        is_dedicated: bool,
    },
    /// The queries of Sentinel discovery. `link` is discovery's ID for the connection.
    Discovery {
        link: u64,
        is_sentinel: bool,
    },
    /// `PING` to a server on which blocked commands wait.
    HealthCheck,
    /// The commands that callers send to one chosen server.
    Direct,
    /// One question to a sentinel, whose answer explains a timeout.
    Survey,
    /// A free entry of the connection table.
    Unused,
}

impl Purpose {
    pub(super) fn is_sentinel(self) -> bool {
        matches!(self, Self::Discovery { is_sentinel: true, .. } | Self::Survey)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// There is no socket. If requests are pending, it connects at `retry_at`.
    Disconnected {
        retry_at: u64,
    },
    /// It is waiting for sentinels or a slot map to provide the server's address.
    Resolving,
    Connecting {
        deadline: u64,
    },
    Handshaking {
        deadline: u64,
    },
    Ready,
    /// It sends nothing more, and closes after the last reply.
    Draining,
}

#[derive(Clone, Debug)]
pub(super) struct Connection {
    pub(super) purpose: Purpose,
    pub(super) state: State,
    /// The current or latest server.
    pub(super) address: Address,
    pub(super) queue: RequestQueue,
    pub(super) retries: Retries,
    /// The held replies of a pipeline that may have to be retried.
    pub(super) held: Vec<HeldReply>,
    pub(super) socket: Socket,
    /// The subscriptions that a server has confirmed, on this socket or an earlier one.
    pub(super) subscribed: Subscribed,
    /// In a cluster, the slot of a session's first key, or of a sharded channel.
    pub(super) slot: Option<u16>,
    /// In a cluster, whether `address` is known to serve `slot`.
    pub(super) is_owner_known: bool,
    /// Whether it became unresponsive with writes in flight, and another connection has replaced it.
    pub(super) is_retired: bool,
    /// Whether the next handshake leaves out `HELLO`, because a server closed the socket on it.
    pub(super) skips_hello: bool,
    /// Whether `HELLO` was tried again after a handshake had succeeded without it.
    pub(super) has_retried_hello: bool,
    /// The number of sockets lost since the last successful handshake, and the cause of the latest loss.
    pub(super) failures: u32,
    pub(super) last_failure: Option<String>,
    /// Whether one of those sockets failed, rather than being closed on purpose.
    pub(super) was_lost: bool,
    /// When the first of those sockets was lost. For discovery's connections, when they began to connect.
    pub(super) down_since: u64,
    /// Counts since the last reply: sockets closed as unresponsive, and sockets that the server closed with requests in
    /// flight.
    pub(super) silence_timeouts: u32,
    pub(super) peer_closes: u32,
    /// When bytes were last received, or when the wait for a reply began.
    pub(super) last_activity: u64,
    /// When bytes were last received, on any of its sockets.
    pub(super) last_received: u64,
    /// Whether it is among the connections that `poll` will process.
    pub(super) is_scheduled: bool,
}

/// The state that is reset for each new socket.
#[derive(Clone, Debug)]
pub(super) struct Socket {
    /// The driver's ID for the socket, while there is one.
    pub(super) link: Option<u64>,
    /// Discovery's ID for the socket, if discovery opened it.
    pub(super) discovery_link: Option<u64>,
    pub(super) decoder: Decoder,
    pub(super) handshake: Handshake,
    /// The replies that preceded the final one of the first request.
    pub(super) queued: QueuedReplies,
    pub(super) server_id: ServerId,
    /// Whether the driver has reported its close. The replies that are still buffered are read first.
    pub(super) is_closed: bool,
    /// Whether the client closes it because of a failure.
    pub(super) has_failed: bool,
    /// Whether it counts as connected in events, so that its end is reported too.
    pub(super) is_announced: bool,
    /// Until when a maintenance excuses the server's silence.
    pub(super) may_be_silent_until: u64,
    /// If a failover has replaced its server, and no bytes have come since: until when it stays open in any case.
    pub(super) kept_until: Option<u64>,
}

impl Socket {
    pub(super) fn new(limits: &Limits) -> Self {
        Self {
            link: None,
            discovery_link: None,
            decoder: Decoder::new(limits.clone()),
            handshake: Handshake::default(),
            queued: QueuedReplies::default(),
            server_id: ServerId::default(),
            is_closed: false,
            has_failed: false,
            is_announced: false,
            may_be_silent_until: 0,
            kept_until: None,
        }
    }
}

impl Connection {
    pub(super) fn new(limits: &Limits, purpose: Purpose, address: Address) -> Self {
        Self {
            purpose,
            state: State::Disconnected { retry_at: 0 },
            address,
            queue: RequestQueue::default(),
            retries: Retries::default(),
            held: Vec::new(),
            socket: Socket::new(limits),
            subscribed: Subscribed::new(),
            slot: None,
            is_owner_known: false,
            is_retired: false,
            skips_hello: false,
            has_retried_hello: false,
            failures: 0,
            last_failure: None,
            was_lost: false,
            down_since: 0,
            silence_timeouts: 0,
            peer_closes: 0,
            last_activity: 0,
            last_received: 0,
            is_scheduled: false,
        }
    }

    /// Returns whether the handshake has succeeded on the current socket.
    pub(super) fn is_established(&self) -> bool {
        matches!(self.state, State::Ready | State::Draining)
    }

    /// Returns whether it stays open for the commands of all callers.
    pub(super) fn is_shared(&self) -> bool {
        let is_shared = matches!(
            self.purpose,
            Purpose::Shared | Purpose::Reader | Purpose::Node { is_dedicated: false }
        );
        is_shared && self.state == State::Ready
    }

    pub(super) fn is_dedicated(&self) -> bool {
        matches!(self.purpose, Purpose::Dedicated | Purpose::Node { is_dedicated: true })
    }

    /// Returns whether its queue holds callers' request IDs, rather than the router's or discovery's.
    pub(super) fn has_callers(&self) -> bool {
        !matches!(self.purpose, Purpose::Node { .. } | Purpose::Discovery { .. })
    }

    pub(super) fn is_idle(&self) -> bool {
        self.queue.is_empty() && self.retries.due_at().is_none() && self.state != State::Draining
    }

    /// Removes the first request after its final reply.
    pub(super) fn pop(&mut self) {
        (self.silence_timeouts, self.peer_closes) = (0, 0);
        if self.socket.queued.count > 0 {
            self.socket.queued = QueuedReplies::default();
        }
        self.queue.pop();
    }

    /// Cancels a caller's request. Returns whether it was found.
    pub(super) fn cancel(&mut self, request: u64) -> bool {
        self.has_callers()
            && (self.queue.cancel(request)
                || self.retries.cancel(request)
                || self.held.iter_mut().any(|held| held.cancel(request)))
    }
}
