// The core's enums are `non_exhaustive`, so every match needs a wildcard. This fails the build's lint step as soon as
// one hides a variant that exists.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
#![doc = include_str!("../README.md")]

mod connect;
mod driver;
mod error;
mod link;
mod messages;
#[cfg(feature = "tls")]
mod tls;

use std::future::Future;
use std::hash::{BuildHasher, RandomState};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use quorate::client::{Channels, Client, Config};
use quorate::resp::Value;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, oneshot};

use driver::{Driver, Replies, Reply, Shared};
pub use error::Error;
use link::Tls;
pub use messages::{Message, Messages};
#[cfg(feature = "tls")]
pub use tokio_rustls::rustls;

/// A client of the server at `url`, as [`Config::from_url`] reads it. The connection is made when there is something to do.
///
/// # Errors
/// [`Error::Url`].
///
/// # Panics
/// Outside of a tokio runtime, as [`tokio::spawn`] does.
pub fn connect(url: &str) -> Result<Redis, Error> {
    Ok(Redis::new(Config::from_url(url)?))
}

/// What [`connect`] gives. Clones share its connections, which are closed when the last of them is dropped.
#[derive(Clone, Debug)]
pub struct Redis(Arc<Owner>);

/// Ends the driver when nobody is left.
#[derive(Debug)]
struct Owner(Arc<Shared>);

impl Drop for Owner {
    fn drop(&mut self) {
        self.0.close();
    }
}

impl Redis {
    /// A client with settings of one's own.
    ///
    /// # Panics
    /// Outside of a tokio runtime, as [`tokio::spawn`] does.
    pub fn new(config: Config) -> Self {
        Self::begin(config, Tls::default())
    }

    /// A client whose connections are encrypted with these settings, whatever [`Config::tls`] says.
    ///
    /// # Panics
    /// Outside of a tokio runtime, as [`tokio::spawn`] does.
    #[cfg(feature = "tls")]
    pub fn with_tls(mut config: Config, tls: Arc<rustls::ClientConfig>) -> Self {
        config.tls = true;
        Self::begin(config, Tls::from(tls))
    }

    fn begin(config: Config, tls: Tls) -> Self {
        let config = config.for_driver(RandomState::new().hash_one(std::process::id()));
        let shared = Arc::new(Shared::new(Client::new(config)));
        tokio::spawn(Driver::new(Arc::clone(&shared), tls));
        Self(Arc::new(Owner(shared)))
    }

    /// Sends a command, its name and arguments, and gives the reply. If the future is dropped, nobody waits for it any more, and it is not sent if it was
    /// not yet.
    ///
    /// # Errors
    /// [`Error::Reply`] for an error of the server's, [`Error::Client`] where there is no reply; [`Error::may_be_done`] says whether the command may have
    /// been carried out.
    pub async fn call<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Value, Error> {
        self.ask(|client, now| client.submit(argv, now))?.await
    }

    /// As [`call`](Self::call), with the reply as a type of one's own: numbers, text, `Option`, lists, maps and structs that implement `Deserialize`.
    ///
    /// # Errors
    /// As [`call`](Self::call), and [`Error::Type`] for a reply that is something else.
    pub async fn call_as<T: DeserializeOwned>(&self, argv: &[impl AsRef<[u8]>]) -> Result<T, Error> {
        Ok(self.call(argv).await?.to_typed()?)
    }

    /// Sends commands in one write, and gives their replies, and errors of the server's, in their order.
    ///
    /// # Errors
    /// [`Error::Client`] as soon as one has no reply.
    pub async fn pipeline<A: AsRef<[u8]>>(&self, commands: &[Vec<A>]) -> Result<Vec<Value>, Error> {
        match self.0.0.ask_all(commands)? {
            None => Ok(Vec::new()),
            Some(group) => {
                Group {
                    shared: &self.0.0,
                    group,
                }
                .await
            }
        }
    }

    /// Carries out commands as one, without `MULTI` and `EXEC`, and gives their replies and single errors.
    ///
    /// # Errors
    /// As [`call`](Self::call).
    pub async fn transaction<A: AsRef<[u8]>>(&self, commands: &[Vec<A>]) -> Result<Value, Error> {
        self.ask(|client, now| client.submit_transaction(commands, now))?.await
    }

    /// Listens to a channel, or to those that a pattern matches, until what it gives is dropped. Who reads too slowly misses the newest messages beyond
    /// `limit`.
    ///
    /// # Errors
    /// As [`call`](Self::call).
    pub async fn subscribe(&self, channels: Channels, name: &str, limit: usize) -> Result<Messages, Error> {
        let listening = self.0.0.listen(channels, name.as_bytes(), limit)?;
        self.asked(listening.confirmation).await?;
        Ok(listening.messages)
    }

    /// A connection of one's own, for `WATCH`.
    pub fn session(&self) -> Session {
        Session {
            number: self.0.0.locked(|state, _| state.client.session()),
            redis: self.clone(),
        }
    }

    /// What a server is asked by anybody, line by line, until what it gives is dropped or its connection lost.
    ///
    /// # Errors
    /// As [`call`](Self::call).
    pub async fn monitor(&self, limit: usize) -> Result<Monitor, Error> {
        let session = self.session();
        let lines = self.0.0.locked(|state, _| state.monitor(session.number, limit));
        session.call(&["MONITOR"]).await?;
        Ok(Monitor {
            lines,
            _session: session,
        })
    }

    /// Changes the credentials of open and future connections, except for open sessions. Without `username`, the user stays the same.
    pub fn login(&self, username: Option<&str>, password: &str) {
        self.0
            .0
            .locked(|state, now| state.client.login(username, password, now));
    }

    fn ask(
        &self,
        submit: impl FnOnce(&mut Client, u64) -> Result<u64, quorate::client::Error>,
    ) -> Result<Asked<'_>, Error> {
        self.0.0.ask(submit).map(|asked| self.asked(asked))
    }

    fn asked(&self, (request, reply): (u64, oneshot::Receiver<Reply>)) -> Asked<'_> {
        Asked {
            shared: &self.0.0,
            request,
            reply,
            is_over: false,
        }
    }
}

/// What [`Redis::session`] gives. What is watched is forgotten when it is dropped. If its connection is lost, so is what was watched
/// ([`SessionLost`](quorate::client::Error::SessionLost)), and one begins another.
#[derive(Debug)]
pub struct Session {
    redis: Redis,
    number: u64,
}

impl Session {
    /// As [`Redis::call`]. `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD` are taken, too.
    ///
    /// # Errors
    /// As [`Redis::call`].
    pub async fn call<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_in(self.number, argv, now);
        self.redis.ask(submit)?.await
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // It may be over.
        let end = |state: &mut driver::State, now| {
            state.monitors.remove(&self.number);
            state.client.end_session(self.number, now)
        };
        _ = self.redis.0.0.locked(end);
    }
}

/// What [`Redis::monitor`] gives.
#[derive(Debug)]
pub struct Monitor {
    lines: mpsc::Receiver<Vec<u8>>,
    _session: Session,
}

impl Monitor {
    /// The next line: the time, the database, who asked, and what. `None` when the connection is lost. Lines beyond the limit that are not read in time are
    /// left out.
    pub async fn next(&mut self) -> Option<Vec<u8>> {
        self.lines.recv().await
    }
}

/// A command that is under way.
struct Asked<'a> {
    shared: &'a Shared,
    request: u64,
    reply: oneshot::Receiver<Reply>,
    is_over: bool,
}

impl Asked<'_> {
    fn poll_reply(&mut self, context: &mut Context<'_>) -> Poll<Result<Value, Error>> {
        Pin::new(&mut self.reply).poll(context).map(|reply| {
            self.is_over = true;
            reply.map_err(|_| Error::Closed)?
        })
    }
}

impl Future for Asked<'_> {
    type Output = Result<Value, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        self.poll_reply(context).map(|reply| match reply? {
            reply if reply.is_error() => Err(Error::of(&reply)),
            reply => Ok(reply),
        })
    }
}

/// A pipeline that is under way.
struct Group<'a> {
    shared: &'a Shared,
    group: (u64, oneshot::Receiver<Replies>),
}

impl Future for Group<'_> {
    type Output = Result<Vec<Value>, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let replies = Pin::new(&mut self.group.1).poll(context);
        replies.map(|replies| replies.map_err(|_| Error::Closed)?)
    }
}

impl Drop for Group<'_> {
    fn drop(&mut self) {
        // It may be over.
        self.shared.cancel_all(self.group.0);
    }
}

impl Drop for Asked<'_> {
    fn drop(&mut self) {
        if !self.is_over {
            self.shared.cancel(self.request);
        }
    }
}
