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
use super::{RUN, compile, tables};

/// Creates a library's table.
type Opener = fn(&mut Lua) -> Result<Table, LuaError>;

/// The libraries that are created at their first use, because that takes longer than running a small script.
const LAZY: [(&str, Opener); 8] = [
    ("bit", bit::open),
    ("cjson", cjson::open),
    ("cmsgpack", cmsgpack::open),
    ("coroutine", coroutine::open),
    ("math", math::open),
    ("redis", redis::open),
    ("struct", structs::open),
    ("table", table::open),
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
    let globals = base::open(lua)?;
    let strings = string::open(lua)?;
    let fields = [
        ("_G", tables::protect(lua, globals)?),
        ("string", tables::protect(lua, strings)?),
        ("KEYS", list(lua, keys)?),
        ("ARGV", list(lua, args)?),
    ];
    tables::extend(lua, globals, &fields)?;
    globals.set_metatable(Some(library(lua, &[("__index", missing_global)])?));
    let of_strings = tables::record(lua, &[("__index", fields[1].1)])?;
    let of_booleans = library(lua, &[("__pow", compile::right_operand)])?;
    let mut global = lua.global_mut();
    global.globals = fields[0].1;
    global.mt[LuaType::String as usize] = Some(of_strings);
    global.mt[LuaType::Boolean as usize] = Some(of_booleans);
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

/// The `__index` metamethod of the globals.
fn missing_global(lua: &mut Lua) -> Returns {
    let (globals, key) = (lua.table_arg(1)?, lua.at(2));
    let Some(name) = lua.as_text(key)? else {
        return Err(lua.fail("Second argument to luaProtectedTableError must be a string or number"));
    };
    let Some(library) = LAZY.iter().find(|(known, _)| known.as_bytes() == name.as_bytes()) else {
        let name = until_nul(name.as_bytes());
        return Err(lua.fail([b"Script attempted to access nonexistent global variable '", name, b"'"].concat()));
    };
    let opened = open_lazy(lua, globals, library)?;
    lua.give(opened)
}

fn open_lazy(lua: &mut Lua, globals: Table, (name, open): &(&str, Opener)) -> Result<LuaValue, LuaError> {
    let library = open(lua).and_then(|library| tables::protect(lua, library))?;
    tables::extend(lua, globals, &[(name, library)]).map(|()| library)
}

/// Returns the table that raw reads of `table` see. For the globals, that includes the lazy libraries.
fn raw_view(lua: &mut Lua, table: Table) -> Result<Table, LuaError> {
    let Some(content) = tables::protected_content(table) else {
        return Ok(table);
    };
    // Only the globals have a metatable of their own.
    for library in LAZY.iter().filter(|_| content.has_metatable()) {
        if content.get_str_bytes(library.0.as_bytes()).is_nil() {
            open_lazy(lua, content, library)?;
        }
    }
    Ok(content)
}
