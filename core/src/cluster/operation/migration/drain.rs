//! Lists and measures the keys of open slots, and sends them until the sender has none.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::migrate::{BYTES_PER_MIGRATE, Key, Route};
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, is_error_with, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::inventory::stored_size;
use crate::cluster::operation::preflight::memory::Room;
use crate::cluster::operation::preflight::sizes::{Measurement, fitting};
use crate::cluster::operation::repair::duplicates::Duplicate;
use crate::cluster::operation::survey::status::{Status, databases};
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

/// The number of `MIGRATE` commands whose keys are listed at once.
const MIGRATES_PER_LIST: usize = 64;

/// The number of keys among which a probe picks the smallest, unless it has more slots.
const PROBE_CANDIDATES: usize = 16;

#[derive(Clone)]
pub(crate) struct Drain {
    route: Route,
    receiver: Peer,
    purpose: Purpose,
    database: u32,
    /// The size of a key that is not measured.
    average: u64,
    /// False if all of the sender's keys together would be a small command, and the receiver has no `maxmemory`.
    is_measured: bool,
    room: Option<Room>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    /// Proves the route with one key, which stays.
    Probe,
    FromOwner,
    ToOwner,
}

#[derive(Clone)]
pub(crate) enum Stage {
    /// Lists the databases with keys. An open slot gets no new keys on its owner, so that list stays complete.
    Databases(Vec<u16>),
    List(Vec<u16>),
    Measure(Vec<u16>, Measurement),
    Migrate(Vec<Key>),
    Probe,
}

impl Drain {
    fn task(&self, pipeline: Pipeline, stage: Stage) -> Task {
        Task::new(&self.route.from, pipeline, Kind::Drain(self.clone().into(), stage))
    }

    fn duplicate(&self, key: Key) -> Duplicate {
        let (sender, receiver) = (self.route.from.clone(), self.receiver.clone());
        match self.purpose {
            Purpose::ToOwner => Duplicate::new(key, self.database, receiver, sender),
            _ => Duplicate::new(key, self.database, sender, receiver),
        }
    }
}

impl Planner {
    /// Queues the tasks that move all keys of open slots. Either side may be their owner.
    pub(crate) fn drain(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        let is_from_owner = slots.iter().any(|slot| from.slots.binary_search(slot).is_ok());
        let purpose = if is_from_owner {
            Purpose::FromOwner
        } else {
            Purpose::ToOwner
        };
        self.start_drain(from, to, slots, purpose);
    }

    /// Queues the tasks that prove that keys can get from one node to another. The slots must be closed.
    pub(crate) fn probe_route(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        self.start_drain(from, to, slots, Purpose::Probe);
    }

    fn start_drain(&mut self, from: &Status, to: &Status, slots: &[u16], purpose: Purpose) {
        let room = Room::new(from, to);
        let drain = Drain {
            route: Route::new(from, to),
            receiver: to.peer.clone(),
            purpose,
            database: 0,
            average: from.key_size(),
            is_measured: from.number("used_memory_dataset") > BYTES_PER_MIGRATE || room.is_some(),
            room,
        };
        let query = Pipeline::of(&["INFO", "keyspace"]);
        self.tasks.push_back(drain.task(query, Stage::Databases(slots.into())));
    }

    pub(crate) fn continue_drain(
        &mut self,
        drain: Drain,
        stage: Stage,
        replies: &[Value],
    ) -> Result<Vec<Task>, Obstacle> {
        let Some(last) = replies.last() else {
            return Ok(Vec::new());
        };
        match stage {
            Stage::Databases(slots) => {
                require_success(&drain.route.from.address, replies)?;
                let numbers = databases(&text(last)).into_iter().map(|(number, _)| number);
                let list = |database| {
                    self.list(
                        &Drain {
                            database,
                            ..drain.clone()
                        },
                        slots.clone(),
                    )
                };
                Ok([0]
                    .into_iter()
                    .chain(numbers.filter(|number| *number > 0))
                    .map(list)
                    .collect())
            }
            Stage::List(slots) => {
                require_success(&drain.route.from.address, replies)?;
                let is_importer = drain.purpose == Purpose::ToOwner;
                let listed = Measurement::new(
                    replies,
                    drain.average,
                    drain.database,
                    is_importer,
                    self.key_size_limit(),
                );
                self.measure_or_send(drain, slots, listed)
            }
            Stage::Measure(slots, mut listed) => {
                listed.record(replies);
                self.measure_or_send(drain, slots, listed)
            }
            Stage::Migrate(keys) if is_error_with(last, "BUSYKEY") => Ok(match &keys[..] {
                [key] => Vec::from([self.compare_copies(drain.duplicate(key.clone()))]),
                keys => keys.chunks(1).map(|key| self.send(&drain, key)).collect(),
            }),
            Stage::Migrate(keys) => self.migrated(&drain.route, &keys, replies).map(|()| Vec::new()),
            Stage::Probe => self.probed(&drain.route, replies).map(|()| Vec::new()),
        }
    }

    fn list(&self, drain: &Drain, slots: Vec<u16>) -> Task {
        let count = match drain.purpose {
            Purpose::Probe => PROBE_CANDIDATES.div_ceil(slots.len().max(1)),
            _ => self.config.keys_per_migrate as usize * MIGRATES_PER_LIST.div_ceil(slots.len().max(1)),
        };
        let query = Pipeline::in_database(drain.database).for_slots("GETKEYSINSLOT", &slots, &[&count.to_string()]);
        drain.task(query, Stage::List(slots))
    }

    fn measure_or_send(
        &mut self,
        drain: Drain,
        slots: Vec<u16>,
        mut listed: Measurement,
    ) -> Result<Vec<Task>, Obstacle> {
        if drain.is_measured
            && let Some(query) = listed.query()
        {
            return Ok(Vec::from([drain.task(query, Stage::Measure(slots, listed))]));
        }
        if drain.purpose == Purpose::Probe {
            return self.send_probe(&drain, listed.keys);
        }
        let with_keys = slots.into_iter().zip(listed.keys).filter(|(_, keys)| !keys.is_empty());
        let (slots, keys) = with_keys.unzip();
        self.send_listed(&drain, slots, keys)
    }

    /// The probe blocks the sender and takes the receiver's memory as a move does. A dry run risks that only for a
    /// small key.
    fn send_probe(&mut self, drain: &Drain, keys: Vec<Vec<Key>>) -> Result<Vec<Task>, Obstacle> {
        let Some(key) = keys.into_iter().flatten().min_by_key(|key| key.size) else {
            return Ok(Vec::new());
        };
        let (from, to) = (&drain.route.from.address, &drain.receiver.address);
        if key.size > BYTES_PER_MIGRATE && self.is_atomic {
            return Ok(Vec::new());
        }
        if key.size > BYTES_PER_MIGRATE && self.is_read_only() {
            self.note_problem(format!("the route to {to} is not tested: {from} has only large keys"));
            return Ok(Vec::new());
        }
        self.require_movable(from, &key)?;
        let is_patient = self.needs_patience(key.size);
        let probe = drain.task(self.probe(&drain.route, drain.database, key), Stage::Probe);
        Ok(Vec::from([Task { is_patient, ..probe }]))
    }

    /// Returns a task for each `MIGRATE`: in a pipeline, a frozen receiver would block the sender once for each.
    fn send_listed(&mut self, drain: &Drain, slots: Vec<u16>, keys: Vec<Vec<Key>>) -> Result<Vec<Task>, Obstacle> {
        for key in keys.iter().flatten() {
            self.require_movable(&drain.route.from.address, key)?;
        }
        if let Some(room) = &drain.room {
            let bytes = keys.iter().map(|keys| stored_size(keys)).fold(0, u64::saturating_add);
            let largest = keys.iter().flatten().map(|key| key.size).max().unwrap_or(0);
            self.require_room_in_open_slots(room, bytes, largest)?;
            self.take_room(room, bytes);
        }
        let mut tasks = Vec::new();
        for mut rest in keys.iter().map(Vec::as_slice) {
            while !rest.is_empty() {
                let (first, others) = rest.split_at(self.fitting_keys(rest));
                tasks.push(self.send(drain, first));
                rest = others;
            }
        }
        tasks.extend((!slots.is_empty()).then(|| self.list(drain, slots)));
        Ok(tasks)
    }

    /// Returns how many of the first keys go into one `MIGRATE`, at least one.
    fn fitting_keys(&self, keys: &[Key]) -> usize {
        let count = fitting(keys, BYTES_PER_MIGRATE, |key| key.size).len();
        count.clamp(1, self.config.keys_per_migrate as usize)
    }

    fn send(&self, drain: &Drain, keys: &[Key]) -> Task {
        let command = self.migrate(&drain.route, drain.database, keys);
        Task {
            is_patient: keys.iter().any(|key| self.needs_patience(key.size)),
            ..drain.task(command, Stage::Migrate(keys.into()))
        }
    }
}
