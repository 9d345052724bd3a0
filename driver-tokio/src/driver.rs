//! The task that performs all IO, and the state that it shares with callers.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use quorate::client::{Channels, Client, Error, Output};
use quorate::resp::Value;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, Sleep};

use crate::link::{Link, Tls};
use crate::messages::{Message, Messages, Missed};

pub(crate) type Reply = Result<Value, crate::Error>;
pub(crate) type Replies = Result<Vec<Value>, crate::Error>;

/// The size of the read buffer in bytes.
const READ_BUFFER_SIZE: usize = 8 << 10;

const MAX_SLEEP_MS: u64 = 24 * 3_600_000;

pub(crate) struct State {
    pub(crate) client: Client,
    waiting: HashMap<u64, oneshot::Sender<Reply>>,
    /// Pipelines by their first request ID. A pipeline's IDs are consecutive.
    pipelines: BTreeMap<u64, Pipeline>,
    listeners: BTreeMap<(Channels, Vec<u8>), Vec<Listener>>,
    /// The senders of `MONITOR` lines, by session ID.
    pub(crate) monitors: BTreeMap<u64, mpsc::Sender<Vec<u8>>>,
    /// The ID of the most recent listener.
    last_listener_id: u64,
    /// Wakes the driver.
    driver: Option<Waker>,
    is_closed: bool,
}

/// A pipeline whose replies are collected and returned together.
struct Pipeline {
    replies: Vec<Value>,
    remaining: usize,
    waiting: oneshot::Sender<Replies>,
}

struct Listener {
    id: u64,
    messages: mpsc::Sender<Message>,
    missed: Arc<Missed>,
}

pub(crate) struct Shared {
    state: Mutex<State>,
    start: Instant,
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Shared").finish_non_exhaustive()
    }
}

/// A subscription, and the request that confirms it.
pub(crate) struct PendingSubscription {
    pub(crate) messages: Messages,
    pub(crate) confirmation: (u64, oneshot::Receiver<Reply>),
}

impl Shared {
    pub(crate) fn new(client: Client) -> Self {
        let state = State {
            client,
            waiting: HashMap::new(),
            pipelines: BTreeMap::new(),
            listeners: BTreeMap::new(),
            monitors: BTreeMap::new(),
            last_listener_id: 0,
            driver: None,
            is_closed: false,
        };
        Self {
            state: Mutex::new(state),
            start: Instant::now(),
        }
    }

    fn now(&self) -> u64 {
        u64::try_from(self.start.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Runs `update` with the state locked, then wakes the driver to process the client's outputs.
    pub(crate) fn locked<T>(&self, update: impl FnOnce(&mut State, u64) -> T) -> T {
        let now = self.now();
        // A poisoned lock is safe to use: the state is consistent wherever a panic can occur.
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let result = update(&mut state, now);
        let driver = state.driver.take();
        drop(state);
        if let Some(driver) = driver {
            driver.wake();
        }
        result
    }

    pub(crate) fn submit(
        &self,
        submit: impl FnOnce(&mut Client, u64) -> Result<u64, Error>,
    ) -> Result<(u64, oneshot::Receiver<Reply>), crate::Error> {
        self.locked(|state, now| {
            if state.is_closed {
                return Err(crate::Error::Closed);
            }
            let request = submit(&mut state.client, now)?;
            Ok((request, state.wait(request)))
        })
    }

    /// Submits a pipeline. Either all commands are accepted or none. Returns `None` if `commands` is empty.
    pub(crate) fn submit_all<A: AsRef<[u8]>>(
        &self,
        commands: &[Vec<A>],
    ) -> Result<Option<(u64, oneshot::Receiver<Replies>)>, crate::Error> {
        self.locked(|state, now| {
            if state.is_closed {
                return Err(crate::Error::Closed);
            }
            let first = state.client.submit_all(commands, now)?.next();
            Ok(first.map(|first| {
                let (waiting, receiver) = oneshot::channel();
                let pipeline = Pipeline {
                    replies: vec![Value::Null; commands.len()],
                    remaining: commands.len(),
                    waiting,
                };
                state.pipelines.insert(first, pipeline);
                (first, receiver)
            }))
        })
    }

    pub(crate) fn cancel_all(&self, first: u64) {
        self.locked(|state, now| {
            if let Some(pipeline) = state.pipelines.remove(&first) {
                for request in first..first + pipeline.replies.len() as u64 {
                    // The request may have completed already.
                    _ = state.client.cancel(request, now);
                }
            }
        });
    }

    pub(crate) fn cancel(&self, request: u64) {
        self.locked(|state, now| {
            state.waiting.remove(&request);
            // The request may have completed already.
            _ = state.client.cancel(request, now);
        });
    }

    pub(crate) fn subscribe(
        self: &Arc<Self>,
        channels: Channels,
        name: &[u8],
        limit: usize,
    ) -> Result<PendingSubscription, crate::Error> {
        let (sender, messages) = mpsc::channel(limit.max(1));
        let missed = Arc::new(Missed::default());
        self.locked(|state, now| {
            if state.is_closed {
                return Err(crate::Error::Closed);
            }
            state.last_listener_id += 1;
            let id = state.last_listener_id;
            let listeners = state.listeners.entry((channels, name.to_vec())).or_default();
            listeners.push(Listener {
                id,
                messages: sender,
                missed: Arc::clone(&missed),
            });
            // Each listener gets its own confirmation, since an earlier one may be in flight, or have failed.
            let request = state.client.subscribe(channels, name, now);
            Ok(PendingSubscription {
                confirmation: (request, state.wait(request)),
                messages: Messages {
                    shared: Arc::clone(self),
                    channels,
                    name: name.to_vec(),
                    id,
                    messages,
                    missed,
                },
            })
        })
    }

    pub(crate) fn unsubscribe(&self, channels: Channels, name: &[u8], id: u64) {
        self.locked(|state, now| {
            let key = (channels, name.to_vec());
            let Some(listeners) = state.listeners.get_mut(&key) else {
                return;
            };
            listeners.retain(|listener| listener.id != id);
            if listeners.is_empty() && state.listeners.remove(&key).is_some() {
                state.client.unsubscribe(channels, name, now);
            }
        });
    }

    pub(crate) fn close(&self) {
        self.locked(|state, _| state.is_closed = true);
    }
}

impl State {
    fn wait(&mut self, request: u64) -> oneshot::Receiver<Reply> {
        let (sender, receiver) = oneshot::channel();
        self.waiting.insert(request, sender);
        receiver
    }

    pub(crate) fn monitor(&mut self, session: u64, limit: usize) -> mpsc::Receiver<Vec<u8>> {
        let (sender, lines) = mpsc::channel(limit.max(1));
        self.monitors.insert(session, sender);
        lines
    }

    fn complete(&mut self, request: u64, reply: Reply, now: u64) {
        if let Some(waiting) = self.waiting.remove(&request) {
            // The caller may have dropped its receiver.
            _ = waiting.send(reply);
            return;
        }
        let Some((&first, pipeline)) = self.pipelines.range_mut(..=request).next_back() else {
            return;
        };
        let Some(slot) = pipeline.replies.get_mut((request - first) as usize) else {
            return;
        };
        pipeline.remaining -= 1;
        let error = match reply {
            Ok(reply) => {
                *slot = reply;
                None
            }
            Err(error) => Some(error),
        };
        if (pipeline.remaining == 0 || error.is_some())
            && let Some(pipeline) = self.pipelines.remove(&first)
        {
            // The caller gets the error now, so the remaining commands must not run later.
            for request in (first..first + pipeline.replies.len() as u64).filter(|_| pipeline.remaining > 0) {
                _ = self.client.cancel(request, now);
            }
            _ = pipeline.waiting.send(error.map_or(Ok(pipeline.replies), Err));
        }
    }

    fn publish(&self, channels: Channels, name: &[u8], message: &Message) {
        for listener in self.listeners.get(&(channels, name.to_vec())).into_iter().flatten() {
            if listener.messages.try_send(message.clone()).is_err() {
                listener.missed.messages.fetch_add(1, Ordering::Relaxed);
            }
        }
    }
}

/// The IO task. It completes when the last client is dropped.
pub(crate) struct Driver {
    shared: Arc<Shared>,
    links: Vec<Link>,
    tls: Tls,
    buffer: Vec<u8>,
    timer: Pin<Box<Sleep>>,
}

impl Driver {
    pub(crate) fn new(shared: Arc<Shared>, tls: Tls) -> Self {
        Self {
            shared,
            links: Vec::new(),
            tls,
            buffer: vec![0; READ_BUFFER_SIZE],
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
                while let Poll::Ready(length) = link.poll_read(context, buffer) {
                    let length = length?;
                    has_input = true;
                    _ = state
                        .client
                        .received(link.id, buffer.get(..length).unwrap_or_default(), now);
                    // With TLS, a short read does not mean that the socket is drained.
                    if length < READ_BUFFER_SIZE && !link.is_encrypted() {
                        break;
                    }
                }
                if let Poll::Ready(flushed) = flushed {
                    flushed
                } else {
                    Ok(())
                }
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
        let connect_timeout_ms = state.client.connect_timeout_ms();
        loop {
            // Outputs borrow from the client, so they are copied before `state` is used again.
            let mut answered = None;
            let mut published = None;
            let Some(output) = state.client.poll() else { return };
            match output {
                Output::Connect { link, address, tls } => {
                    self.links
                        .push(Link::new(link, address, tls, self.tls.clone(), connect_timeout_ms));
                }
                Output::Send { link, bytes } => {
                    if let Some(link) = self.links.iter_mut().find(|known| known.id == link) {
                        link.outgoing.extend_from_slice(bytes);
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
                    let kind = match is_sharded {
                        true => Channels::Sharded,
                        false => Channels::Named,
                    };
                    published = Some((pattern.map(<[u8]>::to_vec), kind, message));
                }
                Output::Monitored { session, line } => {
                    if let Some(monitor) = state.monitors.get(&session) {
                        _ = monitor.try_send(line.to_vec());
                    }
                }
                Output::Ended { session } => _ = state.monitors.remove(&session),
                Output::Interrupted => {
                    for ((channels, name), listeners) in &state.listeners {
                        let error = state.client.subscription_error(*channels, name);
                        for listener in listeners {
                            listener.missed.interrupt(error.is_some());
                        }
                    }
                }
                // The client has already dropped its cached value.
                Output::Invalidated { .. } => {}
                _ => {}
            }
            if let Some((request, reply)) = answered {
                state.complete(request, reply, now);
            }
            match published {
                Some((Some(pattern), _, message)) => state.publish(Channels::Matching, &pattern, &message),
                Some((None, kind, message)) => state.publish(kind, &message.channel, &message),
                None => {}
            }
        }
    }
}

/// Ends all waiting calls: when the last client is dropped, and also when the runtime shuts down before that.
impl Drop for Driver {
    fn drop(&mut self) {
        self.shared.locked(|state, _| {
            state.is_closed = true;
            state.waiting.clear();
            state.pipelines.clear();
            state.listeners.clear();
            state.monitors.clear();
        });
    }
}

impl Future for Driver {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let shared = Arc::clone(&self.shared);
        let mut state = shared.state.lock().unwrap_or_else(PoisonError::into_inner);
        if state.is_closed {
            return Poll::Ready(());
        }
        let mut now;
        let mut has_ticked = false;
        let next = loop {
            now = shared.now();
            self.drain(&mut state, now);
            // New input may produce output, which is written immediately.
            if self.poll_links(&mut state, now, context) {
                continue;
            }
            let next = state.client.next_tick_ms();
            if has_ticked || next.is_none_or(|at| at > now) {
                break next;
            }
            state.client.tick(now);
            has_ticked = true;
        };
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
        Poll::Pending
    }
}
