//! The commands with which a guest administers a server: saving, `SHUTDOWN`, `DEBUG SLEEP`, `REPLICAOF` and `FAILOVER`.

use alloc::string::String;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Value};

use super::errors::SYNTAX;
use super::stats::Stats;
use crate::base::time::{MAX_DELAY, SECOND, Time};
use crate::redis::gate::writes;
use crate::redis::keyspace::{CommandResult, float, int, is};
use crate::redis::server::acl::Users;
use crate::redis::server::conditions::{BUSY, Condition, Conditions, LOADING, rejection};
use crate::redis::server::config::memory::Memory;
use crate::redis::server::config::options::Options;
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::server::{DiskWrite, Process, Redis};
use crate::redis::{ok, text};

/// The state of a running server that only guests and actions read or change.
#[derive(Clone, Debug, Default)]
pub(crate) struct Admin {
    pub(crate) options: Options,
    pub(crate) stats: Stats,
    pub(crate) users: Users,
    pub(crate) conditions: Conditions,
    pub(crate) memory: Memory,
    pub(super) started_at: Time,
    /// The end of a guest's `CLIENT PAUSE`, and whether its mode is `ALL`.
    pub(crate) paused_until: Time,
    pub(crate) pauses_reads: bool,
    /// When the last save became durable, and the number of saves.
    pub(super) last_save: Time,
    pub(super) saves: u64,
    /// The number of guests' writes since the last save began.
    pub(crate) unsaved_writes: u64,
    /// Whether a `BGSAVE` has not reached the disk yet.
    pub(super) is_saving: bool,
    /// The date up to which expired keys have been published.
    pub(crate) expiry_notified_ms: Option<i64>,
    shutdown: Option<Shutdown>,
}

/// A `SHUTDOWN` that waits for the replicas to catch up.
#[derive(Clone, Copy, Debug)]
struct Shutdown {
    saves: bool,
    offset: u64,
    deadline: Time,
}

/// A server's request to its host.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Interruption {
    /// The process has exited.
    Exit,
    /// The process handles no input for this long, and only then sends its output.
    Sleep(Time),
}

impl Admin {
    pub(crate) fn new(now: Time) -> Self {
        Self {
            started_at: now,
            last_save: now,
            ..Self::default()
        }
    }

    pub(crate) fn holds_writes(&self, now: Time) -> bool {
        now < self.paused_until || self.shutdown.is_some()
    }

    pub(crate) fn holds_reads(&self, now: Time) -> bool {
        now < self.paused_until && self.pauses_reads
    }
}

impl Process {
    pub(crate) fn unpause(&mut self) {
        self.paused_until = 0;
        self.admin.paused_until = 0;
    }
}

impl Redis {
    #[cfg(feature = "all-kinds")]
    pub(crate) fn take_interruption(&mut self) -> Option<Interruption> {
        self.interruption.take()
    }

    /// Returns whether a guest's `CLIENT PAUSE` or `SHUTDOWN` holds back a command.
    pub(crate) fn holds(&self, argv: &[Bytes], now: Time) -> bool {
        let propagates = |info: &CommandInfo| matches!(info.name, "spublish" | "pfcount");
        self.process.as_ref().is_some_and(|process| {
            process.admin.holds_reads(now)
                || process.admin.holds_writes(now) && (writes(argv) || CommandInfo::find(argv).is_some_and(propagates))
        })
    }

    /// Exits if a `SHUTDOWN` has no more reason to wait (`isReadyToShutdown`).
    pub(crate) fn continue_shutdown(&mut self, now: Time) {
        let Some(Process { admin, server, .. }) = &self.process else {
            return;
        };
        let Some(shutdown) = admin.shutdown else {
            return;
        };
        let is_lagging = || server.count_acknowledged(shutdown.offset) < server.replicas().count() as u64;
        if now < shutdown.deadline && server.is_primary() && is_lagging() {
            return;
        }
        if shutdown.saves {
            self.save_now(now);
        }
        self.interruption = Some(Interruption::Exit);
    }

    fn save_now(&mut self, now: Time) {
        let Some(process) = &mut self.process else {
            return;
        };
        let stored = process.server.stored();
        self.saved = Some((self.data.clone(), stored));
        // An earlier save that is still in flight must not bring older data back.
        for writing in &mut self.writing {
            if let DiskWrite::Saved(..) = writing {
                *writing = DiskWrite::Saved(self.data.clone(), stored);
            }
        }
        process.admin.unsaved_writes = 0;
        self.record_save(now);
    }

    /// Call this when a save has become durable.
    pub(crate) fn record_save(&mut self, now: Time) {
        if let Some(Process { admin, .. }) = &mut self.process {
            admin.last_save = now;
            admin.saves += 1;
            admin.is_saving &= self
                .writing
                .iter()
                .any(|writing| matches!(writing, DiskWrite::Saved(..)));
        }
    }

    /// Returns how long the commands of the present input have slept.
    pub(super) fn sleep_time(&self) -> Time {
        match self.interruption {
            Some(Interruption::Sleep(span)) => span,
            _ => 0,
        }
    }

    /// Returns the interval between saves, or 0 if there are none.
    pub(crate) fn save_interval(&self) -> Time {
        let changed = self.process.as_ref().and_then(|it| it.admin.options.save_every);
        changed.unwrap_or(self.settings.save_every)
    }
}

impl CommandContext<'_, '_> {
    /// Refuses a command that is not allowed in a transaction, before `AUTH`, to the user, or while a snapshot is
    /// loading.
    pub(crate) fn check_state(&self, info: &CommandInfo, argv: &[Bytes]) -> Result<(), String> {
        let runs_while_loading = |info: &CommandInfo| info.is(CommandFlag::Loading);
        let queued = if info.name == "exec" {
            self.session.queued.as_ref()
        } else {
            None
        };
        let mut queued = queued
            .into_iter()
            .flat_map(|(queued, _)| queued)
            .filter_map(|argv| CommandInfo::find(argv));
        let refusal = if !info.is(CommandFlag::NoAuth) && !self.is_authenticated() {
            "NOAUTH Authentication required."
        } else if self.session.queued.is_some() && info.is(CommandFlag::NoMulti) {
            "ERR Command not allowed inside a transaction"
        } else if let (None, Err(denial)) = (self.session.blocked, self.check_permissions(argv)) {
            return Err(rejection(info.name, &denial.reply()));
        } else if self.redis.running()?.load_ends.is_some()
            && !(runs_while_loading(info) && queued.all(runs_while_loading))
        {
            LOADING
        } else {
            return Ok(());
        };
        Err(rejection(info.name, refusal))
    }

    /// Executes `SAVE` or `BGSAVE`.
    pub(super) fn save(&mut self, name: &str, args: &[&[u8]]) -> CommandResult {
        if args.len() > 1 || args.iter().any(|option| !is(option, "schedule")) {
            return Err(SYNTAX.into());
        }
        let process = self.redis.running_mut()?;
        if process.admin.is_saving {
            return Err("ERR Background save already in progress".into());
        }
        if name == "save" {
            self.redis.save_now(self.now);
            return Ok(ok());
        }
        process.admin.is_saving = true;
        process.admin.unsaved_writes = 0;
        let stored = process.server.stored();
        self.redis
            .writing
            .push_back(DiskWrite::Saved(self.redis.data.clone(), stored));
        self.effects.writes += 1;
        Ok(Value::SimpleString("Background saving started".into()))
    }

    /// Executes `SHUTDOWN`. It has no reply unless it fails.
    pub(crate) fn shutdown(&mut self, args: &[Bytes]) -> Result<Option<Value>, String> {
        let has = |option: &str| args.iter().any(|arg| is(arg, option));
        // `FORCE` ignores errors of the disk, which a simulated one does not have.
        let is_known = |arg: &Bytes| ["nosave", "save", "now", "force", "abort"].iter().any(|it| is(arg, it));
        let is_abort = !args.is_empty() && args.iter().all(|arg| is(arg, "abort"));
        if !args.iter().all(is_known) || (has("save") && has("nosave")) || has("abort") != is_abort {
            return Err(SYNTAX.into());
        }
        let is_new = !is_abort && self.session.blocked.is_none();
        if is_new && !has("nosave") && self.redis.running()?.is(Condition::Busy, self.now) {
            return Err(BUSY.into());
        }
        let saves = has("save") || (!has("nosave") && self.redis.save_interval() > 0);
        let clock = self.redis.clock_ms(self.now);
        let Process { admin, server, .. } = self.redis.running_mut()?;
        if is_abort {
            admin.shutdown.take().ok_or("ERR No shutdown in progress.")?;
            return Ok(Some(ok()));
        }
        if self.session.blocked.is_some() {
            admin.shutdown.ok_or("ERR Errors trying to SHUTDOWN. Check logs.")?;
            return Ok(None);
        }
        let patience = if has("now") {
            0
        } else {
            admin.options.shutdown_timeout_s
        };
        admin.shutdown = Some(Shutdown {
            saves,
            offset: server.history().offset,
            deadline: self.now.saturating_add(patience * SECOND),
        });
        self.session.blocked = Some(self.now);
        self.redis.continue_shutdown(self.now);
        if self.redis.interruption.is_none() {
            let server = &mut self.redis.running_mut()?.server;
            server.propagate(0, &[b"REPLCONF", b"GETACK", b"*"], clock);
        }
        Ok(None)
    }

    /// Executes `DEBUG SLEEP`. As in Redis, a time that is not a number counts as 0.
    pub(super) fn sleep(&mut self, seconds: &[u8]) -> Value {
        let span = (float(seconds).unwrap_or(0.0) * 1e6) as Time;
        let total = self.redis.sleep_time().saturating_add(span).min(MAX_DELAY);
        if total > 0 {
            self.redis.interruption = Some(Interruption::Sleep(total));
        }
        ok()
    }

    /// Executes `REPLICAOF`, `SLAVEOF` or `FAILOVER` as an operator's command.
    pub(super) fn change_role(&mut self, name: &str, argv: &[Bytes]) -> CommandResult {
        if self.gate.is_some() {
            return Err(match name {
                "failover" => "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.".into(),
                _ => "ERR REPLICAOF not allowed in cluster mode.".into(),
            });
        }
        let server = &self.redis.running()?.server;
        if let [_, host, port] = argv
            && name != "failover"
            && !server.is_failing_over()
            && !(is(host, "no") && is(port, "one"))
        {
            let port = int(port).ok().and_then(|port| u16::try_from(port).ok());
            let port = port.ok_or("ERR Invalid master port")?;
            if server.primary().is_some_and(|it| is(host, &it.host) && it.port == port) {
                return Ok(Value::SimpleString("OK Already connected to specified master".into()));
            }
        }
        match self.redis.execute(self.connection, argv, self.now, self.effects) {
            Value::SimpleError(reason) => Err(text(&reason)),
            reply => Ok(reply),
        }
    }
}
