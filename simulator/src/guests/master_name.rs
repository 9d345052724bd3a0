//! Translates between the name that guests use for a master and its name in the world, which is always `m1`.

use alloc::vec::Vec;

use quorate::resp::{Bytes, Value};

const SIMULATED: &[u8] = b"m1";

/// Translates a command for a sentinel. The two names are swapped, so that the sentinel does not know `m1`.
pub(super) fn in_command(argv: &mut [Bytes], name: &[u8]) {
    let [command, subcommand, arguments @ ..] = argv else {
        return;
    };
    let count = if subcommand.eq_ignore_ascii_case(b"info-cache") {
        usize::MAX
    } else {
        1
    };
    for word in arguments.iter_mut().take(count) {
        match &word[..] {
            _ if !command.eq_ignore_ascii_case(b"sentinel") => {}
            own if own == name => *word = SIMULATED.into(),
            SIMULATED => *word = name.into(),
            _ => {}
        }
    }
}

/// Translates a sentinel's reply or event. The recursion is safe, because these are only a few levels deep.
pub(super) fn in_reply(value: &Value, name: &[u8]) -> Value {
    let list = |items: &[Value]| items.iter().map(|item| in_reply(item, name)).collect();
    match value {
        Value::BulkString(text) => Value::BulkString(in_text(text, name)),
        Value::Verbatim { format, data } => Value::Verbatim {
            format: *format,
            data: in_text(data, name),
        },
        Value::Array(items) => Value::Array(list(items)),
        Value::Push(items) => Value::Push(list(items)),
        Value::Map(pairs) => Value::Map(
            pairs
                .iter()
                .map(|(key, item)| (key.clone(), in_reply(item, name)))
                .collect(),
        ),
        other => other.clone(),
    }
}

fn in_text(text: &[u8], name: &[u8]) -> Bytes {
    let is_separator = |byte: &u8| b" ,=".contains(byte);
    let mut translated = Vec::new();
    for part in text.split_inclusive(is_separator) {
        match part
            .strip_prefix(SIMULATED)
            .filter(|rest| rest.iter().all(is_separator))
        {
            Some(rest) => translated.extend([name, rest].concat()),
            None => translated.extend(part),
        }
    }
    translated.into()
}
