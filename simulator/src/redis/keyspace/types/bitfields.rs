//! `BITFIELD`: integers of any width at any offset of a string.

use alloc::vec::Vec;

use quorate::resp::Value;

use super::bitmaps::{get_bit, parse_offset, set_bit};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Impact, Text};

pub(crate) fn run(db: &mut Db<'_>, name: &str, key: &[u8], words: &[&[u8]]) -> CommandResult {
    let operations = parse(words)?;
    let writes = operations.iter().filter(|(_, action)| *action != Action::Get);
    let Some(needed) = writes.map(|(field, _)| field.end().div_ceil(8)).max() else {
        let text = db.get::<Text>(key)?.map_or(&[][..], AsRef::as_ref);
        return Ok(array(
            operations.iter().map(|(field, _)| Value::Integer(field.read(text))),
        ));
    };
    if name == "bitfield_ro" {
        return Err("ERR BITFIELD_RO only supports the GET subcommand".into());
    }
    let before = db.get(key)?.map_or(0, Text::len);
    let len = padded_len(needed, before)?;
    // The string grows even if every operation fails.
    let (text, mut changed) = (db.open::<Text>(key)?, len > before);
    text.resize(len, 0);
    let reply = array(operations.iter().map(|(field, action)| {
        let old = field.read(text);
        let wanted = match *action {
            Action::Get => return Value::Integer(old),
            // An unsigned field takes a negative value as a very large one.
            Action::Set(value) if !field.is_signed => value.cast_unsigned().into(),
            Action::Set(value) => value.into(),
            Action::Add(more) => i128::from(old) + i128::from(more),
        };
        let Some(new) = field.fit(wanted) else {
            return Value::Null;
        };
        field.write(text, new);
        changed |= new != old;
        Value::Integer(if matches!(action, Action::Set(_)) { old } else { new })
    }));
    if changed {
        db.record(Impact::Watched);
    }
    Ok(reply)
}

#[derive(Clone, Copy, PartialEq)]
enum Action {
    Get,
    Set(i64),
    Add(i64),
}

#[derive(Clone, Copy)]
enum Overflow {
    Wrap,
    Saturate,
    Fail,
}

struct Field {
    is_signed: bool,
    width: u32,
    offset: u64,
    overflow: Overflow,
}

fn parse(mut words: &[&[u8]]) -> Result<Vec<(Field, Action)>, &'static str> {
    let (mut operations, mut overflow) = (Vec::new(), Overflow::Wrap);
    while let Some(word) = words.split_off_first() {
        match (&word.to_ascii_lowercase()[..], words) {
            (b"get", [kind, offset, rest @ ..]) => {
                operations.push((Field::parse(kind, offset, overflow)?, Action::Get));
                words = rest;
            }
            (verb @ (b"set" | b"incrby"), [kind, offset, value, rest @ ..]) => {
                let action = if verb == b"set" { Action::Set } else { Action::Add };
                operations.push((Field::parse(kind, offset, overflow)?, action(int(value)?)));
                words = rest;
            }
            (b"overflow", [mode, rest @ ..]) => {
                overflow = match &mode.to_ascii_lowercase()[..] {
                    b"wrap" => Overflow::Wrap,
                    b"sat" => Overflow::Saturate,
                    b"fail" => Overflow::Fail,
                    _ => return Err("ERR Invalid OVERFLOW type specified"),
                };
                words = rest;
            }
            _ => return Err(SYNTAX),
        }
    }
    Ok(operations)
}

impl Field {
    fn parse(kind: &[u8], offset: &[u8], overflow: Overflow) -> Result<Self, &'static str> {
        const INVALID: &str =
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.";
        let (is_signed, width) = match kind.split_first().map(|(sign, width)| (sign, int(width))) {
            Some((b'i', Ok(width @ 1..=64))) => (true, width as u32),
            Some((b'u', Ok(width @ 1..=63))) => (false, width as u32),
            _ => return Err(INVALID),
        };
        let (offset, unit) = offset.strip_prefix(b"#").map_or((offset, 1), |index| (index, width));
        Ok(Self {
            is_signed,
            width,
            offset: parse_offset(offset, unit)?,
            overflow,
        })
    }

    fn end(&self) -> u64 {
        self.offset + u64::from(self.width)
    }

    fn read(&self, text: &[u8]) -> i64 {
        let bits = (self.offset..self.end()).map(|offset| i128::from(get_bit(text, offset)));
        self.wrap(bits.fold(0, |value, bit| value << 1 | bit))
    }

    fn write(&self, text: &mut [u8], value: i64) {
        for (place, offset) in (self.offset..self.end()).rev().enumerate() {
            set_bit(text, offset, value >> place & 1 == 1);
        }
    }

    /// Returns the value that is stored for `wanted`, or `None` if the operation fails.
    fn fit(&self, wanted: i128) -> Option<i64> {
        let nearest = wanted.clamp(self.min(), self.min() + (1 << self.width) - 1);
        match self.overflow {
            Overflow::Wrap => Some(self.wrap(wanted)),
            Overflow::Saturate => Some(nearest as i64),
            Overflow::Fail => (nearest == wanted).then_some(nearest as i64),
        }
    }

    fn wrap(&self, value: i128) -> i64 {
        ((value - self.min()).rem_euclid(1 << self.width) + self.min()) as i64
    }

    fn min(&self) -> i128 {
        if self.is_signed { -1 << (self.width - 1) } else { 0 }
    }
}
