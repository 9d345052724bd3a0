//! The administrator's plans under [old rules](crate::base::rules::Rules::Old).

use alloc::vec::Vec;

use quorate::cluster::planning::{NodeSlots, Step, legacy_reshard, with_databases};
use quorate::cluster::{Address as NodeAddress, ClusterNode, OpenWay, SLOTS, SlotMap};

use super::primaries;
use crate::cluster::action::Order;

/// Plans an order without checking the map or the owners.
pub(super) fn moves(order: Order, map: &SlotMap, to: &ClusterNode) -> Vec<Step> {
    let slots: Vec<u16> = match order {
        Order::MoveSlot { slot, .. } => Vec::from([slot]),
        Order::Reshard { slots, .. } => {
            let moves = legacy_reshard(map, slots, &to.id).unwrap_or_default();
            moves.into_iter().map(|it| it.slot).collect()
        }
        _ => Vec::new(),
    };
    let mut steps = Vec::new();
    for slot in slots {
        let Some(from) = map.node_for_slot(slot).filter(|from| from.id != to.id) else {
            continue;
        };
        let (Some(source), Some(target)) = (&from.address, &to.address) else {
            continue;
        };
        let others = primaries(map).filter(|node| node.id != from.id && node.id != to.id);
        let others: Vec<NodeAddress> = others.filter_map(|node| node.address.clone()).collect();

        #[expect(deprecated, reason = "saved runs have these steps")]
        let moves = quorate::cluster::planning::move_slot(slot, (source, &from.id), (target, &to.id), &others);
        steps.extend(with_databases(moves, 1));
    }
    steps
}

/// Returns a node's slots according to its own `CLUSTER NODES` reply.
pub(super) fn node_slots(map: &SlotMap, address: NodeAddress) -> Option<NodeSlots> {
    let index = map.nodes().iter().position(|node| node.myself)?;
    let shard = map.shard_of_node(u16::try_from(index).ok()?);
    let open = |way: OpenWay| {
        let open = map.open_slots().iter().filter(move |open| open.way == way);
        open.map(|open| (open.slot, open.peer.clone())).collect()
    };
    Some(NodeSlots {
        name: map.nodes()[index].id.clone(),
        address,
        owned: (0..SLOTS)
            .filter(|slot| shard.is_some() && map.shard_index(*slot) == shard)
            .collect(),
        migrating: open(OpenWay::Migrating),
        importing: open(OpenWay::Importing),
        keys: Vec::new(),
    })
}
