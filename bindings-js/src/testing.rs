//! The decisions of `quorate/testing`. They are functions and not methods, so that a bundler can drop them.

use quorate_simulator::{FaultSearch, System};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::sim::{RawWorld, or_report, text, write_json};

/// Writes the name, the kind and the settings of each system to the outbox.
#[wasm_bindgen]
pub fn systems() {
    write_json(&System::ALL.map(|system| (system.name(), system.kind().name(), system.settings())));
}

/// Runs a new world until its servers are ready.
#[wasm_bindgen]
pub fn start_servers(world: &mut RawWorld) {
    world.world.start_servers();
}

/// Writes a machine's URL to the outbox. The inbox holds the system, the address and the password, between spaces.
#[wasm_bindgen]
pub fn system_url(len: usize) {
    write_json(&text(len, |input| {
        let mut words = input.splitn(3, ' ');
        Some(System::named(words.next()?)?.url(words.next()?, words.next()?))
    }));
}

/// Writes the duration in the inbox to the outbox in microseconds, or `null` if it is invalid.
#[wasm_bindgen]
pub fn parse_time(len: usize) {
    write_json(&text(len, quorate_simulator::parse_time));
}

/// Writes the numbers of the crashed machine and of its successor to the outbox. Returns whether there is one.
#[wasm_bindgen]
pub fn fail_over(world: &mut RawWorld, machine: Option<u32>) -> bool {
    or_report(world.world.fail_over(machine.map(u64::from)))
        .inspect(write_json)
        .is_some()
}

/// Writes the machines that must not answer to the outbox.
#[wasm_bindgen]
pub fn silent_machines(world: &RawWorld) {
    write_json(&world.world.silent_machines());
}

/// Writes the report to the outbox. The inbox holds the script's path and, after a NUL, the Lab's address if it has one.
#[wasm_bindgen]
pub fn linked_report(world: &RawWorld, len: usize) {
    write_json(&text(len, |input| match input.split_once('\0') {
        Some((path, lab)) => world.world.linked_report(path, Some(lab)),
        None => world.world.linked_report(input, None),
    }));
}

/// Writes those of the first `count` planned faults that took effect to the outbox.
#[wasm_bindgen]
pub fn applied_faults(world: &RawWorld, count: usize) {
    write_json(&world.world.applied_faults(count));
}

/// Writes the line for a failed run's report to the outbox.
#[wasm_bindgen]
pub fn search_remark(has_faults: bool, recurred: bool) {
    write_json(&FaultSearch::remark(has_faults, recurred));
}

/// Starts a search, which `probe` then holds.
#[wasm_bindgen]
pub fn search_start(probe: &mut RawWorld, seeds: f64, only_seed: Option<f64>) {
    let search = FaultSearch::new(probe.world.branch(), seeds as u64, only_seed.map(|seed| seed as u64));
    probe.search = Some(Box::new(search));
}

/// Writes the next run to the outbox, or `null`.
#[wasm_bindgen]
pub fn search_next_run(probe: &mut RawWorld) {
    write_json(&probe.search.as_mut().and_then(|search| search.next_run()));
}

/// Records the run of `world`, which had `count` faults. Writes the progress to the outbox, or `null`.
#[wasm_bindgen]
pub fn search_finished(probe: &mut RawWorld, id: f64, world: &RawWorld, count: usize, has_failed: bool) {
    let applied = world.world.applied_faults(count);
    write_json(&(probe.search.as_mut()).and_then(|search| search.finished(id as u64, &applied, has_failed)));
}

/// Writes the verdict and the warning to the outbox. Each may be `null`.
#[wasm_bindgen]
pub fn search_verdict(probe: &RawWorld) {
    write_json(&probe.search.as_ref().map(|search| (search.verdict(), search.warning())));
}
