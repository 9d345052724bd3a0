//! The steps that move slots key by key.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::step::Step;
use crate::cluster::address::Address;
use crate::cluster::map::{ClusterNode, OpenWay, SlotMap};
use crate::cluster::planning::primaries::{Primary, find, primaries};
use crate::cluster::planning::{PlanningError, SlotMove};
use crate::collections::SortedMap;

/// **A failover during these steps can delete the slot's keys.** Returns the steps of [`move_slots`] for one slot,
/// without its checks.
///
/// `from` and `to` are each an address and a node ID. `others` are the remaining primaries.
#[deprecated(note = "a failover during the move can delete keys; use `cluster::operation`")]
pub fn move_slot(slot: u16, from: (&Address, &str), to: (&Address, &str), others: &[Address]) -> Vec<Step> {
    unchecked_move(slot, from, to, others)
}

fn unchecked_move(slot: u16, from: (&Address, &str), to: (&Address, &str), others: &[Address]) -> Vec<Step> {
    let text = slot.to_string();
    let own = |node: &Address| Step::command(node, &["CLUSTER", "SETSLOT", &text, "NODE", to.1]);
    let mut steps = alloc::vec![
        Step::command(to.0, &["CLUSTER", "SETSLOT", &text, "IMPORTING", from.1]),
        Step::command(from.0, &["CLUSTER", "SETSLOT", &text, "MIGRATING", to.1]),
        Step::MigrateKeys {
            slot,
            from: from.0.clone(),
            to: to.0.clone(),
        },
        own(from.0),
        own(to.0),
    ];
    steps.extend(others.iter().map(own));
    steps
}

/// **Can lose keys if the cluster changes while the steps run.**
/// Returns the steps that move slots, one after the other, while they keep serving clients.
///
/// The steps move the keys of database 0. The old owner gives up a slot before the new owner claims it, and refuses
/// while it has keys of the slot in any database. The slot then stays open, and no key is lost. Between those two steps
/// the nodes redirect clients to each other (redis#7116). [`with_databases`](crate::cluster::planning::with_databases) avoids that on a
/// cluster with one database, and moves all keys on one with more.
///
/// Dead primaries get no commands. A primary gives up its last slot before the new owner claims it, and gets no later
/// commands, because it becomes a replica. Each move has the checks of [`with_owner_checks`]. An interrupted move may
/// be planned again.
///
/// # Errors
/// - [`PlanningError::NoSuchPrimary`], [`PlanningError::PrimaryUnreachable`], [`PlanningError::ToItself`]: a source or
///   a target is invalid.
/// - [`PlanningError::SlotUnassigned`], [`PlanningError::NotOwner`]: the map gives the slot to another node than the
///   source, or to none.
/// - [`PlanningError::SlotOpen`]: the slot is open between other nodes.
/// - [`PlanningError::InvalidNodes`]: a primary gives away its last slot before it receives one.
#[deprecated(note = "can lose keys; use `cluster::operation`")]
pub fn move_slots(map: &SlotMap, moves: &[SlotMove]) -> Result<Vec<Step>, PlanningError> {
    legacy_move_slots(map, moves).map(with_owner_checks)
}

/// Adds two steps to each move, between its keys and the target's claim: both nodes must agree on all owners, and the
/// source must still own the slot.
///
/// A source that was replaced during a stall accepts `MIGRATING` until it learns of the failover. Without the checks
/// the target then claims the slot, and the source's successor deletes its keys. `redis-cli` has that fault. A failover
/// after the checks still causes it.
pub fn with_owner_checks(steps: Vec<Step>) -> Vec<Step> {
    let mut checked: Vec<Step> = Vec::with_capacity(steps.len());
    let mut steps = steps.into_iter().peekable();
    while let Some(step) = steps.next() {
        let checks = match (&step, checked.last()) {
            (Step::MigrateKeys { from, to, .. } | Step::MigrateKeysInDatabases { from, to, .. }, Some(before))
                if before.is_setslot(from, "MIGRATING")
                    && !matches!(steps.peek(), Some(Step::AwaitAgreement { .. })) =>
            {
                let nodes = Vec::from([from.clone(), to.clone()]);
                Vec::from([Step::AwaitAgreement { nodes }, before.clone()])
            }
            _ => Vec::new(),
        };
        checked.push(step);
        checked.extend(checks);
    }
    checked
}

/// Like [`move_slots`], without [`with_owner_checks`]. Drivers written for the C library's released functions expect no
/// waits in a move.
#[doc(hidden)]
pub fn legacy_move_slots(map: &SlotMap, moves: &[SlotMove]) -> Result<Vec<Step>, PlanningError> {
    let primaries = primaries(map);
    let mut is_emptied = alloc::vec![false; primaries.len()];
    let mut steps = Vec::new();
    for CheckedMove {
        slot,
        from,
        to,
        empties_source,
    } in check_moves(map, &primaries, moves)?
    {
        is_emptied[from] = empties_source;
        let others: Vec<Address> = (0..primaries.len())
            .filter(|index| ![from, to].contains(index) && !is_emptied[*index])
            .filter_map(|index| primaries[index].connected().cloned())
            .collect();
        let named = |index: usize| Ok((primaries[index].reachable()?, primaries[index].name.as_str()));
        let mut planned = unchecked_move(slot, named(from)?, named(to)?, &others);
        if empties_source {
            // Repeating IMPORTING shows that the target is still a primary before the source turns into its replica. It
            // also keeps `with_databases` from sending the target's SETSLOT first, after which the source would refuse
            // its own.
            planned.insert(3, planned[0].clone());
        }
        steps.append(&mut planned);
    }
    Ok(steps)
}

/// A move between two reachable primaries, given by their indexes.
pub(super) struct CheckedMove {
    pub(super) slot: u16,
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) empties_source: bool,
}

/// Checks each move against the map as the earlier moves leave it.
pub(super) fn check_moves(
    map: &SlotMap,
    primaries: &[Primary<'_>],
    moves: &[SlotMove],
) -> Result<Vec<CheckedMove>, PlanningError> {
    let mut moved: SortedMap<u16, usize> = SortedMap::new();
    let mut checked = Vec::with_capacity(moves.len());
    let mut counts: Vec<usize> = primaries.iter().map(|primary| primary.slots.len()).collect();
    let mut is_emptied = alloc::vec![false; primaries.len()];
    for one in moves {
        let (slot, from, to) = (one.slot, find(primaries, &one.from)?, find(primaries, &one.to)?);
        if from == to {
            return Err(PlanningError::ToItself(one.to.clone()));
        }
        primaries[from].reachable()?;
        primaries[to].reachable()?;
        let owner = match moved.insert(slot, to) {
            Some(owner) => Some(primaries[owner].name.clone()),
            None => map.node_for_slot(slot).map(ClusterNode::name),
        };
        if owner.ok_or(PlanningError::SlotUnassigned(slot))? != one.from {
            let node = one.from.clone();
            return Err(PlanningError::NotOwner { slot, node });
        }
        if is_emptied[to] {
            let reason = format!(
                "{} becomes a replica before it receives slot {slot}: move its last slot later",
                one.to
            );
            return Err(PlanningError::InvalidNodes(reason));
        }
        counts[from] = counts[from].saturating_sub(1);
        counts[to] += 1;
        is_emptied[from] = counts[from] == 0;
        checked.push(CheckedMove {
            slot,
            from,
            to,
            empties_source: is_emptied[from],
        });
    }
    for open in map.open_slots() {
        let is_another_move = |one: &SlotMove| match open.way {
            OpenWay::Migrating => open.peer != one.to,
            OpenWay::Importing => open.peer != one.from,
        };
        if moves
            .iter()
            .find(|one| one.slot == open.slot)
            .is_some_and(is_another_move)
        {
            return Err(PlanningError::SlotOpen(open.slot));
        }
    }
    Ok(checked)
}
