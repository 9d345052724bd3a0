//! Cluster administration plans. Inputs and outputs are JSON.

use quorate::cluster::Address;
use quorate::cluster::planning::{self, Balance, PlanningError};
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::or_report_plain;
use super::map::{RawSlotMap, write_json};
use crate::marshal::read_json;

/// Writes the roles of a new cluster's nodes to the outbox. The inbox holds the nodes and the replicas per primary.
#[wasm_bindgen]
pub fn create_cluster(len: usize, seed: u64) -> bool {
    let create = |(nodes, replicas): (Vec<Address>, usize)| {
        or_report_plain(planning::create(&nodes, replicas, seed), PlanningError::code)
            .map(|creation| write_json(&creation))
    };
    read_json(len).and_then(create).is_some()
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
