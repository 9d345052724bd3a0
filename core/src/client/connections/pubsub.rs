//! The commands, confirmations and messages of pub/sub.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::pending_outputs::UNBOUNDED;
use crate::client::reports::output::Output;
use crate::command::is_node_local;
use crate::resp::{Decoder, View, write_command};

/// The kind of a subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Channels {
    /// A subscription to one channel (`SUBSCRIBE`).
    Named,
    /// A subscription to all channels that match a glob pattern (`PSUBSCRIBE`).
    Matching,
    /// A subscription to one shard channel, which a cluster assigns to a hash slot (`SSUBSCRIBE`, Redis 7 and later).
    Sharded,
}

impl Channels {
    /// Returns the commands that subscribe and unsubscribe.
    pub(crate) fn commands(self) -> [&'static str; 2] {
        match self {
            Self::Named => ["SUBSCRIBE", "UNSUBSCRIBE"],
            Self::Matching => ["PSUBSCRIBE", "PUNSUBSCRIBE"],
            Self::Sharded => ["SSUBSCRIBE", "SUNSUBSCRIBE"],
        }
    }
}

/// A kind of channel, and its name or pattern.
pub(crate) type Subscription = (Channels, Vec<u8>);

pub(crate) type Subscribed = BTreeSet<Subscription>;

/// A reply or push on a subscriber's connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Incoming {
    Message,
    /// Each command names one channel, so it has one confirmation or one error.
    Subscribed(Subscription),
    Unsubscribed(Subscription),
    /// The server has ended this sharded subscription unasked, because the channel's slot moved.
    SlotMoved(Vec<u8>),
    Other,
}

/// Classifies a RESP2 array or a RESP3 push. `command` is the oldest unanswered command, encoded.
pub(crate) fn classify(reply: &View<'_>, command: &[u8]) -> Incoming {
    let mut items = reply.items();
    let mut word = || items.next().and_then(|item| item.as_bytes()).unwrap_or_default();
    let (kind, name) = (word(), word());
    if matches!(kind, b"message" | b"pmessage" | b"smessage") {
        return Incoming::Message;
    }
    for channels in [Channels::Named, Channels::Matching, Channels::Sharded] {
        let [subscribe, unsubscribe] = channels.commands();
        if kind.eq_ignore_ascii_case(subscribe.as_bytes()) {
            return Incoming::Subscribed((channels, name.to_vec()));
        }
        if kind.eq_ignore_ascii_case(unsubscribe.as_bytes()) {
            let is_confirmation = || {
                let mut confirmed = Vec::new();
                write_command(&[unsubscribe.as_bytes(), name], &mut confirmed);
                command == confirmed
            };
            return match channels == Channels::Sharded && !is_confirmation() {
                true => Incoming::SlotMoved(name.to_vec()),
                false => Incoming::Unsubscribed((channels, name.to_vec())),
            };
        }
    }
    Incoming::Other
}

/// Returns the subscription that an encoded command requests.
pub(crate) fn subscription_of(command: &[u8]) -> Option<Subscription> {
    let mut decoder = Decoder::new(UNBOUNDED);
    decoder.feed(command);
    match classify(&decoder.poll().ok()??, b"") {
        Incoming::Subscribed(subscription) => Some(subscription),
        _ => None,
    }
}

/// Returns a published message as [`Output::Message`].
pub(crate) fn message<'a>(reply: &View<'a>) -> Option<Output<'a>> {
    let mut items = reply.items().map(|item| item.as_bytes());
    let kind = items.next()??;
    let pattern = match kind {
        b"pmessage" => Some(items.next()??),
        _ => None,
    };
    Some(Output::Message {
        channel: items.next()??,
        pattern,
        is_sharded: kind == b"smessage",
        payload: items.next()??,
    })
}

pub(crate) fn is_keyspace_event(reply: &View<'_>) -> bool {
    matches!(message(reply), Some(Output::Message { channel, is_sharded: false, .. }) if is_node_local(channel, false))
}
