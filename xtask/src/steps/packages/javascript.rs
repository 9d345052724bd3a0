//! The npm package: its WebAssembly modules, and what is made around them.

use super::{BUILD, DEMO_PAGE, Purpose, absolute, build_folder};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};
use crate::steps::target;

/// The step that makes the package.
pub(crate) const NPM_PACKAGE: &str = "npm package";

/// The step that builds `quorate-glue`.
pub(super) const GLUE_GENERATOR: &str = "glue generator";

/// The step that builds `quorate-docs`.
pub(crate) const DOCS_GENERATOR: &str = "docs generator";

/// A WebAssembly module.
#[derive(Clone, Copy)]
pub(super) struct Module {
    pub(super) name: &'static str,
    /// The features of `bindings-js` that it has.
    pub(super) features: &'static str,
    /// The name that its JavaScript knows it by: its own, or that of the module in whose place it stands.
    pub(super) known_as: &'static str,
}

pub(super) const fn module(name: &'static str) -> Module {
    Module {
        name,
        features: name,
        known_as: name,
    }
}

/// The RESP codec.
pub(super) const CODEC: Module = Module {
    features: "resp",
    ..module("quorate")
};

/// The modules of the package: nobody loads what they do not import.
const MODULES: [Module; 10] = [
    CODEC,
    module("client"),
    module("cluster"),
    module("gateway"),
    module("node"),
    module("raft"),
    module("revision"),
    module("sentinel"),
    module("sim"),
    SMALL,
];

/// Where the package's build script finds the modules and their glue.
const PKG: &str = "bindings-js/pkg";

/// The feature by which rules of the machines can be broken.
const BROKEN_RULES: &str = "broken-rules";

/// Worlds of Raft alone, in the place of all worlds, for pages that have to load fast.
const SMALL: Module = Module {
    known_as: "sim",
    ..module("sim-raft")
};

pub(crate) fn javascript(purpose: Purpose) -> Vec<Step> {
    let wasm = Step::build(Language::JavaScript, "wasm")
        .needs(&[Tool::Wasm])
        .alone_in(BUILD);
    let package = Step::build(Language::JavaScript, NPM_PACKAGE)
        .after(&[GLUE_GENERATOR, DOCS_GENERATOR, "wasm", "npm tools"])
        .needs(&[Tool::Node]);
    let mut modules = MODULES.to_vec();
    let package = if purpose == Purpose::Demo {
        // The demo's page has the codec already, and its simulator stands in for both of the package's.
        modules.retain(|module| ![CODEC.known_as, SMALL.known_as].contains(&module.known_as));
        let (lab, small) = (purpose.lab(), format!("{PKG}/{}", SMALL.name));
        package
            .after(&[DEMO_PAGE])
            .run(cmd(format!("mkdir -p {small}")))
            .run(cmd(format!("cp -r {lab}/. {PKG}")))
            .run(cmd(format!("cp {lab}/sim_bg.wasm {small}")))
    } else {
        package
    };
    let package = modules
        .iter()
        .fold(package, |step, &module| wrap(step, module, PKG, purpose));
    let dist = absolute(&purpose.dist());
    vec![
        glue_generator(),
        docs_generator(),
        modules
            .into_iter()
            .fold(wasm, |step, module| compile(step, module, purpose)),
        npm_tools("npm tools", "bindings-js"),
        package
            .run(purpose.tell(cmd("npm run build").dir("bindings-js")))
            .run(expand_docs("typescript bindings-js/dist"))
            .run(cmd("mkdir -p").arg(&dist))
            .run(cmd("npm pack --pack-destination").arg(&dist).dir("bindings-js")),
    ]
}

/// Builds the generator of the JavaScript glue.
pub(crate) fn glue_generator() -> Step {
    Step::build(Language::JavaScript, GLUE_GENERATOR)
        .alone_in("target/xtask")
        .run(cmd("cargo build --package quorate-glue --target-dir").arg(target("xtask")))
}

/// Builds the program that copies the core's doc comments into the bindings.
pub(crate) fn docs_generator() -> Step {
    Step::build(Language::Rust, DOCS_GENERATOR)
        .alone_in("target/xtask")
        .run(cmd("cargo build --package quorate-docs --target-dir").arg(target("xtask")))
}

/// Returns a call of [`docs_generator`]'s program.
pub(crate) fn expand_docs(words: &str) -> Cmd {
    cmd(format!("{}/debug/quorate-docs {words}", target("xtask")))
}

/// Builds the generator of the C header.
pub(crate) fn generator() -> Step {
    Step::build(Language::C, "generator")
        .alone_in("target/xtask")
        .run(cmd("cargo build --package quorate-generate --target-dir").arg(target("xtask")))
}

/// A call of [`generator`]'s program.
pub(crate) fn generate(words: &str) -> Cmd {
    cmd(format!("{}/debug/quorate-generate {words}", target("xtask")))
}

/// The step that installs what a folder's lock file names, if that has changed.
pub(crate) fn npm_tools(name: &'static str, folder: &str) -> Step {
    let [package, lock] = ["package.json", "package-lock.json"].map(|file| format!("{folder}/{file}"));
    Step::build(Language::JavaScript, name)
        .needs(&[Tool::Node])
        .stamp(format!("{folder}/node_modules/.quorate-stamp"), &[&package, &lock])
        .run(cmd("npm ci").dir(folder))
}

/// Compiles a module. All come from one crate, over one compiled core, so each is put aside before the next is built.
pub(super) fn compile(step: Step, module: Module, purpose: Purpose) -> Step {
    let small = module.name == SMALL.name;
    let profile = match purpose {
        Purpose::Release if small => "wasm-small",
        _ => profile(purpose),
    };
    let shipped = purpose == Purpose::Release;
    let features = module.features;
    let rules = match shipped || features.contains(BROKEN_RULES) {
        true => String::new(),
        false => format!(",{BROKEN_RULES}"),
    };
    let folder = build_folder();
    let build = cmd("cargo build --package quorate-js --target wasm32-unknown-unknown --profile")
        .arg(profile)
        .arg("--no-default-features")
        .arg("--features")
        .arg(format!("whole-core,{features}{rules}"))
        .arg("--target-dir")
        .arg(&folder);
    let built = format!("{folder}/wasm32-unknown-unknown/{profile}/quorate_js.wasm");
    step.run(build)
        .run(cmd(format!("cp {built} {}", compiled(module, purpose))))
}

fn profile(purpose: Purpose) -> &'static str {
    match purpose {
        Purpose::Demo => "demo",
        Purpose::Trial => "trial",
        Purpose::Release => "wasm-release",
    }
}

/// Where a module is put aside.
fn compiled(module: Module, purpose: Purpose) -> String {
    format!("{}/{}-{}.wasm", build_folder(), module.name, profile(purpose))
}

/// Puts JavaScript around a compiled module, into `to`, and makes the module small if it is to be shipped.
pub(super) fn wrap(step: Step, module: Module, to: &str, purpose: Purpose) -> Step {
    let Module { name, known_as, .. } = module;
    let to = match name == SMALL.name {
        true => format!("{to}/{name}"),
        false => to.to_owned(),
    };
    let (glue, input) = (target("xtask/debug/quorate-glue"), compiled(module, purpose));
    let step = step.run(cmd(format!("{glue} {input} {to} {known_as}")));
    if purpose != Purpose::Release {
        return step;
    }
    let wasm = format!("{to}/{known_as}_bg.wasm");
    let level = if name == SMALL.name {
        "-Oz --flatten --rereloop -Oz -Oz"
    } else {
        "-O3"
    };
    step.run(cmd(format!(
        "bindings-js/node_modules/.bin/wasm-opt {level} {wasm} -o {wasm}"
    )))
}
