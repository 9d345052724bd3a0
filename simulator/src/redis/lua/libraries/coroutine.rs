//! The `coroutine` library: the interpreter's own, with the hook installed in each coroutine.

use lua_stdlib::coro_lib::{co_create, co_resume, co_running, co_status, co_yield};
use lua_types::{LuaError, LuaValue};

use super::library;
use crate::redis::lua::api::{Api, Lua, Returns, Table};
use crate::redis::lua::budget::{Budget, COROUTINE_BYTES};
use crate::redis::lua::hook;

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    library(
        lua,
        &[
            ("create", create),
            ("resume", resume),
            ("running", co_running),
            ("status", co_status),
            ("wrap", wrap),
            ("yield", co_yield),
        ],
    )
}

fn create(lua: &mut Lua) -> Returns {
    lua.allocate(COROUTINE_BYTES)?;
    co_create(lua)?;
    let created = lua.pop();
    let LuaValue::Thread(coroutine) = created else {
        return Err(LuaError::Error);
    };
    let entry = lua.global().threads.get(&coroutine.id).map(|entry| entry.state.clone());
    hook::install(&mut entry.ok_or(LuaError::Error)?.borrow_mut());
    lua.give(created)
}

fn resume(lua: &mut Lua) -> Returns {
    if !matches!(lua.at(1), LuaValue::Thread(_)) {
        return Err(lua.bad_arg(1, "coroutine expected"));
    }
    // The interpreter copies the resuming stack and its open upvalues.
    lua.spend(10 + lua.top_idx().0 as usize / 4 + lua.openupval.len())?;
    let results = co_resume(lua)?;
    // A coroutine that has failed may have built a long message.
    if let LuaValue::Str(message) = lua.get_at(lua.top_idx() - 1) {
        lua.allocate(message.len() as u64)?;
    }
    Ok(results)
}

fn wrap(lua: &mut Lua) -> Returns {
    create(lua)?;
    let coroutine = lua.pop();
    let function = lua.closure(resume_wrapped, &[coroutine])?;
    lua.give(function)
}

fn resume_wrapped(lua: &mut Lua) -> Returns {
    let coroutine = lua.upvalue(0);
    lua.push(coroutine);
    lua.insert(1)?;
    let results = resume(lua)?;
    if lua.get_at(lua.top_idx() - results as i32).is_truthy() {
        return Ok(results - 1);
    }
    let raised = lua.pop();
    Err(lua
        .as_text(raised)?
        .map_or(LuaError::Runtime(raised), |message| lua.fail(message.as_bytes())))
}
