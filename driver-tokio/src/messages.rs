//! Pub/sub messages and subscriptions.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::task::Poll;

use quorate::client::{Channels, Client, MAX_UNREAD_BYTES, MESSAGE_OVERHEAD};
use tokio::sync::{Notify, Semaphore, mpsc};

use crate::shared::Shared;
use crate::subscribers::Topic;
use crate::{Error, ReplyFuture};

/// A pub/sub message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Message {
    /// The channel that the message was published to.
    pub channel: Vec<u8>,
    /// The published data.
    pub payload: Vec<u8>,
}

/// The counts of a subscriber's unread bytes, dropped messages and interruptions.
#[derive(Debug, Default)]
pub(crate) struct Counters {
    unread_bytes: AtomicUsize,
    dropped: AtomicU64,
    /// The numbers of messages that were buffered and read, and the first of these at a gap that is not reported yet.
    buffered: AtomicU64,
    taken: AtomicU64,
    gap_at: AtomicU64,
    interruptions: AtomicU64,
    /// Signalled when a server refuses to resume the subscription.
    refused: Notify,
}

impl Message {
    fn size(&self) -> usize {
        self.channel.len() + self.payload.len() + MESSAGE_OVERHEAD
    }
}

impl Counters {
    /// Buffers a message, and returns whether there was room.
    pub(crate) fn offer(&self, buffer: &mpsc::Sender<Message>, message: &Message) -> bool {
        let is_full = buffer.max_capacity() == Semaphore::MAX_PERMITS
            && self.unread_bytes.load(Ordering::Relaxed) >= MAX_UNREAD_BYTES;
        let Some(room) = buffer.try_reserve().ok().filter(|_| !is_full) else {
            self.dropped.fetch_add(1, Ordering::Relaxed);
            if is_full {
                _ = self.gap_at.compare_exchange(
                    0,
                    self.buffered.load(Ordering::Relaxed),
                    Ordering::Relaxed,
                    Ordering::Relaxed,
                );
            }
            return false;
        };
        self.unread_bytes.fetch_add(message.size(), Ordering::Relaxed);
        self.buffered.fetch_add(1, Ordering::Relaxed);
        room.send(message.clone());
        true
    }

    fn read(&self, message: Option<Message>) -> Option<Message> {
        message.inspect(|message| {
            self.unread_bytes.fetch_sub(message.size(), Ordering::Relaxed);
            self.taken.fetch_add(1, Ordering::Relaxed);
        })
    }

    /// Returns true once, when the reader has reached a gap.
    fn take_gap(&self) -> bool {
        let is_reached = (1..=self.taken.load(Ordering::Relaxed)).contains(&self.gap_at.load(Ordering::Relaxed));
        is_reached && self.gap_at.swap(0, Ordering::Relaxed) > 0
    }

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
    shared: Arc<Shared>,
    topics: BTreeSet<Topic>,
    id: u64,
    messages: mpsc::Receiver<Message>,
    counters: Arc<Counters>,
}

impl Messages {
    /// The limit that keeps 128 MiB of unread messages.
    pub const DEFAULT_LIMIT: usize = usize::MAX;

    /// Creates a subscription without channels.
    pub(crate) fn new(shared: Arc<Shared>, limit: usize) -> Self {
        let (sender, messages) = mpsc::channel(limit.clamp(1, Semaphore::MAX_PERMITS));
        let counters = Arc::new(Counters::default());
        let id = shared.lock().subscribers.add(sender, Arc::clone(&counters));
        Self {
            shared,
            topics: BTreeSet::new(),
            id,
            messages,
            counters,
        }
    }

    /// Adds a channel or a pattern, and waits for the server's confirmation. If you drop the future, the channel may
    /// have been added.
    ///
    /// # Errors
    /// The same as for [`call`](crate::Redis::call). The subscription is then as it was before.
    pub async fn subscribe(&mut self, channels: Channels, name: &str) -> Result<(), Error> {
        let topic = (channels, name.as_bytes().to_vec());
        let is_new = self.topics.insert(topic.clone());
        self.shared.lock().subscribers.join(self.id, topic);
        // Each subscriber gets its own confirmation, since an earlier one may be in flight, or have failed.
        let subscribe = |client: &mut Client, now| Ok(client.subscribe(channels, name.as_bytes(), now));
        let confirmation = async { ReplyFuture::submit(&self.shared, subscribe)?.await }.await;
        if confirmation.is_err() && is_new {
            self.unsubscribe(channels, name);
        }
        confirmation.map(drop)
    }

    /// Removes a channel or a pattern, and returns whether it was there. Its messages that are buffered already stay.
    pub fn unsubscribe(&mut self, channels: Channels, name: &str) -> bool {
        let topic = self.topics.take(&(channels, name.as_bytes().to_vec()));
        if let Some(topic) = &topic {
            self.shared
                .locked(|state, now| state.subscribers.leave(self.id, topic, &mut state.client, now));
        }
        topic.is_some()
    }

    /// Returns the next message if one is buffered, without waiting.
    pub fn try_next(&mut self) -> Option<Message> {
        self.counters.read(self.messages.try_recv().ok())
    }

    /// Returns the next message, or `None` when the client is closed. It keeps waiting while a server refuses to resume
    /// the subscription; [`recv`](Self::recv) reports that as an error.
    pub async fn next(&mut self) -> Option<Message> {
        self.counters.read(self.messages.recv().await)
    }

    /// Returns the next message. It is cancel safe.
    ///
    /// # Errors
    /// [`Error::Closed`]. [`Error::Client`] once for each refusal to resume the subscription, such as `NOPERM`; the
    /// client keeps trying, so a later call may succeed. [`Error::Missed`] once at a gap under the default limit.
    pub async fn recv(&mut self) -> Result<Message, Error> {
        if self.counters.take_gap() {
            return Err(Error::Missed);
        }
        loop {
            let mut refused = pin!(self.counters.refused.notified());
            let next = poll_fn(|context| match self.messages.poll_recv(context) {
                Poll::Ready(message) => Poll::Ready(Some(message)),
                Poll::Pending => refused.as_mut().poll(context).map(|()| None),
            });
            if let Some(message) = next.await {
                return self.counters.read(message).ok_or(Error::Closed);
            }
            let client = &self.shared.lock().client;
            if let Some(error) = self
                .topics
                .iter()
                .find_map(|(kind, name)| client.subscription_error(*kind, name))
            {
                return Err(error.clone().into());
            }
        }
    }

    /// Returns the number of messages that were dropped because the buffer was full.
    pub fn missed(&self) -> u64 {
        self.counters.dropped.load(Ordering::Relaxed)
    }

    /// Returns how many times any of the client's subscriptions was interrupted, such as by a lost connection, since
    /// this one began. An unknown number of messages may have been missed each time.
    pub fn interruptions(&self) -> u64 {
        self.counters.interruptions.load(Ordering::Relaxed)
    }
}

impl Drop for Messages {
    fn drop(&mut self) {
        self.shared.locked(|state, now| {
            for topic in &self.topics {
                state.subscribers.leave(self.id, topic, &mut state.client, now);
            }
            state.subscribers.remove(self.id);
        });
    }
}
