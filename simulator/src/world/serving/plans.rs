//! Plans actions for a world that serves guests, and applies them when they are due.

use alloc::format;
use alloc::vec::Vec;

use crate::base::error::Error;
use crate::base::time::Time;
use crate::guests::schedule::Plan;
use crate::scene::action::Action;
use crate::world::World;

impl World {
    /// Schedules an action for [`serve_guests`](Self::serve_guests) to apply `after` microseconds from now. It is
    /// skipped if it is not possible by then, such as crashing a machine that is down. The
    /// [report](Self::guest_report) names an action that was refused.
    ///
    /// With a prefix, as in `request 3: crash 1`, the delay starts when the guests send their third request. Only
    /// requests for data count, and not those that set up a connection or look for a master.
    ///
    /// # Errors
    /// [`Error::InvalidAction`], [`Error::UnknownNode`], [`Error::UnknownClient`].
    pub fn plan(&mut self, after: Time, action: &str) -> Result<(), Error> {
        let (request, action) = split_request(action)?;
        let mut action = Action::parse(self.kind(), action).map_err(Error::InvalidAction)?;
        self.hide_secrets(&mut action);
        if let Err(error @ (Error::UnknownNode(_) | Error::UnknownClient(_))) = self.engine.check_action(&action) {
            return Err(error);
        }
        if let Action::Shorthand(text) = &action
            && let Some(name) = text.strip_prefix("incident ")
        {
            self.system()?.find_incident(name)?;
        }
        let now = self.now();
        self.engine.guests.schedule.add(action, request, after, now);
        Ok(())
    }

    /// Returns what became of each action that was passed to [`plan`](Self::plan), in the order of the calls.
    pub fn plans(&self) -> Vec<Plan> {
        self.engine.guests.schedule.plans()
    }

    pub(super) fn apply_due_plans(&mut self) {
        let (now, requests) = (self.now(), self.engine.guests.shared.requests);
        while let Some(due) = self.engine.guests.schedule.take_due(now, requests) {
            for index in due {
                let action = self.engine.guests.schedule.action(index).clone();
                let result = self.apply(action);
                self.engine.guests.schedule.finish(index, result);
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
