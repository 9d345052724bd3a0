//! Builds and installs the tools that other steps run.

use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};
use crate::steps::target;

/// The step that builds `quorate-glue`.
pub(super) const GLUE_GENERATOR: &str = "glue generator";

/// The step that builds `quorate-docs`.
pub(crate) const DOCS_GENERATOR: &str = "docs generator";

/// The step that installs `wasm-opt`, and the libraries that the JavaScript tests use.
pub(crate) const NPM_TOOLS: &str = "npm tools";

/// Builds the generator of the JavaScript glue.
pub(crate) fn glue_generator() -> Step {
    Step::build(Language::JavaScript, GLUE_GENERATOR)
        .locking("target/xtask")
        .run(cmd("cargo build --package quorate-glue --target-dir").arg(target("xtask")))
}

/// Builds the program that copies the core's doc comments into the bindings.
pub(crate) fn docs_generator() -> Step {
    Step::build(Language::Rust, DOCS_GENERATOR)
        .locking("target/xtask")
        .run(cmd("cargo build --package quorate-docs --target-dir").arg(target("xtask")))
}

/// Returns a call of [`docs_generator`]'s program.
pub(crate) fn expand_docs(words: &str) -> Cmd {
    cmd(format!("{}/debug/quorate-docs {words}", target("xtask")))
}

/// Builds the generator of the C header.
pub(crate) fn generator() -> Step {
    Step::build(Language::C, "generator")
        .locking("target/xtask")
        .run(cmd("cargo build --package quorate-generate --target-dir").arg(target("xtask")))
}

/// Returns a call of [`generator`]'s program.
pub(crate) fn generate(words: &str) -> Cmd {
    cmd(format!("{}/debug/quorate-generate {words}", target("xtask")))
}

/// Returns the step that runs `npm ci` in a folder, if its manifest or lock file has changed.
pub(crate) fn npm_tools(name: &'static str, folder: &str) -> Step {
    let [package, lock] = ["package.json", "package-lock.json"].map(|file| format!("{folder}/{file}"));
    Step::build(Language::JavaScript, name)
        .needs(&[Tool::Node])
        .stamp(format!("{folder}/node_modules/.quorate-stamp"), &[&package, &lock])
        .run(cmd("npm ci").dir(folder))
}

/// Returns the command that installs a package of conda-forge in `folder`, which must not exist yet.
pub(crate) fn conda_install(package: &str, folder: &str) -> Cmd {
    cmd(format!(
        "micromamba create -q -y --override-channels -c conda-forge {package} -p"
    ))
    .arg(super::absolute(folder))
}
