//! The decisions of `quorate/testing`. They are functions and not methods, so that a bundler can drop them.

use quorate_simulator::{Drill, FaultSearch, Rerun, System, runs};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::sim::{RawWorld, or_report, text, write_json};

/// Writes the name, the kind and the settings of each system to the outbox.
#[wasm_bindgen]
pub fn systems() {
    write_json(&Vec::from_iter(
        System::all().map(|system| (system.name(), system.kind().name(), system.settings())),
    ));
}

/// Runs a new world of the system in the inbox until its servers are ready.
#[wasm_bindgen]
pub fn start_system(world: &mut RawWorld, len: usize) {
    if let Some(system) = text(len, System::named) {
        world.world.start_system(system);
    }
}

/// Returns whether a connection's input must be discarded.
#[wasm_bindgen]
pub fn is_half_open(world: &RawWorld, link: f64) -> bool {
    world.world.is_half_open(link as u64)
}

/// Takes the number of bytes that wait because a guest does not read.
#[wasm_bindgen]
pub fn report_unsent(world: &mut RawWorld, link: f64, bytes: f64) {
    world.world.report_unsent(link as u64, bytes as u64);
}

/// Returns whether a closed connection ends with a reset.
#[wasm_bindgen]
pub fn take_reset(world: &mut RawWorld, link: f64) -> bool {
    world.world.take_reset(link as u64)
}

/// Returns a machine that needs a new port, or 0.
#[wasm_bindgen]
pub fn take_readdressed(world: &mut RawWorld) -> u32 {
    world.world.take_readdressed().unwrap_or(0) as u32
}

/// Returns whether a connection with this many unsent bytes must be closed.
#[wasm_bindgen]
pub fn exceeds_output_limit(world: &mut RawWorld, link: f64, unsent: f64) -> bool {
    world.world.exceeds_output_limit(link as u64, unsent as u64)
}

/// Writes to the outbox why a test fails although its program has not, or `null`.
#[wasm_bindgen]
pub fn run_failure(world: &RawWorld, count: usize, is_strict: bool) {
    write_json(&world.world.run_failure(count, is_strict));
}

/// Writes a warning about the commands that the simulator lacks to the outbox, or `null`.
#[wasm_bindgen]
pub fn unsupported_warning(world: &RawWorld) {
    write_json(&world.world.unsupported_warning());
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

/// Writes the report of a storm's failed run to the outbox. The inbox holds the world's report, a NUL and the cause.
#[wasm_bindgen]
pub fn storm_report(len: usize, seed: f64, has_faults: bool, recurred: bool) {
    let (seed, remark) = (seed as u64, FaultSearch::remark(has_faults, recurred));
    write_json(&text(len, |input| {
        let (findings, cause) = input.split_once('\0').unwrap_or((input, ""));
        runs::storm_report(
            seed,
            cause,
            remark,
            findings,
            &format!("storm(..., {{ seed: {seed} }})"),
        )
    }));
}

/// Starts a search, which `probe` then holds.
#[wasm_bindgen]
pub fn search_start(probe: &mut RawWorld, seeds: f64, only_seed: Option<f64>, has_incidents: bool) {
    let search = FaultSearch::new(probe.world.branch(), seeds as u64, only_seed.map(|seed| seed as u64));
    probe.search = Some(Box::new(search.with_incidents(has_incidents)));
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
    write_json(&(probe.search.as_mut()).and_then(|search| {
        search.count_writes(world.world.write_counts());
        search.finished(id as u64, &applied, has_failed)
    }));
}

/// Writes the verdict to the outbox, or `null`.
#[wasm_bindgen]
pub fn search_verdict(probe: &RawWorld) {
    write_json(&probe.search.as_ref().and_then(|search| search.verdict()));
}

/// Returns the time after which a storm's scenario counts as hung, given that of its run without faults.
#[wasm_bindgen]
pub fn search_timeout(probe_time: f64) -> f64 {
    FaultSearch::default_timeout(probe_time as u64) as f64
}

/// Writes the selected incidents to the outbox. The inbox holds the system, `count` names to run, and then the names to
/// skip, between NULs. Returns whether they are valid.
#[wasm_bindgen]
pub fn drill_select(len: usize, count: usize) -> bool {
    let words = text(len, |input| Vec::from_iter(input.split('\0').map(String::from)));
    let (names, skipped) = words[1..].split_at_checked(count).unwrap_or_default();
    // Starting the servers reports an unknown system.
    let select = |system| Drill::select_except(system, names, skipped);
    let selected = System::named(&words[0]).map_or(Ok(Vec::new()), select);
    or_report(selected).inspect(write_json).is_some()
}

/// Starts a drill, which `probe` then holds. Writes to the outbox why it would prove nothing, or `null`.
#[wasm_bindgen]
pub fn drill_start(probe: &mut RawWorld) {
    write_json(
        &Drill::new(&probe.world)
            .map(|drill| probe.drill = Some(Box::new(drill)))
            .err(),
    );
}

/// Writes the runs of the incidents in the inbox to the outbox. Their names are between NULs.
#[wasm_bindgen]
pub fn drill_schedule(probe: &RawWorld, len: usize) {
    text(len, |names| {
        write_json(&probe.drill.as_ref().map(|drill| drill.schedule(names.split('\0'))));
    });
}

/// Plans a run of the incident in the inbox, which `drill_select` has returned.
#[wasm_bindgen]
pub fn drill_plan(probe: &RawWorld, world: &mut RawWorld, len: usize, index: usize) {
    text(len, |incident| {
        probe.drill.as_ref()?.plan_run(&mut world.world, incident, index).ok()
    });
}

/// Writes the reason to end a run to the outbox, or `null`.
#[wasm_bindgen]
pub fn overdue_run(world: &RawWorld, elapsed: f64, timeout: Option<f64>) {
    write_json(
        &world
            .world
            .overdue_run("the scenario", elapsed as u64, timeout.map(|time| time as u64)),
    );
}

/// Checks the options that drills and storms share. Writes the number of runs at a time to the outbox, or a message.
#[wasm_bindgen]
pub fn concurrent_runs(asked: Option<f64>, usual: f64, has_fixed_ports: bool, timeout: Option<f64>) {
    let jobs = runs::concurrent_runs(asked.map(|jobs| jobs as usize), usual as usize, has_fixed_ports);
    match runs::time_limit(timeout.map(|time| time as u64)).and(jobs) {
        Ok(jobs) => write_json(&jobs),
        Err(message) => write_json(&message),
    }
}

/// Judges a run, and writes to the outbox whether its row names a script. The inbox holds the call that repeats it, the path for its script,
/// the Lab's address or nothing, and any failure, between NULs.
#[wasm_bindgen]
pub fn drill_finished(probe: &mut RawWorld, world: &RawWorld, len: usize) {
    write_json(&text(len, |input| {
        let mut parts = input.splitn(4, '\0');
        let (repeat, path, lab) = (parts.next()?, parts.next()?, parts.next().filter(|lab| !lab.is_empty()));
        let rerun = || Rerun {
            repeat: repeat.into(),
            script_path: Ok(path.into()),
            lab: lab.map(String::from),
        };
        let row = probe
            .drill
            .as_mut()?
            .finished(&world.world, parts.next().map(String::from), rerun)?;
        Some(row.report.is_some())
    }));
}

/// Writes the verdict, the table, and each row with its text to the outbox.
#[wasm_bindgen]
pub fn drill_summary(probe: &RawWorld) {
    write_json(&probe.drill.as_ref().map(|drill| {
        let rows = Vec::from_iter(drill.rows().iter().map(|row| (row, row.to_string())));
        (drill.verdict().name(), drill.to_string(), rows)
    }));
}
