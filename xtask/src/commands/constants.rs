//! Copies the core's constants that the Python and Node drivers need.

use super::read;

const SOURCES: [&str; 3] = [
    "core/src/client/requests/lock.rs",
    "core/src/client/subscriptions.rs",
    "core/src/client/reports/telemetry.rs",
];
const NOTICE: &str = "Generated from core/src/client by `cargo xtask gen`. Do not edit.";

/// Returns the path and the text of each file. The values are literals that all three languages read alike.
pub(super) fn files() -> Result<[(String, String); 2], String> {
    let (mut python, mut typescript) = (
        format!("\"\"\"{NOTICE}\"\"\"\n\n# fmt: off\n# ruff: noqa: E501\n\n"),
        format!("/** {NOTICE} */\n"),
    );
    for source in SOURCES {
        // rustfmt moves a long value to the next line.
        let text = read(source)?.replace("=\n    ", "= ");
        for line in text.lines().filter_map(|line| line.strip_prefix("pub const ")) {
            let parts = line
                .split_once(':')
                .zip(line.strip_suffix(';').and_then(|line| line.split_once(" = ")));
            let ((name, _), (_, value)) =
                parts.ok_or_else(|| format!("{source}: write this constant on one line: {line}"))?;
            python += &format!("{name} = {value}\n");
            typescript += &format!("export const {name} = {value};\n");
        }
    }
    Ok([
        ("bindings-python/python/quorate/_drivers/constants.py".into(), python),
        ("bindings-js/ts/client/constants.ts".into(), typescript),
    ])
}
