//! The steps that build the wheel, the npm tarball, the C library, the command and the visualizer.

mod c;
mod command;
pub(crate) mod cross;
mod javascript;
mod python;
mod tools;
mod visualizer;
mod wasm;

use super::{VERSION, target};
use crate::cmd::{Cmd, cmd};
use crate::step::Step;

pub(crate) use c::{C_LIBRARY, c};
pub(crate) use command::{COMMAND, COMMAND_LAB, COMMAND_PATH, command};
pub(crate) use javascript::{NPM_PACKAGE, javascript};
pub(crate) use python::{
    PYTHON, PYTHON_TOOLS, WHEEL, WHEEL_LAB, add_lab, install, install_wheel, maturin, python_tools, wheel, wheel_lab,
};
pub(crate) use tools::{
    DOCS_GENERATOR, NPM_TOOLS, conda_install, docs_generator, expand_docs, generate, generator, npm_tools,
};
pub(crate) use visualizer::{DEMO_PAGE, LAB, VISUALIZER, VISUALIZER_TOOLS, demo_page, visualizer};

/// The kind of build. `Demo` and `Trial` include `broken-rules`, because they share their compiled core
/// with the lab and the tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// For the demo and the quick tests: the shortest build time.
    Demo,
    /// For tests on this machine: a short build time.
    Trial,
    /// For an install from source: optimized, but without LTO or `wasm-opt`.
    Source,
    /// For shipping: optimized for size and speed, regardless of build time.
    Release,
}

impl Purpose {
    /// Returns the packages' output folder.
    pub(crate) fn dist(self) -> String {
        match self {
            Self::Demo => target("demo"),
            Self::Trial => target("dist"),
            Self::Source => target("source"),
            Self::Release => "dist".into(),
        }
    }

    /// Returns the absolute path of the npm tarball. npm would mistake a relative path for a repository.
    pub(crate) fn tarball(self) -> String {
        let path = absolute(&self.dist());
        format!("{path}/quorate-{VERSION}.tgz")
    }

    /// Returns the installation prefix of the C library.
    pub(crate) fn c_prefix(self) -> String {
        format!("{}/c", self.dist())
    }

    /// Returns the folder of the visualizer's site.
    pub(crate) fn site(self) -> String {
        format!("{}/visualizer/site", self.dist())
    }

    /// Returns the folder of the lab, the module with `broken-rules`.
    fn lab(self) -> String {
        format!("{}/lab", self.dist())
    }

    /// Sets `QUORATE_DIST` for a program that would otherwise look for the packages in `dist`.
    pub(crate) fn with_dist_env(self, cmd: Cmd) -> Cmd {
        match self {
            Self::Release => cmd,
            Self::Demo | Self::Trial | Self::Source => cmd.env("QUORATE_DIST", absolute(&self.dist())),
        }
    }

    /// Returns a cargo command that builds for the host. `Trial` shares its target folder and artifacts with the core's
    /// tests.
    pub(crate) fn cargo(self, words: &str) -> Cmd {
        let cargo = cmd(format!("cargo {words} {UNIFY_FEATURES}"));
        self.flags().into_iter().fold(cargo, Cmd::arg)
    }

    /// Returns the profile, feature and target folder flags of [`Purpose::cargo`].
    pub(crate) fn flags(self) -> Vec<String> {
        let words = match self {
            Self::Demo => &["--profile", "demo", "--all-features"][..],
            Self::Source => &["--profile", "source"],
            Self::Trial => &["--profile", "dev", "--all-features"],
            Self::Release => &["--profile", "dist"],
        };
        let words = words.iter().copied().map(String::from);
        words.chain(["--target-dir".into(), self.folder()]).collect()
    }

    fn folder(self) -> String {
        match self {
            Self::Trial => target(""),
            // Apart from the WebAssembly modules, because much of each build uses one core.
            Self::Demo | Self::Source | Self::Release => target("native"),
        }
    }

    /// Returns the folder that holds the artifacts of [`Purpose::cargo`].
    pub(crate) fn built(self) -> String {
        let made = match self {
            Self::Demo => "demo",
            Self::Trial => "debug",
            Self::Source => "source",
            Self::Release => "dist",
        };
        format!("{}/{made}", self.folder())
    }

    /// Returns the name of the target folder, for its lock: only one cargo can use it at a time.
    pub(crate) fn resource(self) -> &'static str {
        match self {
            Self::Trial => "target",
            Self::Demo | Self::Source | Self::Release => "target/native",
        }
    }
}

/// Returns the steps that build all three packages.
pub(crate) fn packages(purpose: Purpose) -> Vec<Step> {
    let mut steps = vec![c(purpose)];
    steps.extend(javascript(purpose));
    steps.extend([python_tools(), wheel(purpose)]);
    if purpose == Purpose::Trial {
        // The tests check that the committed C header is current.
        steps.push(generator());
    }
    steps
}

/// The target folder of the WebAssembly modules. Only one cargo can use it at a time.
pub(crate) const BUILD: &str = "target/packages";

pub(crate) fn build_folder() -> String {
    target("packages")
}

/// Cargo arguments that give each crate the same features as in the wheel, so that it is compiled only once.
const UNIFY_FEATURES: &str = "-p quorate-whole";

/// Makes a path that is relative to the project's root absolute.
pub(crate) fn absolute(path: &str) -> String {
    let root = std::env::current_dir().unwrap_or_default();
    root.join(path).display().to_string()
}
