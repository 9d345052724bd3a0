//! `cargo xtask dist`: builds the optimized release packages in `dist`. `--check` also tests them as installed
//! packages.
//!
//! `--lab` builds only the lab: the simulator as WebAssembly with `broken-rules`, for teaching and tests. It is not
//! part of any package. The visualizer loads it when a tour breaks a rule.

use std::fs;

use pico_args::Arguments;

use super::packages::{
    C_LIBRARY, COMMAND_LAB, LAB, NPM_PACKAGE, Purpose, VISUALIZER, WHEEL, WHEEL_LAB, add_lab_to_wheels, command,
    packages, visualizer, wheels,
};
use super::{manual, test};
use crate::args;
use crate::board::Progress;
use crate::plan::{self, Outcome};

pub(crate) fn dist(mut args: Arguments) -> Result<bool, String> {
    let only = args::choice(
        &mut args,
        "--only",
        &["python", "js", "c", "command", "visualizer", "reference", "wheels"],
    )?;
    let lab_only = args.contains("--lab");
    let check = args.contains("--check");
    args::end(args)?;
    if check && (only.is_some() || lab_only) {
        return Err("--check tests all packages together: leave out --only and --lab".into());
    }
    let mut steps = packages(Purpose::Release);
    steps.extend(visualizer(Purpose::Release));
    steps.extend(if check {
        test::package_tests(Purpose::Release)
    } else {
        test::install_for_tests(Purpose::Release)
    });
    steps.extend(manual::reference(Purpose::Release));
    steps.extend(command());
    let cross_compile = only.as_deref() == Some("wheels");
    let wheels = if cross_compile { wheels() } else { Vec::new() };
    let built = Vec::from_iter(wheels.iter().map(|step| step.name));
    steps.extend(wheels);
    steps.push(add_lab_to_wheels(if cross_compile { &built } else { &[WHEEL] }));
    // The wheel is installed and inspected only once it is complete. Built alone, it has no Lab.
    let steps = steps
        .into_iter()
        .map(|step| match step.name != WHEEL_LAB && step.after.contains(&WHEEL) {
            true => step.after(&[WHEEL_LAB]),
            false => step,
        });
    let steps = steps.collect();
    let steps = plan::select(steps, |step| match only.as_deref() {
        _ if cross_compile => step.name == WHEEL_LAB,
        _ if lab_only => step.name == LAB,
        Some("python") => step.name == WHEEL,
        Some("js") => step.name == NPM_PACKAGE,
        Some("c") => step.name == C_LIBRARY,
        Some("command") => step.name == COMMAND_LAB,
        Some("reference") => step.name == manual::REFERENCE,
        Some(_) => step.name == VISUALIZER,
        None => true,
    });

    let outcome = plan::run(steps, Progress::Stdout);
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

/// Prints the sizes that the budget tests measured; see `tests/packaging/budgets.mjs`.
fn print_sizes(outcome: &Outcome) {
    println!();
    let lines = outcome.done.iter().flat_map(|done| done.output.lines());
    for size in lines.filter_map(|line| line.strip_prefix("SIZE ")) {
        println!("  {size}");
    }
}

/// Prints the files below a folder, with their sizes.
fn list(folder: &str) -> Result<(), String> {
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
        } else if path.ends_with("share/quorate/lab") {
            println!("  {:>9}  {}/index.html", "", path.display());
        } else if data.is_dir() {
            list(&path.display().to_string())?;
        } else {
            println!("  {:>9}  {}", data.len(), path.display());
        }
    }
    Ok(())
}
