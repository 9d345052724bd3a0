//! Builds the npm package: its WebAssembly modules and their JavaScript glue.

use super::{BUILD, DEMO_PAGE, Purpose, absolute, build_folder};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};
use crate::steps::target;

/// The step that builds the package.
pub(crate) const NPM_PACKAGE: &str = "npm package";

/// The step that builds `quorate-glue`.
pub(super) const GLUE_GENERATOR: &str = "glue generator";

/// The step that builds `quorate-docs`.
pub(crate) const DOCS_GENERATOR: &str = "docs generator";

/// The step that installs the tools of `bindings-js`.
pub(super) const NPM_TOOLS: &str = "npm tools";

/// A WebAssembly module.
#[derive(Clone, Copy)]
pub(super) struct Module {
    pub(super) name: &'static str,
    /// The features of `bindings-js` that it is built with.
    pub(super) features: &'static str,
    /// The name that the JavaScript glue uses: its own, or that of the module that it replaces.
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

/// The checker of Raft traces.
pub(super) const TRACE: Module = module("trace");

/// The package's modules. They are separate so that users load only the ones that they import.
const MODULES: [Module; 11] = [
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
    TRACE,
];

/// Where the package's build script finds the modules and their glue.
const PKG: &str = "bindings-js/pkg";

/// The feature that allows disabling safety rules of the state machines.
const BROKEN_RULES: &str = "broken-rules";

/// A simulator with only Raft, which replaces the full one on pages that must load fast.
const SMALL: Module = Module {
    known_as: "sim",
    ..module("sim-raft")
};

pub(crate) fn javascript(purpose: Purpose) -> Vec<Step> {
    let mut steps = vec![glue_generator(), docs_generator(), npm_tools(NPM_TOOLS, "bindings-js")];
    steps.extend(match purpose {
        Purpose::Release => release_modules(),
        Purpose::Demo | Purpose::Trial => quick_modules(purpose),
    });
    let names: Vec<&str> = steps.iter().map(|step| step.name).collect();
    let dist = absolute(&purpose.dist());
    steps.push(
        Step::build(Language::JavaScript, NPM_PACKAGE)
            .after(&names)
            .needs(&[Tool::Node])
            .run(purpose.with_dist_env(cmd("npm run build").dir("bindings-js")))
            .run(expand_docs("typescript bindings-js/dist"))
            .run(cmd("mkdir -p").arg(&dist))
            .run(cmd("npm pack --pack-destination").arg(&dist).dir("bindings-js")),
    );
    steps
}

/// Returns the steps that build the modules for tests or for the demo.
fn quick_modules(purpose: Purpose) -> Vec<Step> {
    let mut modules = MODULES.to_vec();
    if purpose == Purpose::Trial {
        return module_steps(["wasm", "wasm glue"], &modules, BUILD, purpose).into();
    }
    // The demo's page has already built the codec and the checker, and its simulator replaces both of the package's.
    modules.retain(|module| ![CODEC.known_as, TRACE.known_as, SMALL.known_as].contains(&module.known_as));
    let (lab, small) = (purpose.lab(), format!("{PKG}/{}", SMALL.name));
    let [compiled, glued] = module_steps(["wasm", "wasm glue"], &modules, BUILD, purpose);
    let glued = glued
        .after(&[DEMO_PAGE])
        .run(cmd(format!("mkdir -p {small}")))
        .run(cmd(format!("cp -r {lab}/. {PKG}")))
        .run(cmd(format!("cp {lab}/sim_bg.wasm {small}")));
    vec![compiled, glued]
}

/// Returns the steps that build the modules to be shipped.
///
/// A release compilation uses one core, so the work is split for others to overlap with it. The Raft simulator has a
/// profile of its own, which cargo locks separately, and the largest module is optimized while the rest compile.
fn release_modules() -> Vec<Step> {
    const SIMULATOR: &str = "wasm simulator";
    let purpose = Purpose::Release;
    let mut others = MODULES.to_vec();
    others.retain(|module| module.known_as != SMALL.known_as);
    let mut steps = Vec::from(module_steps(
        [SIMULATOR, "wasm simulator glue"],
        &[module("sim")],
        BUILD,
        purpose,
    ));
    steps.extend(module_steps(
        ["wasm Raft simulator", "wasm Raft simulator glue"],
        &[SMALL],
        SMALL.name,
        purpose,
    ));
    let [compiled, glued] = module_steps(["wasm", "wasm glue"], &others, BUILD, purpose);
    steps.extend([compiled.not_before(SIMULATOR), glued]);
    steps
}

/// Returns a step that compiles `modules` while it holds `lock`, and one that generates their glue.
fn module_steps(names: [&'static str; 2], modules: &[Module], lock: &'static str, purpose: Purpose) -> [Step; 2] {
    let [compiling, gluing] = names.map(|name| Step::build(Language::JavaScript, name));
    let mut compiling = compiling.needs(&[Tool::Wasm]).exclusive(lock);
    let mut gluing = gluing
        .after(&[names[0], GLUE_GENERATOR, NPM_TOOLS])
        .needs(&[Tool::Node]);
    for &module in modules {
        compiling = compile(compiling, module, purpose);
        gluing = wrap(gluing, module, PKG, purpose);
    }
    [compiling, gluing]
}

/// Builds the generator of the JavaScript glue.
pub(crate) fn glue_generator() -> Step {
    Step::build(Language::JavaScript, GLUE_GENERATOR)
        .exclusive("target/xtask")
        .run(cmd("cargo build --package quorate-glue --target-dir").arg(target("xtask")))
}

/// Builds the program that copies the core's doc comments into the bindings.
pub(crate) fn docs_generator() -> Step {
    Step::build(Language::Rust, DOCS_GENERATOR)
        .exclusive("target/xtask")
        .run(cmd("cargo build --package quorate-docs --target-dir").arg(target("xtask")))
}

/// Returns a call of [`docs_generator`]'s program.
pub(crate) fn expand_docs(words: &str) -> Cmd {
    cmd(format!("{}/debug/quorate-docs {words}", target("xtask")))
}

/// Builds the generator of the C header.
pub(crate) fn generator() -> Step {
    Step::build(Language::C, "generator")
        .exclusive("target/xtask")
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

/// Compiles a module. All modules are builds of one crate that share the compiled core, so each is copied away before
/// the next overwrites it.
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

/// Returns the path that a compiled module is copied to.
fn compiled(module: Module, purpose: Purpose) -> String {
    format!("{}/{}-{}.wasm", build_folder(), module.name, profile(purpose))
}

/// Generates the JavaScript glue of a compiled module in `to`. For a release, also runs `wasm-opt`.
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
        "-Oz --flatten --rereloop -Oz -Oz --strip-target-features"
    } else {
        "-O3"
    };
    // The stack comes first and grows down, so only an overflow reaches the lowest 1,024 bytes.
    step.run(cmd(format!(
        "bindings-js/node_modules/.bin/wasm-opt --low-memory-unused {level} {wasm} -o {wasm}"
    )))
}
