//! A world's report, and the temporary file with its script.

use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use quorate_simulator::World;

use crate::error::Error;

/// Makes the reports of one world. They all name one file, which has the latest script and outlives the command.
#[derive(Debug, Default)]
pub(crate) struct Reporter {
    script_path: Mutex<Option<PathBuf>>,
}

impl Reporter {
    pub(crate) fn report(&self, world: &World) -> Result<String, Error> {
        Ok(world.linked_report(&self.save_script(world)?, lab_address().as_deref()))
    }

    /// Saves the world's script, and returns its path.
    pub(crate) fn save_script(&self, world: &World) -> Result<String, Error> {
        let path = self.save(&world.to_script());
        Ok(path.map_err(Error::io("cannot save the script"))?.display().to_string())
    }

    /// Replaces the file by renaming, so that a reader never sees a part of the script.
    fn save(&self, script: &str) -> io::Result<PathBuf> {
        let mut file = tempfile::Builder::new().prefix("quorate-").suffix(".txt").tempfile()?;
        file.write_all(script.as_bytes())?;
        let mut known = self.script_path.lock().unwrap_or_else(PoisonError::into_inner);
        match &*known {
            Some(path) => Ok(file.persist(path).map(|_| path.clone())?),
            None => Ok(known.insert(file.keep()?.1).clone()),
        }
    }
}

pub(crate) fn lab_address() -> Option<String> {
    std::env::var("QUORATE_LAB").ok()
}
