//! Keeps a command for every shard or node from waiting for a node that it no longer needs.

use super::Router;
use super::request::{Part, Request};
use crate::cluster::routing::plan::Scope;
use crate::cluster::{Address, SlotMap};

impl Router {
    /// Passes the parts of replaced primaries to their successors. Such parts have no slot, and get no redirect.
    pub(super) fn follow_failovers(&mut self, before: &SlotMap) {
        let is_broadcast =
            |request: &&mut Request| request.plan.as_ref().is_some_and(|it| it.scope == Scope::AllShards);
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
            for Request { parts, .. } in self.requests.iter_mut().filter(is_broadcast) {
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
