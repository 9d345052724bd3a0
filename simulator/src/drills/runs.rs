//! The rules that all runners of drills and storms share: the command's, Python's and JavaScript's.

use alloc::format;
use alloc::string::String;

use crate::base::time::{MILLISECOND, SECOND, Time, print_time};
use crate::world::World;

/// The real time in seconds after which a run fails. A storm in Python or JavaScript allows it only for its first run,
/// and then uses [`FaultSearch::default_timeout`](crate::FaultSearch::default_timeout).
const RUN_TIMEOUT_S: u64 = 300;
/// A shorter timeout is a number in the wrong unit.
const MIN_TIMEOUT: Time = 10 * MILLISECOND;

/// Returns the number of runs at a time: `asked`, or else `usual`. Runs on fixed ports take turns.
///
/// # Errors
/// A message that starts with the option's name, if `asked` is 0, or above 1 with fixed ports.
pub fn concurrent_runs(asked: Option<usize>, usual: usize, has_fixed_ports: bool) -> Result<usize, String> {
    match (asked, has_fixed_ports) {
        (Some(jobs @ 0), _) | (Some(jobs @ 2..), true) => {
            Err(format!("jobs must be at least 1, and 1 with fixed ports; found {jobs}"))
        }
        (_, true) => Ok(1),
        (asked, false) => Ok(asked.unwrap_or(usual)),
    }
}

/// Returns the real time that a run may take, given the user's timeout.
///
/// # Errors
/// A message that starts with the option's name, if that is too short.
pub fn time_limit(timeout: Option<Time>) -> Result<Time, String> {
    match timeout {
        None => Ok(RUN_TIMEOUT_S * SECOND),
        Some(limit @ MIN_TIMEOUT..) => Ok(limit),
        Some(limit) => Err(format!("timeout must be at least 10ms, found {}", print_time(limit))),
    }
}

impl World {
    /// Returns the reason to end a run of `subject`, such as "the scenario", that has taken `elapsed` of real time. If
    /// the user has set a `timeout`, that alone ends it; otherwise a [hang](Self::drill_hang) does too.
    pub fn overdue_run(&self, subject: &str, elapsed: Time, timeout: Option<Time>) -> Option<String> {
        let limit = timeout.unwrap_or(RUN_TIMEOUT_S * SECOND);
        if elapsed >= limit {
            return Some(format!("{subject} did not end within {}", print_time(limit)));
        }
        if timeout.is_some() { None } else { self.drill_hang() }
    }
}

/// Returns the report of a storm's failed run. `findings` is the world's report, and `repeat` is the runner's call
/// that repeats the run.
pub fn storm_report(seed: u64, cause: &str, remark: &str, findings: &str, repeat: &str) -> String {
    format!("seed {seed}: {cause}\n{remark}{findings}\nrepeat it: {repeat}")
}
