//! Atomic slot migration, which the servers carry out themselves.
//!
//! A Redis receiver ignores the errors of the commands that it imports, and then takes the slots without those keys. So
//! each known cause of such errors is ruled out first.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::connections::{Peer, Pipeline};
use super::obstacle::{Obstacle, Wait, require_success, text};
use super::planner::Planner;
use super::size::Estimate;
use super::status::{Migration, Status};
use super::survey::Survey;
use super::task::{Kind, Task};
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
    /// The run ID of a Redis receiver, and its count of errors before the migration.
    receiver: Option<(String, u64)>,
    failures: u32,
    /// The reason for which it had failed before it was cancelled.
    error: Option<String>,
}

#[derive(Clone)]
pub(super) enum Preparation {
    Commands,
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

    /// Fails if the last migration has left its slots among those that are still to move.
    pub(super) fn check_last_migration(&mut self, from: &Status, to: &Status, slots: &[u16]) -> Result<(), Obstacle> {
        match core::mem::take(&mut self.attempts.slots).first() {
            Some(slot) if slots.contains(slot) => return Err(self.migration_failed(from, to)),
            Some(_) => self.attempts = Attempts::default(),
            None => {}
        }
        Ok(())
    }

    /// Starts to migrate the first batch of `slots`.
    pub(super) fn migrate_atomically(&mut self, dialect: Servers, from: &Status, to: &Status, slots: &[u16]) {
        let slots = &slots[..slots.len().min(MAX_SLOTS)];
        self.tasks.extend(Estimate::start(from, to, slots));
        let mut queue = |node: &Status, words: Vec<&str>, step| {
            self.tasks
                .push_back(Task::new(&node.peer, Pipeline::of(&words), Kind::Atomic(step)));
        };
        let runner = match dialect {
            Servers::Redis => {
                let query = ["COMMAND", "INFO"].into_iter().chain(IMPORTED_COMMANDS.split(' '));
                queue(to, query.collect(), Preparation::Commands);
                self.attempts.receiver = Some((to.info("run_id").into(), to.number(IMPORT_ERRORS)));
                to
            }
            Servers::Valkey => from,
        };
        let words = dialect.migration_command(slots, to.id());
        queue(
            runner,
            words.iter().map(String::as_str).collect(),
            Preparation::Start(slots.into()),
        );
    }

    pub(super) fn prepared(&mut self, peer: &Peer, step: Preparation, replies: &[Value]) -> Result<(), Obstacle> {
        match (step, replies) {
            (Preparation::Commands, [list]) if list.is_error() || list.items().iter().any(Value::is_null) => {
                self.fall_back(&format!(
                    "{} has renamed a write command, or refuses COMMAND INFO",
                    peer.address
                ));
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
            let errors_before = match &self.attempts.receiver {
                Some((run_id, errors)) if run_id == node.info("run_id") => Some(*errors),
                // An earlier run has started it, so any error may be its own.
                _ => node.running_migration().filter(is_import).map(|_| 0),
            };
            if errors_before.is_some_and(|errors| node.number(IMPORT_ERRORS) > errors) {
                self.cancel_migration(node);
                let reason = "it has refused imported commands; if the import has finished, their keys are lost".into();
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

fn is_import(migration: &&Migration) -> bool {
    migration.operation == "import"
}

/// Describes a node that may have dropped keys in any of its imports.
pub(super) fn import_errors(node: &Status) -> Option<String> {
    node.migrations.as_ref()?.iter().find(is_import)?;
    (node.number(IMPORT_ERRORS) > 0)
        .then(|| format!("{node}: has refused imported or replicated commands; see its log, then run CONFIG RESETSTAT"))
}

/// Atomic migration needs the support of modules, and Valkey's logs in with `primaryauth`.
fn rules_out_atomic(error: &str) -> bool {
    let lower = error.to_ascii_lowercase();
    ["auth", "wrongpass", "noperm", "does not support"]
        .iter()
        .any(|part| lower.contains(part))
}
