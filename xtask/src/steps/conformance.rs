//! `cargo xtask conformance`: runs the test scripts of other implementations against the core.

use std::path::Path;

use pico_args::Arguments;

use crate::args;
use crate::cmd::cmd;

/// Runs the scripts, and returns whether all passed. Paths are relative to `here`, the user's working directory.
pub(crate) fn conformance(here: &Path, args: Arguments) -> Result<bool, String> {
    let mut line = cmd("cargo run --quiet --package quorate-conformance --");
    for word in args::rest(args)? {
        let path = here.join(&word);
        line = line.arg(match path.exists() {
            true => path.display().to_string(),
            false => word,
        });
    }
    println!("$ {line}");
    let status = line.command().status();
    Ok(status
        .map_err(|error| format!("cannot start cargo: {error}"))?
        .success())
}
