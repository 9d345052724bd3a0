//! Sharded pub/sub across a cluster that changes.

use quorate::cluster::{ShardSubscriptions, SubscriptionOutput};
use quorate::resp::encode_command;

use super::address::quorate_cluster_address;
use super::map::quorate_cluster_map;
use crate::boundary;
use crate::bytes::{checked, quorate_bytes};
use crate::error::*;
use crate::handle::{Handle, put_list};
use crate::lifecycle::lifecycle;
use crate::machine::{Machine, MachineHandle, machine, update, write_view};
use crate::resp::decoder::quorate_resp_decoder;
use crate::resp::reply::one_value;
use crate::resp::value::quorate_resp_value;
use crate::text::Texts;

/// Keeps subscriptions to sharded channels where their slots are. It opens no connection: tell it what happened, and do what its
/// outputs say.
pub struct quorate_cluster_subscriptions(Machine<ShardSubscriptions, Polled>);
machine!(
    quorate_cluster_subscriptions(ShardSubscriptions, Polled),
    b"Qsubscr\x01"
);
lifecycle!(quorate_cluster_subscriptions: free, state, from_state);

/// What an output of subscriptions is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_subscription_kind {
    /// What a newer core says and this header does not know.
    QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED = 0,
    /// Send `wire`, an SSUBSCRIBE with these channels, all of one slot, to `node`.
    QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE = 1,
    /// Send `wire`, a SUNSUBSCRIBE with these channels, to `node`.
    QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE = 2,
    /// Ask for a new map, and hand it to quorate_cluster_subscriptions_topology.
    QUORATE_CLUSTER_SUBSCRIPTION_REFRESH = 3,
    /// `payload` came on the one channel.
    QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE = 4,
    /// From here to its next RESUBSCRIBED, messages on the one channel may be missed: its slot moved, or the connection was lost.
    QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED = 5,
    /// Messages on the one channel come again, or for the first time.
    QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED = 6,
}

use quorate_cluster_subscription_kind::*;

/// What the caller must do, or may want to know. Its views are valid until the next poll of the subscriptions, or until they are freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_subscription_output {
    /// What it is, and which of the others say something.
    pub kind: quorate_cluster_subscription_kind,
    /// Which node.
    pub node: quorate_cluster_address,
    /// Which channels.
    pub channels: *const quorate_bytes,
    /// How many.
    pub count: usize,
    /// A command as it goes over the wire.
    pub wire: quorate_bytes,
    /// What a message says.
    pub payload: quorate_bytes,
}

/// The output that was polled last.
#[derive(Default)]
pub(crate) struct Polled {
    texts: Texts,
    names: Vec<Vec<u8>>,
    channels: Vec<quorate_bytes>,
    wire: Vec<u8>,
    payload: Vec<u8>,
    /// Copies, so that they can be handed back in to end them.
    standing_names: Vec<Vec<u8>>,
    standing: Vec<quorate_bytes>,
}

impl Polled {
    fn keep(&mut self, output: SubscriptionOutput) -> quorate_cluster_subscription_output {
        self.texts.clear();
        self.wire.clear();
        self.payload.clear();
        let one = |channel| (None, vec![channel]);
        let (kind, (node, names)) = match output {
            SubscriptionOutput::Subscribe { node, channels } => (
                QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE,
                (Some((node, "SSUBSCRIBE")), channels),
            ),
            SubscriptionOutput::Unsubscribe { node, channels } => (
                QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE,
                (Some((node, "SUNSUBSCRIBE")), channels),
            ),
            SubscriptionOutput::Refresh => (QUORATE_CLUSTER_SUBSCRIPTION_REFRESH, (None, Vec::new())),
            SubscriptionOutput::Message { channel, payload } => {
                self.payload = payload;
                (QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE, one(channel))
            }
            SubscriptionOutput::Interrupted { channel } => (QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED, one(channel)),
            SubscriptionOutput::Resubscribed { channel } => (QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED, one(channel)),
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => (QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED, (None, Vec::new())),
        };
        self.names = names;
        self.channels = self.names.iter().map(|name| quorate_bytes::of(name)).collect();
        if let Some((_, command)) = &node {
            let words: Vec<&[u8]> = [command.as_bytes()]
                .into_iter()
                .chain(self.names.iter().map(Vec::as_slice))
                .collect();
            encode_command(&words, &mut self.wire);
        }
        quorate_cluster_subscription_output {
            kind,
            node: quorate_cluster_address::of_some(node.as_ref().map(|(node, _)| node), &mut self.texts),
            channels: self.channels.as_ptr(),
            count: self.channels.len(),
            wire: quorate_bytes::of(&self.wire),
            payload: quorate_bytes::of(&self.payload),
        }
    }
}

/// No subscriptions, and no map. Free them with quorate_cluster_subscriptions_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_cluster_subscriptions_new() -> *mut quorate_cluster_subscriptions {
    boundary::guard(|| quorate_cluster_subscriptions::of(ShardSubscriptions::new()).open())
}

/// The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_poll(
    subscriptions: *mut quorate_cluster_subscriptions,
    output: *mut quorate_cluster_subscription_output,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        write_view(subscriptions, output, |all, polled| {
            all.poll().map(|next| polled.keep(next))
        })
    })
}

/// Subscribes to `count` channels. Those that are subscribed to already stay so.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_subscribe(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let channels = checked(channels, count)?;
        update(subscriptions, |all| all.subscribe(channels))
    })
}

/// Ends the subscriptions to `count` channels.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_unsubscribe(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let channels = checked(channels, count)?;
        update(subscriptions, |all| all.unsubscribe(channels))
    })
}

/// Takes a new map, which is copied: what is subscribed to at the wrong node goes to the right one.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_topology(
    subscriptions: *mut quorate_cluster_subscriptions,
    map: *const quorate_cluster_map,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let map = &quorate_cluster_map::get(map)?.machine().inner;
        update(subscriptions, |all| all.topology(map))
    })
}

/// A push came from a node, or, in RESP2, an array: a value that `decoder` gave out. What is not about sharded channels is not looked
/// at. QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_push(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (node, push) = (node.to_core()?, one_value(decoder, value)?);
        update(subscriptions, |all| all.push(&node, &push))
    })
}

/// A node refused SSUBSCRIBE for `count` channels (MOVED, CLUSTERDOWN): they are asked for again when there is a new map.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_refused(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let (node, channels) = (node.to_core()?, checked(channels, count)?);
        update(subscriptions, |all| all.refused(&node, channels))
    })
}

/// The connection to a node was lost, and its subscriptions with it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_lost(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
) -> quorate_status {
    // SAFETY: the caller's contract, as the header says it.
    boundary::status(|| unsafe {
        let node = node.to_core()?;
        update(subscriptions, |all| all.lost(&node))
    })
}

/// The channels that messages come from now: `count` of them. They are valid until the same is asked again, or until the subscriptions
/// are freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_standing(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *mut *const quorate_bytes,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the caller's contract, as the header says it.
        let Machine { inner, views, .. } =
            unsafe { quorate_cluster_subscriptions::get_mut(subscriptions) }?.machine_mut();
        views.standing_names = inner.standing().map(<[u8]>::to_vec).collect();
        views.standing = views
            .standing_names
            .iter()
            .map(|name| quorate_bytes::of(name))
            .collect();
        // SAFETY: the caller's contract.
        unsafe { put_list(channels, count, &views.standing) }
    })
}
