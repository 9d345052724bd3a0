//! The `quorate` command.

use std::process::ExitCode;

fn main() -> ExitCode {
    quorate_cli::run(std::env::args_os(), None).into()
}
