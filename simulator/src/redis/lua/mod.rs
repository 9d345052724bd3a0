//! Runs Lua 5.1 scripts as Redis 7.0 does. `tests/live/python/test_guest_scripts.py` compares the replies with those of
//! `redis-server`.
//!
//! omniLua supplies the compiler, the virtual machine and coroutines. The libraries are our own, because its functions
//! follow Lua 5.4 in places, expose addresses, use the platform's math library, and do unbounded work.
//!
//! Each call gets a new interpreter, so worlds stay cloneable, and scripts share nothing but [`Settings`]. Garbage is
//! never collected while a library function holds values, so they need no rooting.
//!
//! omniLua runs in WebAssembly without imports.

mod api;
mod budget;
mod collect;
mod compile;
mod hook;
mod libraries;
mod number;
mod reply;
mod tables;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};
use std::thread_local;

use lua_types::{LuaError, LuaValue, LuaVersion};
use lua_vm::debug::{LuaDebug, get_info, get_stack};
use quorate::resp::{Bytes, Value};
use scoped_tls_hkt::scoped_thread_local;
use sha1_smol::Sha1;

use super::text;
use api::{Api, Lua, Returns, Table, until_nul};
pub(super) use compile::Program;
pub(super) use libraries::Settings;

/// The server's side of `redis.call`.
pub(super) trait Host {
    /// Returns whether the script's user may run a command.
    fn is_permitted(&self, argv: &[Bytes]) -> bool;

    /// Executes a command. Returns its reply, or the text of an error.
    fn call(&mut self, argv: &[Bytes], options: CallOptions) -> Result<Value, String>;
}

/// What a script has chosen with `redis.setresp` and `redis.set_repl`.
#[derive(Clone, Copy, Default)]
pub(super) struct CallOptions {
    pub(super) resp3: bool,
    pub(super) skips_replicas: bool,
}

/// One call of a script.
pub(super) struct Invocation<'a> {
    pub(super) program: &'a Program,
    pub(super) sha: &'a str,
    pub(super) keys: &'a [Bytes],
    pub(super) args: &'a [Bytes],
    /// Whether the calling client speaks RESP3.
    pub(super) resp3: bool,
}

/// The state of a call, apart from the interpreter's.
#[derive(Default)]
struct Run {
    settings: Cell<Settings>,
    options: Cell<CallOptions>,
    memory: budget::Memory,
    /// The part of `memory` that is outside the interpreter.
    server_memory: budget::Memory,
    collection: collect::Schedule,
    /// The table behind the read-only `_G`.
    globals: Cell<Option<Table>>,
    tables: RefCell<tables::Registry>,
    /// The source and line of the uncaught error.
    error_location: RefCell<Option<String>>,
}

scoped_thread_local!(static RUN: Run);
scoped_thread_local!(static mut HOST: for<'a> &'a mut (dyn Host + 'a));
scoped_thread_local!(static mut BODY: for<'a> &'a mut (dyn FnMut(&mut Lua) + 'a));

/// Runs a script and returns its reply, which may be an error.
pub(super) fn run(invocation: &Invocation<'_>, settings: &mut Settings, host: &mut dyn Host) -> Value {
    let run = Run::default();
    run.settings.set(*settings);
    let reply = RUN.set(&run, || {
        HOST.set(host, || with_interpreter(|lua| evaluate(lua, invocation)))
    });
    *settings = run.settings.get();
    reply.unwrap_or_else(|failure| reply::error(format!("ERR {}", failure.message_lossy()).as_bytes()))
}

/// Returns the SHA-1 digest of `bytes` in lower-case hexadecimal.
pub(crate) fn sha1_hex(bytes: &[u8]) -> String {
    format!("{}", Sha1::from(bytes).digest())
}

/// Calls `body` with a new interpreter that has no libraries.
fn with_interpreter<T>(body: impl Fn(&mut Lua) -> Result<T, LuaError>) -> Result<T, LuaError> {
    let mut lua = lua_vm::state::new_state().ok_or(LuaError::Memory)?;
    lua.global_mut().lua_version = LuaVersion::V51;
    lua.global_mut().parser_hook = Some(compile::parse);
    collect::stop_automatic(&mut lua);
    let mut result = Err(LuaError::Error);
    // An error value would not outlive the interpreter, so only its text is kept.
    let mut store = |lua: &mut Lua| {
        result = body(lua).map_err(|failure| LuaError::RuntimeMsg(failure.message_lossy().into_bytes().into()));
    };
    // Objects can be allocated only inside a protected call.
    let enter = lua.function(|lua| {
        BODY.with(|body| body(lua));
        Ok(0)
    });
    lua.push(enter);
    let _ = BODY.set(&mut store, || lua.protected_call(0, 0, 0));
    // Coroutines and the global state own each other.
    let coroutines = core::mem::take(&mut lua.global_mut().threads);
    drop(coroutines);
    result
}

fn evaluate(lua: &mut Lua, invocation: &Invocation<'_>) -> Result<Value, LuaError> {
    libraries::open(lua, invocation.keys, invocation.args)?;
    let handler = lua.function(record_error_location);
    lua.push(handler);
    let handler_index = lua.get_top();
    invocation.program.load(lua)?;
    budget::start(lua);
    hook::install(lua);
    collect::start(lua);
    let reply = collect::protected_call(lua, 0, 1, handler_index).and_then(|()| {
        let returned = lua.pop();
        reply::from_lua(lua, returned, invocation.resp3)
    });
    let mut message = match (budget::exceeded(lua), reply) {
        (Some(limit), _) => limit.into_bytes(),
        (None, Ok(reply)) => return Ok(reply),
        (None, Err(failure)) => error_message(failure),
    };
    if let Some(location) = RUN.with(|run| run.error_location.take()) {
        message.extend(format!(" script: {}, on {location}.", invocation.sha).bytes());
    }
    Ok(reply::error(&message))
}

/// Notes where an uncaught error was raised: in the innermost function, or in its caller if that is a library function.
fn record_error_location(lua: &mut Lua) -> Returns {
    let mut frame = |level| {
        let mut info = LuaDebug::default();
        (get_stack(lua, level, &mut info) && get_info(lua, b"Sl", &mut info)).then_some(info)
    };
    let info = frame(1).filter(|info| info.what != Some(b"C")).or_else(|| frame(2));
    let location = info.map(|info| format!("{}:{}", text(&info.source.unwrap_or_default()), info.currentline));
    RUN.with(|run| run.error_location.replace(location));
    Ok(1)
}

/// Returns the error reply for an uncaught error, with its code.
fn error_message(failure: LuaError) -> Vec<u8> {
    let LuaError::Runtime(raised) = failure else {
        return [b"ERR ", failure.message_bytes().unwrap_or(b"stack overflow")].concat();
    };
    match raised {
        LuaValue::Table(table) => match table.get_str_bytes(b"err") {
            message @ (LuaValue::Str(_) | LuaValue::Float(_) | LuaValue::Int(_)) => {
                until_nul(&tables::display(message)).into()
            }
            // Redis 7.0 crashes here.
            _ => b"ERR unknown error".into(),
        },
        _ => [b"ERR ", until_nul(&tables::display(raised))].concat(),
    }
}
