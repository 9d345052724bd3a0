//! A storm for an external program: the search for faults under which it fails, and for the fewest such faults.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::faults::Fault;
use crate::world::World;

/// A program's timing varies, so a failure may need several runs to show again.
const RERUNS: u64 = 10;
const CONFIRMATIONS: u64 = 3;

/// Decides the runs of a storm. The caller first runs the program without faults. If that passes, it creates a search,
/// and performs each [`next_run`](Self::next_run), several at a time if it likes, until there is a
/// [`verdict`](Self::verdict).
///
/// After the first failure, the search removes faults one at a time, as long as the program still fails. Then it checks
/// that the failure recurs.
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
    /// The failed run with the fewest faults so far, and whether any of them took effect.
    failure: Option<(SearchRun, bool)>,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Searching,
    /// The index of the fault to leave out next.
    Shrinking(usize),
    /// The number of runs with the smallest faults that have passed.
    Confirming(u64),
    Confirmed,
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
        /// A sentence with both.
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
            failure: None,
            phase: Phase::Searching,
        }
    }

    /// Returns a run to start, or `None` if the next one depends on those in flight, or if the search is over.
    pub fn next_run(&mut self) -> Option<SearchRun> {
        let (seed, faults) = match (&self.failure, self.phase) {
            (None, _) if self.last_id < self.runs => {
                let seed = self.only_seed.unwrap_or(self.last_id + 1);
                (seed, self.probe.aimed_faults(seed))
            }
            _ if !self.in_flight.is_empty() => return None,
            (Some((failed, _)), Phase::Shrinking(index)) => {
                let mut fewer = failed.faults.clone();
                fewer.remove(index);
                (failed.seed, fewer)
            }
            (Some((failed, _)), Phase::Confirming(..CONFIRMATIONS)) => (failed.seed, failed.faults.clone()),
            _ => return None,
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

    /// Records the outcome of a run. `applied` is its world's [`applied_faults`](World::applied_faults). Returns the number
    /// of seeds that are done, and the number of all; or `None` if an earlier run has failed, or the ID is unknown.
    pub fn finished(&mut self, id: u64, applied: &[Fault], has_failed: bool) -> Option<(u64, u64)> {
        let failure = (self.in_flight.remove(&id)?, !applied.is_empty());
        let progress = self.failure.is_none().then_some((self.passed + 1, self.runs));
        match (self.phase, has_failed) {
            // Of runs that fail at the same time, the earliest counts, so that the result does not depend on timing.
            (Phase::Searching, true) if self.failure.as_ref().is_some_and(|(first, _)| first.id < id) => {}
            (Phase::Searching, true) => self.failure = Some(failure),
            (Phase::Searching, false) => {
                self.passed += 1;
                for (_, action) in applied.iter().filter_map(|fault| fault.first()) {
                    *self.kinds.entry(action.split(' ').take(1).collect()).or_default() += 1;
                }
            }
            (Phase::Shrinking(_), true) => (self.failure, self.phase) = (Some(failure), Phase::Shrinking(0)),
            (Phase::Shrinking(index), false) => self.phase = Phase::Shrinking(index + 1),
            (Phase::Confirming(passed), false) => self.phase = Phase::Confirming(passed + 1),
            (Phase::Confirming(_) | Phase::Confirmed, _) => self.phase = Phase::Confirmed,
        }
        self.phase = match (self.phase, &self.failure) {
            (Phase::Searching, Some(_)) if self.in_flight.is_empty() => Phase::Shrinking(0),
            (Phase::Shrinking(index), Some((failed, _))) if index >= failed.faults.len() => Phase::Confirming(0),
            (phase, _) => phase,
        };
        progress
    }

    /// Returns a warning if the program has used commands that the simulator lacks. If no command has succeeded, the
    /// verdict names them instead.
    pub fn warning(&self) -> Option<String> {
        let missing = self.probe.findings().unsupported.join(", ");
        (!missing.is_empty() && self.probe.has_served_guests())
            .then(|| format!("the scenario uses commands that the simulator lacks: {missing}"))
    }

    /// Returns the result, or `None` while there are runs to perform.
    pub fn verdict(&self) -> Option<Verdict> {
        let Some((SearchRun { id, .. }, has_faults)) = &self.failure else {
            return (self.passed == self.runs).then(|| self.verdict_without_failure());
        };
        let (id, recurred) = (*id, self.phase == Phase::Confirmed);
        let remark = Self::remark(*has_faults, recurred).into();
        (recurred || self.phase == Phase::Confirming(CONFIRMATIONS)).then_some(Verdict::Failed { id, recurred, remark })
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
            let report = self.probe.guest_report();
            let message = format!("none of the scenario's commands succeeded, even without faults\n{report}");
            let message = message.trim().into();
            return Verdict::NoFaults { message };
        }
        if self.kinds.is_empty() {
            let message = format!("no fault took effect in {runs} runs: the scenario ended before each of them");
            return Verdict::NoFaults { message };
        }
        let mut faults = Vec::from_iter(self.kinds.clone());
        faults.sort_by_key(|(_, count)| core::cmp::Reverse(*count));
        let counts = Vec::from_iter(faults.iter().map(|(kind, count)| format!("{count} {kind}"))).join(", ");
        let summary = format!("storm: {runs} runs passed. Faults that took effect: {counts}");
        Verdict::Passed { runs, faults, summary }
    }
}

impl World {
    /// Returns those of the first `count` planned faults that took effect, in order, with the times at which they did.
    pub fn applied_faults(&self, count: usize) -> Vec<Fault> {
        let plans = self.plans();
        let applied = plans.chunks(2).take(count).filter(|pair| pair[0].applied);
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
}
