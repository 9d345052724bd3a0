//! Tracks sharded pub/sub subscriptions, and moves them when their slots move.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use crate::cluster::address::Address;
use crate::cluster::key_slot;
use crate::cluster::map::SlotMap;
use crate::resp::Value;

/// An output of [`ShardSubscriptions`]. Carry out the outputs in order.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum SubscriptionOutput {
    /// Send `SSUBSCRIBE` with these channels, all of one slot, to a node.
    Subscribe {
        /// The address of the node to send to.
        node: Address,
        /// The channels to subscribe to.
        channels: Vec<Vec<u8>>,
    },
    /// Send `SUNSUBSCRIBE` with these channels, all of one slot, to a node.
    Unsubscribe {
        /// The address of the node to send to.
        node: Address,
        /// The channels to unsubscribe from.
        channels: Vec<Vec<u8>>,
    },
    /// Fetch a new slot map, and pass it to [`ShardSubscriptions::topology`].
    Refresh,
    /// A message arrived on a subscribed channel.
    Message {
        /// The channel name.
        channel: Vec<u8>,
        /// The message payload.
        payload: Vec<u8>,
    },
    /// A subscription was interrupted, because its slot moved or its connection was lost. Messages may be missed until
    /// the next [`Resubscribed`](Self::Resubscribed).
    Interrupted {
        /// The channel name.
        channel: Vec<u8>,
    },
    /// A node confirmed a subscription, for the first time or after an interruption.
    Resubscribed {
        /// The channel name.
        channel: Vec<u8>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum ChannelState {
    /// No `SSUBSCRIBE` was sent yet.
    Wanted,
    /// `SSUBSCRIBE` was sent, and is not confirmed yet.
    #[cfg_attr(feature = "serde", serde(rename = "Asked"))]
    Requested,
    /// The node confirmed the subscription.
    Confirmed,
}

#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Channel {
    node: Option<Address>,
    #[cfg_attr(feature = "serde", serde(rename = "standing"))]
    state: ChannelState,
}

/// Keeps each sharded pub/sub subscription on the node that serves its channel's slot.
///
/// When a slot moves away, the server sends an unsolicited `sunsubscribe`, which looks like the reply to `SUNSUBSCRIBE`
/// (valkey#1066). The two are distinguished by whether such a command is pending. A command never mixes channels of
/// different slots, because the server would reject it.
///
/// ```
/// use quorate::cluster::{Address, ShardSubscriptions, SlotMap, SubscriptionOutput};
///
/// let (a, b) = (Address::new("10.0.0.1", 6379), Address::new("10.0.0.2", 6379));
/// let mut map = SlotMap::new();
/// map.apply_moved(12182, &a);
/// let mut subscriptions = ShardSubscriptions::new();
/// subscriptions.topology(&map);
/// subscriptions.subscribe(&[b"foo"]);
/// assert!(matches!(subscriptions.poll(), Some(SubscriptionOutput::Subscribe { node, .. }) if node == a));
///
/// map.apply_moved(12182, &b);                            // the slot moved to another node
/// subscriptions.topology(&map);
/// assert!(matches!(subscriptions.poll(), Some(SubscriptionOutput::Unsubscribe { node, .. }) if node == a));
/// assert!(matches!(subscriptions.poll(), Some(SubscriptionOutput::Subscribe { node, .. }) if node == b));
/// ```
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ShardSubscriptions {
    map: SlotMap,
    channels: BTreeMap<Vec<u8>, Channel>,
    /// The `SUNSUBSCRIBE`s that await a reply, by node and channel.
    #[cfg_attr(feature = "serde", serde(rename = "leaving"))]
    unsubscribing: BTreeSet<(Address, Vec<u8>)>,
    outputs: VecDeque<SubscriptionOutput>,
}

impl ShardSubscriptions {
    /// Creates a tracker with no subscriptions and an empty slot map.
    pub fn new() -> Self {
        Self::default()
    }

    /// Subscribes to channels. Existing subscriptions are unaffected.
    pub fn subscribe<C: AsRef<[u8]>>(&mut self, channels: &[C]) {
        for channel in channels {
            self.channels.entry(channel.as_ref().to_vec()).or_insert(Channel {
                node: None,
                state: ChannelState::Wanted,
            });
        }
        self.reconcile();
    }

    /// Unsubscribes from channels.
    pub fn unsubscribe<C: AsRef<[u8]>>(&mut self, channels: &[C]) {
        let mut unsubscribing = BTreeMap::new();
        for channel in channels {
            let channel = channel.as_ref();
            if let Some(Channel { node: Some(node), .. }) = self.channels.remove(channel) {
                self.unsubscribing.insert((node.clone(), channel.to_vec()));
                let group: &mut Vec<Vec<u8>> = unsubscribing.entry((node, key_slot(channel))).or_default();
                group.push(channel.to_vec());
            }
        }
        for ((node, _), channels) in unsubscribing {
            self.outputs
                .push_back(SubscriptionOutput::Unsubscribe { node, channels });
        }
    }

    /// Sets a new slot map, and moves each subscription to the node that now serves its slot.
    pub fn topology(&mut self, map: &SlotMap) {
        self.map = map.clone();
        self.reconcile();
    }

    /// Call this with each push message from a node (an array in RESP2). Handles `ssubscribe`, `sunsubscribe` and
    /// `smessage`, and ignores the rest.
    pub fn push(&mut self, node: &Address, push: &Value) {
        let (Value::Push(items) | Value::Array(items)) = push else {
            return;
        };
        let [kind, channel, rest @ ..] = items.as_slice() else {
            return;
        };
        let (Some(kind), Some(name)) = (kind.as_bytes(), channel.as_bytes()) else {
            return;
        };
        match kind {
            b"ssubscribe" => {
                let known = self
                    .channels
                    .get_mut(name)
                    .filter(|channel| channel.node.as_ref() == Some(node));
                if let Some(channel) = known {
                    channel.state = ChannelState::Confirmed;
                    self.outputs
                        .push_back(SubscriptionOutput::Resubscribed { channel: name.to_vec() });
                }
            }
            b"sunsubscribe" if self.unsubscribing.remove(&(node.clone(), name.to_vec())) => {}
            b"sunsubscribe" => {
                // Unsolicited: the slot has moved away from the node.
                self.interrupt(node, Some(name));
                self.outputs.push_back(SubscriptionOutput::Refresh);
            }
            b"smessage" => {
                if let (true, Some(payload)) =
                    (self.channels.contains_key(name), rest.first().and_then(Value::as_bytes))
                {
                    self.outputs.push_back(SubscriptionOutput::Message {
                        channel: name.to_vec(),
                        payload: payload.to_vec(),
                    });
                }
            }
            _ => {}
        }
    }

    /// Call this when a node rejects `SSUBSCRIBE` for these channels (`MOVED`, `CLUSTERDOWN`). They are retried with
    /// the next slot map.
    pub fn refused<C: AsRef<[u8]>>(&mut self, node: &Address, channels: &[C]) {
        for channel in channels {
            self.interrupt(node, Some(channel.as_ref()));
        }
        self.outputs.push_back(SubscriptionOutput::Refresh);
    }

    /// Call this when the connection to a node is lost. Its subscriptions are restored with the next slot map.
    pub fn lost(&mut self, node: &Address) {
        self.unsubscribing.retain(|(at, _)| at != node);
        self.interrupt(node, None);
        self.outputs.push_back(SubscriptionOutput::Refresh);
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<SubscriptionOutput> {
        self.outputs.pop_front()
    }

    /// Returns the channels whose subscriptions are currently confirmed.
    pub fn standing(&self) -> impl Iterator<Item = &[u8]> {
        let confirmed = self
            .channels
            .iter()
            .filter(|(_, channel)| channel.state == ChannelState::Confirmed);
        confirmed.map(|(name, _)| name.as_slice())
    }

    /// Returns a hash of the whole state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    /// Resets a node's subscriptions, or only the one to `only`. They wait for the next map.
    fn interrupt(&mut self, node: &Address, only: Option<&[u8]>) {
        for (name, channel) in &mut self.channels {
            if channel.node.as_ref() == Some(node) && only.is_none_or(|only| only == name) {
                if channel.state == ChannelState::Confirmed {
                    self.outputs
                        .push_back(SubscriptionOutput::Interrupted { channel: name.clone() });
                }
                *channel = Channel {
                    node: None,
                    state: ChannelState::Wanted,
                };
            }
        }
    }

    /// Subscribes each channel on the node that serves its slot, with one command per node and slot.
    fn reconcile(&mut self) {
        let mut unsubscribing: BTreeMap<(Address, u16), Vec<Vec<u8>>> = BTreeMap::new();
        let mut subscribing: BTreeMap<(Address, u16), Vec<Vec<u8>>> = BTreeMap::new();
        for (name, channel) in &mut self.channels {
            let slot = key_slot(name);
            let node = self.map.node_for_slot(slot).and_then(|node| node.address.clone());
            let Some(node) = node.filter(|node| channel.node.as_ref() != Some(node)) else {
                continue;
            };
            if let Some(before) = channel.node.replace(node.clone()) {
                if channel.state == ChannelState::Confirmed {
                    self.outputs
                        .push_back(SubscriptionOutput::Interrupted { channel: name.clone() });
                }
                self.unsubscribing.insert((before.clone(), name.clone()));
                unsubscribing.entry((before, slot)).or_default().push(name.clone());
            }
            channel.state = ChannelState::Requested;
            subscribing.entry((node, slot)).or_default().push(name.clone());
        }
        for ((node, _), channels) in unsubscribing {
            self.outputs
                .push_back(SubscriptionOutput::Unsubscribe { node, channels });
        }
        for ((node, _), channels) in subscribing {
            self.outputs.push_back(SubscriptionOutput::Subscribe { node, channels });
        }
    }
}
