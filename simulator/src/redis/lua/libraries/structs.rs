//! The `struct` library, with the sizes and byte order of a 64-bit little-endian server.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::library;
use crate::redis::lua::api::{Api, Lua, Returns, Table, Text, until_nul};
use crate::redis::lua::budget::Budget;
use crate::redis::lua::number;

const MAX_INTEGER_SIZE: u64 = 32;

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    library(lua, &[("pack", pack), ("size", size), ("unpack", unpack)])
}

/// One option of a format.
#[derive(Clone, Copy)]
struct Field {
    letter: u8,
    size: u64,
    /// The bytes that align it.
    padding: u64,
}

impl Field {
    fn is_integer(self) -> bool {
        b"bBhHlLTiI".contains(&self.letter)
    }
}

/// Reads a format string.
struct Format<'a> {
    rest: &'a [u8],
    is_big_endian: bool,
    max_alignment: u64,
}

impl<'a> Format<'a> {
    fn new(lua: &Lua, text: &'a Text) -> Result<Self, LuaError> {
        lua.spend(text.len())?;
        Ok(Self {
            rest: until_nul(text.as_bytes()),
            is_big_endian: false,
            max_alignment: 1,
        })
    }

    /// Returns the next option, for data that has `offset` bytes before it.
    fn next(&mut self, lua: &Lua, offset: u64) -> Result<Option<Field>, LuaError> {
        let Some((&letter, rest)) = self.rest.split_first() else {
            return Ok(None);
        };
        self.rest = rest;
        let size = match letter {
            b'b' | b'B' | b'x' => 1,
            b'h' | b'H' => 2,
            b'f' => 4,
            b'l' | b'L' | b'T' | b'd' => 8,
            b'c' => self.count(lua, 1)?,
            b'i' | b'I' => match self.count(lua, 4)? {
                size @ ..=MAX_INTEGER_SIZE => size,
                size => {
                    return Err(lua.fail(format!(
                        "integral size {size} is larger than limit of {MAX_INTEGER_SIZE}"
                    )));
                }
            },
            _ => 0,
        };
        let mask = if letter == b'c' {
            0
        } else {
            size.clamp(1, self.max_alignment) - 1
        };
        Ok(Some(Field {
            letter,
            size,
            padding: (mask + 1 - (offset & mask)) & mask,
        }))
    }

    fn count(&mut self, lua: &Lua, default: u64) -> Result<u64, LuaError> {
        let digits;
        (digits, self.rest) = number::split_while(self.rest, u8::is_ascii_digit);
        match i32::try_from(number::digits_value(digits)) {
            Ok(count) => Ok(if digits.is_empty() { default } else { count as u64 }),
            Err(_) => Err(lua.fail("integral size overflow")),
        }
    }

    /// Applies an option that stands for no data.
    fn control(&mut self, lua: &mut Lua, letter: u8) -> Result<(), LuaError> {
        match letter {
            b' ' => {}
            b'<' | b'>' => self.is_big_endian = letter == b'>',
            b'!' => match self.count(lua, 8)? {
                alignment if alignment.is_power_of_two() => self.max_alignment = alignment,
                alignment => return Err(lua.fail(format!("alignment {alignment} is not a power of 2"))),
            },
            _ => return Err(lua.bad_arg(1, &format!("invalid format option '{}'", char::from(letter)))),
        }
        Ok(())
    }

    fn encode(&self, bits: u64, size: u64) -> Vec<u8> {
        let mut bytes = Vec::from(bits.to_le_bytes());
        bytes.resize(size as usize, 0);
        if self.is_big_endian {
            bytes.reverse();
        }
        bytes
    }

    fn decode(&self, bytes: &[u8]) -> u64 {
        let append = |bits: u64, byte: &u8| bits << 8 | u64::from(*byte);
        if self.is_big_endian {
            bytes.iter().fold(0, append)
        } else {
            bytes.iter().rfold(0, append)
        }
    }
}

fn pack(lua: &mut Lua) -> Returns {
    let text = lua.string_arg(1)?;
    let (mut format, mut output, mut arg) = (Format::new(lua, &text)?, Vec::new(), 1);
    // In Redis a missing argument is reported as nil.
    lua.push(LuaValue::Nil);
    while let Some(field) = format.next(lua, output.len() as u64)? {
        arg += i32::from(field.is_integer() || b"fdcs".contains(&field.letter));
        let bytes = match field.letter {
            _ if field.is_integer() => format.encode(number::to_unsigned(lua.number_arg(arg)?), field.size),
            b'f' => format.encode(number::float_bits(lua.number_arg(arg)?).into(), 4),
            b'd' => format.encode(number::double_bits(lua.number_arg(arg)?), 8),
            b'x' => [0].into(),
            b's' => [lua.string_arg(arg)?.as_bytes(), b"\0"].concat(),
            b'c' if field.size == 0 => lua.string_arg(arg)?.as_bytes().into(),
            b'c' => match lua.string_arg(arg)?.as_bytes().get(..field.size as usize) {
                Some(bytes) => bytes.into(),
                None => return Err(lua.bad_arg(arg + 1, "string too short")),
            },
            letter => format.control(lua, letter).map(|()| Vec::new())?,
        };
        lua.allocate(field.padding + bytes.len() as u64)?;
        output.resize(output.len() + field.padding as usize, 0);
        output.extend(bytes);
    }
    lua.give_text(&output)
}

fn unpack(lua: &mut Lua) -> Returns {
    let (text, data) = (lua.string_arg(1)?, lua.string_arg(2)?);
    let (mut format, mut values) = (Format::new(lua, &text)?, Vec::new());
    let start = lua.integer_arg_or(3, 1)?.cast_unsigned().checked_sub(1);
    let mut offset = start.ok_or_else(|| lua.bad_arg(3, "offset must be 1 or greater"))?;
    while let Some(field) = format.next(lua, offset)? {
        offset = offset.wrapping_add(field.padding);
        let mut bytes = take(lua, &data, offset, field.size)?;
        if !lua.has_room(values.len() + 2) {
            return Err(lua.fail("stack overflow (too many results)"));
        }
        match field.letter {
            _ if field.is_integer() => values.push(LuaValue::Float(integer(format.decode(bytes), field))),
            b'f' => values.push(LuaValue::Float(f32::from_bits(format.decode(bytes) as u32).into())),
            b'd' => values.push(LuaValue::Float(f64::from_bits(format.decode(bytes)))),
            b'x' => {}
            b'c' => {
                if field.size == 0 {
                    let size = lua.as_number(values.pop().unwrap_or_default())?;
                    let size = size.ok_or_else(|| lua.fail("format 'c0' needs a previous size"))?;
                    bytes = take(lua, &data, offset, number::to_unsigned(size))?;
                }
                values.push(lua.text(bytes)?);
            }
            b's' => {
                let rest = &data.as_bytes()[offset as usize..];
                let string = until_nul(rest);
                values.push(lua.text(string)?);
                bytes = rest
                    .get(..=string.len())
                    .ok_or_else(|| lua.fail("unfinished string in data"))?;
            }
            letter => format.control(lua, letter)?,
        }
        offset += bytes.len() as u64;
    }
    values.push(LuaValue::Float(offset.wrapping_add(1).cast_signed() as f64));
    lua.give_all(&values)
}

fn take<'a>(lua: &mut Lua, data: &'a Text, offset: u64, size: u64) -> Result<&'a [u8], LuaError> {
    match offset.checked_add(size) {
        Some(end) if end <= data.len() as u64 => Ok(&data.as_bytes()[offset as usize..end as usize]),
        _ => Err(lua.bad_arg(2, "data string too short")),
    }
}

/// Returns the value of an integer field. Lower-case letters are signed.
fn integer(bits: u64, field: Field) -> f64 {
    if field.letter.is_ascii_uppercase() {
        return bits as f64;
    }
    let unused = 64 - 8 * field.size.clamp(1, 8);
    ((bits << unused).cast_signed() >> unused) as f64
}

fn size(lua: &mut Lua) -> Returns {
    let text = lua.string_arg(1)?;
    let (mut format, mut total) = (Format::new(lua, &text)?, 0);
    while let Some(field) = format.next(lua, total)? {
        match field.letter {
            b's' => return Err(lua.bad_arg(1, "option 's' has no fixed size")),
            b'c' if field.size == 0 => return Err(lua.bad_arg(1, "option 'c0' has no fixed size")),
            letter if !letter.is_ascii_alphanumeric() => format.control(lua, letter)?,
            _ => total += field.padding + field.size,
        }
    }
    lua.give_number(total as f64)
}
