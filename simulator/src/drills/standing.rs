//! Judges each activity of a run, and says what the servers saw of it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::base::time::{SECOND, Time};
use crate::guests::activities::name::{NOTIFICATION, WORK};
use crate::guests::activities::progress::{CONFIRMATION, LastProblem, Problem, Progress};
use crate::guests::activities::trial::{SLACK, Steady, Trial};

/// With fewer successes than these, an activity may only have been part of a cleanup.
const MIN_SUCCESSES: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Working,
    /// It has had too few successes to tell.
    Recovering,
    /// It has not worked since this time, although the servers were ready.
    Stuck(Time),
}

/// How an activity stands on one shard.
pub(super) struct Standing<'a> {
    pub(super) steady: &'a Steady,
    progress: &'a Progress,
    trial: &'a Trial,
    state: State,
    ready_at: Time,
    /// The time until which it is expected to work.
    until: Time,
}

/// Returns the standing of each activity that counts, or nothing before the servers are ready.
pub(super) fn standings(trial: &Trial, now: Time) -> Vec<Standing<'_>> {
    let all = trial.progress.iter();
    let all = all.filter_map(|progress| Some(Standing::new(trial, progress, trial.ready_at?, now)));
    Vec::from_iter(all.filter(|it| it.progress.is_required || it.has_ongoing_problem()))
}

impl<'a> Standing<'a> {
    fn new(trial: &'a Trial, progress: &'a Progress, ready_at: Time, now: Time) -> Self {
        let mut standing = Self {
            steady: trial.aim.get(progress.steady),
            progress,
            trial,
            state: State::Recovering,
            ready_at,
            until: now,
        };
        standing.until = standing.expected_end(now);
        standing.state = standing.judge();
        standing
    }

    /// Returns `now`, unless the activity is a job that has finished.
    fn expected_end(&self, now: Time) -> Time {
        let (steady, progress) = (self.steady, self.progress);
        if self.trial.aim.is_service || !progress.is_required {
            return now;
        }
        let count: u64 = self.trial.parts(progress.steady).map(|part| part.count).sum();
        let has_done_its_count = count >= steady.count && steady.listeners.is_none();
        let has_done_its_time = progress.last.saturating_sub(progress.early_since) >= steady.duration / 10 * 9;
        let last_seen = progress
            .problem
            .iter()
            .map(|last| last.at)
            .fold(progress.last, Time::max);
        if has_done_its_count || has_done_its_time {
            last_seen
        } else if steady.ends_early {
            (progress.early_since + steady.duration).clamp(last_seen, now)
        } else {
            now
        }
    }

    fn judge(&self) -> State {
        let (progress, streak) = (self.progress, self.progress.streak);
        let has_stopped = self.until - progress.last > progress.usual_pause();
        let relapse = streak.relapses.filter(|(first, last)| first < last);
        if streak.count == 0 || has_stopped {
            return State::Stuck(relapse.map_or(progress.last, |(first, _)| first).max(self.ready_at));
        }
        // Successes between errors prove nothing, so they must last as long as the errors did.
        if let Some((first, last)) = relapse
            && progress.last - streak.since < CONFIRMATION.min(last - first)
        {
            return if self.has_ongoing_problem() {
                State::Stuck(first)
            } else {
                State::Recovering
            };
        }
        let per_shard = self.steady.count / self.steady.shards.len().max(1) as u64;
        if streak.count >= (per_shard / 4).clamp(1, MIN_SUCCESSES) {
            State::Working
        } else {
            State::Recovering
        }
    }

    pub(super) fn is_working(&self) -> bool {
        self.state == State::Working
    }

    /// Returns whether it has worked for long enough since the incident's last step, at `over_at`.
    pub(super) fn is_confirmed(&self, over_at: Time) -> bool {
        let since = self.progress.streak.since.max(over_at);
        self.is_working() && self.progress.last >= over_at && self.until >= since + CONFIRMATION
    }

    /// Returns for how long it has not worked, if that exceeds `limit` by more than its usual pauses and the stalls of
    /// the servers can explain.
    pub(super) fn overdue(&self, limit: Time) -> Option<Time> {
        let State::Stuck(since) = self.state else { return None };
        let since = match &self.progress.problem {
            Some(last) if !self.progress.is_required => since.max(last.first_at),
            _ => since,
        };
        let time = self.until.saturating_sub(since);
        let excused = match self.has_ongoing_problem() {
            true => 0,
            false => 2 * self.progress.gap + self.steady.wait,
        };
        (time >= limit + excused + self.trial.stalled).then_some(time)
    }

    /// Returns its longest time without a success, and whether that was unusual for it.
    pub(super) fn longest_pause(&self) -> (Time, bool) {
        let pause = self.progress.longest_pause;
        match self.progress.gap {
            gap if pause > 2 * gap => (pause, true),
            // A rare activity was not due for most of that time.
            gap if self.steady.duration >= SLACK * self.steady.count.saturating_sub(1).max(1) => {
                (pause.saturating_sub(gap), false)
            }
            _ => (pause, false),
        }
    }

    /// Returns whether it has finished its work before it could show a recovery.
    pub(super) fn has_finished(&self, now: Time) -> bool {
        now - self.until > self.progress.usual_pause()
    }

    /// Returns whether it is a subscription, a watch or a blocking read.
    pub(super) fn is_listener(&self) -> bool {
        self.progress.sampled_at > 0
    }

    /// Returns a problem that no recovery has followed.
    pub(super) fn open_problem(&self) -> Option<&LastProblem> {
        let problem = self.progress.problem.as_ref();
        problem.filter(|last| last.at >= self.progress.last || self.progress.streak.relapses.is_some())
    }

    /// Returns whether it still gets errors.
    pub(super) fn has_ongoing_problem(&self) -> bool {
        let is_recent = |last: &LastProblem| last.at + self.progress.usual_pause() >= self.until;
        let problem = self.open_problem();
        problem.is_some_and(|last| last.count > 1 && last.at >= self.ready_at && is_recent(last))
    }

    /// Orders activities by how much they explain: those with errors, then blocking reads, then other listeners, and the
    /// work command last.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        let command = self.steady.name.command;
        let is_request = !self.is_listener();
        (
            command == WORK,
            self.open_problem().is_none(),
            is_request,
            command.ends_with("subscribe"),
        )
    }

    /// Returns the activity's name, with its shard if it has several.
    pub(super) fn name(&self) -> String {
        match self.steady.shards.len() {
            0 | 1 => format!("{}", self.progress.name),
            _ => format!("{} on shard {}", self.steady.name, self.progress.shard),
        }
    }

    /// Says what the servers saw. A closed port cannot tell who tries it, so this says nothing about that.
    pub(super) fn describe(&self, now: Time) -> String {
        let (name, progress) = (self.name(), self.progress);
        let end = if self.has_finished(now) {
            "until it ended"
        } else {
            "until the end"
        };
        let has_worked_again = progress.last >= self.ready_at;
        let last_reply = progress
            .problem
            .iter()
            .map(|last| last.at)
            .fold(progress.last, Time::max);
        let unanswered = progress
            .last_request
            .filter(|(_, at)| *at > last_reply.max(self.ready_at));
        let is_sampled = progress.sampled_at + progress.usual_pause() >= self.until;
        match (self.open_problem(), unanswered) {
            (Some(last), _) if self.has_ongoing_problem() => format!("{name} {} {end}", self.describe_problem(last)),
            _ if self.state == State::Recovering => format!("{name} had only just worked again"),
            _ if self.steady.name.command == WORK => format!("{name} did not succeed again"),
            _ if self.steady.name.command == NOTIFICATION && !has_worked_again => {
                format!("{name} did not arrive again")
            }
            _ if is_sampled && (1..progress.needed_listeners).contains(&progress.listeners) => {
                let (open, needed) = (progress.listeners, progress.needed_listeners);
                format!("{name} had {open} of its {needed} listeners {end}")
            }
            (_, Some((node, _))) if self.steady.listeners.is_none() => {
                format!("{name} got no reply from machine {node}")
            }
            (Some(last), _) => format!("{name} {}, and did not work again", self.describe_problem(last)),
            _ if has_worked_again => {
                let seconds = (self.until - progress.last) / SECOND;
                format!("{name} worked after the incident, but not in the last {seconds}s")
            }
            _ => format!("{name} did not reach a working server again"),
        }
    }

    fn describe_problem(&self, LastProblem { problem, node, .. }: &LastProblem) -> String {
        match problem {
            _ if self.steady.name.command == WORK => "failed".into(),
            Problem::Error(code) | Problem::Usual(code) => format!("got {code} from machine {node}"),
            Problem::StaleMaster => format!("stayed on the replaced master (machine {node})"),
        }
    }
}
