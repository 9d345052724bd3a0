//! `quorate storm`. The simulator's `FaultSearch` decides the runs.

use std::collections::BTreeMap;

use quorate_simulator::defaults::STORM_JOBS;
use quorate_simulator::runs::storm_report;
use quorate_simulator::{FaultSearch, Verdict, World};

use crate::arguments::Storm;
use crate::error::{Error, Exit};
use crate::report::Reporter;
use crate::runs::{Outcome, Runs, proved_nothing, show_progress, with_runs};
use crate::signals::Signals;

pub(crate) async fn storm(
    Storm {
        test,
        seeds,
        seed,
        incidents,
    }: Storm,
    signals: Signals,
) -> Result<Exit, Error> {
    with_runs(test, STORM_JOBS, signals, async |runs| {
        let probe = runs.probe("storm").await?;
        if probe.failure.is_some() {
            return report(runs, probe, FaultSearch::remark(false, true), incidents);
        }
        let search = FaultSearch::new(probe.world, seeds, seed).with_incidents(incidents);
        match perform(runs, search).await? {
            (Verdict::Passed { summary, .. }, _) => {
                crate::print(&summary);
                Ok(Exit::Success)
            }
            (Verdict::Failed { id, remark, .. }, mut failures) => {
                report(runs, failures.remove(&id).ok_or(Error::Stopped)?, &remark, incidents)
            }
            (Verdict::NoFaults { message }, _) => Ok(proved_nothing("storm", &message)),
        }
    })
    .await
}

/// Returns the verdict, and the failed runs by their IDs.
async fn perform(runs: &mut Runs, mut search: FaultSearch) -> Result<(Verdict, BTreeMap<u64, Outcome>), Error> {
    show_progress("storm: runs with faults");
    let mut failures = BTreeMap::new();
    loop {
        if let Some(verdict) = search.verdict() {
            show_progress("");
            return Ok((verdict, failures));
        }
        while runs.has_room()
            && let Some(run) = search.next_run()
        {
            let plan = move |world: &mut World| {
                run.faults
                    .iter()
                    .flatten()
                    .try_for_each(|(after, action)| world.plan(*after, action))?;
                Ok(run.faults.len())
            };
            runs.start(run.id, run.seed, Box::new(plan));
        }
        let outcome = runs.next().await?;
        let progress = search.finished(
            outcome.id,
            &outcome.world.applied_faults(outcome.faults),
            outcome.failure.is_some(),
        );
        match outcome.failure {
            Some(_) => drop(failures.insert(outcome.id, outcome)),
            None => search.count_writes(outcome.world.write_counts()),
        }
        show_progress(&match progress.filter(|_| failures.is_empty()) {
            Some((done, all)) => format!("storm: {done} of {all} runs have passed"),
            None => "storm: a run has failed; removing the faults that it does not need".into(),
        });
    }
}

fn report(runs: &Runs, outcome: Outcome, remark: &str, has_incidents: bool) -> Result<Exit, Error> {
    let (seed, cause) = (outcome.world.config().seed, outcome.failure.unwrap_or_default());
    let seed_text = seed.to_string();
    let (report, output) = (
        Reporter::default().report(&outcome.world)?,
        outcome.output.into_end(usize::MAX, &outcome.world)?,
    );
    let options = Vec::from_iter(
        ["--seed", &seed_text]
            .into_iter()
            .chain(has_incidents.then_some("--incidents")),
    );
    let repeat = runs.command_line("storm", &options, &outcome.world);
    let report = storm_report(seed, &cause, remark, &report, &repeat);
    crate::print(format!("{output}\n\n{report}").trim_start());
    Ok(Exit::Failure)
}
