//! The globals of a script: Lua's standard libraries as Redis offers them, and Redis' own.

mod base;
mod bit;
mod cjson;
mod cjson_decode;
mod cjson_encode;
mod cmsgpack;
mod coroutine;
mod format;
mod math;
mod pattern;
mod redis;
mod string;
mod structs;
mod table;

use alloc::vec::Vec;

use lua_types::{LuaError, LuaType, LuaValue};
use quorate::resp::Bytes;

use super::api::{Api, Function, Lua, Returns, Table, until_nul};
use super::budget::Budget;
use super::{RUN, compile, tables};

/// How a global is created. That happens at its first use, because creating all takes longer than most scripts do.
#[derive(Clone, Copy)]
enum Global {
    Function(Function),
    Library(fn(&mut Lua) -> Result<Table, LuaError>),
    Other(fn(&mut Lua) -> Result<LuaValue, LuaError>),
}

const LIBRARIES: [(&str, Global); 9] = [
    ("bit", Global::Library(bit::open)),
    ("cjson", Global::Library(cjson::open)),
    ("cmsgpack", Global::Library(cmsgpack::open)),
    ("coroutine", Global::Library(coroutine::open)),
    ("math", Global::Library(math::open)),
    ("redis", Global::Library(redis::open)),
    ("string", Global::Library(string::open)),
    ("struct", Global::Library(structs::open)),
    ("table", Global::Library(table::open)),
];

/// The state of the libraries that outlives a script, as it does in Redis.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::redis) struct Settings {
    random: math::Generator,
    json: cjson::Options,
}

impl Settings {
    /// Restores the defaults that `SCRIPT FLUSH` restores.
    pub(in crate::redis) fn reset_libraries(&mut self) {
        self.json = cjson::Options::default();
    }
}

fn change_settings<T>(change: impl FnOnce(&mut Settings) -> T) -> T {
    RUN.with(|run| {
        let mut settings = run.settings.get();
        let result = change(&mut settings);
        run.settings.set(settings);
        result
    })
}

/// Creates the read-only globals.
pub(super) fn open(lua: &mut Lua, keys: &[Bytes], args: &[Bytes]) -> Result<(), LuaError> {
    let globals = lua.table()?;
    globals.resize(0, 16)?;
    globals.set_metatable(Some(library(lua, &[("__index", missing_global)])?));
    RUN.with(|run| run.globals.set(Some(globals)));
    let view = tables::protect(lua, globals)?;
    let fields = [("_G", view), ("KEYS", list(lua, keys)?), ("ARGV", list(lua, args)?)];
    tables::extend(lua, globals, &fields)?;
    let of_strings = library(lua, &[("__index", first_string_method)])?;
    let of_booleans = library(lua, &[("__pow", compile::right_operand)])?;
    let mut state = lua.global_mut();
    state.globals = view;
    state.mt[LuaType::String as usize] = Some(of_strings);
    state.mt[LuaType::Boolean as usize] = Some(of_booleans);
    Ok(())
}

/// Returns a table of functions.
fn library(lua: &mut Lua, functions: &[(&str, Function)]) -> Result<Table, LuaError> {
    let fields = Vec::from_iter(
        functions
            .iter()
            .map(|(name, function)| (*name, lua.function(*function))),
    );
    tables::record(lua, &fields)
}

fn list(lua: &mut Lua, words: &[Bytes]) -> Result<LuaValue, LuaError> {
    let table = lua.table()?;
    table.resize(words.len() as u32, 0)?;
    for (index, word) in (1..).zip(words) {
        table.try_raw_set_int(index, lua.text(word)?)?;
    }
    Ok(LuaValue::Table(table))
}

fn definitions() -> impl Iterator<Item = &'static (&'static str, Global)> {
    LIBRARIES.iter().chain(&base::GLOBALS)
}

/// Returns a global, and creates it if necessary. Returns nil if there is none of this name.
fn global(lua: &mut Lua, name: &[u8]) -> Result<LuaValue, LuaError> {
    let globals = RUN.with(|run| run.globals.get()).ok_or(LuaError::Error)?;
    let existing = globals.get_str_bytes(name);
    let Some((name, definition)) = definitions().find(|(known, _)| existing.is_nil() && known.as_bytes() == name)
    else {
        return Ok(existing);
    };
    let created = match definition {
        Global::Function(function) => lua.function(*function),
        Global::Library(open) => open(lua).and_then(|library| tables::protect(lua, library))?,
        Global::Other(create) => create(lua)?,
    };
    tables::extend(lua, globals, &[(name, created)]).map(|()| created)
}

/// The `__index` metamethod of the globals.
fn missing_global(lua: &mut Lua) -> Returns {
    let key = lua.at(2);
    let Some(name) = lua.as_text(key)? else {
        return Err(lua.fail("Second argument to luaProtectedTableError must be a string or number"));
    };
    match global(lua, name.as_bytes())? {
        LuaValue::Nil => {
            let name = until_nul(name.as_bytes());
            Err(lua.fail([b"Script attempted to access nonexistent global variable '", name, b"'"].concat()))
        }
        value => lua.give(value),
    }
}

/// The `__index` metamethod of strings, until the `string` library takes its place.
fn first_string_method(lua: &mut Lua) -> Returns {
    let (text, name) = (lua.at(1), lua.at(2));
    string_metatable(lua)?;
    lua.give_all(&[text, name])?;
    lua_vm::api::get_table(lua, -2).map(|_| 1)
}

/// Returns the metatable of strings, with the `string` library in place.
fn string_metatable(lua: &mut Lua) -> Result<Table, LuaError> {
    let metatable = lua.global().mt[LuaType::String as usize].ok_or(LuaError::Error)?;
    let methods = global(lua, b"string")?;
    tables::extend(lua, metatable, &[("__index", methods)]).map(|()| metatable)
}

/// Returns the table that raw reads of `table` see. For the globals, that includes those not yet used.
fn raw_view(lua: &mut Lua, table: Table) -> Result<Table, LuaError> {
    let Some(content) = tables::protected_content(table) else {
        return Ok(table);
    };
    // Only the globals have a metatable of their own.
    if content.has_metatable() {
        lua.spend(100)?;
        definitions().try_for_each(|(name, _)| global(lua, name.as_bytes()).map(drop))?;
    }
    Ok(content)
}
