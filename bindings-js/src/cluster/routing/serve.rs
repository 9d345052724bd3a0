//! A node's decision to serve, redirect or reject a command.

use quorate::cluster::{self, Asked, SlotServing};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::cluster::map::write_json;
use crate::marshal::read_json;

/// Writes the decision and its text as an error reply to the outbox. The inbox holds the slot's state and the command's
/// properties as JSON.
#[wasm_bindgen]
pub fn decide(slot: u16, len: usize) -> bool {
    let input: Option<(SlotServing, Asked)> = read_json(len);
    let decide = |(serving, asked)| {
        let decision = cluster::decide(slot, &serving, &asked);
        write_json(&(&decision, decision.to_string()));
    };
    input.map(decide).is_some()
}
