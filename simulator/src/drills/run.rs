//! What the runner of a drill asks a world while its program runs.

use alloc::format;
use alloc::string::String;

use super::row::obstacle;
use super::standing::{Standing, standings};
use super::steady::Probe;
use crate::base::time::{SECOND, Time};
use crate::guests::activities::name::{Name, WORK};
use crate::guests::activities::progress::CONFIRMATION;
use crate::guests::activities::trial::Trial;
use crate::guests::incident_steps::Start;
use crate::guests::targets::Purpose;
use crate::world::World;

/// An activity of a program that ends must work again this long after the servers are ready. Sentinels take about as
/// long to demote an old master.
pub(super) const MAX_IDLE: Time = 15 * SECOND;
/// A program that runs on is given this long. That is above the 60 seconds for which many clients wait for a reply.
pub(super) const HANG: Time = 75 * SECOND;

impl World {
    /// Returns the reason to end a drill's run, once an activity has not worked for 75 seconds although it could.
    pub fn drill_hang(&self) -> Option<String> {
        let (standing, _) = self.overdue_activity(HANG)?;
        Some(format!(
            "{} did not work again within {}s",
            standing.name(),
            HANG / SECOND
        ))
    }

    /// Returns why a drill's run fails although its program has ended without an error, or was stopped.
    pub fn drill_failure(&self) -> Option<String> {
        let activities = &self.engine.guests.shared.activities;
        if activities.stopped_at.is_some() {
            return self.drill_hang();
        }
        if self.trial()?.aim.is_service {
            return Some("the service exited with the code 0 before the drill stopped it".into());
        }
        let (standing, time) = self.overdue_activity(MAX_IDLE)?;
        let (name, seconds) = (standing.name(), time / SECOND);
        let advice = if time < HANG && !standing.has_ongoing_problem() {
            "; if its client waits longer between attempts, let it work for longer"
        } else {
            ""
        };
        Some(format!(
            "the program ended normally, but {name} had not worked for {seconds}s{advice}"
        ))
    }

    /// Returns whether the run without faults has shown a service: a program that has steady activities, and is still
    /// at them after `observation`. If it is given work, that must be one of them.
    pub fn drill_sees_service(&self, observation: Time) -> bool {
        let activities = &self.engine.guests.shared.activities;
        let Some(probe) = Probe::new(activities, self.now()) else {
            return false;
        };
        let ongoing = probe.ongoing();
        if activities.has_work && ongoing.iter().all(|group| group.total.name.command != WORK) {
            return false;
        }
        let is_older = |start: Time, age: Time| self.now() - start >= age;
        // An activity that has just begun may be followed by others.
        let has_settled = ongoing
            .iter()
            .all(|group| is_older(group.total.first, observation.min(CONFIRMATION)));
        let start = probe.start_of_work(observation / 4);
        !ongoing.is_empty() && has_settled && start.is_some_and(|start| is_older(start, observation))
    }

    /// Returns whether this is a service's run with an incident, and more time would not change its verdict.
    pub fn drill_has_verdict(&self) -> bool {
        let Some(trial) = self.trial().filter(|trial| trial.aim.is_service) else {
            return false;
        };
        let all = standings(trial, self.now());
        let longest_gap = trial.progress.iter().map(|part| part.gap).max().unwrap_or(0);
        let is_confirmed = |over_at| all.iter().all(|standing| standing.is_confirmed(over_at));
        let is_hopeless = |over_at| self.now() - over_at >= 2 * (HANG + longest_gap);
        trial.error.is_some()
            || (trial.started_at.is_some() && obstacle(trial).is_some())
            || self.drill_hang().is_some()
            || trial.over_at.is_some_and(|at| is_confirmed(at) || is_hopeless(at))
    }

    /// Returns the code of the last error that a guest has got, such as `NOAUTH`. It explains a run without a success.
    pub fn drill_last_error(&self) -> Option<&str> {
        self.engine.guests.shared.activities.last_error.as_deref()
    }

    /// Ends the observation of a service, so that its cleanup does not count. Call it before stopping the service.
    pub fn drill_stop(&mut self) {
        let now = self.now();
        self.engine.guests.shared.activities.stopped_at.get_or_insert(now);
    }

    /// Notes the start of the command that gives a service work. Returns false if it must wait, because the incident
    /// needs the service idle.
    pub fn drill_work_started(&mut self) -> bool {
        let (now, activities) = (self.now(), &mut self.engine.guests.shared.activities);
        activities.has_work = true;
        let Some(trial) = &mut activities.trial else {
            return true;
        };
        let is_pending = trial.due_at.is_some() && trial.ready_at.is_none() && trial.error.is_none();
        let may_start = !(trial.incident.start == Start::WhenIdle && is_pending);
        trial.work_started_at = may_start.then_some(now);
        may_start
    }

    /// Notes the end of that command. Its outcomes count as an activity.
    pub fn drill_work_finished(&mut self, has_succeeded: bool) {
        let (now, activities) = (self.now(), &mut self.engine.guests.shared.activities);
        if let Some(trial) = activities.followed_trial() {
            trial.note_work_finished(has_succeeded, now);
        }
        match activities.request(Name::new(WORK, &[]), Purpose::Data, None, 0, now) {
            Some(ticket) if has_succeeded => activities.note_success(ticket, 0, now),
            Some(ticket) => activities.note_error(ticket, "", 0, now),
            None => {}
        }
    }

    pub(super) fn trial(&self) -> Option<&Trial> {
        self.engine.guests.shared.activities.trial.as_ref()
    }

    /// Returns the time at which the observation has ended, or else the present.
    pub(super) fn observed_until(&self) -> Time {
        self.engine.guests.shared.activities.stopped_at.unwrap_or(self.now())
    }

    /// Returns an activity that has not worked for `limit`, and that time.
    pub(super) fn overdue_activity(&self, limit: Time) -> Option<(Standing<'_>, Time)> {
        let all = standings(self.trial()?, self.observed_until()).into_iter();
        let overdue = all.filter_map(|standing| standing.overdue(limit).map(|time| (standing, time)));
        overdue.min_by_key(|(standing, _)| standing.rank())
    }
}
