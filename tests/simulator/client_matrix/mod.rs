//! Every way of calling Redis, under every incident, in every deployment.
//!
//! Each way is its client's only traffic, because another call could learn of the incident on its behalf. A second client
//! sends plain commands to the same servers, and shows when they can be used again.

mod driver;
mod rig;
mod ways;

use std::collections::BTreeSet;

use quorate_simulator::System;
use rig::{PAUSE_MS, Rig};
use ways::{LOG, SCANNED_KEYS, WAYS, Way, text};

/// A longer time without a success is an interruption.
const MAX_GAP_MS: u64 = 500;
/// Each incident is over in this time, and its old primary has become a replica.
const RUN_MS: u64 = 25_000;

/// Returns the end of the last interruption between `start` and `end`.
fn recovery(successes: &[u64], start: u64, end: u64) -> u64 {
    let during = successes.iter().copied().filter(|at| (start..end).contains(at));
    let times = Vec::from_iter([start].into_iter().chain(during).chain([end]));
    let gap = times.windows(2).rfind(|pair| pair[1] - pair[0] > MAX_GAP_MS);
    gap.map_or(0, |pair| pair[1] - start)
}

/// Returns what is wrong with one cell.
fn run(system: System, incident: &str, way: &Way) -> Option<String> {
    let mut rig = Rig::new(system, way);
    for number in 0..SCANNED_KEYS {
        rig.ask(&format!("SET {{b}}key{number} 1"));
    }
    rig.start_plain_client();
    rig.world.plan(1_030_000, &format!("incident {incident}")).unwrap();
    let start = rig.now() + 1_030;
    rig.end = start + RUN_MS;
    let (mut successes, mut last_failure) = (Vec::new(), String::new());
    while rig.now() < rig.end {
        let token = rig.now();
        match (way.attempt)(&mut rig, token) {
            Ok(()) => successes.push(rig.now()),
            Err(failure) => {
                rig.refused_tokens.extend((!failure.may_be_done).then_some(token));
                // The same two outcomes are possible under every kind of URL.
                match (failure.code, failure.may_be_done) {
                    (None, _) | (Some("unknown_outcome"), true) | (Some("session_lost"), false) => {}
                    // Only a lock's attempt has a deadline that an incident outlasts.
                    (Some("timed_out"), _) if way.covers.contains(&"submit_attempt") => {}
                    _ => return Some(format!("it has ended with {}", failure.text)),
                }
                if rig.now() < rig.end {
                    last_failure = failure.text;
                }
            }
        }
        rig.pause(PAUSE_MS / 2);
    }
    assert_eq!(rig.world.run_failure(0, false), None);
    assert!(successes[0] < start, "it does not work without faults");
    check_guarantees(&mut rig);
    let [plain, own] = [&rig.plain_successes, &successes].map(|times| recovery(times, start, rig.end));
    assert!(
        plain + 2 * way.max_delay_ms < RUN_MS,
        "plain commands have not recovered"
    );
    // Each client learns of a recovery only with its next call, or with the other's.
    (own > plain + way.max_delay_ms + PAUSE_MS)
        .then(|| format!("{own} ms, and a plain command {plain} ms; {last_failure}"))
}

fn check_guarantees(rig: &mut Rig) {
    let log = rig.ask(&format!("LRANGE {LOG} 0 -1"));
    let tokens = Vec::from_iter(log.items().iter().map(|token| text(token).parse::<u64>().unwrap()));
    let distinct = BTreeSet::from_iter(tokens.iter().copied());
    assert_eq!(distinct.len(), tokens.len(), "a write has run twice");
    assert!(distinct.is_disjoint(&rig.refused_tokens), "a refused write has run");
    if let Some((first, last)) = rig.heard.first().zip(rig.heard.last()) {
        let has_gap = rig.delivered.range(first..last).any(|time| !rig.heard.contains(time));
        assert!(!has_gap || rig.tested.was_interrupted, "a gap was not reported");
    }
}

fn check(system: System) {
    let mut faults = Vec::new();
    for way in WAYS {
        for incident in system.incidents() {
            let outcome = std::panic::catch_unwind(|| run(system, incident, way));
            let fault = outcome.unwrap_or(Some("it has panicked".into()));
            faults.extend(fault.map(|fault| format!("{}, {incident}: {fault}", way.name)));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn every_way_of_calling_survives_the_incidents_of_one_server() {
    check(System::Redis);
}

#[test]
fn every_way_of_calling_survives_the_incidents_of_a_managed_service() {
    check(System::Managed);
}

#[test]
fn every_way_of_calling_survives_the_incidents_of_sentinels() {
    check(System::Sentinel);
}

#[test]
fn every_way_of_calling_survives_the_incidents_of_a_cluster() {
    check(System::Cluster);
}

/// Returns the names that follow `prefix` at the starts of the lines, up to the end of the first item.
fn declared(source: &'static str, prefix: &str) -> Vec<&'static str> {
    let rests = source.lines().filter_map(|line| line.strip_prefix(prefix));
    let names = rests.filter_map(|rest| rest.split(|it: char| !it.is_alphanumeric() && it != '_').next());
    names.filter(|name| !name.is_empty()).collect()
}

fn variants(source: &'static str, name: &str) -> Vec<&'static str> {
    let (_, rest) = source.split_once(&format!("enum {name} {{")).unwrap();
    declared(rest.split_once("\n}").unwrap().0, "    ")
}

/// A new method for requests, a new kind of connection or a new kind of command needs a row, or a reason here.
#[test]
fn every_kind_of_request_has_a_row() {
    let exempt = [
        // These end a request, or only read the client's state.
        "cancel",
        "end_session",
        "unsubscribe",
        "subscription_error",
        // These go to one chosen server, or ask which servers there are, and follow no failover.
        "submit_to",
        "Direct",
        "submit_nodes",
        // This one concerns only its connection.
        "submit_name",
        // These carry no caller's request.
        "Survey",
        "Probe",
        "Unused",
    ];
    let kinds = [
        declared(
            include_str!("../../../core/src/client/machine/submit.rs"),
            "    pub fn ",
        ),
        declared(
            include_str!("../../../core/src/client/machine/sessions.rs"),
            "    pub fn ",
        ),
        declared(
            include_str!("../../../core/src/client/machine/scripts.rs"),
            "    pub fn ",
        ),
        variants(
            include_str!("../../../core/src/client/connections/connection.rs"),
            "Purpose",
        ),
        variants(include_str!("../../../core/src/command/traits.rs"), "Binding"),
    ];
    let covered = WAYS.iter().flat_map(|way| way.covers).copied().chain(exempt);
    assert_eq!(BTreeSet::from_iter(kinds.concat()), covered.collect());
}
