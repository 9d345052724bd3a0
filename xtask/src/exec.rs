//! Runs single commands: captures their output, and kills those that time out.

use std::io::{BufRead, BufReader, PipeReader};
use std::process::{Child, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use wait4::Wait4;

use crate::cmd::Cmd;
use crate::process;

/// How long to wait for the remaining output of a killed command.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// The result of a command.
#[derive(Default)]
pub(crate) struct Ran {
    /// Its stdout and stderr, interleaved.
    pub(crate) output: String,
    pub(crate) success: bool,
    /// The CPU time of the command and its children.
    pub(crate) cpu: Duration,
}

/// Runs a command. If it is still running at `deadline`, it is killed with its descendants and counts as failed.
/// `on_line` gets each line of its output.
pub(crate) fn exec(cmd: &Cmd, deadline: Instant, on_line: &dyn Fn(&str)) -> Ran {
    run(cmd, deadline, on_line).unwrap_or_else(|error| Ran {
        output: format!("cannot run {cmd}: {error}\n"),
        ..Ran::default()
    })
}

fn run(cmd: &Cmd, deadline: Instant, on_line: &dyn Fn(&str)) -> std::io::Result<Ran> {
    // One pipe for both streams keeps their lines in order.
    let (reader, writer) = std::io::pipe()?;
    let mut command = cmd.command();
    command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
    let mut child = command.spawn()?;
    // `command` holds the pipe's write ends. The reader sees no EOF until they are closed.
    drop(command);
    let lines = lines(reader);
    let mut output = String::new();
    if collect(&lines, deadline, &mut output, on_line) {
        let ended = child.wait4()?;
        return Ok(Ran {
            output,
            success: ended.status.success(),
            cpu: ended.rusage.utime + ended.rusage.stime,
        });
    }
    let ended = kill(&mut child)?;
    // Read the remaining output, with a timeout: a surviving process may keep the pipe open forever.
    collect(&lines, Instant::now() + DRAIN_TIMEOUT, &mut output, on_line);
    output.push_str(&format!("{cmd}: {ended}\n"));
    Ok(Ran {
        output,
        ..Ran::default()
    })
}

/// Appends lines to `output` until EOF. Returns whether EOF came before `deadline`.
fn collect(lines: &Receiver<Vec<u8>>, deadline: Instant, output: &mut String, on_line: &dyn Fn(&str)) -> bool {
    loop {
        match lines.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
            Ok(line) => {
                let text = String::from_utf8_lossy(&line);
                output.push_str(&text);
                on_line(&text);
            }
            Err(RecvTimeoutError::Disconnected) => return true,
            Err(RecvTimeoutError::Timeout) => return false,
        }
    }
}

/// Reads lines from a pipe on a background thread.
fn lines(reader: PipeReader) -> Receiver<Vec<u8>> {
    let (sender, lines) = mpsc::channel();
    thread::spawn(move || {
        let mut reader = BufReader::new(reader);
        let mut line = Vec::new();
        while reader.read_until(b'\n', &mut line).is_ok_and(|length| length > 0) {
            if sender.send(std::mem::take(&mut line)).is_err() {
                return;
            }
        }
    });
    lines
}

/// Kills a command that timed out. Returns a message that names the killed processes.
fn kill(child: &mut Child) -> std::io::Result<String> {
    if child.try_wait()?.is_some() {
        return Ok("exited, but a child process kept its output open until the timeout".into());
    }
    let programs = process::kill_tree(child.id());
    // It may have just exited.
    let _ = child.kill();
    child.wait()?;
    Ok(format!("timed out; killed these processes: {programs}"))
}
