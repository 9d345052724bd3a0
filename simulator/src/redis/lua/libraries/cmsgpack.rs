//! The `cmsgpack` library: MessagePack without binary and extension types, as in lua-cmsgpack 0.4.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::library;
use crate::redis::lua::api::{Api, Lua, Returns, Table, number_of};
use crate::redis::lua::budget::Budget;
use crate::redis::lua::{number, tables};

/// Tables at this depth are packed as nil, which also ends cycles.
const MAX_NESTING: u8 = 16;
const NIL: u8 = 0xc0;

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    let cmsgpack = library(
        lua,
        &[
            ("pack", pack),
            ("unpack", |lua| unpack(lua, 0, 0)),
            ("unpack_limit", |lua| {
                let (limit, offset) = (lua.integer_arg(2)?, lua.integer_arg_or(3, 0)?);
                unpack(lua, limit, offset)
            }),
            ("unpack_one", |lua| {
                lua.integer_arg_or(2, 0).and_then(|offset| unpack(lua, 1, offset))
            }),
        ],
    )?;
    let names = [
        ("_NAME", lua.text(b"cmsgpack")?),
        ("_VERSION", lua.text(b"lua-cmsgpack 0.4.0")?),
    ];
    tables::extend(lua, cmsgpack, &names).map(|()| cmsgpack)
}

fn pack(lua: &mut Lua) -> Returns {
    if lua.arg_count() == 0 {
        return Err(lua.bad_arg(0, "MessagePack pack needs input."));
    }
    let mut pending = Vec::from_iter((1..=lua.arg_count()).rev().map(|index| (lua.at(index), 0)));
    let mut output = Vec::new();
    while let Some((value, depth)) = pending.pop() {
        lua.spend(2)?;
        match value {
            LuaValue::Bool(value) => output.push(0xc2 + u8::from(value)),
            LuaValue::Str(text) => {
                lua.allocate(text.len() as u64)?;
                match text.len() {
                    length @ ..32 => output.push(0xa0 + length as u8),
                    length => write_sized(&mut output, 0xd9, &[1, 2, 4], length as u64),
                }
                output.extend(text.as_bytes());
            }
            LuaValue::Table(table) if depth < MAX_NESTING => {
                let entries = tables::entries(lua, table)?;
                let is_array = (1..)
                    .zip(&entries)
                    .all(|(index, (key, _))| number_of(*key) == Some(index.into()));
                let (short, long) = if is_array { (0x90, 0xdc) } else { (0x80, 0xde) };
                match entries.len() {
                    length @ ..16 => output.push(short + length as u8),
                    length => write_sized(&mut output, long, &[2, 4], length as u64),
                }
                for (key, item) in entries.into_iter().rev() {
                    pending.push((item, depth + 1));
                    pending.extend((!is_array).then_some((key, depth + 1)));
                }
            }
            _ => match number_of(value) {
                Some(number) => write_number(&mut output, number),
                None => output.push(NIL),
            },
        }
    }
    lua.give_text(&output)
}

fn write(output: &mut Vec<u8>, tag: u8, bits: u64, size: usize) {
    output.push(tag);
    output.extend(&bits.to_be_bytes()[8 - size..]);
}

/// Writes an unsigned number in the first of `sizes` that holds it. Their tags are consecutive.
fn write_sized(output: &mut Vec<u8>, first_tag: u8, sizes: &[usize], value: u64) {
    let index = sizes
        .iter()
        .take_while(|size| **size < 8 && value >> (8 * **size) != 0)
        .count();
    write(
        output,
        first_tag + index as u8,
        value,
        sizes.get(index).copied().unwrap_or(8),
    );
}

fn write_number(output: &mut Vec<u8>, number: f64) {
    match number::to_signed(number) {
        whole if whole as f64 != number && f64::from(number as f32) == number => {
            write(output, 0xca, number::float_bits(number).into(), 4);
        }
        whole if whole as f64 != number => write(output, 0xcb, number::double_bits(number), 8),
        whole @ -32..128 => output.push(whole as u8),
        whole @ 128.. => write_sized(output, 0xcc, &[1, 2, 4, 8], whole.cast_unsigned()),
        whole => {
            let index = [7, 15, 31].into_iter().take_while(|bits| whole < -(1 << bits)).count();
            write(output, 0xd0 + index as u8, whole.cast_unsigned(), 1 << index);
        }
    }
}

/// Unpacks up to `limit` values from `offset`, and returns the next offset before them. If both are 0, it returns all
/// values and no offset.
fn unpack(lua: &mut Lua, limit: i64, offset: i64) -> Returns {
    let input = lua.string_arg(1)?;
    let (shown, length) = (offset as i32, input.len());
    if offset < 0 || limit < 0 {
        return Err(lua.fail(format!(
            "Invalid request to unpack with offset of {shown} and limit of {length}."
        )));
    }
    let rest = usize::try_from(offset)
        .ok()
        .and_then(|offset| input.as_bytes().get(offset..));
    let rest = rest.ok_or_else(|| lua.fail(format!("Start offset {shown} greater than input length {length}.")))?;
    let (mut reader, mut values, takes_all) = (Reader { rest }, Vec::new(), limit == 0 && offset == 0);
    while !reader.rest.is_empty() && (takes_all || (values.len() as i64) < limit) {
        values.push(reader.value(lua, values.len())?);
    }
    if !takes_all {
        let next = if reader.rest.is_empty() {
            -1.0
        } else {
            (length - reader.rest.len()) as f64
        };
        values.insert(0, LuaValue::Float(next));
    }
    lua.give_all(&values)
}

/// An array or map that is being read.
struct Container {
    table: Table,
    is_map: bool,
    /// The number of items read and announced. A map has two for each entry.
    read: u64,
    total: u64,
    key: LuaValue,
}

enum Item {
    Complete(LuaValue),
    Open { is_map: bool, length: u64 },
}

struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    /// Reads a whole value. `earlier` values are waiting to be returned.
    fn value(&mut self, lua: &mut Lua, earlier: usize) -> Result<LuaValue, LuaError> {
        let mut open: Vec<Container> = Vec::new();
        loop {
            if !lua.has_room(earlier + 2 * open.len() + 1) {
                let advice = "too many return values at once; use unpack_one or unpack_limit instead.";
                return Err(lua.fail(format!("stack overflow ({advice})")));
            }
            let mut value = match self.item(lua)? {
                Item::Complete(value) => value,
                Item::Open { length: 0, .. } => LuaValue::Table(lua.table()?),
                Item::Open { is_map, length } => {
                    let total = length << u8::from(is_map);
                    open.push(Container {
                        table: lua.table()?,
                        is_map,
                        read: 0,
                        total,
                        key: LuaValue::Nil,
                    });
                    continue;
                }
            };
            loop {
                let Some(parent) = open.last_mut() else {
                    return Ok(value);
                };
                parent.read += 1;
                match parent.is_map {
                    true if parent.read % 2 == 1 => parent.key = value,
                    true => tables::set(lua, parent.table, parent.key, value)?,
                    false => tables::set(lua, parent.table, LuaValue::Int(parent.read.cast_signed()), value)?,
                }
                match open.pop_if(|parent| parent.read == parent.total) {
                    Some(finished) => value = LuaValue::Table(finished.table),
                    None => break,
                }
            }
        }
    }

    fn item(&mut self, lua: &mut Lua) -> Result<Item, LuaError> {
        lua.spend(1)?;
        let tag = self.unsigned(lua, 1)? as u8;
        let number = match tag {
            ..0x80 | 0xe0.. => tag.cast_signed().into(),
            0x80..0xa0 => {
                return Ok(Item::Open {
                    is_map: tag < 0x90,
                    length: (tag % 16).into(),
                });
            }
            0xdc..=0xdf => {
                return Ok(Item::Open {
                    is_map: tag >= 0xde,
                    length: self.unsigned(lua, 2 << (tag % 2))?,
                });
            }
            0xa0..0xc0 => return self.string(lua, (tag % 32).into()),
            0xd9..=0xdb => {
                return self
                    .unsigned(lua, 1 << (tag - 0xd9))
                    .and_then(|length| self.string(lua, length));
            }
            NIL => return Ok(Item::Complete(LuaValue::Nil)),
            0xc2 | 0xc3 => return Ok(Item::Complete(LuaValue::Bool(tag == 0xc3))),
            0xca => f32::from_bits(self.unsigned(lua, 4)? as u32).into(),
            0xcb => f64::from_bits(self.unsigned(lua, 8)?),
            // As in Redis, an unsigned 64-bit number wraps around.
            0xcc..=0xcf => self.unsigned(lua, 1 << (tag - 0xcc))?.cast_signed() as f64,
            0xd0..=0xd3 => {
                let size = 1 << (tag - 0xd0);
                ((self.unsigned(lua, size)? << (64 - 8 * size)).cast_signed() >> (64 - 8 * size)) as f64
            }
            _ => return Err(lua.fail("Bad data format in input.")),
        };
        Ok(Item::Complete(LuaValue::Float(number)))
    }

    fn string(&mut self, lua: &mut Lua, length: u64) -> Result<Item, LuaError> {
        let bytes = self.take(lua, length)?;
        lua.text(bytes).map(Item::Complete)
    }

    fn unsigned(&mut self, lua: &Lua, size: u64) -> Result<u64, LuaError> {
        Ok(self
            .take(lua, size)?
            .iter()
            .fold(0, |bits, byte| bits << 8 | u64::from(*byte)))
    }

    fn take(&mut self, lua: &Lua, size: u64) -> Result<&'a [u8], LuaError> {
        let taken = usize::try_from(size).ok().and_then(|size| self.rest.split_off(..size));
        taken.ok_or_else(|| lua.fail("Missing bytes in input."))
    }
}
