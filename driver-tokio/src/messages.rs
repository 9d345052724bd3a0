//! Pub/sub messages and subscriptions.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;

use quorate::client::Channels;
use tokio::sync::{Notify, mpsc};

use crate::Error;
use crate::driver::{Shared, State};

/// A pub/sub message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Message {
    /// The channel that the message was published to.
    pub channel: Vec<u8>,
    /// The published data.
    pub payload: Vec<u8>,
}

/// The counts of a listener's dropped messages and interruptions.
#[derive(Debug, Default)]
pub(crate) struct Missed {
    pub(crate) messages: AtomicU64,
    interruptions: AtomicU64,
    /// Signalled when a server refuses to resume the subscription.
    refused: Notify,
}

impl Missed {
    pub(crate) fn interrupt(&self, is_refused: bool) {
        self.interruptions.fetch_add(1, Ordering::Relaxed);
        if is_refused {
            self.refused.notify_one();
        }
    }
}

/// The messages of a subscription, created by [`subscribe`](crate::Redis::subscribe). Dropping it unsubscribes.
#[derive(Debug)]
pub struct Messages {
    pub(crate) shared: Arc<Shared>,
    pub(crate) channels: Channels,
    pub(crate) name: Vec<u8>,
    pub(crate) id: u64,
    pub(crate) messages: mpsc::Receiver<Message>,
    pub(crate) missed: Arc<Missed>,
}

impl Messages {
    /// Returns the next message, or `None` when the client is closed. It keeps waiting while a server refuses to resume
    /// the subscription; [`recv`](Self::recv) reports that as an error.
    pub async fn next(&mut self) -> Option<Message> {
        self.messages.recv().await
    }

    /// Returns the next message. It is cancel safe.
    ///
    /// # Errors
    /// [`Error::Closed`]. [`Error::Client`] once for each refusal to resume the subscription, such as `NOPERM`; the
    /// client keeps trying, so a later call may succeed.
    pub async fn recv(&mut self) -> Result<Message, Error> {
        loop {
            let mut refused = pin!(self.missed.refused.notified());
            let next = poll_fn(|context| match self.messages.poll_recv(context) {
                Poll::Ready(message) => Poll::Ready(Some(message)),
                Poll::Pending => refused.as_mut().poll(context).map(|()| None),
            });
            if let Some(message) = next.await {
                return message.ok_or(Error::Closed);
            }
            let error = |state: &mut State, _| state.client.subscription_error(self.channels, &self.name).cloned();
            if let Some(error) = self.shared.locked(error) {
                return Err(error.into());
            }
        }
    }

    /// Returns the number of messages that were dropped because the buffer was full.
    pub fn missed(&self) -> u64 {
        self.missed.messages.load(Ordering::Relaxed)
    }

    /// Returns how many times any of the client's subscriptions was interrupted, such as by a lost connection, since
    /// this one began. An unknown number of messages may have been missed each time.
    pub fn interruptions(&self) -> u64 {
        self.missed.interruptions.load(Ordering::Relaxed)
    }
}

impl Drop for Messages {
    fn drop(&mut self) {
        self.shared.unsubscribe(self.channels, &self.name, self.id);
    }
}
