//! Functions for a sentinel's configuration file and scripts.

use pyo3::prelude::*;
use quorate::sentinel;

use crate::data::Keys;
use crate::error;

/// Returns the directives of a configuration file that a `Sentinel` does not apply, such as ``port`` and ``bind``.
///
/// Each is a list of words, with its name in lower case. Apply them, or warn the user that you do not. Refuse to start
/// rather than ignore one that restricts access. Raises `SettingError` for a malformed or unsupported line.
///
/// >>> from quorate.sentinel import driver_directives
/// >>> driver_directives(["PORT 26380", "requirepass secret", 'dir "/my data"'])
/// [['port', '26380'], ['dir', '/my data']]
#[pyfunction]
pub(crate) fn driver_directives(lines: Vec<String>) -> PyResult<Vec<Vec<String>>> {
    sentinel::driver_directives(&lines).map_err(error::sentinel)
}

/// Merges the lines of a `Persist` into the lines of a configuration file, and returns the result.
///
/// Comments and other directives are kept.
///
/// >>> from quorate.sentinel import rewrite_config
/// >>> rewrite_config(["SENTINEL current-epoch 1", "port 26380"], ["sentinel current-epoch 2"])
/// ['sentinel current-epoch 2', 'port 26380']
#[pyfunction]
pub(crate) fn rewrite_config(file: Vec<String>, persisted: Vec<String>) -> Vec<String> {
    sentinel::rewrite_config(&file, &persisted)
}

/// Returns the script paths that a ``SENTINEL SET`` command would set.
///
/// Report each missing one with `Sentinel.script_missing` before you pass the command to the sentinel.
///
/// >>> from quorate.sentinel import script_paths
/// >>> script_paths(["SENTINEL", "SET", "mymaster", "notification-script", "/etc/notify.sh"])
/// ['/etc/notify.sh']
#[pyfunction]
pub(crate) fn script_paths(argv: Keys<'_>) -> PyResult<Vec<String>> {
    let args = argv.to_vecs()?;
    Ok(sentinel::script_paths(
        &args.iter().map(Vec::as_slice).collect::<Vec<_>>(),
    ))
}
