//! The state that the IO task shares with callers.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Waker;

use quorate::client::{Client, Error, Event, Stats};
use quorate::resp::Value;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use crate::large_values::Arguments;
use crate::subscribers::Subscribers;

pub(crate) type Reply = Result<Value, crate::Error>;
pub(crate) type Replies = Result<Vec<Value>, crate::Error>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Open,
    /// New calls are refused, and the waiting ones still get their replies.
    Draining,
    Closed,
}

pub(crate) struct State {
    pub(crate) client: Client,
    waiting: HashMap<u64, (oneshot::Sender<Reply>, Arguments), foldhash::fast::FixedState>,
    /// Pipelines by their first request ID. A pipeline's IDs are consecutive.
    pipelines: BTreeMap<u64, Pipeline>,
    pub(crate) subscribers: Subscribers,
    /// The senders of `MONITOR` lines, by session ID.
    pub(crate) monitors: BTreeMap<u64, mpsc::Sender<Vec<u8>>>,
    pub(crate) event_receivers: Vec<mpsc::Sender<Event>>,
    /// Dropped when the IO task has ended.
    pub(crate) drain_waiters: Vec<oneshot::Sender<()>>,
    /// Wakes the driver.
    pub(crate) driver: Option<Waker>,
    pub(crate) phase: Phase,
}

/// A pipeline whose replies are collected and returned together.
struct Pipeline {
    replies: Vec<Value>,
    remaining: usize,
    waiting: oneshot::Sender<Replies>,
}

pub(crate) struct Shared {
    state: Mutex<State>,
    pub(crate) start: Instant,
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Shared").finish_non_exhaustive()
    }
}

impl Shared {
    pub(crate) fn new(client: Client) -> Self {
        let state = State {
            client,
            waiting: HashMap::default(),
            pipelines: BTreeMap::new(),
            subscribers: Subscribers::default(),
            monitors: BTreeMap::new(),
            event_receivers: Vec::new(),
            drain_waiters: Vec::new(),
            driver: None,
            phase: Phase::Open,
        };
        Self {
            state: Mutex::new(state),
            start: Instant::now(),
        }
    }

    pub(crate) fn now(&self) -> u64 {
        u64::try_from(self.start.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, State> {
        // A poisoned lock is safe to use: the state is consistent wherever a panic can occur.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `update` with the state locked, then wakes the driver to process the client's outputs.
    pub(crate) fn locked<T>(&self, update: impl FnOnce(&mut State, u64) -> T) -> T {
        let now = self.now();
        let mut state = self.lock();
        let result = update(&mut state, now);
        let driver = state.driver.take();
        drop(state);
        if let Some(driver) = driver {
            driver.wake();
        }
        result
    }

    /// Submits a request. `submit` returns its ID, and the arguments that it has passed by reference.
    pub(crate) fn submit(
        &self,
        submit: impl FnOnce(&mut Client, u64) -> Result<(u64, Arguments), Error>,
    ) -> Result<(u64, oneshot::Receiver<Reply>), crate::Error> {
        self.locked(|state, now| {
            if state.phase != Phase::Open {
                return Err(crate::Error::Closed);
            }
            let (request, arguments) = submit(&mut state.client, now)?;
            let (sender, receiver) = oneshot::channel();
            state.waiting.insert(request, (sender, arguments));
            Ok((request, receiver))
        })
    }

    /// Submits a pipeline. Either all commands are accepted or none. Returns `None` if `commands` is empty.
    pub(crate) fn submit_all<A: AsRef<[u8]>>(
        &self,
        commands: &[Vec<A>],
    ) -> Result<Option<(u64, oneshot::Receiver<Replies>)>, crate::Error> {
        self.locked(|state, now| {
            if state.phase != Phase::Open {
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

    pub(crate) fn stats(&self) -> Stats {
        let state = self.lock();
        let mut stats = state.client.stats();
        if state.phase == Phase::Closed {
            (stats.connections, stats.in_flight, stats.in_flight_bytes) = (0, 0, 0);
        }
        stats
    }

    pub(crate) fn close(&self) {
        self.locked(|state, _| state.phase = Phase::Closed);
    }
}

impl State {
    /// Returns an argument that a waiting request has passed by reference.
    pub(crate) fn argument(&self, request: u64, index: usize) -> Option<Arc<[u8]>> {
        let (_, arguments) = self.waiting.get(&request)?;
        let position = arguments.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        Some(Arc::clone(&arguments[position].1))
    }

    pub(crate) fn monitor(&mut self, session: u64, limit: usize) -> mpsc::Receiver<Vec<u8>> {
        let (sender, lines) = mpsc::channel(limit.clamp(1, tokio::sync::Semaphore::MAX_PERMITS));
        self.monitors.insert(session, sender);
        lines
    }

    pub(crate) fn complete(&mut self, request: u64, reply: Reply, now: u64) {
        if let Some((waiting, _)) = self.waiting.remove(&request) {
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

    /// Returns whether every call has its outcome.
    pub(crate) fn is_idle(&self) -> bool {
        self.waiting.is_empty() && self.pipelines.is_empty()
    }

    /// Refuses new calls, and ends the waiting ones and all streams.
    pub(crate) fn shut_down(&mut self) {
        self.phase = Phase::Closed;
        self.waiting.clear();
        self.pipelines.clear();
        self.subscribers = Subscribers::default();
        self.monitors.clear();
        self.event_receivers.clear();
        self.drain_waiters.clear();
    }
}
