//! Actions that wait for a time, or for one of the guests' requests.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::collections::SortedMap;

use crate::action::Action;
use crate::error::Error;
use crate::time::Time;
use crate::world::World;

/// An action that was passed to [`World::plan`].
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
pub(super) struct Schedule {
    entries: Vec<Entry>,
    /// The pending entries' indexes, by the number of their request or by their time.
    by_request: SortedMap<u64, Vec<usize>>,
    by_time: SortedMap<Time, Vec<usize>>,
}

impl Schedule {
    pub(super) fn next_time(&self) -> Option<Time> {
        self.by_time.keys().next().copied()
    }

    fn start_timer(&mut self, index: usize, now: Time) {
        let entry = &mut self.entries[index];
        let due = *entry.due.insert(now.saturating_add(entry.delay));
        self.by_time.entry(due).or_default().push(index);
    }

    /// Removes some entries that are due, and returns their indexes.
    fn take_due(&mut self, now: Time, requests: u64) -> Option<Vec<usize>> {
        while let Some((_, waiting)) = self.by_request.pop_first_if(|count| *count <= requests) {
            for index in waiting {
                self.start_timer(index, now);
            }
        }
        Some(self.by_time.pop_first_if(|due| *due <= now)?.1)
    }
}

impl World {
    /// Schedules an action for [`serve_guests`](Self::serve_guests) to apply `after` microseconds from now. It is
    /// skipped if it is not possible by then, such as crashing a machine that is down.
    ///
    /// With a prefix, as in `request 3: crash 1`, the delay starts when the guests send their third request. Only
    /// requests for data count, and not those that set up a connection or look for a master.
    ///
    /// # Errors
    /// [`Error::InvalidAction`], [`Error::UnknownNode`], [`Error::UnknownClient`].
    pub fn plan(&mut self, after: Time, action: &str) -> Result<(), Error> {
        let (request, action) = split_request(action)?;
        let action = Action::parse(self.kind(), action).map_err(Error::InvalidAction)?;
        if let Err(error @ (Error::UnknownNode(_) | Error::UnknownClient(_))) = self.engine.check_action(&action) {
            return Err(error);
        }
        if let Action::Shorthand(text) = &action
            && let Some(name) = text.strip_prefix("incident ")
        {
            self.system()?.find_incident(name)?;
        }
        let (now, schedule) = (self.now(), &mut self.engine.guests.schedule);
        let index = schedule.entries.len();
        schedule.entries.push(Entry {
            action,
            planned_at: now,
            delay: after,
            due: None,
            result: None,
        });
        match request {
            Some(request) => schedule.by_request.entry(request).or_default().push(index),
            None => schedule.start_timer(index, now),
        }
        Ok(())
    }

    /// Returns what became of each action that was passed to [`plan`](Self::plan), in the order of the calls.
    pub fn plans(&self) -> Vec<Plan> {
        let entries = self.engine.guests.schedule.entries.iter();
        Vec::from_iter(entries.map(|entry| Plan {
            after: entry.due.map(|due| due - entry.planned_at),
            action: entry.action.to_string(),
            applied: entry.result == Some(Ok(())),
        }))
    }

    /// Returns a sentence about the first refused action, apart from the first `skipped` plans.
    pub(super) fn refused_plan(&self, skipped: usize) -> Option<String> {
        let mut entries = self.engine.guests.schedule.entries.iter().skip(skipped);
        entries.find_map(|entry| match entry.result.as_ref()?.as_ref().err()? {
            Error::Down(_) | Error::Up(_) | Error::Busy(_) | Error::NoSuchMessage(_) => None,
            error => Some(format!("the planned action \"{}\" failed: {error}", entry.action)),
        })
    }

    pub(super) fn apply_due_plans(&mut self) {
        let (now, requests) = (self.now(), self.engine.guests.shared.requests);
        while let Some(due) = self.engine.guests.schedule.take_due(now, requests) {
            for index in due {
                let action = self.engine.guests.schedule.entries[index].action.clone();
                self.engine.guests.schedule.entries[index].result = Some(self.apply(action));
            }
        }
    }
}

fn split_request(text: &str) -> Result<(Option<u64>, &str), Error> {
    let Some(rest) = text.strip_prefix("request ") else {
        return Ok((None, text));
    };
    let parts = rest.split_once(':');
    let parts = parts.and_then(|(number, action)| Some((number.parse().ok().filter(|number| *number > 0)?, action)));
    let invalid = || {
        Error::InvalidAction(format!(
            "expected a form such as \"request 3: crash 1\", found {text:?}"
        ))
    };
    parts.map(|(number, action)| (Some(number), action)).ok_or_else(invalid)
}
