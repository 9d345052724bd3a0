//! `generate header CRATE FOLDER`: generates a crate's C header with cbindgen and the crate's `cbindgen.toml`, and
//! writes it to a folder as one file per module.

mod lifecycle;
mod pages;
mod sources;

use std::error::Error;
use std::path::Path;
use std::process::ExitCode;

use quorate_docs::{Api, File, Language};

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match words[..] {
        ["header", source, folder] => header(Path::new(source), Path::new(folder)),
        _ => Err("usage: generate header CRATE FOLDER".into()),
    };
    if let Err(error) = result {
        eprintln!("generate: {error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn header(source: &Path, folder: &Path) -> Result<(), Box<dyn Error>> {
    let mut config = cbindgen::Config::from_file(source.join("cbindgen.toml"))?;
    // The version is defined once, in the workspace's Cargo.toml, and this crate inherits it.
    let fill = |text: Option<String>| {
        text.map(|text| {
            text.replace("@VERSION@", env!("CARGO_PKG_VERSION"))
                .replace("@VERSION_MAJOR@", env!("CARGO_PKG_VERSION_MAJOR"))
                .replace("@VERSION_MINOR@", env!("CARGO_PKG_VERSION_MINOR"))
                .replace("@VERSION_PATCH@", env!("CARGO_PKG_VERSION_PATCH"))
        })
    };
    config.header = fill(config.header);
    config.after_includes = fill(config.after_includes);
    let bindings = cbindgen::Builder::new()
        .with_config(config)
        .with_crate(source)
        .generate()?;
    let mut text = Vec::new();
    bindings.write(&mut text);
    let templates = std::fs::read_to_string(source.join("lifecycle.h.in"))?;
    let sources = sources::read(&source.join("src"))?;
    text.extend(lifecycle::declarations(&sources, &templates)?.bytes());
    let file = File {
        name: "quorate.h".into(),
        text: String::from_utf8(text)?,
    };
    let header = quorate_docs::expand(&Api::load(Path::new("."))?, Language::C, &[file])?.concat();
    for (path, text) in pages::pages(&header, &sources)? {
        let path = folder.join(path);
        std::fs::create_dir_all(path.parent().unwrap_or(folder))?;
        std::fs::write(path, text)?;
    }
    Ok(())
}
