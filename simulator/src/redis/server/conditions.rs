//! The states in which a server refuses commands: it loads its data, runs a slow script, or has no memory left.

use alloc::format;
use alloc::string::String;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Value};

use super::sessions::session::CommandContext;
use super::{Process, Redis};
use crate::base::time::Time;
use crate::redis::keyspace::{CommandResult, is};
use crate::redis::{error, ok};

pub(super) const LOADING: &str = "LOADING Redis is loading the dataset in memory";
pub(super) const BUSY: &str = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
pub(super) const OOM: &str = "OOM command not allowed when used memory > 'maxmemory'.";

#[derive(Clone, Copy, Debug)]
pub(crate) enum Condition {
    Loading,
    Busy,
    OutOfMemory,
}

/// The time at which each [`Condition`] ends.
#[derive(Clone, Debug, Default)]
pub(super) struct Conditions([Time; 3]);

impl Process {
    pub(super) fn is(&self, condition: Condition, now: Time) -> bool {
        now < self.admin.conditions.0[condition as usize]
    }

    /// Returns whether new replication links can be set up.
    pub(super) fn can_synchronize(&self, now: Time) -> bool {
        !self.is(Condition::Loading, now) && !self.is(Condition::Busy, now)
    }
}

impl Redis {
    /// Puts a running server in a condition for `span` from now.
    pub(crate) fn set_condition(&mut self, condition: Condition, span: Time, now: Time) {
        if let Some(process) = &mut self.process {
            process.admin.conditions.0[condition as usize] = now.saturating_add(span);
        }
    }

    /// Returns the reply to a sentinel or a simulated client, if a condition decides it.
    pub(crate) fn condition_reply(&mut self, argv: &[Bytes], now: Time) -> Option<Value> {
        if matches!(argv, [name, subcommand] if is(name, "script") && is(subcommand, "kill")) {
            return self.kill_script(now).ok();
        }
        self.measure_memory(now);
        self.condition_refusal(argv, now).map(error)
    }

    /// Executes `SCRIPT KILL`.
    pub(super) fn kill_script(&mut self, now: Time) -> CommandResult {
        if !self.running()?.is(Condition::Busy, now) {
            return Err("NOTBUSY No scripts in execution right now.".into());
        }
        self.set_condition(Condition::Busy, 0, now);
        Ok(ok())
    }

    pub(super) fn condition_refusal(&self, argv: &[Bytes], now: Time) -> Option<&'static str> {
        let process = self.process.as_ref()?;
        let has = |flag| CommandInfo::find(argv).is_some_and(|info| info.is(flag));
        if self.is_out_of_memory(now) && has(CommandFlag::Denyoom) {
            Some(OOM)
        } else if process.is(Condition::Loading, now) && !has(CommandFlag::Loading) {
            Some(LOADING)
        } else {
            (process.is(Condition::Busy, now) && !has(CommandFlag::AllowBusy)).then_some(BUSY)
        }
    }
}

impl CommandContext<'_, '_> {
    /// Refuses a command, or the `EXEC` of `commands`. One that is already blocked keeps waiting.
    pub(super) fn check_conditions(&self, name: &str, argv: &[Bytes], commands: &[&[Bytes]]) -> Result<(), String> {
        // Queuing takes memory, whatever the command.
        let queues = self.session.queued.is_some() && !matches!(name, "exec" | "discard" | "quit" | "reset");
        let mut all = commands.iter().copied().chain([argv]);
        match all.find_map(|argv| self.redis.condition_refusal(argv, self.now)) {
            _ if self.session.blocked.is_some() => Ok(()),
            _ if queues && self.redis.is_out_of_memory(self.now) => Err(OOM.into()),
            Some(refusal) => Err(rejection(name, refusal)),
            None => Ok(()),
        }
    }
}

/// Returns the error for a command that is refused before it runs.
pub(super) fn rejection(name: &str, reason: &str) -> String {
    match name {
        "exec" => format!("EXECABORT Transaction discarded because of: {reason}"),
        _ => reason.into(),
    }
}
