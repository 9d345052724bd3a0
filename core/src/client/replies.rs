//! Processes a connection: matches replies to requests, retries rejected commands, and sends queued commands.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::connection::{Purpose, State};
use super::error::Error;
use super::events::{Event, EventKind, Level};
use super::machine::{Client, Queued};
use super::pubsub::{self, Incoming};
use super::queue::{INTERNAL, PendingRequest, RequestKind};
use super::subscriptions::end_unwanted;
use super::transaction::Outcome;
use crate::cluster::Redirect;
use crate::resp::View;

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

/// Returns the text of an error reply.
pub(super) fn error_text<'a>(reply: &View<'a>) -> Option<&'a [u8]> {
    reply.is_error().then(|| reply.as_bytes()).flatten()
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
            Ok(None) if connection.state != State::Ready => return Processed::Idle,
            Ok(None) => {
                let range = connection.queue.send();
                return if range.is_empty() {
                    Processed::Idle
                } else if core::mem::take(&mut connection.queue.has_references) {
                    self.send_with_references(index, range);
                    Processed::Continue
                } else {
                    Processed::Send(range)
                };
            }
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
        match connection.purpose {
            Purpose::Discovery { link, .. } if !reply.is_push() => {
                let reply = reply.to_value();
                self.discovery_replied(index, link, reply);
                return Processed::Continue;
            }
            Purpose::Subscriptions => {
                let queue = &connection.queue;
                let command = queue.first().map(|first| queue.bytes(first)).unwrap_or_default();
                match pubsub::classify(&reply, command) {
                    Incoming::Message => return Processed::Message,
                    Incoming::SlotMoved(name) => {
                        self.follow_channel(index, name);
                        return Processed::Continue;
                    }
                    Incoming::Subscribed(subscription) if !self.wanted_subscriptions.contains(&subscription) => {
                        end_unwanted(&mut connection.queue, &subscription);
                    }
                    Incoming::Subscribed(subscription) => {
                        self.subscription_errors.remove(&subscription);
                        let is_renewed = queue
                            .first()
                            .is_some_and(|first| first.kind == RequestKind::Resubscribe);
                        if is_renewed && self.event_level.is_some_and(|lowest| lowest <= Level::Info) {
                            self.outputs.push_back(Queued::Event(Box::new(Event {
                                channel: Some(String::from_utf8_lossy(&subscription.1).into_owned()),
                                ..Event::new(EventKind::Resubscribe, Level::Info, Some(&connection.address), None)
                            })));
                        }
                        connection.subscribed.insert(subscription);
                    }
                    Incoming::Unsubscribed(subscription) => _ = connection.subscribed.remove(&subscription),
                    // An invalidation is ignored, since no cached reply came over this connection.
                    Incoming::Other if reply.is_push() => {
                        self.notice_received(index);
                        return Processed::Continue;
                    }
                    Incoming::Other => {}
                }
            }
            _ if reply.is_push() => {
                self.invalidation_received(index);
                self.notice_received(index);
                return Processed::Continue;
            }
            _ => {}
        }
        // An unsolicited reply is a line of `MONITOR`, or the error that a server sends before it closes.
        let Some(first) = connection.queue.first().filter(|first| connection.queue.is_sent(first)) else {
            return self.session_at(index).map_or(Processed::Continue, Processed::Monitored);
        };
        // The server sends the invalidations for earlier writes ahead of this reply.
        if let (Some(cache), Some(link)) = (&mut self.cache, socket.link) {
            cache.verified(link, first.queued_at);
        }
        let is_error = reply.is_error();
        // Nearly all replies go straight to their callers.
        let is_plain = !is_error && first.skip == 0 && connection.held.is_empty();
        if is_plain && first.request != INTERNAL && !matches!(connection.purpose, Purpose::Node { .. }) {
            let request = first.request;
            connection.pop();
            return Processed::Reply(request);
        }
        let first = *first;
        if socket.queued.count < first.skip {
            socket.queued.push(&reply);
            if let Purpose::Node { .. } = connection.purpose {
                let reply = reply.to_value();
                self.pass_to_router(first.request, reply);
            }
            return Processed::Continue;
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
            (RequestKind::Ttl(read), Some(cache)) => cache.ttl_replied(read, socket.link, first.queued_at, &reply),
            (RequestKind::ServerId, _) => socket.server_id.replied(&reply),
            (RequestKind::PassStart(scan), _) => self.pass_started(index, scan),
            (RequestKind::Login, _) if reply.is_error() => {
                let error = String::from_utf8_lossy(error_text(&reply).unwrap_or_default()).into_owned();
                self.login_refused(index, &error);
            }
            (RequestKind::Survey, _) => self.survey_replied(index),
            (RequestKind::Ping, _) => {}
            _ => return false,
        }
        self.connections[index].pop();
        true
    }

    /// Handles the decoder's last reply, which is the final one of `first`.
    fn final_reply(&mut self, index: usize, first: PendingRequest, is_error: bool) -> Processed {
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

    /// Handles an error, the end of a transaction, or a reply that follows a rejected command of its pipeline.
    fn slow_path_reply(&mut self, index: usize, first: PendingRequest) -> Processed {
        let connection = &mut self.connections[index];
        let Some(reply) = connection.socket.decoder.last().next() else {
            return Processed::Continue;
        };
        let queued = &connection.socket.queued;
        let (outcome, redirect) = (queued.outcome(&reply, first.name), queued.redirect(&reply));
        let error = error_text(&reply).map(|text| String::from_utf8_lossy(text).into_owned());
        if let (Purpose::Session(state), Some(_)) = (&mut connection.purpose, &error) {
            state.has_error = true;
        }
        if let Outcome::NotAtomic(error) = outcome {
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
        let rejection = redirect.filter(|redirect| first.tries < self.max_tries(index, redirect));
        if first.pipeline().is_some() && self.hold_pipeline_reply(index, first, rejection.as_ref()) {
            return Processed::Continue;
        }
        let connection = &mut self.connections[index];
        let is_wanted = first.request != INTERNAL || first.kind == RequestKind::Resubscribe;
        if is_wanted && (rejection.is_some() || (first.request == INTERNAL && error.is_some())) {
            let bytes = connection.queue.bytes(&first).to_vec();
            connection.pop();
            if rejection.is_none() {
                self.resubscription_refused(index, &bytes, error.clone().unwrap_or_default());
            }
            let must_reconnect = rejection.as_ref().is_some_and(Redirect::is_replica_error);
            self.retry(index, [(first, bytes)].into(), must_reconnect, error);
            return Processed::Continue;
        }
        connection.pop();
        match outcome {
            Outcome::Aborted(reply) if first.request != INTERNAL => {
                self.outputs.push_back(Queued::reply(first.request, &reply));
                Processed::Continue
            }
            _ => deliver(&first),
        }
    }

    /// Handles `MOVED` and `ASK` on a cluster's connections that the router does not own. Returns whether it did.
    fn redirected(&mut self, index: usize, first: PendingRequest, redirect: &Redirect) -> bool {
        self.record_redirect(index, first.name, redirect);
        let connection = &mut self.connections[index];
        match (redirect.clone().seen_at(&connection.address), connection.purpose) {
            _ if self.cluster.is_none() => return false,
            (Redirect::Moved { slot, address }, Purpose::Subscriptions) => {
                let bytes = connection.queue.bytes(&first).to_vec();
                connection.pop();
                self.move_subscription(index, (slot, Some(address)), first, &bytes);
            }
            (Redirect::Moved { .. } | Redirect::Ask { .. }, Purpose::Session(_)) => {
                connection.pop();
                self.session_moved(index, &first);
            }
            _ => return false,
        }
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
            (_, Redirect::ReadOnly) if self.sentinels.is_some() => u32::MAX,
            // The host name may resolve to another server by now.
            (_, Redirect::ReadOnly) => 1,
            (_, Redirect::Loading | Redirect::MasterDown | Redirect::Unblocked) => u32::MAX,
            _ => 0,
        }
    }

    /// Retries rejected commands after a backoff, on a new socket if `must_reconnect`.
    pub(super) fn retry(
        &mut self,
        index: usize,
        commands: Vec<(PendingRequest, Vec<u8>)>,
        must_reconnect: bool,
        cause: Option<String>,
    ) {
        if must_reconnect {
            self.drain(index);
        }
        let (name, tries) = commands.first().map_or(("", 0), |(first, _)| (first.name, first.tries));
        let address = self.connections[index].address.clone();
        self.record_retry(&address, name, commands.len(), cause.as_deref());
        let due_at = self.now.saturating_add(self.backoff(tries));
        let index = if self.connections[index].is_retired {
            self.shared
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
