//! Hands the outputs to the driver.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::Client;
use super::replies::Processed;
use crate::client::cluster::state::caller_request;
use crate::client::connections::command_queue::INTERNAL;
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::connections::endpoint::{ConnectOptions, Endpoint};
use crate::client::connections::pending_outputs::{Queued, UNBOUNDED, encoded};
use crate::client::connections::pubsub;
use crate::client::context::context;
use crate::client::reports::events::Event;
use crate::client::reports::output::Output;
use crate::client::requests::large_values::LARGE_VALUE;
use crate::client::requests::nodes::list_nodes;
use crate::client::sessions::transactions::Absorbed;
use crate::cluster::Address;
use crate::resp::{Decoder, View};

/// The data that the last output borrows.
#[derive(Clone, Debug)]
pub(super) struct OutputBuffers {
    pub(super) endpoint: Endpoint,
    event: Option<Box<Event>>,
    decoder: Decoder,
    bytes: Vec<u8>,
}

impl OutputBuffers {
    pub(super) fn new(address: Address) -> Self {
        Self {
            endpoint: Endpoint {
                address,
                tls: false,
                options: ConnectOptions::default(),
            },
            event: None,
            decoder: Decoder::new(UNBOUNDED),
            bytes: Vec::new(),
        }
    }

    pub(super) fn decode(&mut self, reply: &[u8]) -> Option<View<'_>> {
        self.decoder.reset();
        self.decoder.feed(reply);
        self.decoder.poll().ok()?
    }
}

impl Client {
    /// Returns the next output, or `None` if there is none. Call this after every input, until it returns `None`.
    pub fn poll(&mut self) -> Option<Output<'_>> {
        loop {
            if let Some(queued) = self.outbox.pop() {
                if matches!(&queued, Queued::Reply(request, reply) if self.resend_script(*request, reply))
                    || self.ends_repeated_release(&queued)
                    || self.ends_lookup(&queued)
                {
                    continue;
                }
                match self.transactions.absorb(queued) {
                    Absorbed::Output(queued) => return self.borrow_as_output(queued),
                    Absorbed::Problem { session, exec } => {
                        self.sessions.interrupt_before(&mut context!(self), session, exec);
                    }
                    Absorbed::Nothing => {}
                }
                continue;
            }
            let Some(index) = self.connections.first_scheduled() else {
                if self.is_tick_deferred {
                    self.tick(self.now);
                // This comes last, so that a caller can cancel a whole pipeline without starting its next command.
                } else if !self.resume() {
                    return None;
                }
                continue;
            };
            match self.process(index) {
                Processed::Reply(request) if self.may_replace_reply(request) => {
                    let connection = &self.connections[index];
                    if let Some((_, server)) = self.requests.node_lists.get_mut(&request) {
                        server.clone_from(&connection.address);
                    }
                    self.scans.answered(request, connection);
                    let reply = connection.socket.decoder.last().next()?;
                    self.outbox.push(Queued::Reply(request, reply.raw().to_vec()));
                }
                Processed::Reply(request) => {
                    let socket = &self.connections[index].socket;
                    let reply = socket.decoder.last().next()?;
                    if let Some(cache) = &mut self.cache {
                        match socket.link {
                            Some(link) if socket.handshake.is_tracking && !reply.is_error() => {
                                cache.replied(request, link, &reply);
                            }
                            _ => cache.cancel(request),
                        }
                    }
                    self.requests.references.remove(request);
                    self.outbox.effects.end(request);
                    self.outbox.counters.replies += 1;
                    return Some(Output::Done { request, reply });
                }
                Processed::Monitored(session) => {
                    let reply = self.connections[index].socket.decoder.last().next()?;
                    let line = reply.as_bytes().unwrap_or_default();
                    return Some(Output::Monitored { session, line });
                }
                Processed::Message => {
                    let reply = self.connections[index].socket.decoder.last().next()?;
                    return pubsub::message(&reply);
                }
                Processed::Send(range) => {
                    let connection = &self.connections[index];
                    let (link, bytes) = (connection.socket.link?, connection.queue.slice(range));
                    return Some(Output::Send { link, bytes });
                }
                Processed::SendHandshake => {
                    let socket = &mut self.connections[index].socket;
                    self.buffers.bytes = core::mem::take(&mut socket.handshake.output);
                    let (link, bytes) = (socket.link?, &self.buffers.bytes);
                    return Some(Output::Send { link, bytes });
                }
                Processed::Continue => {}
                Processed::Idle => {
                    self.connections.unschedule_first();
                    self.open(index);
                }
            }
        }
    }

    /// Lets requests go on that have waited for others. Returns whether there is more to poll.
    fn resume(&mut self) -> bool {
        if !self.requests.lookups.wanted.is_empty() {
            self.send_lookups();
        }
        let has_resumed = self.resume_broadcast() || self.resume_pipeline();
        if !self.outages.is_empty() {
            self.fail_unreachable();
        }
        self.poll_router();
        self.subscriptions.advance(&mut context!(self));
        self.free_reserved();
        while let Some((index, admission)) = self.connections.next_admitted(&self.config, self.now) {
            self.admitted(index, admission);
        }
        self.resume_backlog() || has_resumed || !self.outbox.is_empty() || self.connections.first_scheduled().is_some()
    }

    /// Returns whether a request's caller may get something other than the server's reply.
    fn may_replace_reply(&self, request: u64) -> bool {
        self.scans.contains(request) || self.transactions.contains(request) || self.requests.may_replace_reply(request)
    }

    fn borrow_as_output(&mut self, queued: Queued) -> Option<Output<'_>> {
        Some(match queued {
            Queued::Connect(link, endpoint) => {
                self.buffers.endpoint = *endpoint;
                let (address, tls) = (&self.buffers.endpoint.address, self.buffers.endpoint.tls);
                Output::Connect { link, address, tls }
            }
            Queued::Reply(request, reply) => {
                let reply = self.buffers.decode(&reply)?;
                let mut changed = match self.requests.node_lists.remove(&request) {
                    Some(list) => Some(list_nodes(&reply, list, self.cluster.is_some())),
                    None => self.scans.finish(request, &reply),
                };
                if let Some(prefix) = self.requests.prefix.as_mut().filter(|it| it.changes_reply(request)) {
                    prefix.finish(request, changed.get_or_insert_with(|| reply.to_value()));
                }
                self.outbox.counters.replies += 1;
                if let Some(changed) = changed {
                    self.buffers.decode(&encoded(&changed));
                }
                let reply = self.buffers.decoder.last().next()?;
                self.requests.references.remove(request);
                self.outbox.effects.end(request);
                if let Some(cache) = &mut self.cache {
                    cache.cancel(request);
                }
                Output::Done { request, reply }
            }
            Queued::Send(link, bytes) => {
                self.buffers.bytes = bytes;
                let bytes = &self.buffers.bytes;
                Output::Send { link, bytes }
            }
            Queued::SendArgument(link, request, index) => Output::SendArgument { link, request, index },
            Queued::Close(link) => Output::Close { link },
            Queued::Failed(request, error) => {
                self.forget(request);
                self.outbox.counters.failures += 1;
                Output::Failed { request, error }
            }
            Queued::Event(event) => Output::Event(self.buffers.event.insert(event)),
            Queued::CredentialsNeeded => Output::CredentialsNeeded,
            Queued::Interrupted => Output::Interrupted,
            Queued::Ended(session) => Output::Ended { session },
            Queued::Invalidated(key) => {
                let has_key = key.is_some();
                self.buffers.bytes = key.unwrap_or_default();
                let key = &*self.buffers.bytes;
                let key = has_key.then(|| self.requests.prefix.as_ref().map_or(key, |prefix| prefix.strip(key)));
                Output::Invalidated { key }
            }
        })
    }

    /// Repeats a lock's release that has got no answer. Returns whether the output is for no caller.
    fn ends_repeated_release(&mut self, output: &Queued) -> bool {
        let (Queued::Reply(request, _) | Queued::Failed(request, _)) = output else {
            return false;
        };
        let Some(release) = self.requests.releases.remove(*request) else {
            return false;
        };
        // After any other failure, the next attempt would fail at once too.
        if !self.is_closing
            && matches!(output, Queued::Failed(_, error) if matches!(error.code(), "timed_out" | "unknown_outcome"))
        {
            self.repeat_release(&release.argv);
        }
        release.is_repeated
    }

    /// Drops the state that is kept for the reply to a request that ends without one.
    pub(super) fn forget(&mut self, request: u64) {
        self.sessions.abandon_broadcast(&mut context!(self), request);
        self.requests.forget(request);
        self.outbox.effects.end(request);
        self.scans.forget(request);
        if let Some(cache) = &mut self.cache {
            cache.cancel(request);
        }
    }

    /// Returns the length and the received start of the string that a connection is receiving as a reply, if at least
    /// [`LARGE_VALUE`] bytes of it are missing. Call this after [`poll`](Self::poll) has returned `None`.
    ///
    /// The driver may then read the rest into its own memory, and call [`string_received`](Self::string_received).
    /// Meanwhile it reports progress by passing no bytes to [`received`](Self::received).
    pub fn partial_string(&self, link: u64) -> Option<(usize, &[u8])> {
        let connection = &self.connections[self.connections.index_of(link).ok()?];
        let decoder = &connection.socket.decoder;
        if decoder.needed() < LARGE_VALUE || self.direct_recipient(connection).is_none() {
            return None;
        }
        decoder.waiting_string()
    }

    /// Call this when the driver has read the rest of a [partial string](Self::partial_string), with the two bytes that
    /// follow it. Returns the request that the string answers, which gets no [`Done`](crate::client::Output::Done).
    /// `now` is in milliseconds.
    ///
    /// Returns `None` if the client needs the string after all, as when the request has timed out. Then pass everything
    /// that was held back to [`received`](Self::received), including `terminator`.
    pub fn string_received(&mut self, link: u64, terminator: [u8; 2], now: u64) -> Option<u64> {
        self.now = now;
        self.partial_string(link)?;
        if terminator != *b"\r\n" {
            return None;
        }
        let index = self.connections.index_of(link).ok()?;
        let request = self.direct_recipient(&self.connections[index])?;
        self.record_write(index);
        let connection = &mut self.connections[index];
        if let (Purpose::Node { .. }, Some(cluster)) = (connection.purpose, &mut self.cluster) {
            cluster.answered(connection.queue.first()?.request, now)?;
        }
        let decoder = &mut connection.socket.decoder;
        decoder.skip_to(decoder.offset() + (decoder.buffered() + decoder.needed()) as u64);
        connection.last_activity = now;
        connection.last_received = now;
        connection.pop();
        self.requests.references.remove(request);
        self.outbox.effects.end(request);
        self.outbox.counters.replies += 1;
        self.connections.schedule(index);
        Some(request)
    }

    /// Returns the request that gets a connection's next reply, if nothing in the client has to read that reply.
    fn direct_recipient(&self, connection: &Connection) -> Option<u64> {
        let queue = &connection.queue;
        let first = queue.first().filter(|first| queue.is_sent(first) && first.skip == 0)?;
        let is_direct = match (connection.purpose, &self.cluster) {
            (Purpose::Node { .. }, Some(cluster)) => {
                cluster.pipelines.is_in_order()
                    && !cluster.routed.router().is_split(first.request)
                    && self.scans.is_empty()
            }
            (Purpose::Shared | Purpose::Reader | Purpose::Dedicated | Purpose::Session(_) | Purpose::Direct, _) => true,
            _ => false,
        };
        let request = caller_request(self.cluster.as_ref(), connection, first).request;
        let is_direct = is_direct && connection.is_established() && connection.held.is_empty() && self.cache.is_none();
        (is_direct && request != INTERNAL && !self.may_replace_reply(request)).then_some(request)
    }
}
