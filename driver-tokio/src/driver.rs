//! The task that performs all IO.

use std::future::Future;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use quorate::client::{Channels, Event, Level, Output};
use tokio::task::{JoinSet, yield_now};
use tokio::time::Sleep;

use crate::credentials::Provider;
use crate::events::{trace, traced_level};
use crate::large_values::LargeReply;
use crate::link::{Link, Target, Tls};
use crate::messages::Message;
use crate::shared::{Phase, Shared, State};

/// The size of the read buffer in bytes.
const READ_BUFFER_SIZE: usize = 32 << 10;

const MAX_SLEEP_MS: u64 = 24 * 3_600_000;

/// After this time, connections are read before they are written. The runtime may have been blocked while a server
/// closed one, and a write to it would have an unknown outcome.
const MAX_UNREAD_MS: u64 = 100;

/// The IO task. It completes when the client is closed, or its last clone is dropped.
pub(crate) struct Driver {
    shared: Arc<Shared>,
    links: Vec<Link>,
    tls: Tls,
    sentinel_tls: Tls,
    provider: Option<Provider>,
    provider_calls: JoinSet<()>,
    /// The events for `tracing`. A subscriber may call the client, so they wait until the state is unlocked.
    events: Vec<Event>,
    buffer: Vec<u8>,
    timer: Pin<Box<Sleep>>,
    /// When it last read its connections, or `None` while it lets the runtime poll them first.
    read_at: Option<u64>,
}

impl Driver {
    pub(crate) fn new(shared: Arc<Shared>, tls: Tls, sentinel_tls: Tls, provider: Option<Provider>) -> Self {
        Self {
            shared,
            links: Vec::new(),
            tls,
            sentinel_tls,
            provider,
            provider_calls: JoinSet::new(),
            events: Vec::new(),
            buffer: Vec::with_capacity(READ_BUFFER_SIZE),
            read_at: Some(0),
            timer: Box::pin(tokio::time::sleep(Duration::ZERO)),
        }
    }

    /// Polls each connection for connect, write and read progress. Returns whether the client received any input.
    fn poll_links(&mut self, state: &mut State, now: u64, context: &mut Context<'_>) -> bool {
        let mut has_input = false;
        let buffer = &mut self.buffer;
        self.links.retain_mut(|link| {
            let mut poll_link = || -> std::io::Result<()> {
                if let Poll::Ready(opened) = link.poll_open(context) {
                    opened?;
                    has_input = true;
                    // The client may have abandoned the connection meanwhile; it then rejects the input.
                    _ = state.client.connected(link.id, now);
                }
                // A server may reply and close before it has read everything, so a failed write is reported after the
                // reads.
                let flushed = link.poll_flush(context);
                if poll_receive(link, state, buffer, now, context)?.is_ready() {
                    has_input = true;
                } else if let Poll::Ready(flushed) = flushed {
                    flushed?;
                }
                Ok(())
            };
            let Err(error) = poll_link() else { return true };
            has_input = true;
            _ = state.client.closed_with_cause(link.id, &error.to_string(), now);
            false
        });
        has_input
    }

    /// Processes all outputs of the client.
    fn drain(&mut self, state: &mut State, now: u64) {
        loop {
            // Outputs borrow from the client, so they are copied before `state` is used again.
            let mut answered = None;
            let mut published = None;
            let Some(output) = state.client.poll() else { return };
            match output {
                Output::Connect { link, address, tls } => {
                    let (address, options) = (address.clone(), state.client.connect_options().clone());
                    let settings = if options.is_sentinel {
                        &self.sentinel_tls
                    } else {
                        &self.tls
                    };
                    let target = Target {
                        address,
                        options,
                        tls: tls.then(|| settings.clone()),
                        timeout_ms: state.client.connect_timeout_ms(),
                    };
                    self.links.push(Link::new(link, target));
                }
                Output::Send { link, bytes } => {
                    if let Some(link) = self.links.iter_mut().find(|known| known.id == link) {
                        link.outgoing.push(bytes);
                    }
                }
                Output::SendArgument { link, request, index } => {
                    let link = self.links.iter_mut().find(|known| known.id == link);
                    if let Some((link, argument)) = link.zip(state.argument(request, index)) {
                        link.outgoing.push_argument(argument);
                    }
                }
                Output::Close { link } => self.links.retain(|known| known.id != link),
                Output::Done { request, reply } => answered = Some((request, Ok(reply.to_value()))),
                Output::Failed { request, error } => answered = Some((request, Err(crate::Error::from_client(error)))),
                Output::Message {
                    channel,
                    pattern,
                    payload,
                    is_sharded,
                } => {
                    let message = Message {
                        channel: channel.to_vec(),
                        payload: payload.to_vec(),
                    };
                    let topic = match pattern {
                        Some(pattern) => (Channels::Matching, pattern.to_vec()),
                        None if is_sharded => (Channels::Sharded, channel.to_vec()),
                        None => (Channels::Named, channel.to_vec()),
                    };
                    published = Some((topic, message));
                }
                Output::Monitored { session, line } => {
                    if let Some(monitor) = state.monitors.get(&session) {
                        let is_dropped = monitor.try_send(line.to_vec()).is_err();
                        state.client.messages_dropped(is_dropped.into(), now);
                    }
                }
                Output::Ended { session } => _ = state.monitors.remove(&session),
                Output::Interrupted => state.subscribers.interrupt(&state.client),
                Output::Event(event) => {
                    for receiver in &state.event_receivers {
                        _ = receiver.try_send(event.clone());
                    }
                    self.events.push(event.clone());
                }
                Output::CredentialsNeeded => self.ask_provider(),
                // The client has already dropped its cached value.
                Output::Invalidated { .. } => {}
                _ => {}
            }
            if let Some((request, reply)) = answered {
                state.complete(request, reply, now);
            }
            if let Some((topic, message)) = published {
                state
                    .client
                    .messages_dropped(state.subscribers.deliver(&topic, &message), now);
            }
        }
    }

    fn ask_provider(&mut self) {
        while self.provider_calls.try_join_next().is_some() {}
        if let Some(provider) = self.provider.clone() {
            self.provider_calls.spawn(provider.ask(Arc::clone(&self.shared)));
        }
    }
}

/// Reads once from a connection, and passes the bytes on. Call this only after the client's outputs have been processed.
fn poll_receive(
    link: &mut Link,
    state: &mut State,
    buffer: &mut Vec<u8>,
    now: u64,
    context: &mut Context<'_>,
) -> Poll<std::io::Result<()>> {
    let large = link.large_reply.take();
    let Some(mut large) = large.or_else(|| LargeReply::begin(&state.client, link.id)) else {
        buffer.clear();
        ready!(link.poll_read(context, buffer, READ_BUFFER_SIZE))?;
        _ = state.client.received(link.id, buffer, now);
        return Poll::Ready(Ok(()));
    };
    let mut result = Poll::Pending;
    while let missing @ 1.. = large.missing() {
        if link.poll_read(context, &mut large.bytes, missing)?.is_pending() {
            link.large_reply = Some(large);
            return result;
        }
        if result.is_pending() {
            _ = state.client.received(link.id, &[], now);
            result = Poll::Ready(Ok(()));
        }
    }
    large.finish(state, link.id, now);
    result
}

/// Ends all waiting calls: when the last client is dropped, and also when the runtime shuts down before that.
impl Drop for Driver {
    fn drop(&mut self) {
        self.links.clear();
        self.shared.lock().shut_down();
    }
}

impl Future for Driver {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let shared = Arc::clone(&self.shared);
        let traced_level = traced_level();
        let mut state = shared.lock();
        if state.phase == Phase::Closed {
            return Poll::Ready(());
        }
        state.event_receivers.retain(|receiver| !receiver.is_closed());
        let level = if state.event_receivers.is_empty() {
            traced_level
        } else {
            Some(Level::Debug)
        };
        state.client.set_event_level(level);
        let mut now = shared.now();
        match self.read_at.take() {
            Some(at) if now - at > MAX_UNREAD_MS && pin!(yield_now()).poll(context).is_pending() => {
                return Poll::Pending;
            }
            Some(_) => {}
            None => _ = self.poll_links(&mut state, now, context),
        }
        let mut has_ticked = false;
        let next = loop {
            self.drain(&mut state, now);
            // New input may produce output, which is written immediately.
            if self.poll_links(&mut state, now, context) {
                now = shared.now();
                continue;
            }
            let next = state.client.next_tick_ms();
            if has_ticked || next.is_none_or(|at| at > now) {
                break next;
            }
            state.client.tick(now);
            has_ticked = true;
        };
        self.read_at = Some(now);
        if let Some(at) = next {
            // A far deadline would overflow `Instant`. An early wakeup sets the timer again.
            let at = shared.start + Duration::from_millis(at.min(now + MAX_SLEEP_MS));
            // An early wakeup is harmless, and cheaper than resetting the timer on every poll.
            if at < self.timer.deadline() || self.timer.is_elapsed() {
                self.timer.as_mut().reset(at);
            }
            if self.timer.as_mut().poll(context).is_ready() {
                // The deadline passed after the clock was last read.
                context.waker().wake_by_ref();
            }
        }
        state.driver = Some(context.waker().clone());
        let is_drained = state.phase == Phase::Draining && state.is_idle();
        drop(state);
        self.events.drain(..).for_each(|event| trace(&event));
        if is_drained { Poll::Ready(()) } else { Poll::Pending }
    }
}
