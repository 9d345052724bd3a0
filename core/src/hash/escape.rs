//! Escapes strings by fixed rules.

use super::Unicode;

/// Splits `string` into unescaped runs and escapes, alternately. The first and last are runs, which may be empty.
pub(crate) fn for_each_run(string: &str, unicode: Unicode, emit: &mut dyn FnMut(&str)) {
    let mut start = 0;
    for (index, character) in string.char_indices() {
        let numeric;
        let escape = match character {
            '\0' => "\\0",
            '\t' => "\\t",
            '\r' => "\\r",
            '\n' => "\\n",
            '\\' => "\\\\",
            '"' => "\\\"",
            _ if unicode.is_printable(character) => continue,
            _ => {
                numeric = alloc::format!("\\u{{{:x}}}", u32::from(character));
                &numeric
            }
        };
        // Both are character boundaries.
        emit(&string[start..index]);
        emit(escape);
        start = index + character.len_utf8();
    }
    emit(&string[start..]);
}
