//! `cargo xtask`: sets up, builds, packs, tests, measures and shows the whole project.
//!
//! Each command is a list of steps as data (`steps/`), run by `plan`: every command line is printed before it runs, as a
//! reader could type it at the project's root. `demo` prints only the commands that fail.

mod args;
mod board;
mod cmd;
mod cutter;
mod env;
mod plan;
mod process;
mod report;
mod server;
mod step;
mod steps;
mod table;

use std::path::PathBuf;
use std::process::ExitCode;

use pico_args::Arguments;

const USAGE: &str = "usage: cargo xtask COMMAND

  demo [--live] [--no-serve] [--verbose]
                                serve Quorum Lab on this machine until Ctrl-C; meanwhile build the packages, and run the same client
                                and the same simulated failures in Rust, Python, JavaScript and C.
                                --live runs the client against a redis-server of its own; --no-serve starts no web server and exits;
                                --verbose prints every command, a Raft diagram, and tables of results and build times
  test [--only WHAT | --step NAME...]
                                run the tests; only rust, python, js, c or live; or the steps of these names, and what they need
  interop                       run the long tests: Python's and Node's live tests on Redis 8 and Valkey 9, C's under valgrind, plans beside redis-cli
  interop sentinel PATH         run the Sentinel tests of the Redis or Valkey source tree at PATH against examples/sentinel; needs tclsh
  dist [--only WHAT | --lab | --check]
                                build dist/*.whl, dist/*.tgz, dist/c, dist/visualizer and dist/reference as they are shipped, or only python, js, c,
                                visualizer, reference or wheels, which are those for other machines; or dist/lab: the simulator for browsers, with rules that can be broken, for lessons.
                                --check runs the tests of packages on them
  gen [--check]                 write what is generated: the C header and the Python stubs; --check compares instead
  bench [SUITE] [--json]        measure us beside our peers; suites: cluster, raft, resp,
                                revision, sentinel, simulator, slots, testing, visualizer
  conformance raft|sentinel|revision PATH...
                                run etcd-io/raft's scripts, or recorded runs of sentinels or of etcd, which PATHs name or hold, and print
                                where we differ
  soak client [--driver D] [--topology T] [--minutes N] [--seed S]
                                run the client's drivers against real servers under random faults, and check the client's guarantees
  soak raft|sentinel|cluster|revision [--seeds N] [--from S] [--jobs J] [--broken RULE]
                                run N storms of the simulator, from seed S on, J at a time; print what goes wrong as a script
  record                        write anew what a real redis-server answers, into tests/corpus/recordings

Whatever is missing on the machine is installed, or the command to install it is printed.";

fn main() -> ExitCode {
    match run() {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("xtask: {error}");
            ExitCode::from(2)
        }
    }
}

/// Whether all went well.
fn run() -> Result<bool, String> {
    let root = root()?;
    let here = std::env::current_dir().map_err(|error| format!("cannot tell where we are: {error}"))?;
    std::env::set_current_dir(&root).map_err(|error| format!("cannot enter {}: {error}", root.display()))?;
    let mut args = Arguments::from_env();
    match args.subcommand().map_err(|error| error.to_string())?.as_deref() {
        Some("demo") => steps::demo::demo(args),
        Some("test") => steps::test::test(args),
        Some("interop") => steps::test::interop(args),
        Some("dist") => steps::dist::dist(args),
        Some("gen") => steps::r#gen::r#gen(args),
        Some("bench") => steps::bench::bench(args),
        Some("conformance") => steps::conformance::conformance(&here, args),
        Some("soak") => steps::soak::soak(args),
        Some("record") => {
            args::end(args)?;
            steps::record::record(&root).map(|()| true)
        }
        Some("help") | None => {
            println!("{USAGE}");
            Ok(true)
        }
        Some(other) => Err(format!("there is no command {other:?}\n\n{USAGE}")),
    }
}

/// The project's folder: the parent of this package's, as the cargo that runs us says.
fn root() -> Result<PathBuf, String> {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").ok_or("start me as `cargo xtask`")?;
    let package = PathBuf::from(package);
    Ok(package
        .parent()
        .ok_or("this package has no parent folder")?
        .to_path_buf())
}
