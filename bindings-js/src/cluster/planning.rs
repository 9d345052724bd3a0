//! What an administrator does. What goes in, and what comes out, is JSON.

use quorate::cluster::Address;
use quorate::cluster::planning::{
    self, Balance, Creation, FixOptions, Meeting, NodeSlots, PlanningError, Servers, SlotMove, Step, with_databases,
};
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::plain;
use super::map::{RawSlotMap, RawViews, leave, value};
use crate::exchange;
use crate::parts::{Outputs, given};

/// Leaves who does what. The inbox is the nodes, and how many replicas each primary has.
#[wasm_bindgen]
pub fn create_cluster(len: usize, seed: u64) -> bool {
    let create = |(nodes, replicas): (Vec<Address>, usize)| {
        plain(planning::create(&nodes, replicas, seed), PlanningError::code).map(|creation| leave(&creation))
    };
    given(len).and_then(create).is_some()
}

/// Leaves steps, and says how many. The inbox is the primaries and replicas of [`create_cluster`], the nodes, their names, and where they meet.
#[wasm_bindgen]
pub fn creation_steps(len: usize) -> Option<usize> {
    let (creation, nodes, names, meeting): (Creation, Vec<Address>, Vec<String>, Meeting) = given(len)?;
    let steps = plain(creation.try_steps(&nodes, &names, &meeting), PlanningError::code)?;
    Some(leave_steps(&steps))
}

/// Leaves moves. The inbox is who gets the slots and who gives them.
#[wasm_bindgen]
pub fn reshard(map: &RawSlotMap, slots: u16, len: usize) -> bool {
    let reshard = |(to, from): (String, Vec<String>)| {
        let from: Vec<&str> = from.iter().map(String::as_str).collect();
        let moves = planning::reshard(&map.map, slots, &to, &from);
        plain(moves, PlanningError::code).map(|moves| leave(&moves))
    };
    given(len).and_then(reshard).is_some()
}

/// Leaves moves. The inbox is how slots are balanced.
#[wasm_bindgen]
pub fn rebalance(map: &RawSlotMap, len: usize) -> bool {
    let rebalance = |balance: Balance| {
        let moves = planning::rebalance(&map.map, &balance);
        plain(moves, PlanningError::code).map(|moves| leave(&moves))
    };
    given(len).and_then(rebalance).is_some()
}

/// Leaves steps, and says how many. The inbox is what the primaries say of themselves.
#[wasm_bindgen]
pub fn fix(maps: &RawViews, databases: u32, force: bool, len: usize) -> Option<usize> {
    let maps = &maps.views;
    let nodes: Vec<NodeSlots> = given(len)?;
    let options = FixOptions { maps, databases, force };
    Some(leave_steps(&plain(
        planning::try_fix(&nodes, &options),
        PlanningError::code,
    )?))
}

/// Leaves steps, and says how many. The inbox is the moves.
#[wasm_bindgen]
pub fn move_slots(map: &RawSlotMap, databases: u32, len: usize) -> Option<usize> {
    let moves: Vec<SlotMove> = given(len)?;
    let steps = plain(planning::move_slots(&map.map, &moves), PlanningError::code)?;
    Some(leave_steps(&with_databases(steps, databases)))
}

/// Leaves steps, and says how many. The inbox is who has the slot, who gets it, and the other primaries.
#[wasm_bindgen]
pub fn move_slot(slot: u16, databases: u32, len: usize) -> Option<usize> {
    let (from, to, others): ((Address, String), (Address, String), Vec<Address>) = given(len)?;
    let steps = planning::move_slot(slot, (&from.0, &from.1), (&to.0, &to.1), &others);
    Some(leave_steps(&with_databases(steps, databases)))
}

/// Leaves steps, and says how many. The inbox is the moves, and whose commands the servers have.
#[wasm_bindgen]
pub fn migrate_slots(map: &RawSlotMap, len: usize) -> Option<usize> {
    let (moves, servers): (Vec<SlotMove>, Servers) = given(len)?;
    let steps = plain(planning::migrate(&map.map, &moves, servers), PlanningError::code)?;
    Some(leave_steps(&steps))
}

/// Whether no move is under way any more. The inbox is the node's answer.
#[wasm_bindgen]
pub fn migration_over(len: usize) -> Option<bool> {
    let reply = exchange::read(len, value)?;
    plain(planning::migration_over(&reply), PlanningError::code)
}

fn leave_steps(steps: &[Step]) -> usize {
    let mut outputs = Outputs::default();
    for step in steps {
        match step {
            Step::Command { node, argv } => outputs.begin("command").put("node", node).words("argv", argv),
            Step::MigrateKeys { slot, from, to } => outputs
                .begin("migrate_keys")
                .put("slot", slot)
                .put("from", from)
                .put("to", to),
            Step::AwaitAgreement { nodes } => outputs.begin("await_agreement").put("nodes", nodes),
            Step::AwaitEpochs { nodes } => outputs.begin("await_epochs").put("nodes", nodes),
            Step::MigrateKeysInDatabases {
                slot,
                databases,
                from,
                to,
            } => outputs
                .begin("migrate_keys_in_databases")
                .put("slot", slot)
                .put("databases", databases)
                .put("from", from)
                .put("to", to),
            Step::AwaitMigration { node, argv } => {
                outputs.begin("await_migration").put("node", node).words("argv", argv)
            }
            // The core's enum may grow; this module is built with the core that it was written for.
            _ => outputs.begin("unknown"),
        }
        .end();
    }
    outputs.leave()
}
