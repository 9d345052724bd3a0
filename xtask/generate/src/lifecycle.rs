//! Declares the functions that the C crate exports through its `lifecycle!` macro, which cbindgen does not expand.

use std::error::Error;

use crate::sources::Source;

/// Returns the handle and the function's suffix for each function that `lifecycle!` exports in a source file.
pub(crate) fn functions(source: &str) -> impl Iterator<Item = (&str, &str)> {
    let calls = source.split("\nlifecycle!(").skip(1);
    let calls = calls.filter_map(|call| call.split_once(')')?.0.split_once(':'));
    calls.flat_map(|(handle, list)| list.split(',').map(|function| (handle.trim(), function.trim())))
}

/// Returns the C declarations of those functions. `templates` is `lifecycle.h.in`.
pub(crate) fn declarations(sources: &[Source], templates: &str) -> Result<String, Box<dyn Error>> {
    let mut text = String::new();
    for (handle, function) in sources.iter().flat_map(|source| functions(&source.text)) {
        let name = format!("HANDLE_{function}(");
        let template = templates.split("\n\n").find(|template| template.contains(&name));
        let template = template.ok_or_else(|| format!("lifecycle.h.in does not declare HANDLE_{function}"))?;
        text.extend(["\n", &template.trim_end().replace("HANDLE", handle), "\n"]);
    }
    Ok(text)
}
