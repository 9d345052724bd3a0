//! Correct runs of raft-rs raise no alarm in `quorate-trace`. `QUORATE_SEEDS` sets the number of runs of each group.

use quorate_trace::{Cause, CauseKind, Report, Trace};

use crate::world::{Group, run_traced};

#[test]
fn three_members_of_raft_rs_raise_no_alarm() {
    check_runs(Group::of(&[false; 3], 3));
}

#[test]
fn raft_rs_raises_no_alarm_during_membership_changes() {
    check_runs(Group::of(&[false; 5], 3));
}

#[test]
fn a_mixed_group_raises_no_alarm() {
    check_runs(Group::of(&[true, false, true, false, true], 5));
}

fn check_runs(group: Group<'_>) {
    let seeds = std::env::var("QUORATE_SEEDS").map_or(5, |seeds| seeds.parse().expect("a number of seeds"));
    // The checker counts a majority of the trace's nodes, so it needs fixed members.
    let is_excused = |warning: &Cause| warning.kind == CauseKind::MinorityCommit && group.voters < group.is_ours.len();
    let raises_no_alarm = |report: &Report| report.ok && report.warnings.iter().all(is_excused);
    let (mut events, mut checks) = (0, [0; 5]);
    for seed in 0..seeds {
        let files = run_traced(seed, group).unwrap_or_else(|what| panic!("seed {seed}: {what}"));
        let whole: Vec<String> = files.iter().map(|lines| lines.concat()).collect();
        let excerpts = files.iter().flat_map(|lines| lines.chunks(20 + seed as usize % 200));
        let without = |key: &str| Vec::from_iter(whole.iter().map(|file| file.replace(key, "ignored")));
        for (form, files) in [
            ("one file", vec![whole.concat()]),
            ("excerpts in reverse", excerpts.rev().map(<[String]>::concat).collect()),
            ("no lastTerm", without("lastTerm")),
            ("no lastIndex", without("lastIndex")),
        ] {
            let report = check(&files);
            assert!(raises_no_alarm(&report), "seed {seed}, {form}: {report}");
        }
        let report = check(&whole);
        assert!(raises_no_alarm(&report), "seed {seed}: {report}");
        events += report.events;
        for (sum, property) in checks.iter_mut().zip(&report.properties) {
            *sum += property.checks;
        }
    }
    println!("{group:?}: {seeds} runs, {events} events, checks by property {checks:?}");
    assert!(checks.iter().all(|&count| count as u64 > seeds), "{checks:?}");
}

fn check(files: &[String]) -> Report {
    let files = Vec::from_iter(files.iter().map(|file| ("file", file.as_bytes())));
    Trace::parse(&files).expect("a valid trace").check()
}
