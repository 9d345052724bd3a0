//! The IDs that cluster nodes have on the bus. Each contains the number of its machine.

use quorate::cluster::bus::NodeId;

use crate::redis::run_id;

/// Returns a machine's node ID. `since` is the start at which it last lost its `nodes.conf`, or 0.
pub(crate) fn name(node: u64, since: u64) -> NodeId {
    NodeId::parse(&run_id(node, since)).unwrap_or(NodeId::NULL)
}

/// Returns the machine with the given node ID.
pub(crate) fn machine(id: &NodeId) -> Option<u64> {
    let text = id.text();
    let number = |digits| u64::from_str_radix(text.get(digits)?, 16).ok();
    let (node, since) = (number(0..4)?, number(4..8)?);
    (name(node, since) == *id).then_some(node)
}
