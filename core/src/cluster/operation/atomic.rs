//! Atomic slot migration, which the servers carry out themselves.
//!
//! A Redis receiver ignores the errors of the commands that it imports, and then takes the slots without those keys. So
//! each known cause of such errors is ruled out first.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Cause;
use super::census::numbers;
use super::connections::{Peer, Pipeline};
use super::obstacle::{Obstacle, Wait, require_success, text};
use super::output::{describe, ranges};
use super::planner::Planner;
use super::status::Status;
use super::survey::Survey;
use super::task::{Kind, Task};
use crate::cluster::Address;
use crate::cluster::planning::{PlanningError, Servers};
use crate::resp::Value;

/// The limit of a batch. Each costs the source a fork, and progress shows only between them.
const MAX_SLOTS: usize = 2_048;
const MAX_FAILURES: u32 = 5;

/// The commands in which Redis sends keys. They may have been renamed.
const IMPORTED_COMMANDS: &str =
    "RESTORE SET RPUSH SADD ZADD HMSET XADD XSETID XGROUP XCLAIM PEXPIREAT HPEXPIREAT DEL UNLINK";

/// The field of `INFO` that counts the errors of imported and replicated commands.
const IMPORT_ERRORS: &str = "unexpected_error_replies";

#[derive(Clone, Default)]
pub(super) struct Attempts {
    /// The slots of the last migration, if it has started.
    pub(super) slots: Vec<u16>,
    /// The link of a Redis receiver, and its count of errors before the migration.
    receiver: Option<(u64, u64)>,
    failures: u32,
    /// The reason for which it had failed before it was cancelled.
    error: Option<String>,
}

#[derive(Clone)]
pub(super) enum Preparation {
    Commands,
    /// Redis ignores `maxmemory` in an import.
    Size {
        receiver: Address,
        max_keys: u64,
    },
    Start(Vec<u16>),
}

impl Planner {
    /// Returns the kind of atomic migration to use between two primaries, if any.
    pub(super) fn dialect(&mut self, survey: &Survey, from: &Status, to: &Status) -> Option<Servers> {
        let is_capable = |node: &Status| node.dialect == from.dialect && node.migrations.is_some();
        let dialect = from
            .dialect
            .filter(|_| self.config.atomic && survey.nodes.iter().all(is_capable))?;
        let risk = match dialect {
            Servers::Valkey => return Some(dialect),
            _ if !to.info("min_slaves_good_slaves").is_empty() => "has min-replicas-to-write",
            _ if to.release() < from.release() => "is older than the source",
            _ if from.modules().any(|module| to.modules().all(|other| other != module)) => {
                "lacks a module of the source, in its version"
            }
            Servers::Redis => return Some(dialect),
        };
        self.fall_back(&format!("{to} {risk}"));
        None
    }

    /// Starts to migrate the first batch of `slots`.
    pub(super) fn migrate_atomically(
        &mut self,
        dialect: Servers,
        from: &Status,
        to: &Status,
        slots: &[u16],
    ) -> Result<(), Obstacle> {
        match core::mem::take(&mut self.attempts.slots).first() {
            Some(slot) if slots.contains(slot) => return Err(self.migration_failed(from, to)),
            Some(_) => self.attempts = Attempts::default(),
            None => {}
        }
        let slots = &slots[..slots.len().min(MAX_SLOTS)];
        self.prepare_receiver(from, to);
        let mut queue = |node: &Status, pipeline, step| {
            self.tasks
                .push_back(Task::new(&node.peer, pipeline, Kind::Atomic(step)));
        };
        if let Some(free) = to.free_memory() {
            let (receiver, max_keys) = (to.address().clone(), free / from.key_size());
            queue(
                from,
                Pipeline::default().for_slots("COUNTKEYSINSLOT", slots, &[]),
                Preparation::Size { receiver, max_keys },
            );
        }
        let bounds = ranges(slots).into_iter().flat_map(<[u16; 2]>::from);
        let bounds = Vec::from_iter(bounds.map(|slot| slot.to_string()));
        let bounds = Vec::from_iter(bounds.iter().map(String::as_str));
        let (runner, words) = match dialect {
            Servers::Redis => {
                let query = ["COMMAND", "INFO"].into_iter().chain(IMPORTED_COMMANDS.split(' '));
                queue(to, Pipeline::of(&Vec::from_iter(query)), Preparation::Commands);
                self.attempts.receiver = Some((to.peer.link, to.number(IMPORT_ERRORS)));
                (to, [&["CLUSTER", "MIGRATION", "IMPORT"], &bounds[..]].concat())
            }
            Servers::Valkey => (
                from,
                [
                    &["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"],
                    &bounds[..],
                    &["NODE", to.id()],
                ]
                .concat(),
            ),
        };
        queue(runner, Pipeline::of(&words), Preparation::Start(slots.into()));
        Ok(())
    }

    pub(super) fn prepared(&mut self, peer: &Peer, step: Preparation, replies: &[Value]) -> Result<(), Obstacle> {
        match (step, replies) {
            (Preparation::Commands, [list]) if list.is_error() || list.items().iter().any(Value::is_null) => {
                self.fall_back(&format!(
                    "{} has renamed a write command, or refuses COMMAND INFO",
                    peer.address
                ));
            }
            (Preparation::Size { receiver, max_keys }, _)
                if numbers(replies).fold(0, u64::saturating_add) > max_keys =>
            {
                let reason =
                    format!("OOM: its maxmemory leaves room for about {max_keys} keys, and the next slots have more");
                return Err(Obstacle::new(&receiver, Cause::Refused(reason)).waiting(Wait::Never));
            }
            (Preparation::Start(_), [error]) if error.is_error() && rules_out_atomic(&text(error)) => {
                self.fall_back(&text(error));
            }
            (Preparation::Start(slots), [reply]) if !reply.is_error() => self.attempts.slots = slots,
            _ => require_success(&peer.address, replies)?,
        }
        Ok(())
    }

    fn fall_back(&mut self, reason: &str) {
        self.note_problem(format!("atomic slot migration is not used, because of this: {reason}"));
        self.config.atomic = false;
        self.tasks.clear();
    }

    fn migration_failed(&mut self, from: &Status, to: &Status) -> Obstacle {
        let latest = |node: &Status| Some(node.migrations.as_ref()?.first()?.error.clone());
        let reasons = [self.attempts.error.take().or_else(|| latest(to)), latest(from)];
        let [received, sent] = reasons.map(|reason| {
            reason
                .filter(|text| !text.is_empty())
                .unwrap_or_else(|| "no error".into())
        });
        let reason = format!("{received} (its source {from} reports: {sent})");
        self.attempts.failures += 1;
        if rules_out_atomic(&received) || rules_out_atomic(&sent) {
            self.fall_back(&reason);
        }
        let obstacle = Obstacle::new(to.address(), PlanningError::MigrationFailed(reason).into());
        match self.config.atomic && self.attempts.failures >= MAX_FAILURES {
            true => obstacle.waiting(Wait::Never),
            false => obstacle,
        }
    }

    /// Cancels the imports that have failed, which Redis would retry for ever, and one whose commands are refused.
    pub(super) fn watch_imports(&mut self, survey: &Survey) -> Result<(), Obstacle> {
        for node in survey.primaries() {
            if self
                .attempts
                .receiver
                .is_some_and(|(link, errors)| link == node.peer.link && node.number(IMPORT_ERRORS) > errors)
            {
                self.cancel_migration(node);
                let slots = describe(&self.attempts.slots);
                let reason =
                    format!("it has refused imported commands, see its log; if it now owns {slots}, keys are lost");
                return Err(
                    Obstacle::new(node.address(), PlanningError::MigrationFailed(reason).into()).waiting(Wait::Never),
                );
            }
            if let Some(migration) = node.running_migration().filter(|migration| migration.state == "failed") {
                self.attempts.error = Some(migration.error.clone());
                self.cancel_migration(node);
            }
        }
        Ok(())
    }

    /// Cancels the migration that was started on a node, if one is running. It may just have ended.
    pub(super) fn cancel_migration(&mut self, node: &Status) {
        let words = match node
            .running_migration()
            .map(|migration| (&*migration.operation, &*migration.id))
        {
            Some(("import", id)) => &["CLUSTER", "MIGRATION", "CANCEL", "ID", id][..],
            Some(("EXPORT", _)) => &["CLUSTER", "CANCELSLOTMIGRATIONS"],
            _ => return,
        };
        self.command(node, words);
    }
}

/// Atomic migration needs the support of modules, and Valkey's logs in with `primaryauth`.
fn rules_out_atomic(error: &str) -> bool {
    let lower = error.to_ascii_lowercase();
    ["auth", "wrongpass", "noperm", "does not support"]
        .iter()
        .any(|part| lower.contains(part))
}
