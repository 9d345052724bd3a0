//! The signals that ask the command to stop.

use std::io;

#[cfg(unix)]
use tokio::signal::unix::{Signal, SignalKind, signal};

/// Handlers that are installed on creation, so that no signal is missed before the first wait.
#[cfg(unix)]
pub(crate) struct Signals {
    hangup: Option<Signal>,
    interrupt: Signal,
    quit: Signal,
    terminate: Signal,
}

#[cfg(unix)]
impl Signals {
    pub(crate) fn new() -> io::Result<Self> {
        // A handler would undo `nohup`.
        let hangup = (!is_ignored(libc::SIGHUP)).then(|| signal(SignalKind::hangup()));
        Ok(Self {
            hangup: hangup.transpose()?,
            interrupt: signal(SignalKind::interrupt())?,
            quit: signal(SignalKind::quit())?,
            terminate: signal(SignalKind::terminate())?,
        })
    }

    /// Waits for a signal, and returns its number.
    pub(crate) async fn next(&mut self) -> u8 {
        tokio::select! {
            Some(()) = async { self.hangup.as_mut()?.recv().await } => 1,
            _ = self.interrupt.recv() => 2,
            _ = self.quit.recv() => 3,
            _ = self.terminate.recv() => 15,
        }
    }
}

#[cfg(unix)]
#[expect(unsafe_code, reason = "no safe library reads a signal's disposition")]
fn is_ignored(number: libc::c_int) -> bool {
    // SAFETY: `sigaction` has only integers and optional pointers, so zeros are valid. Without a new action, the call
    // only writes the present one to that local variable.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        libc::sigaction(number, std::ptr::null(), &raw mut action) == 0 && action.sa_sigaction == libc::SIG_IGN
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
