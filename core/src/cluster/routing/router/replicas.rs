//! Keeps reads away from replicas that have lost their primaries, or have no data yet. Slot maps do not show that, so
//! a `ROLE` precedes a read once a second.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{NO_REQUEST, Router};
use crate::cluster::{Address, ReadPolicy, Shard};
use crate::resp::Value;

const CHECK_INTERVAL_MS: u64 = 1_000;
const MAX_MAP_AGE_MS: u64 = 10_000;

pub(super) type Checks = BTreeMap<Address, Check>;

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Check {
    send: u64,
    valid_until: u64,
    is_stale: bool,
}

impl Router {
    /// Renews an old map before a read. No redirect announces a replica that is back, or new.
    pub(super) fn look_for_replicas(&mut self, now: u64) {
        let is_old = self
            .refreshed
            .is_some_and(|at| now.saturating_sub(at) >= MAX_MAP_AGE_MS);
        if is_old && self.learning.is_on && self.config.reads != ReadPolicy::Primary {
            self.avoided.retain(|_, until| *until > now);
            self.request_map(now);
        }
    }

    pub(super) fn check_replica(&mut self, node: &Address, now: u64) {
        if !self.learning.is_on || self.replicas.get(node).is_some_and(|check| now < check.valid_until) {
            return;
        }
        let check = Check {
            send: self.query(node.clone(), &[b"ROLE"], true, now),
            valid_until: now.saturating_add(CHECK_INTERVAL_MS),
            is_stale: false,
        };
        self.replicas
            .retain(|_, check| now < check.valid_until || self.flights.contains_key(&check.send));
        self.replicas.insert(node.clone(), check);
    }

    /// Handles the reply to `ROLE`. If the replica is stale, the reads behind it are routed again.
    pub(super) fn learn_replica_state(&mut self, send: u64, node: &Address, reply: &Value, now: u64) {
        let check = self.replicas.get_mut(node);
        let Some(check) = check.filter(|check| check.send == send) else {
            return;
        };
        // A refusal would fill the server's ACL log.
        let text = reply.as_bytes().unwrap_or_default();
        let is_refused = text.starts_with(b"NOPERM") || text.starts_with(b"ERR");
        let interval = CHECK_INTERVAL_MS * if is_refused { 3_600 } else { 1 };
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
        let check = self.replicas.get(node);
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
