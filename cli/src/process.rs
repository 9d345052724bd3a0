//! One run of a storm's test command.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::process::Stdio;
use std::time::Duration;

use quorate_simulator::{Time, print_time};
use tempfile::NamedTempFile;
use tokio::process::Command;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::error::Error;
use crate::process_group::Group;
use crate::servers::Addresses;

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
    let mut group = spawned.map_err(Error::io(format!("cannot run {}", command[0].display())))?;
    let cause = tokio::select! {
        status = group.wait() => {
            let status = status?;
            (!status.success()).then(|| format!("the command failed ({status})"))
        }
        () = sleep(Duration::from_micros(limit)) => Some(format!("the command did not end within {}", print_time(limit))),
        _ = stop.changed() => Some("the storm was interrupted".into()),
    };
    group.end().await;
    Ok(cause.map(|cause| Failure { cause, output }))
}

fn spawn(words: &[OsString], addresses: &Addresses, output: &File) -> io::Result<Group> {
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]);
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
    Group::spawn(&mut command)
}
