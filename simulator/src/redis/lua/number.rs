//! Converts numbers as the C library and the compiler of a Linux x86-64 server do.
//!
//! The sign and payload of a NaN differ between processors, so no conversion reveals them.

use alloc::format;
use alloc::string::{String, ToString};

use super::api::until_nul;

const TWO_TO_63: f64 = (1u64 << 63) as f64;

/// Truncates as a cast to `long` does. Numbers out of range become the minimum.
pub(super) fn to_signed(number: f64) -> i64 {
    if number < TWO_TO_63 { number as i64 } else { i64::MIN }
}

/// Truncates as a cast to `int` does.
pub(super) fn to_int(number: f64) -> i32 {
    i32::try_from(to_signed(number)).unwrap_or(i32::MIN)
}

/// Truncates as a cast to `unsigned long` does.
pub(super) fn to_unsigned(number: f64) -> u64 {
    match number >= TWO_TO_63 {
        true => to_signed(number - TWO_TO_63).cast_unsigned() ^ (1 << 63),
        false => to_signed(number).cast_unsigned(),
    }
}

pub(super) fn double_bits(number: f64) -> u64 {
    if number.is_nan() {
        0xfff8 << 48
    } else {
        number.to_bits()
    }
}

pub(super) fn float_bits(number: f64) -> u32 {
    if number.is_nan() {
        0xffc0 << 16
    } else {
        (number as f32).to_bits()
    }
}

/// Formats a number as `tostring` does.
pub(super) fn to_text(number: f64) -> String {
    general(number, 14)
}

/// Formats a number as `%.{precision}g`.
pub(super) fn general(number: f64, precision: usize) -> String {
    let whole = number as i64;
    if precision >= 14 && whole as f64 == number && (1..100_000_000_000_000).contains(&whole.unsigned_abs()) {
        return whole.to_string();
    }
    let sign = if is_negative(number) { "-" } else { "" };
    format!("{sign}{}", magnitude(number, b'g', precision, false))
}

pub(super) fn is_negative(number: f64) -> bool {
    number.is_sign_negative() && !number.is_nan()
}

/// Formats a number without its sign as `%e`, `%f` or `%g`. `alternate` is the flag `#`.
pub(super) fn magnitude(number: f64, style: u8, precision: usize, alternate: bool) -> String {
    let number = number.abs();
    if !number.is_finite() {
        return if number.is_nan() { "nan" } else { "inf" }.into();
    }
    let scientific = |decimals: usize| {
        let text = format!("{number:.decimals$e}");
        let (digits, exponent) = text.split_once('e').unwrap_or_default();
        (digits.to_string(), Some(exponent.parse::<i32>().unwrap_or(0)))
    };
    let fixed = |decimals: usize| (format!("{number:.decimals$}"), None);
    let (mut digits, exponent) = match style {
        b'e' => scientific(precision),
        b'f' => fixed(precision),
        _ => match (precision.max(1) as i32, scientific(precision.max(1) - 1)) {
            (significant, (_, Some(exponent))) if (-4..significant).contains(&exponent) => {
                fixed((significant - 1 - exponent) as usize)
            }
            (_, parts) => parts,
        },
    };
    match (alternate, digits.contains('.')) {
        (true, false) => digits.push('.'),
        (false, true) if style == b'g' => digits.truncate(digits.trim_end_matches('0').trim_end_matches('.').len()),
        _ => {}
    }
    match exponent {
        Some(exponent) => format!("{digits}e{exponent:+03}"),
        None => digits,
    }
}

/// Returns whether C's `isspace` accepts a byte.
pub(super) fn is_space(byte: &u8) -> bool {
    byte.is_ascii_whitespace() || *byte == 0x0b
}

pub(super) fn skip_spaces(text: &[u8]) -> &[u8] {
    split_while(text, is_space).1
}

pub(super) fn split_while(text: &[u8], wanted: impl Fn(&u8) -> bool) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| wanted(byte)).count())
}

/// Splits off an optional sign. Returns whether it is a minus.
pub(super) fn split_sign(text: &[u8]) -> (bool, &[u8]) {
    match text {
        [sign @ (b'-' | b'+'), rest @ ..] => (*sign == b'-', rest),
        _ => (false, text),
    }
}

pub(super) fn strip_word<'a>(text: &'a [u8], word: &str) -> Option<&'a [u8]> {
    let (head, rest) = text.split_at_checked(word.len())?;
    head.eq_ignore_ascii_case(word.as_bytes()).then_some(rest)
}

/// Parses a number as `tonumber` does.
pub(super) fn parse(text: &[u8]) -> Option<f64> {
    let (number, rest) = parse_prefix(skip_spaces(until_nul(text)))?;
    rest.iter().all(is_space).then_some(number)
}

/// Parses the number that starts `text`, as `strtod` does. Returns it and the remaining text.
pub(super) fn parse_prefix(text: &[u8]) -> Option<(f64, &[u8])> {
    let (is_negative, text) = split_sign(text);
    let (number, rest) = if let Some(rest) = strip_word(text, "inf") {
        (f64::INFINITY, strip_word(rest, "inity").unwrap_or(rest))
    } else if let Some(rest) = strip_word(text, "nan") {
        (f64::NAN, rest)
    } else {
        strip_word(text, "0x").and_then(hexadecimal).or_else(|| decimal(text))?
    };
    Some((if is_negative { -number } else { number }, rest))
}

fn decimal(text: &[u8]) -> Option<(f64, &[u8])> {
    let (_, _, rest) = split_digits(text, u8::is_ascii_digit)?;
    let (_, rest) = split_exponent(rest, "e");
    let number = core::str::from_utf8(&text[..text.len() - rest.len()]).ok()?;
    Some((number.parse().ok()?, rest))
}

fn hexadecimal(text: &[u8]) -> Option<(f64, &[u8])> {
    let (whole, fraction, rest) = split_digits(text, u8::is_ascii_hexdigit)?;
    let (mut exponent, rest) = split_exponent(rest, "p");
    exponent -= 4 * fraction.len() as i64;
    let mut mantissa = 0u64;
    for digit in whole
        .iter()
        .chain(fraction)
        .filter_map(|digit| char::from(*digit).to_digit(16))
    {
        if mantissa >> 60 == 0 {
            mantissa = mantissa << 4 | u64::from(digit);
        } else {
            // A digit beyond the precision only decides the rounding.
            mantissa |= u64::from(digit != 0);
            exponent += 4;
        }
    }
    Some((
        libm::scalbn(mantissa as f64, exponent.clamp(-5_000, 5_000) as i32),
        rest,
    ))
}

/// Returns the digits before and after the point, and the remaining text.
fn split_digits(text: &[u8], is_digit: fn(&u8) -> bool) -> Option<(&[u8], &[u8], &[u8])> {
    let (whole, rest) = split_while(text, is_digit);
    let (fraction, rest) = rest
        .strip_prefix(b".")
        .map_or((&[][..], rest), |rest| split_while(rest, is_digit));
    (whole.len() + fraction.len() > 0).then_some((whole, fraction, rest))
}

fn split_exponent<'a>(text: &'a [u8], marker: &str) -> (i64, &'a [u8]) {
    let (is_negative, rest) = split_sign(strip_word(text, marker).unwrap_or_default());
    match split_while(rest, u8::is_ascii_digit) {
        ([], _) => (0, text),
        (digits, rest) => (if is_negative { -1 } else { 1 } * digits_value(digits), rest),
    }
}

/// Returns the value of decimal digits, or 2^40 if that is less.
pub(super) fn digits_value(digits: &[u8]) -> i64 {
    digits
        .iter()
        .fold(0, |value, digit| (value * 10 + i64::from(digit - b'0')).min(1 << 40))
}
