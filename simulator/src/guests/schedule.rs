//! Actions that wait for a time, or for one of the guests' requests.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::base::error::Error;
use crate::base::time::Time;
use crate::kinds::Deed;
use crate::scene::action::Action;

/// How Redis' replies start for a command that no state makes valid.
const MALFORMED: [&str; 4] = [
    "ERR unknown command",
    "ERR unknown subcommand",
    "ERR wrong number of arguments",
    "ERR syntax error",
];

/// An action that was passed to [`World::plan`](crate::World::plan).
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct Plan {
    /// Its delay from the call, in microseconds. `None` while it waits for a request.
    pub after: Option<Time>,
    /// The action, without the request that it waits for.
    pub action: String,
    /// Whether it has taken effect.
    pub applied: bool,
}

#[derive(Clone, Debug)]
struct Entry {
    action: Action,
    planned_at: Time,
    /// The delay from its planning, or from its request.
    delay: Time,
    due: Option<Time>,
    result: Option<Result<(), Error>>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Schedule {
    entries: Vec<Entry>,
    /// The pending entries' indexes, by the number of their request or by their time.
    by_request: BTreeMap<u64, Vec<usize>>,
    by_time: BTreeMap<Time, Vec<usize>>,
}

impl Schedule {
    /// Adds an action that is due `delay` after the guests' request with that number, or after `now`.
    pub(crate) fn add(&mut self, action: Action, request: Option<u64>, delay: Time, now: Time) {
        let index = self.entries.len();
        self.entries.push(Entry {
            action,
            planned_at: now,
            delay,
            due: None,
            result: None,
        });
        match request {
            Some(request) => self.by_request.entry(request).or_default().push(index),
            None => self.start_timer(index, now),
        }
    }

    pub(crate) fn action(&self, index: usize) -> &Action {
        &self.entries[index].action
    }

    pub(crate) fn finish(&mut self, index: usize, result: Result<(), Error>) {
        self.entries[index].result = Some(result);
    }

    pub(crate) fn plans(&self) -> Vec<Plan> {
        Vec::from_iter(self.entries.iter().map(|entry| Plan {
            after: entry.due.map(|due| due - entry.planned_at),
            action: entry.action.to_string(),
            applied: entry.result == Some(Ok(())),
        }))
    }

    /// Returns a sentence for each refused action, apart from the first `skipped` entries, and whether the action could
    /// have worked at another time. An action whose effect was already there does not count.
    pub(crate) fn refusals(&self, skipped: usize) -> impl Iterator<Item = (String, bool)> {
        self.entries.iter().skip(skipped).filter_map(|entry| {
            let error = entry.result.as_ref()?.as_ref().err()?;
            let depends_on_state = match error {
                Error::Down(_) | Error::Up(_) | Error::Busy(_) | Error::NoSuchMessage(_) => return None,
                Error::Refused { reason, .. } => !MALFORMED.iter().any(|start| reason.starts_with(start)),
                Error::CannotStart { .. } => true,
                // These have been parsed, so they lack only a machine with their role, or a lease.
                Error::InvalidAction(_) => {
                    matches!(entry.action, Action::Shorthand(_) | Action::Deed(Deed::Revision(_)))
                }
                _ => false,
            };
            Some((
                format!("the planned action \"{}\" failed: {error}", entry.action),
                depends_on_state,
            ))
        })
    }

    pub(crate) fn next_time(&self) -> Option<Time> {
        self.by_time.keys().next().copied()
    }

    fn start_timer(&mut self, index: usize, now: Time) {
        let entry = &mut self.entries[index];
        let due = *entry.due.insert(now.saturating_add(entry.delay));
        self.by_time.entry(due).or_default().push(index);
    }

    /// Removes some entries that are due, and returns their indexes.
    pub(crate) fn take_due(&mut self, now: Time, requests: u64) -> Option<Vec<usize>> {
        while let Some(first) = self.by_request.first_entry()
            && *first.key() <= requests
        {
            for index in first.remove() {
                self.start_timer(index, now);
            }
        }
        let first = self.by_time.first_entry()?;
        (*first.key() <= now).then(|| first.remove())
    }
}
