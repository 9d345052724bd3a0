//! Declares the functions that the C crate exports through its `lifecycle!` macro, which cbindgen does not expand.

use std::error::Error;
use std::fs;
use std::path::Path;

/// Returns the handle and the function's suffix for each function that `lifecycle!` exports in a source file.
pub(crate) fn functions(source: &str) -> impl Iterator<Item = (&str, &str)> {
    let calls = source.split("\nlifecycle!(").skip(1);
    let calls = calls.filter_map(|call| call.split_once(')')?.0.split_once(':'));
    calls.flat_map(|(handle, list)| list.split(',').map(|function| (handle.trim(), function.trim())))
}

/// Returns the C declarations of those functions for all files below `folder`. `templates` is `lifecycle.h.in`.
pub(crate) fn declarations(folder: &Path, templates: &str) -> Result<String, Box<dyn Error>> {
    let mut paths: Vec<_> = fs::read_dir(folder)?.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    let mut text = String::new();
    for path in paths {
        if path.is_dir() {
            text.push_str(&declarations(&path, templates)?);
            continue;
        }
        for (handle, function) in functions(&fs::read_to_string(&path)?) {
            let name = format!("HANDLE_{function}(");
            let template = templates.split("\n\n").find(|template| template.contains(&name));
            let template = template.ok_or_else(|| format!("lifecycle.h.in does not declare HANDLE_{function}"))?;
            text.extend(["\n", &template.trim_end().replace("HANDLE", handle), "\n"]);
        }
    }
    Ok(text)
}
