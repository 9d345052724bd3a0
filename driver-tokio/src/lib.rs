// The core's enums are `non_exhaustive`, so every match needs a wildcard. This fails the build's lint step as soon as
// one hides a variant that exists.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
#![doc = include_str!("../README.md")]

/// Awaits a call, within a span if the client has telemetry.
macro_rules! observed {
    ($redis:expr, $kind:ident $arguments:tt, $call:expr) => {{
        #[cfg(feature = "opentelemetry")]
        let observer = $redis.0.1.as_ref();
        #[cfg(feature = "opentelemetry")]
        let mut span = observer.map(|observer| observer.start($crate::telemetry::Operation::$kind $arguments));
        let result = async {
            let call = $call;
            #[cfg(feature = "opentelemetry")]
            if let Some(span) = &mut span {
                span.requests = call.requests.clone();
            }
            call.await
        }
        .await;
        #[cfg(feature = "opentelemetry")]
        if let Some(mut span) = span {
            span.record(&result);
        }
        result
    }};
}

mod builder;
pub mod commands;
mod connect;
mod credentials;
mod driver;
mod error;
#[cfg(feature = "etcd")]
pub mod etcd;
mod events;
mod large_values;
mod link;
mod lock;
mod messages;
mod operations;
mod outgoing;
mod shared;
mod subscribers;
#[cfg(feature = "opentelemetry")]
mod telemetry;
#[cfg(feature = "tls")]
mod tls;

use std::future::Future;
use std::hash::{BuildHasher, RandomState};
use std::ops::Range;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use quorate::client::{Channels, Client, Config};
use quorate::resp::Value;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, oneshot};

pub use builder::Builder;
pub use credentials::Credentials;
use credentials::Provider;
use driver::Driver;
pub use error::Error;
use link::Tls;
pub use lock::RedisLock;
pub use messages::{Message, Messages};
use shared::{Replies, Reply, Shared};
#[cfg(feature = "opentelemetry")]
pub use telemetry::Telemetry;
#[cfg(feature = "tls")]
pub use tokio_rustls::rustls;

/// An asynchronous Redis client, created by [`Redis::connect`] or a [`Builder`]. Clones share its connections, which
/// close when the last clone is dropped.
#[derive(Clone, Debug)]
pub struct Redis(Arc<Owner>);

/// Stops the driver task when the last clone of the client is dropped.
#[derive(Debug)]
struct Owner(
    Arc<Shared>,
    #[cfg(feature = "opentelemetry")] Option<telemetry::RedisObserver>,
);

impl Owner {
    fn spawn_driver(config: Config, tls: Tls, sentinel_tls: Tls, provider: Option<Provider>) -> Self {
        let seed = RandomState::new().hash_one(std::process::id());
        let shared = Arc::new(Shared::new(Client::with_seed(config, seed)));
        tokio::spawn(Driver::new(Arc::clone(&shared), tls, sentinel_tls, provider));
        Self(
            shared,
            #[cfg(feature = "opentelemetry")]
            None,
        )
    }
}

impl Drop for Owner {
    fn drop(&mut self) {
        self.0.close();
    }
}

impl Redis {
    /// Creates a client from a URL, which [`Config::from_url`] parses. It connects lazily, on the first command.
    ///
    /// # Errors
    /// [`Error::Url`] if the URL is invalid.
    ///
    /// # Panics
    /// Outside of a tokio runtime, as [`tokio::spawn`] does.
    pub fn connect(url: &str) -> Result<Self, Error> {
        Builder::from_url(url)?.build()
    }

    /// Sends a command, given as its name and arguments, and returns the reply. Dropping the future cancels the
    /// request: if the command is still unsent, it never will be sent.
    ///
    /// # Errors
    /// [`Error::Reply`] for an error reply; [`Error::Client`] or [`Error::Unreachable`] if there is no reply.
    /// [`Error::may_be_done`] returns whether the command may have run.
    pub async fn call<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Value, Error> {
        let mut large = large_values::copy_large(argv);
        let submit = |client: &mut Client, now| Ok((large_values::submit(client, argv, &mut large, now)?, large));
        observed!(
            self,
            command(argv),
            ReplyFuture::new(&self.0.0, self.0.0.submit(submit)?)
        )
    }

    /// Sends a command like [`call`](Self::call), and converts the reply to `T`: a number, string, `Option`, list, map,
    /// or struct that implements `Deserialize`.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call), and [`Error::Type`] if the reply cannot be converted.
    pub async fn call_as<T: DeserializeOwned>(&self, argv: &[impl AsRef<[u8]>]) -> Result<T, Error> {
        Ok(self.call(argv).await?.to_typed()?)
    }

    /// Sends commands as a pipeline, in one write, and returns their replies in order. Error replies are returned as
    /// values.
    ///
    /// # Errors
    /// [`Error::Client`] or [`Error::Unreachable`] as soon as one command fails without a reply.
    pub async fn pipeline<A: AsRef<[u8]>>(&self, commands: &[Vec<A>]) -> Result<Vec<Value>, Error> {
        observed!(self, batch("PIPELINE", commands), {
            let Some((first, replies)) = self.0.0.submit_all(commands)? else {
                return Ok(Vec::new());
            };
            PipelineFuture {
                shared: &self.0.0,
                requests: first..first + commands.len() as u64,
                replies,
                is_complete: false,
            }
        })
    }

    /// Runs an `EVAL` or `EVAL_RO` command by its script's hash, and sends the source only to a server that lacks it.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call).
    pub async fn call_script<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_script(argv, now);
        observed!(self, script(argv), self.submit(submit)?)
    }

    /// Runs commands as a transaction, and returns the reply of `EXEC`, which includes the errors of individual
    /// commands. Pass the commands without `MULTI` and `EXEC`.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call).
    pub async fn transaction<A: AsRef<[u8]>>(&self, commands: &[Vec<A>]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_transaction(commands, now);
        observed!(self, batch("MULTI", commands), self.submit(submit)?)
    }

    /// Watches `keys`, and runs the commands that `plan` returns as a transaction. Returns the reply of `EXEC`.
    ///
    /// `plan` reads on the session that it gets. It is called again if a key has changed, or if a failover has come
    /// before the transaction.
    ///
    /// # Errors
    /// Those of `plan`, and the same as for [`call`](Self::call).
    pub async fn watch<K: AsRef<[u8]>, A: AsRef<[u8]>>(
        &self,
        keys: &[K],
        mut plan: impl AsyncFnMut(&Session) -> Result<Vec<Vec<A>>, Error>,
    ) -> Result<Value, Error> {
        let watch = Vec::from_iter([&b"WATCH"[..]].into_iter().chain(keys.iter().map(AsRef::as_ref)));
        loop {
            let session = self.session();
            let attempt = async {
                session.call(&watch).await?;
                session.transaction(&plan(&session).await?).await
            };
            match attempt.await {
                Ok(Value::Null | Value::NullArray) => {}
                Err(Error::Client(error)) if error.code() == "session_lost" && !error.may_be_done() => {}
                result => return result,
            }
        }
    }

    /// Subscribes to a channel or a pattern until the returned [`Messages`] is dropped. Up to `limit` unread messages
    /// are buffered; pass [`Messages::DEFAULT_LIMIT`] so that a burst fits. While the buffer is full, new ones are
    /// dropped, and an event says so.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call).
    pub async fn subscribe(&self, channels: Channels, name: &str, limit: usize) -> Result<Messages, Error> {
        let mut messages = Messages::new(Arc::clone(&self.0.0), limit);
        messages.subscribe(channels, name).await?;
        Ok(messages)
    }

    /// Starts a session, which has a dedicated connection, for use with `WATCH`.
    pub fn session(&self) -> Session {
        Session {
            id: self.0.0.locked(|state, _| state.client.session()),
            redis: self.clone(),
        }
    }

    /// Runs `MONITOR`, which streams every command that the server receives, until the returned [`Monitor`] is dropped
    /// or its connection is lost. Up to `limit` unread lines are buffered.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call).
    pub async fn monitor(&self, limit: usize) -> Result<Monitor, Error> {
        let session = self.session();
        let lines = self.0.0.locked(|state, _| state.monitor(session.id, limit));
        session.call(&["MONITOR"]).await?;
        Ok(Monitor {
            lines,
            _session: session,
        })
    }

    /// Updates the credentials of open and future connections, except for open sessions. Without `username`, the user
    /// stays the same.
    pub fn login(&self, username: Option<&str>, password: &str) {
        self.0
            .0
            .locked(|state, now| state.client.login(username, password, now));
    }

    fn submit(
        &self,
        submit: impl FnOnce(&mut Client, u64) -> Result<u64, quorate::client::Error>,
    ) -> Result<ReplyFuture<'_>, Error> {
        ReplyFuture::submit(&self.0.0, submit)
    }
}

/// A dedicated connection for `WATCH` and transactions, created by [`Redis::session`]. Dropping it unwatches its keys.
/// If the connection is lost, so are the watched keys: calls fail with
/// [`SessionLost`](quorate::client::Error::SessionLost), and the caller must start a new session.
#[derive(Debug)]
pub struct Session {
    redis: Redis,
    id: u64,
}

impl Session {
    /// Sends a command in this session, and returns the reply. Unlike [`Redis::call`], it also accepts `WATCH`,
    /// `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`.
    ///
    /// # Errors
    /// The same as for [`Redis::call`].
    pub async fn call<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_in(self.id, argv, now);
        observed!(self.redis, command(argv), self.redis.submit(submit)?)
    }

    /// Runs a transaction like [`Redis::transaction`]. The reply is null if a watched key has changed.
    ///
    /// # Errors
    /// The same as for [`Redis::call`].
    pub async fn transaction<A: AsRef<[u8]>>(&self, commands: &[Vec<A>]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_transaction_in(self.id, commands, now);
        observed!(self.redis, batch("MULTI", commands), self.redis.submit(submit)?)
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // The session may have ended already.
        let end = |state: &mut shared::State, now| {
            state.monitors.remove(&self.id);
            state.client.end_session(self.id, now)
        };
        _ = self.redis.0.0.locked(end);
    }
}

/// A stream of `MONITOR` output, created by [`Redis::monitor`].
#[derive(Debug)]
pub struct Monitor {
    lines: mpsc::Receiver<Vec<u8>>,
    _session: Session,
}

impl Monitor {
    /// Returns the next line, with the time, database, client address and command, or `None` once the connection is
    /// lost. Lines that arrive while the buffer is full are dropped.
    pub async fn next(&mut self) -> Option<Vec<u8>> {
        self.lines.recv().await
    }
}

/// The future of a command in flight. Dropping it cancels the command.
struct ReplyFuture<'a> {
    shared: &'a Shared,
    requests: Range<u64>,
    reply: oneshot::Receiver<Reply>,
    is_complete: bool,
}

impl<'a> ReplyFuture<'a> {
    fn submit(
        shared: &'a Shared,
        submit: impl FnOnce(&mut Client, u64) -> Result<u64, quorate::client::Error>,
    ) -> Result<Self, Error> {
        let submitted = shared.submit(|client, now| Ok((submit(client, now)?, Vec::new())))?;
        Ok(Self::new(shared, submitted))
    }

    fn new(shared: &'a Shared, (request, reply): (u64, oneshot::Receiver<Reply>)) -> Self {
        Self {
            shared,
            requests: request..request + 1,
            reply,
            is_complete: false,
        }
    }

    fn poll_reply(&mut self, context: &mut Context<'_>) -> Poll<Result<Value, Error>> {
        Pin::new(&mut self.reply).poll(context).map(|reply| {
            self.is_complete = true;
            reply.map_err(|_| Error::Closed)?
        })
    }
}

impl Future for ReplyFuture<'_> {
    type Output = Result<Value, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        self.poll_reply(context).map(|reply| match reply? {
            reply if reply.is_error() => Err(Error::from_reply(&reply)),
            reply => Ok(reply),
        })
    }
}

/// The future of a pipeline in flight. Dropping it cancels the remaining commands.
struct PipelineFuture<'a> {
    shared: &'a Shared,
    requests: Range<u64>,
    replies: oneshot::Receiver<Replies>,
    is_complete: bool,
}

impl Future for PipelineFuture<'_> {
    type Output = Result<Vec<Value>, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let replies = Pin::new(&mut self.replies).poll(context);
        self.is_complete = replies.is_ready();
        replies.map(|replies| replies.map_err(|_| Error::Closed)?)
    }
}

impl Drop for PipelineFuture<'_> {
    fn drop(&mut self) {
        if !self.is_complete {
            self.shared.cancel_all(self.requests.start);
        }
    }
}

impl Drop for ReplyFuture<'_> {
    fn drop(&mut self) {
        if !self.is_complete {
            self.shared.cancel(self.requests.start);
        }
    }
}
