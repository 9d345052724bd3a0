//! Builds the wheel, and installs the tools for that.

use super::{Purpose, VERSION, VISUALIZER};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};

/// The interpreter of the virtual environment with the build tools, and the step that creates it.
pub(crate) const PYTHON: &str = ".venv/bin/python";
pub(crate) const PYTHON_TOOLS: &str = "python tools";
const REQUIREMENTS: &str = "bindings-python/requirements-build.txt";
/// The step that builds the wheel.
pub(crate) const WHEEL: &str = "wheel";
pub(crate) const WHEEL_LAB: &str = "lab in the wheel";

pub(crate) fn wheel(purpose: Purpose) -> Step {
    Step::build(Language::Python, WHEEL)
        .after(&[PYTHON_TOOLS])
        .locking(purpose.resource())
        .run(maturin("build", purpose).arg("--out").arg(purpose.dist()))
}

/// Returns the step that completes the release wheel.
pub(crate) fn wheel_lab() -> Step {
    let step = Step::build(Language::Python, WHEEL_LAB).after(&[WHEEL]);
    add_lab(step, &format!("dist/quorate-{VERSION}-*.whl"))
}

/// Makes a step add Quorum Lab to the wheels or sdists that match a shell pattern.
pub(crate) fn add_lab(step: Step, pattern: &str) -> Step {
    let line = format!(
        "{PYTHON} bindings-python/add_lab.py {} {pattern}",
        Purpose::Release.site()
    );
    step.after(&[VISUALIZER]).run(cmd("sh -c").arg(line))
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
    Step::build(Language::Python, PYTHON_TOOLS)
        .needs(&[Tool::Python])
        .stamp(".venv/.quorate-stamp", &[REQUIREMENTS])
        .run(cmd("python3 -m venv --clear .venv"))
        .run(install(PYTHON, &format!("-r {REQUIREMENTS}")))
}

/// Returns a command that installs packages for `python`, which needs no pip of its own. It needs [`PYTHON_TOOLS`].
pub(crate) fn install(python: &str, args: &str) -> Cmd {
    cmd(format!(
        "{PYTHON} -m pip --python {python} install --no-compile --quiet --disable-pip-version-check {args}"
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
