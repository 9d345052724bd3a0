//! Strings as arrays of bits (`bitops.c`). Bit 0 is the most significant bit of the first byte.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use quorate::resp::Value;

use super::bitfields;
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Text};

pub(crate) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("getbit", [key, offset]) => {
            let offset = parse_offset(offset, 1)?;
            count(db.get::<Text>(key)?.is_some_and(|text| get_bit(text, offset)))
        }
        ("setbit", [key, offset, bit]) => {
            let offset = parse_offset(offset, 1)?;
            let bit = either(bit, "1", "0").or(Err("ERR bit is not an integer or out of range"))?;
            let text = db.get::<Text>(key)?.map_or(&[][..], AsRef::as_ref);
            let (before, len) = (get_bit(text, offset), padded_len(offset / 8 + 1, text.len())?);
            if before != bit || len > text.len() {
                let text = db.change::<Text>(key)?;
                text.resize(len, 0);
                set_bit(text, offset, bit);
            }
            count(before)
        }
        ("bitcount", [key, range @ ..]) => match (db.get::<Text>(key)?, range) {
            (None, _) => count(false),
            (Some(_), [_]) => return Err(SYNTAX.into()),
            // Two negative indexes in the wrong order select nothing, even if both precede the string.
            (_, [start, end] | [start, end, _]) if (int(end)?.saturating_add(1)..0).contains(&int(start)?) => {
                count(false)
            }
            (Some(text), _) => {
                let bytes = masked_bytes(text, parse_range(text, range)?);
                Value::Integer(bytes.map(|(_, byte, mask)| i64::from((byte & mask).count_ones())).sum())
            }
        },
        ("bitpos", [key, bit, range @ ..]) => position(db, key, bit, range)?,
        ("bitop", [operation, target, keys @ ..]) => combine(db, operation, target, keys)?,
        ("bitfield" | "bitfield_ro", [key, operations @ ..]) => bitfields::run(db, name, key, operations)?,
        _ => return Ok(None),
    }))
}

/// Parses an offset in units of `width` bits, and returns it in bits.
pub(super) fn parse_offset(word: &[u8], width: u32) -> Result<u64, &'static str> {
    let offset = int(word)
        .ok()
        .and_then(|offset| u32::try_from(offset).ok()?.checked_mul(width));
    offset
        .map(u64::from)
        .ok_or("ERR bit offset is not an integer or out of range")
}

/// Returns a bit. Those past the end are clear.
pub(super) fn get_bit(text: &[u8], offset: u64) -> bool {
    text.get((offset / 8) as usize)
        .is_some_and(|byte| byte & (0x80 >> (offset % 8)) != 0)
}

/// Changes a bit, unless it is past the end.
pub(super) fn set_bit(text: &mut [u8], offset: u64, bit: bool) {
    if let Some(byte) = text.get_mut((offset / 8) as usize) {
        let mask = 0x80 >> (offset % 8);
        *byte = if bit { *byte | mask } else { *byte & !mask };
    }
}

/// Parses `[start [end [BYTE | BIT]]]`, and returns the offsets of the bits.
fn parse_range(text: &[u8], words: &[&[u8]]) -> Result<Range<u64>, &'static str> {
    if words.len() > 3 {
        return Err(SYNTAX);
    }
    let start = words.first().map_or(Ok(0), |word| int(word))?;
    let end = words.get(1).map_or(Ok(-1), |word| int(word))?;
    let in_bits = words.get(2).map_or(Ok(false), |word| either(word, "bit", "byte"))?;
    let unit = if in_bits { 1 } else { 8 };
    let len = text.len() as i64 * 8 / unit;
    let [start, end] = [start, end].map(|index| if index < 0 { (index + len).max(0) } else { index });
    let [start, end] = [start, end.saturating_add(1)].map(|index| (index.min(len) * unit).cast_unsigned());
    Ok(start..end)
}

/// Returns the bytes that hold `bits`: the offset of each, its value, and the mask of its bits in the range.
fn masked_bytes(text: &[u8], bits: Range<u64>) -> impl Iterator<Item = (u64, u8, u8)> {
    let first = bits.start / 8;
    let bytes = text
        .get(first as usize..bits.end.div_ceil(8) as usize)
        .unwrap_or_default();
    (first * 8..).step_by(8).zip(bytes).map(move |(offset, byte)| {
        let from = |bound: u64| (0xff_u16 >> bound.saturating_sub(offset).min(8)) as u8;
        (offset, *byte, from(bits.start) & !from(bits.end))
    })
}

fn position(db: &Db<'_>, key: &[u8], bit: &[u8], range: &[&[u8]]) -> CommandResult {
    int(bit)?;
    let bit = either(bit, "1", "0").or(Err("ERR The bit argument must be 1 or 0."))?;
    let Some(text) = db.get::<Text>(key)? else {
        return Ok(Value::Integer(-i64::from(bit)));
    };
    if let [start, _, unit] = range {
        // Unlike `BITCOUNT`, this command checks the unit before the end.
        int(start).and(either(unit, "bit", "byte"))?;
    }
    let bits = parse_range(text, range)?;
    let found = masked_bytes(text, bits.clone()).find_map(|(offset, byte, mask)| {
        let matches = mask & if bit { byte } else { !byte };
        (matches != 0).then(|| offset + u64::from(matches.leading_zeros()))
    });
    // Without an end, the string counts as padded with zeros.
    let padding = (!bit && range.len() < 2 && !bits.is_empty()).then_some(bits.end);
    Ok(Value::Integer(found.or(padding).map_or(-1, u64::cast_signed)))
}

fn combine(db: &mut Db<'_>, operation: &[u8], target: &[u8], keys: &[&[u8]]) -> CommandResult {
    let (identity, apply): (u8, fn(u8, u8) -> u8) = match &operation.to_ascii_lowercase()[..] {
        b"and" => (0xff, |a, b| a & b),
        b"or" => (0, |a, b| a | b),
        b"xor" => (0, |a, b| a ^ b),
        b"not" if keys.len() == 1 => (0xff, |a, b| a ^ b),
        b"not" => return Err("ERR BITOP NOT must be called with a single source key.".into()),
        _ => return Err(SYNTAX.into()),
    };
    let sources = keys
        .iter()
        .map(|key| Ok(db.get::<Text>(key)?.map_or(&[][..], AsRef::as_ref)));
    let sources = sources.collect::<Result<Vec<&[u8]>, &str>>()?;
    let mut result = alloc::vec![identity; sources.iter().map(|source| source.len()).max().unwrap_or(0)];
    for source in sources {
        for (byte, other) in result.iter_mut().zip(source.iter().chain(core::iter::repeat(&0))) {
            *byte = apply(*byte, *other);
        }
    }
    Ok(db.store(target, result.len(), result))
}
