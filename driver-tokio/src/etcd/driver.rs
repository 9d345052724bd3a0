//! Drives an `HttpClient`. Whoever gives it an input also carries out its outputs.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant, SystemTime};

use http_body_util::BodyExt;
use quorate::revision::Namespace;
use quorate::revision::client::{Client, Output as Event};
use quorate::revision::cluster::{ClusterClient, Error, OperationId, Outcome, Output};
use quorate::revision::gateway::{HttpClient, HttpFailure, HttpRequest};
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};
use tokio::task::AbortHandle;

use super::http::{Failure, PoolId, Pools, classify};

/// A smaller gain of the wall clock is drift.
const MIN_SUSPENSION: Duration = Duration::from_secs(1);

/// The state that a client's handles and tasks share.
pub(super) struct Driver {
    state: Mutex<State>,
    runtime: Handle,
}

struct State {
    http: HttpClient,
    clock: Clock,
    /// `None` once the client is closed.
    pools: Option<Pools>,
    /// Each exchange's task, and its pool until the response has begun.
    exchanges: HashMap<u64, (AbortHandle, Option<PoolId>)>,
    pending: HashMap<OperationId, oneshot::Sender<Result<Outcome, Error>>>,
    /// Dropping a sender wakes the tasks that wait for that recipe, or for the client to close.
    waiters: HashMap<OperationId, watch::Sender<()>>,
    closing: Option<watch::Sender<()>>,
    timer: Option<(u64, AbortHandle)>,
}

/// Closes the client when its runtime shuts down and drops its tasks. Otherwise calls from other runtimes would hang.
struct ShutdownGuard(Weak<Driver>);

impl Drop for ShutdownGuard {
    fn drop(&mut self) {
        let Some(driver) = self.0.upgrade() else { return };
        driver.with_state(|state, now| {
            state.pools = None;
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
    pub(super) fn new(http: HttpClient, pools: Pools) -> Arc<Self> {
        let (closing, mut closed) = watch::channel(());
        let state = State {
            http,
            clock: Clock {
                elapsed: Duration::ZERO,
                last: (Instant::now(), SystemTime::now()),
            },
            pools: Some(pools),
            exchanges: HashMap::new(),
            pending: HashMap::new(),
            waiters: HashMap::new(),
            closing: Some(closing),
            timer: None,
        };
        let driver = Arc::new(Self {
            state: Mutex::new(state),
            runtime: Handle::current(),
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

    /// Starts an operation with `start`, which returns its ID, and returns its result. Dropping the future cancels it.
    pub(super) async fn result(
        self: &Arc<Self>,
        start: impl FnOnce(&mut ClusterClient, u64) -> Result<OperationId, Error>,
    ) -> Result<Outcome, Error> {
        let (sender, receiver) = oneshot::channel();
        let id = self.with_state(|state, now| {
            let id = start(state.http.client_mut(), now)?;
            state.pending.insert(id, sender);
            Ok::<_, Error>(id)
        })?;
        let _cancel = Operation {
            driver: Arc::clone(self),
            id,
        };
        receiver.await.unwrap_or(Err(Error::Closed))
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

    fn with_state<R>(self: &Arc<Self>, input: impl FnOnce(&mut State, u64) -> R) -> R {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let now = state.clock.now_ms();
        let result = input(&mut state, now);
        while let Some(output) = state.http.poll() {
            self.carry_out(&mut state, output);
        }
        self.set_timer(&mut state, now);
        result
    }

    fn carry_out(self: &Arc<Self>, state: &mut State, output: Output<HttpRequest>) {
        match output {
            Output::Send(request) => {
                let Some(pools) = &state.pools else { return };
                let stream = request.stream;
                let pool = pools.pool_for(&request);
                let exchange = Arc::clone(self).exchange(stream, pools.send(request));
                let task = self.runtime.spawn(exchange).abort_handle();
                state.exchanges.insert(stream, (task, Some(pool)));
            }
            Output::Abort { stream } => {
                let Some((task, unanswered)) = state.exchanges.remove(&stream) else {
                    return;
                };
                task.abort();
                if let (Some(pool), Some(pools)) = (unanswered, &mut state.pools) {
                    pools.distrust(pool);
                }
            }
            Output::Done { id, result } => _ = state.pending.remove(&id).map(|sender| sender.send(result)),
            Output::Ready { id } => _ = state.waiters.remove(&id),
            Output::Closed => (state.pools, state.closing) = (None, None),
            _ => {}
        }
    }

    async fn exchange(
        self: Arc<Self>,
        stream: u64,
        response: impl Future<Output = Result<hyper::Response<hyper::body::Incoming>, Failure>>,
    ) {
        let read = async {
            let mut response = response.await?;
            let status = response.status().as_u16();
            self.with_state(|state, _| state.exchanges.get_mut(&stream).and_then(|(_, pool)| pool.take()));
            // A gRPC response without a body has its status in its headers.
            let mut last_fields = std::mem::take(response.headers_mut());
            while let Some(frame) = response.body_mut().frame().await {
                match frame.map_err(|error| classify(&error, HttpFailure::Lost))?.into_data() {
                    Ok(data) => self.with_state(|state, now| state.http.received(stream, status, &data, now)),
                    Err(frame) => last_fields = frame.into_trailers().unwrap_or_default(),
                }
            }
            Ok::<_, Failure>((status, last_fields))
        };
        let result = read.await;
        self.with_state(|state, now| {
            state.exchanges.remove(&stream);
            match result {
                #[cfg(feature = "grpc")]
                Ok((_, fields)) if state.http.is_grpc() && fields.contains_key("grpc-status") => {
                    let text = |name| fields.get(name).map(|value| String::from_utf8_lossy(value.as_bytes()));
                    let [status, message] = ["grpc-status", "grpc-message"].map(|name| text(name).unwrap_or_default());
                    state.http.trailers(stream, &status, &message, now);
                }
                Ok((status, _)) => state.http.ended(stream, status, now),
                Err((stage, cause)) => state.http.failed(stream, stage, &cause, now),
            }
        });
    }

    /// An early tick is harmless, and cheaper than a new timer for each request.
    fn set_timer(self: &Arc<Self>, state: &mut State, now: u64) {
        let Some(at) = state.http.client().next_tick_ms() else {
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

    pub(super) async fn lost(&self) -> Error {
        self.wait(|client, _| client.error(self.id)).await
    }

    /// Cancels the recipe, and waits until its lease is revoked or the timeout has passed.
    pub(super) async fn stop(&self) {
        let cancel = |client: &mut ClusterClient, now| match client.error(self.id) {
            Some(Error::Closed) => Err(Error::Closed),
            _ => {
                client.cancel(self.id, now);
                Ok(self.id)
            }
        };
        // It fails only if the recipe was already stopped.
        let _ = self.driver.result(cancel).await;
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
