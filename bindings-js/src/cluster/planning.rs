//! Cluster administration plans. Inputs and outputs are JSON.

#![expect(deprecated, reason = "the lists of steps are deprecated together")]

use quorate::cluster::Address;
use quorate::cluster::planning::{
    self, Balance, Creation, FixOptions, Meeting, NodeSlots, PlanningError, Servers, SlotMove, Step, with_databases,
};
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::or_report_plain;
use super::map::{RawSlotMap, RawViews, value, write_json};
use crate::exchange;
use crate::marshal::{Outputs, read_json};

/// Writes the roles of a new cluster's nodes to the outbox. The inbox holds the nodes and the replicas per primary.
#[wasm_bindgen]
pub fn create_cluster(len: usize, seed: u64) -> bool {
    let create = |(nodes, replicas): (Vec<Address>, usize)| {
        or_report_plain(planning::create(&nodes, replicas, seed), PlanningError::code)
            .map(|creation| write_json(&creation))
    };
    read_json(len).and_then(create).is_some()
}

/// Writes the steps to the outbox, and returns their count. The inbox holds the result of [`create_cluster`], the
/// nodes' addresses, their IDs, and a `Meeting`.
#[wasm_bindgen]
pub fn creation_steps(len: usize) -> Option<usize> {
    let (creation, nodes, names, meeting): (Creation, Vec<Address>, Vec<String>, Meeting) = read_json(len)?;
    let steps = or_report_plain(creation.try_steps(&nodes, &names, &meeting), PlanningError::code)?;
    Some(write_steps(&steps))
}

/// Writes the moves to the outbox. The inbox holds the target node and the source nodes.
#[wasm_bindgen]
pub fn reshard(map: &RawSlotMap, slots: u16, len: usize) -> bool {
    let reshard = |(to, from): (String, Vec<String>)| {
        let from: Vec<&str> = from.iter().map(String::as_str).collect();
        let moves = planning::reshard(&map.map, slots, &to, &from);
        or_report_plain(moves, PlanningError::code).map(|moves| write_json(&moves))
    };
    read_json(len).and_then(reshard).is_some()
}

/// Writes the moves to the outbox. The inbox holds the `Balance` options.
#[wasm_bindgen]
pub fn rebalance(map: &RawSlotMap, len: usize) -> bool {
    let rebalance = |balance: Balance| {
        let moves = planning::rebalance(&map.map, &balance);
        or_report_plain(moves, PlanningError::code).map(|moves| write_json(&moves))
    };
    read_json(len).and_then(rebalance).is_some()
}

/// Writes the steps to the outbox, and returns their count. The inbox holds each primary's report of its own slots.
#[wasm_bindgen]
pub fn fix(maps: &RawViews, databases: u32, force: bool, len: usize) -> Option<usize> {
    let maps = &maps.views;
    let nodes: Vec<NodeSlots> = read_json(len)?;
    let options = FixOptions { maps, databases, force };
    Some(write_steps(&or_report_plain(
        planning::try_fix(&nodes, &options),
        PlanningError::code,
    )?))
}

/// Writes the steps to the outbox, and returns their count. The inbox holds the moves.
#[wasm_bindgen]
pub fn move_slots(map: &RawSlotMap, databases: u32, len: usize) -> Option<usize> {
    let moves: Vec<SlotMove> = read_json(len)?;
    let steps = or_report_plain(planning::move_slots(&map.map, &moves), PlanningError::code)?;
    Some(write_steps(&with_databases(steps, databases)))
}

/// Writes the steps to the outbox, and returns their count. The inbox holds the source, the target and the other
/// primaries.
#[wasm_bindgen]
pub fn move_slot(slot: u16, databases: u32, len: usize) -> Option<usize> {
    let (from, to, others): ((Address, String), (Address, String), Vec<Address>) = read_json(len)?;
    let steps = planning::move_slot(slot, (&from.0, &from.1), (&to.0, &to.1), &others);
    Some(write_steps(&with_databases(steps, databases)))
}

/// Writes the steps to the outbox, and returns their count. The inbox holds the moves and the kind of server, which
/// determines the commands.
#[wasm_bindgen]
pub fn migrate_slots(map: &RawSlotMap, len: usize) -> Option<usize> {
    let (moves, servers): (Vec<SlotMove>, Servers) = read_json(len)?;
    let steps = or_report_plain(planning::migrate(&map.map, &moves, servers), PlanningError::code)?;
    Some(write_steps(&steps))
}

/// Returns whether all migrations have finished. The inbox holds the node's reply.
#[wasm_bindgen]
pub fn migration_over(len: usize) -> Option<bool> {
    let reply = exchange::read(len, value)?;
    or_report_plain(planning::migration_over(&reply), PlanningError::code)
}

fn write_steps(steps: &[Step]) -> usize {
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
            // The enum is `non_exhaustive`, but this crate is always built with the matching core.
            _ => outputs.begin("unknown"),
        }
        .end();
    }
    outputs.finish()
}
