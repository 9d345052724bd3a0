//! Keeps a command for every shard or node in step with the slot map. Its parts have no slot, and get no redirect.

use alloc::collections::BTreeSet;

use super::Router;
use super::request::{Part, Request};
use crate::cluster::routing::plan::{Scope, plan};
use crate::cluster::{Address, SlotMap};

impl Router {
    /// Makes the result of a broadcast wait for a new map, which may change its nodes. It is still sent at once, so
    /// that later commands neither wait nor overtake it. Health checks, reports and kills need no new map.
    #[cfg(feature = "client")]
    pub(crate) fn confirm_nodes(&mut self, id: u64, now: u64) {
        use crate::command::ResponsePolicy::{OneSucceeded, Special};

        let request = self.requests.get(id).filter(|request| request.commands.len() == 1);
        if request.and_then(|request| request.plan.as_ref()).is_some_and(|plan| {
            matches!(plan.scope, Scope::AllShards | Scope::AllNodes)
                && !matches!(plan.response_policy(), OneSucceeded | Special)
                && plan.command.name != "ping"
        }) {
            self.unconfirmed.insert(id);
            // The query goes first, because the command may be slow.
            let sends = self.outputs.len();
            self.request_map(now);
            self.outputs.rotate_left(sends);
        }
    }

    /// Ends the broadcasts' wait for a map.
    pub(super) fn release_broadcasts(&mut self) {
        for id in core::mem::take(&mut self.unconfirmed) {
            self.finish_if_complete(id);
        }
    }

    /// Call this when the map has changed, before any command follows it.
    pub(super) fn update_broadcasts(&mut self, before: &SlotMap, now: u64) {
        self.follow_failovers(before);
        for id in self.unconfirmed.clone() {
            self.replan(id, now);
        }
    }

    /// Sends a broadcast to the nodes that it lacks, and drops its parts for nodes that no longer count.
    fn replan(&mut self, id: u64, now: u64) {
        let Some(request) = self.requests.get(id) else { return };
        let Ok(planned) = plan(&request.commands[0], &self.map, &mut self.reads) else {
            return;
        };
        let nodes = planned.parts.iter().filter_map(|part| self.map.node(part.node));
        let mut missing = BTreeSet::from_iter(nodes.filter_map(|node| node.address.clone()));
        for (index, part) in request.parts.clone().iter().enumerate() {
            if part.node.as_ref().is_some_and(|node| !missing.remove(node)) {
                part.in_flight().map(|send| self.abandon(send));
                self.requests.drop_part(id, index);
            }
        }
        for node in missing {
            if let Some(index) = self.requests.add_part(id, &planned.parts[0], node) {
                self.send_again(id, index, now);
            }
        }
    }

    /// Passes the parts of replaced primaries to their successors.
    fn follow_failovers(&mut self, before: &SlotMap) {
        // An unconfirmed read is repeated instead: the former primary may have answered without its data.
        let follows = |(id, request): &(&u64, &mut Request)| {
            request.plan.as_ref().is_some_and(|it| it.scope == Scope::AllShards)
                && !(self.unconfirmed.contains(id) && request.traits().is_idempotent)
        };
        for shard in before.shards() {
            let old = shard.primary.and_then(|node| before.node(node)?.address.as_ref());
            let Some(old) = old.filter(|old| !is_primary(&self.map, old)) else {
                continue;
            };
            let mut slots = before.ranges().into_iter().map(|range| *range.slots.start());
            let slot = slots.find(|slot| owner(before, *slot) == Some(old));
            let Some(new) = slot.and_then(|slot| owner(&self.map, slot)) else {
                continue;
            };
            for (_, Request { parts, .. }) in self.requests.iter_mut().filter(follows) {
                let find = |node| parts.iter().position(|part| part.node.as_ref() == Some(node));
                if let (Some(index), None) = (find(old), find(new)) {
                    parts[index].node = Some(new.clone());
                }
            }
        }
    }

    /// Returns whether any primary may answer a part without a slot. That includes a script's part for a replica that
    /// has failed twice: scripts are only a cache, which a restart empties anyway.
    pub(super) fn may_use_any_primary(&self, request: &Request, part: &Part) -> bool {
        request.plan.as_ref().is_some_and(|plan| {
            let is_optional = matches!(plan.command.name, "script|load" | "script|flush") && part.retries > 1;
            plan.scope == Scope::AnyNode
                || (is_optional && part.node.as_ref().is_some_and(|node| !is_primary(&self.map, node)))
        })
    }
}

fn owner(map: &SlotMap, slot: u16) -> Option<&Address> {
    map.node_for_slot(slot)?.address.as_ref()
}

fn is_primary(map: &SlotMap, node: &Address) -> bool {
    let mut primaries = map.shards().iter().filter_map(|shard| map.node(shard.primary?));
    primaries.any(|primary| primary.address.as_ref() == Some(node))
}
