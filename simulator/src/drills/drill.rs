//! A drill: one run of an external program for each named incident, with a verdict for each.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use super::row::{DrillRow, DrillVerdict, Rerun, list};
use super::steady::Probe;
use crate::base::error::Error;
use crate::guests::activities::Activities;
use crate::guests::activities::name::WORK;
use crate::guests::activities::trial::{Aim, Steady, Trial};
use crate::guests::incident_steps::is_cluster_wide;
use crate::guests::system::System;
use crate::world::World;

const MAX_SHOWN_ACTIVITIES: usize = 12;

/// Plans and judges the runs of a drill. The caller first runs the program without faults. For each of the system's
/// [incidents](System::incidents), it then [plans](Self::plan) a new world, runs the program, and calls
/// [`finished`](Self::finished). `Display` gives the table.
///
/// A program that never ends is a service. The caller stops its first run once the world
/// [sees that](World::drill_sees_service), and each other run once it [has a verdict](World::drill_has_verdict).
#[derive(Clone, Debug)]
pub struct Drill {
    aim: Arc<Aim>,
    /// The activities whose shards are hit, each in a run of its own. It is empty outside a cluster.
    targets: Vec<usize>,
    rows: Vec<DrillRow>,
    /// For each of the `rows`, the targets of the runs that it covers.
    covered: Vec<Vec<Option<usize>>>,
}

impl Drill {
    /// Creates a drill. `probe` is the world of the run without faults.
    ///
    /// # Errors
    /// The reason why a drill would prove nothing, such as that none of the program's commands has succeeded.
    pub fn new(probe: &World) -> Result<Self, String> {
        let activities = &probe.engine.guests.shared.activities;
        let found = Probe::new(activities, probe.now());
        let Some(found) = found.filter(|found| probe.has_served_guests() || found.has_listener()) else {
            return Err(probe.unserved_message());
        };
        let is_service = activities.stopped_at.is_some();
        let groups = if is_service {
            found.ongoing()
        } else {
            found.main_phase()
        };
        let mut steady = Vec::from_iter(groups.into_iter().map(|group| found.describe(group)));
        let is_work = |steady: &Steady| steady.name.command == WORK;
        if steady.iter().all(is_work) && !is_service {
            steady.extend(found.catch_all());
        }
        if steady.iter().all(is_work) {
            return Err("the program did not keep using the servers".into());
        }
        if activities.has_work && !steady.iter().any(|it| is_work(it) && it.usual_errors.is_empty()) {
            return Err(format!("{WORK} does not succeed steadily, even without faults"));
        }
        let aim = Arc::new(Aim {
            steady,
            rest: Steady::default(),
            known: found.names(),
            is_service,
        });
        Ok(Self {
            targets: aim.targets(),
            aim,
            rows: Vec::new(),
            covered: Vec::new(),
        })
    }

    /// Checks the names of incidents, and returns them in the table's order. No name selects all.
    ///
    /// # Errors
    /// [`Error::InvalidAction`], which lists the system's incidents.
    pub fn select(system: System, names: &[String]) -> Result<Vec<&'static str>, Error> {
        Self::select_except(system, names, &[])
    }

    /// Like [`select`](Self::select), but leaves out the `skipped` incidents.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] for an unknown name, or if no incident is left.
    pub fn select_except(system: System, names: &[String], skipped: &[String]) -> Result<Vec<&'static str>, Error> {
        for name in names.iter().chain(skipped) {
            system.find_incident(name)?;
        }
        let is_in = |list: &[String], incident: &str| list.iter().any(|name| name == incident);
        let mut incidents = system.incidents();
        incidents.retain(|incident| (names.is_empty() || is_in(names, incident)) && !is_in(skipped, incident));
        if incidents.is_empty() {
            return Err(Error::InvalidAction("every selected incident is skipped".into()));
        }
        Ok(incidents)
    }

    /// Returns the number of runs that an incident needs. In a cluster, it may take one for each shard, so that it hits
    /// every activity.
    pub fn runs(&self, incident: &str) -> usize {
        if is_cluster_wide(incident) {
            1
        } else {
            self.targets.len().max(1)
        }
    }

    /// Returns the runs of these incidents, in order, each as the arguments of [`plan_run`](Self::plan_run).
    pub fn schedule<'a>(&self, incidents: impl IntoIterator<Item = &'a str>) -> Vec<(&'a str, usize)> {
        let runs = |incident| (0..self.runs(incident)).map(move |index| (incident, index));
        incidents.into_iter().flat_map(runs).collect()
    }

    /// Plans an incident's first [run](Self::runs) in a world that [has started](World::start_system).
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if its system has no such incident.
    pub fn plan(&self, world: &mut World, incident: &str) -> Result<(), Error> {
        self.plan_run(world, incident, 0)
    }

    /// Like [`plan`](Self::plan), for the run with this index.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if the system has no such incident, or the incident has no such run.
    pub fn plan_run(&self, world: &mut World, incident: &str, index: usize) -> Result<(), Error> {
        let definition = world.system()?.find_incident(incident)?;
        let runs = self.runs(incident);
        if index >= runs {
            return Err(Error::InvalidAction(format!(
                "{incident} has {runs} runs, and none with the index {index}"
            )));
        }
        let trial = Trial::new(definition, self.targets.get(index).copied(), Arc::clone(&self.aim));
        world.engine.guests.shared.activities = Activities::for_trial(trial);
        Ok(())
    }

    /// Judges a run, and returns its row; or `None` if its world was not planned. `failure` says how the program has
    /// failed. `rerun` is called for a failed row, which gets its `repeat` and its `report` from that. The runs of one
    /// incident share one of the [`rows`](Self::rows), which is that of the worst.
    pub fn finished(
        &mut self,
        world: &World,
        failure: Option<String>,
        rerun: impl FnOnce() -> Rerun,
    ) -> Option<DrillRow> {
        let (mut row, target) = (world.drill_row(failure)?, world.trial()?.target);
        if row.verdict == DrillVerdict::Failed {
            let Rerun {
                repeat,
                script_path,
                lab,
            } = rerun();
            row.repeat = Some(repeat);
            match script_path {
                Ok(path) => {
                    row.report = Some(world.linked_report(&path, lab.as_deref()));
                    row.watch = Some(world.how_to_watch(&path, lab.as_deref()));
                }
                Err(error) => row.report = Some(error),
            }
        }
        let mut known = self.rows.iter_mut().zip(&mut self.covered);
        match known.find(|(other, covered)| other.incident == row.incident && !covered.contains(&target)) {
            Some((other, covered)) => {
                other.merge(&row);
                covered.push(target);
            }
            None => {
                let order = world.system().ok()?.incidents();
                let rank = |row: &DrillRow| order.iter().position(|name| *name == row.incident);
                let index = self.rows.partition_point(|other| rank(other) < rank(&row));
                self.rows.insert(index, row.clone());
                self.covered.insert(index, Vec::from([target]));
            }
        }
        Some(row)
    }

    /// Returns the names of the steady activities by which the runs are judged, such as `RPUSH orders`.
    pub fn activities(&self) -> Vec<String> {
        Vec::from_iter(self.aim.steady.iter().map(|steady| steady.name.to_string()))
    }

    /// Returns whether the program was stopped in its run without faults, as a service.
    pub fn is_of_service(&self) -> bool {
        self.aim.is_service
    }

    /// Returns the finished rows.
    pub fn rows(&self) -> &[DrillRow] {
        &self.rows
    }

    /// Returns `Failed` if any row has failed. Otherwise it is `Passed` if some incidents apply, and all of those have
    /// passed.
    pub fn verdict(&self) -> DrillVerdict {
        let passed = self.count(DrillVerdict::Passed);
        if self.count(DrillVerdict::Failed) > 0 {
            DrillVerdict::Failed
        } else if passed > 0 && passed + self.count_inapplicable() == self.rows.len() {
            DrillVerdict::Passed
        } else {
            DrillVerdict::Inconclusive
        }
    }

    /// Returns the number of rows with a verdict.
    pub fn count(&self, verdict: DrillVerdict) -> usize {
        self.rows.iter().filter(|row| row.verdict == verdict).count()
    }

    fn count_inapplicable(&self) -> usize {
        self.rows.iter().filter(|row| !row.applies).count()
    }

    /// Writes the rows. A column of counts is left out if all of them are zero.
    fn write_table(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let has_lost = self.rows.iter().any(|row| row.lost > Some(0));
        let has_repeated = self.rows.iter().any(|row| row.repeated > Some(0));
        let mut write = |[incident, verdict, recovery, lost, repeated, explanation]: [&str; 6]| {
            let mut line = format!("{incident:<18}{verdict:<14}{recovery:>8}");
            line.extend(has_lost.then(|| format!("{lost:>7}")));
            line.extend(has_repeated.then(|| format!("{repeated:>10}")));
            writeln!(f, "{}", format!("{line}  {explanation}").trim_end())
        };
        write(["incident", "verdict", "recovery", "lost", "repeated", ""])?;
        for row in &self.rows {
            let verdict = if row.applies {
                row.verdict.name()
            } else {
                "inapplicable"
            };
            let recovery = row.recovery_ms;
            let recovery = recovery.map_or("-".into(), |ms| format!("{}.{}s", ms / 1_000, ms / 100 % 10));
            let [lost, repeated] = [row.lost, row.repeated].map(|count| count.unwrap_or(0).to_string());
            write([row.incident, verdict, &recovery, &lost, &repeated, &row.explanation])?;
        }
        Ok(())
    }
}

impl fmt::Display for Drill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for row in self.rows.iter().filter(|row| row.verdict == DrillVerdict::Failed) {
            writeln!(f, "{row}\n")?;
        }
        writeln!(f, "activities: {}", list(&self.activities(), MAX_SHOWN_ACTIVITIES))?;
        self.write_table(f)?;
        let [passed, failed] = [DrillVerdict::Passed, DrillVerdict::Failed].map(|verdict| self.count(verdict));
        write!(f, "drill: {passed} passed, {failed} failed")?;
        let inapplicable = self.count_inapplicable();
        let unjudged = self.count(DrillVerdict::Inconclusive) - inapplicable;
        for (count, word) in [(unjudged, "inconclusive"), (inapplicable, "inapplicable")] {
            if count > 0 {
                write!(f, ", {count} {word}")?;
            }
        }
        let remedies = Vec::from_iter(self.rows.iter().filter_map(|row| row.remedy.as_ref()));
        for (index, remedy) in remedies.iter().enumerate() {
            if !remedies[..index].contains(remedy) {
                write!(f, "\n{remedy}")?;
            }
        }
        Ok(())
    }
}
