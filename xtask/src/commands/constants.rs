//! Copies the constants and defaults that the Python and Node drivers need from Rust.

use super::read;

/// Rust files whose public constants become one Python module and one TypeScript module.
struct Group {
    /// The folder or file that the notice names.
    origin: &'static str,
    sources: &'static [&'static str],
    python: &'static str,
    typescript: &'static str,
}

const ETCD: &str = "core/src/etcd/api/defaults.rs";
const DRILLS: &str = "simulator/src/drills/defaults.rs";
const GROUPS: [Group; 3] = [
    Group {
        origin: "core/src/client",
        sources: &[
            "core/src/client/requests/lock.rs",
            "core/src/client/subscriptions.rs",
            "core/src/client/reports/telemetry.rs",
        ],
        python: "_drivers/constants.py",
        typescript: "client/constants.ts",
    },
    Group {
        origin: ETCD,
        sources: &[ETCD],
        python: "_etcd/defaults.py",
        typescript: "etcd/defaults.ts",
    },
    Group {
        origin: DRILLS,
        sources: &[DRILLS],
        python: "testing/_defaults.py",
        typescript: "testing/defaults.ts",
    },
];

/// Returns the path and the text of each file.
pub(super) fn files() -> Result<Vec<(String, String)>, String> {
    let mut files = Vec::new();
    for group in &GROUPS {
        files.extend(group.files()?);
    }
    Ok(files)
}

impl Group {
    /// The values are literals that all three languages read alike.
    fn files(&self) -> Result<[(String, String); 2], String> {
        let notice = format!("Generated from {} by `cargo xtask gen`. Do not edit.", self.origin);
        let mut python = format!("\"\"\"{notice}\"\"\"\n\n# fmt: off\n# ruff: noqa: E501, RUF100\n\n");
        let mut typescript = format!("/** {notice} */\n");
        for source in self.sources {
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
            (format!("bindings-python/python/quorate/{}", self.python), python),
            (format!("bindings-js/ts/{}", self.typescript), typescript),
        ])
    }
}
