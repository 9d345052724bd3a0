//! How one activity fares on one shard in a drill's run.

use alloc::string::String;

use super::name::Name;
use super::trial::SLACK;
use crate::base::time::{SECOND, Time};

/// An activity keeps working if it has had no problem for this long.
pub(crate) const CONFIRMATION: Time = 10 * SECOND;

/// An outcome other than a success.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Problem {
    /// An error reply with this code.
    Error(String),
    /// One that the activity also gets without faults. It only explains a lack of successes.
    Usual(String),
    StaleMaster,
}

#[derive(Clone, Debug)]
pub(crate) struct LastProblem {
    pub(crate) problem: Problem,
    pub(crate) node: u64,
    pub(crate) at: Time,
    /// The number of problems since the incident's start, or since a success long after the last one, and the
    /// time of the first of them.
    pub(crate) count: u64,
    pub(crate) first_at: Time,
}

/// The successes since the servers were ready, or since the last problem or long pause.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Streak {
    pub(crate) count: u64,
    /// The time of the first one, unless `count` is 0.
    pub(crate) since: Time,
    /// The first and the last time at which a problem ended a streak. They differ if, for example, one client of the
    /// activity is broken and another works. A success long after the last problem clears them.
    pub(crate) relapses: Option<(Time, Time)>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Progress {
    /// The index of its steady activity.
    pub(crate) steady: usize,
    pub(crate) name: Name,
    pub(crate) shard: u64,
    /// The longest time between two successes without faults. It grows if the work command slows down.
    pub(crate) gap: Time,
    /// Whether it must work again. Otherwise, only its errors count.
    pub(crate) is_required: bool,
    /// The successes before the incident, from the last long pause on, and the time of the first of them.
    pub(crate) early_count: u64,
    pub(crate) early_since: Time,
    /// The number of all successes, and the time of the last.
    pub(crate) count: u64,
    pub(crate) last: Time,
    /// The machine and the time of its last request.
    pub(crate) last_request: Option<(u64, Time)>,
    /// Its listeners in the last sample, the time of that, and the number that a success needs.
    pub(crate) listeners: u64,
    pub(crate) sampled_at: Time,
    pub(crate) needed_listeners: u64,
    /// The slot that the incident moves. Successes on other slots prove nothing.
    moved_slot: Option<u16>,
    pub(crate) streak: Streak,
    pub(crate) problem: Option<LastProblem>,
    /// The slot of an error that asks the client to try again, and the streak that returns if it does.
    retry: Option<(Option<u16>, Streak)>,
    /// The start of the present pause, and the longest one since the incident's start.
    paused_at: Time,
    pub(crate) longest_pause: Time,
}

impl Progress {
    pub(super) fn new(steady: usize, name: Name, shard: u64, gap: Time) -> Self {
        Self {
            steady,
            name,
            shard,
            gap,
            ..Self::default()
        }
    }

    /// Returns the longest time without a success that is no sign of trouble.
    pub(crate) fn usual_pause(&self) -> Time {
        2 * self.gap + SLACK
    }

    pub(super) fn is_requested_at(&self, time: Time) -> bool {
        self.last_request.is_some_and(|(_, at)| at == time)
    }

    pub(super) fn add_early_success(&mut self, listeners: Option<u64>, now: Time) {
        if self.count == 0 || now - self.last > self.usual_pause() {
            self.early_count = 0;
            self.early_since = now;
        }
        self.early_count += 1;
        self.count += 1;
        self.last = now;
        self.listeners = listeners.unwrap_or(0);
        if listeners.is_some() {
            self.sampled_at = now;
        }
    }

    pub(super) fn start(&mut self, is_required: bool, keeps_listeners: bool, now: Time) {
        self.is_required = is_required;
        self.needed_listeners = if keeps_listeners { self.listeners } else { 0 };
        self.listeners = 0;
        self.paused_at = now;
        if self.count == 0 {
            self.early_since = now;
        }
    }

    /// Continues where another shard of its activity has left off.
    pub(super) fn take_over(&mut self, other: &Self) {
        self.is_required = true;
        self.moved_slot = None;
        self.early_since = other.early_since;
        self.paused_at = self.paused_at.max(other.paused_at);
    }

    pub(super) fn follow_slot(&mut self, slot: u16, gap: Time) {
        self.moved_slot = Some(slot);
        self.gap = self.gap.max(gap);
    }

    /// `slot` is `None` for a sample of listeners, which stands for any slot.
    pub(super) fn add_success(&mut self, slot: Option<u16>, listeners: Option<u64>, is_ready: bool, now: Time) {
        if let Some((_, streak)) = self.retry.take_if(|(asked, _)| slot.is_none() || *asked == slot) {
            self.streak = streak;
        }
        self.count += 1;
        if let Some(count) = listeners {
            self.listeners = count;
            self.sampled_at = now;
        }
        let is_other_slot = slot.zip(self.moved_slot).is_some_and(|(slot, moved)| slot != moved);
        if is_other_slot || listeners.is_some_and(|count| count < self.needed_listeners) {
            return;
        }
        if self.is_required {
            self.longest_pause = self.longest_pause.max(now - self.paused_at);
        }
        if self.streak.count == 0 || now - self.last > self.usual_pause() {
            self.streak.count = 0;
            self.streak.since = now;
        }
        self.streak.count += u64::from(is_ready);
        if self.problem.as_ref().is_some_and(|last| now - last.at >= CONFIRMATION) {
            self.streak.relapses = None;
            self.problem = None;
        }
        self.last = now;
        self.paused_at = now;
    }

    pub(super) fn add_problem(&mut self, problem: Problem, slot: Option<u16>, node: u64, now: Time) {
        let before = self.retry.take().map_or(self.streak, |(_, streak)| streak);
        if matches!(&problem, Problem::Error(code) if matches!(&**code, "MOVED" | "ASK" | "NOSCRIPT")) {
            self.retry = Some((slot, before));
        }
        if !matches!(problem, Problem::Usual(_)) {
            if self.streak.count > 0 || self.streak.relapses.is_some() {
                let first = self.streak.relapses.map_or(now, |(first, _)| first);
                self.streak.relapses = Some((first, now));
            }
            self.streak.count = 0;
        }
        let count = self.problem.as_ref().map_or(0, |last| last.count) + 1;
        let first_at = self.problem.as_ref().map_or(now, |last| last.first_at);
        self.problem = Some(LastProblem {
            first_at,
            problem,
            node,
            at: now,
            count,
        });
    }
}
