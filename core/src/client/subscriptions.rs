//! Subscriptions: their connections, and how they resume after a lost socket or a moved slot.

use alloc::string::String;
use alloc::vec::Vec;

use super::connection::Purpose;
use super::error::Error;
use super::machine::{Client, Queued};
use super::pubsub::{Channels, Subscription, subscription_of};
use super::queue::{PendingRequest, RequestKind, RequestQueue};
use crate::cluster::{Address, key_slot};
use crate::resp::write_command;

fn subscribe_command((channels, name): &Subscription) -> Vec<u8> {
    let mut bytes = Vec::new();
    write_command(&[channels.commands()[0].as_bytes(), name], &mut bytes);
    bytes
}

/// Unsubscribes from a subscription that the server confirms after the caller has ended it. The caller's own
/// unsubscribe may have timed out unsent.
pub(super) fn end_unwanted(queue: &mut RequestQueue, (channels, name): &Subscription) {
    let argv = [channels.commands()[1].as_bytes(), name];
    // This kind does not follow redirects: the target node may have a new subscription of the same name.
    let pending = PendingRequest::internal(RequestKind::Resubscribe);
    queue.push(pending, |buffer| write_command(&argv, buffer));
}

impl Client {
    /// Subscribes to a channel or a pattern, and returns the ID of the request whose [`Done`](super::Output::Done)
    /// confirms it. Messages are emitted as [`Message`](super::Output::Message). The client resubscribes after a
    /// reconnect. `now` is in milliseconds.
    pub fn subscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.now = now;
        let subscription = (channels, name.to_vec());
        let index = self.subscriber_for(&subscription);
        self.wanted_subscriptions.insert(subscription);
        self.submit_subscription(index, channels.commands()[0], name)
    }

    /// Unsubscribes from a channel or a pattern, and returns the ID of the request whose [`Done`](super::Output::Done)
    /// confirms it. `now` is in milliseconds.
    pub fn unsubscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.now = now;
        let subscription = (channels, name.to_vec());
        let index = self.subscriber_for(&subscription);
        self.connections[index].subscribed.remove(&subscription);
        self.wanted_subscriptions.remove(&subscription);
        self.subscription_errors.remove(&subscription);
        self.submit_subscription(index, channels.commands()[1], name)
    }

    /// Returns the error that prevents resubscribing, if any: the server rejects the credentials or the channel. The
    /// client keeps retrying, and emits [`Interrupted`](super::Output::Interrupted) for each new error.
    pub fn subscription_error(&self, channels: Channels, name: &[u8]) -> Option<&Error> {
        self.subscription_errors.get(&(channels, name.to_vec()))
    }

    fn submit_subscription(&mut self, index: usize, command: &'static str, name: &[u8]) -> u64 {
        let pending = PendingRequest {
            name: command,
            is_idempotent: true,
            ..self.new_request(Some(0))
        };
        self.push(index, pending, |buffer| {
            write_command(&[command.as_bytes(), name], buffer);
        });
        pending.request
    }

    /// Returns the connection that has a subscription, or will have it.
    fn subscriber_for(&mut self, subscription: &Subscription) -> usize {
        if subscription.0 == Channels::Sharded && self.cluster.is_some() {
            let current = self.find(|connection| connection.subscribed.contains(subscription));
            return current.unwrap_or_else(|| self.shard_subscriber(key_slot(&subscription.1), None));
        }
        let index = self.existing_or_new(self.subscriber, Purpose::Subscriptions);
        *self.subscriber.insert(index)
    }

    /// Returns the connection for sharded subscriptions to `address`, or else to the slot's owner.
    fn shard_subscriber(&mut self, slot: u16, address: Option<Address>) -> usize {
        let address = address.or_else(|| self.owner_of(slot));
        let is_owner_known = address.is_some();
        let address = address.unwrap_or_else(|| self.config.servers.first().clone());
        let existing = self.find(|connection| {
            connection.purpose == Purpose::Subscriptions && connection.slot.is_some() && connection.address == address
        });
        existing.unwrap_or_else(|| {
            let index = self.add_connection(Purpose::Subscriptions, address);
            (self.connections[index].slot, self.connections[index].is_owner_known) = (Some(slot), is_owner_known);
            index
        })
    }

    /// Restores the subscriptions of a connection that has lost its socket.
    pub(super) fn resubscribe(&mut self, index: usize, was_established: bool) {
        let connection = &mut self.connections[index];
        let subscribed = core::mem::take(&mut connection.subscribed);
        connection.retries.remove_internal();
        // The slot may have another owner by now. After a second failure, every node may have a new address.
        let is_wanted = !subscribed.is_empty() || !connection.queue.is_empty();
        if is_wanted && (connection.slot.is_some() || connection.failures > 1) {
            self.refresh_map();
        }
        if was_established && !subscribed.is_empty() {
            self.outputs.push_back(Queued::Interrupted);
        }
        for subscription in subscribed {
            let target = match subscription.0 {
                Channels::Sharded if self.cluster.is_some() => {
                    let slot = key_slot(&subscription.1);
                    let target = self.shard_subscriber(slot, None);
                    // The connection's original slot may have moved, and would route it to another node.
                    self.connections[target].slot = Some(slot);
                    target
                }
                _ => index,
            };
            let (pending, bytes) = (
                PendingRequest::internal(RequestKind::Resubscribe),
                subscribe_command(&subscription),
            );
            self.connections[target].subscribed.insert(subscription);
            match target == index {
                // The caller opens this one, after its backoff.
                true => {
                    _ = self.connections[index]
                        .queue
                        .push(pending, |buffer| buffer.extend(bytes));
                }
                false => self.push_bytes(target, pending, &bytes),
            }
        }
    }

    /// Sends a sharded pub/sub command to its slot's new owner: at the given address, or else according to the slot
    /// map.
    pub(super) fn move_subscription(
        &mut self,
        from: usize,
        (slot, address): (u16, Option<Address>),
        pending: PendingRequest,
        command: &[u8],
    ) {
        self.refresh_map();
        let moved = subscription_of(command).and_then(|moved| self.connections[from].subscribed.take(&moved));
        if moved.is_some() || pending.kind != RequestKind::Resubscribe {
            let target = self.shard_subscriber(slot, address);
            self.connections[target].subscribed.extend(moved);
            self.push_bytes(target, pending, command);
        }
        self.poll_router();
    }

    /// Resubscribes to a sharded channel whose slot has left the server.
    pub(super) fn follow_channel(&mut self, index: usize, name: Vec<u8>) {
        self.outputs.push_back(Queued::Interrupted);
        let (slot, command) = (key_slot(&name), subscribe_command(&(Channels::Sharded, name)));
        let pending = PendingRequest::internal(RequestKind::Resubscribe);
        self.move_subscription(index, (slot, None), pending, &command);
    }

    /// Returns whether a connection still has the subscription that `command` requests.
    pub(super) fn is_subscribed(&self, index: usize, command: &[u8]) -> bool {
        subscription_of(command).is_some_and(|subscription| self.connections[index].subscribed.contains(&subscription))
    }

    pub(super) fn resubscription_refused(&mut self, index: usize, command: &[u8], message: String) {
        let address = self.connections[index].address.clone();
        let refused = subscription_of(command).filter(|_| self.is_subscribed(index, command));
        self.report(refused.into_iter().collect(), &Error::Refused { address, message });
    }

    /// Records why none of a connection's subscriptions can resume.
    pub(super) fn report_subscriptions(&mut self, index: usize, error: &Error) {
        self.report(self.connections[index].subscribed.iter().cloned().collect(), error);
    }

    fn report(&mut self, subscriptions: Vec<Subscription>, error: &Error) {
        let mut is_new = false;
        for subscription in subscriptions {
            let old = self.subscription_errors.insert(subscription, error.clone());
            // In a cluster, each attempt may go to another node.
            is_new |= match (&old, error) {
                (Some(Error::Refused { message: old, .. }), Error::Refused { message, .. }) => old != message,
                _ => old.as_ref() != Some(error),
            };
        }
        self.outputs.extend(is_new.then_some(Queued::Interrupted));
    }
}
