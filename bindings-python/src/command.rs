//! The `quorate` command.

use std::ffi::OsString;
use std::path::PathBuf;

use pyo3::prelude::*;

/// Runs the ``quorate`` command, and returns its exit code. `lab` is the folder of Quorum Lab.
#[pyfunction]
pub(crate) fn run_command(py: Python<'_>, arguments: Vec<OsString>, lab: PathBuf) -> u8 {
    py.detach(|| quorate_cli::run(arguments, Some(lab)))
}
