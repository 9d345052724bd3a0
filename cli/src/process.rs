//! One run of a test command.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, SeekFrom, Write};
use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use quorate_simulator::World;
use tempfile::NamedTempFile;
use tokio::process::Command;

use crate::error::Error;
use crate::process_group::Group;
use crate::variables::Variables;

/// The end of the output that a report shows.
const SHOWN_BYTES: u64 = 16 << 10;
/// The time that a command gets to clean up before it is killed.
const GRACE: Duration = Duration::from_secs(2);
/// A service that has done nothing wrong gets as long as Docker would give it.
const SERVICE_GRACE: Duration = Duration::from_secs(10);

/// Why a command is ended.
pub(crate) enum Stop {
    Failure(String),
    /// It is a service, and the drill has seen enough.
    Service,
}

/// How a command has failed.
pub(crate) struct Failure {
    pub(crate) cause: String,
    /// Whether it has exited by itself.
    pub(crate) has_exited: bool,
}

/// A run's stdout and stderr. Dropping this deletes the file. What is shown or kept of it has the stand-ins for
/// the passwords of the run's `world`.
pub(crate) struct Output(NamedTempFile);

impl Output {
    /// Returns the last lines. If there is more, it keeps the file and names it.
    pub(crate) fn into_end(self, most_lines: usize, world: &World) -> Result<String, Error> {
        self.read_end(most_lines, world)
            .map_err(Error::io("cannot read the command's output"))
    }

    /// Returns the last lines, each behind a line break and a bar.
    pub(crate) fn into_quote(self, most_lines: usize, world: &World) -> Result<String, Error> {
        let end = self.into_end(most_lines, world)?;
        Ok(end.lines().flat_map(|line| ["\n| ", line]).collect())
    }

    fn read_end(self, most_lines: usize, world: &World) -> io::Result<String> {
        let mut file = File::open(self.0.path())?;
        let start = file.metadata()?.len().saturating_sub(SHOWN_BYTES);
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(SHOWN_BYTES).read_to_end(&mut bytes)?;
        let text = String::from_utf8_lossy(&bytes);
        let lines = Vec::from_iter(text.trim_end().lines());
        let first = lines
            .len()
            .saturating_sub(most_lines)
            .max(usize::from(start > 0 && lines.len() > 1));
        let shown = world.hide_passwords(lines[first..].join("\n"));
        if start == 0 && first == 0 {
            return Ok(shown);
        }
        Ok(format!(
            "(the whole output is in {})\n{shown}",
            self.keep(world)?.display()
        ))
    }

    fn keep(self, world: &World) -> io::Result<PathBuf> {
        let mut kept = BufWriter::new(log_file()?);
        for line in BufReader::new(File::open(self.0.path())?).split(b'\n') {
            writeln!(kept, "{}", world.hide_passwords(String::from_utf8_lossy(&line?)))?;
        }
        Ok(kept.into_inner()?.keep()?.1)
    }
}

fn log_file() -> io::Result<NamedTempFile> {
    tempfile::Builder::new().prefix("quorate-").suffix(".log").tempfile()
}

/// Runs a command until it exits or `deadline` gives a reason to end it, and returns how it has failed, if it has.
/// Nothing that it has started outlives the call.
pub(crate) async fn run(
    command: &[OsString],
    variables: &Variables,
    deadline: impl Future<Output = Result<Stop, Error>>,
) -> Result<(Option<Failure>, Output), Error> {
    let output = log_file().map_err(Error::io("cannot create a file for the command's output"))?;
    let words = variables.expand_words(command)?;
    let spawned = spawn(&words, variables, output.as_file());
    let mut group = spawned.map_err(Error::io(format!("cannot run {}", words[0].display())))?;
    let (failure, grace) = tokio::select! {
        status = group.wait() => {
            let status = status?;
            let cause = format!("the command failed ({status})");
            ((!status.success()).then_some(Failure { cause, has_exited: true }), GRACE)
        }
        stop = deadline => match stop? {
            Stop::Failure(cause) => (Some(Failure { cause, has_exited: false }), GRACE),
            Stop::Service => (None, SERVICE_GRACE),
        },
    };
    group.end(grace).await;
    Ok((failure, Output(output)))
}

fn spawn(words: &[OsString], variables: &Variables, output: &File) -> io::Result<Group> {
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]);
    command
        .stdin(Stdio::null())
        .stdout(output.try_clone()?)
        .stderr(output.try_clone()?);
    command.envs(variables.all());
    Group::spawn(&mut command)
}
