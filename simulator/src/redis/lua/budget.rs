//! Limits on a script's work. A real server would stay busy until `SCRIPT KILL`; a simulated one runs a script within
//! one event, so it has to stop the script itself.
//!
//! Both limits count fixed costs instead of time or real allocations, so a script stops at the same instruction on
//! every platform. Once a limit is exceeded, every later instruction fails, and so `pcall` cannot hide the error.

use alloc::format;
use alloc::string::String;
use core::cell::Cell;

use lua_types::LuaError;
use lua_vm::state::SANDBOX_TRIP_MEMORY;

use super::RUN;
use super::api::Lua;
use crate::redis::limits::limit_error;

/// An instruction is one step. Library functions spend steps in proportion to their work.
const MAX_STEPS: u64 = 10_000_000;
/// The total size of a script's values, including garbage that has not been collected.
const MAX_BYTES: u64 = 256 << 20;
/// The interpreter's own measure of its heap, in case an allocation escapes the fixed costs.
const MAX_HEAP_BYTES: usize = 1 << 30;

/// The nesting of calls that recurse in native code: `pcall`, metamethods, callbacks and coroutines. Lua allows 200,
/// which overflows the stack that JavaScript engines give to WebAssembly.
const MAX_NATIVE_DEPTH: u32 = 32;
const INTERPRETER_NATIVE_DEPTH: u32 = 200;

pub(super) const STRING_BYTES: u64 = 64;
pub(super) const TABLE_BYTES: u64 = 128;
pub(super) const ENTRY_BYTES: u64 = 48;
pub(super) const COROUTINE_BYTES: u64 = 2_048;
/// The number of bytes that can be compared or searched in one step.
pub(super) const BYTES_PER_STEP: usize = 64;

/// The number of bytes that can be allocated in one step.
const ALLOCATED_BYTES_PER_STEP: u64 = 256;

/// The bytes in use.
pub(super) type Memory = Cell<u64>;

pub(super) trait Budget {
    fn spend(&self, steps: usize) -> Result<(), LuaError>;
    /// Charges an allocation. Call this before allocating an amount that the script controls.
    fn allocate(&self, bytes: u64) -> Result<(), LuaError>;

    /// Charges memory that the server may keep, so that no collection returns it.
    fn allocate_in_server(&self, bytes: u64) -> Result<(), LuaError> {
        RUN.with(|run| run.server_memory.set(run.server_memory.get().saturating_add(bytes)));
        self.allocate(bytes)
    }
}

impl Budget for Lua {
    fn spend(&self, steps: usize) -> Result<(), LuaError> {
        self.sandbox_charge(steps as u64).map_or(Ok(()), Err)
    }

    fn allocate(&self, bytes: u64) -> Result<(), LuaError> {
        let total = RUN.with(|run| {
            run.memory.set(run.memory.get().saturating_add(bytes));
            run.memory.get()
        });
        if total > MAX_BYTES {
            self.spend(usize::MAX)
        } else {
            self.spend((bytes / ALLOCATED_BYTES_PER_STEP) as usize)
        }
    }
}

/// Starts counting steps and nested calls.
pub(super) fn start(lua: &mut Lua) {
    lua.n_ccalls += INTERPRETER_NATIVE_DEPTH - MAX_NATIVE_DEPTH;
    lua.install_sandbox_limits(1, Some(MAX_STEPS), Some(MAX_HEAP_BYTES));
}

pub(super) fn allocated() -> u64 {
    RUN.with(|run| run.memory.get())
}

/// Returns the error reply if the script has exceeded a limit.
pub(super) fn exceeded(lua: &Lua) -> Option<String> {
    let limit = if allocated() > MAX_BYTES || lua.sandbox_tripped_code() == SANDBOX_TRIP_MEMORY {
        format!("{} MiB of memory", MAX_BYTES >> 20)
    } else if lua.sandbox_aborting() {
        format!("{} million steps", MAX_STEPS / 1_000_000)
    } else {
        return None;
    };
    Some(format!(limit_error!("the script exceeds", "{}"), limit))
}
