//! Cross-compiles wheels. Zig links most of them: it provides the oldest C library that each platform tag allows.

use super::{PYTHON, Purpose, absolute, install, maturin};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};

const ZIG: &str = "ziglang==0.17.1";

/// A platform to build a wheel for.
struct Platform {
    step: &'static str,
    target: &'static str,
    /// The value of maturin's `--compatibility`.
    compatibility: &'static str,
}

const fn platform(step: &'static str, target: &'static str, compatibility: &'static str) -> Platform {
    Platform {
        step,
        target,
        compatibility,
    }
}

const PLATFORMS: [Platform; 7] = [
    platform("wheel for linux x86-64", "x86_64-unknown-linux-gnu", "manylinux2014"),
    platform("wheel for linux arm64", "aarch64-unknown-linux-gnu", "manylinux2014"),
    platform("wheel for musl x86-64", "x86_64-unknown-linux-musl", "musllinux_1_2"),
    platform("wheel for musl arm64", "aarch64-unknown-linux-musl", "musllinux_1_2"),
    platform("wheel for macos x86-64", "x86_64-apple-darwin", "pypi"),
    platform("wheel for macos arm64", "aarch64-apple-darwin", "pypi"),
    platform("wheel for windows x86-64", "x86_64-pc-windows-gnu", "pypi"),
];

/// Returns the steps that build all wheels. They need the step that creates the virtual environment of [`PYTHON`].
pub(crate) fn wheels() -> Vec<Step> {
    let tools = "zig and rust for other machines";
    let targets = PLATFORMS.iter().map(|platform| platform.target);
    let mut steps = vec![
        Step::build(Language::Python, tools)
            .after(&["python tools"])
            .run(install(PYTHON, ZIG))
            .run(targets.fold(cmd("rustup target add"), Cmd::arg)),
    ];
    let wheel = |platform: &Platform| {
        let build = maturin("build", Purpose::Release)
            .arg("--target")
            .arg(platform.target)
            .arg("--compatibility")
            .arg(platform.compatibility)
            .arg("--out")
            .arg(Purpose::Release.dist());
        let step = Step::build(Language::Python, platform.step)
            .after(&[tools])
            .exclusive(Purpose::Release.resource());
        match platform.target.contains("windows") {
            // With Zig, maturin exports a wrong name for a module that is inside a package.
            true => step.needs(&[Tool::Mingw]).run(build),
            false => step.run(build.arg("--zig").env("CARGO_ZIGBUILD_PYTHON_PATH", absolute(PYTHON))),
        }
    };
    steps.extend(PLATFORMS.iter().map(wheel));
    steps
}
