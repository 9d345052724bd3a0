//! `quorate drill`. The simulator's `Drill` plans and judges the runs.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

use quorate_simulator::{Drill, DrillVerdict, FaultSearch, Rerun, SECOND, Time, print_time};
use serde_json::json;

use crate::control::blocking;
use crate::error::{Error, Exit};
use crate::report::{Reporter, lab_address};
use crate::runs::{Ending, Outcome, Runs, WORK_HINT, proved_nothing, show_progress, unserved_hint, with_runs};
use crate::signals::Signals;
use crate::{arguments, junit, work};

/// The lines of a failed or inconclusive run's output that a drill of several incidents shows.
const SHOWN_LINES: usize = 5;
/// A program that is given work is a service, so it is only watched for its activities. Any other may end, and check its
/// results then, so it is watched until the timeout.
const OBSERVATION_WITH_WORK: Time = 20 * SECOND;

const PORT_HINT: &str = "The runs collide on a port. Let the command listen on {{QUORATE_FREE_PORT}}, or add --jobs 1.";
const SUITE_HINT: &str = "A test suite fails at its first error, which shows nothing about recovery. \
    If this is one, drill the service itself, with --work.";

/// A drill of the command, as far as it has got.
struct Session {
    system: &'static str,
    incidents: Vec<&'static str>,
    /// The options that a repeated run needs, apart from those that storms have too.
    options: Vec<String>,
    is_json: bool,
    junit: Option<PathBuf>,
    /// `Some` once the run without faults has shown something to drill.
    drill: Option<Drill>,
    runs_left: usize,
    /// The advice for a stumble that the runs suggest.
    hint: Option<&'static str>,
}

pub(crate) async fn drill(arguments: arguments::Drill, signals: Signals) -> Result<Exit, Error> {
    let (test, work) = (arguments.test, arguments.work.map(|words| words.0));
    let usual_observation = if work.is_some() {
        OBSERVATION_WITH_WORK
    } else {
        Time::MAX
    };
    let work_line = work
        .iter()
        .flat_map(|words| shlex::try_join(words.iter().map(String::as_str)));
    let options = work_line.map(|line| ["--work".into(), line]);
    let options = options.chain(arguments.observe.map(|time| ["--observe".into(), print_time(time)]));
    let mut session = Session {
        system: test.world.system.name(),
        incidents: Drill::select_except(test.world.system, &arguments.incidents, &arguments.skip)?,
        options: options.flatten().collect(),
        is_json: arguments.json,
        junit: arguments.junit,
        drill: None,
        runs_left: 0,
        hint: None,
    };
    // This finds a bad path at once, and leaves no earlier result behind.
    write(
        session.junit.as_deref(),
        &junit::error(session.system, "the drill did not finish"),
    )?;
    let exit = with_runs(test, u8::MAX, signals, async |runs| {
        runs.ending = Ending::Observation(arguments.observe.unwrap_or(usual_observation));
        runs.work = work.map(|words| words.into_iter().map(OsString::from).collect());
        session.perform(runs).await
    })
    .await?;
    if let (Exit::Signal(_), Some(drill)) = (exit, &session.drill) {
        session.print_rows();
        write(session.junit.as_deref(), &junit::suite(session.system, drill, true))?;
    }
    Ok(exit)
}

impl Session {
    async fn perform(&mut self, runs: &mut Runs) -> Result<Exit, Error> {
        let probe = runs.probe("drill").await?;
        let plan = match Drill::new(&probe.world) {
            Ok(drill) if probe.failure.is_none() => drill,
            other => return self.refuse(probe, other.err()),
        };
        runs.ending = if plan.is_of_service() {
            Ending::Verdict
        } else {
            Ending::Failure
        };
        if plan.is_of_service() && runs.work.is_none() {
            crate::eprint("drill: the command did not end, so each run stops it as a service.");
        }
        self.drill = Some(plan.clone());
        let planned = plan.schedule(self.incidents.iter().copied());
        let mut waiting = (0..).zip(planned.iter().copied());
        self.runs_left = planned.len();
        while self.runs_left > 0 {
            let failed = self.drill.as_ref().map_or(0, |drill| drill.count(DrillVerdict::Failed));
            let (done, all) = (planned.len() - self.runs_left, planned.len());
            show_progress(&format!(
                "drill: {done} of {all} runs are done, {failed} incidents failed"
            ));
            while runs.has_room()
                && let Some((id, (incident, index))) = waiting.next()
            {
                let plan = plan.clone();
                runs.start(
                    id,
                    1,
                    Box::new(move |world| plan.plan_run(world, incident, index).map(|()| 0)),
                );
            }
            let outcome = runs.next().await?;
            self.judge(planned[outcome.id as usize].0, outcome, runs).await?;
            self.runs_left -= 1;
        }
        show_progress("");
        self.print_rows();
        self.hint.inspect(|hint| crate::eprint(hint));
        let drill = self.drill.as_ref().unwrap_or(&plan);
        write(self.junit.as_deref(), &junit::suite(self.system, drill, false))?;
        Ok(match drill.verdict() {
            DrillVerdict::Passed => Exit::Success,
            DrillVerdict::Failed => Exit::Failure,
            DrillVerdict::Inconclusive => Exit::NoFaults,
        })
    }

    /// Reports a run without faults that has failed, or that has shown nothing to drill for this `reason`.
    fn refuse(&self, probe: Outcome, reason: Option<String>) -> Result<Exit, Error> {
        let work_failure = probe
            .work_failure
            .map(|failure| work::describe_failure(failure, &probe.world))
            .transpose()?;
        let (exit, verdict, error) = if let Some(cause) = probe.failure {
            let output = probe.output.into_end(usize::MAX, &probe.world)?;
            let report = Reporter::default().report(&probe.world)?;
            let text = format!("{output}\n\n{cause}\n{}{report}", FaultSearch::remark(false, true));
            if !self.is_json {
                crate::print(text.trim_start());
            }
            let is_idle = !probe.has_exited_with_error && work_failure.is_none();
            let unserved = unserved_hint(&probe.world);
            let hints = [
                work_failure.as_deref(),
                is_idle.then_some(WORK_HINT),
                (!probe.world.has_served_guests()).then_some(&*unserved),
            ];
            hints.into_iter().flatten().for_each(crate::eprint);
            (Exit::Failure, DrillVerdict::Failed, text.trim_start().into())
        } else {
            let reason = Vec::from_iter(reason.into_iter().chain(work_failure)).join("\n");
            (proved_nothing("drill", &reason), DrillVerdict::Inconclusive, reason)
        };
        if self.is_json {
            crate::print(&json!({ "verdict": verdict, "rows": [], "error": error }).to_string());
        }
        write(self.junit.as_deref(), &junit::error(self.system, &error)).map(|()| exit)
    }

    async fn judge(&mut self, incident: &str, outcome: Outcome, runs: &Runs) -> Result<(), Error> {
        let Some(mut drill) = self.drill.clone() else {
            return Ok(());
        };
        let options = ["--incident", incident].into_iter();
        let options = Vec::from_iter(options.chain(self.options.iter().map(String::as_str)));
        let repeat = runs.command_line("drill", &options, &outcome.world);
        let shown_lines = if self.incidents.len() > 1 {
            SHOWN_LINES
        } else {
            usize::MAX
        };
        // Counting lost writes takes a while, during which this thread has to notice the ends of the other runs.
        let (hint, drill) = blocking(move || (add_row(&mut drill, outcome, repeat, shown_lines), drill)).await?;
        self.drill = Some(drill);
        self.hint = self.hint.or(hint?);
        Ok(())
    }

    /// Prints the finished rows. A drill that a signal has ended has not passed.
    fn print_rows(&self) {
        let Some(drill) = &self.drill else { return };
        let missing = self.runs_left;
        let verdict = match drill.verdict() {
            DrillVerdict::Passed if missing > 0 => DrillVerdict::Inconclusive,
            verdict => verdict,
        };
        if self.is_json {
            let result = json!({ "verdict": verdict, "activities": drill.activities(), "rows": drill.rows() });
            return crate::print(&result.to_string());
        }
        crate::print(&drill.to_string());
        if missing > 0 {
            crate::print(&format!("interrupted; unfinished runs: {missing}"));
        }
    }
}

/// Judges a run, and prints the output of one that has no verdict. Returns the advice for a stumble that it suggests.
fn add_row(
    drill: &mut Drill,
    outcome: Outcome,
    repeat: String,
    shown_lines: usize,
) -> Result<Option<&'static str>, Error> {
    let world = &outcome.world;
    let last_lines = || -> Result<String, Error> {
        let work_failure = outcome
            .work_failure
            .map(|failure| work::describe_failure(failure, world))
            .transpose()?;
        let lines = outcome.output.into_quote(shown_lines, world)?;
        Ok(lines + &work_failure.map_or(String::new(), |text| format!("\n{text}")))
    };
    let rerun = || Rerun {
        repeat,
        script_path: Reporter::default()
            .save_script(world)
            .map_err(|error| error.to_string()),
        lab: lab_address(),
    };
    let is_like_suite = outcome.has_exited_with_error && !drill.is_of_service() && world.drill_failure().is_none();
    let (row, lines) = match outcome.failure.or_else(|| world.drill_failure()) {
        Some(failure) => (
            drill.finished(world, Some(failure + &last_lines()?), rerun),
            String::new(),
        ),
        None => match drill.finished(world, None, rerun) {
            // The program may have given up with an error message, but exit code 0.
            Some(row) if row.remedy.is_some() => (Some(row), last_lines()?),
            row => (row, String::new()),
        },
    };
    Ok(match row {
        Some(row) if row.verdict == DrillVerdict::Failed => is_like_suite.then_some(SUITE_HINT),
        Some(row) if row.failure.is_some() || !lines.is_empty() => {
            let text = format!("{row}{lines}\n");
            show_progress("");
            crate::eprint(&text);
            names_busy_port(&text).then_some(PORT_HINT)
        }
        _ => None,
    })
}

/// Returns whether a program's output has the system's error for a port that is taken.
fn names_busy_port(output: &str) -> bool {
    let output = output.to_ascii_lowercase();
    ["already in use", "eaddrinuse", "is in use"]
        .iter()
        .any(|words| output.contains(words))
}

fn write(path: Option<&Path>, suite: &junit::Suite) -> Result<(), Error> {
    path.map_or(Ok(()), |path| {
        suite
            .to_xml()
            .and_then(|xml| fs::write(path, xml))
            .map_err(Error::io(format!("cannot write {}", path.display())))
    })
}
