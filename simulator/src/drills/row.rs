//! The verdict on one run of a drill.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::run::{HANG, MAX_IDLE};
use super::search::count_writes;
use super::standing::{Standing, standings};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::guests::activities::name::WATCH;
use crate::guests::activities::progress::{LastProblem, Problem};
use crate::guests::activities::trial::Trial;
use crate::guests::incident_steps::{COMPACTION, HALF_OPEN, SLOT_MOVE};
use crate::guests::journal::Findings;
use crate::guests::system::System;
use crate::world::World;

/// A program that works for this long from an incident's start gets a verdict, even if its client backs off.
const ADVISED_WORK: Time = 55 * SECOND;
/// If the servers could not run for this long, a program's own timeouts may have failed it.
const HARMFUL_STALL: Time = SECOND;
const MAX_SHOWN_NAMES: usize = 3;

/// The result of one incident.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct DrillRow {
    /// The incident's name.
    pub incident: &'static str,
    /// Whether the program survived it.
    pub verdict: DrillVerdict,
    /// The longest time for which one of the program's activities did not work, if all worked again.
    pub recovery_ms: Option<u64>,
    /// The number of acknowledged writes that were lost. Only Redis writes are counted.
    pub lost: Option<usize>,
    /// The number of Redis writes that seem to have run twice.
    pub repeated: Option<usize>,
    /// What the program did. Empty if it passed.
    pub explanation: String,
    /// How the run failed, if it did.
    pub failure: Option<String>,
    /// The command or call that repeats a failed run.
    pub repeat: Option<String>,
    /// The [report](World::linked_report) of a failed run, with the Lab's link.
    pub report: Option<String>,
    /// False if the incident cannot affect this program. The row is then inconclusive, but the drill can pass.
    pub applies: bool,
    /// What gives an inconclusive run a verdict.
    pub remedy: Option<String>,
    /// The line of its text that tells how to watch a failed run.
    #[serde(skip)]
    pub(super) watch: Option<String>,
}

/// How a user can return to a failed run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rerun {
    /// The command or call that repeats it.
    pub repeat: String,
    /// The path at which the caller has saved the world's [script](World::to_script), or why that has failed.
    pub script_path: Result<String, String>,
    /// The address of Quorum Lab, if it is not the usual one.
    pub lab: Option<String>,
}

impl DrillRow {
    /// Adds another run of the same incident. The worse verdict stands, and the larger of each figure.
    pub(super) fn merge(&mut self, other: &Self) {
        let severity = |row: &Self| (row.verdict == DrillVerdict::Failed, row.verdict != DrillVerdict::Passed);
        let worse = if severity(other) > severity(self) {
            other
        } else {
            &*self
        };
        *self = Self {
            recovery_ms: self
                .recovery_ms
                .zip(other.recovery_ms)
                .map(|(one, other)| one.max(other)),
            lost: self.lost.max(other.lost),
            repeated: self.repeated.max(other.repeated),
            ..worse.clone()
        };
    }
}

/// The verdict on one incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DrillVerdict {
    /// Each of the program's steady activities worked again and kept working, and the program did not fail.
    Passed,
    /// The program failed or hung, or one of its activities did not work again.
    Failed,
    /// The run was not judged: for example, the program ended too early to show a recovery.
    Inconclusive,
}

impl DrillVerdict {
    /// Returns `passed`, `failed` or `inconclusive`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
            Self::Inconclusive => "inconclusive",
        }
    }
}

/// Writes the explanation and the remedy, and how to repeat and to watch a failed run.
impl fmt::Display for DrillRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.incident, self.explanation)?;
        let repeat = self.repeat.as_ref().map(|repeat| format!("repeat it: {repeat}"));
        let details = [&self.failure, &self.remedy, &repeat, &self.watch]
            .into_iter()
            .flatten();
        details
            .flat_map(|text| text.lines())
            .try_for_each(|line| write!(f, "\n  {line}"))
    }
}

enum Judgement {
    Passed,
    Failed(String),
    Inapplicable(&'static str),
    Unjudged { reason: String, remedy: String },
}

/// A run that has ended.
struct Run<'a> {
    world: &'a World,
    trial: &'a Trial,
    standings: Vec<Standing<'a>>,
    end: Time,
}

impl World {
    /// Judges the run of a world that a drill has planned, without `repeat` and `report`.
    pub(super) fn drill_row(&self, failure: Option<String>) -> Option<DrillRow> {
        let (trial, end) = (self.trial()?, self.observed_until());
        let mut standings = standings(trial, end);
        standings.sort_by_key(Standing::rank);
        let run = Run {
            world: self,
            trial,
            standings,
            end,
        };
        let findings = (self.engine.guests.system? != System::Etcd).then(|| self.findings());
        let (lost, repeated) = findings.as_ref().map(count_writes).unzip();
        let example = findings.as_ref().map_or(String::new(), first_harm);
        let mut row = DrillRow {
            incident: trial.incident.name,
            verdict: DrillVerdict::Inconclusive,
            recovery_ms: run.recovery().map(|time| time / MILLISECOND),
            lost,
            repeated,
            explanation: String::new(),
            failure: failure.or_else(|| self.drill_failure()).map(|text| text + &example),
            repeat: None,
            report: None,
            applies: true,
            remedy: None,
            watch: None,
        };
        match run.judge(row.failure.is_some()) {
            Judgement::Passed => row.verdict = DrillVerdict::Passed,
            Judgement::Failed(explanation) => {
                row.verdict = DrillVerdict::Failed;
                row.explanation = explanation;
            }
            Judgement::Inapplicable(reason) => {
                row.applies = false;
                row.recovery_ms = None;
                row.explanation = reason.into();
            }
            Judgement::Unjudged { reason, remedy } => {
                row.explanation = reason;
                row.remedy = Some(remedy);
            }
        }
        Some(row)
    }
}

/// Returns a line that names a lost or repeated write, or nothing.
fn first_harm(findings: &Findings) -> String {
    match (findings.lost.first(), findings.repeated.first()) {
        (Some(write), _) => format!("\nfirst lost write: {write}"),
        (_, Some(write)) => format!("\nfirst repeated write: {write}"),
        _ => String::new(),
    }
}

/// Returns why a started incident cannot affect the program.
pub(super) fn obstacle(trial: &Trial) -> Option<&'static str> {
    let has_watch = trial.aim.steady.iter().any(|steady| steady.name.command == WATCH);
    match trial.incident.name {
        COMPACTION if !has_watch => Some("had no watch"),
        SLOT_MOVE if trial.slots.is_empty() => Some("uses no slot repeatedly"),
        _ => None,
    }
}

impl Run<'_> {
    fn judge(&self, has_failed: bool) -> Judgement {
        let trial = self.trial;
        if trial.started_at.is_none() {
            return self.before_incident();
        }
        if let Some(error) = &trial.error {
            return Judgement::Unjudged {
                reason: format!("the incident could not be carried out: {error}"),
                remedy: "Change the settings of the servers, or skip that incident".into(),
            };
        }
        let is_overloaded = trial.longest_stall >= HARMFUL_STALL;
        let is_proven = || self.world.overdue_activity(MAX_IDLE).is_some();
        if has_failed && (!is_overloaded || is_proven()) {
            return Judgement::Failed(self.explain_failure());
        }
        if !has_failed && let Some(reason) = obstacle(trial) {
            return Judgement::Inapplicable(reason);
        }
        if !has_failed && self.has_recovered() {
            return Judgement::Passed;
        }
        if is_overloaded {
            let seconds = trial.longest_stall.div_ceil(SECOND);
            return Judgement::Unjudged {
                reason: format!("the machine was overloaded: the servers could not run for up to {seconds}s"),
                remedy: "For a verdict, run fewer jobs at a time".into(),
            };
        }
        self.too_short()
    }

    fn has_recovered(&self) -> bool {
        let is_stopped = self.world.engine.guests.shared.activities.stopped_at.is_some();
        let has_shown_it = |standing: &Standing<'_>| match is_stopped {
            true => self.trial.over_at.is_some_and(|at| standing.is_confirmed(at)),
            false => standing.is_working(),
        };
        !self.standings.is_empty() && self.standings.iter().all(has_shown_it)
    }

    /// Returns the longest unusual pause; or else the shortest one, so that a rare activity's period does not count.
    fn recovery(&self) -> Option<Time> {
        let pauses = || self.standings.iter().map(Standing::longest_pause);
        let unusual = pauses()
            .filter_map(|(pause, is_unusual)| is_unusual.then_some(pause))
            .max();
        let pause = unusual.or(pauses().map(|(pause, _)| pause).min())?;
        self.standings.iter().all(Standing::is_working).then_some(pause)
    }

    fn before_incident(&self) -> Judgement {
        let missing = Vec::from_iter(self.trial.missing(self.end).map(|steady| steady.name.to_string()));
        let reason = match missing.is_empty() {
            true => "ended before the incident began".into(),
            false => format!(
                "ended before the incident began, which waited for {}",
                list(&missing, MAX_SHOWN_NAMES)
            ),
        };
        let remedy =
            "Every run must do what the one without faults did. If runs share a port or a file, run one job at a time";
        Judgement::Unjudged {
            reason,
            remedy: remedy.into(),
        }
    }

    fn too_short(&self) -> Judgement {
        let activities = &self.world.engine.guests.shared.activities;
        let first_success = activities.scale.map_or(self.end, |scale| scale.origin);
        let usual_time = self.trial.aim.steady.iter().map(|steady| steady.duration).max();
        if activities.stopped_at.is_none() && self.end - first_success < usual_time.unwrap_or(0) / 2 {
            return Judgement::Unjudged {
                reason: "ended in less than half of its time without faults".into(),
                remedy: "If the program gives up at an error, let it go on, or let it exit with an error".into(),
            };
        }
        let unproven = self.standings.iter().find(|standing| !standing.is_working());
        let waited = self.trial.ready_at.map(|at| (self.end - at) / SECOND);
        let reason = match (waited, unproven) {
            (None, _) => "ended during the incident".into(),
            (_, Some(standing)) if standing.has_finished(self.end) => {
                format!("{} finished its work too early to show a recovery", standing.name())
            }
            (Some(seconds), Some(standing)) => {
                format!("ended {seconds}s after the incident; {}", standing.describe(self.end))
            }
            (Some(seconds), None) => format!("ended {seconds}s after the incident, too early to confirm its recovery"),
        };
        let start = self.trial.started_at.unwrap_or(self.end).saturating_sub(first_success);
        let gap = self.trial.aim.steady.iter().map(|steady| steady.gap).max().unwrap_or(0);
        let seconds = (start + 2 * gap + ADVISED_WORK).div_ceil(10 * SECOND) * 10;
        let remedy = match activities.stopped_at {
            Some(_) => "For a verdict, allow a longer timeout, or run fewer jobs at a time".into(),
            None => format!("For a verdict, keep all of the program's activities going for {seconds} seconds"),
        };
        Judgement::Unjudged { reason, remedy }
    }

    fn explain_failure(&self) -> String {
        let broken = Vec::from_iter(self.standings.iter().filter(|standing| !standing.is_working()));
        let overdue = [HANG, MAX_IDLE]
            .into_iter()
            .find_map(|limit| self.world.overdue_activity(limit));
        let is_silent = broken.len() == self.standings.len() || broken.iter().any(|standing| standing.is_listener());
        let mut text = match (overdue, broken.first()) {
            (Some((standing, _)), _) => {
                // An activity that has only slowed down has not stopped.
                let stopped = broken.iter().filter(|other| other.overdue(MAX_IDLE).is_some());
                let mut others = Vec::from_iter(stopped.map(|other| other.name()));
                others.retain(|name| *name != standing.name());
                match others.is_empty() {
                    true => standing.describe(self.end),
                    false => format!(
                        "{}; also stopped: {}",
                        standing.describe(self.end),
                        list(&others, MAX_SHOWN_NAMES)
                    ),
                }
            }
            (None, None) if !self.standings.is_empty() => return "worked again, but failed".into(),
            (None, standing) => return self.explain_early_end(standing.copied()),
        };
        text += match self.world.engine.guests.system {
            _ if self.trial.incident.name == HALF_OPEN && is_silent => "; TCP keepalive has no effect here",
            Some(System::Sentinel) if !self.trial.has_looked_up => "; never asked a sentinel",
            Some(System::Cluster) if !self.trial.has_looked_up => "; never fetched the slot map",
            _ => "",
        };
        text
    }

    fn explain_early_end(&self, broken: Option<&Standing<'_>>) -> String {
        let problems = self.trial.progress.iter();
        let problems =
            problems.filter_map(|part| Some((part, part.problem.as_ref().filter(|last| last.at >= part.last)?)));
        // A listener is the service's own, while a request may be the work command's.
        let refusals = problems.filter(|(_, last)| last.node != 0);
        match (
            refusals.max_by_key(|(part, last)| (part.sampled_at > 0, last.at)),
            broken,
        ) {
            (
                Some((
                    part,
                    LastProblem {
                        problem: Problem::Error(code),
                        node,
                        ..
                    },
                )),
                _,
            ) => {
                let name = &part.name;
                format!("stopped working after {code} from machine {node}, in reply to {name}")
            }
            (_, Some(standing)) => format!("failed before {} had recovered", standing.name()),
            (_, None) => "failed during the incident".into(),
        }
    }
}

pub(super) fn list(names: &[String], most: usize) -> String {
    match names.len().saturating_sub(most) {
        0 => names.join(", "),
        more => format!("{} and {more} more", names[..most].join(", ")),
    }
}
