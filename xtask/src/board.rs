//! Runs single commands, keeps what they print, says what goes on, and ends those that do not end.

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

/// How often a command that takes long says what it is at.
const HEARTBEAT: Duration = Duration::from_secs(15);

/// How long is waited for what an ended command still has to say.
const LAST_WORDS: Duration = Duration::from_secs(2);

/// How often the progress lines in a terminal are redrawn.
const REDRAW: Duration = Duration::from_millis(250);

/// Where to say what goes on.
#[derive(Clone, Copy)]
pub(crate) enum Progress {
    Stdout,
    /// For commands whose results on stdout are for programs.
    Stderr,
    /// On stdout, without the commands. A terminal shows one line for each running step, and no log.
    Brief,
}

/// What became of a command.
#[derive(Default)]
pub(crate) struct Ran {
    /// All that it printed.
    pub(crate) output: String,
    pub(crate) success: bool,
    /// How long processors worked for it and what it started.
    pub(crate) cpu: Duration,
}

/// What is running now, and all that is printed about it.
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

    pub(crate) fn say(&self, name: &str, text: &str) {
        self.print(&format!("[{name}] {text}"));
    }

    /// Logs a step's progress, unless progress lines show it.
    pub(crate) fn status(&self, name: &str, text: &str) {
        if self.terminal.is_none() {
            self.say(name, text);
        }
    }

    /// Logs a command, except in brief mode.
    pub(crate) fn command(&self, name: &str, text: &str) {
        if !matches!(self.progress, Progress::Brief) {
            self.say(name, text);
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

    /// Runs a command. One that is still at it at `deadline` is ended with all that it started, and has not gone well.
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
        // The command holds our ends of the pipe; while they are open, there is no end to what can be read.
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
        let ended = end(&mut child)?;
        // What it said last; who outlived it may keep the pipe open for ever.
        self.collect(name, &lines, Instant::now() + LAST_WORDS, &mut output);
        output.push_str(&format!("{cmd}: {ended}\n"));
        Ok(Ran {
            output,
            ..Ran::default()
        })
    }

    /// Takes lines until they end; says whether that was before `deadline`.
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

    /// Says now and then what the running commands are at, until the end.
    pub(crate) fn beat(&self) {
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

    /// Ends [`Board::beat`].
    pub(crate) fn end(&self) {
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

/// Returns a line of output as printable ASCII, whose width is known: a line that wraps cannot be erased. JSON is left out.
fn progress_message(line: &str) -> String {
    if line.starts_with('{') {
        return String::new();
    }
    line.replace(|c: char| !c.is_ascii_graphic(), " ").trim().into()
}

/// The lines that come out of a pipe, as they come.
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

/// Ends a command that had its time, and says what it was still at.
fn end(child: &mut Child) -> std::io::Result<String> {
    if child.try_wait()?.is_some() {
        return Ok("it ended, but what it started still held its output when its time was up".into());
    }
    let programs = process::end(child.id());
    // It may have ended by itself just now.
    let _ = child.kill();
    child.wait()?;
    Ok(format!(
        "its time was up, and it was ended with all that it ran: {programs}"
    ))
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
