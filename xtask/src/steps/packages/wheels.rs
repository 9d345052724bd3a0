//! Wheels for other machines than this one. Zig links most: it brings each machine's C library, the oldest that a wheel's name promises.

use super::{PYTHON, Purpose, absolute, install, maturin};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};

const ZIG: &str = "ziglang==0.17.1";

/// A machine, and what its wheel is called.
struct Machine {
    step: &'static str,
    target: &'static str,
    /// As maturin names what the wheel promises.
    promise: &'static str,
}

const fn machine(step: &'static str, target: &'static str, promise: &'static str) -> Machine {
    Machine { step, target, promise }
}

const MACHINES: [Machine; 7] = [
    machine("wheel for linux x86-64", "x86_64-unknown-linux-gnu", "manylinux2014"),
    machine("wheel for linux arm64", "aarch64-unknown-linux-gnu", "manylinux2014"),
    machine("wheel for musl x86-64", "x86_64-unknown-linux-musl", "musllinux_1_2"),
    machine("wheel for musl arm64", "aarch64-unknown-linux-musl", "musllinux_1_2"),
    machine("wheel for macos x86-64", "x86_64-apple-darwin", "pypi"),
    machine("wheel for macos arm64", "aarch64-apple-darwin", "pypi"),
    machine("wheel for windows x86-64", "x86_64-pc-windows-gnu", "pypi"),
];

/// The steps that build them all, after that which makes the environment of [`PYTHON`].
pub(crate) fn wheels() -> Vec<Step> {
    let tools = "zig and rust for other machines";
    let targets = MACHINES.iter().map(|machine| machine.target);
    let mut steps = vec![
        Step::build(Language::Python, tools)
            .after(&["python tools"])
            .run(install(PYTHON, ZIG))
            .run(targets.fold(cmd("rustup target add"), Cmd::arg)),
    ];
    let wheel = |machine: &Machine| {
        let build = maturin("build", Purpose::Release)
            .arg("--target")
            .arg(machine.target)
            .arg("--compatibility")
            .arg(machine.promise)
            .arg("--out")
            .arg(Purpose::Release.dist());
        let step = Step::build(Language::Python, machine.step)
            .after(&[tools])
            .alone_in(Purpose::Release.alone());
        match machine.target.contains("windows") {
            // With Zig, maturin exports a wrong name for a module that is inside a package.
            true => step.needs(&[Tool::Mingw]).run(build),
            false => step.run(build.arg("--zig").env("CARGO_ZIGBUILD_PYTHON_PATH", absolute(PYTHON))),
        }
    };
    steps.extend(MACHINES.iter().map(wheel));
    steps
}
