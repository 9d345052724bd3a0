//! A storm for an external program: the search for faults under which it fails, and for the fewest such faults.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::faults::Fault;
use crate::base::time::{SECOND, Time};
use crate::guests::journal::Findings;
use crate::guests::schedule::Plan;
use crate::world::World;

/// A program's timing varies, so a failure may need several runs to show again.
const RERUNS: u64 = 10;
const CONFIRMATIONS: usize = 3;

/// Decides the runs of a storm. The caller first runs the program without faults. If that passes, it creates a search,
/// and performs each [`next_run`](Self::next_run), several at a time if it likes, until there is a
/// [`verdict`](Self::verdict).
///
/// After the first failure, the search removes faults one at a time, as long as the program still fails. Then it checks
/// that the failure recurs. If it does not, the search returns to the failure before it.
#[derive(Clone)]
pub struct FaultSearch {
    /// The world of the run without faults, at which the faults aim.
    probe: World,
    only_seed: Option<u64>,
    runs: u64,
    passed: u64,
    last_id: u64,
    in_flight: BTreeMap<u64, SearchRun>,
    /// The number of faults of each kind that took effect.
    kinds: BTreeMap<String, u64>,
    has_incidents: bool,
    /// The lost and the repeated writes of the runs that passed.
    writes: (usize, usize),
    /// The first failure, and then each smaller one.
    failures: Vec<Failure>,
    /// The earliest run of the present round that has failed. So the result does not depend on which ends first.
    found: Option<Failure>,
    /// The faults of the present round's runs that have not started.
    queued: VecDeque<Vec<Fault>>,
    /// The faults under which a failure did not recur.
    dismissed: Vec<Vec<Fault>>,
    phase: Phase,
}

/// A failed run, and whether any of its faults took effect.
type Failure = (SearchRun, bool);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Searching,
    Shrinking,
    Confirming,
    Done { recurred: bool },
}

/// A run for the caller to perform.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct SearchRun {
    /// Its ID, for [`FaultSearch::finished`].
    pub id: u64,
    /// The seed of its world.
    pub seed: u64,
    /// The faults, whose actions are to be [planned](World::plan) before any other.
    pub faults: Vec<Fault>,
}

/// The result of a [`FaultSearch`].
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Verdict {
    /// All runs have passed.
    Passed {
        /// The number of runs.
        runs: u64,
        /// The number of faults of each kind that took effect, the most frequent first.
        faults: Vec<(String, u64)>,
        /// A text with both, and with the numbers of lost and repeated writes if there were any.
        summary: String,
    },
    /// A run has failed.
    Failed {
        /// The ID of the failed run with the fewest faults.
        id: u64,
        /// Whether the program failed again under these faults.
        recurred: bool,
        /// Its [`remark`](FaultSearch::remark).
        remark: String,
    },
    /// The runs prove nothing, because no fault took effect while the program was using the servers.
    NoFaults {
        /// The reason.
        message: String,
    },
}

impl FaultSearch {
    /// Creates a search with the seeds from 1 to `seeds`. With `only_seed`, every run has that seed, and there are at
    /// most ten. `probe` is the world of the run without faults.
    pub fn new(probe: World, seeds: u64, only_seed: Option<u64>) -> Self {
        Self {
            probe,
            only_seed,
            runs: only_seed.map_or(seeds, |_| seeds.min(RERUNS)),
            passed: 0,
            last_id: 0,
            in_flight: BTreeMap::new(),
            kinds: BTreeMap::new(),
            has_incidents: false,
            writes: (0, 0),
            failures: Vec::new(),
            found: None,
            queued: VecDeque::new(),
            dismissed: Vec::new(),
            phase: Phase::Searching,
        }
    }

    /// Makes each even seed draw one of the system's [incidents](crate::System::incidents) in place of its faults.
    #[must_use]
    pub fn with_incidents(self, has_incidents: bool) -> Self {
        Self { has_incidents, ..self }
    }

    /// Returns the real time after which a scenario counts as hung, given that of its run without faults.
    pub fn default_timeout(probe_time: Time) -> Time {
        probe_time.saturating_mul(10).saturating_add(60 * SECOND)
    }

    /// Returns a run to start, or `None` if the next one depends on those in flight, or if the search is over.
    pub fn next_run(&mut self) -> Option<SearchRun> {
        let (seed, faults) = match self.failures.last() {
            _ if self.found.is_some() => return None,
            None if self.last_id < self.runs => {
                let seed = self.only_seed.unwrap_or(self.last_id + 1);
                let is_incident = self.has_incidents && seed.is_multiple_of(2);
                let incident = is_incident.then(|| self.probe.aimed_incident(seed)).flatten();
                (
                    seed,
                    incident.map_or_else(|| self.probe.aimed_faults(seed), |fault| Vec::from([fault])),
                )
            }
            None => return None,
            Some((failed, _)) => (failed.seed, self.queued.pop_front()?),
        };
        self.last_id += 1;
        let id = self.last_id;
        Some(
            self.in_flight
                .entry(id)
                .or_insert(SearchRun { id, seed, faults })
                .clone(),
        )
    }

    /// Records the outcome of a run. `applied` is its world's [`applied_faults`](World::applied_faults). Returns the
    /// number of seeds that are done, and the number of all; or `None` if an earlier run has failed, or the ID is
    /// unknown.
    pub fn finished(&mut self, id: u64, applied: &[Fault], has_failed: bool) -> Option<(u64, u64)> {
        let run = self.in_flight.remove(&id)?;
        let is_searching = self.phase == Phase::Searching;
        let progress = (is_searching && self.found.is_none()).then_some((self.passed + 1, self.runs));
        if has_failed && self.found.as_ref().is_none_or(|(first, _)| id < first.id) {
            self.found = Some((run, !applied.is_empty()));
        } else if !has_failed && is_searching {
            self.passed += 1;
            for (_, action) in applied.iter().filter_map(|fault| fault.first()) {
                *self
                    .kinds
                    .entry(action.trim_start_matches("incident ").split(' ').take(1).collect())
                    .or_default() += 1;
            }
        }
        if self.in_flight.is_empty() && (self.found.is_some() || (self.queued.is_empty() && !is_searching)) {
            self.end_round();
        }
        progress
    }

    /// Adds a run's [`write_counts`](World::write_counts) to the summary.
    pub fn count_writes(&mut self, (lost, repeated): (usize, usize)) {
        self.writes = (self.writes.0 + lost, self.writes.1 + repeated);
    }

    fn end_round(&mut self) {
        self.queued.clear();
        match (self.phase, self.found.take()) {
            (Phase::Confirming, None) if self.failures.len() > 1 => {
                self.dismissed.extend(self.failures.pop().map(|(run, _)| run.faults));
                self.shrink();
            }
            (Phase::Confirming, found) => {
                self.phase = Phase::Done {
                    recurred: found.is_some(),
                }
            }
            (_, Some(smaller)) => {
                self.failures.push(smaller);
                self.shrink();
            }
            (_, None) => self.confirm(),
        }
    }

    fn smallest_faults(&self) -> &[Fault] {
        self.failures.last().map_or(&[], |(run, _)| &run.faults)
    }

    fn shrink(&mut self) {
        let faults = self.smallest_faults();
        let fewer = (0..faults.len()).map(|index| [&faults[..index], &faults[index + 1..]].concat());
        self.queued = fewer.filter(|fewer| !self.dismissed.contains(fewer)).collect();
        self.phase = Phase::Shrinking;
        if self.queued.is_empty() {
            self.confirm();
        }
    }

    fn confirm(&mut self) {
        self.queued = core::iter::repeat_n(self.smallest_faults().into(), CONFIRMATIONS).collect();
        self.phase = Phase::Confirming;
    }

    /// Returns a warning if the program has used commands that the simulator lacks. If no command has succeeded, the
    /// verdict names them instead.
    pub fn warning(&self) -> Option<String> {
        self.probe.unsupported_warning()
    }

    /// Returns the result, or `None` while there are runs to perform.
    pub fn verdict(&self) -> Option<Verdict> {
        let (Phase::Done { recurred }, Some((run, has_faults))) = (self.phase, self.failures.last()) else {
            return (self.passed == self.runs).then(|| self.verdict_without_failure());
        };
        let remark = Self::remark(*has_faults, recurred).into();
        Some(Verdict::Failed {
            id: run.id,
            recurred,
            remark,
        })
    }

    /// Returns a line for the report of a failed run if its faults may not be the cause, and otherwise an empty text.
    pub fn remark(has_faults: bool, recurred: bool) -> &'static str {
        match (has_faults, recurred) {
            (_, false) => "The failure did not recur in 3 more runs, so the faults may not be its cause.\n",
            (false, true) => "The scenario fails without any fault.\n",
            (true, true) => "",
        }
    }

    fn verdict_without_failure(&self) -> Verdict {
        let runs = self.runs;
        // The world's own clients are the workload of a scenario that sends no requests.
        let has_own_workload = self.probe.config().active_clients() > 0 || !self.probe.history().is_empty();
        if !(self.probe.has_served_guests() || has_own_workload && self.probe.engine.guests.shared.requests == 0) {
            let message = self.probe.unserved_message();
            return Verdict::NoFaults { message };
        }
        if self.kinds.is_empty() {
            let message = format!("no fault took effect in {runs} runs: the scenario ended before each of them");
            return Verdict::NoFaults { message };
        }
        let mut faults = Vec::from_iter(self.kinds.clone());
        faults.sort_by_key(|(_, count)| core::cmp::Reverse(*count));
        let counts = Vec::from_iter(faults.iter().map(|(kind, count)| format!("{count} {kind}"))).join(", ");
        let mut summary = format!("storm: {runs} runs passed. Faults that took effect: {counts}");
        if self.writes != (0, 0) {
            summary += &format!(". Writes: {} lost, {} repeated", self.writes.0, self.writes.1);
        }
        Verdict::Passed { runs, faults, summary }
    }
}

pub(super) fn count_writes(findings: &Findings) -> (usize, usize) {
    let lost = findings.lost.len() + findings.also_lost as usize;
    (lost, findings.repeated.len())
}

/// Returns the failure of a strict run with these [counts](World::write_counts), unless both are zero.
fn describe_write_counts((lost, repeated): (usize, usize)) -> Option<String> {
    (lost + repeated > 0).then(|| format!("writes: {lost} lost, {repeated} repeated"))
}

impl World {
    /// Returns those of the first `count` planned faults that took effect, in order, with the times at which they did.
    pub fn applied_faults(&self, count: usize) -> Vec<Fault> {
        let applied = self.planned_faults(count).into_iter().filter(|pair| pair[0].applied);
        let mut faults: Vec<Fault> = applied
            .map(|pair| {
                pair.iter()
                    .map(|plan| (plan.after.unwrap_or(0), plan.action.clone()))
                    .collect()
            })
            .collect();
        faults.sort();
        faults
    }

    /// Returns a warning if guests have been served, but have also used commands that the simulator lacks.
    pub fn unsupported_warning(&self) -> Option<String> {
        let missing = self.findings().unsupported.join(", ");
        (!missing.is_empty() && self.has_served_guests())
            .then(|| format!("the scenario uses commands that the simulator lacks: {missing}"))
    }

    /// Returns the numbers of [lost](crate::Findings::lost) and of [repeated](crate::Findings::repeated) writes.
    pub fn write_counts(&self) -> (usize, usize) {
        count_writes(&self.findings())
    }

    /// Returns why a test fails although its program has not: an action that it planned can never work. If
    /// `is_strict`, any refusal counts, and so does a lost or repeated write. The first `count` planned faults are a
    /// storm's, and may be refused.
    pub fn run_failure(&self, count: usize, is_strict: bool) -> Option<String> {
        if is_strict && self.kind() == crate::kinds::Kind::Revision {
            return Some("the option strict needs Redis servers; etcd's writes are not counted".into());
        }
        let guests = &self.engine.guests;
        let own_incident = if count == 0 && guests.shared.activities.trial.is_none() {
            guests.incident.as_ref()
        } else {
            None
        };
        let stopped =
            own_incident.and_then(|incident| Some(format!("the incident has stopped: {}", incident.error.as_ref()?)));
        let harm = is_strict.then(|| self.write_counts()).and_then(describe_write_counts);
        let mut refusals = guests.schedule.refusals(self.planned_faults(count).concat().len());
        let refusal = refusals.find(|(_, depends_on_state)| is_strict || !depends_on_state);
        refusal.map(|(text, _)| text).or(stopped).or(harm)
    }

    fn planned_faults(&self, count: usize) -> Vec<Vec<Plan>> {
        let mut plans = self.plans().into_iter().peekable();
        let next = |_| {
            let length = if plans.peek()?.action.starts_with("incident ") {
                1
            } else {
                2
            };
            Some(plans.by_ref().take(length).collect())
        };
        (0..count).map_while(next).collect()
    }

    pub(super) fn unserved_message(&self) -> String {
        let report = self.guest_report();
        format!("none of the scenario's commands succeeded, even without faults\n{report}")
            .trim()
            .into()
    }
}
