//! Marks deprecated calls in the Python stubs, which pyo3 cannot do.
//!
//! A docstring's line `Deprecated: NOTE` adds `@deprecated`. The line ``Deprecated without `a` and `b`: NOTE`` adds it to
//! an overload, after one that requires those arguments.

use std::fs;

/// Rewrites a stub file that maturin has just generated.
pub(crate) fn mark_deprecated(path: &str) -> Result<String, String> {
    let rewritten = fs::read_to_string(path).and_then(|text| fs::write(path, marked(&text)));
    rewritten.map_err(|error| format!("cannot rewrite {path}: {error}"))?;
    Ok(String::new())
}

fn marked(stubs: &str) -> String {
    let lines = Vec::from_iter(stubs.lines());
    let mut text = String::new();
    for (index, line) in lines.iter().enumerate() {
        if line.starts_with("from typing import ") {
            text += "from typing import overload\nfrom typing_extensions import deprecated\n";
        }
        if line.trim_start().starts_with("def ") {
            text += &decorators(line, docstring(&lines[index + 1..]));
        }
        text += line;
        text += "\n";
    }
    text
}

/// Returns the docstring at the start of `lines`, with its quotes.
fn docstring<'a>(lines: &'a [&'a str]) -> &'a [&'a str] {
    let mut quotes = (0..lines.len()).filter(|index| lines[*index].trim().trim_start_matches('r') == "\"\"\"");
    match (quotes.next(), quotes.next()) {
        (Some(0), Some(end)) => &lines[..=end],
        _ => &[],
    }
}

fn decorators(definition: &str, docstring: &[&str]) -> String {
    let mut notices = docstring
        .iter()
        .filter_map(|line| line.trim().strip_prefix("Deprecated")?.split_once(": "));
    let Some((condition, note)) = notices.next() else {
        return String::new();
    };
    let indent = &definition[..definition.len() - definition.trim_start().len()];
    let deprecated = format!("{indent}@deprecated({note:?})\n");
    if condition.is_empty() {
        return deprecated;
    }
    let names = condition.split('`').skip(1).step_by(2);
    let complete = names.fold(definition.to_owned(), |definition, name| {
        without_default(&definition, name).unwrap_or(definition)
    });
    format!(
        "{indent}@overload\n{complete}\n{}\n{indent}@overload\n{deprecated}",
        docstring.join("\n")
    )
}

fn without_default(definition: &str, name: &str) -> Option<String> {
    let parameter = definition.find(&format!("{name}: "))?;
    let start = parameter + definition[parameter..].find(" = ")?;
    let end = start + definition[start..].find([',', ')'])?;
    Some([&definition[..start], &definition[end..]].concat())
}
