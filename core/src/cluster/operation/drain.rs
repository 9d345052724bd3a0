//! Moves the keys of open slots with `MIGRATE`, until the sender has none.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::config::BrokenRule;
use super::connections::{Peer, Pipeline};
use super::obstacle::{Obstacle, is_error_with, require_success, text};
use super::planner::Planner;
use super::status::{Status, databases};
use super::task::{Kind, Task};
use crate::cluster::{Address, key_slot, tag_for_slot};
use crate::hash::StateHasher;
use crate::host::is_ip;
use crate::resp::{Bytes, Value};

/// The size at which a `MIGRATE` aims. Both nodes serve no client while it runs.
const BYTES_PER_MIGRATE: u64 = 1 << 20;

/// The number of `MIGRATE` commands whose keys are listed at once.
const MIGRATES_PER_LIST: usize = 64;

#[derive(Clone)]
pub(super) struct Drain {
    from: Peer,
    /// The receiver's address, as the sender knows it.
    to: Address,
    /// The side whose copy of a key clients see, and the other side.
    owner: Peer,
    importer: Peer,
    database: u32,
    keys_per_migrate: usize,
}

#[derive(Clone)]
pub(super) enum Stage {
    /// Lists the databases with keys. An open slot gets no new keys on its owner, so that list stays complete.
    Databases(Vec<u16>),
    List(Vec<u16>),
    Migrate(Vec<Bytes>),
    /// Reads the importer's copy of a key that is on both sides, and then the owner's.
    HiddenCopy(Bytes),
    VisibleCopy {
        key: Bytes,
        hidden: Bytes,
        ttl: i64,
    },
}

impl Drain {
    fn task(&self, peer: &Peer, pipeline: Pipeline, stage: Stage) -> Task {
        Task::new(peer, pipeline, Kind::Drain(self.clone().into(), stage))
    }

    fn pipeline(&self) -> Pipeline {
        Pipeline::in_database(self.database)
    }

    fn list(&self, slots: Vec<u16>) -> Task {
        let count = self.keys_per_migrate * MIGRATES_PER_LIST.div_ceil(slots.len().max(1));
        let pipeline = self
            .pipeline()
            .for_slots("GETKEYSINSLOT", &slots, &[&count.to_string()]);
        self.task(&self.from, pipeline, Stage::List(slots))
    }

    fn read_hidden_copy(&self, key: Bytes) -> Task {
        let ask = |pipeline: Pipeline, name| pipeline.and(&["ASKING"]).and_bytes(&[name], &[&key]);
        let pipeline = ["WATCH", "PTTL", "DUMP"]
            .into_iter()
            .fold(self.pipeline().and(&["UNWATCH"]), ask);
        self.task(&self.importer, pipeline, Stage::HiddenCopy(key))
    }
}

impl Planner {
    /// Queues the tasks that move all keys of open slots. Either side may be their owner.
    pub(super) fn drain(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        let is_from_owner = slots.iter().any(|slot| from.slots.binary_search(slot).is_ok());
        let (owner, importer) = if is_from_owner { (from, to) } else { (to, from) };
        let listed = from.view_of(to.id()).and_then(|line| line.address.as_ref());
        let drain = Drain {
            from: from.peer.clone(),
            to: listed
                .filter(|address| is_ip(&address.host))
                .unwrap_or(to.address())
                .clone(),
            owner: owner.peer.clone(),
            importer: importer.peer.clone(),
            database: 0,
            keys_per_migrate: (BYTES_PER_MIGRATE / from.key_size()).clamp(1, self.config.keys_per_migrate.into())
                as usize,
        };
        let query = Pipeline::of(&["INFO", "keyspace"]);
        self.tasks
            .push_back(drain.task(&from.peer, query, Stage::Databases(slots.into())));
    }

    /// Returns the timeout of `MIGRATE`. A sender that waits for a frozen receiver must not be failed over, so it
    /// starts below the node timeout. It grows after each failure, for keys that need longer.
    pub(super) fn migrate_timeout_ms(&self) -> u64 {
        (self.node_timeout_ms / 3).max(100) << self.migrate_failures.min(6)
    }

    pub(super) fn continue_drain(
        &mut self,
        peer: &Peer,
        drain: Drain,
        stage: Stage,
        replies: &[Value],
    ) -> Result<Vec<Task>, Obstacle> {
        let Some(last) = replies.last() else {
            return Ok(Vec::new());
        };
        match &stage {
            Stage::Migrate(keys) if is_error_with(last, "BUSYKEY") => {
                return Ok(match &keys[..] {
                    [key] => Vec::from([drain.read_hidden_copy(key.clone())]),
                    keys => keys.chunks(1).map(|key| self.migrate(&drain, key)).collect(),
                });
            }
            Stage::Migrate(_) if is_error_with(last, "IOERR") || is_error_with(last, "Target instance") => {
                self.migrate_failures += u32::from(is_error_with(last, "IOERR"));
                require_success(&drain.to, replies)?;
            }
            // One of the copies has expired, or a client has deleted it.
            Stage::HiddenCopy(_) | Stage::VisibleCopy { .. } if last.is_null() || is_error_with(last, "ASK ") => {
                return Ok(Vec::new());
            }
            _ => require_success(&peer.address, replies)?,
        }
        Ok(match stage {
            Stage::Databases(slots) => {
                let others = databases(&text(last))
                    .into_iter()
                    .map(|(number, _)| number)
                    .filter(|number| *number > 0);
                let list = |database| {
                    Drain {
                        database,
                        ..drain.clone()
                    }
                    .list(slots.clone())
                };
                [0].into_iter().chain(others).map(list).collect()
            }
            Stage::List(slots) => self.migrate_listed(&drain, &slots, replies),
            Stage::Migrate(_) => {
                self.has_progressed |= text(last) == "OK";
                Vec::new()
            }
            Stage::HiddenCopy(key) => {
                let ttl = match replies {
                    [.., Value::Integer(ttl @ 0..), _, _] => (*ttl).max(1),
                    _ => 0,
                };
                let (dump, hidden) = (drain.pipeline().and_bytes(&["DUMP"], &[&key]), bytes(last));
                Vec::from([drain.task(&drain.owner, dump, Stage::VisibleCopy { key, hidden, ttl })])
            }
            Stage::VisibleCopy { key, hidden, ttl } => {
                let differs = last.as_bytes() != Some(&hidden) && !self.config.breaks(BrokenRule::DropDuplicates);
                let backup = differs.then(|| self.back_up(&drain, &key, &hidden, ttl));
                // The watch cancels this if the copy has changed since, however late the commands arrive.
                let delete = drain
                    .pipeline()
                    .and(&["ASKING"])
                    .and(&["MULTI"])
                    .and_bytes(&["DEL"], &[&key]);
                let delete = Task::new(&drain.importer, delete.and(&["EXEC"]), Kind::Command);
                backup.into_iter().chain([delete]).collect()
            }
        })
    }

    /// Returns a task for each `MIGRATE`: in a pipeline, a frozen receiver would block the sender once for each.
    fn migrate_listed(&self, drain: &Drain, slots: &[u16], lists: &[Value]) -> Vec<Task> {
        let (mut tasks, mut unfinished) = (Vec::new(), Vec::new());
        for (slot, list) in slots.iter().zip(lists) {
            let keys = Vec::from_iter(list.items().iter().map(bytes));
            tasks.extend(
                keys.chunks(drain.keys_per_migrate)
                    .map(|keys| self.migrate(drain, keys)),
            );
            unfinished.extend((!keys.is_empty()).then_some(*slot));
        }
        tasks.extend((!unfinished.is_empty()).then(|| drain.list(unfinished)));
        tasks
    }

    /// `REPLACE` is never used: after a timeout, the receiver could still overwrite a newer value.
    fn migrate(&self, drain: &Drain, keys: &[Bytes]) -> Task {
        let numbers = [drain.to.port.into(), drain.database.into(), self.migrate_timeout_ms()];
        let [port, database, timeout] = numbers.map(|number| number.to_string());
        let mut words = Vec::from(["MIGRATE", &drain.to.host, &port, "", &database, &timeout]);
        match self.config.login()[..] {
            [password] => words.extend(["AUTH", password]),
            [username, password] => words.extend(["AUTH2", username, password]),
            _ => {}
        }
        words.push("KEYS");
        let pipeline = drain
            .pipeline()
            .and_bytes(&words, &Vec::from_iter(keys.iter().map(|key| &**key)));
        drain.task(&drain.from, pipeline, Stage::Migrate(keys.into()))
    }

    /// Saves a hidden copy in its slot. The name depends on the value, so a repeated run saves it once.
    fn back_up(&mut self, drain: &Drain, key: &[u8], value: &[u8], ttl: i64) -> Task {
        self.note_problem(
            "some keys were on two nodes with different values; each keeps the value that clients saw, and the other is \
             saved as quorate:conflict:*:KEY"
                .into(),
        );
        let mut hasher = StateHasher::new();
        hasher.bytes(value);
        let tag = tag_for_slot(key_slot(key))
            .map(|tag| tag.to_string())
            .unwrap_or_default();
        let name = [
            format!("quorate:conflict:{{{tag}}}:{:016x}:", hasher.finish()).as_bytes(),
            key,
        ]
        .concat();
        let asking = drain.pipeline().and(&["ASKING"]);
        let restore = asking.and_bytes(&["RESTORE"], &[&name, ttl.to_string().as_bytes(), value, b"REPLACE"]);
        Task::new(&drain.importer, restore, Kind::Command)
    }
}

fn bytes(reply: &Value) -> Bytes {
    reply.as_bytes().unwrap_or_default().into()
}
