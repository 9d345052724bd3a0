//! One run of a drill: the activities that it expects, and their progress through its incident.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::history::History;
use super::name::{Name, RENEWAL, WORK};
use super::progress::{Problem, Progress};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::guests::incident_steps::{Definition, SLOT_MOVE, Start};
use crate::guests::targets::Purpose;

/// An activity is under way once it has worked for this long, or for a quarter of its time without faults.
pub(crate) const SETTLE: Time = 2 * SECOND;
/// The time by which a program may be slower than it was without faults.
pub(crate) const SLACK: Time = 3 * SECOND;
/// With fewer successes than these, an activity is rare.
pub(crate) const FREQUENT: u64 = 8;
/// The longest wait for a request to start an incident on, or for a shard or a listener that may never come.
const MAX_WAIT: Time = 10 * SECOND;
/// A program without a request for this long is idle.
const IDLE: Time = 100 * MILLISECOND;
const MAX_MOVED_SLOTS: usize = 8;
/// The errors that a client gets for good only if it has missed an incident.
const INCIDENT_ERRORS: [&str; 4] = ["READONLY", "NOSCRIPT", "MOVED", "ASK"];

/// An activity that recurs in the run without faults.
#[derive(Clone, Debug, Default)]
pub(crate) struct Steady {
    pub(crate) name: Name,
    /// `Some` if it stands for all requests with this purpose, because no single kind recurs.
    pub(crate) catches: Option<Purpose>,
    pub(crate) count: u64,
    pub(crate) duration: Time,
    /// The longest time between two successes on one shard.
    pub(crate) gap: Time,
    /// The longest time for which a blocking read waits for its reply.
    pub(crate) wait: Time,
    /// Whether it stops well before the program does.
    pub(crate) ends_early: bool,
    /// The shards on which it recurs. A run may use others, since keys may contain a process's ID.
    pub(crate) shards: Vec<u64>,
    /// Whether it keeps a fixed number of listeners open, and that number.
    pub(crate) listeners: Option<u64>,
    /// The time from its start until it has reached all those shards and listeners.
    pub(crate) spread: Time,
    /// The longest time between two successes on its first slot, if that slot recurs.
    pub(crate) slot_gap: Option<Time>,
    /// Its slots, if it keeps to a few.
    pub(crate) few_slots: Option<Vec<u16>>,
    /// The errors that it also gets without faults.
    pub(crate) usual_errors: Vec<String>,
}

/// What the run without faults has shown about the program.
#[derive(Clone, Debug)]
pub(crate) struct Aim {
    /// Never empty.
    pub(crate) steady: Vec<Steady>,
    /// Stands for all other requests for data, and has the index after the last of `steady`. They need not recur, but
    /// they must not keep getting the `INCIDENT_ERRORS`.
    pub(crate) rest: Steady,
    /// The names of all its activities, steady or not.
    pub(crate) known: Vec<Name>,
    /// Whether the run without faults had to stop the program.
    pub(crate) is_service: bool,
}

impl Aim {
    pub(crate) fn get(&self, index: usize) -> &Steady {
        self.steady.get(index).unwrap_or(&self.rest)
    }

    /// Returns one activity for each shard that must be hit, so that every activity is hit on some shard.
    pub(crate) fn targets(&self) -> Vec<usize> {
        let first_shard = |index: &usize| self.steady[*index].shards.iter().min().copied();
        let mut sharded = Vec::from_iter((0..self.steady.len()).filter(|index| first_shard(index).is_some()));
        sharded.sort_by_key(first_shard);
        let mut targets: Vec<usize> = Vec::new();
        for index in sharded {
            let is_hit = |shard| self.steady[index].shards.contains(&shard);
            if !targets.iter().filter_map(first_shard).any(is_hit) {
                targets.push(index);
            }
        }
        targets
    }

    /// Returns the index of the steady activity to which a request belongs.
    pub(super) fn find(&self, name: &Name, purpose: Purpose) -> Option<usize> {
        let position = |name: &Name| self.steady.iter().position(|steady| steady.name == *name);
        position(name)
            .or_else(|| position(&name.with_prefix()))
            .or_else(|| position(&name.with_any_key()))
            .or_else(|| self.steady.iter().position(|steady| steady.catches == Some(purpose)))
            .or_else(|| self.find_sibling(name))
            .or((purpose >= Purpose::Data).then_some(self.steady.len()))
    }

    /// A key that the first run has not seen may replace one with the same first part, as when a new leader writes
    /// `status:beta` in place of `status:alpha`.
    fn find_sibling(&self, name: &Name) -> Option<usize> {
        let prefix = name.with_prefix();
        if prefix == name.with_any_key() || self.known.contains(name) || self.known.contains(&prefix) {
            return None;
        }
        let mut siblings = (0..self.steady.len()).filter(|index| self.steady[*index].name.with_prefix() == prefix);
        let first = siblings.next();
        if siblings.next().is_none() { first } else { None }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Trial {
    pub(crate) incident: Definition,
    pub(crate) aim: Arc<Aim>,
    /// One for each history, in their order.
    pub(crate) progress: Vec<Progress>,
    /// The times at which all activities were under way, the incident started, a program could work again, and the
    /// incident's last step was taken. Each is `Some` only if the one before it is.
    pub(crate) due_at: Option<Time>,
    pub(crate) started_at: Option<Time>,
    pub(crate) ready_at: Option<Time>,
    pub(crate) over_at: Option<Time>,
    /// Why the incident could not be carried out.
    pub(crate) error: Option<String>,
    /// The steady activity whose shard is to be hit, in a cluster.
    pub(crate) target: Option<usize>,
    /// The slots that are to move.
    pub(crate) slots: Vec<u16>,
    /// A Redis master that was replaced, for as long as it does not know. What it acknowledges is lost.
    pub(crate) stale_master: Option<u64>,
    pub(crate) has_looked_up: bool,
    /// The time of the last request of any kind.
    pub(super) last_request: Time,
    /// `Some` while the work command runs.
    pub(crate) work_started_at: Option<Time>,
    /// The real time for which the servers could not run since the incident's start, in all and at once.
    pub(crate) stalled: Time,
    pub(crate) longest_stall: Time,
}

impl Trial {
    pub(crate) fn new(incident: Definition, target: Option<usize>, aim: Arc<Aim>) -> Self {
        Self {
            incident,
            aim,
            progress: Vec::new(),
            due_at: None,
            started_at: None,
            ready_at: None,
            over_at: None,
            error: None,
            target,
            slots: Vec::new(),
            stale_master: None,
            has_looked_up: false,
            last_request: 0,
            work_started_at: None,
            stalled: 0,
            longest_stall: 0,
        }
    }

    pub(super) fn add_activity(&mut self, steady: usize, name: Name, shard: u64) {
        let gap = self.aim.get(steady).gap;
        self.progress.push(Progress::new(steady, name, shard, gap));
    }

    /// If an activity with few keys gets a new one, such as that of the next minute, its former shards may go silent.
    pub(super) fn note_new_slot(&mut self, id: usize, slot: u16) {
        let index = self.progress[id].steady;
        let has_changed = self
            .aim
            .get(index)
            .few_slots
            .as_ref()
            .is_some_and(|slots| !slots.contains(&slot));
        let former = self
            .parts(index)
            .filter(|part| part.is_required)
            .max_by_key(|part| part.last);
        let (true, Some(former)) = (has_changed, former.cloned()) else {
            return;
        };
        let parts = self.progress.iter_mut().filter(|part| part.steady == index);
        parts.for_each(|part| part.is_required = false);
        self.progress[id].take_over(&former);
    }

    pub(super) fn note_request(&mut self, id: usize, node: u64, now: Time) {
        self.progress[id].last_request = Some((node, now));
    }

    pub(super) fn note_success(&mut self, id: usize, slot: Option<u16>, listeners: Option<u64>, node: u64, now: Time) {
        let progress = &mut self.progress[id];
        match self.started_at {
            None => progress.add_early_success(listeners, now),
            Some(_) if self.stale_master == Some(node) => progress.add_problem(Problem::StaleMaster, None, node, now),
            Some(_) => progress.add_success(slot, listeners, self.ready_at.is_some(), now),
        }
    }

    pub(super) fn note_error(&mut self, id: usize, slot: Option<u16>, code: &str, node: u64, now: Time) {
        let progress = &mut self.progress[id];
        if self.started_at.is_some() {
            let is_usual = match self.aim.steady.get(progress.steady) {
                Some(steady) => steady.usual_errors.iter().any(|usual| usual == code),
                None if INCIDENT_ERRORS.contains(&code) => false,
                None => return,
            };
            let code = code.into();
            let problem = if is_usual {
                Problem::Usual(code)
            } else {
                Problem::Error(code)
            };
            progress.add_problem(problem, slot, node, now);
        }
    }

    /// On a busy machine the work command is slow, and so is all that depends on it. A run of it that the incident
    /// cannot have held up shows the pause that is usual now.
    pub(crate) fn note_work_finished(&mut self, has_succeeded: bool, now: Time) {
        let Some(since) = self.work_started_at.take() else {
            return;
        };
        if !has_succeeded {
            return;
        }
        let is_work = |part: &&Progress| part.name.command == WORK;
        let has_recovered = self
            .progress
            .iter()
            .find(is_work)
            .is_some_and(|part| part.streak.count > 0);
        if self.started_at.is_none() || has_recovered {
            self.progress
                .iter_mut()
                .for_each(|part| part.gap = part.gap.max(now - since));
        }
    }

    pub(crate) fn note_stall(&mut self, time: Time) {
        if self.started_at.is_some() {
            self.stalled += time;
            self.longest_stall = self.longest_stall.max(time);
        }
    }

    /// Returns the progress of a steady activity on each of its shards.
    pub(crate) fn parts(&self, steady: usize) -> impl Iterator<Item = &Progress> {
        self.progress.iter().filter(move |part| part.steady == steady)
    }

    /// Returns the steady activities that are not under way yet.
    pub(crate) fn missing(&self, now: Time) -> impl Iterator<Item = &Steady> {
        let all = self.aim.steady.iter().enumerate();
        all.filter(move |(index, steady)| !self.is_under_way(*index, steady, now))
            .map(|(_, steady)| steady)
    }

    fn is_under_way(&self, index: usize, steady: &Steady, now: Time) -> bool {
        let parts = || self.parts(index).filter(|part| part.early_count > 0);
        let count: u64 = parts().map(|part| part.early_count).sum();
        if steady.count < FREQUENT {
            // The incident may have to start on the only request that there is. Otherwise the first may be part of the
            // program's start.
            return count > 0 || (steady.catches.is_some() && self.parts(index).any(|part| part.is_requested_at(now)));
        }
        let age = parts().map(|part| part.last - part.early_since).max().unwrap_or(0);
        // A short program may finish in a fraction of the time that its first run took on a busy machine.
        let is_settled = (count >= 2 && age >= SETTLE.min(steady.duration / 4))
            || (steady.duration < 4 * SETTLE && count >= steady.count / 4);
        let listeners: u64 = parts().map(|part| part.listeners).sum();
        let is_complete = parts().count() >= steady.shards.len() && listeners >= steady.listeners.unwrap_or(0);
        is_settled && (is_complete || age >= 2 * steady.spread + MAX_WAIT)
    }

    /// Returns whether the incident starts now. Most start on a request, if the program sends any.
    pub(crate) fn is_start_due(&mut self, has_pending_reply: bool, now: Time) -> bool {
        if self.due_at.is_none() && self.missing(now).next().is_none() {
            self.due_at = Some(now);
        }
        let Some(due_at) = self.due_at else {
            return false;
        };
        match self.incident.start {
            Start::OnRequest => self.is_request_due(&[WORK], now - due_at, now),
            Start::BetweenRenewals => self.is_request_due(&[WORK, RENEWAL], now - due_at, now),
            Start::WhenIdle => !has_pending_reply && self.is_idle(now - due_at, now),
        }
    }

    fn is_idle(&self, waited: Time, now: Time) -> bool {
        let shortest = self.aim.steady.iter().map(|steady| steady.duration).min();
        let is_never_idle = waited >= SETTLE.min(shortest.unwrap_or(0) / 4);
        self.work_started_at.is_none() && (now - self.last_request >= IDLE || is_never_idle)
    }

    /// Returns whether a request has come on which the incident can start, or none is to be expected.
    fn is_request_due(&self, spared: &[&str], waited: Time, now: Time) -> bool {
        let master = self.master();
        let can_start = |part: &&Progress| {
            let is_spared = spared.contains(&part.name.command);
            let is_steady = part.steady < self.aim.steady.len();
            is_steady && !is_spared && master.is_none_or(|master| part.shard == master)
        };
        let parts = || self.progress.iter().filter(can_start);
        // Frequent requests meet the incident anyway, but a timer's might fall outside it.
        match parts().max_by_key(|part| part.gap).filter(|part| part.gap >= SLACK) {
            Some(rarest) => rarest.is_requested_at(now) || waited >= 2 * rarest.gap + MAX_WAIT,
            None => {
                parts().any(|part| part.is_requested_at(now))
                    || parts().all(|part| part.listeners > 0)
                    || waited >= MAX_WAIT
            }
        }
    }

    /// Returns the master to hit in a cluster: the target's first, since clients rely most on their first address.
    pub(crate) fn master(&self) -> Option<u64> {
        let counts = |part: &&Progress| part.is_required || (self.started_at.is_none() && part.early_count > 0);
        self.parts(self.target?).filter(counts).map(|part| part.shard).min()
    }

    /// Fixes what each activity has to show after the incident.
    pub(crate) fn start(&mut self, histories: &[History], now: Time) {
        self.started_at = Some(now);
        // A warm-up may have used more shards than the steady work does.
        let mut ids = Vec::from_iter(0..self.progress.len());
        ids.sort_by_key(|id| core::cmp::Reverse(self.progress[*id].last));
        for id in ids {
            let index = self.progress[id].steady;
            let Some(steady) = self.aim.steady.get(index) else {
                continue;
            };
            let is_required = self.parts(index).filter(|part| part.is_required).count() < steady.shards.len().max(1);
            let part = &mut self.progress[id];
            part.start(is_required, steady.listeners.is_some(), now);
            if let Some((slot, gap)) = histories[id].slot.zip(steady.slot_gap)
                && self.incident.name == SLOT_MOVE
                && is_required
                && (self.slots.len() < MAX_MOVED_SLOTS || self.slots.contains(&slot))
            {
                part.follow_slot(slot, gap);
                self.slots.retain(|other| *other != slot);
                self.slots.push(slot);
            }
        }
    }
}
