//! The command that gives a drilled service work.

use std::ffi::OsString;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use quorate_simulator::World;
use tokio::time::sleep;

use crate::error::Error;
use crate::listener::Listener;
use crate::process::{self, Output, Stop};
use crate::variables::Variables;

const PAUSE: Duration = Duration::from_millis(500);
/// A command that awaits a lost job would wait for ever. Two of these fit into the time that a service has to recover.
const TIMEOUT: Duration = Duration::from_secs(30);
const SHOWN_LINES: usize = 3;

pub(crate) struct Work {
    command: Arc<[OsString]>,
    /// The cause and the output of its last run, if that has failed.
    failure: Mutex<Option<(String, Output)>>,
}

impl Work {
    pub(crate) fn new(command: Arc<[OsString]>) -> Self {
        let failure = Mutex::new(None);
        Self { command, failure }
    }

    /// Runs the command again and again, and tells the world each outcome. It returns only with an error.
    pub(crate) async fn repeat(&self, listener: &Listener, variables: &Variables) -> Result<(), Error> {
        loop {
            sleep(PAUSE).await;
            if !listener.with_world(World::drill_work_started).await? {
                continue;
            }
            let deadline = async {
                sleep(TIMEOUT).await;
                Ok(Stop::Failure(format!(
                    "the command did not end within {}s",
                    TIMEOUT.as_secs()
                )))
            };
            let (failure, output) = process::run(&self.command, variables, deadline).await?;
            let has_succeeded = failure.is_none();
            *self.failure.lock().unwrap_or_else(PoisonError::into_inner) =
                failure.map(|failure| (failure.cause, output));
            listener
                .with_world(move |world| world.drill_work_finished(has_succeeded))
                .await?;
        }
    }

    pub(crate) fn take_failure(&self) -> Option<(String, Output)> {
        self.failure.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

pub(crate) fn describe_failure((cause, output): (String, Output), world: &World) -> Result<String, Error> {
    Ok(format!("--work: {cause}{}", output.into_quote(SHOWN_LINES, world)?))
}
