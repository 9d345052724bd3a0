//! Compiles WebAssembly modules, and generates their JavaScript glue.

use super::tools::{GLUE_GENERATOR, NPM_TOOLS};
use super::{BUILD, Purpose, build_folder};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};
use crate::steps::target;

/// A WebAssembly module. All are builds of `bindings-js` that share the compiled core.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Module {
    name: &'static str,
    features: &'static str,
    /// The name that the JavaScript glue uses: its own, or that of the module that it replaces.
    known_as: &'static str,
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

/// The Redis client.
const CLIENT: Module = module("client");

/// A simulator with only Raft, which replaces the full one on pages that must load fast.
pub(super) const SMALL: Module = Module {
    known_as: "sim",
    ..module("sim-raft")
};

/// The simulator for the lessons that break a rule.
pub(super) const BROKEN: Module = Module {
    name: "lab",
    features: "sim,broken-rules",
    known_as: "sim",
};

/// The modules' sources. Cargo keeps only the last build of a `cdylib`, so it would compile each module in every run.
const SOURCES: [&str; 9] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "bindings-js/Cargo.toml",
    "bindings-js/src",
    "bindings-shared",
    "core",
    "simulator",
    "trace",
];

/// Returns a step that compiles `modules`, and one that puts them into the folder `to` with their glue.
pub(super) fn steps(names: [&'static str; 2], modules: &[Module], to: &str, purpose: Purpose) -> [Step; 2] {
    let stamp = |name| format!("{}/{name} {purpose:?}.stamp", build_folder());
    let compiled = |module: &Module| format!("{}/{}-{}.wasm", build_folder(), module.name, module.profile(purpose));
    let files = Vec::from_iter(modules.iter().map(compiled));
    let glue_inputs = Vec::from_iter(
        files
            .iter()
            .map(String::as_str)
            .chain(["xtask/glue", "bindings-js/package-lock.json"]),
    );
    let [compiling, gluing] = names.map(|name| Step::build(Language::JavaScript, name));
    let mut compiling = compiling
        .needs(&[Tool::Wasm])
        .locking(BUILD)
        .stamp(stamp(names[0]), &SOURCES);
    let mut gluing = gluing
        .after(&[names[0], GLUE_GENERATOR])
        .stamp(stamp(names[1]), &glue_inputs);
    for (module, file) in modules.iter().zip(&files) {
        let built = format!(
            "{}/wasm32-unknown-unknown/{}/quorate_js.wasm",
            build_folder(),
            module.profile(purpose)
        );
        compiling = compiling
            .run(module.cargo(purpose))
            .run(cmd("cp").arg(built).arg(file))
            .output(file.clone());
        let wasm = format!("{to}/{}_bg.wasm", module.known_as);
        gluing = gluing.run(
            cmd(target("xtask/debug/quorate-glue"))
                .arg(file)
                .arg(to)
                .arg(module.known_as),
        );
        if purpose == Purpose::Release {
            gluing = gluing.after(&[NPM_TOOLS]).run(module.optimize(&wasm));
        }
        gluing = gluing.output(wasm);
    }
    [compiling, gluing]
}

impl Module {
    fn cargo(self, purpose: Purpose) -> Cmd {
        let rules = match purpose {
            Purpose::Demo | Purpose::Trial => ",broken-rules",
            Purpose::Source | Purpose::Release => "",
        };
        cmd("cargo build --package quorate-js --target wasm32-unknown-unknown --profile")
            .arg(self.profile(purpose))
            .words(format!(
                "--no-default-features --features whole-core,{}{rules} --target-dir",
                self.features
            ))
            .arg(build_folder())
    }

    fn profile(self, purpose: Purpose) -> &'static str {
        match purpose {
            Purpose::Demo => "demo",
            Purpose::Trial => "trial",
            Purpose::Source => "source",
            Purpose::Release if self == SMALL => "wasm-small",
            Purpose::Release => "wasm-release",
        }
    }

    fn optimize(self, wasm: &str) -> Cmd {
        let level = match self {
            SMALL => "-Oz --flatten --rereloop -Oz -Oz --strip-target-features",
            // V8 optimizes a huge function after a few calls, which doubles the CPU time of a short process.
            CLIENT => "-O3 --one-caller-inline-max-function-size=100",
            _ => "-O3",
        };
        // The stack comes first and grows down, so only an overflow reaches the lowest 1,024 bytes.
        cmd("bindings-js/node_modules/.bin/wasm-opt --low-memory-unused").words(format!("{level} {wasm} -o {wasm}"))
    }
}
