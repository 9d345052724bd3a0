//! Collects the licence notices of the crates that are compiled into the packages.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::cmd::cmd;

/// The generated file. Every package has a copy.
pub(crate) const NOTICES: &str = "LICENSE-THIRD-PARTY";

const HEADING: &str = "Quorate's packages contain code from the Rust crates below, and from Rust's standard library (MIT or Apache-2.0).\n\
    Where a crate offers a choice of licences, MIT is chosen. `cargo xtask gen` writes this file.\n";

const SHIPPED_CRATES: &str = "cargo tree --edges normal,no-proc-macro --all-features --target all --prefix none \
    --format {p} --package quorate-python --package quorate-js --package quorate-c";

/// omniLua's crates have no licence file. These are the holders that its repository and its source name.
const OMNILUA_COPYRIGHT: &str = "Copyright (c) 2026 lua-rs-port contributors\nCopyright (C) 1994-2024 Lua.org, PUC-Rio";

pub(crate) fn write_notices(path: &str) -> Result<String, String> {
    let tree = output_of(SHIPPED_CRATES)?;
    let shipped = BTreeSet::from_iter(tree.lines().map(|line| line.trim_end_matches(" (*)")));
    let metadata = output_of("cargo metadata --format-version 1 --all-features")?;
    let metadata: Value = serde_json::from_str(&metadata).map_err(|error| format!("cargo metadata: {error}"))?;
    let mut crates_by_notice: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for package in metadata["packages"].as_array().into_iter().flatten() {
        let field = |name: &str| package[name].as_str().unwrap_or_default();
        // The workspace's own crates do not match, because `cargo tree` appends their paths.
        if shipped.contains(format!("{} v{}", field("name"), field("version")).as_str()) {
            for notice in notices_of(field("name"), Path::new(field("manifest_path")))? {
                crates_by_notice.entry(notice).or_default().insert(field("name"));
            }
        }
    }
    let mut sections = Vec::from_iter(crates_by_notice.into_iter().map(|(notice, crates)| {
        let names = Vec::from_iter(crates).join(", ");
        format!("\n{}\n{names}\n\n{notice}\n", "-".repeat(80))
    }));
    sections.sort();
    fs::write(path, HEADING.to_owned() + &sections.concat())
        .map_err(|error| format!("cannot write {path}: {error}"))?;
    Ok(String::new())
}

fn notices_of(name: &str, manifest: &Path) -> Result<Vec<String>, String> {
    let read = |file: &str| {
        Some(
            fs::read_to_string(manifest.with_file_name(file))
                .ok()?
                .trim()
                .replace('\r', ""),
        )
    };
    let omnilua = || {
        let own = fs::read_to_string("LICENSE-MIT")
            .ok()
            .filter(|_| name.starts_with("lua-"))?;
        let terms = &own[own.find("Permission")?..];
        Some(format!("{OMNILUA_COPYRIGHT}\n\n{}", terms.trim()))
    };
    let files = [
        "LICENSE-MIT",
        "LICENSE-MIT.md",
        "license-mit",
        "LICENSE",
        "LICENSE.md",
        "LICENSE.txt",
        "LICENSES/MIT.txt",
    ];
    let notice = files.into_iter().find_map(read).or_else(omnilua);
    let notice = notice.ok_or_else(|| format!("the crate {name} has none of the files {}", files.join(", ")))?;
    let of_data = ["LICENSE-UNICODE", "LICENSE-WHATWG"].into_iter().filter_map(read);
    Ok([notice].into_iter().chain(of_data).collect())
}

fn output_of(line: &str) -> Result<String, String> {
    let output = cmd(line).command().output();
    let output = output.map_err(|error| format!("cannot run {line}: {error}"))?;
    if !output.status.success() {
        return Err(format!("{line} failed:\n{}", String::from_utf8_lossy(&output.stderr)));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}
