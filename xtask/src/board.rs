//! Runs single commands: captures their output, reports progress, and kills those that time out.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, PipeReader};
use std::process::{Child, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use indicatif::{MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle};
use wait4::Wait4;

use crate::cmd::Cmd;
use crate::process;

/// How often the latest output of a long-running command is logged.
const HEARTBEAT: Duration = Duration::from_secs(15);

/// How long to wait for the remaining output of a killed command.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// How often the progress lines in a terminal are redrawn.
const REDRAW: Duration = Duration::from_millis(250);

/// Where progress is reported.
#[derive(Clone, Copy)]
pub(crate) enum Progress {
    Stdout,
    /// For commands that write machine-readable results to stdout.
    Stderr,
    /// On stdout, without the commands. A terminal shows one line for each running step, and no log.
    Brief,
}

/// The result of a command.
#[derive(Default)]
pub(crate) struct Ran {
    /// Its stdout and stderr, interleaved.
    pub(crate) output: String,
    pub(crate) success: bool,
    /// The CPU time of the command and its children.
    pub(crate) cpu: Duration,
}

/// Tracks the running steps and prints their progress.
pub(crate) struct Board {
    progress: Progress,
    /// The progress lines, if they replace the log.
    terminal: Option<MultiProgress>,
    running: Mutex<BTreeMap<String, Running>>,
    ended: Mutex<bool>,
    wake: Condvar,
}

struct Running {
    start: Instant,
    last_line: String,
    bar: Option<ProgressBar>,
}

impl Board {
    pub(crate) fn new(progress: Progress) -> Self {
        let target = ProgressDrawTarget::stdout();
        let draws = matches!(progress, Progress::Brief) && !target.is_hidden();
        Self {
            progress,
            terminal: draws.then(|| MultiProgress::with_draw_target(target)),
            running: Mutex::default(),
            ended: Mutex::default(),
            wake: Condvar::new(),
        }
    }

    pub(crate) fn log(&self, name: &str, text: &str) {
        self.print(&format!("[{name}] {text}"));
    }

    /// Logs a step's progress, unless progress lines show it.
    pub(crate) fn status(&self, name: &str, text: &str) {
        if self.terminal.is_none() {
            self.log(name, text);
        }
    }

    /// Logs a command, except in brief mode.
    pub(crate) fn command(&self, name: &str, text: &str) {
        if !matches!(self.progress, Progress::Brief) {
            self.log(name, text);
        }
    }

    pub(crate) fn print(&self, text: &str) {
        match (&self.terminal, self.progress) {
            (Some(terminal), _) => terminal.suspend(|| println!("{text}")),
            (None, Progress::Stdout | Progress::Brief) => println!("{text}"),
            (None, Progress::Stderr) => eprintln!("{text}"),
        }
    }

    /// Shows `name` as running until `work` returns.
    pub(crate) fn track<T>(&self, name: &str, work: impl FnOnce() -> T) -> T {
        let running = Running {
            start: Instant::now(),
            last_line: String::new(),
            bar: self.terminal.as_ref().map(|terminal| progress_line(name, terminal)),
        };
        self.running().insert(name.into(), running);
        let result = work();
        let bar = self.running().remove(name).and_then(|running| running.bar);
        if let (Some(terminal), Some(bar)) = (&self.terminal, bar) {
            bar.finish_and_clear();
            terminal.remove(&bar);
        }
        result
    }

    /// Runs a command. If it is still running at `deadline`, it is killed with its descendants and counts as failed.
    pub(crate) fn exec(&self, name: &str, cmd: &Cmd, deadline: Instant) -> Ran {
        self.output(name, cmd, deadline).unwrap_or_else(|error| Ran {
            output: format!("cannot run {cmd}: {error}\n"),
            ..Ran::default()
        })
    }

    fn output(&self, name: &str, cmd: &Cmd, deadline: Instant) -> std::io::Result<Ran> {
        // One pipe for both streams keeps their lines in order.
        let (reader, writer) = std::io::pipe()?;
        let mut command = cmd.command();
        command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        let mut child = command.spawn()?;
        // `command` holds the pipe's write ends. The reader sees no EOF until they are closed.
        drop(command);
        let lines = lines(reader);
        let mut output = String::new();
        if self.collect(name, &lines, deadline, &mut output) {
            let ended = child.wait4()?;
            return Ok(Ran {
                output,
                success: ended.status.success(),
                cpu: ended.rusage.utime + ended.rusage.stime,
            });
        }
        let ended = kill(&mut child)?;
        // Read the remaining output, with a timeout: a surviving process may keep the pipe open forever.
        self.collect(name, &lines, Instant::now() + DRAIN_TIMEOUT, &mut output);
        output.push_str(&format!("{cmd}: {ended}\n"));
        Ok(Ran {
            output,
            ..Ran::default()
        })
    }

    /// Appends lines to `output` until EOF. Returns whether EOF came before `deadline`.
    fn collect(&self, name: &str, lines: &Receiver<Vec<u8>>, deadline: Instant, output: &mut String) -> bool {
        loop {
            match lines.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
                Ok(line) => {
                    let text = String::from_utf8_lossy(&line);
                    output.push_str(&text);
                    if let Some(running) = self.running().get_mut(name) {
                        running.last_line = text.trim().into();
                        if let Some(bar) = &running.bar {
                            bar.set_message(progress_message(&running.last_line));
                        }
                    }
                }
                Err(RecvTimeoutError::Disconnected) => return true,
                Err(RecvTimeoutError::Timeout) => return false,
            }
        }
    }

    /// Periodically logs the latest output of each running command, until [`Board::stop`] is called.
    pub(crate) fn heartbeat(&self) {
        let mut ended = self.ended.lock().unwrap_or_else(PoisonError::into_inner);
        while !*ended {
            let waited = self.wake.wait_timeout(ended, HEARTBEAT);
            ended = waited.unwrap_or_else(PoisonError::into_inner).0;
            if *ended {
                return;
            }
            for (name, running) in self.running().iter() {
                let seconds = running.start.elapsed().as_secs();
                if seconds >= HEARTBEAT.as_secs() {
                    self.status(name, &format!("... {seconds} s: {}", running.last_line));
                }
            }
        }
    }

    /// Makes [`Board::heartbeat`] return.
    pub(crate) fn stop(&self) {
        *self.ended.lock().unwrap_or_else(PoisonError::into_inner) = true;
        self.wake.notify_all();
    }

    fn running(&self) -> MutexGuard<'_, BTreeMap<String, Running>> {
        self.running.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Adds a line with a step's name, its time so far and its latest output.
fn progress_line(name: &str, terminal: &MultiProgress) -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {prefix:24} {elapsed_precise} {wide_msg:.dim}");
    let style = style.expect("the template is valid");
    let bar = terminal.add(ProgressBar::hidden().with_style(style).with_prefix(name.to_owned()));
    bar.enable_steady_tick(REDRAW);
    bar
}

/// Returns a line of output as printable ASCII, whose width is known: a line that wraps cannot be erased. JSON is left
/// out.
fn progress_message(line: &str) -> String {
    if line.starts_with('{') {
        return String::new();
    }
    line.replace(|c: char| !c.is_ascii_graphic(), " ").trim().into()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_progress_message_has_no_wide_or_control_characters() {
        assert_eq!(progress_message("📦 Built\twheel"), "Built wheel");
        assert_eq!(progress_message(r#"{"results": {}}"#), "");
    }
}
