//! Sharded pub/sub subscriptions that follow their slots.

use quorate::cluster::{ShardSubscriptions, SubscriptionOutput};
use quorate::resp::write_command;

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

/// {@summary cluster::ShardSubscriptions} It does no IO: pass in each input, then carry out the outputs in order.
pub struct quorate_cluster_subscriptions(Machine<ShardSubscriptions, Polled>);
machine!(
    quorate_cluster_subscriptions(ShardSubscriptions, Polled),
    b"Qsubscr\x01"
);
lifecycle!(quorate_cluster_subscriptions: free, state, from_state);

/// The kind of an output of sharded subscriptions. {@members cluster::SubscriptionOutput}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_subscription_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED = 0,
    /// Send `wire` to `node`. It is an `SSUBSCRIBE` for `channels`, which are all of one slot.
    QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE = 1,
    /// Send `wire` to `node`. It is an `SUNSUBSCRIBE` for `channels`, which are all of one slot.
    QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE = 2,
    QUORATE_CLUSTER_SUBSCRIPTION_REFRESH = 3,
    /// {@core} See `channels[0]` and `payload`.
    QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE = 4,
    /// {@core} The channel is `channels[0]`.
    QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED = 5,
    /// {@core} The channel is `channels[0]`.
    QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED = 6,
}

use quorate_cluster_subscription_kind::*;

/// An action that the caller must carry out for sharded subscriptions, or a notification. Its views are valid until the
/// next poll, or until the subscriptions are freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_subscription_output {
    /// The kind of output, which selects the fields that apply.
    pub kind: quorate_cluster_subscription_kind,
    /// The address of the node to send `wire` to.
    pub node: quorate_cluster_address,
    /// The names of the channels that the output concerns.
    pub channels: *const quorate_bytes,
    /// The number of elements in `channels`.
    pub count: usize,
    /// The RESP-encoded `SSUBSCRIBE` or `SUNSUBSCRIBE` command to send.
    pub wire: quorate_bytes,
    /// The payload of a message.
    pub payload: quorate_bytes,
}

/// The storage behind the most recently polled output, and behind the list of confirmed channels.
#[derive(Default)]
pub(crate) struct Polled {
    texts: Texts,
    names: Vec<Vec<u8>>,
    channels: Vec<quorate_bytes>,
    wire: Vec<u8>,
    payload: Vec<u8>,
    /// Copies of the confirmed channels' names, so that the caller can pass them back in to unsubscribe.
    confirmed_names: Vec<Vec<u8>>,
    confirmed: Vec<quorate_bytes>,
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
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED, (None, Vec::new())),
        };
        self.names = names;
        self.channels = self.names.iter().map(|name| quorate_bytes::of(name)).collect();
        if let Some((_, command)) = &node {
            let words: Vec<&[u8]> = [command.as_bytes()]
                .into_iter()
                .chain(self.names.iter().map(Vec::as_slice))
                .collect();
            write_command(&words, &mut self.wire);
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

/// {@core cluster::ShardSubscriptions::new} Free it with quorate_cluster_subscriptions_free.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_cluster_subscriptions_new() -> *mut quorate_cluster_subscriptions {
    boundary::guard(|| quorate_cluster_subscriptions::of(ShardSubscriptions::new()).open())
}

/// Writes the next output to `output`. Its views are valid until the next poll, or until the subscriptions are freed.
///
/// Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_poll(
    subscriptions: *mut quorate_cluster_subscriptions,
    output: *mut quorate_cluster_subscription_output,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` is NULL or a live handle, and `output` is NULL or writable.
    boundary::status(|| unsafe {
        write_view(subscriptions, output, |tracker, polled| {
            tracker.poll().map(|next| polled.keep(next))
        })
    })
}

/// Subscribes to the `count` channels at `channels`. Existing subscriptions are unaffected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_subscribe(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` is NULL or a live handle, and `channels` has `count` readable
    // views.
    boundary::status(|| unsafe {
        let channels = checked(channels, count)?;
        update(subscriptions, |tracker| tracker.subscribe(channels))
    })
}

/// Unsubscribes from the `count` channels at `channels`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_unsubscribe(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` is NULL or a live handle, and `channels` has `count` readable
    // views.
    boundary::status(|| unsafe {
        let channels = checked(channels, count)?;
        update(subscriptions, |tracker| tracker.unsubscribe(channels))
    })
}

/// {@core cluster::ShardSubscriptions::topology} The map is copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_topology(
    subscriptions: *mut quorate_cluster_subscriptions,
    map: *const quorate_cluster_map,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` and `map` are NULL or live handles.
    boundary::status(|| unsafe {
        let map = &quorate_cluster_map::get(map)?.machine().inner;
        update(subscriptions, |tracker| tracker.topology(map))
    })
}

/// {@core cluster::ShardSubscriptions::push} `value` comes from `decoder`.
///
/// Returns QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_push(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
    decoder: *const quorate_resp_decoder,
    value: *const quorate_resp_value,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` and `decoder` are NULL or live handles, `node.host` is NULL or
    // NUL-terminated, and `value` is NULL or readable.
    boundary::status(|| unsafe {
        let (node, push) = (node.to_core()?, one_value(decoder, value)?);
        update(subscriptions, |tracker| tracker.push(&node, &push))
    })
}

/// {@core cluster::ShardSubscriptions::refused} `channels` has `count` elements.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_refused(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
    channels: *const quorate_bytes,
    count: usize,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` is NULL or a live handle, `node.host` is NULL or NUL-terminated,
    // and `channels` has `count` readable views.
    boundary::status(|| unsafe {
        let (node, channels) = (node.to_core()?, checked(channels, count)?);
        update(subscriptions, |tracker| tracker.refused(&node, channels))
    })
}

/// {@core cluster::ShardSubscriptions::lost}
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_lost(
    subscriptions: *mut quorate_cluster_subscriptions,
    node: quorate_cluster_address,
) -> quorate_status {
    // SAFETY: the header requires that `subscriptions` is NULL or a live handle, and `node.host` is NULL or
    // NUL-terminated.
    boundary::status(|| unsafe {
        let node = node.to_core()?;
        update(subscriptions, |tracker| tracker.lost(&node))
    })
}

/// Lists the channels whose subscriptions are currently confirmed. Writes the array to `channels` and its length to
/// `count`. The result is valid until this function is called again on the handle, or the handle is freed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_subscriptions_standing(
    subscriptions: *mut quorate_cluster_subscriptions,
    channels: *mut *const quorate_bytes,
    count: *mut usize,
) -> quorate_status {
    boundary::status(|| {
        // SAFETY: the header requires that `subscriptions` is NULL or a live handle.
        let Machine { inner, views, .. } =
            unsafe { quorate_cluster_subscriptions::get_mut(subscriptions) }?.machine_mut();
        views.confirmed_names = inner.standing().map(<[u8]>::to_vec).collect();
        views.confirmed = views
            .confirmed_names
            .iter()
            .map(|name| quorate_bytes::of(name))
            .collect();
        // SAFETY: the header requires that `channels` and `count` are NULL or writable.
        unsafe { put_list(channels, count, &views.confirmed) }
    })
}
