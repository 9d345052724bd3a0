//! What the guests do, by activity: each kind of request, subscription or watch. A drill learns a program's activities
//! from its run without faults, and follows each of them through an incident.
//!
//! A subscription, a watch or a blocking read is a listener. It succeeds ten times a second while it is open on a
//! machine that can serve it, so that the same rules hold for it as for a request.

pub(crate) mod history;
pub(crate) mod name;
pub(crate) mod progress;
pub(crate) mod trial;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::targets::Purpose;
use crate::base::time::{MILLISECOND, Time};
use history::{History, Scale};
use name::Name;
use trial::Trial;

const SAMPLE_PERIOD: Time = 100 * MILLISECOND;
/// Further shapes count as any key of their command.
const MAX_SHAPES: usize = 2_000;

/// A request's activity and slot.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Ticket {
    id: usize,
    slot: Option<u16>,
}

#[derive(Clone, Copy, Debug)]
struct Listener {
    id: usize,
    node: u64,
    opened_at: Time,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Activities {
    /// The index into `histories` for each name and shard.
    ids: BTreeMap<(Name, u64), usize>,
    pub(crate) histories: Vec<History>,
    /// `Some` from the first success on.
    pub(crate) scale: Option<Scale>,
    /// By their connection, and a token that tells them apart on it.
    listeners: BTreeMap<(u64, Vec<u8>), Listener>,
    /// For each activity and machine that has `listeners`: their number, and since when it has had some.
    listener_counts: BTreeMap<(usize, u64), (u64, Time)>,
    next_sample: Time,
    /// The code of the last error reply, also to a request of no activity.
    pub(crate) last_error: Option<String>,
    /// Whether a command gives the program work.
    pub(crate) has_work: bool,
    /// When the drill decided to stop the program. Nothing counts after that.
    pub(crate) stopped_at: Option<Time>,
    /// `Some` in a drill's run with an incident. Requests of no steady activity are then told apart only by command.
    pub(crate) trial: Option<Trial>,
}

impl Activities {
    pub(crate) fn for_trial(trial: Trial) -> Self {
        let trial = Some(trial);
        Self {
            trial,
            ..Self::default()
        }
    }

    /// Notes a request. `place` is its slot and that slot's first master. Returns `None` if it is not followed.
    pub(crate) fn request(
        &mut self,
        mut name: Name,
        purpose: Purpose,
        place: Option<(u16, u64)>,
        node: u64,
        now: Time,
    ) -> Option<Ticket> {
        let (slot, mut shard) = (place.map(|(slot, _)| slot), place.map_or(0, |(_, shard)| shard));
        let mut steady = 0;
        if let Some(trial) = &mut self.trial {
            trial.last_request = now;
            steady = trial.aim.find(&name, purpose)?;
            let found = trial.aim.get(steady);
            name = if steady < trial.aim.steady.len() {
                found.name.clone()
            } else {
                name.with_any_key()
            };
            shard = if found.shards.is_empty() { 0 } else { shard };
        }
        let mut key = (name, shard);
        if self.histories.len() >= MAX_SHAPES && !self.ids.contains_key(&key) {
            key.0 = key.0.with_any_key();
        }
        let id = match self.ids.get(&key) {
            Some(id) => *id,
            None => self.add(key, purpose, steady),
        };
        if let Some(trial) = self.followed_trial() {
            trial.note_request(id, node, now);
        }
        Some(Ticket { id, slot })
    }

    fn add(&mut self, key: (Name, u64), purpose: Purpose, steady: usize) -> usize {
        let id = self.histories.len();
        self.histories.push(History {
            name: key.0.clone(),
            shard: key.1,
            purpose,
            ..History::default()
        });
        if let Some(trial) = &mut self.trial {
            trial.add_activity(steady, key.0.clone(), key.1);
        }
        self.ids.insert(key, id);
        id
    }

    pub(crate) fn note_success(&mut self, ticket: Ticket, node: u64, now: Time) {
        self.count_success(ticket, None, node, now);
    }

    /// `listeners` is their number in a sample, and `None` for a reply.
    fn count_success(&mut self, Ticket { id, slot }: Ticket, listeners: Option<u64>, node: u64, now: Time) {
        // A ticket may be older than the trial.
        if self.stopped_at.is_some() || id >= self.histories.len() {
            return;
        }
        let scale = self.scale.get_or_insert(Scale::new(now));
        let bucket = scale.bucket(now, &mut self.histories);
        let new_slot = slot.filter(|slot| !self.histories[id].slots.contains(slot));
        self.histories[id].add_success(slot, bucket, now);
        if let Some(trial) = &mut self.trial {
            if let Some(slot) = new_slot {
                trial.note_new_slot(id, slot);
            }
            trial.note_success(id, slot, listeners, node, now);
        }
    }

    pub(crate) fn note_error(&mut self, Ticket { id, slot }: Ticket, code: &str, node: u64, now: Time) {
        if self.stopped_at.is_some() || id >= self.histories.len() {
            return;
        }
        self.histories[id].add_error(code);
        if let Some(trial) = &mut self.trial {
            trial.note_error(id, slot, code, node, now);
        }
    }

    /// Notes that a guest has asked a sentinel, or fetched the slot map.
    pub(crate) fn note_lookup(&mut self) {
        if let Some(trial) = self.followed_trial() {
            trial.has_looked_up |= trial.started_at.is_some();
        }
    }

    pub(crate) fn followed_trial(&mut self) -> Option<&mut Trial> {
        if self.stopped_at.is_some() {
            None
        } else {
            self.trial.as_mut()
        }
    }

    pub(crate) fn open_listener(&mut self, ticket: Ticket, key: (u64, Vec<u8>), node: u64, now: Time) {
        let Some(history) = self.histories.get_mut(ticket.id) else {
            return;
        };
        if self.listeners.contains_key(&key) {
            return;
        }
        history.slot = history.slot.or(ticket.slot);
        history.listeners += 1;
        history.most_listeners = history.most_listeners.max(history.listeners);
        history.last_opened = now;
        self.listener_counts.entry((ticket.id, node)).or_insert((0, now)).0 += 1;
        let listener = Listener {
            id: ticket.id,
            node,
            opened_at: now,
        };
        self.listeners.insert(key, listener);
    }

    /// Closes a listener, and returns its ticket if it was open. `is_answered` is for a blocking read.
    pub(crate) fn close_listener(&mut self, key: &(u64, Vec<u8>), is_answered: bool, now: Time) -> Option<Ticket> {
        let Listener { id, node, opened_at } = self.listeners.remove(key)?;
        let history = &mut self.histories[id];
        history.listeners -= 1;
        history.first_closed.get_or_insert(now);
        if is_answered {
            history.longest_wait = history.longest_wait.max(now - opened_at);
        }
        let (count, _) = self.listener_counts.get_mut(&(id, node))?;
        *count -= 1;
        if *count == 0 {
            self.listener_counts.remove(&(id, node));
        }
        Some(Ticket { id, slot: None })
    }

    pub(crate) fn close_listeners_of(&mut self, connection: u64, now: Time) {
        let open = self
            .listeners
            .range((connection, Vec::new())..(connection + 1, Vec::new()));
        for key in Vec::from_iter(open.map(|(key, _)| key.clone())) {
            self.close_listener(&key, false, now);
        }
    }

    pub(crate) fn is_sample_due(&self, now: Time) -> bool {
        now >= self.next_sample && !self.listener_counts.is_empty()
    }

    /// Counts a success for each activity that listens on a machine other than the `unusable` ones.
    pub(crate) fn sample_listeners(&mut self, unusable: &[u64], now: Time) {
        self.next_sample = now + SAMPLE_PERIOD;
        // A blocking read that has just been sent may yet be refused.
        let settled = self
            .listener_counts
            .iter()
            .filter(|(_, (_, since))| now - since >= SAMPLE_PERIOD / 2);
        for (id, node) in Vec::from_iter(settled.map(|(key, _)| *key)) {
            if unusable.contains(&node) {
                continue;
            }
            let lost = unusable
                .iter()
                .filter_map(|node| self.listener_counts.get(&(id, *node)));
            let usable = self.histories[id].listeners - lost.map(|(count, _)| count).sum::<u64>();
            self.count_success(Ticket { id, slot: None }, Some(usable), node, now);
        }
    }
}
