//! Generates the command methods of the Python, Node and tokio clients from `xtask/commands.txt`, and their constants.

mod constants;
mod python;
mod rust;
mod table;
mod typescript;

use table::{Language, methods};

/// The path of the table, which also explains its format.
pub(crate) const TABLE: &str = "xtask/commands.txt";

const NOTICE: &str = "Generated from xtask/commands.txt by `cargo xtask gen`. Do not edit.";

/// Writes the generated files, and returns their paths.
pub(crate) fn write() -> Result<String, String> {
    let files = files()?;
    for (path, text) in &files {
        std::fs::write(path, text).map_err(|error| format!("cannot write {path}: {error}"))?;
    }
    Ok(paths(files))
}

/// Fails if a generated file differs from what the table gives. Returns their paths.
pub(crate) fn check() -> Result<String, String> {
    let files = files()?;
    for (path, text) in &files {
        if read(path)? != *text {
            return Err(format!("{path} is out of date; run `cargo xtask gen --commands`"));
        }
    }
    Ok(paths(files))
}

fn paths(files: Vec<(String, String)>) -> String {
    join(files.into_iter().map(|(path, _)| path), "\n")
}

/// Returns the path and the text of each generated file.
fn files() -> Result<Vec<(String, String)>, String> {
    let table = read(TABLE)?;
    let mut files = python::files(&methods(&table, Language::Python)?);
    let node = methods(&table, Language::Node)?;
    files.extend([typescript::file(&node), rust::file(&node)]);
    files.extend(constants::files()?);
    Ok(files)
}

fn read(path: &str) -> Result<String, String> {
    std::fs::read_to_string(path).map_err(|error| format!("cannot read {path}: {error}"))
}

fn join(items: impl IntoIterator<Item = String>, separator: &str) -> String {
    items.into_iter().collect::<Vec<_>>().join(separator)
}
