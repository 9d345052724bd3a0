//! Parses arguments and builds replies as Redis does.

use alloc::format;
use alloc::string::{String, ToString};
use core::ops::Range;

use quorate::resp::Value;

pub(super) const SYNTAX: &str = "ERR syntax error";

pub(in crate::redis) fn is(word: &[u8], name: &str) -> bool {
    word.eq_ignore_ascii_case(name.as_bytes())
}

/// Parses an integer, accepting only the canonical form (`string2ll`).
pub(in crate::redis) fn int(word: &[u8]) -> Result<i64, &'static str> {
    let number = core::str::from_utf8(word)
        .ok()
        .and_then(|text| text.parse::<i64>().ok());
    number
        .filter(|number| number.to_string().as_bytes() == word)
        .ok_or("ERR value is not an integer or out of range")
}

pub(super) fn amount(word: &[u8]) -> Result<usize, &'static str> {
    let number = int(word)
        .ok()
        .filter(|number| *number >= 0)
        .ok_or("ERR value is out of range, must be positive")?;
    Ok(usize::try_from(number).unwrap_or(usize::MAX))
}

pub(in crate::redis) fn float(word: &[u8]) -> Result<f64, &'static str> {
    let number = core::str::from_utf8(word)
        .ok()
        .and_then(|text| text.parse::<f64>().ok());
    number
        .filter(|number| !number.is_nan())
        .ok_or("ERR value is not a valid float")
}

pub(super) fn add(number: i64, more: i64) -> Result<i64, &'static str> {
    number
        .checked_add(more)
        .ok_or("ERR increment or decrement would overflow")
}

pub(super) fn add_floats(number: f64, more: f64) -> Result<String, &'static str> {
    let sum = Some(number + more).filter(|sum| sum.is_finite());
    sum.map(|sum| sum.to_string())
        .ok_or("ERR increment would produce NaN or Infinity")
}

/// Returns the indexes from `start` to `stop` inclusive. Negative values count from the end.
pub(super) fn span(start: i64, stop: i64, length: usize) -> Range<usize> {
    let length = length as i64;
    let [start, stop] = [start, stop].map(|index| if index < 0 { index + length } else { index });
    let start = start.clamp(0, length);
    start as usize..stop.saturating_add(1).clamp(start, length) as usize
}

pub(super) fn pairs<'a, 'b>(name: &str, words: &'a [&'b [u8]]) -> Result<&'a [[&'b [u8]; 2]], String> {
    match words.as_chunks() {
        (pairs, []) => Ok(pairs),
        _ => Err(wrong_arity(name)),
    }
}

pub(in crate::redis) fn wrong_arity(name: &str) -> String {
    format!("ERR wrong number of arguments for '{name}' command")
}

pub(super) fn bulk(bytes: impl AsRef<[u8]>) -> Value {
    Value::bulk(bytes.as_ref())
}

pub(super) fn bulk_or_null(bytes: Option<impl AsRef<[u8]>>) -> Value {
    bytes.map_or(Value::Null, bulk)
}

pub(in crate::redis) fn count(number: impl Into<usize>) -> Value {
    Value::Integer(number.into() as i64)
}

pub(in crate::redis) fn array(items: impl IntoIterator<Item = Value>) -> Value {
    Value::Array(items.into_iter().collect())
}

/// Returns the reply of `MGET` or `HMGET`. A short command may name one large value many times, so it has a limit.
pub(super) fn values<'a>(found: impl Iterator<Item = Option<&'a super::Text>> + Clone) -> Result<Value, &'static str> {
    let size: u64 = found.clone().flatten().map(|value| value.len() as u64).sum();
    match size > 512 << 20 {
        true => Err("ERR the reply exceeds a simulated server's limit of 512 MiB"),
        false => Ok(array(found.map(bulk_or_null))),
    }
}
