//! A logical connection, which survives reconnects. The [module](crate::client#the-states-of-a-connection) shows its
//! states.

use alloc::format;
use alloc::string::String;
use alloc::sync::Weak;
use alloc::vec::Vec;
use core::fmt::Debug;
use core::panic::RefUnwindSafe;

use super::command_queue::{INTERNAL, PendingRequest, RequestQueue};
use super::handshake::Handshake;
use super::pending_outputs::{Outbox, Queued};
use super::pipeline_order::HeldReply;
use super::pubsub::Subscribed;
use super::retries::Retries;
use super::server_id::ServerId;
use super::transaction::QueuedReplies;
use crate::client::reports::error::Error;
use crate::client::settings::config::Config;
use crate::cluster::Address;
use crate::resp::{Decoder, Limits, View};

/// The kind of traffic that a connection carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The commands of all callers.
    Shared,
    /// With Sentinel, the reads that a replica may answer.
    Reader,
    /// One blocking command or pipeline at a time.
    Dedicated,
    /// The commands of the session with this ID, which may change the connection's state.
    Session(u64),
    Subscriptions,
    /// The subscriptions to the keyspace events of one primary of a cluster.
    NodeEvents,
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
    /// One `INFO`, which a proxy may answer by closing the connection.
    Probe,
    /// A free entry of the connection table.
    Unused,
}

impl Purpose {
    pub(crate) fn is_sentinel(self) -> bool {
        matches!(self, Self::Discovery { is_sentinel: true, .. } | Self::Survey)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    /// There is no socket. If requests are pending, it connects at `retry_at`.
    Disconnected {
        retry_at: u64,
    },
    /// It is waiting for sentinels or a slot map to provide the server's address.
    Resolving,
    /// It is waiting for another connection's socket, at most until this time.
    Queued {
        until: Option<u64>,
    },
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
pub(crate) struct Connection {
    pub(crate) purpose: Purpose,
    pub(crate) state: State,
    /// The current or latest server.
    pub(crate) address: Address,
    pub(crate) queue: RequestQueue,
    pub(crate) retries: Retries,
    /// The held replies of a pipeline that may have to be retried.
    pub(crate) held: Vec<HeldReply>,
    pub(crate) socket: Socket,
    /// The subscriptions that a server has confirmed, on this socket or an earlier one.
    pub(crate) subscribed: Subscribed,
    /// In a cluster, the slot of a session's first key, or of a sharded channel.
    pub(crate) slot: Option<u16>,
    /// In a cluster, whether `address` is known to serve `slot`.
    pub(crate) is_owner_known: bool,
    /// If it is dedicated: whether its latest caller is a pipeline with `WAIT`.
    pub(crate) is_for_wait: bool,
    /// In a cluster, the first request of the pipeline with `WAIT` that has reserved it.
    pub(crate) reserved_by: Option<u64>,
    /// If it is a session's: whether that has sent anything, so that it depends on the socket.
    pub(crate) has_sent: bool,
    /// The same for a write that may have taken effect.
    pub(crate) has_written: bool,
    /// Whether it became unresponsive with writes in flight, and another connection has replaced it.
    pub(crate) is_retired: bool,
    /// Whether the next handshake leaves out `HELLO`, because a server closed the socket on it.
    pub(crate) skips_hello: bool,
    /// Whether `HELLO` was tried again after a handshake had succeeded without it.
    pub(crate) has_retried_hello: bool,
    /// The number of sockets lost since the last successful handshake, and the cause of the latest loss.
    pub(crate) failures: u32,
    pub(crate) last_failure: Option<String>,
    /// Whether one of those sockets failed, rather than being closed on purpose.
    pub(crate) was_lost: bool,
    /// When the first of those sockets was lost. For discovery's connections, when they began to connect.
    pub(crate) down_since: u64,
    /// When the latest attempt to get a socket began.
    pub(crate) opened_at: u64,
    /// Counts since the last reply: sockets closed as unresponsive, and sockets that the server closed with requests in
    /// flight.
    pub(crate) silence_timeouts: u32,
    pub(crate) peer_closes: u32,
    /// When bytes were last received, or when the wait for a reply began.
    pub(crate) last_activity: u64,
    /// When bytes were last received, on any of its sockets.
    pub(crate) last_received: u64,
    /// Whether it is among the connections that `poll` will process.
    pub(super) is_scheduled: bool,
}

/// The state that is reset for each new socket.
#[derive(Clone, Debug)]
pub(crate) struct Socket {
    /// The driver's ID for the socket, while there is one.
    pub(crate) link: Option<u64>,
    /// Discovery's ID for the socket, if discovery opened it.
    pub(crate) discovery_link: Option<u64>,
    pub(crate) decoder: Decoder,
    pub(crate) handshake: Handshake,
    /// The replies that preceded the final one of the first request.
    pub(crate) queued: QueuedReplies,
    pub(crate) server_id: ServerId,
    /// The latest request that has written on it, or 0.
    pub(crate) last_write: u64,
    /// The decoder's offset after the latest answer to the client's own `PING`.
    pub(crate) pong_end: Option<u64>,
    /// Whether the driver has reported its close. The replies that are still buffered are read first.
    pub(crate) is_closed: bool,
    /// Whether the client closes it because of a failure.
    pub(crate) has_failed: bool,
    /// Whether its server was demoted, or the credentials have changed while a session had it. It stays until that
    /// session ends, or until its subscriptions can move to a primary.
    pub(crate) is_outdated: bool,
    /// Whether it counts as connected in events, so that its end is reported too.
    pub(crate) is_announced: bool,
    /// Until when a maintenance excuses the server's silence.
    pub(crate) may_be_silent_until: u64,
    /// Until when no request expires, because the driver has read from the socket late. See [`Connection::catch_up`].
    catch_up_until: u64,
    /// If no reply is to be expected any more, and no bytes have come since: until when it stays open, and the reason.
    pub(crate) kept_until: Option<(u64, &'static str)>,
    /// Whether its server is to be asked about it.
    pub(crate) is_in_doubt: bool,
    /// When its server was last asked about it, if no bytes have come since.
    pub(crate) asked_about_at: Option<u64>,
    /// When the driver was asked for it, and when its handshake ended. Its server accepted it between those times.
    pub(crate) requested_at: u64,
    pub(crate) ready_at: u64,
    /// When its server was last asked for its role, ahead of a message.
    pub(crate) role_checked_at: u64,
    /// The pending pipelines whose scripts were loaded over it.
    pub(crate) loaded: Vec<Weak<dyn Debug + Send + Sync + RefUnwindSafe>>,
}

impl Socket {
    pub(crate) fn new(limits: &Limits) -> Self {
        Self {
            link: None,
            discovery_link: None,
            decoder: Decoder::new(limits.clone()),
            handshake: Handshake::default(),
            queued: QueuedReplies::default(),
            server_id: ServerId::default(),
            last_write: 0,
            pong_end: None,
            is_closed: false,
            has_failed: false,
            is_outdated: false,
            is_announced: false,
            may_be_silent_until: 0,
            catch_up_until: 0,
            kept_until: None,
            is_in_doubt: false,
            asked_about_at: None,
            requested_at: 0,
            ready_at: 0,
            role_checked_at: 0,
            loaded: Vec::new(),
        }
    }
}

/// The most time that a connection gets to catch up, in milliseconds.
const MAX_CATCH_UP_MS: u64 = 100;

/// A shorter read does not come from a full socket buffer.
const MIN_FULL_READ: usize = 1_024;

impl Connection {
    /// Call this when bytes arrive. If a deadline has passed unnoticed, the driver was busy, and TCP's flow control may
    /// still hold back replies that were sent in time. They get as much time as the driver was late, once.
    pub(crate) fn catch_up(&mut self, length: usize, now: u64) {
        if length >= MIN_FULL_READ
            && self.has_callers()
            && let Some(deadline) = self.queue.next_deadline()
            && (self.socket.catch_up_until..now).contains(&deadline)
        {
            self.socket.catch_up_until = now.saturating_add((now - deadline).min(MAX_CATCH_UP_MS));
        }
    }

    /// Returns when the next request expires.
    pub(crate) fn expires_at(&self) -> Option<u64> {
        Some(self.queue.next_deadline()?.max(self.socket.catch_up_until))
    }

    pub(crate) fn new(limits: &Limits, purpose: Purpose, address: Address) -> Self {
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
            is_for_wait: false,
            reserved_by: None,
            has_sent: false,
            has_written: false,
            is_retired: false,
            skips_hello: false,
            has_retried_hello: false,
            failures: 0,
            last_failure: None,
            was_lost: false,
            down_since: 0,
            opened_at: 0,
            silence_timeouts: 0,
            peer_closes: 0,
            last_activity: 0,
            last_received: 0,
            is_scheduled: false,
        }
    }

    /// Returns whether the handshake has succeeded on the current socket.
    pub(crate) fn is_established(&self) -> bool {
        matches!(self.state, State::Ready | State::Draining)
    }

    /// Returns whether it stays open for the commands of all callers.
    pub(crate) fn is_shared(&self) -> bool {
        let is_shared = matches!(
            self.purpose,
            Purpose::Shared | Purpose::Reader | Purpose::Node { is_dedicated: false }
        );
        is_shared && self.state == State::Ready
    }

    /// Returns whether its server is whichever the deployment names, so that what it shows concerns the whole client.
    pub(crate) fn follows_servers(&self) -> bool {
        self.needs_primary() || self.is_subscriber() || matches!(self.purpose, Purpose::Reader | Purpose::HealthCheck)
    }

    /// Returns whether it may carry the callers' writes to the deployment.
    pub(crate) fn needs_primary(&self) -> bool {
        matches!(
            self.purpose,
            Purpose::Shared | Purpose::Dedicated | Purpose::Session(_) | Purpose::Node { .. }
        )
    }

    /// Returns whether it is open, and serves further callers after the present ones.
    pub(crate) fn is_reusable(&self) -> bool {
        self.is_shared() || (self.is_dedicated() && self.state == State::Ready)
    }

    /// Returns whether it is shared by reads that a replica answers.
    pub(crate) fn reads_from_replica(&self) -> bool {
        let handshake = &self.socket.handshake;
        match self.purpose {
            Purpose::Reader => handshake.is_master != Some(true),
            Purpose::Node { .. } => handshake.is_reader,
            _ => false,
        }
    }

    pub(crate) fn is_dedicated(&self) -> bool {
        matches!(self.purpose, Purpose::Dedicated | Purpose::Node { is_dedicated: true })
    }

    /// Returns whether it serves one caller at a time, and so counts toward `max_connections`.
    pub(crate) fn is_pooled(&self) -> bool {
        self.is_dedicated() || self.session().is_some()
    }

    /// Returns whether its caller usually ends soon, so that another can wait for its socket.
    pub(crate) fn is_short_lived(&self) -> bool {
        self.session().is_some() || (self.is_for_wait && self.is_dedicated())
    }

    pub(crate) fn session(&self) -> Option<u64> {
        match self.purpose {
            Purpose::Session(session) => Some(session),
            _ => None,
        }
    }

    /// Returns the error that ends its session. One that has written cannot simply be started again.
    pub(crate) fn ending(&self, error: Error) -> Error {
        match self.has_written && error.code() == "session_lost" {
            true => Error::SessionWrote(self.address.clone()).with_cause(error.cause_text().map(Into::into)),
            false => error,
        }
    }

    pub(crate) fn is_subscriber(&self) -> bool {
        matches!(self.purpose, Purpose::Subscriptions | Purpose::NodeEvents)
    }

    /// Returns whether it is waiting for a reply that may legitimately take long.
    pub(crate) fn is_blocked(&self) -> bool {
        let may_block = self.queue.first().is_some_and(|first| first.may_block);
        self.queue.has_in_flight() && (self.is_dedicated() || self.is_retired || may_block)
    }

    /// Returns the decoder's last reply.
    pub(crate) fn reply(&self) -> Option<View<'_>> {
        self.socket.decoder.last().next()
    }

    /// Returns the callers' requests, including those that are to be retried.
    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        let all = self
            .queue
            .iter()
            .chain(self.held.iter().map(HeldReply::request))
            .chain(self.retries.requests());
        all.take_while(|_| self.has_callers())
            .filter(|pending| pending.request != INTERNAL)
    }

    /// Asks the driver to close the socket. Returns whether there was one.
    pub(crate) fn close_socket(&self, outbox: &mut Outbox) -> bool {
        let socket = &self.socket;
        if !socket.is_closed {
            outbox.extend(socket.link.map(Queued::Close));
        }
        socket.link.is_some()
    }

    /// Records a close that the driver has reported. Returns whether a handshake without `HELLO` is to be tried next.
    pub(crate) fn closed_by_peer(&mut self, has_tls: bool, config: &Config) -> bool {
        let decoder = &self.socket.decoder;
        let has_received_nothing = decoder.offset() == 0 && decoder.buffered() == 0;
        // Some proxies (twemproxy) answer `HELLO` by closing, and may accept a handshake without it.
        let closed_on_hello = has_received_nothing && matches!(self.state, State::Handshaking { .. });
        self.skips_hello ^= closed_on_hello;
        if closed_on_hello {
            let hint = if has_tls { "a client certificate" } else { "TLS" };
            let option = config
                .name
                .as_ref()
                .map_or("", |_| ", or be a proxy that refuses client_name");
            let cause = self.last_failure.as_deref().unwrap_or("connection closed");
            self.last_failure = Some(format!(
                "{cause} (before any reply; the server may require {hint}{option})"
            ));
        }
        if has_tls && matches!(self.state, State::Connecting { .. }) {
            self.last_failure = Some(explain_tls_failure(self.last_failure.as_deref()));
        }
        let is_dropped = self.is_established() && self.queue.has_in_flight();
        self.peer_closes = self.peer_closes.saturating_add(u32::from(is_dropped));
        closed_on_hello && self.skips_hello
    }

    /// Expires the requests without a deadline, such as `BLPOP key 0`, that have had no connection for too long.
    pub(crate) fn limit_outage(&mut self, config: &Config, now: u64) {
        let is_too_long = |since: u64| config.is_outage_too_long(now.saturating_sub(since));
        if is_too_long(self.down_since) {
            self.queue.expire_stalled(is_too_long, now);
        }
    }

    /// Returns whether its queue holds callers' request IDs, rather than the router's or discovery's.
    pub(crate) fn has_callers(&self) -> bool {
        !matches!(self.purpose, Purpose::Node { .. } | Purpose::Discovery { .. })
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.queue.is_empty()
            && self.retries.due_at().is_none()
            && self.state != State::Draining
            && self.reserved_by.is_none()
    }

    /// Removes the first request after its final reply.
    pub(crate) fn pop(&mut self) {
        self.silence_timeouts = 0;
        self.peer_closes = 0;
        if self.socket.queued.count > 0 {
            self.socket.queued = QueuedReplies::default();
        }
        self.queue.pop();
    }

    /// Cancels a caller's request. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        self.has_callers()
            && (self.queue.cancel(request)
                || self.retries.cancel(request)
                || self.held.iter_mut().any(|held| held.cancel(request)))
    }
}

/// Adds the likely causes to a close that happened before TLS was established. A server at `maxclients` cannot send its
/// error at that point.
fn explain_tls_failure(cause: Option<&str>) -> String {
    let cause = cause.unwrap_or("connection closed");
    let words = cause.to_ascii_lowercase();
    match ["closed", "reset", "eof"].iter().any(|word| words.contains(word)) {
        true => format!("{cause} (before TLS was established; the server may be full, or not use TLS)"),
        false => cause.into(),
    }
}

/// Returns the earlier of two timers. Drivers query the next timer after every read, and an iterator costs about twice
/// as much.
#[inline(always)]
pub(crate) fn earlier(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        _ => one.or(other),
    }
}
