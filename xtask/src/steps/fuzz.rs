//! `cargo xtask soak parsers`: runs the targets of `tests/fuzz` under libFuzzer.

use std::fs;

use pico_args::Arguments;

use super::target;
use crate::args;
use crate::cmd::{Cmd, cmd};

const CORPUS: &str = "tests/fuzz/corpus";

/// The coverage instrumentation that libFuzzer needs. Safe Rust needs no sanitizer, so a stable compiler will do. A
/// failed debug assertion is a finding too.
const RUSTFLAGS: &str = "--cfg fuzzing -Copt-level=1 -Cdebug-assertions \
    -Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-level=3 \
    -Cllvm-args=-sanitizer-coverage-inline-8bit-counters -Cllvm-args=-sanitizer-coverage-pc-table \
    -Cllvm-args=-sanitizer-coverage-trace-compares";

/// An input fails if it takes more memory or time than this.
const LIMITS: &str = "-rss_limit_mb=1024 -timeout=10";

/// Fuzzes one target or all of them. Returns whether none failed.
pub(super) fn soak(mut arguments: Arguments) -> Result<bool, String> {
    let folders = fs::read_dir(CORPUS).map_err(|error| format!("cannot read {CORPUS}: {error}"))?;
    let mut names: Vec<String> = folders
        .flatten()
        .map(|entry| entry.file_name().display().to_string())
        .collect();
    names.sort();
    let choices: Vec<&str> = names.iter().map(String::as_str).collect();
    let only = args::choice(&mut arguments, "--target", &choices)?;
    let minutes = arguments.opt_value_from_str("--minutes");
    let minutes: u32 = minutes.map_err(|error| format!("--minutes: {error}"))?.unwrap_or(10);
    args::end(arguments)?;

    // With an explicit target, the flags do not apply to build scripts and macros.
    let (folder, host) = (target("fuzz"), host()?);
    let build = cmd(format!(
        "cargo build --quiet --package quorate-fuzz --profile trial --target {host} --target-dir"
    ));
    if !run(&build.arg(&folder).env("RUSTFLAGS", RUSTFLAGS))? {
        return Ok(false);
    }
    let mut has_passed = true;
    for name in only.map_or(names, |name| vec![name]) {
        let found = format!("{folder}/corpus/{name}");
        fs::create_dir_all(&found).map_err(|error| format!("cannot create {found}: {error}"))?;
        let seconds = 60 * u64::from(minutes.max(1));
        let fuzzer = cmd(format!(
            "{folder}/{host}/trial/fuzz {LIMITS} -max_total_time={seconds} -verbosity=0"
        ))
        .arg("-print_final_stats=1")
        .arg(format!("-artifact_prefix={folder}/{name}-"))
        .arg(found)
        .arg(format!("{CORPUS}/{name}"));
        has_passed &= run(&fuzzer.env("FUZZ_TARGET", name))?;
    }
    Ok(has_passed)
}

fn host() -> Result<String, String> {
    let output = cmd("rustc --print host-tuple").command().output();
    let output = output.map_err(|error| format!("cannot start rustc: {error}"))?;
    Ok(String::from_utf8_lossy(&output.stdout).trim().into())
}

fn run(line: &Cmd) -> Result<bool, String> {
    println!("$ {line}");
    let status = line.command().status();
    Ok(status
        .map_err(|error| format!("cannot start {line}: {error}"))?
        .success())
}
