//! `cargo xtask`: sets up, builds, packages, tests, benchmarks and demonstrates the project.
//!
//! Each command is a list of steps (`steps/`), which `plan` runs. A command line that fails is printed in a form that
//! can be pasted into a shell at the project's root. `--verbose` prints each one before it runs.

mod args;
mod board;
mod cmd;
mod commands;
mod cutter;
mod env;
mod exec;
mod ffi_header;
mod plan;
mod platform;
mod process;
mod report;
mod server;
mod stamp;
mod step;
mod steps;
mod table;

use std::path::PathBuf;
use std::process::ExitCode;

use pico_args::Arguments;

const USAGE: &str = "usage: cargo xtask COMMAND

  demo [--lab | --live] [--no-serve] [--verbose]
                                Serve Quorum Lab on this machine until Ctrl-C. Meanwhile, build the packages and run
                                the same client and simulated failures in Rust, Python, JavaScript and C.
                                --lab       build only Quorum Lab
                                --live      run the client against a temporary redis-server
                                --no-serve  start no web server, and exit when done
                                --verbose   print every command, a Raft diagram, and tables of results and build times
  docs [--no-serve]             Build the manual, the four API references and Quorum Lab as a site in dist/site, and
                                serve it on this machine until Ctrl-C.
                                --no-serve  start no web server, and exit when done
  test [--quick] [--only GROUP | --step NAME...] [--verbose]
                                Run the tests.
                                --quick     only the rules and the corpus: no servers, browsers, packaging or linters
                                --only      run one group: rust, python, js, c or live
                                --step      run the named step and its dependencies; may be repeated
                                --verbose   print every command
  interop                       Run the long tests: the live tests of Python and Node on recent servers, drills, the C
                                tests under valgrind, the comparison of cluster plans with redis-cli, installs from a
                                fresh clone, and the full sweeps of which `test` runs samples.
  interop sentinel PATH         Run the Sentinel tests of the Redis or Valkey source tree at PATH against
                                examples/sentinel. Requires tclsh.
  interop redis-py PATH         Run the command tests of the redis-py source tree at PATH against a real and a
                                simulated server, and list the differences.
  dist [--only PART | --lab | --check] [--verbose]
                                Build the release artifacts: dist/*.whl, dist/*.tgz, dist/c, dist/command,
                                dist/visualizer and dist/reference.
                                --only      build one part: python, js, c, command, visualizer, reference, or wheels
                                            (Python wheels for all supported platforms)
                                --lab       build only dist/lab: the simulator for browsers, with safety rules that
                                            can be disabled for teaching
                                --check     also run the package tests on the artifacts, and build and test dist/site
                                --verbose   print every command
  release [--tag TAG] [--platform NAME]
                                Build and test the files to publish, in dist/release: the sdist, the npm packages, the
                                crates and the Lab's site.
                                --platform  instead the wheel, the C libraries and the command for linux-, musl- or
                                            macos- with x86_64 or arm64, or for windows-x86_64
                                --tag       refuse unless TAG is `v` and the version
  prepare                       Build bindings-js/dist quickly. npm runs this when it installs from git.
  gen [--check | --commands | --version VERSION]
                                Regenerate the C headers, the Python stubs, the tagged Python docstrings and the
                                clients' command methods.
                                --commands  regenerate only the command methods, which needs no build
                                --check     write nothing, and fail if they are out of date
                                --version   first set the version of all packages
  bench [SUITE] [--json]        Benchmark Quorate against other libraries. Runs all suites, or one of: client, cluster,
                                drop-ins, etcd, failover, growth, handler, raft, raft-kv, resharding, resp,
                                revision, sentinel, server, simulator, slots, startup, testing, visualizer.
                                --json      print one JSON object per result instead of a table
  conformance raft|sentinel|revision PATH...
                                Replay etcd-io/raft's test scripts, or recordings of real sentinels or etcd, from the
                                given files or directories. Print where Quorate differs.
  soak client [--driver D] [--topology T] [--workload W] [--minutes N] [--seed S]
                                Run the client's drivers against real servers under random faults, and check the
                                client's guarantees.
  soak parsers [--target T] [--minutes N]
                                Fuzz each parser for N minutes (default 10), with 1 GB of memory. Needs a C++ compiler.
  soak raft|sentinel|cluster|revision [--seeds N] [--from S] [--jobs J] [--broken RULE]
                                Run N simulations with random faults, starting at seed S, J in parallel. Print each
                                failure as a script that reproduces it.
                                --broken    disable a safety rule, to check that the simulator detects the result
  soak raft-progress [--seeds N] [--from S]
                                Check Raft's progress guarantee on N groups with random settings, calls and faults.
  record                        Re-record the replies of a real redis-server into tests/corpus/recordings.

Missing tools are installed automatically where possible. Otherwise the command to install them is printed.";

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

/// Runs the command. Returns whether it succeeded.
fn run() -> Result<bool, String> {
    let root = root()?;
    let here = std::env::current_dir().map_err(|error| format!("cannot get the current directory: {error}"))?;
    std::env::set_current_dir(&root).map_err(|error| format!("cannot enter {}: {error}", root.display()))?;
    let mut args = Arguments::from_env();
    match args.subcommand().map_err(|error| error.to_string())?.as_deref() {
        Some("demo") => steps::demo::demo(args),
        Some("docs") => steps::site::docs(args),
        Some("test") => steps::test::test(args),
        Some("interop") => steps::test::interop(args),
        Some("dist") => steps::dist::dist(args),
        Some("prepare") => steps::dist::prepare(args),
        Some("release") => steps::release::release(args),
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
        Some(other) => Err(format!("unknown command {other:?}\n\n{USAGE}")),
    }
}

/// Returns the project's root: the parent of this package's folder, which cargo passes in `CARGO_MANIFEST_DIR`.
fn root() -> Result<PathBuf, String> {
    let package = std::env::var_os("CARGO_MANIFEST_DIR")
        .ok_or("CARGO_MANIFEST_DIR is not set; run this program as `cargo xtask`")?;
    let package = PathBuf::from(package);
    Ok(package
        .parent()
        .ok_or("this package has no parent folder")?
        .to_path_buf())
}
