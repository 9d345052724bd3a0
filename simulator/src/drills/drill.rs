//! A drill: one run of an external program for each named incident, with a verdict for each.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::search::describe_write_counts;
use crate::base::error::Error;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::guests::recovery::{MAX_IDLE, Recovery};
use crate::guests::system::System;
use crate::guests::targets::{Aim, HANG, MAX_DELAY, MIN_REQUESTS_LEFT, Target};
use crate::world::World;
use crate::world::script::NO_REPLAY;

const MAX_SHOWN_LINK: usize = 2_000;

/// Plans and judges the runs of a drill. The caller first runs the program without faults. For each of the system's
/// [incidents](System::incidents), it then [plans](Self::plan) a new world, runs the program, and calls
/// [`finished`](Self::finished). `Display` gives the table.
#[derive(Clone, Debug)]
pub struct Drill {
    aim: Aim,
    rows: Vec<DrillRow>,
}

/// The result of one incident.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct DrillRow {
    /// The incident's name.
    pub incident: &'static str,
    /// Whether the program survived it.
    pub verdict: DrillVerdict,
    /// The longest time without a successful request until the program worked again, if it did.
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
}

/// The verdict on one incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DrillVerdict {
    /// The program worked before and after the incident, and succeeded.
    Passed,
    /// The program failed, hung, or went on without working again.
    Failed,
    /// The program did not meet the incident, or ended too early to show a recovery.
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

impl Drill {
    /// Creates a drill. `probe` is the world of the run without faults.
    ///
    /// # Errors
    /// The reason why a drill would prove nothing: none of the program's commands has succeeded.
    pub fn new(probe: &World) -> Result<Self, String> {
        if !probe.has_served_guests() {
            return Err(probe.unserved_message());
        }
        let shared = &probe.engine.guests.shared;
        let (start, end) = match &shared.targets[..] {
            [] => (shared.connected_at.unwrap_or_default(), probe.now()),
            all => (all[0].at, all[all.len() - 1].at),
        };
        let delay = ((end - start) / 3).min(MAX_DELAY);
        let mut index = shared.targets.partition_point(|target| target.at < start + delay);
        let master = first_busy_master(probe, &shared.targets[index..]);
        index += shared.targets[index..]
            .iter()
            .position(|target| Some(target.node) == master)
            .unwrap_or(0);
        // On a busy machine, a program that works for a fixed time sends fewer requests.
        let latest = (delay + delay / 2).max(SECOND);
        let aim = Aim {
            request: index as u64 + 1,
            latest,
            master,
            later: shared.targets[index..].into(),
        };
        Ok(Self { aim, rows: Vec::new() })
    }

    /// Checks the names of incidents, and returns them in the table's order. No name selects all.
    ///
    /// # Errors
    /// [`Error::InvalidAction`], which lists the system's incidents.
    pub fn select(system: System, names: &[String]) -> Result<Vec<&'static str>, Error> {
        names.iter().try_for_each(|name| system.find_incident(name).map(drop))?;
        let is_wanted = |incident: &&str| names.is_empty() || names.iter().any(|name| name == incident);
        Ok(system.incidents().into_iter().filter(is_wanted).collect())
    }

    /// Plans an incident in a world that [has started](World::start_system).
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if its system has no such incident.
    pub fn plan(&self, world: &mut World, incident: &str) -> Result<(), Error> {
        world.engine.guests.drill = Some((world.system()?.find_incident(incident)?.0, self.aim.clone()));
        Ok(())
    }

    /// Judges a run, and returns its row; or `None` if its world was not planned. `failure` says how the program has
    /// failed. `details` is called for a failed row, and returns its `repeat` and its `report`.
    pub fn finished(
        &mut self,
        world: &World,
        failure: Option<String>,
        details: impl FnOnce() -> (String, String),
    ) -> Option<DrillRow> {
        let mut row = world.drill_row(failure)?;
        (row.repeat, row.report) = (row.verdict == DrillVerdict::Failed).then(details).unzip();
        let order = world.system().ok()?.incidents();
        let rank = |row: &DrillRow| order.iter().position(|name| *name == row.incident);
        self.rows
            .insert(self.rows.partition_point(|other| rank(other) < rank(&row)), row.clone());
        Some(row)
    }

    /// Returns the finished rows.
    pub fn rows(&self) -> &[DrillRow] {
        &self.rows
    }

    /// Returns `Failed` if any row has failed, and otherwise `Passed` if any has passed.
    pub fn verdict(&self) -> DrillVerdict {
        let found = [DrillVerdict::Failed, DrillVerdict::Passed]
            .into_iter()
            .find(|verdict| self.count(*verdict) > 0);
        found.unwrap_or(DrillVerdict::Inconclusive)
    }

    /// Returns the number of rows with a verdict.
    pub fn count(&self, verdict: DrillVerdict) -> usize {
        self.rows.iter().filter(|row| row.verdict == verdict).count()
    }
}

impl fmt::Display for Drill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for row in self.rows.iter().filter(|row| row.verdict == DrillVerdict::Failed) {
            writeln!(f, "{row}\n")?;
        }
        writeln!(f, "incident          verdict       recovery   lost  repeated")?;
        for row in &self.rows {
            let recovery = row
                .recovery_ms
                .map_or("-".into(), |ms| format!("{}.{}s", ms / 1_000, ms / 100 % 10));
            let [lost, repeated] =
                [row.lost, row.repeated].map(|count| count.map_or("-".into(), |count| count.to_string()));
            let (incident, verdict, explanation) = (row.incident, row.verdict.name(), &row.explanation);
            let line = format!("{incident:<18}{verdict:<14}{recovery:>8}{lost:>7}{repeated:>10}  {explanation}");
            writeln!(f, "{}", line.trim_end())?;
        }
        let [passed, failed] = [DrillVerdict::Passed, DrillVerdict::Failed].map(|verdict| self.count(verdict));
        write!(f, "drill: {passed} passed, {failed} failed")?;
        if passed + failed < self.rows.len() {
            write!(f, ", {} inconclusive", self.rows.len() - passed - failed)?;
        }
        if self
            .rows
            .iter()
            .any(|row| row.verdict == DrillVerdict::Inconclusive && row.recovery_ms.is_none())
        {
            f.write_str("\nFor a verdict, keep the program working for 30 seconds, and let it fail if it is stuck")?;
        }
        Ok(())
    }
}

/// Writes the explanation, and how to repeat and to watch a failed run.
impl fmt::Display for DrillRow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.incident, self.explanation)?;
        self.failure
            .iter()
            .flat_map(|text| text.lines())
            .try_for_each(|line| write!(f, "\n  {line}"))?;
        self.repeat
            .iter()
            .try_for_each(|repeat| write!(f, "\n  repeat it: {repeat}"))?;
        let field = |name| self.report.as_ref()?.lines().find_map(|line| line.strip_prefix(name));
        match (field("watch it: "), field("script: ")) {
            (Some(link), _) if link.len() <= MAX_SHOWN_LINK => write!(f, "\n  watch it: {link}"),
            _ if field(NO_REPLAY).is_some() => write!(f, "\n  {NO_REPLAY}"),
            (_, Some(path)) => write!(f, "\n  watch it: quorate lab {path}"),
            _ => Ok(()),
        }
    }
}

/// Returns the first of a cluster's masters that gets a tenth of the requests. Clients rely most on their first
/// address.
fn first_busy_master(probe: &World, targets: &[Target]) -> Option<u64> {
    let requests = |node: u64| {
        targets
            .iter()
            .filter(|target| target.node == node && target.slot.is_some())
            .count()
    };
    probe
        .primaries()
        .into_iter()
        .find(|node| requests(*node) > targets.len() / 10)
}

impl World {
    /// Returns the reason to end a drill's run, once its program has not worked for 75 seconds although it could.
    pub fn drill_hang(&self) -> Option<String> {
        (self.idle_time()? >= HANG).then(|| format!("the program did not work again within {}s", HANG / SECOND))
    }

    /// Returns why a drill's run fails although its program has ended without an error.
    pub fn drill_failure(&self) -> Option<String> {
        let seconds = self.idle_time().filter(|idle| *idle >= MAX_IDLE)? / SECOND;
        Some(format!("the program ended normally, but had not worked for {seconds}s"))
    }

    /// Returns how long a program that has work left has not done any, although the servers are ready.
    fn idle_time(&self) -> Option<Time> {
        let guests = &self.engine.guests;
        let (recovery, (_, aim)) = (guests.shared.recovery.as_ref()?, guests.drill.as_ref()?);
        let left = aim
            .later
            .iter()
            .filter(|target| target.purpose >= recovery.work && recovery.machines.contains(&target.node));
        let has_work =
            recovery.seen.has_late_error || (recovery.seen.successes == 0 && left.count() >= MIN_REQUESTS_LEFT);
        let is_idle = recovery.downtime().is_none() && !recovery.awaits_redirect && has_work;
        if is_idle {
            Some(self.now() - recovery.ready_at?)
        } else {
            None
        }
    }

    /// Judges the run of a world that a drill has planned, without `repeat` and `report`.
    fn drill_row(&self, failure: Option<String>) -> Option<DrillRow> {
        let guests = &self.engine.guests;
        let (system, incident, recovery) = (
            guests.system?,
            guests.drill.as_ref()?.0,
            guests.shared.recovery.as_ref(),
        );
        let error = recovery.and_then(|recovery| recovery.error.as_ref().or(guests.incident.as_ref()?.error.as_ref()));
        let downtime = recovery.and_then(Recovery::downtime);
        let mut failure = failure.or_else(|| self.drill_failure());
        let counts = (system != System::Etcd).then(|| self.write_counts());
        let harm = counts.and_then(describe_write_counts);
        let mut blamed = None;
        if let Some((harm, text)) = harm.zip(failure.as_mut()).filter(|(harm, text)| text.contains(harm)) {
            let found = self.findings();
            blamed = Some(if found.lost.is_empty() { "repeated" } else { "lost" });
            if let Some(example) = found.lost.first().or(found.repeated.first()) {
                *text = text.replacen(&harm, &format!("{harm}; for example {example}"), 1);
            }
        }
        let unproven = if failure.is_some() {
            DrillVerdict::Failed
        } else {
            DrillVerdict::Inconclusive
        };
        let (verdict, explanation) = match (recovery, error, blamed) {
            (None, ..) => (unproven, "ended before the incident began".into()),
            (_, Some(error), _) => (unproven, format!("the incident could not be carried out: {error}")),
            (.., Some(fate)) if downtime.is_some() => (unproven, format!("recovered, but writes were {fate}")),
            (Some(recovery), ..) if failure.is_some() || downtime.is_none() => (unproven, recovery.describe(system)),
            _ if incident == "compaction" && guests.shared.listened_at.is_none() => (unproven, "had no watch".into()),
            _ => (DrillVerdict::Passed, String::new()),
        };
        let (lost, repeated) = counts.unzip();
        let recovery_ms = downtime.map(|time| time / MILLISECOND);
        Some(DrillRow {
            incident,
            verdict,
            recovery_ms,
            lost,
            repeated,
            explanation,
            failure,
            repeat: None,
            report: None,
        })
    }
}
