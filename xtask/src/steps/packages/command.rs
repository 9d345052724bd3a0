//! Builds the `quorate` command for release, and puts Quorum Lab where the command looks for it.

use super::{BUILD, Purpose, VISUALIZER};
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
    let (share, site) = ("dist/command/share/quorate", purpose.site());
    [
        Step::build(Language::Rust, COMMAND)
            .exclusive(BUILD)
            .run(purpose.cargo("build --bins -p quorate-cli"))
            .run(cmd(format!("mkdir -p dist/command/bin {share}")))
            .run(cmd(format!("install {}/quorate {COMMAND_PATH}", purpose.built())))
            .run(cmd(format!(
                "cp LICENSE-MIT LICENSE-APACHE LICENSE-THIRD-PARTY {share}"
            ))),
        Step::build(Language::Rust, COMMAND_LAB)
            .after(&[COMMAND, VISUALIZER])
            .run(cmd(format!("rm -rf {share}/lab")))
            .run(cmd(format!("cp -r {site} {share}/lab"))),
    ]
}
