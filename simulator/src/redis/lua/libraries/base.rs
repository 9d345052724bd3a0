//! The global functions.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::{Global, raw_view, string_metatable};
use crate::redis::lua::api::{Api, Lua, Returns, Table, number_of, until_nul};
use crate::redis::lua::budget::{self, BYTES_PER_STEP, Budget, STRING_BYTES};
use crate::redis::lua::{collect, compile, number, tables};
use crate::redis::text;

/// `LUA_MULTRET`.
const ALL_RESULTS: i32 = -1;

/// Like Redis with its security updates, this omits `getfenv`, `setfenv` and `newproxy`.
pub(super) const GLOBALS: [(&str, Global); 22] = [
    ("_VERSION", Global::Other(|lua| lua.text(b"Lua 5.1"))),
    ("assert", Global::Function(assert)),
    ("collectgarbage", Global::Function(collect_garbage)),
    ("error", Global::Function(error)),
    ("gcinfo", Global::Function(allocated_kilobytes)),
    ("getmetatable", Global::Function(get_metatable)),
    ("ipairs", Global::Other(create_ipairs)),
    ("load", Global::Function(load)),
    ("loadstring", Global::Function(load_string)),
    ("next", Global::Function(next)),
    ("pairs", Global::Other(create_pairs)),
    ("pcall", Global::Function(pcall)),
    ("rawequal", Global::Function(raw_equal)),
    ("rawget", Global::Function(raw_get)),
    ("rawset", Global::Function(raw_set)),
    ("select", Global::Function(select)),
    ("setmetatable", Global::Function(set_metatable)),
    ("tonumber", Global::Function(to_number)),
    ("tostring", Global::Function(to_string)),
    ("type", Global::Function(type_name)),
    ("unpack", Global::Function(unpack)),
    ("xpcall", Global::Function(xpcall)),
];

fn allocated_kilobytes(lua: &mut Lua) -> Returns {
    lua.give_number((budget::allocated() >> 10) as f64)
}

fn error(lua: &mut Lua) -> Returns {
    let (raised, level) = (lua.at(1), lua.integer_arg_or(2, 1)? as i32);
    let message = match lua.as_text(raised)? {
        Some(message) if level > 0 => message,
        _ => return Err(LuaError::Runtime(raised)),
    };
    // Finding a frame takes time in proportion to its level.
    lua.spend((level as usize).min(lua.top_idx().0 as usize) / 4)?;
    lua_stdlib::auxlib::push_where(lua, level)?;
    let position = tables::display(lua.pop());
    Err(LuaError::Runtime(lua.text(&[&position, message.as_bytes()].concat())?))
}

fn type_name(lua: &mut Lua) -> Returns {
    // The names are interned, so they cost no memory.
    let name = lua.any_arg(1)?.type_name();
    lua.push_string(name.as_bytes()).map(|()| 1)
}

fn assert(lua: &mut Lua) -> Returns {
    if lua.any_arg(1)?.is_truthy() {
        return Ok(lua.arg_count() as usize);
    }
    if lua.at(2).is_nil() {
        return Err(lua.fail("assertion failed!"));
    }
    let message = lua.string_arg(2)?;
    Err(lua.fail(until_nul(message.as_bytes())))
}

/// Accepts the options of `collectgarbage`, which have no effect.
fn collect_garbage(lua: &mut Lua) -> Returns {
    if lua.at(1).is_nil() {
        return lua.give_number(0.0);
    }
    match lua.string_arg(1)?.as_bytes() {
        b"count" => lua.give_number(budget::allocated() as f64 / 1024.0),
        b"step" => lua.give(LuaValue::Bool(true)),
        b"setpause" | b"setstepmul" => lua.give_number(200.0),
        b"collect" | b"stop" | b"restart" => lua.give_number(0.0),
        other => Err(lua.bad_arg(1, &format!("invalid option '{}'", text(other)))),
    }
}

fn get_metatable(lua: &mut Lua) -> Returns {
    let built_in = match lua.any_arg(1)? {
        LuaValue::Str(_) => Some(string_metatable(lua)?),
        LuaValue::Table(table) => match tables::protected_content(table) {
            Some(content) => content.metatable(),
            None => return lua.give(table.metatable().map_or(LuaValue::Nil, visible_metatable)),
        },
        _ => None,
    };
    let view = built_in.map(|metatable| tables::protect(lua, metatable)).transpose()?;
    lua.give(view.unwrap_or_default())
}

fn visible_metatable(metatable: Table) -> LuaValue {
    match metatable.get_str_bytes(b"__metatable") {
        LuaValue::Nil => LuaValue::Table(metatable),
        substitute => substitute,
    }
}

fn set_metatable(lua: &mut Lua) -> Returns {
    let table = lua.table_arg(1)?;
    let metatable = lua.at(2).as_table().copied();
    if metatable.is_none() && (lua.arg_count() < 2 || !lua.at(2).is_nil()) {
        return Err(lua.bad_arg(2, "nil or table expected"));
    }
    if table
        .metatable()
        .is_some_and(|old| !old.get_str_bytes(b"__metatable").is_nil())
    {
        return Err(lua.fail("cannot change a protected metatable"));
    }
    tables::check_writable(table)?;
    table.set_metatable(metatable);
    lua.give(LuaValue::Table(table))
}

fn load(lua: &mut Lua) -> Returns {
    let reader = lua.function_arg(1)?;
    let mut source = Vec::new();
    loop {
        let piece = lua.invoke(reader, &[])?;
        match lua.as_text(piece)? {
            Some(piece) if !piece.is_empty() => {
                lua.allocate(piece.len() as u64)?;
                source.extend(piece.as_bytes());
            }
            None if !piece.is_nil() => return give_failure(lua, lua.fail("reader function must return a string")),
            _ => return compile_chunk(lua, &source, b"=(load)"),
        }
    }
}

fn load_string(lua: &mut Lua) -> Returns {
    let source = lua.string_arg(1)?;
    compile_chunk(lua, source.as_bytes(), source.as_bytes())
}

/// Returns a function, or nil and the compiler's message. The second argument may name the chunk.
fn compile_chunk(lua: &mut Lua, source: &[u8], default_name: &[u8]) -> Returns {
    let name = (!lua.at(2).is_nil()).then(|| lua.string_arg(2)).transpose()?;
    let name = until_nul(name.as_ref().map_or(default_name, |name| name.as_bytes()));
    lua.allocate(1_024 + 32 * source.len() as u64 + name.len() as u64)?;
    lua.spend(100 + 4 * source.len())?;
    compile::load_source(lua, source, name).map_or_else(|failure| give_failure(lua, failure), |()| Ok(1))
}

fn give_failure(lua: &mut Lua, failure: LuaError) -> Returns {
    let message = caught(lua, failure)?;
    lua.give_all(&[LuaValue::Nil, message])
}

fn next(lua: &mut Lua) -> Returns {
    let table = lua.table_arg(1).and_then(|table| raw_view(lua, table))?;
    let key = lua.at(2);
    match tables::next(lua, table, key)? {
        Some((key, value)) => lua.give_all(&[key, value]),
        None => lua.give(LuaValue::Nil),
    }
}

fn create_pairs(lua: &mut Lua) -> Result<LuaValue, LuaError> {
    let next = lua.function(next);
    lua.closure(start_loop, &[next, LuaValue::Nil])
}

fn create_ipairs(lua: &mut Lua) -> Result<LuaValue, LuaError> {
    let next = lua.function(next_index);
    lua.closure(start_loop, &[next, LuaValue::Float(0.0)])
}

/// Returns the captured iterator, the table, and the captured initial key.
fn start_loop(lua: &mut Lua) -> Returns {
    let results = [lua.upvalue(0), LuaValue::Table(lua.table_arg(1)?), lua.upvalue(1)];
    lua.give_all(&results)
}

fn next_index(lua: &mut Lua) -> Returns {
    let (index, table) = (i64::from(lua.integer_arg(2)? as i32) + 1, lua.table_arg(1)?);
    match table.get_int(index) {
        LuaValue::Nil => Ok(0),
        item => lua.give_all(&[LuaValue::Float(index as f64), item]),
    }
}

/// As in Redis, an error table is replaced by its message.
fn pcall(lua: &mut Lua) -> Returns {
    lua.any_arg(1)?;
    let args = lua.arg_count() - 1;
    lua.push(LuaValue::Bool(true));
    lua.insert(1)?;
    let Err(failure) = collect::protected_call(lua, args, ALL_RESULTS, 0) else {
        return Ok(lua.arg_count() as usize);
    };
    let raised = caught(lua, failure)?;
    let message = raised.as_table().map(|table| table.get_str_bytes(b"err"));
    let message = message.filter(|message| message.as_string().is_some() || number_of(*message).is_some());
    lua.give_all(&[LuaValue::Bool(false), message.unwrap_or(raised)])
}

fn xpcall(lua: &mut Lua) -> Returns {
    let (function, handler) = (lua.at(1), lua.any_arg(2)?);
    lua_vm::api::set_top(lua, 0)?;
    lua.give_all(&[handler, LuaValue::Bool(true), function])?;
    let Err(failure) = lua.protected_call(0, ALL_RESULTS, 1) else {
        return Ok(lua.arg_count() as usize - 1);
    };
    let raised = caught(lua, failure)?;
    lua.give_all(&[LuaValue::Bool(false), raised])
}

/// Returns the value of a caught error, and charges for its message. Fails if a limit is exceeded.
fn caught(lua: &mut Lua, failure: LuaError) -> Result<LuaValue, LuaError> {
    lua.spend(20)?;
    lua.allocate(STRING_BYTES + failure.message_bytes().map_or(0, |message| message.len() as u64))?;
    match failure {
        LuaError::Error => lua.text(b"error in error handling"),
        _ => Ok(failure.into_value()),
    }
}

fn raw_equal(lua: &mut Lua) -> Returns {
    let (left, _) = (lua.any_arg(1)?, lua.any_arg(2)?);
    lua.spend(left.as_string().map_or(0, |text| text.len() / BYTES_PER_STEP))?;
    lua.give(LuaValue::Bool(lua_vm::api::raw_equal(lua, 1, 2)))
}

fn raw_get(lua: &mut Lua) -> Returns {
    let (table, key) = (lua.table_arg(1)?, lua.any_arg(2)?);
    lua.spend(key.as_string().map_or(0, |text| text.len() / BYTES_PER_STEP))?;
    let value = raw_view(lua, table)?.get(&key);
    lua.give(value)
}

fn raw_set(lua: &mut Lua) -> Returns {
    let (table, key, value) = (lua.table_arg(1)?, lua.any_arg(2)?, lua.any_arg(3)?);
    tables::set(lua, table, key, value)?;
    lua.give(LuaValue::Table(table))
}

fn select(lua: &mut Lua) -> Returns {
    let count = i64::from(lua.arg_count());
    if lua
        .at(1)
        .as_string()
        .is_some_and(|text| text.as_bytes().starts_with(b"#"))
    {
        return lua.give_number((count - 1) as f64);
    }
    let index = i64::from(lua.integer_arg(1)? as i32);
    match if index < 0 { count + index } else { index.min(count) } {
        ..1 => Err(lua.bad_arg(1, "index out of range")),
        index => Ok((count - index) as usize),
    }
}

fn to_number(lua: &mut Lua) -> Returns {
    let number = match lua.integer_arg_or(2, 10)? as i32 {
        10 => lua.any_arg(1).and_then(|value| lua.as_number(value))?,
        base => {
            let text = lua.string_arg(1)?;
            if !(2..=36).contains(&base) {
                return Err(lua.bad_arg(2, "base out of range"));
            }
            lua.spend(text.len() / 4)?;
            parse_unsigned(until_nul(text.as_bytes()), base as u32).map(|number| number as f64)
        }
    };
    lua.give(number.map_or(LuaValue::Nil, LuaValue::Float))
}

/// Parses a whole string as `strtoul` does: a minus wraps around, and an overflow gives the maximum.
fn parse_unsigned(text: &[u8], base: u32) -> Option<u64> {
    let (is_negative, text) = number::split_sign(number::skip_spaces(text));
    let text = match number::strip_word(text, "0x") {
        Some(digits) if base == 16 => digits,
        _ => text,
    };
    let (digits, rest) = number::split_while(text, |byte| char::from(*byte).is_digit(base));
    if digits.is_empty() || !rest.iter().all(number::is_space) {
        return None;
    }
    let value = u64::from_str_radix(core::str::from_utf8(digits).ok()?, base);
    Some(value.map_or(u64::MAX, |value| if is_negative { value.wrapping_neg() } else { value }))
}

fn to_string(lua: &mut Lua) -> Returns {
    let value = lua.any_arg(1)?;
    let metatable = value.as_table().and_then(|table| table.metatable());
    match metatable.map(|metatable| metatable.get_str_bytes(b"__tostring")) {
        Some(method) if !method.is_nil() => lua.invoke(method, &[value]).and_then(|text| lua.give(text)),
        _ if value.as_string().is_some() => lua.give(value),
        _ => lua.give_text(&tables::display(value)),
    }
}

fn unpack(lua: &mut Lua) -> Returns {
    let table = lua.table_arg(1)?;
    let first = i64::from(lua.integer_arg_or(2, 1)? as i32);
    let last = i64::from(lua.integer_arg_or(3, table.getn().cast_signed())? as i32);
    if !lua.has_room(usize::try_from((last - first + 1).max(0)).unwrap_or(usize::MAX)) {
        return Err(lua.fail("too many results to unpack"));
    }
    lua.give_all(&Vec::from_iter((first..=last).map(|index| table.get_int(index))))
}
