//! Serves a folder on loopback.

use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};
use std::sync::{Arc, Mutex, PoisonError};

use crate::cmd::{Cmd, cmd};
use crate::step::{Language, Step};
use crate::steps::packages::absolute;

/// The step that starts the server. Its output is the page's address.
pub(super) const SERVE: &str = "web server";

/// The server process, once it runs. It exits when its stdin closes, so it cannot outlive this program.
#[derive(Clone, Default)]
pub(super) struct WebServer(Arc<Mutex<Option<Child>>>);

impl WebServer {
    /// Returns the step that starts to serve `folder`.
    pub(super) fn step(&self, folder: &str) -> Step {
        let server = self.clone();
        let line = cmd("node visualizer/serve.mjs").arg(absolute(folder));
        Step::build(Language::JavaScript, SERVE).act(format!("start {line}"), move || server.start(&line))
    }

    /// Blocks while the server runs.
    ///
    /// # Errors
    /// The server stopped by itself.
    pub(super) fn wait(&self) -> Result<(), String> {
        let child = self.0.lock().unwrap_or_else(PoisonError::into_inner).take();
        let Some(mut child) = child else { return Ok(()) };
        // `Child::wait` would close it.
        let _stdin = child.stdin.take();
        let status = child
            .wait()
            .map_err(|error| format!("cannot wait for the web server: {error}"))?;
        match status.success() {
            true => Ok(()),
            false => Err(format!("the web server stopped: {status}")),
        }
    }

    /// Starts the server, and returns its address once it listens.
    fn start(&self, line: &Cmd) -> Result<String, String> {
        let child = line.command().stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child.map_err(|error| format!("cannot start {line}: {error}"))?;
        let first_line = child.stdout.as_mut().and_then(|out| BufReader::new(out).lines().next());
        let Some(Ok(address)) = first_line else {
            let _ = child.wait();
            return Err("the web server exited without printing an address".into());
        };
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(child);
        Ok(address)
    }
}
