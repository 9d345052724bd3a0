//! Atomic slot migration, which the servers carry out themselves.
//!
//! It assumes this of Redis 8.4 and later (`cluster_asm.c`):
//! - The receiver applies the import as it does a primary's stream, so it ignores errors and `maxmemory`, and then takes
//!   the slots (`asmSyncBufferStreamToDb`, `asmImportTakeover`). Each known cause of errors is therefore ruled out first.
//! - Keys arrive as `RESTORE` or as ordinary writes (`slotSnapshotSaveKeyValuePair`).
//! - The source's function libraries replace the receiver's (`slotSnapshotSaveRio`).
//! - A failed import is retried every second for ever, and its handshake has no timeout (`asmCron`, `asmSyncWithSource`).
//! - An import does not start while its receiver is paused (`asmStartImportTask`).
//! - The source deletes the keys after the handover, in the background (`asmNotifyConfigUpdated`).
//!
//! It assumes this of Valkey 9 (`cluster_migrateslots.c`):
//! - The source connects and logs in as a replica would (`connectSlotExportJob`, `slotMigrationJobSendAuth`).
//! - The keys of all databases arrive as ordinary writes, and no functions do (`childSnapshotForSyncSlot`).
//! - A refused command or a lack of memory fails the import (`clusterHandleSlotMigrationErrorResponse`,
//!   `clusterHandleSlotMigrationClientOOM`). The receiver then deletes its keys, and nothing is retried
//!   (`finishSlotMigrationJob`).
//! - The waits for another child process and for a short backlog have no timeout (`proceedWithSlotMigration`). An idle
//!   job sends an acknowledgement every second (`clusterSlotMigrationCron`).
//! - Only the source can cancel (`clusterCommandCancelSlotMigrations`).
//!
//! `preflight/releases.rs` has the faults of each release.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::dialect::Servers;
use crate::cluster::Health;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, Wait, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::{Migration, Status};
use crate::cluster::operation::task::{Kind, Task};
use crate::cluster::planning::PlanningError;
use crate::resp::Value;

/// The number of failed migrations after which the slots move key by key.
const MAX_FAILURES: u32 = 5;

/// The commands in which Redis sends keys. They may have been renamed.
const IMPORTED_COMMANDS: &str =
    "RESTORE SET RPUSH SADD ZADD HMSET XADD XSETID XGROUP XCLAIM PEXPIREAT HPEXPIREAT DEL UNLINK";

/// The field of `INFO` that counts the errors of imported and replicated commands.
const IMPORT_ERRORS: &str = "unexpected_error_replies";

/// The fields of `INFO` that count a migration's bytes on Redis and on Valkey, and the keys that Redis deletes after it.
const WORK_COUNTERS: [&str; 3] = [
    "total_net_repl_input_bytes",
    "total_net_cluster_slot_import_bytes",
    "cluster_slot_migration_active_trim_current_job_trimmed",
];

/// More than the acknowledgements of an idle migration.
const IDLE_BYTES_PER_SECOND: u64 = 64;

#[derive(Clone, Default)]
pub(crate) struct Attempts {
    /// The sum of the work counters at the last progress, and its time.
    work: Option<(u64, u64)>,
    /// The slots of the last migration, if it has started.
    pub(crate) slots: Vec<u16>,
    /// The run ID of a Redis receiver, and its count of errors before the migration.
    receiver: Option<(String, u64)>,
    failures: u32,
    /// The reason for which it had failed before it was cancelled.
    error: Option<String>,
}

#[derive(Clone)]
pub(crate) enum Preparation {
    Commands,
    Start(Vec<u16>),
}

impl Planner {
    /// Gives up atomic migration if a Redis receiver or one of its replicas could drop imported keys.
    pub(crate) fn avoid_atomic_risks(&mut self, survey: &Survey, from: &Status, to: &Status) {
        if self.dialect(survey, from) != Some(Servers::Redis) {
            return;
        }
        for node in [to].into_iter().chain(survey.replicas_of(to.id())) {
            let risk = if node.is_primary() && !node.info("min_slaves_good_slaves").is_empty() {
                "has min-replicas-to-write"
            } else if node.release() < from.release() {
                "is older than the source"
            } else if from.modules().any(|module| node.modules().all(|other| other != module)) {
                "lacks a module of the source, in its version"
            } else {
                continue;
            };
            return self.fall_back(&format!("{node} {risk}"));
        }
    }

    /// Returns whether an atomic migration has imported or deleted keys since this last returned true.
    pub(crate) fn has_migration_advanced(&mut self, survey: &Survey) -> bool {
        let work = survey
            .primaries()
            .flat_map(|node| WORK_COUNTERS.map(|name| node.number(name)));
        let work = work.fold(0, u64::saturating_add);
        // In this state the bytes are clients' writes, which the receiver may never catch up with.
        let mut migrations = survey.primaries().filter_map(Status::running_migration);
        let is_behind = migrations.any(|migration| migration.state == "waiting-to-pause");
        let (before, since) = *self.attempts.work.get_or_insert((work, self.now));
        let has_advanced =
            !is_behind && work > before.saturating_add(IDLE_BYTES_PER_SECOND * (1 + (self.now - since) / 1_000));
        if has_advanced || work < before {
            self.attempts.work = Some((work, self.now));
        }
        has_advanced
    }

    /// Fails if the last migration has left its slots among those that are still to move.
    pub(crate) fn check_last_migration(&mut self, from: &Status, to: &Status, slots: &[u16]) -> Result<(), Obstacle> {
        match core::mem::take(&mut self.attempts.slots).first() {
            Some(slot) if slots.contains(slot) => return Err(self.migration_failed(from, to)),
            Some(_) => self.attempts = Attempts::default(),
            None => {}
        }
        Ok(())
    }

    /// Starts to migrate a batch.
    pub(crate) fn migrate_atomically(&mut self, dialect: Servers, from: &Status, to: &Status, slots: &[u16]) {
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

    pub(crate) fn prepared(&mut self, peer: &Peer, step: Preparation, replies: &[Value]) -> Result<(), Obstacle> {
        match (step, replies) {
            (Preparation::Commands, [list]) if list.is_error() || list.items().iter().any(Value::is_null) => {
                self.fall_back(&format!(
                    "{} has renamed a write command, or refuses COMMAND INFO",
                    peer.address
                ));
            }
            (Preparation::Start(_), [error]) if error.is_error() && rules_out_atomic(&text(error)) => {
                self.fall_back(&format!(
                    "{} refuses an atomic migration: {}",
                    peer.address,
                    text(error)
                ));
            }
            (Preparation::Start(slots), [reply]) if !reply.is_error() => self.attempts.slots = slots,
            _ => require_success(&peer.address, replies)?,
        }
        Ok(())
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
        if rules_out_atomic(&received) || rules_out_atomic(&sent) || self.attempts.failures >= MAX_FAILURES {
            self.fall_back(&format!("an atomic migration has failed: {reason}"));
            self.has_progressed = true;
        }
        Obstacle::new(to.address(), PlanningError::MigrationFailed(reason).into())
    }

    /// Cancels the imports that have failed or whose source is down, and one whose commands are refused.
    pub(crate) fn watch_imports(&mut self, survey: &Survey) -> Result<(), Obstacle> {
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
            if let Some(migration) = failed_import(survey, node) {
                self.attempts.error = Some(migration.error.clone());
                self.cancel_migration(node);
            }
        }
        Ok(())
    }

    /// Reports the failed imports that a real run would cancel. Returns whether there are any.
    pub(crate) fn note_failed_imports(&mut self, survey: &Survey) -> bool {
        let failed = Vec::from_iter(survey.primaries().filter(|node| failed_import(survey, node).is_some()));
        failed
            .iter()
            .for_each(|node| self.note_change(format!("cancel the failed atomic import of {node}")));
        !failed.is_empty()
    }

    /// Cancels the migration that was started on a node, if one is running. It may just have ended.
    pub(crate) fn cancel_migration(&mut self, node: &Status) {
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

/// Returns the import that Redis would retry, or wait for, for ever.
fn failed_import<'a>(survey: &Survey, node: &'a Status) -> Option<&'a Migration> {
    let migration = node.running_migration()?;
    let is_source_down = survey
        .absent_node(&migration.source)
        .is_some_and(|source| source.health != Health::Online);
    (migration.state == "failed" || is_source_down).then_some(migration)
}

fn is_import(migration: &&Migration) -> bool {
    migration.operation == "import"
}

/// Describes a node that may have dropped keys in any of its imports.
pub(crate) fn import_errors(node: &Status) -> Option<String> {
    node.migrations.as_ref()?.iter().find(is_import)?;
    (node.number(IMPORT_ERRORS) > 0)
        .then(|| format!("{node}: has refused imported or replicated commands; see its log, then run CONFIG RESETSTAT"))
}

/// Atomic migration needs the support of modules. Valkey's logs in with `primaryauth`, whose user must be able to write.
fn rules_out_atomic(error: &str) -> bool {
    let lower = error.to_ascii_lowercase();
    [
        "auth",
        "wrongpass",
        "noperm",
        "does not support",
        "failed to process command",
    ]
    .iter()
    .any(|part| lower.contains(part))
}
