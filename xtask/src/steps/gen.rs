//! `cargo xtask gen`: writes the generated files that are committed: the C headers, the Python stubs, the tagged
//! docstrings, the command methods and the licence notices. `--check` and `cargo xtask test` only check that they are
//! up to date.

use pico_args::Arguments;

use super::notices::{NOTICES, write_notices};
use super::packages::{
    DOCS_GENERATOR, PYTHON_TOOLS, Purpose, docs_generator, expand_docs, generate, generator, maturin, python_tools,
};
use super::{VERSION, target, version};
use crate::args;
use crate::board::Progress;
use crate::cmd::cmd;
use crate::commands;
use crate::plan;
use crate::report::Count;
use crate::step::{Language, Step};

const HEADERS: &str = "bindings-c/include";
/// The folder that contains the Python package. [`STUBS`], the extension module's stub file, is relative to it.
const PACKAGES: &str = "bindings-python/python";
const STUBS: &str = "quorate/_quorate.pyi";

pub(crate) fn r#gen(mut args: Arguments) -> Result<bool, String> {
    let check = args.contains("--check");
    let only_commands = !check && args.contains("--commands");
    let new_version: Option<String> = match check || only_commands {
        true => None,
        false => args
            .opt_value_from_str("--version")
            .map_err(|error| error.to_string())?,
    };
    args::end(args)?;
    if only_commands {
        return commands::write().map(|_| true);
    }
    if !check {
        version::write(new_version.as_deref().unwrap_or(VERSION))?;
    }
    let mut steps = vec![generator(), docs_generator(), python_tools()];
    steps.extend(if check { checks() } else { writes() });
    Ok(plan::run(steps, Progress::Brief).succeeded())
}

fn writes() -> Vec<Step> {
    vec![
        header(Step::build(Language::C, "header"), HEADERS),
        Step::build(Language::Rust, "notices").act(format!("write {NOTICES}"), || write_notices(NOTICES)),
        Step::build(Language::Rust, "commands").act(format!("expand {}", commands::TABLE), commands::write),
        stubs(Step::build(Language::Python, "stubs"), PACKAGES),
        Step::build(Language::Python, "docstrings")
            .after(&[DOCS_GENERATOR, "stubs", "commands"])
            .run(expand_docs(&format!("python {PACKAGES}"))),
    ]
}

/// Returns the steps that check the generated files. They need [`generator`], [`docs_generator`] and [`python_tools`]
/// in the plan.
pub(crate) fn checks() -> Vec<Step> {
    let folder = target("gen");
    let fresh = format!("{folder}/include");
    let notices = format!("{folder}/{NOTICES}");
    let compare_notices = cmd(format!("diff -u {NOTICES} {notices}"));
    vec![
        Step::new(Language::Rust, "notices are up to date", Count::One)
            .run(cmd(format!("mkdir -p {folder}")))
            .act(format!("write {notices}"), move || write_notices(&notices))
            .run(compare_notices),
        Step::new(Language::Rust, "versions agree", Count::One).act("compare with Cargo.toml", version::check),
        Step::new(Language::Rust, "commands are up to date", Count::One)
            .act(format!("compare with {}", commands::TABLE), commands::check),
        header(Step::new(Language::C, "header is up to date", Count::One), &fresh)
            .run(cmd(format!("diff -ru {HEADERS} {fresh}"))),
        Step::new(Language::Rust, "generator and xtask tests", Count::Cargo)
            .after(&["generator"])
            .locking("target/xtask")
            .run(cmd("cargo test --package quorate-generate --package quorate-docs --target-dir").arg(target("xtask")))
            .run(cmd("cargo test --package xtask --target-dir").arg(target("xtask"))),
        Step::new(Language::Python, "docstrings are up to date", Count::One)
            .after(&[DOCS_GENERATOR])
            .run(expand_docs(&format!("python {PACKAGES} --check"))),
        stubs(Step::new(Language::Python, "stubs are up to date", Count::One), &folder)
            .run(cmd(format!("diff -u {PACKAGES}/{STUBS} {folder}/{STUBS}"))),
    ]
}

fn header(step: Step, out: &str) -> Step {
    step.after(&["generator"])
        .locking("target/xtask")
        .run(generate(&format!("header bindings-c {out}")))
}

/// Generating stubs builds the extension module with the wheel's flags and target folder.
fn stubs(step: Step, out: &str) -> Step {
    step.after(&[PYTHON_TOOLS])
        .locking(Purpose::Trial.resource())
        .run(maturin("generate-stubs", Purpose::Trial).arg("--out").arg(out))
}
