//! The search that a guest's storm makes, and the failover that tests ask for.

use std::assert_matches;

use quorate_simulator::{FaultSearch, SECOND, SearchRun, System, Verdict, World};

fn started(system: System) -> World {
    let mut world = World::from_script(&system.script()).unwrap();
    world.start_system(system);
    world
}

/// Returns the world of a program that has written once.
fn probe() -> World {
    let mut world = started(System::Sentinel);
    let link = world.connect("1").unwrap();
    world.write(link, b"INCR n\r\n").unwrap();
    world.serve_guests(10 * SECOND, 0);
    world
}

/// Performs a search with `jobs` runs at a time, of which the latest ends first. Returns the runs too.
fn perform(
    mut search: FaultSearch,
    jobs: usize,
    mut fails: impl FnMut(&SearchRun) -> bool,
) -> (Verdict, Vec<SearchRun>) {
    let (mut running, mut all) = (Vec::new(), Vec::new());
    loop {
        running.extend(std::iter::from_fn(|| search.next_run()).take(jobs - running.len()));
        let Some(run) = running.pop() else {
            return (search.verdict().unwrap(), all);
        };
        assert_eq!(search.verdict(), None);
        search.finished(run.id, &run.faults, fails(&run));
        all.push(run);
    }
}

fn has(run: &SearchRun, action: &str) -> bool {
    run.faults.iter().any(|fault| fault[0].1.contains(action))
}

#[test]
fn the_first_failure_shrinks_to_the_faults_that_it_needs_however_many_runs_overlap() {
    let (_, all) = perform(FaultSearch::new(probe(), 200, None), 1, |_| false);
    let has_cause = |run: &SearchRun| has(run, "pause") && has(run, "crash");
    let first = all
        .iter()
        .find(|run| has_cause(run) && run.faults.len() == 4)
        .unwrap()
        .seed;
    let smallest = [1, 8].map(|jobs| {
        let fails = |run: &SearchRun| has_cause(run) && run.seed >= first;
        let (verdict, runs) = perform(FaultSearch::new(probe(), 1_000, None), jobs, fails);
        let Verdict::Failed {
            id,
            recurred: true,
            remark,
        } = verdict
        else {
            panic!("{verdict:?}")
        };
        let run = runs.iter().find(|run| run.id == id).unwrap();
        assert!(fails(run) && run.faults.len() == 2 && remark.is_empty(), "{run:?}");
        assert_eq!(run.seed, first);
        (run.seed, run.faults.clone())
    });
    assert_eq!(smallest[0], smallest[1]);
}

#[test]
fn a_failure_that_does_not_recur_or_needs_no_fault_says_so() {
    let (verdict, runs) = perform(FaultSearch::new(probe(), 9, None), 1, |run| run.id == 2);
    assert_matches!(&verdict, Verdict::Failed { id: 2, recurred: false, remark } if remark.contains("in 3 more runs"));
    assert_eq!(runs.len(), 2 + runs[1].faults.len() + 3);
    let (verdict, _) = perform(FaultSearch::new(probe(), 9, None), 1, |_| true);
    assert_matches!(&verdict, Verdict::Failed { remark, .. } if remark.contains("without any fault"));
}

#[test]
fn a_storm_passes_only_if_its_program_was_served() {
    let (verdict, runs) = perform(FaultSearch::new(probe(), 1_000, Some(5)), 4, |_| false);
    let Verdict::Passed { runs: 10, faults, .. } = verdict else {
        panic!("{verdict:?}")
    };
    assert!(runs.iter().all(|run| run.seed == 5));
    assert_eq!(
        faults.iter().map(|(_, count)| *count as usize).sum::<usize>(),
        10 * runs[0].faults.len()
    );
    let (verdict, _) = perform(FaultSearch::new(started(System::Etcd), 3, None), 4, |_| false);
    assert_matches!(verdict, Verdict::NoFaults { .. });
}

#[test]
fn a_failover_ends_when_the_others_agree_on_a_successor() {
    for (system, question) in [
        (System::Sentinel, "masters m1"),
        (System::Cluster, "owners 0"),
        (System::Etcd, "leaders"),
    ] {
        let mut world = started(system);
        let before = world.ask(question).unwrap();
        let (old, new) = world.fail_over(None).unwrap();
        assert_eq!(
            [before, world.ask(question).unwrap()],
            [old.to_string(), new.to_string()]
        );
        assert_eq!(world.down_machines(), [old]);
        assert!(world.fail_over(Some(old)).is_err());
    }
    let mut single = started(System::Redis);
    assert!(single.fail_over(None).is_err() && single.down_machines().is_empty());
    let mut world = started(System::Etcd);
    world.fail_over(None).unwrap();
    let error = world.fail_over(None).unwrap_err();
    assert!(error.to_string().contains("no other has taken over"), "{error}");
}

#[test]
fn progress_reports_stop_after_the_first_failure() {
    let mut search = FaultSearch::new(probe(), 9, None);
    let runs = [false, true, true, false].map(|has_failed| (search.next_run().unwrap(), has_failed));
    let progress = runs.map(|(run, has_failed)| search.finished(run.id, &run.faults, has_failed));
    assert_eq!(progress, [Some((1, 9)), Some((2, 9)), None, None]);
}

#[test]
fn an_unrelated_failure_during_shrinking_does_not_replace_the_real_one() {
    let (mut has_found, mut has_flaked) = (false, false);
    let (verdict, runs) = perform(FaultSearch::new(probe(), 99, None), 1, |run| {
        has_found |= has(run, "crash");
        has(run, "crash") || (has_found && !std::mem::replace(&mut has_flaked, true))
    });
    let Verdict::Failed { id, recurred: true, .. } = verdict else {
        panic!("{verdict:?}")
    };
    let run = runs.iter().find(|run| run.id == id).unwrap();
    assert!(has_flaked && has(run, "crash") && run.faults.len() == 1);
}

#[test]
fn shrinking_tries_all_removals_at_once() {
    let probe = probe();
    let seed = (1..99).find(|seed| probe.aimed_faults(*seed).len() == 4);
    let mut search = FaultSearch::new(probe, 1, seed);
    let run = search.next_run().unwrap();
    search.finished(run.id, &run.faults, true);
    assert_eq!(std::iter::from_fn(|| search.next_run()).count(), 4);
}

#[test]
fn only_the_option_gives_even_seeds_an_incident() {
    let [usual, mixed] =
        [false, true].map(|is_on| perform(FaultSearch::new(probe(), 8, None).with_incidents(is_on), 1, |_| false).1);
    for (usual, mixed) in usual.iter().zip(&mixed) {
        assert!(
            !has(usual, "incident")
                && if usual.seed % 2 == 0 {
                    has(mixed, "incident")
                } else {
                    usual == mixed
                }
        );
    }
}
