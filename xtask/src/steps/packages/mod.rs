//! The wheel, the npm tarball and the C library as users get them, and the visualizer: the steps that build them.

mod c;
mod javascript;
mod python;
mod visualizer;
mod wheels;

use super::{VERSION, target};
use crate::cmd::{Cmd, cmd};
use crate::step::Step;

pub(crate) use c::{C_LIBRARY, c};
pub(crate) use javascript::{
    DOCS_GENERATOR, NPM_PACKAGE, docs_generator, expand_docs, generate, generator, glue_generator, javascript,
    npm_tools,
};
pub(crate) use python::{PYTHON, REQUIREMENTS, WHEEL, install, install_wheel, maturin, python_tools, wheel};
pub(crate) use visualizer::{DEMO_PAGE, LAB, VISUALIZER, demo_page, visualizer, visualizer_tools};
pub(crate) use wheels::wheels;

/// What packages are built for. Only in those that are shipped can no rule of a machine be broken: the others are compiled with the lab and
/// with the tests, which do that.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// To be seen at work, soon.
    Demo,
    /// To be tested on this machine, soon.
    Trial,
    /// To be shipped: small and fast, however long that takes.
    Release,
}

impl Purpose {
    /// The folder that the packages come into.
    pub(crate) fn dist(self) -> String {
        match self {
            Self::Demo => target("demo"),
            Self::Trial => target("dist"),
            Self::Release => "dist".into(),
        }
    }

    /// The npm package, by its whole path: npm takes a short one for a repository.
    pub(crate) fn tarball(self) -> String {
        let path = absolute(&self.dist());
        format!("{path}/quorate-{VERSION}.tgz")
    }

    /// The prefix below which the C library is installed.
    pub(crate) fn c_prefix(self) -> String {
        format!("{}/c", self.dist())
    }

    /// The site of the visualizer.
    pub(crate) fn site(self) -> String {
        format!("{}/visualizer/site", self.dist())
    }

    /// The folder of the module whose rules can be broken.
    fn lab(self) -> String {
        format!("{}/lab", self.dist())
    }

    /// Says where the packages are to a program that looks for them in `dist`.
    pub(crate) fn tell(self, cmd: Cmd) -> Cmd {
        match self {
            Self::Release => cmd,
            Self::Demo | Self::Trial => cmd.env("QUORATE_DIST", absolute(&self.dist())),
        }
    }

    /// A call of cargo that builds for this machine. Those for tests share the folder, and what is compiled there, with the tests of the core.
    pub(crate) fn cargo(self, words: &str) -> Cmd {
        let cargo = cmd(format!("cargo {words} {ONE_CORE}"));
        self.flags().into_iter().fold(cargo, Cmd::arg)
    }

    /// The flags of each such call.
    pub(crate) fn flags(self) -> Vec<String> {
        let words = match self {
            Self::Demo => &["--profile", "demo"][..],
            Self::Trial => &["--profile", "dev", "--all-features"],
            Self::Release => &["--profile", "dist"],
        };
        let words = words.iter().copied().map(String::from);
        words.chain(["--target-dir".into(), self.folder()]).collect()
    }

    fn folder(self) -> String {
        match self {
            Self::Trial => target(""),
            Self::Demo | Self::Release => build_folder(),
        }
    }

    /// What such a call leaves is in this folder.
    pub(crate) fn built(self) -> String {
        let made = match self {
            Self::Demo => "demo",
            Self::Trial => "debug",
            Self::Release => "dist",
        };
        format!("{}/{made}", self.folder())
    }

    /// The name of the folder, in which one cargo at a time works.
    pub(crate) fn alone(self) -> &'static str {
        match self {
            Self::Trial => "target",
            Self::Demo | Self::Release => BUILD,
        }
    }
}

/// The steps that build all three packages.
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

/// The folder that packages are built in but for those that share one with the tests. One cargo at a time works there.
pub(crate) const BUILD: &str = "target/packages";

pub(crate) fn build_folder() -> String {
    target("packages")
}

/// Words for cargo by which each crate gets the features that it has in the wheel, and is compiled once.
const ONE_CORE: &str = "-p quorate-whole";

/// A path by which a program finds a file from any folder.
pub(crate) fn absolute(path: &str) -> String {
    let root = std::env::current_dir().unwrap_or_default();
    root.join(path).display().to_string()
}
