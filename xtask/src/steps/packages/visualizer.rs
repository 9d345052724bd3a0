//! The visualizer, and the lab that it loads when a tour breaks a rule.

use super::javascript::{CODEC, GLUE_GENERATOR, Module, NPM_TOOLS, TRACE, compile, module, npm_tools, wrap};
use super::{BUILD, NPM_PACKAGE, Purpose};
use crate::cmd::cmd;
use crate::env::Tool;
use crate::step::{Language, Step};

/// The step that builds the lab: the simulator as WebAssembly with `broken-rules`.
pub(crate) const LAB: &str = "lab";
/// The step that builds the visualizer, as a site and as a single file.
pub(crate) const VISUALIZER: &str = "visualizer";
/// The step that builds the site which `cargo xtask demo` serves.
pub(crate) const DEMO_PAGE: &str = "demo page";

const TOOLS: &str = "visualizer tools";

/// The lab replaces the package's `sim` module. It must use that name, because its imports are resolved by it.
const LAB_MODULE: Module = Module {
    features: "sim,broken-rules",
    known_as: "sim",
    ..module("lab")
};

fn lab(purpose: Purpose) -> Step {
    let step = Step::build(Language::JavaScript, LAB)
        .after(&[GLUE_GENERATOR, NPM_TOOLS])
        .needs(&[Tool::Wasm, Tool::Node])
        .exclusive(BUILD);
    wrap(compile(step, LAB_MODULE, purpose), LAB_MODULE, &purpose.lab(), purpose)
}

/// Returns the steps that build the visualizer from the packed npm package, the lab, and the corpus scenarios, which
/// are its tours.
pub(crate) fn visualizer(purpose: Purpose) -> Vec<Step> {
    let package = "visualizer/node_modules/quorate";
    vec![
        lab(purpose),
        visualizer_tools(),
        Step::build(Language::JavaScript, VISUALIZER)
            .after(&[NPM_PACKAGE, LAB, TOOLS])
            .run(cmd(format!("rm -rf {package}")))
            .run(cmd(format!("mkdir -p {package}")))
            .run(cmd(format!(
                "tar -xzf {} --strip-components=1 -C {package}",
                purpose.tarball()
            )))
            .run(purpose.with_dist_env(cmd("npm run build").dir("visualizer"))),
    ]
}

pub(crate) fn visualizer_tools() -> Step {
    npm_tools(TOOLS, "visualizer")
}

/// Returns the steps that build the demo's site. They need `glue_generator` and [`visualizer_tools`] in the plan.
///
/// The site does not wait for the npm package: Vite's mode `demo` bundles the package's sources with three modules.
pub(crate) fn demo_page() -> Vec<Step> {
    const MODULES: &str = "demo modules";
    let purpose = Purpose::Demo;
    let mut modules = Step::build(Language::JavaScript, MODULES)
        .needs(&[Tool::Wasm])
        .exclusive(BUILD);
    let mut page = Step::build(Language::JavaScript, DEMO_PAGE).after(&[MODULES, GLUE_GENERATOR, TOOLS]);
    for module in [LAB_MODULE, CODEC, TRACE] {
        modules = compile(modules, module, purpose);
        page = wrap(page, module, &purpose.lab(), purpose);
    }
    let vite = cmd("node node_modules/vite/bin/vite.js build --mode demo").dir("visualizer");
    vec![modules, page.run(purpose.with_dist_env(vite))]
}
