//! Copies the version from `[workspace.package]` to the manifests that cannot refer to it.

use std::fs;

use super::VERSION;

/// Each file, the text before a version in it, and how many of those at its start are the project's own.
const COPIES: [(&str, &str, usize); 6] = [
    ("Cargo.toml", "\nversion = \"", 1),
    ("Cargo.toml", "\", version = \"", usize::MAX),
    ("package.json", "\"version\": \"", 1),
    ("bindings-js/package.json", "\"version\": \"", 1),
    ("bindings-js/package-lock.json", "\"version\": \"", 2),
    ("visualizer/package/package.json", "\"version\": \"", 1),
];

/// Sets the version everywhere.
pub(crate) fn write(version: &str) -> Result<(), String> {
    // C's `QUORATE_VERSION_NUMBER` has a byte for each part.
    let is_number = |part: &str| part.parse::<u8>().is_ok_and(|number| number.to_string() == part);
    if version.split('.').count() != 3 || !version.split('.').all(is_number) {
        return Err(format!("expected a version such as {VERSION}, found {version:?}"));
    }
    each_outdated(version, |path, text| {
        fs::write(path, text).map_err(|error| format!("cannot write {path}: {error}"))
    })
}

pub(crate) fn check() -> Result<String, String> {
    let refuse = |path: &str, _| Err(format!("{path} does not have version {VERSION}; run: cargo xtask gen"));
    each_outdated(VERSION, refuse).map(|()| String::new())
}

/// Calls `handle` with the path and the corrected text of each file that has another version.
fn each_outdated(version: &str, handle: impl Fn(&str, String) -> Result<(), String>) -> Result<(), String> {
    for (path, before, count) in COPIES {
        let old = fs::read_to_string(path).map_err(|error| format!("cannot read {path}: {error}"))?;
        let new = replace(&old, before, count, version);
        if new != old {
            handle(path, new)?;
        }
    }
    Ok(())
}

fn replace(text: &str, before: &str, count: usize, version: &str) -> String {
    let mut parts = Vec::from_iter(text.split(before).map(String::from));
    for part in parts.iter_mut().skip(1).take(count) {
        let start = usize::from(part.starts_with('='));
        part.replace_range(start..part.find('"').unwrap_or(start), version);
    }
    parts.join(before)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exact_requirements_stay_exact_and_later_versions_are_kept() {
        let text = r#"v"0.1.0" v"=0.1.0" v"0.1.0""#;
        assert_eq!(replace(text, "v\"", 2, "0.1.10"), r#"v"0.1.10" v"=0.1.10" v"0.1.0""#);
    }

    #[test]
    fn malformed_versions_are_refused() {
        for version in ["v0.1.2", "0.1", "0.1.02", "0.1.256", "0.1.2-rc1"] {
            assert!(
                write(version).is_err_and(|error| error.starts_with("expected a version")),
                "{version}"
            );
        }
    }
}
