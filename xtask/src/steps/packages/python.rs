//! Builds the wheel, and installs the Python development tools.

use super::{Purpose, VERSION, VISUALIZER};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};

/// The interpreter of the virtual environment with the development tools.
pub(crate) const PYTHON: &str = ".venv/bin/python";
/// The pinned versions of the development tools.
pub(crate) const REQUIREMENTS: &str = "bindings-python/requirements-dev.txt";
/// The step that builds the wheel.
pub(crate) const WHEEL: &str = "wheel";
pub(crate) const WHEEL_LAB: &str = "lab in the wheel";

pub(crate) fn wheel(purpose: Purpose) -> Step {
    Step::build(Language::Python, WHEEL)
        .after(&["python tools"])
        .exclusive(purpose.resource())
        .run(maturin("build", purpose).arg("--out").arg(purpose.dist()))
}

/// Returns the step that adds Quorum Lab to the release wheels that the steps `built` make.
pub(crate) fn add_lab_to_wheels(built: &[&'static str]) -> Step {
    let (site, dist) = (Purpose::Release.site(), Purpose::Release.dist());
    Step::build(Language::Python, WHEEL_LAB)
        .after(built)
        .after(&[VISUALIZER])
        .run(cmd(format!("{PYTHON} bindings-python/add_lab.py {site} {dist}")))
}

/// Returns a maturin command with the same cargo flags as [`Purpose::cargo`].
pub(crate) fn maturin(command: &str, purpose: Purpose) -> Cmd {
    let line = cmd(format!(
        ".venv/bin/maturin {command} --manifest-path bindings-python/Cargo.toml"
    ));
    purpose.flags().into_iter().fold(line, Cmd::arg)
}

/// Returns the step that creates the virtual environment of [`PYTHON`].
pub(crate) fn python_tools() -> Step {
    Step::build(Language::Python, "python tools")
        .needs(&[Tool::Python])
        .stamp(".venv/.quorate-stamp", &[REQUIREMENTS])
        .run(cmd("python3 -m venv --clear .venv"))
        .run(install(PYTHON, &format!("-r {REQUIREMENTS}")))
}

/// Returns a quiet `pip install` command that does not check for a newer pip.
pub(crate) fn install(python: &str, args: &str) -> Cmd {
    cmd(format!(
        "{python} -m pip install --quiet --disable-pip-version-check {args}"
    ))
}

/// Returns a `pip install` command for the built wheel, without dependencies.
pub(crate) fn install_wheel(python: &str, purpose: Purpose) -> Cmd {
    let dist = purpose.dist();
    install(
        python,
        &format!("--no-index --no-deps --force-reinstall --find-links {dist} quorate=={VERSION}"),
    )
}
