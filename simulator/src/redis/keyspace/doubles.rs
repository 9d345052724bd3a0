//! Prints doubles as Redis 7.0 does.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::{EncodeError, Encoder, Value};

/// Encodes a reply. [`Encoder::value`] would print doubles in their shortest form.
pub(crate) fn encode_reply(reply: &Value, encoder: &mut Encoder) -> Result<(), EncodeError> {
    let (mut next, mut stack) = (Some(reply), Vec::new());
    while let Some(value) = next {
        match value {
            Value::Double(number) => encoder.double_text(format_double(*number).as_bytes())?,
            Value::Array(items) => {
                encoder.array(items.len() as u64)?;
                stack.extend(items.iter().rev());
            }
            Value::Map(pairs) => {
                encoder.map(pairs.len() as u64)?;
                stack.extend(pairs.iter().rev().flat_map(|(key, value)| [value, key]));
            }
            _ => encoder.value(value)?,
        }
        next = stack.pop();
    }
    Ok(())
}

/// Formats a number as C's `%.17g` does.
pub(super) fn format_double(number: f64) -> String {
    let scientific = format!("{number:.16e}");
    let Some((digits, Ok(exponent))) = scientific
        .split_once('e')
        .map(|(digits, exponent)| (digits, exponent.parse::<i32>()))
    else {
        return scientific.to_ascii_lowercase();
    };
    match exponent {
        -4..17 => format_decimal(number, (16 - exponent) as usize),
        _ => format!("{}e{exponent:+03}", trim_zeros(digits)),
    }
}

/// Formats a number with at most `places` decimal places.
pub(super) fn format_decimal(number: f64, places: usize) -> String {
    trim_zeros(&format!("{number:.places$}")).into()
}

fn trim_zeros(number: &str) -> &str {
    match number.contains('.') {
        true => number.trim_end_matches('0').trim_end_matches('.'),
        false => number,
    }
}
