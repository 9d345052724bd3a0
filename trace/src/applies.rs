//! Checks that each node applies entries in log order, and each once (Figure 2).
//!
//! Many implementations apply no empty entries and no membership changes, so a gap counts only if the trace applies
//! one of its entries elsewhere.

use crate::check::Finding;
use crate::event::Change;
use crate::report::ViolationKind;
use crate::trace::Trace;

/// The number of a node's latest snapshots from which its state machine may continue.
const RECENT_SNAPSHOTS: usize = 64;

#[derive(Clone, Default)]
struct StateMachine {
    /// The last index that it contains, and the event that says so. `None` while that is unknown.
    last: Option<(i64, usize)>,
    /// The indexes of snapshots that it may have loaded without saying so.
    snapshots: Vec<i64>,
}

/// Returns the first apply that is out of order.
pub(crate) fn check(trace: &Trace) -> Option<Finding> {
    let applied_index = |change| match change {
        Change::Apply { index, .. } => Some(index),
        _ => None,
    };
    let records = trace.records.iter();
    let mut applied: Vec<i64> = records.filter_map(|record| applied_index(record.change)).collect();
    applied.sort_unstable();
    let mut machines = vec![StateMachine::default(); trace.streams];
    for (event, record) in trace.records.iter().enumerate() {
        let machine = &mut machines[record.stream];
        match record.change {
            Change::Crash | Change::Restart { .. } => machine.last = None,
            Change::Snapshot {
                index, is_loaded: true, ..
            } => (machine.last, machine.snapshots) = (Some((index, event)), Vec::new()),
            Change::Snapshot { index, .. } => machine.snapshots.push(index),
            Change::Apply { index, .. } => {
                let Some((last, earlier)) = machine.last.replace((index, event)) else {
                    continue;
                };
                let starts = machine.snapshots.iter().rev().take(RECENT_SNAPSHOTS).chain([&last]);
                let start = starts.filter(|start| **start < index).max();
                // The search ends at `index` at the latest.
                let expected = start.map(|start| applied[applied.partition_point(|other| other <= start)]);
                let (kind, other_index) = match expected {
                    Some(expected) if expected == index => continue,
                    Some(expected) if last < index => (ViolationKind::ApplySkipped, expected),
                    _ => (ViolationKind::ApplyRepeated, last),
                };
                return Some(Finding {
                    index: Some(index),
                    other_index: Some(other_index),
                    ..Finding::new(kind, vec![earlier, event])
                });
            }
            _ => {}
        }
    }
    None
}
