//! Parses arguments and builds replies as Redis does.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::Range;

use quorate::cluster::CommandInfo;
use quorate::resp::Value;

use crate::redis::limits::limit_error;

pub(super) const SYNTAX: &str = "ERR syntax error";
pub(super) const NO_KEYS: &str = "ERR numkeys should be greater than 0";

/// The most bytes in a reply that can repeat a value.
const MAX_REPLY: u64 = 512 << 20;
/// The most bytes to which an offset can extend a string.
const MAX_PADDED: u64 = 64 << 20;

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

/// Parses a count of at least `min`. One that exceeds `usize` exceeds every collection, so it saturates.
pub(super) fn at_least(word: &[u8], min: i64, error: &'static str) -> Result<usize, &'static str> {
    int(word)
        .ok()
        .filter(|number| *number >= min)
        .map(saturate)
        .ok_or(error)
}

pub(super) fn amount(word: &[u8]) -> Result<usize, &'static str> {
    at_least(word, 0, "ERR value is out of range, must be positive")
}

/// Converts a count. A negative one stands for no limit.
pub(super) fn saturate(number: i64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// Parses an integer that can be negated.
pub(super) fn symmetric_int(word: &[u8]) -> Result<i64, &'static str> {
    Some(int(word)?)
        .filter(|number| *number != i64::MIN)
        .ok_or("ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807")
}

/// Parses a double. A number that would round to infinity or to zero is refused.
pub(in crate::redis) fn float(word: &[u8]) -> Result<f64, &'static str> {
    let mut mantissa = word.iter().take_while(|byte| !b"eE".contains(byte));
    let is_nonzero_number = mantissa.any(|byte| (b'1'..=b'9').contains(byte));
    rounded_float(word)
        .filter(|number| !is_nonzero_number || (number.is_finite() && *number != 0.0))
        .ok_or("ERR value is not a valid float")
}

pub(super) fn rounded_float(word: &[u8]) -> Option<f64> {
    let number: f64 = core::str::from_utf8(word).ok()?.parse().ok()?;
    (!number.is_nan()).then_some(number)
}

/// Parses the timeout of a blocking pop, in seconds.
pub(in crate::redis) fn timeout(word: &[u8]) -> Result<f64, &'static str> {
    let seconds = rounded_float(word).ok_or("ERR timeout is not a float or out of range")?;
    (seconds >= 0.0).then_some(seconds).ok_or("ERR timeout is negative")
}

/// Parses a timeout in milliseconds.
pub(in crate::redis) fn timeout_ms(word: &[u8]) -> Result<u64, &'static str> {
    let ms = int(word).or(Err("ERR timeout is not an integer or out of range"))?;
    u64::try_from(ms).or(Err("ERR timeout is negative"))
}

/// Returns true for the word `this`, and false for `other`.
pub(super) fn either(word: &[u8], this: &str, other: &str) -> Result<bool, &'static str> {
    (is(word, this) || is(word, other))
        .then(|| is(word, this))
        .ok_or(SYNTAX)
}

/// The arguments of `LMPOP`, `ZMPOP` and their blocking forms.
pub(super) struct MultiPop<'a, 'b> {
    pub(super) keys: &'a [&'b [u8]],
    pub(super) from_start: bool,
    pub(super) limit: usize,
}

impl<'a, 'b> MultiPop<'a, 'b> {
    /// `ends` are the words for the start and the end of a collection.
    pub(super) fn parse(name: &str, mut args: &'a [&'b [u8]], ends: [&str; 2]) -> Result<Self, &'static str> {
        if name.starts_with('b') {
            timeout(args.split_off_first().ok_or(SYNTAX)?)?;
        }
        let keys = at_least(args.split_off_first().ok_or(SYNTAX)?, 1, NO_KEYS)?;
        let keys = args.split_off(..keys).ok_or(SYNTAX)?;
        let from_start = either(args.split_off_first().ok_or(SYNTAX)?, ends[0], ends[1])?;
        let mut limit = None;
        while let Some(word) = args.split_off_first() {
            if !is(word, "count") || limit.is_some() {
                return Err(SYNTAX);
            }
            let value = args.split_off_first().ok_or(SYNTAX)?;
            limit = Some(at_least(value, 1, "ERR count should be greater than 0")?);
        }
        Ok(Self {
            keys,
            from_start,
            limit: limit.unwrap_or(1),
        })
    }
}

/// Parses the `LIMIT` of `SINTERCARD` and `ZINTERCARD`, where 0 stands for none.
pub(super) fn cardinality_limit(word: &[u8]) -> Result<usize, &'static str> {
    at_least(word, 0, "ERR LIMIT can't be negative").map(zero_as_unlimited)
}

pub(super) fn zero_as_unlimited(limit: usize) -> usize {
    if limit == 0 { usize::MAX } else { limit }
}

/// Checks the length that a write at an offset needs, for a string of `len` bytes.
pub(super) fn padded_len(needed: u64, len: usize) -> Result<usize, &'static str> {
    match needed {
        _ if needed <= len as u64 => Ok(len),
        ..=MAX_PADDED => Ok(needed as usize),
        _ => Err(limit_error!("the offset exceeds", "64 MiB")),
    }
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

pub(super) fn map<'a>(fields: impl IntoIterator<Item = (&'a str, Value)>) -> Value {
    Value::Map(fields.into_iter().map(|(name, value)| (bulk(name), value)).collect())
}

/// Returns a reply of pairs, which RESP3 nests and RESP2 does not.
pub(super) fn paired(pairs: impl IntoIterator<Item = [Value; 2]>, nested: bool) -> Value {
    match nested {
        true => array(pairs.into_iter().map(array)),
        false => array(pairs.into_iter().flatten()),
    }
}

/// Returns the reply of `MGET` and similar commands.
pub(super) fn values(found: impl Iterator<Item = Option<impl AsRef<[u8]>>>) -> Result<Value, &'static str> {
    let found = Vec::from_iter(found);
    check_reply_size(found.iter().flatten().map(|value| value.as_ref().len()))?;
    Ok(array(found.into_iter().map(bulk_or_null)))
}

/// Limits a reply with parts of these sizes, because a short command may name one large value many times.
pub(super) fn check_reply_size(mut sizes: impl Iterator<Item = usize>) -> Result<(), &'static str> {
    let room = sizes.try_fold(MAX_REPLY, |room, size| room.checked_sub(size as u64));
    room.map(drop).ok_or(limit_error!("the reply exceeds", "512 MiB"))
}

/// Returns the reply to a command's `HELP`: its subcommands.
pub(super) fn help(command: &str) -> Value {
    let names = CommandInfo::ALL.iter().filter_map(|info| info.name.split_once('|'));
    let names = names
        .filter(|(of, _)| *of == command)
        .map(|(_, name)| name.to_uppercase());
    let title = format!("{} <subcommand> [<arg> ...]. Subcommands are:", command.to_uppercase());
    array(
        [title]
            .into_iter()
            .chain(names)
            .map(|line| Value::SimpleString(line.into())),
    )
}
