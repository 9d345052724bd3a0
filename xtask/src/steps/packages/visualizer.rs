//! The visualizer, and the lab that it loads when a tour breaks a rule.

use super::javascript::{LAB_MODULES, PKG};
use super::wasm::{self, BROKEN};
use super::{NPM_PACKAGE, Purpose, absolute, npm_tools};
use crate::cmd::cmd;
use crate::step::{Language, Step};

/// The step that builds the lab: the simulator as WebAssembly with `broken-rules`.
pub(crate) const LAB: &str = "lab";
/// The step that builds the visualizer, as a site, as a single file and as an npm package.
pub(crate) const VISUALIZER: &str = "visualizer";
/// The step that builds the site which `cargo xtask demo` serves.
pub(crate) const DEMO_PAGE: &str = "demo page";
/// The step that installs Vite, and the library with which tests drive a browser.
pub(crate) const VISUALIZER_TOOLS: &str = "visualizer tools";

/// Returns the steps that build the visualizer from the packed npm package, the lab, and the corpus scenarios, which
/// are its tours. They need the package's steps in the plan.
pub(crate) fn visualizer(purpose: Purpose) -> Vec<Step> {
    let mut steps = match purpose {
        Purpose::Source | Purpose::Release => wasm::steps(["wasm lab", LAB], &[BROKEN], &purpose.lab(), purpose).into(),
        // Here the package's own simulator can break rules.
        Purpose::Demo | Purpose::Trial => vec![copy_modules(LAB, purpose)],
    };
    let (package, dist) = ("visualizer/node_modules/quorate", absolute(&purpose.dist()));
    steps.extend([
        npm_tools(VISUALIZER_TOOLS, "visualizer"),
        Step::build(Language::JavaScript, VISUALIZER)
            .after(&[NPM_PACKAGE, LAB, VISUALIZER_TOOLS])
            .run(cmd(format!("rm -rf {package}")))
            .run(cmd(format!("mkdir -p {package}")))
            .run(cmd(format!("tar --strip-components=1 -C {package} -xzf")).arg(purpose.tarball()))
            .run(purpose.with_dist_env(cmd("npm run build").dir("visualizer")))
            .run(
                cmd("npm pack --pack-destination")
                    .arg(&dist)
                    .dir(format!("{dist}/visualizer/package")),
            ),
    ]);
    steps
}

/// Returns the step that builds the demo's site. It needs the steps of [`visualizer`] in the plan.
///
/// The site does not wait for the npm package: Vite's mode `demo` bundles the package's sources with three modules.
pub(crate) fn demo_page() -> Step {
    let vite = cmd("node node_modules/vite/bin/vite.js build --mode demo").dir("visualizer");
    copy_modules(DEMO_PAGE, Purpose::Demo)
        .after(&[VISUALIZER_TOOLS])
        .run(Purpose::Demo.with_dist_env(vite))
}

fn copy_modules(name: &'static str, purpose: Purpose) -> Step {
    let files = ["sim", "quorate", "trace"].map(|module| format!("{PKG}/{module}.js {PKG}/{module}_bg.wasm"));
    Step::build(Language::JavaScript, name)
        .after(&[LAB_MODULES])
        .run(cmd("mkdir -p").arg(purpose.lab()))
        .run(cmd("cp").words(files.join(" ")).arg(purpose.lab()))
}
