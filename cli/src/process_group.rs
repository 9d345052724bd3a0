//! A child process that is ended together with its descendants.

use std::io;
use std::process::ExitStatus;
use std::time::Duration;

use tokio::process::{Child, Command};
use tokio::time::timeout;

use crate::error::Error;

/// The time that a command gets to clean up before it is killed.
const GRACE: Duration = Duration::from_secs(2);

/// A command, and the processes that it has started. Dropping it kills them.
pub(crate) struct Group {
    child: Child,
    id: Option<u32>,
}

impl Group {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        #[cfg(unix)]
        isolate(command);
        let child = command.kill_on_drop(true).spawn()?;
        Ok(Self { id: child.id(), child })
    }

    /// Waits for the command itself to exit.
    pub(crate) async fn wait(&mut self) -> Result<ExitStatus, Error> {
        self.child
            .wait()
            .await
            .map_err(Error::io("cannot wait for the command"))
    }

    /// Asks the processes to end, and kills those that remain once the command has.
    pub(crate) async fn end(mut self) {
        self.signal(Urgency::Ask);
        if timeout(GRACE, self.child.wait()).await.is_err() {
            self.signal(Urgency::Kill);
            _ = self.child.wait().await;
        }
    }

    #[cfg(unix)]
    fn signal(&self, urgency: Urgency) {
        use rustix::process::{Pid, Signal, kill_process_group};
        let signal = match urgency {
            Urgency::Ask => Signal::TERM,
            Urgency::Kill => Signal::KILL,
        };
        if let Some(group) = self.id.and_then(|id| Pid::from_raw(id.try_into().ok()?)) {
            // It fails if no process is left.
            _ = kill_process_group(group, signal);
        }
    }

    /// Windows finds a process's descendants only while it runs, and cannot ask console programs to end.
    #[cfg(windows)]
    fn signal(&self, _: Urgency) {
        if let (Some(id), Some(_)) = (self.id, self.child.id()) {
            let arguments = ["/F", "/T", "/PID", &id.to_string()];
            _ = std::process::Command::new("taskkill").args(arguments).output();
        }
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.signal(Urgency::Kill);
    }
}

#[derive(Clone, Copy)]
enum Urgency {
    Ask,
    Kill,
}

/// Gives a command its own process group, and the user's limit on open files.
#[cfg(unix)]
#[expect(unsafe_code, reason = "the standard library has no option for these settings")]
fn isolate(command: &mut Command) {
    use rustix::process::{Resource, setrlimit};
    let limit = *crate::open_files::INHERITED;
    let prepare = move || {
        // Nothing else would end the command if this process is killed. Sandboxes may refuse this call.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::TERM));
        Ok(setrlimit(Resource::Nofile, limit)?)
    };
    // SAFETY: `prepare` only makes system calls. It neither allocates nor locks, so it may run after a fork.
    unsafe { command.process_group(0).pre_exec(prepare) };
}
