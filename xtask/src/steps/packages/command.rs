//! Builds the `quorate` command for release, and puts Quorum Lab where the command looks for it.

use super::{Purpose, VISUALIZER};
use crate::cmd::cmd;
use crate::step::{Language, Step};

/// The step that builds the program, and the path at which it is installed.
pub(crate) const COMMAND: &str = "command";
pub(crate) const COMMAND_PATH: &str = "dist/command/bin/quorate";
/// The step that copies the Lab beside the program.
pub(crate) const COMMAND_LAB: &str = "lab beside the command";

/// Returns the steps of a release. They need the visualizer's in the plan.
pub(crate) fn command() -> [Step; 2] {
    let purpose = Purpose::Release;
    let program = format!("{}/quorate", purpose.built());
    let build = Step::build(Language::Rust, COMMAND)
        .locking(purpose.resource())
        .run(purpose.cargo("build --bins -p quorate-cli"));
    let lab = Step::build(Language::Rust, COMMAND_LAB).after(&[COMMAND]);
    [
        install_command(build, &program, "dist/command"),
        install_lab(lab, "dist/command"),
    ]
}

pub(super) fn install_command(step: Step, program: &str, prefix: &str) -> Step {
    step.run(cmd(format!("mkdir -p {prefix}/bin {prefix}/share/quorate")))
        .run(cmd(format!("install {program} {prefix}/bin")))
        .run(cmd("cp LICENSE-MIT LICENSE-APACHE LICENSE-THIRD-PARTY").arg(format!("{prefix}/share/quorate")))
}

pub(super) fn install_lab(step: Step, prefix: &str) -> Step {
    let lab = format!("{prefix}/share/quorate/lab");
    step.after(&[VISUALIZER])
        .run(cmd("rm -rf").arg(&lab))
        .run(cmd("cp -R").arg(Purpose::Release.site()).arg(lab))
}
