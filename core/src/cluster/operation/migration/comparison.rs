//! Checks each batch: it counts the keys of each slot and database on the source before, and on the receiver after.
//!
//! Clients go on writing meanwhile. So missing keys are a failure unless the nodes' statistics, read before the first
//! count and after the second, show something that may have removed them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::operation::Cause;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, Wait, require_success};
use crate::cluster::operation::output::describe;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::repair::stray_keys::numbers;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::command::{CommandFlag, CommandInfo};
use crate::resp::Value;

/// The writes that never remove a key, among them those by which keys move.
const ADDING_COMMANDS: &str = "append decr decrby function geoadd hincrby hincrbyfloat hmset hset hsetnx incr \
    incrby incrbyfloat linsert lpush lset migrate mset msetnx pfadd psetex restore restore-asking rpush sadd set setbit \
    setex setnx setrange trimslots xack xadd xautoclaim xclaim xdel xgroup xreadgroup xsetid xtrim zadd zincrby";

/// The fields of `INFO` that count removals without a command. A hash ends with its last field.
const REMOVAL_COUNTERS: [&str; 4] = ["expired_keys", "evicted_keys", "expired_subkeys", "expired_fields"];

#[derive(Clone, Default)]
pub(crate) struct Comparisons {
    /// The batch that is moving, and the one whose arrival has been counted since the last survey.
    moving: Option<Batch>,
    arrived: Option<Batch>,
    /// The sums of the batches that have passed.
    slots: usize,
    departed: u64,
    found: u64,
    excused: u64,
}

#[derive(Clone)]
struct Batch {
    /// The IDs of the source and the receiver.
    sides: [String; 2],
    slots: Vec<u16>,
    /// Each member's removals before the batch, by its run ID.
    removals: BTreeMap<String, Removals>,
    /// The counts of `slots` in each database, on the source and on the receiver.
    departed: BTreeMap<u32, Vec<u64>>,
    found: BTreeMap<u32, Vec<u64>>,
}

#[derive(Clone, Copy, Default)]
struct Removals {
    /// The calls of commands that can remove any number of keys.
    calls: u64,
    /// The keys that have expired or were evicted.
    keys: u64,
    /// All its commands. Fewer than before show that its statistics were reset.
    commands: u64,
}

impl Removals {
    fn of(node: &Status) -> Self {
        let removing = node.calls().filter(|(name, _)| may_remove(name));
        Self {
            calls: removing.fold(0, |sum, (_, calls)| sum.saturating_add(calls)),
            keys: sum(REMOVAL_COUNTERS.map(|name| node.number(name)).iter()),
            commands: node.number("total_commands_processed"),
        }
    }
}

/// The calls inside scripts and transactions are counted under their own names.
fn may_remove(name: &str) -> bool {
    let words = Vec::from_iter(name.split('|'));
    let is_adding = ADDING_COMMANDS.split(' ').any(|adding| adding == words[0]);
    !is_adding && CommandInfo::find(&words).is_none_or(|command| command.is(CommandFlag::Write))
}

/// A count of a batch's keys in one database.
#[derive(Clone)]
pub(crate) enum Counting {
    Departures(u32),
    Arrivals(u32),
}

impl Comparisons {
    /// Returns whether no batch has arrived yet.
    pub(crate) fn is_empty(&self) -> bool {
        self.slots == 0
    }

    /// Lets the batch whose second count may be incomplete be counted again.
    pub(crate) fn abandon_count(&mut self) {
        if let Some(batch) = self.arrived.take() {
            self.moving = Some(batch);
        }
    }
}

impl Planner {
    /// Queues the first count of a batch. No key of it may have left its source.
    pub(crate) fn count_departures(&mut self, survey: &Survey, from: &Status, to: &Status, slots: &[u16]) {
        if from.calls().next().is_none() {
            return self.note(format!(
                "{from} has no statistics of its commands, so its slots were not compared"
            ));
        }
        let removals = survey.shard(from).chain(survey.shard(to));
        self.comparisons.moving = Some(Batch {
            sides: [from.id().into(), to.id().into()],
            slots: slots.into(),
            removals: removals
                .map(|node| (node.info("run_id").into(), Removals::of(node)))
                .collect(),
            departed: BTreeMap::new(),
            found: BTreeMap::new(),
        });
        for (database, _) in from.databases() {
            self.queue_count(&from.peer, database, slots, Counting::Departures(database));
        }
    }

    /// Queues the second count of the last batch, as far as it has arrived. No slot may be open. Returns whether it
    /// has; the next survey then judges it.
    pub(crate) fn count_arrivals(&mut self, survey: &Survey) -> bool {
        let Some(mut batch) = self.comparisons.moving.take() else {
            return false;
        };
        let Ok(to) = self.primary_for(survey, &batch.sides[1]) else {
            return false;
        };
        let has_arrived = |slot: &u16| to.slots.binary_search(slot).is_ok();
        for counts in batch.departed.values_mut() {
            let mut slots = batch.slots.iter();
            counts.retain(|_| slots.next().is_some_and(has_arrived));
        }
        batch.slots.retain(has_arrived);
        if batch.slots.is_empty() {
            return false;
        }
        for &database in batch.departed.keys() {
            self.queue_count(&to.peer, database, &batch.slots, Counting::Arrivals(database));
        }
        self.comparisons.arrived = Some(batch);
        true
    }

    fn queue_count(&mut self, peer: &Peer, database: u32, slots: &[u16], counting: Counting) {
        let query = Pipeline::in_database(database).for_slots("COUNTKEYSINSLOT", slots, &[]);
        self.tasks.push_back(Task::new(peer, query, Kind::Batch(counting)));
    }

    pub(crate) fn batch_counted(&mut self, peer: &Peer, counting: Counting, replies: &[Value]) -> Result<(), Obstacle> {
        require_success(&peer.address, replies)?;
        let counts = numbers(replies).collect();
        match (counting, &mut self.comparisons.moving, &mut self.comparisons.arrived) {
            (Counting::Departures(database), Some(batch), _) => _ = batch.departed.insert(database, counts),
            (Counting::Arrivals(database), _, Some(batch)) => _ = batch.found.insert(database, counts),
            _ => {}
        }
        Ok(())
    }

    /// Compares the counts of the batch that has arrived, if there is one.
    pub(crate) fn judge_arrivals(&mut self, survey: &Survey) -> Result<(), Obstacle> {
        let Some(batch) = self.comparisons.arrived.take() else {
            return Ok(());
        };
        let mut missing = BTreeMap::<u16, u64>::new();
        for (departed, found) in batch.departed.values().zip(batch.found.values()) {
            for ((slot, departed), found) in batch.slots.iter().zip(departed).zip(found) {
                if departed > found {
                    let keys = missing.entry(*slot).or_default();
                    *keys = keys.saturating_add(departed - found);
                }
            }
        }
        let (departed, found) = (
            sum(batch.departed.values().flatten()),
            sum(batch.found.values().flatten()),
        );
        let lacking = sum(missing.values());
        let sides = batch.sides.each_ref().map(|id| self.primary_for(survey, id).ok());
        // A failover, or the loss of its last slot, may have made either side a replica.
        let is_involved = |node: &&Status| {
            batch.sides.iter().any(|id| id == node.id()) || sides.iter().flatten().any(|side| side.id() == node.id())
        };
        let removed = Vec::from_iter(
            survey
                .nodes
                .iter()
                .filter(is_involved)
                .map(|node| batch.may_have_removed(node)),
        );
        if let [Some(_), Some(to)] = sides
            && lacking > sum(removed.iter())
        {
            let slots = describe(&Vec::from_iter(missing.into_keys()));
            let reason =
                format!("lacks {lacking} of the keys that left its source, in {slots}, and no client has removed them");
            return Err(Obstacle::new(to.address(), Cause::KeysMissing(reason)).waiting(Wait::Never));
        }
        let total = &mut self.comparisons;
        total.slots += batch.slots.len();
        total.departed = total.departed.saturating_add(departed);
        total.found = total.found.saturating_add(found);
        total.excused = total.excused.saturating_add(lacking);
        Ok(())
    }

    /// Adds the comparisons to the report. Call it at the end.
    pub(crate) fn report_comparisons(&mut self) {
        let Comparisons {
            slots,
            departed,
            found,
            excused,
            ..
        } = self.comparisons;
        if slots == 0 {
            return;
        }
        let verdict = match excused {
            0 => "no slot has fewer".into(),
            _ => format!("whether the {excused} that are gone were all deleted or expired meanwhile is unknown"),
        };
        self.note(format!(
            "compared the number of keys in each database of {slots} slots: their sources had {departed}, their \
             receivers have {found}, and {verdict}"
        ));
    }
}

impl Batch {
    /// Returns the most keys that a node may have removed since the batch began.
    fn may_have_removed(&self, node: &Status) -> u64 {
        let (now, before) = (Removals::of(node), self.removals.get(node.info("run_id")));
        match before {
            Some(before)
                if node.calls().next().is_some() && now.commands >= before.commands && now.calls == before.calls =>
            {
                now.keys.saturating_sub(before.keys)
            }
            _ => u64::MAX,
        }
    }
}

fn sum<'a>(counts: impl Iterator<Item = &'a u64>) -> u64 {
    counts.copied().fold(0, u64::saturating_add)
}
