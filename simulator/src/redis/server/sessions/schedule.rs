//! Decides which guest connection runs next, so that a command does not pay for idle or blocked connections
//! (`handleClientsBlockedOnKeys`).
//!
//! A waiting command is retried when a guest changes one of its keys, when its timeout is due, and after any input that
//! does not come from a guest. The last rule covers replication, role changes and slot moves.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ops::Bound::{Excluded, Unbounded};

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::Bytes;

use crate::base::time::Time;
use crate::redis::gate::Gate;
use crate::redis::keys_in;
use crate::redis::keyspace::{float, is};
use crate::redis::server::Redis;
use crate::scene::effects::Effects;

/// A connection's place in the order of execution: the time since which it is blocked, and its number.
type Turn = (Time, u64);

/// The first part of the turn of a connection that is not blocked.
const NOT_BLOCKED: Time = Time::MAX;

#[derive(Clone, Debug, Default)]
pub(crate) struct Schedule {
    /// The connections whose first command may be able to run.
    ready: BTreeSet<Turn>,
    waiters: BTreeMap<u64, Waiter>,
    /// The waiters for each key, in any database.
    by_key: BTreeMap<Vec<u8>, BTreeSet<Turn>>,
    deadlines: BTreeSet<(Time, Turn)>,
    /// The awaited keys that the running command has changed, and whether it may affect all waiters.
    changed_keys: Vec<Vec<u8>>,
    affects_all: bool,
}

/// A connection whose first command is blocked or paused.
#[derive(Clone, Debug)]
struct Waiter {
    turn: Turn,
    keys: Vec<Vec<u8>>,
    deadline: Time,
}

impl Redis {
    /// Executes all guest commands that are not blocked. Returns whether it executed any.
    pub(crate) fn serve_guests(&mut self, mut gate: Option<Gate<'_>>, now: Time, effects: &mut Effects) -> bool {
        self.continue_shutdown(now);
        let Some(process) = self.process.as_mut().filter(|process| !process.guests.is_empty()) else {
            return false;
        };
        process.schedule.wake_overdue(now);
        if let Some(gate) = &gate {
            process.drop_moved_channels(gate.node, effects);
        }
        let mut any = false;
        while let Some(connection) = self.next_guest() {
            let was_served = self.serve_guest(connection, gate.as_mut(), now, effects).is_some();
            self.reschedule(connection, was_served, now);
            if was_served {
                self.replicate(now, effects);
                any = true;
            }
        }
        // A command that waits may have asked the replicas for their offsets.
        self.replicate(now, effects);
        any
    }

    /// Makes the next [`serve_guests`](Self::serve_guests) check every waiting command and every shard channel.
    pub(crate) fn recheck_guests(&mut self) {
        if let Some(process) = &mut self.process {
            let Schedule { ready, waiters, .. } = &mut process.schedule;
            ready.extend(waiters.values().map(|waiter| waiter.turn));
            process.subscribers.slots_may_have_moved = true;
        }
    }

    fn next_guest(&mut self) -> Option<u64> {
        if self.interruption.is_some() {
            return None;
        }
        let process = self.process.as_mut()?;
        process.schedule.ready.pop_first().map(|(_, connection)| connection)
    }

    /// Updates the schedule after an attempt to run a connection's first command.
    fn reschedule(&mut self, connection: u64, was_served: bool, now: Time) {
        let Some(process) = &mut self.process else {
            return;
        };
        let pause_ends = process.paused_until.max(process.admin.paused_until);
        let schedule = &mut process.schedule;
        // Once a list is empty, its other waiters need no attempt.
        let exists = |key: &[u8]| self.data.tables.values().any(|table| table.contains_key(key));
        schedule.wake_successors(connection, |key| was_served || exists(key));
        let changed_keys = core::mem::take(&mut schedule.changed_keys);
        let affects_all = core::mem::take(&mut schedule.affects_all);
        if was_served {
            schedule.remove(connection);
            let first_waiters = changed_keys.iter().filter_map(|key| schedule.by_key.get(key)?.first());
            schedule.ready.extend(first_waiters);
        }
        let session = process.guests.get(&connection);
        match session.and_then(|session| Some((session.blocked, session.inbox.front()?))) {
            None => {}
            Some(_) if was_served => schedule.add(connection),
            Some((blocked, argv)) => {
                let times_out = blocked
                    .zip(timeout(argv))
                    .map(|(since, span)| since.saturating_add(span));
                let deadline = Some(pause_ends).filter(|ends| *ends > now).or(times_out);
                let turn = (blocked.unwrap_or(NOT_BLOCKED), connection);
                schedule.wait(turn, deadline.unwrap_or(Time::MAX), argv);
            }
        }
        if was_served && affects_all {
            self.recheck_guests();
        }
    }
}

impl Schedule {
    /// Call this when a connection has a new command.
    pub(crate) fn add(&mut self, connection: u64) {
        if !self.waiters.contains_key(&connection) {
            self.ready.insert((NOT_BLOCKED, connection));
        }
    }

    pub(crate) fn remove(&mut self, connection: u64) {
        self.ready.remove(&(NOT_BLOCKED, connection));
        let Some(Waiter { turn, keys, deadline }) = self.waiters.remove(&connection) else {
            return;
        };
        self.ready.remove(&turn);
        self.deadlines.remove(&(deadline, turn));
        for key in keys {
            if let Some(turns) = self.by_key.get_mut(&key)
                && turns.remove(&turn)
                && turns.is_empty()
            {
                self.by_key.remove(&key);
            }
        }
    }

    /// Notes which waiters a command may have affected. They are woken when the running command has its reply.
    pub(crate) fn note_command(&mut self, argv: &[Bytes], wrote: bool) {
        let Some(info) = CommandInfo::find(argv) else {
            return;
        };
        self.affects_all |= info.is(CommandFlag::Admin);
        if wrote && !self.by_key.is_empty() {
            self.affects_all |= info.is(CommandFlag::Write) && info.keys.is_empty();
            self.changed_keys.extend(keys(argv));
        }
    }

    fn wait(&mut self, turn: Turn, deadline: Time, argv: &[Bytes]) {
        let (_, connection) = turn;
        let known = self.waiters.get(&connection);
        if known.is_some_and(|waiter| (waiter.turn, waiter.deadline) == (turn, deadline)) {
            return;
        }
        self.remove(connection);
        let keys = if turn.0 == NOT_BLOCKED { Vec::new() } else { keys(argv) };
        for key in &keys {
            self.by_key.entry(key.clone()).or_default().insert(turn);
        }
        self.deadlines.insert((deadline, turn));
        self.waiters.insert(connection, Waiter { turn, keys, deadline });
    }

    fn wake_overdue(&mut self, now: Time) {
        let overdue = self.deadlines.iter().take_while(|(deadline, _)| *deadline <= now);
        self.ready.extend(overdue.map(|(_, turn)| *turn));
    }

    /// Wakes the next waiter for each of a connection's keys that `may_have_data`.
    fn wake_successors(&mut self, connection: u64, may_have_data: impl Fn(&[u8]) -> bool) {
        let Some(waiter) = self.waiters.get(&connection) else {
            return;
        };
        for key in waiter.keys.iter().filter(|key| may_have_data(key)) {
            let later = (Excluded(waiter.turn), Unbounded);
            let turns = self.by_key.get(key);
            self.ready.extend(turns.and_then(|turns| turns.range(later).next()));
        }
    }
}

fn keys(argv: &[Bytes]) -> Vec<Vec<u8>> {
    keys_in(argv).map(|key| key.to_vec()).collect()
}

/// Returns how long a blocked command waits, or `None` if it has no timeout.
fn timeout(argv: &[Bytes]) -> Option<Time> {
    let (word, unit) = match CommandInfo::find(argv)?.name {
        "wait" => (argv.last()?, 1e3),
        "blmpop" | "bzmpop" => (argv.get(1)?, 1e6),
        "xread" | "xreadgroup" => (argv.iter().skip_while(|word| !is(word, "block")).nth(1)?, 1e3),
        _ => (argv.last()?, 1e6),
    };
    let span = float(word).ok().filter(|span| *span > 0.0)?;
    Some((span * unit) as Time)
}
