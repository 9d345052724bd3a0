//! Subscriptions: their connections, and how they resume after a lost socket or a moved slot.
//!
//! In a cluster, each node publishes only its own keyspace events. So a subscription that can match them is repeated on
//! every primary. Those connections deliver only such events, and the main one only the other messages.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use super::cluster::state::Cluster;
use super::connections::command_queue::{PendingRequest, RequestKind, RequestQueue};
use super::connections::connection::{Connection, Purpose};
use super::connections::pending_outputs::Queued;
use super::connections::pubsub::{self, Channels, Incoming, Subscribed, Subscription, subscription_of};
use super::context::Context;
use super::reports::error::Error;
use super::reports::events::{Event, EventKind, Level};
use crate::cluster::{Address, ClusterNode, Health, NodeRole, SlotMap, key_slot};
use crate::command::{CommandName, is_node_local};
use crate::resp::write_command;

fn subscribe_command((channels, name): &Subscription) -> Vec<u8> {
    let mut bytes = Vec::new();
    write_command(&[channels.commands()[0].as_bytes(), name], &mut bytes);
    bytes
}

/// Unsubscribes from a subscription that the server confirms after the caller has ended it. The caller's own
/// unsubscribe may have timed out unsent.
fn end_unwanted(queue: &mut RequestQueue, (channels, name): &Subscription) {
    let argv = [channels.commands()[1].as_bytes(), name];
    // This kind does not follow redirects: the target node may have a new subscription of the same name.
    let pending = PendingRequest::internal(RequestKind::Resubscribe);
    queue.push(pending, |buffer| write_command(&argv, buffer));
}

/// The size up to which a driver should keep a subscriber's unread messages. Count each as its channel, its payload and
/// [`MESSAGE_OVERHEAD`]. That holds any burst that a server buffers by default.
pub const MAX_UNREAD_BYTES: usize = 128 << 20;

/// The bytes that an unread message counts for, beside its channel and its payload.
pub const MESSAGE_OVERHEAD: usize = 128;

/// How often a subscriber of keyspace events looks for new primaries, in milliseconds.
const MAP_INTERVAL_MS: u64 = 2_000;

/// The meaning of a reply on a subscriber's connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Received {
    Message,
    /// It answers the first command.
    Reply,
    Other,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Subscriptions {
    /// The connection for all but a cluster's sharded subscriptions.
    main: Option<usize>,
    /// The subscriptions that callers have requested and not ended, and those of them that every primary needs.
    wanted: Subscribed,
    node_local: Subscribed,
    /// Why subscriptions cannot be resumed.
    errors: BTreeMap<Subscription, Error>,
    /// Whether the main connection sends nothing, because its confirmation must follow those of the primaries.
    awaits_primaries: bool,
    refresh_at: u64,
    /// The primaries that were in no slot map. They have keys while they import their first slot.
    unlisted: Vec<ClusterNode>,
    /// Whether an ACL forbids `CLUSTER NODES`. Further attempts would fill the server's ACL log.
    are_members_hidden: bool,
}

fn node_connections(cx: &Context<'_>) -> Vec<usize> {
    cx.connections.indexes(|other| other.purpose == Purpose::NodeEvents)
}

fn subscribe_on(cx: &mut Context<'_>, index: usize, subscription: &Subscription) {
    cx.connections[index].subscribed.insert(subscription.clone());
    cx.push_bytes(
        index,
        PendingRequest::internal(RequestKind::Resubscribe),
        &subscribe_command(subscription),
    );
}

/// Returns the connection for sharded subscriptions to `address`, or else to the slot's owner.
fn shard_subscriber(cx: &mut Context<'_>, slot: u16, address: Option<Address>) -> usize {
    let address = address.or_else(|| cx.owner_of(slot));
    let is_owner_known = address.is_some();
    let address = address.unwrap_or_else(|| cx.config.servers.first().clone());
    let existing = cx.connections.find(|connection| {
        connection.purpose == Purpose::Subscriptions && connection.slot.is_some() && connection.address == address
    });
    existing.unwrap_or_else(|| {
        let index = cx.connections.add(Purpose::Subscriptions, address);
        cx.connections[index].slot = Some(slot);
        cx.connections[index].is_owner_known = is_owner_known;
        index
    })
}

/// Returns whether a connection still has the subscription that `command` requests.
pub(super) fn is_subscribed(connection: &Connection, command: &[u8]) -> bool {
    subscription_of(command).is_some_and(|subscription| connection.subscribed.contains(&subscription))
}

/// Restores the subscriptions of a connection that has lost its socket.
pub(super) fn resubscribe(cx: &mut Context<'_>, index: usize, was_established: bool) {
    let connection = &mut cx.connections[index];
    let subscribed = core::mem::take(&mut connection.subscribed);
    connection.retries.remove_internal();
    if was_established && !subscribed.is_empty() {
        cx.outbox.push(Queued::Interrupted);
    }
    for subscription in subscribed {
        let target = match subscription.0 {
            Channels::Sharded if cx.cluster.is_some() => {
                let slot = key_slot(&subscription.1);
                let target = shard_subscriber(cx, slot, None);
                // The connection's original slot may have moved, and would route it to another node.
                cx.connections[target].slot = Some(slot);
                target
            }
            _ => index,
        };
        let (pending, bytes) = (
            PendingRequest::internal(RequestKind::Resubscribe),
            subscribe_command(&subscription),
        );
        cx.connections[target].subscribed.insert(subscription);
        match target == index {
            // The caller opens this one, after its backoff.
            true => {
                _ = cx.connections[index].queue.push(pending, |buffer| buffer.extend(bytes));
            }
            false => cx.push_bytes(target, pending, &bytes),
        }
    }
}

/// Sends a sharded pub/sub command to its slot's new owner: at the given address, or else according to the slot
/// map.
pub(super) fn move_subscription(
    cx: &mut Context<'_>,
    from: usize,
    (slot, address): (u16, Option<Address>),
    pending: PendingRequest,
    command: &[u8],
) {
    let moved = subscription_of(command).and_then(|moved| cx.connections[from].subscribed.take(&moved));
    if moved.is_some() || pending.kind != RequestKind::Resubscribe {
        let target = shard_subscriber(cx, slot, address);
        cx.connections[target].subscribed.extend(moved);
        cx.push_bytes(target, pending, command);
    }
}

/// Resubscribes to a sharded channel whose slot has left the server.
fn follow_channel(cx: &mut Context<'_>, index: usize, name: Vec<u8>) {
    cx.outbox.push(Queued::Interrupted);
    cx.refresh_map();
    let (slot, command) = (key_slot(&name), subscribe_command(&(Channels::Sharded, name)));
    let pending = PendingRequest::internal(RequestKind::Resubscribe);
    move_subscription(cx, index, (slot, None), pending, &command);
}

impl Subscriptions {
    /// Returns the connection of the request.
    pub(super) fn subscribe(
        &mut self,
        cx: &mut Context<'_>,
        pending: PendingRequest,
        subscription: &Subscription,
    ) -> usize {
        let (channels, name) = subscription;
        let is_local = *channels != Channels::Sharded && is_node_local(name, *channels == Channels::Matching);
        if is_local && cx.cluster.is_some() && self.node_local.insert(subscription.clone()) {
            node_connections(cx)
                .into_iter()
                .for_each(|index| subscribe_on(cx, index, subscription));
            self.awaits_primaries = true;
            self.add_primaries(cx);
        }
        self.wanted.insert(subscription.clone());
        self.submit(cx, pending, channels.commands()[0], subscription)
    }

    /// Returns the connection of the request.
    pub(super) fn unsubscribe(
        &mut self,
        cx: &mut Context<'_>,
        pending: PendingRequest,
        subscription: &Subscription,
    ) -> usize {
        let index = self.submit(cx, pending, subscription.0.commands()[1], subscription);
        cx.connections[index].subscribed.remove(subscription);
        self.wanted.remove(subscription);
        self.errors.remove(subscription);
        if self.node_local.remove(subscription) {
            for index in node_connections(cx) {
                cx.connections[index].subscribed.remove(subscription);
                cx.connections[index].last_activity = cx.now;
                end_unwanted(&mut cx.connections[index].queue, subscription);
                cx.connections.schedule(index);
            }
        }
        index
    }

    /// Queues a caller's command on the connection that has the subscription, or will have it. Returns that connection.
    fn submit(
        &mut self,
        cx: &mut Context<'_>,
        pending: PendingRequest,
        name: CommandName,
        subscription: &Subscription,
    ) -> usize {
        let index = if subscription.0 == Channels::Sharded && cx.cluster.is_some() {
            let current = cx
                .connections
                .find(|connection| connection.subscribed.contains(subscription));
            current.unwrap_or_else(|| shard_subscriber(cx, key_slot(&subscription.1), None))
        } else {
            *self
                .main
                .insert(cx.connections.existing_or_new(self.main, Purpose::Subscriptions))
        };
        let pending = PendingRequest {
            name,
            is_idempotent: true,
            ..pending
        };
        cx.push(index, pending, &[name.as_bytes(), &subscription.1]);
        index
    }

    pub(super) fn error(&self, subscription: &Subscription) -> Option<&Error> {
        self.errors.get(subscription)
    }

    /// Handles the last reply of a subscriber's connection.
    pub(super) fn received(&mut self, cx: &mut Context<'_>, index: usize) -> Received {
        let connection = &mut cx.connections[index];
        let (queue, is_for_node) = (&connection.queue, connection.purpose == Purpose::NodeEvents);
        let Some(reply) = connection.reply() else {
            return Received::Other;
        };
        match pubsub::classify(
            &reply,
            queue.first().map(|first| queue.bytes(first)).unwrap_or_default(),
        ) {
            Incoming::Message => {
                let is_local = !self.node_local.is_empty() && pubsub::is_keyspace_event(&reply);
                return if is_local == is_for_node {
                    Received::Message
                } else {
                    Received::Other
                };
            }
            Incoming::SlotMoved(name) => {
                follow_channel(cx, index, name);
                return Received::Other;
            }
            Incoming::Subscribed(subscription) if !self.wanted.contains(&subscription) => {
                end_unwanted(&mut connection.queue, &subscription);
            }
            Incoming::Subscribed(subscription) => {
                if !self.node_local.contains(&subscription) || self.is_refused_by(&subscription, &connection.address) {
                    self.errors.remove(&subscription);
                }
                if queue
                    .first()
                    .is_some_and(|first| first.kind == RequestKind::Resubscribe)
                    && !self.awaits_primaries
                {
                    cx.outbox.emit(|| Event {
                        channel: Some(String::from_utf8_lossy(&subscription.1).into_owned()),
                        ..Event::new(EventKind::Resubscribe, Level::Warning, Some(&connection.address), None)
                    });
                }
                connection.subscribed.insert(subscription);
            }
            // A later subscription may be queued, which must survive a lost socket.
            Incoming::Unsubscribed(_) if is_for_node => {}
            Incoming::Unsubscribed(subscription) => _ = connection.subscribed.remove(&subscription),
            // An invalidation is ignored, since no cached reply came over this connection.
            Incoming::Other if reply.is_push() => return Received::Other,
            Incoming::Other => {}
        }
        Received::Reply
    }

    fn is_refused_by(&self, subscription: &Subscription, node: &Address) -> bool {
        matches!(self.error(subscription), Some(Error::Refused { address, .. } | Error::Protocol { address, .. }) if address == node)
    }

    pub(super) fn resubscription_refused(
        &mut self,
        cx: &mut Context<'_>,
        index: usize,
        command: &[u8],
        message: String,
    ) {
        let address = cx.connections[index].address.clone();
        let refused = if is_subscribed(&cx.connections[index], command) {
            subscription_of(command)
        } else {
            None
        };
        self.report(cx, refused.into_iter().collect(), &Error::Refused { address, message });
    }

    /// Records why none of a connection's subscriptions can resume.
    pub(super) fn connection_refused(&mut self, cx: &mut Context<'_>, index: usize, error: &Error) {
        let subscriptions = cx.connections[index].subscribed.iter().cloned().collect();
        self.report(cx, subscriptions, error);
    }

    fn report(&mut self, cx: &mut Context<'_>, subscriptions: Vec<Subscription>, error: &Error) {
        let mut is_new = false;
        for subscription in subscriptions {
            let old = self.errors.insert(subscription, error.clone());
            // In a cluster, each attempt may go to another node.
            is_new |= match (&old, error) {
                (Some(Error::Refused { message: old, .. }), Error::Refused { message, .. }) => old != message,
                _ => old.as_ref() != Some(error),
            };
        }
        cx.outbox.extend(is_new.then_some(Queued::Interrupted));
    }

    // ---- keyspace events

    fn primaries(&self, cx: &Context<'_>) -> Vec<Address> {
        let listed = cx.cluster.as_deref().map(Cluster::primaries).unwrap_or_default();
        let has_hostname = |node: &ClusterNode| {
            node.address
                .as_ref()
                .is_some_and(|address| address.host.parse::<IpAddr>().is_err())
        };
        let uses_hostnames = cx.map().is_some_and(|map| map.nodes().iter().any(has_hostname));
        let unlisted = self.unlisted.iter().filter_map(|node| {
            let address = node.address.as_ref()?;
            let hostname = if uses_hostnames { node.hostname.as_ref() } else { None };
            Some(Address::new(hostname.unwrap_or(&address.host).as_str(), address.port))
        });
        listed.into_iter().chain(unlisted).collect()
    }

    fn add_primaries(&self, cx: &mut Context<'_>) {
        if self.node_local.is_empty() {
            return;
        }
        for node in self.primaries(cx) {
            if cx
                .connections
                .iter()
                .all(|other| other.purpose != Purpose::NodeEvents || other.address != node)
            {
                let index = cx.connections.add(Purpose::NodeEvents, node);
                self.node_local
                    .iter()
                    .for_each(|subscription| subscribe_on(cx, index, subscription));
                let has_gap = |main: usize| !cx.connections[main].subscribed.is_disjoint(&self.node_local);
                cx.outbox
                    .extend(self.main.is_some_and(has_gap).then_some(Queued::Interrupted));
            }
        }
    }

    /// Follows a new slot map, which has come over this connection.
    pub(super) fn map_changed(&mut self, cx: &mut Context<'_>, index: usize) {
        self.refresh_at = cx.now.saturating_add(MAP_INTERVAL_MS);
        if self.node_local.is_empty() {
            self.unlisted.clear();
        } else if !self.are_members_hidden {
            cx.push(
                index,
                PendingRequest::internal(RequestKind::Members),
                &[b"CLUSTER", b"NODES"],
            );
        }
        self.follow_primaries(cx);
    }

    /// Handles a connection's last reply, which answers `CLUSTER NODES`.
    pub(super) fn members_replied(&mut self, cx: &mut Context<'_>, index: usize) {
        let Some(reply) = cx.connections[index].reply() else {
            return;
        };
        let text = reply.as_bytes().unwrap_or_default();
        self.are_members_hidden = text.starts_with(b"NOPERM");
        if let Ok(text) = str::from_utf8(text)
            && let Ok(view) = SlotMap::from_nodes_text(text, &cx.connections[index].address)
        {
            let is_primary = |node: &&ClusterNode| node.role == NodeRole::Primary && node.health == Health::Online;
            self.unlisted = view.nodes().iter().filter(is_primary).cloned().collect();
            self.follow_primaries(cx);
        }
    }

    /// A replica would repeat the events of its primary.
    fn follow_primaries(&mut self, cx: &mut Context<'_>) {
        let listed = cx.map().map(SlotMap::nodes).unwrap_or_default();
        self.unlisted
            .retain(|node| listed.iter().all(|other| other.id != node.id));
        let primaries = self.primaries(cx);
        for index in node_connections(cx) {
            if !primaries.contains(&cx.connections[index].address) {
                cx.connections[index].close_socket(cx.outbox);
                cx.outbox.record_disconnect(&mut cx.connections[index]);
                cx.connections.release(index);
            }
        }
        self.add_primaries(cx);
    }

    pub(super) fn is_paused(&self, index: usize) -> bool {
        self.awaits_primaries && self.main == Some(index)
    }

    /// Lets the main connection go on, once each primary has confirmed or failed.
    #[inline]
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) {
        if !self.awaits_primaries {
            return;
        }
        let Some(main) = self.main else {
            return;
        };
        let nodes = || {
            cx.connections
                .iter()
                .filter(|other| other.purpose == Purpose::NodeEvents)
        };
        if cx.connections[main].is_established() && nodes().all(|node| node.queue.is_empty() || node.failures > 0) {
            cx.outbox.extend(
                nodes()
                    .any(|node| !node.queue.is_empty())
                    .then_some(Queued::Interrupted),
            );
            self.awaits_primaries = false;
            cx.connections.schedule(main);
        }
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        (!self.node_local.is_empty()).then_some(self.refresh_at)
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        if self.next_tick_ms().is_some_and(|at| at <= cx.now) {
            self.refresh_at = cx.now.saturating_add(MAP_INTERVAL_MS);
            cx.refresh_map();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn a_pattern_gets_keyspace_events_from_primaries_and_other_messages_once() {
        let (mut fixture, mut subscriptions) = (Fixture::new("redis-cluster://a"), Subscriptions::default());
        let node = fixture.open(Purpose::NodeEvents);
        subscriptions.subscribe(&mut fixture.cx(), request(1, "").0, &(Channels::Matching, b"_*".into()));
        let main = subscriptions.main.expect("a connection");
        assert_eq!(
            (&*fixture.send(node), subscriptions.is_paused(main)),
            ("PSUBSCRIBE _*", true)
        );
        for (channel, source) in [("__keyevent@0__:del", node), ("_news", main)] {
            for index in [node, main] {
                fixture.receive(index, &alloc::format!(">4\r\n+pmessage\r\n+_*\r\n+{channel}\r\n+k\r\n"));
                assert_eq!(
                    subscriptions.received(&mut fixture.cx(), index) == Received::Message,
                    index == source
                );
            }
        }
    }
}
