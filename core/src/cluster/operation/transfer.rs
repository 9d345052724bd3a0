//! Hands one batch of slots from a primary to another, atomically or key by key.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::config::BrokenRule;
use super::connections::Pipeline;
use super::obstacle::{Obstacle, Wait};
use super::output::ranges;
use super::planner::Planner;
use super::status::Status;
use super::survey::Survey;
use super::task::{Kind, Task};
use crate::cluster::OpenWay;
use crate::cluster::planning::{PlanningError, Servers};

/// The limits of a batch that moves key by key. Commands with several keys may fail while their slot is open.
pub(super) const MAX_OPEN_SLOTS: usize = 64;
const MAX_OPEN_KEYS: u64 = 10_000;

/// The limit of an atomic batch. Each costs the source a fork, and progress shows only between them.
const MAX_ATOMIC_SLOTS: usize = 2_048;
const MAX_ATOMIC_FAILURES: u32 = 5;

/// A batch whose source has no keys left, and accepts no new ones.
#[derive(Clone)]
pub(super) struct Drained {
    slots: Vec<u16>,
    /// The link and the config epoch of the source and the target. A restart or a failover changes one.
    sides: [(u64, Option<u64>); 2],
}

#[derive(Clone, Default)]
pub(super) struct Attempts {
    /// The first slot of the last atomic migration.
    slot: Option<u16>,
    failures: u32,
    /// The reason for which it had failed before it was cancelled.
    error: Option<String>,
}

impl Attempts {
    /// Call this if the last migration may not have started.
    pub(super) fn forget(&mut self) {
        self.slot = None;
    }
}

fn identity(node: &Status) -> (u64, Option<u64>) {
    (node.peer.link, node.me.config_epoch)
}

impl Planner {
    /// Starts to move the first batch of `slots`.
    pub(super) fn transfer(
        &mut self,
        survey: &Survey,
        from: &Status,
        to: &Status,
        slots: &[u16],
    ) -> Result<(), Obstacle> {
        self.step = format!("moving slots from {from} to {to}");
        let is_capable = |node: &Status| node.dialect == from.dialect && node.migrations.is_some();
        let Some(dialect) = from
            .dialect
            .filter(|_| self.config.atomic && survey.nodes.iter().all(is_capable))
        else {
            self.open_and_drain(from, to, slots);
            return Ok(());
        };
        let runner = if dialect == Servers::Redis { to } else { from };
        match self.attempts.slot.take() {
            Some(slot) if slots.contains(&slot) => return Err(self.migration_failed(runner)),
            Some(_) => self.attempts = Attempts::default(),
            None => {}
        }
        self.attempts.slot = slots.first().copied();
        let bounds = ranges(&slots[..slots.len().min(MAX_ATOMIC_SLOTS)])
            .into_iter()
            .flat_map(<[u16; 2]>::from);
        let bounds = Vec::from_iter(bounds.map(|slot| slot.to_string()));
        let bounds = Vec::from_iter(bounds.iter().map(String::as_str));
        let words = match dialect {
            Servers::Redis => [&["CLUSTER", "MIGRATION", "IMPORT"], &bounds[..]].concat(),
            Servers::Valkey => [
                &["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"],
                &bounds[..],
                &["NODE", to.id()],
            ]
            .concat(),
        };
        self.copy_functions(from, to);
        self.tasks
            .push_back(Task::new(&runner.peer, Pipeline::of(&words), Kind::StartMigration));
        Ok(())
    }

    fn migration_failed(&mut self, runner: &Status) -> Obstacle {
        let latest = runner
            .migrations
            .iter()
            .flatten()
            .next()
            .map(|migration| migration.error.clone());
        let reason = self
            .attempts
            .error
            .take()
            .or(latest)
            .filter(|reason| !reason.is_empty());
        let reason = reason.unwrap_or_else(|| "the node gives no reason".into());
        self.attempts.failures += 1;
        let may_retry = self.falls_back(&reason) || self.attempts.failures < MAX_ATOMIC_FAILURES;
        let obstacle = Obstacle::new(runner.address(), PlanningError::MigrationFailed(reason).into());
        if may_retry {
            obstacle
        } else {
            obstacle.waiting(Wait::Never)
        }
    }

    /// Returns whether an error rules out only atomic migration, and turns that off if so. It needs modules' support,
    /// and Valkey's logs in with `primaryauth`.
    pub(super) fn falls_back(&mut self, error: &str) -> bool {
        let lower = error.to_ascii_lowercase();
        if ["auth", "wrongpass", "noperm", "does not support"]
            .iter()
            .any(|part| lower.contains(part))
        {
            self.note_problem(format!(
                "atomic slot migration is unusable, so keys move one by one: {error}"
            ));
            self.config.atomic = false;
        }
        !self.config.atomic
    }

    /// Cancels the imports that Redis would retry for ever, also after this operation has ended.
    pub(super) fn cancel_failed_imports(&mut self, survey: &Survey) {
        for node in survey.primaries() {
            if let Some(migration) = node.running_migration().filter(|migration| migration.state == "failed") {
                self.attempts.error = Some(migration.error.clone());
                self.command(node, &["CLUSTER", "MIGRATION", "CANCEL", "ID", &migration.id]);
            }
        }
    }

    /// Opens the first batch of `slots`, and moves its keys. The claim follows after the next survey.
    pub(super) fn open_and_drain(&mut self, from: &Status, to: &Status, slots: &[u16]) {
        let fitting = MAX_OPEN_KEYS * from.slots.len() as u64 / from.keys().max(1);
        let slots = &slots[..slots.len().min(fitting.clamp(1, MAX_OPEN_SLOTS as u64) as usize)];
        self.opened.extend(slots);
        self.copy_functions(from, to);
        self.set_slots(to, slots, &["IMPORTING", from.id()], Kind::Command);
        if self.config.breaks(BrokenRule::TrustCounts) && from.keys() == 0 {
            return self.claim(from, to, slots);
        }
        self.set_slots(from, slots, &["MIGRATING", to.id()], Kind::Command);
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
    pub(super) fn claim_if_unchanged(&mut self, survey: &Survey, Drained { slots, sides }: Drained) -> bool {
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
        self.migrate_failures = 0;
        self.set_slots(to, slots, &["NODE", to.id()], Kind::Claim);
        self.set_slots(from, slots, &["NODE", to.id()], Kind::Release);
    }
}
