//! Derives `quorate-client-ffi.h` from `quorate.h`: the exports of `libquorate-client` and the types and constants that
//! they need, for FFI tools that have no preprocessor.

use std::collections::BTreeSet;
use std::fs;

/// The linker script that lists the exports.
const EXPORTS: &str = "bindings-c/client.map";

const PREAMBLE: &str = "/*
 * The declarations of libquorate-client, for FFI tools that have no preprocessor. Generated from quorate.h, which
 * documents them and is the header for C compilers.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 */
";

/// Reads the single-file `quorate.h` in the folder `include`, and writes the FFI header beside it.
pub(crate) fn write(include: &str) -> Result<String, String> {
    let read = |path: &str| fs::read_to_string(path).map_err(|error| format!("cannot read {path}: {error}"));
    let text = derive(&read(&format!("{include}/quorate.h"))?, &read(EXPORTS)?)?;
    let path = format!("{include}/quorate-client-ffi.h");
    fs::write(&path, text).map_err(|error| format!("cannot write {path}: {error}"))?;
    Ok(String::new())
}

fn derive(header: &str, exports: &str) -> Result<String, String> {
    let header = header.replace("\r\n", "\n");
    let (mut used, mut mentioned) = (BTreeSet::new(), BTreeSet::new());
    let mut kept = Vec::new();
    // A declaration starts with its comment and ends at an empty line. C declares names before their use, so one
    // backward pass finds all that are needed.
    let blocks: Vec<&str> = header.split("\n/**\n").skip(1).collect();
    for block in blocks.into_iter().rev() {
        let lines = block.lines().take_while(|line| !line.is_empty());
        let code: Vec<&str> = lines.clone().filter(|line| is_code(line)).collect();
        let first = code.first().copied().unwrap_or_default();
        if let Some((name, value)) = first.strip_prefix("#define ").and_then(|rest| rest.split_once(' ')) {
            if is_exported(&name.to_lowercase(), exports) || mentioned.contains(name) {
                kept.push(constant(name, value)?);
            }
            continue;
        }
        let name = first.split('(').take(1).flat_map(words).last().unwrap_or_default();
        if is_exported(name, exports) || used.contains(name) {
            used.extend(code.iter().copied().flat_map(words));
            mentioned.extend(lines.flat_map(words));
            kept.push(code.join("\n"));
        }
    }
    kept.reverse();
    Ok(format!("{PREAMBLE}\n{}\n", kept.join("\n")))
}

fn is_code(line: &str) -> bool {
    !line.trim_start().starts_with(['*', '/'])
}

fn is_exported(name: &str, exports: &str) -> bool {
    let patterns = exports.lines().filter_map(|line| line.trim().strip_suffix(';'));
    patterns
        .filter(|pattern| pattern.starts_with("quorate_"))
        .any(|pattern| {
            pattern
                .strip_suffix('*')
                .map_or(name == pattern, |start| name.starts_with(start))
        })
}

/// Returns a macro as an enumerator. LuaJIT has no 64-bit constants, so the largest values become the negative numbers
/// that convert to them.
fn constant(name: &str, value: &str) -> Result<String, String> {
    const CAST: &str = " /* Cast it to int64_t, then to uint64_t. */";
    let (value, note) = match value {
        "UINT64_MAX" => ("-1", CAST),
        "(UINT64_MAX - 1)" => ("-2", CAST),
        _ if value.parse::<i32>().is_ok() => (value, ""),
        _ => return Err(format!("{name} is {value}, but an enumerator must be a 32-bit integer")),
    };
    Ok(format!("enum {{ {name} = {value} }};{note}"))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !(c.is_alphanumeric() || c == '_'))
        .filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn derived(declarations: &[&str]) -> Result<String, String> {
        let header: String = declarations
            .iter()
            .map(|code| format!("\n/**\n * Not quorate_unused.\n */\n{code}\n"))
            .collect();
        let text = derive(&header, "global:\n quorate_client_*;\nlocal:\n *;")?;
        Ok(text.replace(PREAMBLE, ""))
    }

    #[test]
    fn an_export_is_kept_with_only_the_types_that_it_uses() {
        let (used, function) = (
            "typedef struct quorate_used quorate_used;",
            "struct quorate_used *quorate_client_get(void);",
        );
        let text = derived(&[
            "typedef struct quorate_unused quorate_unused;",
            used,
            function,
            "void quorate_raft_set(struct quorate_unused *value);",
        ]);
        assert_eq!(text, Ok(format!("\n{used}\n{function}\n")));
    }

    #[test]
    fn a_constant_that_fits_no_enumerator_is_an_error() {
        assert!(derived(&["#define QUORATE_CLIENT_LARGE 4294967296"]).is_err());
    }
}
