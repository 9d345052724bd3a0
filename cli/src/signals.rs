//! The signals that ask the command to stop.

use std::io;

#[cfg(unix)]
use tokio::signal::unix::{Signal, SignalKind, signal};

/// Handlers that are installed on creation, so that no signal is missed before the first wait.
#[cfg(unix)]
pub(crate) struct Signals {
    hangup: Option<Signal>,
    interrupt: Signal,
    terminate: Signal,
}

#[cfg(unix)]
impl Signals {
    pub(crate) fn new() -> io::Result<Self> {
        // A handler would undo `nohup`, which ignores this signal and redirects a terminal's stderr.
        let has_terminal = io::IsTerminal::is_terminal(&io::stderr());
        Ok(Self {
            hangup: has_terminal.then(|| signal(SignalKind::hangup())).transpose()?,
            interrupt: signal(SignalKind::interrupt())?,
            terminate: signal(SignalKind::terminate())?,
        })
    }

    /// Waits for a signal, and returns its number.
    pub(crate) async fn next(&mut self) -> u8 {
        tokio::select! {
            Some(()) = async { self.hangup.as_mut()?.recv().await } => 1,
            _ = self.interrupt.recv() => 2,
            _ = self.terminate.recv() => 15,
        }
    }
}

#[cfg(windows)]
pub(crate) struct Signals(tokio::signal::windows::CtrlC);

#[cfg(windows)]
impl Signals {
    pub(crate) fn new() -> io::Result<Self> {
        tokio::signal::windows::ctrl_c().map(Self)
    }

    /// Waits for Ctrl-C, and returns the number that it has on Unix.
    pub(crate) async fn next(&mut self) -> u8 {
        self.0.recv().await;
        2
    }
}
