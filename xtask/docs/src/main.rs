//! `quorate-docs python|typescript FOLDER [--check]`: expands the tags of the declarations below a folder, in place.
//! With `--check`, it fails if a file would change. Run it from the project's root.

use std::fs;
use std::io;
use std::path::Path;
use std::process::ExitCode;

use quorate_docs::{Api, File, Language, expand};

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["python", folder] => run(Language::Python, folder, write),
        ["python", folder, "--check"] => run(Language::Python, folder, report_outdated),
        ["typescript", folder] => run(Language::TypeScript, folder, write),
        _ => Err("usage: quorate-docs python FOLDER [--check], or quorate-docs typescript FOLDER".into()),
    };
    if let Err(error) = result {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn run(language: Language, folder: &str, on_change: fn(&str, &str) -> Result<(), String>) -> Result<(), String> {
    let suffixes: &[&str] = match language {
        Language::Python => &[".py", ".pyi"],
        _ => &[".d.ts"],
    };
    let files = read_files(Path::new(folder), suffixes).map_err(|error| format!("cannot read {folder}: {error}"))?;
    let texts = expand(&Api::load(Path::new("."))?, language, &files)?;
    let mut changed = files.iter().zip(&texts).filter(|(file, text)| file.text != **text);
    changed.try_for_each(|(file, text)| on_change(&file.name, text))
}

fn write(path: &str, text: &str) -> Result<(), String> {
    fs::write(path, text).map_err(|error| format!("cannot write {path}: {error}"))
}

fn report_outdated(path: &str, _: &str) -> Result<(), String> {
    Err(format!(
        "{path}: a tagged docstring differs from the core's comment; edit the core, then run `cargo xtask gen`"
    ))
}

/// Reads the files below a folder, sorted by path so that the output is the same everywhere.
fn read_files(folder: &Path, suffixes: &[&str]) -> io::Result<Vec<File>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    let mut files = Vec::new();
    for path in paths {
        let name = path.display().to_string();
        if path.is_dir() {
            files.extend(read_files(&path, suffixes)?);
        } else if suffixes.iter().any(|suffix| name.ends_with(suffix)) {
            let text = fs::read_to_string(&path)?;
            files.push(File { name, text });
        }
    }
    Ok(files)
}
