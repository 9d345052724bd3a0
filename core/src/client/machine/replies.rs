//! Processes a connection: matches replies to requests, retries rejected commands, and sends queued commands.

use alloc::string::{String, ToString};
use core::ops::Range;

use super::Client;
use super::servers::Sign;
use crate::client::cluster::state::caller_request;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Purpose, State};
use crate::client::connections::handshake::is_master;
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::pipeline_order::Retry;
use crate::client::connections::transaction::{Outcome, error_text, is_read_only, is_rejected_inside};
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::subscriptions::{Received, move_subscription};
use crate::cluster::Redirect;

/// The result of one step of [`Client::process`].
pub(super) enum Processed {
    /// The decoder's last reply answers this request.
    Reply(u64),
    /// The decoder's last reply is a published message.
    Message,
    /// The decoder's last reply is a line of `MONITOR` for this session.
    Monitored(u64),
    /// This range of the queue is to be written.
    Send(Range<usize>),
    SendHandshake,
    Continue,
    Idle,
}

/// Delivers the decoder's last reply to its caller, if there still is one.
fn deliver(pending: &PendingRequest) -> Processed {
    match pending.request {
        INTERNAL => Processed::Continue,
        request => Processed::Reply(request),
    }
}

impl Client {
    /// Reads the next reply of a connection, or else sends its queued commands.
    pub(super) fn process(&mut self, index: usize) -> Processed {
        let connection = &mut self.connections[index];
        let socket = &mut connection.socket;
        if socket.link.is_none() {
            return Processed::Idle;
        }
        if connection.state == State::Draining && !connection.queue.has_in_flight() {
            self.close(index);
            return Processed::Continue;
        }
        if !socket.handshake.output.is_empty() && !socket.is_closed {
            return Processed::SendHandshake;
        }
        let reply = match socket.decoder.poll() {
            Ok(Some(reply)) => reply,
            Ok(None) if socket.is_closed => {
                self.closed_by_peer(index);
                return Processed::Continue;
            }
            Ok(None) if connection.state != State::Ready || self.subscriptions.is_paused(index) => {
                return Processed::Idle;
            }
            Ok(None) => return self.send(index),
            Err(error) => {
                let address = connection.address.clone();
                self.close_with_error(index, Error::Protocol { address, error });
                return Processed::Continue;
            }
        };
        if let State::Handshaking { .. } = connection.state {
            self.handshake_replied(index);
            return Processed::Continue;
        }
        let is_error = reply.is_error();
        match connection.purpose {
            Purpose::Discovery { link, .. } if !reply.is_push() => {
                let reply = reply.to_value();
                self.feed_discovery(|sentinels, cx| sentinels.replied(cx, index, link, reply));
            }
            Purpose::Subscriptions | Purpose::NodeEvents => {
                match self.subscriptions.received(&mut context!(self), index) {
                    Received::Message => return Processed::Message,
                    Received::Reply => return self.replied(index, is_error),
                    Received::Other => self.handle_notice(index),
                }
            }
            _ if reply.is_push() => {
                if let Some(cache) = &mut self.cache {
                    cache.pushed(&reply, &mut self.outbox);
                }
                self.handle_notice(index);
            }
            _ => return self.replied(index, is_error),
        }
        self.poll_router();
        Processed::Continue
    }

    /// Handles the decoder's last reply, which is a push, if it is a maintenance notice.
    pub(super) fn handle_notice(&mut self, index: usize) {
        self.maintenance.pushed(&mut context!(self), index);
    }

    fn send(&mut self, index: usize) -> Processed {
        if !self.connections[index].queue.has_unsent() {
            return Processed::Idle;
        }
        self.identify_before_send(index);
        if !self.requests.scripts.batched.is_empty() {
            self.load_scripts(index);
        }
        let connection = &mut self.connections[index];
        let is_held =
            self.sentinels.as_ref().is_some_and(|it| it.discovery.is_failing_over()) && connection.needs_primary();
        let range = connection.queue.send(is_held);
        if range.is_empty() {
            return Processed::Idle;
        }
        connection.has_sent = true;
        if self.requests.tracks_peers() || !self.outbox.effects.is_empty() {
            for pending in connection.queue.starting_at(range.start) {
                let caller = caller_request(self.cluster.as_ref(), connection, pending);
                self.outbox.effects.record(&caller, false);
                self.requests.sent(caller.request, &connection.address);
            }
        }
        if !connection.queue.has_references {
            return Processed::Send(range);
        }
        connection.queue.has_references = connection.queue.has_unsent();
        self.requests.references.send(&mut context!(self), index, range);
        Processed::Continue
    }

    /// Notes that a connection's first command has run, if it writes.
    #[inline]
    pub(super) fn record_write(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let Some(first) = connection
            .queue
            .first()
            .filter(|first| first.may_write && (!first.is_in_multi || first.name == "exec"))
        else {
            return;
        };
        connection.socket.last_write = first.request;
        let is_discarded = first.name == "exec"
            && connection
                .reply()
                .is_some_and(|reply| reply.is_null() || reply.is_error());
        connection.has_written |= !is_discarded;
        if let (Some(cluster), Some(link), Some(_)) =
            (&mut self.cluster, connection.socket.link, connection.reserved_by)
            && let Some(&caller) = cluster.request_of(first.request)
            && let Some(written) = cluster.pipelines.written(&caller)
        {
            written
                .entry(link)
                .or_default()
                .extend(cluster.routed.router_mut().keys_of_send(first.request));
        }
        self.connections.has_written = true;
    }

    /// Handles the decoder's last reply, which answers a command.
    #[inline(always)]
    fn replied(&mut self, index: usize, is_error: bool) -> Processed {
        let connection = &mut self.connections[index];
        // An unsolicited reply is a line of `MONITOR`, or the error that a server sends before it closes.
        let Some(first) = connection.queue.first().filter(|first| connection.queue.is_sent(first)) else {
            return connection.session().map_or(Processed::Continue, Processed::Monitored);
        };
        // The server sends the invalidations for earlier writes ahead of this reply.
        if let (Some(cache), Some(link)) = (&mut self.cache, connection.socket.link) {
            cache.verified(link, first.queued_at);
        }
        // Nearly all replies go straight to their callers.
        let is_plain = !is_error && first.skip == 0 && !first.is_in_multi && connection.held.is_empty();
        if is_plain && first.request != INTERNAL && !matches!(connection.purpose, Purpose::Node { .. }) {
            let request = first.request;
            let may_write = first.may_write;
            connection.pop();
            if may_write {
                (connection.socket.last_write, connection.has_written) = (request, true);
                self.connections.has_written = true;
            }
            return Processed::Reply(request);
        }
        let (first, socket) = (*first, &mut connection.socket);
        let Some(reply) = socket.decoder.last().next() else {
            return Processed::Continue;
        };
        if socket.queued.count < first.skip {
            socket.queued.push(&reply);
            if matches!(connection.purpose, Purpose::Node { .. }) && first.request != INTERNAL {
                let reply = reply.to_value();
                self.pass_to_router(first.request, reply);
            }
            return Processed::Continue;
        }
        let is_rejected = is_error && socket.queued.redirect(&reply, first.has_user_errors).is_some();
        if is_rejected {
            self.outbox
                .effects
                .record(&caller_request(self.cluster.as_ref(), connection, &first), true);
        } else {
            // A script may fail after it has written.
            self.record_write(index);
        }
        if first.request == INTERNAL && self.internal_replied(index, first) {
            return Processed::Continue;
        }
        self.final_reply(index, first, is_error)
    }

    /// Handles the reply to an internal command. Returns false for a cancelled command or a resubscription.
    fn internal_replied(&mut self, index: usize, first: PendingRequest) -> bool {
        let connection = &mut self.connections[index];
        let socket = &mut connection.socket;
        let Some(reply) = socket.decoder.last().next() else {
            return false;
        };
        match (first.kind, &mut self.cache) {
            (RequestKind::Ttl(read), Some(cache)) => {
                cache.ttl_replied(&mut context!(self), index, read, first.queued_at);
            }
            (RequestKind::ServerId, _) => self.scans.identified(&mut self.connections, index),
            (RequestKind::Wait(request), _) => {
                let result = match socket.queued.outcome(&reply, first.name) {
                    Outcome::Failed(error) => Err(error),
                    _ => Ok(reply.to_value()),
                };
                self.end_wait(request, result);
            }
            (RequestKind::Login, _) if reply.is_error() => {
                let error = String::from_utf8_lossy(error_text(&reply).unwrap_or_default()).into_owned();
                self.provider.login_refused(&mut context!(self), index, &error);
            }
            (RequestKind::Role, _) => match is_master(&reply) {
                Some(true) => self.learn(index, Sign::Ready),
                Some(false) if self.connections.has_seen_primary => self.learn(index, Sign::Demoted),
                _ => {}
            },
            (RequestKind::Election, _) => {
                if self.election.replied(&reply, self.now) {
                    self.query_map(index);
                }
            }
            (RequestKind::Load, _) => self.requests.scripts.load_error = reply.is_error().then(|| reply.raw().to_vec()),
            (RequestKind::Survey, _) => self.survey.replied(&mut context!(self), index),
            (RequestKind::Inquiry, _) => self.inquiry_replied(index, first.queued_at),
            (RequestKind::Ping, _) => {
                socket.pong_end = Some(socket.decoder.offset());
                self.inquire(index);
            }
            (RequestKind::Reset, _) if reply.is_error() => self.connections.drain(index),
            (RequestKind::Members, _) => self.subscriptions.members_replied(&mut context!(self), index),
            _ => return false,
        }
        self.connections[index].pop();
        true
    }

    /// Handles the decoder's last reply, which is the final one of `first`.
    fn final_reply(&mut self, index: usize, first: PendingRequest, is_error: bool) -> Processed {
        if is_error || first.skip > 0 || first.is_in_multi {
            self.inspect_errors(index, &first);
        }
        let connection = &mut self.connections[index];
        if let Purpose::Node { .. } = connection.purpose {
            return self.node_replied(index, first);
        }
        if is_error || first.skip > 0 || !connection.held.is_empty() {
            return self.slow_path_reply(index, first);
        }
        connection.pop();
        deliver(&first)
    }

    /// Learns from the errors in the decoder's last reply, whether or not its request is sent again.
    fn inspect_errors(&mut self, index: usize, first: &PendingRequest) {
        let connection = &self.connections[index];
        let Some(reply) = connection.reply() else { return };
        let redirect = match connection.socket.queued.redirect(&reply, first.has_user_errors) {
            // The router acts on the rejections of its sends.
            Some(redirect) if connection.has_callers() => redirect,
            None if reply.items().any(|item| is_read_only(&item)) => Redirect::ReadOnly,
            _ => return,
        };
        // If a retry is refused for good, its new connection has led to a replica too, and may stay.
        if redirect.is_replica_error() && first.tries < self.max_tries(index, &redirect).max(1) {
            self.learn(index, Sign::Demoted);
        } else if connection.purpose == Purpose::Reader && redirect.prevents_reads() {
            self.learn(index, Sign::Unreadable);
            self.connections.drain(index);
        }
    }

    /// Handles an error, the end of a transaction, or a reply that follows a rejected command of its pipeline.
    fn slow_path_reply(&mut self, index: usize, first: PendingRequest) -> Processed {
        let connection = &mut self.connections[index];
        let Some(reply) = connection.socket.decoder.last().next() else {
            return Processed::Continue;
        };
        let queued = &connection.socket.queued;
        let (outcome, redirect) = (
            queued.outcome(&reply, first.name),
            queued.redirect(&reply, first.has_user_errors).or_else(|| {
                let is_rejected = first.skip > 0 && is_rejected_inside(connection.queue.bytes(&first), &reply);
                is_rejected.then_some(Redirect::ReadOnly)
            }),
        );
        let error = error_text(&reply).map(|text| String::from_utf8_lossy(text).into_owned());
        if let Outcome::Failed(error) = outcome {
            self.sessions.command_failed(connection, &first);
            connection.pop();
            self.fail(&first, error);
            return Processed::Continue;
        }
        if redirect
            .as_ref()
            .is_some_and(|redirect| self.redirected(index, first, redirect))
        {
            return Processed::Continue;
        }
        if redirect
            .as_ref()
            .is_some_and(|redirect| self.restarts_session(index, redirect))
        {
            let cause = redirect.map(|redirect| redirect.to_string());
            self.restart_session(index, &first, cause);
            return Processed::Continue;
        }
        let rejection = redirect.filter(|redirect| {
            redirect.allows_resend(first.binding, true) && first.tries < self.max_tries(index, redirect)
        });
        let connection = &mut self.connections[index];
        if error.is_some() {
            self.sessions.command_failed(connection, &first);
        }
        if first.pipeline().is_some() && (rejection.is_some() || !connection.held.is_empty()) {
            self.scans.answered(first.request, connection);
            if let Some(retry) = connection.hold_reply(first, rejection.as_ref(), &mut self.outbox) {
                self.retry(index, retry);
            }
            return Processed::Continue;
        }
        let is_wanted = first.request != INTERNAL || first.kind == RequestKind::Resubscribe;
        if is_wanted && (rejection.is_some() || (first.request == INTERNAL && error.is_some())) {
            let bytes = connection.queue.bytes(&first).to_vec();
            connection.pop();
            if rejection.is_none() {
                self.subscriptions.resubscription_refused(
                    &mut context!(self),
                    index,
                    &bytes,
                    error.clone().unwrap_or_default(),
                );
            }
            let must_reconnect = rejection.as_ref().is_some_and(Redirect::is_replica_error);
            self.retry(
                index,
                Retry {
                    commands: [(first, bytes)].into(),
                    must_reconnect,
                    // A transaction's own reply is only `EXECABORT`.
                    cause: match rejection {
                        Some(rejection) if first.skip > 0 => Some(rejection.to_string()),
                        _ => error,
                    },
                },
            );
            return Processed::Continue;
        }
        connection.pop();
        match outcome {
            Outcome::Aborted(reply) if first.request != INTERNAL => {
                self.outbox.push(Queued::reply(first.request, &reply));
                Processed::Continue
            }
            _ => deliver(&first),
        }
    }

    /// Handles `MOVED` and `ASK` on a cluster's connections that the router does not own. Returns whether it did.
    fn redirected(&mut self, index: usize, first: PendingRequest, redirect: &Redirect) -> bool {
        self.outbox
            .record_redirect(&self.connections[index].address, first.name, redirect);
        let redirect = redirect.clone().seen_at(&self.connections[index].address);
        if let Redirect::Moved { slot, address } = &redirect {
            self.learn(index, Sign::Redirected(*slot, address));
        }
        let connection = &mut self.connections[index];
        match (redirect, connection.purpose) {
            _ if self.cluster.is_none() => return false,
            (Redirect::Moved { slot, address }, Purpose::Subscriptions) => {
                let bytes = connection.queue.bytes(&first).to_vec();
                connection.pop();
                move_subscription(&mut context!(self), index, (slot, Some(address)), first, &bytes);
            }
            (redirect @ (Redirect::Moved { .. } | Redirect::Ask { .. }), Purpose::Session(_)) => {
                self.sessions.redirected(&mut context!(self), index, first, redirect);
            }
            _ => return false,
        }
        self.poll_router();
        true
    }

    /// Returns the maximum number of retries after this rejection. The command's deadline still applies.
    fn max_tries(&self, index: usize, redirect: &Redirect) -> u32 {
        match (self.connections[index].purpose, redirect) {
            // A retry could depend on earlier commands of the session, which only the caller knows.
            (Purpose::Session(_), _) => 0,
            // The caller wants this server's own answer.
            (Purpose::Direct, _) => 0,
            (Purpose::Subscriptions, Redirect::ClusterDown | Redirect::TryAgain) => u32::MAX,
            (_, Redirect::ReadOnly) if self.sentinels.is_some() || self.has_lost_primary(index) => u32::MAX,
            // It may be meant to be a replica, or its host name may resolve to another server by now.
            (_, Redirect::ReadOnly) => 1,
            (_, Redirect::Loading | Redirect::MasterDown | Redirect::Unblocked) => u32::MAX,
            _ => 0,
        }
    }

    /// Returns whether the configured address leads to a replica, but has led to a primary. Without `HELLO`, only a write
    /// shows the latter.
    pub(super) fn has_lost_primary(&self, index: usize) -> bool {
        match self.connections[index].socket.handshake.is_master {
            Some(is_master) => !is_master && self.connections.has_seen_primary,
            None => self.connections.has_written,
        }
    }

    /// Retries rejected commands after a backoff.
    fn retry(
        &mut self,
        index: usize,
        Retry {
            commands,
            must_reconnect,
            cause,
        }: Retry,
    ) {
        let (name, tries) = commands.first().map_or(("", 0), |(first, _)| (first.name, first.tries));
        let address = self.connections[index].address.clone();
        // One new connection may lead to the new primary.
        if self.config.fail_fast && (tries > 0 || !must_reconnect) && !self.connections[index].is_subscriber() {
            let error = Error::Unreachable(address).with_cause(cause);
            return commands
                .iter()
                .for_each(|(pending, _)| self.fail(pending, error.clone()));
        }
        self.outbox
            .record_retry(&address, name, commands.len(), cause.as_deref());
        let due_at = self.now.saturating_add(self.backoff(tries));
        let index = if self.connections[index].is_retired {
            self.connections.shared()
        } else {
            index
        };
        let retries = &mut self.connections[index].retries;
        retries.cause = cause;
        for (pending, bytes) in commands {
            let tries = pending.tries.saturating_add(1);
            retries.push(due_at, PendingRequest { tries, ..pending }, bytes);
        }
    }
}
