//! `cargo xtask dist`: builds the optimized release packages in `dist`. `--check` also tests them as installed
//! packages.
//!
//! `--lab` builds only the simulator as WebAssembly with `broken-rules`. The visualizer loads it when a tour breaks a
//! rule. No library contains it.

use std::fs;

use pico_args::Arguments;

use super::packages::{
    C_LIBRARY, COMMAND_LAB, LAB, NPM_PACKAGE, Purpose, VISUALIZER, WHEEL, WHEEL_LAB, command, cross, javascript,
    packages, visualizer, wheel_lab,
};
use super::{manual, site, test};
use crate::args;
use crate::board::Progress;
use crate::cmd::cmd;
use crate::env::Tool;
use crate::plan::{self, Outcome};
use crate::platform::PLATFORMS;
use crate::report::Count;
use crate::step::{Language, Step};

/// The rounded build time of one package, and a bound for plans that contain all of `dist`.
const DURATION_OF_ONE: &str = "about 10 to 20 minutes";
pub(super) const LONGER_THAN_DIST: &str = "over 30 minutes";

pub(crate) fn dist(mut args: Arguments) -> Result<bool, String> {
    let only = args::choice(
        &mut args,
        "--only",
        &["python", "js", "c", "command", "visualizer", "reference", "wheels"],
    )?;
    let lab_only = args.contains("--lab");
    let check = args.contains("--check");
    let progress = args::progress(&mut args);
    args::end(args)?;
    if check && (only.is_some() || lab_only) {
        return Err("--check tests all packages together: leave out --only and --lab".into());
    }
    let mut steps = steps(check);
    let mut wheels = Vec::new();
    if only.as_deref() == Some("wheels") {
        steps.push(cross::tools(&PLATFORMS));
        for wheel in PLATFORMS.map(|platform| cross::wheel(platform, "dist")) {
            wheels.push(wheel.name);
            steps.push(wheel);
        }
    }
    let steps = plan::select(steps, |step| match only.as_deref() {
        Some("wheels") => wheels.contains(&step.name),
        _ if lab_only => step.name == LAB,
        // Alone it needs no Node, and builds the Lab on first use.
        Some("python") => step.name == WHEEL,
        Some("js") => step.name == NPM_PACKAGE,
        Some("c") => step.name == C_LIBRARY,
        Some("command") => step.name == COMMAND_LAB,
        Some("reference") => step.name == manual::REFERENCE,
        Some(_) => step.name == VISUALIZER,
        None => true,
    });

    let duration = match only.as_deref() {
        _ if check => LONGER_THAN_DIST,
        Some("wheels") => LONGER_THAN_DIST,
        Some("python" | "js" | "c") => DURATION_OF_ONE,
        None if lab_only => DURATION_OF_ONE,
        _ => "about 25 minutes",
    };
    plan::announce("Building the release packages", duration, &steps);
    let outcome = plan::run(steps, progress);
    match check {
        true => {
            print_sizes(&outcome);
            outcome.print();
        }
        false => outcome.print_costs(),
    }
    if outcome.succeeded() {
        println!("\nin dist/:");
        list("dist")?;
    }
    Ok(outcome.succeeded())
}

/// `cargo xtask prepare`: builds `bindings-js/dist` for an npm install from git.
pub(crate) fn prepare(args: Arguments) -> Result<bool, String> {
    args::end(args)?;
    let steps = plan::select(javascript(Purpose::Source), |step| step.name == NPM_PACKAGE);
    plan::announce("Building the npm package", "about 7 minutes", &steps);
    plan::require_tools(&steps)?;
    Ok(plan::run(steps, Progress::Brief).succeeded())
}

/// Returns the steps that build the packages for this machine.
pub(super) fn steps(with_tests: bool) -> Vec<Step> {
    let mut steps = packages(Purpose::Release);
    steps.extend(visualizer(Purpose::Release));
    steps.extend(match with_tests {
        true => test::package_tests(Purpose::Release),
        false => test::install_for_tests(Purpose::Release),
    });
    steps.extend(manual::reference(Purpose::Release));
    if with_tests {
        steps.extend(site::checks());
        steps.push(native_sizes());
    }
    steps.extend(command());
    // The wheel is installed and inspected only once it is complete.
    for step in steps.iter_mut().filter(|step| step.after.contains(&WHEEL)) {
        step.after.push(WHEEL_LAB);
    }
    steps.push(wheel_lab());
    steps
}

/// Returns the step that measures the client-only C library.
fn native_sizes() -> Step {
    let test = cmd("node --test --test-reporter=spec tests/packaging/native-sizes.mjs");
    Step::new(Language::Rust, "native sizes", Count::Node)
        .needs(&[Tool::Node])
        .after(&[C_LIBRARY])
        .run(test)
}

/// Prints the sizes that the budget tests measured; see `tests/packaging/budgets.mjs`.
fn print_sizes(outcome: &Outcome) {
    println!();
    let lines = outcome.done.iter().flat_map(|done| done.output.lines());
    for size in lines.filter_map(|line| line.strip_prefix("SIZE ")) {
        println!("  {size}");
    }
}

/// Prints the files below a folder, with their sizes.
pub(super) fn list(folder: &str) -> Result<(), String> {
    let fault = |error| format!("cannot read {folder}: {error}");
    let mut paths: Vec<_> = fs::read_dir(folder)
        .map_err(fault)?
        .flatten()
        .map(|entry| entry.path())
        .collect();
    paths.sort();
    for path in paths {
        let data = fs::symlink_metadata(&path).map_err(fault)?;
        if path.ends_with("reference") {
            println!("  {:>9}  {}/{{python,js}}/index.html", "", path.display());
        } else if path.ends_with(site::FOLDER) || path.join("quorum-lab.js").is_file() {
            println!("  {:>9}  {}/", "", path.display());
        } else if data.is_dir() {
            list(&path.display().to_string())?;
        } else {
            println!("  {:>9}  {}", data.len(), path.display());
        }
    }
    Ok(())
}
