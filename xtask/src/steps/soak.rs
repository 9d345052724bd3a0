//! `cargo xtask soak`: long runs of the simulator's random fault tests, the client's torture test, or the fuzzer.

use pico_args::Arguments;

use super::{fuzz, target, torture};
use crate::args;
use crate::cmd::{Cmd, cmd};

/// Runs the soak test. Returns whether it passed.
pub(crate) fn soak(args: Arguments) -> Result<bool, String> {
    let words = args::rest(args)?;
    if let Some((_, arguments)) = words.split_first().filter(|(first, _)| *first == "client") {
        return torture::soak(arguments.to_vec());
    }
    if let Some((_, arguments)) = words.split_first().filter(|(first, _)| *first == "parsers") {
        return fuzz::soak(Arguments::from_vec(arguments.iter().map(Into::into).collect()));
    }
    if let Some((_, arguments)) = words.split_first().filter(|(first, _)| *first == "raft-progress") {
        let line = cmd("cargo run --quiet --release --package quorate-raft-progress --");
        return run(&arguments.iter().fold(line, |line, word| line.arg(word)));
    }
    let mut line = cmd("cargo run --quiet --release --package quorate-soak");
    if words.iter().any(|word| word == "--broken") {
        // Use a separate folder, so that builds with and without `broken-rules` do not invalidate each other.
        line = line
            .arg("--features")
            .arg("broken-rules")
            .arg("--target-dir")
            .arg(target("lab"));
    }
    line = words.into_iter().fold(line.arg("--"), |line, word| line.arg(word));
    run(&line.arg("--out").arg(target("soak")))
}

fn run(line: &Cmd) -> Result<bool, String> {
    println!("$ {line}");
    let status = line.command().status();
    Ok(status
        .map_err(|error| format!("cannot start cargo: {error}"))?
        .success())
}
