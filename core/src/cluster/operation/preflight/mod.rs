//! Proves that all remaining moves can succeed, before the next slot opens. Nothing here writes, so a dry run does it
//! too.

pub(crate) mod formats;
pub(crate) mod inventory;
pub(crate) mod memory;
pub(crate) mod path;
pub(crate) mod releases;
pub(crate) mod sizes;

use alloc::format;
use alloc::vec::Vec;

use super::Cause;
use super::connections::Pipeline;
use super::migration::dialect::Servers;
use super::migration::migrate::BYTES_PER_MIGRATE;
use super::obstacle::{Obstacle, text};
use super::planner::Planner;
use super::preflight::memory::Room;
use super::risk::Risk;
use super::survey::Survey;
use super::survey::status::Status;
use super::task::{Kind, Task};
use crate::cluster::{Address, OpenWay};
use crate::resp::Value;

/// The number of slots in which a probe looks for a key.
const PROBED_SLOTS: usize = 4;

/// The default of the replicas' `client-output-buffer-limit`.
const DEFAULT_REPLICA_BUFFER: u64 = 256 << 20;

/// Slots that are still to move from one primary to another.
pub(super) struct Move<'a> {
    pub(super) from: &'a Status,
    pub(super) to: &'a Status,
    /// In order, and never empty.
    pub(super) slots: Vec<u16>,
}

/// The connections of a source and a receiver that are checked. A restart or a failover changes one.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Checked {
    links: [u64; 2],
    is_probed: bool,
}

impl Planner {
    /// Returns whether the moves are proven. If not, it has queued the next step towards that.
    pub(super) fn prove(&mut self, survey: &Survey, moves: &[Move<'_>]) -> Result<bool, Obstacle> {
        let Some(first) = moves.first() else { return Ok(true) };
        self.step = "checking that the slots can move".into();
        for one in moves {
            require_replicas(one.to)?;
            self.watch_source(one.from)?;
            self.avoid_atomic_risks(survey, one.from, one.to);
            self.avoid_atomic_faults(survey, one);
        }
        if !self.tasks.is_empty() {
            return Ok(false);
        }
        self.is_atomic = self.dialect(survey, first.from).is_some();
        if !self.is_atomic {
            moves
                .iter()
                .try_for_each(|one| self.require_sound_keys(survey, one, false))?;
        }
        let into = |to: &Status| {
            let link = to.peer.link;
            moves.iter().filter(move |one| one.to.peer.link == link)
        };
        for one in moves {
            let at_most = into(one.to).map(|one| one.from.number("used_memory"));
            let at_most = at_most.fold(0, u64::saturating_add);
            let may_not_fit = Room::new(one.from, one.to).is_some_and(|room| room.may_lack(at_most));
            let size = one.from.number("used_memory");
            let may_block = !self.is_atomic && size > self.harmless_size();
            let may_overflow = size > DEFAULT_REPLICA_BUFFER && (!self.is_atomic || has_replicas(survey, one.to));
            self.take_inventory(one.from, &one.slots, may_not_fit || may_block || may_overflow);
        }
        if !self.tasks.is_empty() {
            return Ok(false);
        }
        let was_atomic = self.is_atomic;
        for one in moves {
            let needed = into(one.to).map(|one| self.inventory.bytes(&one.slots));
            self.require_room(one, needed.fold(0, u64::saturating_add))?;
        }
        if self.is_atomic != was_atomic {
            return Ok(false);
        }
        moves.iter().for_each(|one| self.check_pair(survey, one));
        if self.tasks.is_empty() {
            self.note_path(survey, first.from);
        }
        Ok(self.tasks.is_empty())
    }

    fn check_pair(&mut self, survey: &Survey, Move { from, to, slots }: &Move<'_>) {
        // Only a dry run gets here with open slots, or while the cluster is down.
        let is_closed = |slot: u16| to.open_to(slot, OpenWay::Importing).is_none();
        let is_serving = [from, to].iter().all(|node| node.info("cluster_state") == "ok");
        let has_keys = |slot: &u16| self.inventory.of(*slot).keys > 0 && is_closed(*slot);
        let mut candidates = Vec::from_iter(slots.iter().copied().filter(has_keys));
        // Redis imports in the other direction. Valkey exports to the port for replicas, which may be a second one.
        let has_route_of_migrate = !self.is_atomic || (from.dialect == Some(Servers::Valkey) && !to.has_two_ports());
        let checked = Checked {
            links: [from.peer.link, to.peer.link],
            is_probed: has_route_of_migrate && is_serving && !candidates.is_empty(),
        };
        if self
            .checked
            .iter()
            .any(|known| known.links == checked.links && known.is_probed >= checked.is_probed)
        {
            return;
        }
        self.check_receiver(survey, from, to);
        self.compare_functions(from, to);
        self.compare_encodings(from, to);
        let largest = self.inventory.largest(slots);
        if largest > BYTES_PER_MIGRATE {
            let query = Pipeline::of(&["CONFIG", "GET", "proto-max-bulk-len"]);
            let query = query.and(&["CONFIG", "GET", "client-output-buffer-limit"]);
            let has_replicas = has_replicas(survey, to);
            self.tasks
                .push_back(Task::new(&to.peer, query, Kind::Limits { largest, has_replicas }));
        }
        if checked.is_probed {
            candidates.sort_by_key(|slot| self.inventory.of(*slot).largest);
            candidates.truncate(PROBED_SLOTS);
            // Any of the source's keys serves as a probe.
            if candidates
                .iter()
                .all(|slot| self.inventory.of(*slot).largest > BYTES_PER_MIGRATE)
            {
                candidates = from.slots.iter().copied().filter(|slot| is_closed(*slot)).collect();
            }
            self.probe_route(from, to, &candidates);
        }
        self.checked.push(checked);
    }

    /// Fails if a receiver's largest key may exceed its limits, unless that is allowed. Only compression decides whether it does.
    pub(super) fn limits_read(
        &mut self,
        to: &Address,
        largest: u64,
        has_replicas: bool,
        replies: &[Value],
    ) -> Result<(), Obstacle> {
        let setting = |index: usize| Some(text(replies.get(index)?.items().last()?));
        let is_exceeded = |limit: Option<&str>| {
            let limit = limit.and_then(|limit| limit.parse::<u64>().ok());
            limit.is_some_and(|limit| (1..largest).contains(&limit))
        };
        let key = format!("a key of about {} MB", largest.div_ceil(1_000_000));
        if !self.is_atomic && is_exceeded(setting(0).as_deref()) {
            let remedy = "raise its proto-max-bulk-len and client-query-buffer-limit";
            self.take_risk(Risk::LargeKeys, to, &format!("may refuse {key}"), remedy)?;
        }
        let classes = setting(1).unwrap_or_default();
        let hard_limit = classes
            .split(' ')
            .skip_while(|word| !matches!(*word, "slave" | "replica"))
            .nth(1);
        if has_replicas && is_exceeded(hard_limit) {
            let harm = format!("may disconnect its replicas for {key}");
            self.take_risk(Risk::LargeKeys, to, &harm, "raise their client-output-buffer-limit")?;
        }
        Ok(())
    }

    /// Queues the checks of a receiver's shard. `PING` fails on a node that cannot save, which an atomic import would
    /// crash (redis/redis#16303). A node without the sender's database would put that database's keys into another.
    pub(super) fn check_receiver(&mut self, survey: &Survey, from: &Status, to: &Status) {
        let last = from.databases().last().map_or(0, |(database, _)| *database);
        let ping = Pipeline::in_database(last).and(&["PING"]);
        self.tasks.push_back(Task::new(&to.peer, ping, Kind::Command));
        for replica in survey.replicas_of(to.id()).filter(|_| last > 0) {
            let select = Pipeline::in_database(last).and(&["CLUSTER", "MYID"]);
            self.tasks.push_back(Task::new(&replica.peer, select, Kind::Command));
        }
        self.compare_formats(survey, from, to);
    }
}

fn has_replicas(survey: &Survey, primary: &Status) -> bool {
    survey.replicas_of(primary.id()).next().is_some()
}

/// Fails if a receiver would refuse all writes for its lack of replicas.
fn require_replicas(to: &Status) -> Result<(), Obstacle> {
    if to.info("min_slaves_good_slaves") != "0" {
        return Ok(());
    }
    let reason = "NOREPLICAS: it has min-replicas-to-write, and no good replica";
    Err(Obstacle::new(to.address(), Cause::Refused(reason.into())))
}
