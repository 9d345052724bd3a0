//! `quorate drill`. The simulator's `Drill` plans and judges the runs.

use std::fs;
use std::path::Path;

use quorate_simulator::{Drill, DrillVerdict, FaultSearch};
use serde_json::json;

use crate::error::{Error, Exit};
use crate::report::Reporter;
use crate::runs::{Outcome, Runs, proved_nothing, show_progress, with_runs};
use crate::signals::Signals;
use crate::{arguments, junit};

/// The lines of a failed or inconclusive run's output that a drill of several incidents shows.
const SHOWN_LINES: usize = 5;

pub(crate) async fn drill(
    arguments::Drill {
        test,
        incidents,
        json,
        junit,
    }: arguments::Drill,
    signals: Signals,
) -> Result<Exit, Error> {
    let system = test.world.system.name();
    let incidents = Drill::select(test.world.system, &incidents)?;
    // This finds a bad path at once, and leaves no earlier result behind.
    write(junit.as_deref(), &junit::error(system, "the drill did not finish"))?;
    with_runs(test, u8::MAX, signals, async |runs| {
        let probe = runs.probe("drill").await?;
        let (exit, verdict, error) = match (probe.failure, Drill::new(&probe.world)) {
            (None, Ok(mut drill)) => {
                perform(runs, &mut drill, &incidents).await?;
                crate::print(&match json {
                    true => json!({ "verdict": drill.verdict(), "rows": drill.rows() }).to_string(),
                    false => drill.to_string(),
                });
                write(junit.as_deref(), &junit::suite(system, &drill))?;
                return Ok(match drill.verdict() {
                    DrillVerdict::Passed => Exit::Success,
                    DrillVerdict::Failed => Exit::Failure,
                    DrillVerdict::Inconclusive => Exit::NoFaults,
                });
            }
            (None, Err(reason)) => (proved_nothing("drill", &reason), DrillVerdict::Inconclusive, reason),
            (Some(cause), _) => {
                let (output, report) = (
                    probe.output.into_end(usize::MAX)?,
                    Reporter::default().report(&probe.world)?,
                );
                let text = format!("{output}\n\n{cause}\n{}{report}", FaultSearch::remark(false, true));
                (Exit::Failure, DrillVerdict::Failed, text.trim_start().into())
            }
        };
        if json {
            crate::print(&json!({ "verdict": verdict, "rows": [], "error": error }).to_string());
        } else if verdict == DrillVerdict::Failed {
            crate::print(&error);
        }
        write(junit.as_deref(), &junit::error(system, &error)).map(|()| exit)
    })
    .await
}

async fn perform(runs: &mut Runs, drill: &mut Drill, incidents: &[&'static str]) -> Result<(), Error> {
    let mut waiting = (0..).zip(incidents);
    for done in 0..incidents.len() {
        let failed = drill.count(DrillVerdict::Failed);
        show_progress(&format!(
            "drill: {done} of {} incidents are done, {failed} failed",
            incidents.len()
        ));
        while runs.has_room()
            && let Some((id, &incident)) = waiting.next()
        {
            let drill = drill.clone();
            runs.start(id, 1, Box::new(move |world| drill.plan(world, incident).map(|()| 0)));
        }
        let Outcome {
            id,
            world,
            failure,
            output,
            ..
        } = runs.next().await?;
        let last_lines = || -> Result<String, Error> {
            let end = output.into_end(if incidents.len() > 1 { SHOWN_LINES } else { usize::MAX })?;
            Ok(end.lines().flat_map(|line| ["\n| ", line]).collect())
        };
        let details = || {
            let report = Reporter::default()
                .report(&world)
                .unwrap_or_else(|error| error.to_string());
            (
                runs.command_line("drill", &["--incident", incidents[id as usize]]),
                report,
            )
        };
        if let Some(failure) = failure.or_else(|| world.drill_failure()) {
            drill.finished(&world, Some(failure + &last_lines()?), details);
        } else if let Some(row) = drill.finished(&world, None, details)
            && row.verdict == DrillVerdict::Inconclusive
        {
            // The program may have given up with an error message, but exit code 0.
            let lines = last_lines()?;
            if !lines.is_empty() {
                show_progress("");
                crate::eprint(&format!("{row}{lines}\n"));
            }
        }
    }
    show_progress("");
    Ok(())
}

fn write(path: Option<&Path>, text: &str) -> Result<(), Error> {
    path.map_or(Ok(()), |path| {
        fs::write(path, text).map_err(Error::io(format!("cannot write {}", path.display())))
    })
}
