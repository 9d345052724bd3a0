//! Hands one batch of slots from a primary to another, atomically or key by key.

use alloc::format;
use alloc::vec::Vec;

use crate::cluster::OpenWay;
use crate::cluster::operation::config::BrokenRule;
use crate::cluster::operation::obstacle::Obstacle;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::Move;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::Kind;

/// The limits of a batch that moves key by key. Commands with several keys may fail while their slot is open.
pub(crate) const MAX_OPEN_SLOTS: usize = 64;
const MAX_OPEN_KEYS: u64 = 10_000;
/// The limit of an atomic batch. Each costs the source a fork, and progress shows only between them.
const MAX_ATOMIC_SLOTS: usize = 2_048;

/// A batch whose source has no keys left, and accepts no new ones.
#[derive(Clone)]
pub(crate) struct Drained {
    slots: Vec<u16>,
    /// The link and the config epoch of the source and the target. A restart or a failover changes one.
    sides: [(u64, Option<u64>); 2],
}

fn identity(node: &Status) -> (u64, Option<u64>) {
    (node.peer.link, node.me.config_epoch)
}

/// Returns the slots whose keys move next.
pub(crate) fn first_batch<'a>(from: &Status, slots: &'a [u16]) -> &'a [u16] {
    let fitting = MAX_OPEN_KEYS * from.slots.len() as u64 / from.keys().max(1);
    &slots[..slots.len().min(fitting.clamp(1, MAX_OPEN_SLOTS as u64) as usize)]
}

impl Planner {
    /// Starts to move the first batch of `slots`.
    pub(crate) fn transfer(&mut self, survey: &Survey, Move { from, to, slots }: &Move<'_>) -> Result<(), Obstacle> {
        self.step = format!("moving slots from {from} to {to}");
        self.check_last_migration(from, to, slots)?;
        if !self.clear_marks(survey, from, to)? {
            return Ok(());
        }
        self.prepare_receiver(survey, from, to)?;
        let slots = self.fitting_slots(to, slots);
        let dialect = self.dialect(survey, from);
        let batch = match dialect {
            Some(_) => &slots[..slots.len().min(MAX_ATOMIC_SLOTS)],
            None => first_batch(from, slots),
        };
        self.count_departures(survey, from, to, batch);
        match dialect {
            Some(dialect) => self.migrate_atomically(dialect, from, to, batch),
            None if self.config.breaks(BrokenRule::TrustCounts) && from.keys() == 0 => {
                self.set_slots(to, batch, &["IMPORTING", from.id()], Kind::Command);
                self.claim(from, to, batch);
            }
            None => {
                self.open(from, to, batch);
                self.drain_batch(from, to, batch);
            }
        }
        Ok(())
    }

    /// Queues the tasks that precede each batch of keys. During a long move, a deployment may load a function or
    /// replace a replica.
    pub(crate) fn prepare_receiver(&mut self, survey: &Survey, from: &Status, to: &Status) -> Result<(), Obstacle> {
        self.watch_source(from)?;
        self.watch_evictions(to);
        self.check_receiver(survey, from, to);
        self.copy_functions(from, to);
        Ok(())
    }

    /// Opens slots on both sides, unless they are open there.
    pub(crate) fn open(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        slots.iter().for_each(|slot| _ = self.opened.insert(*slot));
        for (node, way, word, other) in [
            (to, OpenWay::Importing, "IMPORTING", from),
            (from, OpenWay::Migrating, "MIGRATING", to),
        ] {
            let is_closed = |slot: &u16| node.open_to(*slot, way) != Some(other.id());
            let closed = Vec::from_iter(slots.iter().copied().filter(is_closed));
            self.set_slots(node, &closed, &[word, other.id()], Kind::Command);
        }
    }

    /// Moves the keys of open slots. The claim follows after the next survey.
    pub(crate) fn drain_batch(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        self.drain(from, to, slots);
        if self.config.breaks(BrokenRule::SkipOwnerCheck) {
            return self.set_slots(to, slots, &["NODE", to.id()], Kind::Command);
        }
        let (slots, sides) = (slots.into(), [from, to].map(identity));
        self.drained = Some(Drained { slots, sides });
    }

    /// Gives drained slots to their target, if both sides are as they were. Returns whether it does.
    ///
    /// The claim makes the source's shard delete the slots' keys. A replica that has replaced the source, or a
    /// restarted source, may have some.
    pub(crate) fn claim_if_unchanged(&mut self, survey: &Survey, Drained { slots, sides }: Drained) -> bool {
        let [Some(from), Some(to)] = sides.map(|side| survey.primaries().find(|node| identity(node) == side)) else {
            return false;
        };
        let is_unchanged = slots.iter().all(|&slot| {
            from.slots.binary_search(&slot).is_ok()
                && from.open_to(slot, OpenWay::Migrating) == Some(to.id())
                && to.open_to(slot, OpenWay::Importing).is_some()
        });
        // Without slots the source becomes a replica, and drops any stray keys. A repair collects them first.
        if !is_unchanged || (slots.len() == from.slots.len() && from.keys() > 0) {
            return false;
        }
        self.claim(from, to, &slots);
        true
    }

    /// The target comes first, or the two would redirect clients to each other (redis#7116). It tells all other nodes.
    fn claim(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        self.take_slots(to, slots);
        self.set_slots(from, slots, &["NODE", to.id()], Kind::Release);
    }
}
