//! Reports the progress of steps: as one changing line in a terminal, and as a line for each step in a log.

use std::io::{IsTerminal, Write};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How often the latest output of a long-running command is logged in verbose mode.
const HEARTBEAT: Duration = Duration::from_secs(15);

/// How often the progress line is redrawn.
const REDRAW: Duration = Duration::from_secs(1);

const ERASE_LINE: &str = "\r\x1b[K";
/// A line that wraps cannot be erased, so the terminal cuts it off instead.
const WRAP_OFF: &str = "\x1b[?7l";
const WRAP_ON: &str = "\x1b[?7h";

/// How progress is reported.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Progress {
    /// On stdout. A command is shown only if it fails.
    Brief,
    /// On stdout, with every command, and the latest output of those that run long.
    Verbose,
    /// Verbose on stderr, for commands that write machine-readable results to stdout.
    Stderr,
}

/// Tracks the running steps and prints their progress.
pub(crate) struct Board {
    progress: Progress,
    /// Whether the progress line replaces the log.
    draws: bool,
    start: Instant,
    total: usize,
    state: Mutex<State>,
    wake: Condvar,
}

#[derive(Default)]
struct State {
    /// In the order in which they started.
    running: Vec<Running>,
    finished: usize,
    is_stopped: bool,
}

struct Running {
    name: &'static str,
    start: Instant,
    last_line: String,
}

impl Board {
    /// Creates the board of a plan with `total` steps.
    pub(crate) fn new(progress: Progress, total: usize) -> Self {
        let is_terminal = std::io::stdout().is_terminal() && std::env::var("TERM").is_ok_and(|name| name != "dumb");
        Self {
            progress,
            draws: progress == Progress::Brief && is_terminal,
            start: Instant::now(),
            total,
            state: Mutex::default(),
            wake: Condvar::new(),
        }
    }

    pub(crate) fn log(&self, name: &str, text: &str) {
        self.print(&format!("[{name}] {text}"));
    }

    /// Logs a step's result, unless the progress line replaces the log.
    pub(crate) fn status(&self, name: &str, text: &str) {
        if !self.draws {
            self.log(name, text);
        }
    }

    /// Logs a command, except in brief mode.
    pub(crate) fn command(&self, name: &str, text: &str) {
        if self.progress != Progress::Brief {
            self.log(name, text);
        }
    }

    pub(crate) fn print(&self, text: &str) {
        match self.progress {
            Progress::Stderr => eprintln!("{text}"),
            Progress::Brief if self.draws => println!("{ERASE_LINE}{text}"),
            Progress::Brief | Progress::Verbose => println!("{text}"),
        }
    }

    /// Shows `name` as running until `work` returns.
    pub(crate) fn track<T>(&self, name: &'static str, work: impl FnOnce() -> T) -> T {
        self.state().running.push(Running {
            name,
            start: Instant::now(),
            last_line: String::new(),
        });
        let result = work();
        self.state().running.retain(|running| running.name != name);
        result
    }

    /// Counts a step that has run or was skipped.
    pub(crate) fn count_finished(&self) {
        self.state().finished += 1;
    }

    /// Records a running step's latest line of output.
    pub(crate) fn note_output(&self, name: &str, line: &str) {
        if let Some(running) = self.state().running.iter_mut().find(|running| running.name == name) {
            running.last_line = line.trim().into();
        }
    }

    /// Periodically reports on the running steps, until [`Board::stop`] is called.
    pub(crate) fn report(&self) {
        let period = if self.draws { REDRAW } else { HEARTBEAT };
        let mut state = self.state();
        while !state.is_stopped {
            if self.draws {
                let line = progress_line(self.start.elapsed(), &state, self.total);
                draw(&format!("{WRAP_OFF}{line}{WRAP_ON}"));
            }
            for running in state
                .running
                .iter()
                .filter(|running| running.start.elapsed() >= HEARTBEAT)
            {
                let seconds = running.start.elapsed().as_secs();
                self.command(running.name, &format!("... {seconds} s: {}", running.last_line));
            }
            let waited = self.wake.wait_timeout(state, period);
            state = waited.unwrap_or_else(PoisonError::into_inner).0;
        }
        if self.draws {
            draw("");
        }
    }

    /// Makes [`Board::report`] return.
    pub(crate) fn stop(&self) {
        self.state().is_stopped = true;
        self.wake.notify_all();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn progress_line(elapsed: Duration, state: &State, total: usize) -> String {
    let (minutes, seconds) = (elapsed.as_secs() / 60, elapsed.as_secs() % 60);
    let names = Vec::from_iter(state.running.iter().map(|running| running.name)).join(", ");
    format!(
        "{minutes}:{seconds:02}  {} of {total} steps done  {names}",
        state.finished
    )
}

/// Replaces the terminal's current line.
fn draw(line: &str) {
    let mut out = std::io::stdout().lock();
    // A closed terminal does not stop the build.
    let _ = write!(out, "{ERASE_LINE}{line}").and_then(|()| out.flush());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_progress_line_has_the_time_and_all_running_steps() {
        let board = Board::new(Progress::Stderr, 5);
        board.track("tools", || board.count_finished());
        let line = || progress_line(Duration::from_secs(65), &board.state(), board.total);
        let shown = board.track("wheel", || board.track("wasm", line));
        assert_eq!(shown, "1:05  1 of 5 steps done  wheel, wasm");
    }
}
