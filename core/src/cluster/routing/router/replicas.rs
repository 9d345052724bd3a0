//! Keeps reads away from replicas that have lost their primaries, or have no data yet. Slot maps do not show that, so
//! a `ROLE` precedes a read once a second.

use alloc::vec::Vec;

use super::{Flight, NO_REQUEST, Router};
use crate::cluster::{Address, Shard};
use crate::resp::{Value, write_command};
use crate::sorted_map::SortedMap;

const CHECK_INTERVAL_MS: u64 = 1_000;

pub(super) type Checks = SortedMap<Address, Check>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Check {
    send: u64,
    valid_until: u64,
    is_stale: bool,
}

impl Router {
    #[cfg(feature = "client")]
    pub(crate) fn check_replicas(&mut self) {
        *self.replicas = Some(Checks::new());
    }

    pub(super) fn check_replica(&mut self, node: &Address, now: u64) {
        let Some(checks) = &mut *self.replicas else { return };
        if checks.get(node).is_some_and(|check| now < check.valid_until) {
            return;
        }
        let (send, valid_until) = (self.next, now.saturating_add(CHECK_INTERVAL_MS));
        self.next += 1;
        checks.retain(|_, check| now < check.valid_until || self.flights.contains_key(&check.send));
        checks.insert(
            node.clone(),
            Check {
                send,
                valid_until,
                is_stale: false,
            },
        );
        let mut bytes = Vec::new();
        write_command(&[b"ROLE"], &mut bytes);
        self.emit_send(send, Flight::new(NO_REQUEST, 0, node.clone(), now), bytes, true);
    }

    /// Handles the reply to `ROLE`. If the replica is stale, the reads behind it are routed again.
    pub(super) fn learn_replica_state(&mut self, send: u64, node: &Address, reply: &Value, now: u64) {
        let check = self.replicas.as_mut().and_then(|checks| checks.get_mut(node));
        let Some(check) = check.filter(|check| check.send == send) else {
            return;
        };
        // A refusal would fill the server's ACL log.
        let interval = CHECK_INTERVAL_MS * if reply.is_error() { 3_600 } else { 1 };
        check.valid_until = now.saturating_add(interval);
        check.is_stale = reply
            .items()
            .get(3)
            .and_then(Value::as_bytes)
            .is_some_and(|link| link != b"connected");
        if !check.is_stale {
            return;
        }
        let mut reads = Vec::new();
        for (_, flight) in self.flights.range_mut(send..) {
            let is_read = self
                .requests
                .get(flight.request)
                .is_some_and(|request| request.readonly);
            if is_read && flight.node == *node && !flight.waits.is_dedicated() && !flight.abandoned.0 {
                reads.push((core::mem::replace(&mut flight.request, NO_REQUEST), flight.part));
            }
        }
        reads
            .into_iter()
            .for_each(|(request, part)| self.send_again(request, part, now));
    }

    pub(super) fn is_stale_replica(&self, node: &Address, now: u64) -> bool {
        let check = self.replicas.as_ref().and_then(|checks| checks.get(node));
        check.is_some_and(|check| check.is_stale && now < check.valid_until)
    }

    /// Removes a shard's stale replicas, unless they are the last resort because its primary does not answer.
    pub(super) fn drop_stale_replicas(&self, shard: &mut Shard, now: u64) {
        let address = |index: u16| self.map.node(index)?.address.as_ref();
        if shard
            .primary
            .and_then(address)
            .is_some_and(|primary| !self.is_avoided(primary))
        {
            shard
                .replicas
                .retain(|index| address(*index).is_some_and(|node| !self.is_stale_replica(node, now)));
        }
    }
}
