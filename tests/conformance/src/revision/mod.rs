//! Recorded answers of a real etcd, with our store in its place.
//!
//! A file of operations (`*.ops.jsonl`, `scenarios.jsonl`) has a request a line, as etcd's JSON gateway takes it, and what it answered. A file
//! of watches (`*.watch.jsonl`) beside it says what long-lived watches were told meanwhile. Every answer must be equal, but for what etcd does
//! not promise: the order of equal keys where something else is sorted by, and how a watch of the past is cut into answers.
//! The files may be compressed, with `.gz` after their names.

mod compare;
mod server;

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::jsonl;
use server::Server;

/// What became of a file.
#[derive(Debug)]
pub struct Report {
    /// Which.
    pub file: PathBuf,
    /// How many answers were as recorded.
    pub passed: usize,
    /// Where the two differ.
    pub differences: Vec<String>,
}

/// The files of operations that a path names or holds, in order.
///
/// # Errors
/// What is wrong with the path.
pub fn files(path: &Path) -> Result<Vec<PathBuf>, String> {
    let cannot = |error| format!("cannot read {}: {error}", path.display());
    if let Some(name) = stem(path, ".watch.jsonl") {
        println!(
            "{} has what the watches of {name}.ops.jsonl were told, and is compared with that",
            path.display()
        );
        return Ok(Vec::new());
    }
    if path.is_file() {
        return Ok(vec![path.to_owned()]);
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(path).map_err(cannot)? {
        let file = entry.map_err(cannot)?.path();
        let name = Path::new(file.file_name().unwrap_or_default());
        if stem(name, ".ops.jsonl").is_some() || stem(name, "scenarios.jsonl") == Some("") {
            files.push(file);
        }
    }
    files.sort();
    Ok(files)
}

/// Carries out a file's operations, with the watches of the file beside it if there is one.
///
/// # Errors
/// What is wrong with the file.
pub fn run(file: &Path) -> Result<Report, String> {
    let mut report = Report {
        file: file.to_owned(),
        passed: 0,
        differences: Vec::new(),
    };
    let watch_file = stem(file, ".ops.jsonl").map(|name| format!("{name}.watch.jsonl"));
    let watches = match watch_file.map(|name| jsonl::plain_or_compressed(Path::new(&name))) {
        Some(path) if path.exists() => jsonl::read(&path)?,
        _ => Vec::new(),
    };
    let mut server = Server::new(&watches)?;
    let mut scenario = Value::Null;
    for (number, line) in jsonl::read(file)?.iter().enumerate() {
        if line["scenario"] != scenario {
            // Each begins with a server of its own.
            scenario = line["scenario"].clone();
            server = Server::new(&watches)?;
        }
        let found = server
            .carry_out(line)
            .map_err(|error| format!("{}:{}: {error}", file.display(), number + 1))?;
        report.count(
            &format!("line {}: {}", number + 1, line["op"]),
            compare::answer(line, &found),
        );
    }
    for (watch, found) in watches.iter().zip(server.told()) {
        report.count(
            &format!("watch {}", watch["watch"]),
            compare::live_watch(&watch["responses"], &found),
        );
    }
    Ok(report)
}

impl Report {
    fn count(&mut self, what: &str, difference: Option<String>) {
        match difference {
            None => self.passed += 1,
            Some(difference) => self.differences.push(format!("{what}\n{difference}")),
        }
    }
}

/// Returns the part of `path` before `suffix`, which `.gz` may follow.
fn stem<'a>(path: &'a Path, suffix: &str) -> Option<&'a str> {
    let path = path.to_str()?;
    path.strip_suffix(".gz").unwrap_or(path).strip_suffix(suffix)
}
