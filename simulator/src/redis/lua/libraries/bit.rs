//! The `bit` library: operations on 32-bit integers, with the interface of Lua BitOp.

use alloc::format;

use lua_types::LuaError;

use super::library;
use crate::redis::lua::api::{Api, Lua, Returns, Table};
use crate::redis::lua::number::double_bits;

/// Adding this rounds a number to an integer, and leaves that in the low bits of the sum.
const ROUNDING: f64 = (3u64 << 51) as f64;

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    library(
        lua,
        &[
            ("arshift", |lua| {
                shift(lua, |bits, by| (bits.cast_signed() >> by).cast_unsigned())
            }),
            ("band", |lua| fold(lua, |left, right| left & right)),
            ("bnot", |lua| unary(lua, |bits| !bits)),
            ("bor", |lua| fold(lua, |left, right| left | right)),
            ("bswap", |lua| unary(lua, u32::swap_bytes)),
            ("bxor", |lua| fold(lua, |left, right| left ^ right)),
            ("lshift", |lua| shift(lua, |bits, by| bits << by)),
            ("rol", |lua| shift(lua, u32::rotate_left)),
            ("ror", |lua| shift(lua, u32::rotate_right)),
            ("rshift", |lua| shift(lua, |bits, by| bits >> by)),
            ("tobit", |lua| unary(lua, |bits| bits)),
            ("tohex", to_hex),
        ],
    )
}

fn bits_arg(lua: &mut Lua, index: i32) -> Result<u32, LuaError> {
    lua.number_arg(index)
        .map(|number| double_bits(number + ROUNDING) as u32)
}

fn give_bits(lua: &mut Lua, bits: u32) -> Returns {
    lua.give_number(bits.cast_signed().into())
}

fn unary(lua: &mut Lua, operation: fn(u32) -> u32) -> Returns {
    bits_arg(lua, 1).and_then(|bits| give_bits(lua, operation(bits)))
}

fn shift(lua: &mut Lua, operation: fn(u32, u32) -> u32) -> Returns {
    let bits = operation(bits_arg(lua, 1)?, bits_arg(lua, 2)? % 32);
    give_bits(lua, bits)
}

fn fold(lua: &mut Lua, operation: fn(u32, u32) -> u32) -> Returns {
    let mut bits = bits_arg(lua, 1)?;
    for index in (2..=lua.arg_count()).rev() {
        bits = operation(bits, bits_arg(lua, index)?);
    }
    give_bits(lua, bits)
}

/// The second argument is the number of digits. If it is negative, they are in upper case.
fn to_hex(lua: &mut Lua) -> Returns {
    let bits = bits_arg(lua, 1)?;
    let count = if lua.arg_count() < 2 {
        8
    } else {
        bits_arg(lua, 2)?.cast_signed()
    };
    let digits = if count < 0 {
        format!("{bits:08X}")
    } else {
        format!("{bits:08x}")
    };
    lua.give_text(&digits.as_bytes()[8 - count.unsigned_abs().min(8) as usize..])
}
