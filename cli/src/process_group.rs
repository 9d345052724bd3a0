//! A child process that is ended together with its descendants.

use std::io;
use std::process::ExitStatus;
use std::time::Duration;

use tokio::process::{Child, Command};
use tokio::time::{sleep, timeout};

use crate::error::Error;

/// No event reports the end of a process that is not a child, so the group is polled.
const POLL: Duration = Duration::from_millis(20);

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

    /// Asks the processes to end, and kills those that remain after `grace`.
    pub(crate) async fn end(mut self, grace: Duration) {
        self.signal(Urgency::Ask);
        let all_ended = async {
            _ = self.child.wait().await;
            while self.has_processes() {
                sleep(POLL).await;
            }
        };
        if timeout(grace, all_ended).await.is_err() {
            self.signal(Urgency::Kill);
            _ = self.child.wait().await;
        }
    }

    #[cfg(unix)]
    fn has_processes(&self) -> bool {
        self.pid()
            .is_some_and(|group| rustix::process::test_kill_process_group(group).is_ok())
    }

    #[cfg(windows)]
    fn has_processes(&self) -> bool {
        self.child.id().is_some()
    }

    #[cfg(unix)]
    fn pid(&self) -> Option<rustix::process::Pid> {
        rustix::process::Pid::from_raw(self.id?.try_into().ok()?)
    }

    #[cfg(unix)]
    fn signal(&self, urgency: Urgency) {
        use rustix::process::{Signal, kill_process_group};
        let signal = match urgency {
            Urgency::Ask => Signal::TERM,
            Urgency::Kill => Signal::KILL,
        };
        if let Some(group) = self.pid() {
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
