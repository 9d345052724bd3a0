//! The queue of notification scripts and client reconfiguration scripts.

use alloc::borrow::ToOwned;
use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::address::Address;
use super::commands::dispatch::any_of;
use super::commands::sessions::text;
use super::machine::{Millis, NEVER, ScriptId, Sentinel};
use super::reports::error::Error;
use super::reports::events::{Event, EventKind, Level};
use crate::parts::part;
use crate::sentinel::reports::output::{Output, ScriptExit};

/// The maximum number of queued and running scripts. Beyond it, the oldest queued script is dropped.
const MAX_QUEUE: usize = 256;
/// The maximum number of scripts that run concurrently.
const MAX_RUNNING: usize = 16;
/// The maximum number of attempts per script.
const MAX_TRIES: u32 = 10;

part! {
    /// The queued and running scripts.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Scripts(ScriptsFields) {
        /// Oldest first. At most `MAX_QUEUE`, of which at most `MAX_RUNNING` run.
        queue: VecDeque<Script>,
        last_id: ScriptId,
        /// The script paths that the driver reported as missing. The next command must not set them.
        missing: Vec<String>,
    }
}

impl Scripts {
    /// Call this after each command.
    pub(super) fn forget_missing(&mut self) {
        self.edit().missing.clear();
    }

    pub(super) fn running(&self) -> usize {
        self.queue.iter().filter(|script| script.run.is_some()).count()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Script {
    pub(super) argv: Vec<String>,
    pub(super) tries: u32,
    /// The start time of a running script, or the earliest start time of a queued one.
    pub(super) start: Millis,
    /// The ID of the current run, if the script is running.
    pub(super) run: Option<ScriptId>,
    killed: bool,
}

/// Returns the script paths that a `SENTINEL SET` command would set. A driver can check them, and report each
/// [missing](Sentinel::script_missing) one before it passes the command to the sentinel.
pub fn script_paths(argv: &[&[u8]]) -> Vec<String> {
    match argv {
        [command, action, _, options @ ..] if any_of(command, &["sentinel"]) && any_of(action, &["set"]) => {
            let is_script = |pair: &&[&[u8]]| any_of(pair[0], &["notification-script", "client-reconfig-script"]);
            let paths = options.windows(2).filter(is_script).map(|pair| text(pair[1]));
            paths.filter(|path| !path.is_empty()).collect()
        }
        _ => Vec::new(),
    }
}

impl Sentinel {
    /// Reports that one of the next command's [`script_paths`] is not an executable file. The command is then rejected,
    /// as in Redis.
    pub fn script_missing(&mut self, path: &str) {
        self.scripts.edit().missing.push(path.to_owned());
    }

    fn queue_script(&mut self, argv: Vec<String>) {
        self.scripts.edit().queue.push_back(Script {
            argv,
            tries: 0,
            start: NEVER,
            run: None,
            killed: false,
        });
        if self.scripts.queue.len() > MAX_QUEUE
            && let Some(oldest) = self.scripts.queue.iter().position(|script| script.run.is_none())
        {
            self.scripts.edit().queue.remove(oldest);
        }
    }

    /// Schedules the notification script of the event's master, if the event is a warning (`sentinelEvent`).
    pub(super) fn notify(&mut self, event: &Event) {
        let group = event.master.as_deref().and_then(|name| self.find_master(name));
        let path = group.and_then(|group| self.groups[group].config.notification_script.clone());
        if let Some(path) = path
            && event.level == Level::Warning
        {
            self.queue_script(Vec::from([path, event.kind.name().to_owned(), event.message.clone()]));
        }
    }

    /// Schedules the script that notifies clients of a new master (`sentinelCallClientReconfScript`).
    pub(super) fn client_reconfig(&mut self, group: usize, role: &str, from: &Address, to: &Address) {
        let config = &self.groups[group].config;
        let Some(path) = config.client_reconfig_script.clone() else {
            return;
        };
        let argv = Vec::from([
            path,
            config.name.clone(),
            role.to_owned(),
            "start".to_owned(),
            self.announced(from).to_owned(),
            from.port.to_string(),
            self.announced(to).to_owned(),
            to.port.to_string(),
        ]);
        self.queue_script(argv);
    }

    /// Starts the scripts that are due, and kills those that have timed out.
    pub(super) fn run_scripts(&mut self, now: Millis) {
        let mut running = self.scripts.running();
        for at in 0..self.scripts.queue.len() {
            let scripts = self.scripts.edit();
            let script = &mut scripts.queue[at];
            if running >= MAX_RUNNING || script.run.is_some() || script.start > now {
                continue;
            }
            scripts.last_id += 1;
            let run = scripts.last_id;
            script.run = Some(run);
            script.start = now;
            script.tries += 1;
            script.killed = false;
            running += 1;
            let mut argv = script.argv.iter().cloned();
            let path = argv.next().unwrap_or_default();
            let args = argv.collect();
            self.push(Output::RunScript {
                script: run,
                path,
                args,
            });
            self.event(EventKind::ScriptChild, None, run.to_string());
        }
        let limit = self.config.timing.script_max_runtime;
        for at in 0..self.scripts.queue.len() {
            let script = &mut self.scripts.edit().queue[at];
            if let Some(run) = script.run
                && !script.killed
                && now.saturating_sub(script.start) > limit
            {
                script.killed = true;
                let message = format!("{} {run}", script.argv.first().map_or("", String::as_str));
                self.event(EventKind::ScriptTimeout, None, message);
                self.push(Output::KillScript { script: run });
            }
        }
    }

    /// Records a script's exit, and schedules a retry if needed (`sentinelCollectTerminatedScripts`).
    pub(super) fn finish_script(&mut self, run: ScriptId, exit: ScriptExit, now: Millis) -> Result<(), Error> {
        let Some(at) = self.scripts.queue.iter().position(|script| script.run == Some(run)) else {
            return Err(Error::UnknownScript(run));
        };
        let script = &mut self.scripts.edit().queue[at];
        let path = script.argv.first().cloned().unwrap_or_default();
        let (code, signal) = match exit {
            ScriptExit::Code(code) => (code, 0),
            ScriptExit::Signal(signal) => (0, signal),
            // The exit code of Redis's child process when `execve` fails.
            ScriptExit::NotStarted => (2, 0),
        };
        let should_retry = (signal != 0 || code == 1) && script.tries < MAX_TRIES;
        if should_retry {
            script.run = None;
            let doublings = script.tries.saturating_sub(1).min(MAX_TRIES);
            let delay = self.config.timing.script_retry_delay.saturating_mul(1 << doublings);
            script.start = now.saturating_add(delay);
        } else {
            self.scripts.edit().queue.remove(at);
        }
        self.event(EventKind::ScriptChildOver, None, format!("{run} {code} {signal}"));
        if !should_retry && (signal != 0 || code != 0) {
            self.event(EventKind::ScriptError, None, format!("{path} {signal} {code}"));
        }
        Ok(())
    }
}
