//! Drives an `HttpClient`. Whoever gives it an input also carries out its outputs.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant, SystemTime};

use quorate::revision::Namespace;
use quorate::revision::client::{Client, IdError, Output as Event};
use quorate::revision::cluster::{self, ClusterClient, Error, OperationId, Outcome};
use quorate::revision::gateway::HttpClient;
use quorate_http2::client::{Output, Pools};
use tokio::runtime::Handle;
use tokio::sync::{broadcast, mpsc, oneshot, watch};
use tokio::task::AbortHandle;

use super::listeners::{self, MAX_UNREAD};
use super::socket::{self, Socket};
#[cfg(feature = "opentelemetry")]
use super::spans::Span;
use crate::link::Tls;

/// A smaller gain of the wall clock is drift.
const MIN_SUSPENSION: Duration = Duration::from_secs(1);

/// The state that a client's handles and tasks share.
pub(super) struct Driver {
    state: Mutex<State>,
    runtime: Handle,
    pub(super) events: broadcast::Sender<cluster::Event>,
    #[cfg(feature = "opentelemetry")]
    pub(super) observer: std::sync::OnceLock<crate::telemetry::Observer>,
}

struct State {
    http: HttpClient,
    clock: Clock,
    pools: Pools,
    /// `None` once the runtime has shut down.
    tls: Option<Tls>,
    links: HashMap<u64, Link>,
    /// Keeps the driver alive while leases are revoked, although all handles may be gone.
    busy: Option<Arc<Driver>>,
    pending: HashMap<OperationId, oneshot::Sender<Result<Outcome, Error>>>,
    /// Dropping a sender wakes the tasks that wait for that recipe, or for the client to close.
    waiters: HashMap<OperationId, watch::Sender<()>>,
    closing: Option<watch::Sender<()>>,
    timer: Option<(u64, AbortHandle)>,
}

/// A connection's task, which ends when this is dropped.
struct Link {
    unsent: mpsc::UnboundedSender<Vec<u8>>,
    task: AbortHandle,
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Closes the client when its runtime shuts down and drops its tasks. Otherwise calls from other runtimes would hang.
struct ShutdownGuard(Weak<Driver>);

impl Drop for ShutdownGuard {
    fn drop(&mut self) {
        let Some(driver) = self.0.upgrade() else { return };
        driver.with_state(|state, now| {
            state.tls = None;
            state.http.client_mut().close(now);
        });
        // No lease can be revoked any more, so nothing waits for that.
        driver.with_state(|state, _| {
            state.pending.clear();
            state.closing = None;
        });
    }
}

/// A monotonic clock that includes the time for which this machine was suspended, because leases run out meanwhile.
struct Clock {
    elapsed: Duration,
    last: (Instant, SystemTime),
}

impl Clock {
    fn now_ms(&mut self) -> u64 {
        let now = (Instant::now(), SystemTime::now());
        let (monotonic, wall) = (
            now.0 - self.last.0,
            now.1.duration_since(self.last.1).unwrap_or_default(),
        );
        self.elapsed += if wall > monotonic + MIN_SUSPENSION {
            wall
        } else {
            monotonic
        };
        self.last = now;
        self.elapsed.as_millis() as u64
    }
}

impl Driver {
    pub(super) fn new(http: HttpClient, pools: Pools, tls: Tls) -> Arc<Self> {
        let (closing, mut closed) = watch::channel(());
        let state = State {
            http,
            clock: Clock {
                elapsed: Duration::ZERO,
                last: (Instant::now(), SystemTime::now()),
            },
            pools,
            tls: Some(tls),
            links: HashMap::new(),
            busy: None,
            pending: HashMap::new(),
            waiters: HashMap::new(),
            closing: Some(closing),
            timer: None,
        };
        let driver = Arc::new(Self {
            state: Mutex::new(state),
            runtime: Handle::current(),
            events: broadcast::Sender::new(MAX_UNREAD),
            #[cfg(feature = "opentelemetry")]
            observer: std::sync::OnceLock::new(),
        });
        let guard = ShutdownGuard(Arc::downgrade(&driver));
        driver.runtime.spawn(async move {
            let _guard = guard;
            let _ = closed.changed().await;
        });
        driver
    }

    /// Calls `input` with the machine and the time.
    pub(super) fn input<R>(self: &Arc<Self>, input: impl FnOnce(&mut ClusterClient, u64) -> R) -> R {
        self.with_state(|state, now| input(state.http.client_mut(), now))
    }

    /// Starts a call with `start`, which returns its ID, and returns its result. Dropping the future cancels it.
    pub(super) async fn call(
        self: &Arc<Self>,
        start: impl FnOnce(&mut ClusterClient, u64) -> OperationId,
    ) -> Result<Outcome, Error> {
        let (sender, receiver) = oneshot::channel();
        let (id, name) = self.with_state(|state, now| {
            let id = start(state.http.client_mut(), now);
            state.pending.insert(id, sender);
            (id, self.span_name(state.http.client_mut(), id))
        });
        let _cancel = Operation {
            driver: Arc::clone(self),
            id,
        };
        self.traced(id, name, async { receiver.await.unwrap_or(Err(Error::Closed)) })
            .await
    }

    /// Returns the statistics, without running the client.
    pub(super) fn stats(&self) -> cluster::Stats {
        self.state
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .http
            .client()
            .stats()
    }

    #[cfg(feature = "opentelemetry")]
    pub(super) fn endpoint(&self, member: u32) -> cluster::Endpoint {
        let state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        state.pools.endpoint(member).clone()
    }

    /// Starts closing the client. The returned future completes when it is closed.
    pub(super) fn close(self: &Arc<Self>) -> impl Future<Output = ()> + use<> {
        let closing = self.with_state(|state, now| {
            state.http.client_mut().close(now);
            state.closing.as_ref().map(watch::Sender::subscribe)
        });
        async move {
            if let Some(mut closing) = closing {
                let _ = closing.changed().await;
            }
        }
    }

    /// Returns the name for an operation's span, if the client has telemetry.
    #[cfg_attr(
        not(feature = "opentelemetry"),
        expect(unused_variables, clippy::unused_self, reason = "it has none")
    )]
    fn span_name(&self, client: &mut ClusterClient, id: OperationId) -> Option<&'static str> {
        cfg_select! {
            feature = "opentelemetry" => self.observer.get().and_then(|_| client.start_span(id)),
            _ => None,
        }
    }

    /// Awaits an operation's result, within a span if it has a name for one.
    #[cfg_attr(
        not(feature = "opentelemetry"),
        expect(unused_variables, reason = "there are no spans")
    )]
    async fn traced<R>(
        self: &Arc<Self>,
        id: OperationId,
        name: Option<&str>,
        result: impl Future<Output = Result<R, Error>>,
    ) -> Result<R, Error> {
        #[cfg(feature = "opentelemetry")]
        if let Some((observer, name)) = self.observer.get().zip(name) {
            let mut span = Span::start(self, observer, id, name);
            let result = result.await;
            span.record(result.as_ref().err());
            return result;
        }
        result.await
    }

    fn with_state<R>(self: &Arc<Self>, input: impl FnOnce(&mut State, u64) -> R) -> R {
        let mut guard = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let state = &mut *guard;
        let now = state.clock.now_ms();
        let result = input(state, now);
        while let Some(output) = state.pools.poll(&mut state.http) {
            self.carry_out(state, output);
        }
        let is_busy = state.tls.is_some() && state.http.client().next_tick_ms().is_some();
        state.busy = is_busy.then(|| Arc::clone(self));
        self.set_timer(state, now);
        let events = Vec::from_iter(std::iter::from_fn(|| state.http.client_mut().take_event()));
        // A subscriber may call the client.
        drop(guard);
        for event in events {
            listeners::trace(&event);
            // It fails only if no stream is open.
            let _ = self.events.send(event);
        }
        result
    }

    fn carry_out(self: &Arc<Self>, state: &mut State, output: Output) {
        match output {
            Output::Connect {
                link,
                member,
                first_address,
                is_http2,
            } => {
                let Some(tls) = state.tls.clone() else { return };
                let opening = socket::open(state.pools.endpoint(member).clone(), first_address, is_http2, tls);
                let (unsent, queue) = mpsc::unbounded_channel();
                let task = self
                    .runtime
                    .spawn(run_link(link, opening, queue, Arc::downgrade(self)))
                    .abort_handle();
                state.links.insert(link, Link { unsent, task });
            }
            Output::Send(link, bytes) => _ = state.links.get(&link).map(|link| link.unsent.send(bytes)),
            Output::Close(link) => _ = state.links.remove(&link),
            Output::Done(id, result) => _ = state.pending.remove(&id).map(|sender| sender.send(result)),
            Output::Ready(id) => _ = state.waiters.remove(&id),
            Output::Closed => (state.links, state.closing) = Default::default(),
        }
    }

    /// An early tick is harmless, and cheaper than a new timer for each request.
    fn set_timer(self: &Arc<Self>, state: &mut State, now: u64) {
        let Some(at) = state.pools.next_tick_ms(&state.http) else {
            return;
        };
        if state.timer.as_ref().is_some_and(|(earlier, _)| *earlier <= at) {
            return;
        }
        let driver = Arc::downgrade(self);
        let timer = self.runtime.spawn(async move {
            tokio::time::sleep(Duration::from_millis(at.saturating_sub(now))).await;
            let Some(driver) = driver.upgrade() else { return };
            driver.with_state(|state, now| {
                state.timer = None;
                state.http.client_mut().tick(now);
            });
        });
        if let Some((_, later)) = state.timer.replace((at, timer.abort_handle())) {
            later.abort();
        }
    }
}

#[cfg(feature = "opentelemetry")]
impl Drop for Driver {
    fn drop(&mut self) {
        if let Some(observer) = self.observer.get() {
            observer.retire(self.stats().fields());
        }
    }
}

async fn run_link(
    link: u64,
    opening: impl Future<Output = std::io::Result<Box<dyn Socket>>>,
    unsent: mpsc::UnboundedReceiver<Vec<u8>>,
    driver: Weak<Driver>,
) {
    let report = |input: &dyn Fn(&mut State, u64)| _ = driver.upgrade().map(|driver| driver.with_state(input));
    let (error, was_connected) = match opening.await {
        Ok(socket) => {
            report(&|state, now| state.pools.connected(link, &mut state.http, now));
            let received = |bytes: &[u8]| report(&|state, now| state.pools.received(link, bytes, &mut state.http, now));
            (socket::serve(socket, unsent, received).await, true)
        }
        Err(error) => (error, false),
    };
    let name = socket::error_name(&error, was_connected);
    report(&|state, now| {
        state.links.remove(&link);
        state
            .pools
            .failed(link, &name, &error.to_string(), &mut state.http, now);
    });
}

/// A call or a running recipe. Dropping it cancels it.
pub(super) struct Operation {
    driver: Arc<Driver>,
    id: OperationId,
}

impl Operation {
    pub(super) fn start(driver: &Arc<Driver>, recipe: Client, namespace: &Namespace) -> Result<Self, Error> {
        Ok(Self {
            id: driver.input(|client, now| client.start(recipe, namespace, now))?,
            driver: Arc::clone(driver),
        })
    }

    pub(super) fn limit_wait(&self, wait: Duration) -> Result<(), Error> {
        let wait_ms = wait.as_millis().try_into().unwrap_or(u64::MAX);
        self.driver.input(|client, _| client.limit_wait(self.id, wait_ms))
    }

    pub(super) fn is_live(&self) -> bool {
        self.driver.input(|client, now| client.is_live(self.id, now))
    }

    pub(super) fn is_held(&self) -> bool {
        self.driver.input(|client, now| client.is_held(self.id, now))
    }

    /// Calls `change` with the recipe and the time.
    pub(super) fn update<R>(&self, change: impl FnOnce(&mut Client, u64) -> R) -> Result<R, Error> {
        self.driver
            .input(|client, now| client.update(self.id, now, |recipe| change(recipe, now)))
    }

    /// Returns the result of `select` for the first event that it accepts.
    pub(super) async fn next<R>(&self, mut select: impl FnMut(Event) -> Option<R>) -> Result<R, Error> {
        let check = |client: &mut ClusterClient, now| loop {
            match client.next_event(self.id, now).transpose()?.map(&mut select) {
                Ok(None) => {}
                selected => return selected.transpose(),
            }
        };
        self.wait(check).await
    }

    /// Like [`next`](Self::next), within a span.
    pub(super) async fn acquire<R>(&self, select: impl FnMut(Event) -> Option<R>) -> Result<R, Error> {
        self.traced(self.next(select)).await
    }

    /// Awaits work with this recipe, within a span if the client has telemetry.
    pub(super) async fn traced<R>(&self, work: impl Future<Output = Result<R, Error>>) -> Result<R, Error> {
        let name = self.driver.input(|client, _| self.driver.span_name(client, self.id));
        self.driver.traced(self.id, name, work).await
    }

    pub(super) fn generate_id(&self, unix_ms: u64) -> Result<Result<u64, IdError>, Error> {
        self.driver
            .input(|client, now| client.generate_id(self.id, unix_ms, now))
    }

    pub(super) async fn lost(&self) -> Error {
        self.wait(|client, _| client.error(self.id)).await
    }

    /// Cancels the recipe, and waits until its lease is revoked or the timeout has passed.
    ///
    /// # Errors
    /// The reason that it had lost what it held, or [`Error::Closed`] if it was already stopped.
    pub(super) async fn stop(&self) -> Result<(), Error> {
        let (sender, receiver) = oneshot::channel();
        self.driver.with_state(|state, now| {
            if state.http.client().error(self.id) != Some(Error::Closed) {
                state.http.client_mut().cancel(self.id, now);
                state.pending.insert(self.id, sender);
            }
        });
        receiver.await.unwrap_or(Err(Error::Closed)).map(drop)
    }

    /// Calls `check` each time that the recipe is ready, until it has a result.
    async fn wait<R>(&self, mut check: impl FnMut(&mut ClusterClient, u64) -> Option<R>) -> R {
        loop {
            let checked = self.driver.with_state(|state, now| {
                let result = check(state.http.client_mut(), now);
                result.ok_or_else(|| state.waiters.entry(self.id).or_default().subscribe())
            });
            match checked {
                Ok(result) => return result,
                Err(mut ready) => _ = ready.changed().await,
            }
        }
    }
}

impl Drop for Operation {
    fn drop(&mut self) {
        self.driver.input(|client, now| client.cancel(self.id, now));
    }
}

impl std::fmt::Debug for Operation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Operation").field(&self.id).finish()
    }
}
