//! One run of a storm's test command.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::process::Stdio;
use std::time::Duration;

use quorate_simulator::{Time, print_time};
use tempfile::NamedTempFile;
use tokio::process::{Child, Command};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::error::Error;
use crate::servers::Addresses;

/// The time that a command gets to clean up before it is killed.
const GRACE: Duration = Duration::from_secs(2);
/// The end of the output that a report shows.
const SHOWN_BYTES: u64 = 16 << 10;

/// How a run has failed.
pub(crate) struct Failure {
    pub(crate) cause: String,
    /// Its stdout and stderr. Dropping this deletes the file.
    output: NamedTempFile,
}

impl Failure {
    /// Returns the end of the output. If there is more, it keeps the file and names it.
    pub(crate) fn into_output(self) -> io::Result<String> {
        let mut file = File::open(self.output.path())?;
        let start = file.metadata()?.len().saturating_sub(SHOWN_BYTES);
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(SHOWN_BYTES).read_to_end(&mut bytes)?;
        let text = String::from_utf8_lossy(&bytes);
        if start == 0 {
            return Ok(text.into());
        }
        let whole_lines = text.split_once('\n').map_or(&*text, |(_, rest)| rest);
        Ok(format!(
            "(the whole output is in {})\n{whole_lines}",
            self.output.keep()?.1.display()
        ))
    }
}

/// Runs a command until it exits, `limit` has passed or `stop` changes. Nothing that it has started outlives the call.
pub(crate) async fn run(
    command: &[OsString],
    addresses: &Addresses,
    limit: Time,
    mut stop: watch::Receiver<()>,
) -> Result<Option<Failure>, Error> {
    let output = tempfile::Builder::new().prefix("quorate-").suffix(".log").tempfile();
    let output = output.map_err(Error::io("cannot create a file for the command's output"))?;
    let spawned = spawn(command, addresses, output.as_file());
    let mut group = Group::new(spawned.map_err(Error::io(format!("cannot run {}", command[0].display())))?);
    let cause = tokio::select! {
        status = group.child.wait() => {
            let status = status.map_err(Error::io("cannot wait for the command"))?;
            (!status.success()).then(|| format!("the command failed ({status})"))
        }
        () = sleep(Duration::from_micros(limit)) => Some(format!("the command did not end within {}", print_time(limit))),
        _ = stop.changed() => Some("the storm was interrupted".into()),
    };
    group.end().await;
    Ok(cause.map(|cause| Failure { cause, output }))
}

fn spawn(words: &[OsString], addresses: &Addresses, output: &File) -> io::Result<Child> {
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]).kill_on_drop(true);
    command
        .stdin(Stdio::null())
        .stdout(output.try_clone()?)
        .stderr(output.try_clone()?);
    command.envs([
        ("QUORATE_URL", addresses.url.clone()),
        ("QUORATE_ADDRESSES", addresses.addresses.join(",")),
        ("QUORATE_SENTINELS", addresses.sentinels.join(",")),
        ("QUORATE_MASTER_NAME", addresses.master_name.clone().unwrap_or_default()),
        ("QUORATE_PASSWORD", addresses.password.clone().unwrap_or_default()),
        ("QUORATE_CONTROL", addresses.control.clone()),
        ("QUORATE_SEED", addresses.seed.to_string()),
    ]);
    #[cfg(unix)]
    isolate(&mut command);
    command.spawn()
}

/// Gives a command its own process group, and the user's limit on open files.
#[cfg(unix)]
#[expect(unsafe_code, reason = "the standard library has no option for these settings")]
fn isolate(command: &mut Command) {
    use rustix::process::{Resource, setrlimit};
    let limit = *crate::open_files::INHERITED;
    let prepare = move || {
        // Nothing else would end the command if the storm is killed. Sandboxes may refuse this call.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::TERM));
        Ok(setrlimit(Resource::Nofile, limit)?)
    };
    // SAFETY: `prepare` only makes system calls. It neither allocates nor locks, so it may run after a fork.
    unsafe { command.process_group(0).pre_exec(prepare) };
}

/// A command, and the processes that it has started.
struct Group {
    child: Child,
    id: Option<u32>,
}

impl Group {
    fn new(child: Child) -> Self {
        Self { id: child.id(), child }
    }

    /// Asks the processes to end, and kills those that remain once the command has.
    async fn end(mut self) {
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
