//! Builds the npm package.

use super::tools::{NPM_TOOLS, docs_generator, expand_docs, glue_generator, npm_tools};
use super::wasm::{self, CODEC, SMALL, module};
use super::{Purpose, absolute};
use crate::cmd::cmd;
use crate::step::{Language, Step};

/// The step that builds the package.
pub(crate) const NPM_PACKAGE: &str = "npm package";

/// The step that puts the modules which the Lab needs into [`PKG`].
pub(super) const LAB_MODULES: &str = "wasm simulator glue";

/// Where the package's build script finds the modules and their glue.
pub(super) const PKG: &str = "bindings-js/pkg";

pub(crate) fn javascript(purpose: Purpose) -> Vec<Step> {
    let mut steps = modules(purpose);
    steps.extend([
        glue_generator(),
        docs_generator(),
        npm_tools("npm build tools", "bindings-js/scripts"),
    ]);
    let names: Vec<&str> = steps.iter().map(|step| step.name).collect();
    let inputs = [
        PKG,
        "LICENSE-THIRD-PARTY",
        "bindings-js/README.md",
        "bindings-js/package.json",
        "bindings-js/scripts",
        "bindings-js/ts",
        "bindings-js/tsconfig.json",
        "bindings-js/tsconfig.portable.json",
        "xtask/docs",
    ];
    let mut package = Step::build(Language::JavaScript, NPM_PACKAGE)
        .after(&names)
        .stamp(format!("{}/npm.stamp", super::build_folder()), &inputs)
        .output("bindings-js/dist".into())
        .run(purpose.with_dist_env(cmd("node bindings-js/scripts/build.mjs")))
        .run(expand_docs("typescript bindings-js/dist"));
    if purpose != Purpose::Source {
        let dist = absolute(&purpose.dist());
        package = package
            .run(cmd("mkdir -p").arg(&dist))
            .run(cmd("npm pack --pack-destination").arg(&dist).dir("bindings-js"))
            .output(purpose.tarball());
    }
    steps.extend([package, npm_tools(NPM_TOOLS, "bindings-js")]);
    steps
}

/// Returns the steps that fill [`PKG`]. The modules are separate so that users load only the ones that they import.
fn modules(purpose: Purpose) -> Vec<Step> {
    const RAFT: [&str; 2] = ["wasm Raft simulator", "wasm Raft simulator glue"];
    let of_lab = [module("sim"), CODEC, module("trace")];
    let others = ["client", "cluster", "gateway", "node", "raft", "revision", "sentinel"].map(module);
    let mut steps = Vec::from(wasm::steps(["wasm simulator", LAB_MODULES], &of_lab, PKG, purpose));
    steps.extend(wasm::steps(["wasm", "wasm glue"], &others, PKG, purpose));
    let folder = format!("{PKG}/sim-raft");
    let [compiling, gluing] = wasm::steps(RAFT, &[SMALL], &folder, purpose);
    match purpose {
        // It has a profile of its own, which cargo locks separately.
        Purpose::Release => steps.extend([compiling.locking(RAFT[0]), gluing]),
        Purpose::Trial => steps.extend([compiling, gluing]),
        // The full simulator stands in, which saves a second compilation.
        Purpose::Demo | Purpose::Source => steps.push(
            Step::build(Language::JavaScript, RAFT[0])
                .after(&[LAB_MODULES])
                .run(cmd("mkdir -p").arg(&folder))
                .run(cmd(format!("cp -p {PKG}/sim_bg.wasm {folder}"))),
        ),
    }
    steps
}
