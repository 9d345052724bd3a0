//! The `cjson` library and its options, with the interface of Lua CJSON 2.1.

use alloc::format;
use core::ops::RangeInclusive;

use lua_types::{LuaError, LuaValue};

use super::{change_settings, cjson_decode, cjson_encode, library};
use crate::redis::lua::api::{Api, Lua, Returns, Table};
use crate::redis::lua::tables;
use crate::redis::text;

/// `cjson.null`.
pub(super) const NULL: LuaValue = LuaValue::LightUserData(core::ptr::null_mut());

/// The values of a switch, by their number.
const SWITCH: [&str; 3] = ["off", "on", "null"];
pub(super) const OFF: i32 = 0;
pub(super) const ON: i32 = 1;

#[derive(Clone, Copy, Debug)]
pub(super) struct Options {
    pub(super) sparse_convert: i32,
    pub(super) sparse_ratio: i32,
    pub(super) sparse_safe: i32,
    pub(super) encode_max_depth: i32,
    pub(super) decode_max_depth: i32,
    pub(super) precision: i32,
    pub(super) encode_invalid_numbers: i32,
    pub(super) decode_invalid_numbers: i32,
    /// Has no effect on results.
    keep_buffer: i32,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            sparse_convert: OFF,
            sparse_ratio: 2,
            sparse_safe: 10,
            encode_max_depth: 1_000,
            decode_max_depth: 1_000,
            precision: 14,
            encode_invalid_numbers: OFF,
            decode_invalid_numbers: ON,
            keep_buffer: ON,
        }
    }
}

enum Kind {
    Integer(RangeInclusive<i32>),
    /// A switch that accepts so many of the names in [`SWITCH`].
    Switch(usize),
}

type Field = fn(&mut Options) -> &mut i32;

const DEPTH: Kind = Kind::Integer(1..=i32::MAX);

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    let cjson = library(
        lua,
        &[
            ("decode", decode),
            ("decode_invalid_numbers", |lua| {
                configure(lua, &[(|all| &mut all.decode_invalid_numbers, Kind::Switch(2))])
            }),
            ("decode_max_depth", |lua| {
                configure(lua, &[(|all| &mut all.decode_max_depth, DEPTH)])
            }),
            ("encode", encode),
            ("encode_invalid_numbers", |lua| {
                configure(lua, &[(|all| &mut all.encode_invalid_numbers, Kind::Switch(3))])
            }),
            ("encode_keep_buffer", |lua| {
                configure(lua, &[(|all| &mut all.keep_buffer, Kind::Switch(2))])
            }),
            ("encode_max_depth", |lua| {
                configure(lua, &[(|all| &mut all.encode_max_depth, DEPTH)])
            }),
            ("encode_number_precision", |lua| {
                configure(lua, &[(|all| &mut all.precision, Kind::Integer(1..=14))])
            }),
            ("encode_sparse_array", configure_sparse_arrays),
        ],
    )?;
    let fields = [
        ("null", NULL),
        ("_NAME", lua.text(b"cjson")?),
        ("_VERSION", lua.text(b"2.1.0")?),
    ];
    tables::extend(lua, cjson, &fields).map(|()| cjson)
}

fn only_arg(lua: &mut Lua) -> Result<LuaValue, LuaError> {
    if lua.arg_count() == 1 {
        Ok(lua.at(1))
    } else {
        Err(lua.bad_arg(1, "expected 1 argument"))
    }
}

fn encode(lua: &mut Lua) -> Returns {
    let value = only_arg(lua)?;
    let json = cjson_encode::encode(lua, value, change_settings(|settings| settings.json))?;
    lua.give_text(&json)
}

fn decode(lua: &mut Lua) -> Returns {
    let json = only_arg(lua).and_then(|_| lua.string_arg(1))?;
    let value = cjson_decode::decode(lua, json.as_bytes(), change_settings(|settings| settings.json))?;
    lua.give(value)
}

fn configure_sparse_arrays(lua: &mut Lua) -> Returns {
    configure(
        lua,
        &[
            (|all| &mut all.sparse_convert, Kind::Switch(2)),
            (|all| &mut all.sparse_ratio, Kind::Integer(0..=i32::MAX)),
            (|all| &mut all.sparse_safe, Kind::Integer(0..=i32::MAX)),
        ],
    )
}

/// Sets the options for which there is an argument, and returns the values of all.
fn configure(lua: &mut Lua, options: &[(Field, Kind)]) -> Returns {
    let count = options.len() as i32;
    if lua.arg_count() > count {
        return Err(lua.bad_arg(count + 1, "found too many arguments"));
    }
    lua_vm::api::set_top(lua, count)?;
    for (index, (field, kind)) in (1..).zip(options) {
        let new = (!lua.at(index).is_nil())
            .then(|| option_arg(lua, index, kind))
            .transpose()?;
        let value = change_settings(|settings| {
            let value = field(&mut settings.json);
            *value = new.unwrap_or(*value);
            *value
        });
        match (kind, value) {
            (Kind::Integer(_), _) => lua.give_number(value.into())?,
            (_, OFF | ON) => lua.give(LuaValue::Bool(value == ON))?,
            _ => lua.give_text(b"null")?,
        };
    }
    Ok(options.len())
}

fn option_arg(lua: &mut Lua, index: i32, kind: &Kind) -> Result<i32, LuaError> {
    match (kind, lua.at(index)) {
        (Kind::Integer(range), _) => Some(lua.integer_arg(index)? as i32)
            .filter(|value| range.contains(value))
            .ok_or_else(|| {
                lua.bad_arg(
                    1,
                    &format!("expected integer between {} and {}", range.start(), range.end()),
                )
            }),
        (_, LuaValue::Bool(value)) => Ok(value.into()),
        (Kind::Switch(count), _) => {
            let name = text(lua.string_arg(index)?.as_bytes());
            let found = (0..).zip(&SWITCH[..*count]).find(|(_, known)| **known == name);
            found
                .map(|(value, _)| value)
                .ok_or_else(|| lua.bad_arg(index, &format!("invalid option '{name}'")))
        }
    }
}
