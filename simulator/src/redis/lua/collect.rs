//! Garbage collection, for scripts that allocate far more than they keep, such as a loop that extends a string.
//!
//! The interpreter's collector runs only from here, at points that depend on the budget's fixed costs, so it runs at the
//! same instruction on every platform. Library functions do not root the values that they hold, so it waits while one
//! of them is calling back into the script. It never runs in a script that has coroutines or weak tables.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::cell::Cell;

use lua_types::{GcRef, LuaClosure, LuaError, LuaProto, LuaValue, StackIdx};

use super::api::Lua;
use super::budget::{self, Budget, ENTRY_BYTES, STRING_BYTES, TABLE_BYTES};
use super::{RUN, tables};

/// The bytes allocated between two collections.
const INTERVAL_BYTES: u64 = 64 << 20;

/// When a call may collect next.
#[derive(Default)]
pub(super) struct Schedule {
    /// The bytes that were in use after the last collection.
    kept: Cell<u64>,
    /// The depth of native calls at which all values in use are on the interpreter's stack.
    rooted_depth: Cell<u32>,
}

/// Stops the interpreter from collecting by itself.
pub(super) fn stop_automatic(lua: &mut Lua) {
    lua_vm::api::gc(lua, lua_vm::api::GcArgs::Stop);
    // Above this threshold even a stopped collector would visit every coroutine at each allocation.
    lua.global().heap.set_threshold_bytes(usize::MAX);
}

/// Declares that the running function, and those that have called it, hold no values outside the stack.
pub(super) fn start(lua: &Lua) {
    RUN.with(|run| run.collection.rooted_depth.set(native_depth(lua)));
}

/// Makes a protected call for a function that holds no values, and allows collections inside it.
pub(super) fn protected_call(lua: &mut Lua, args: i32, results: i32, handler: i32) -> Result<(), LuaError> {
    let depth = native_depth(lua);
    let outer = RUN.with(|run| run.collection.rooted_depth.get());
    RUN.with(|run| run.collection.rooted_depth.set(outer + u32::from(outer == depth)));
    let result = lua.protected_call(args, results, handler);
    RUN.with(|run| run.collection.rooted_depth.set(outer));
    result
}

/// Collects garbage if that is due and safe. Call this only between two instructions.
pub(super) fn collect_if_due(lua: &mut Lua) -> Result<(), LuaError> {
    let is_due = RUN.with(|run| {
        let Schedule { kept, rooted_depth } = &run.collection;
        run.memory.get() - kept.get() >= INTERVAL_BYTES && rooted_depth.get() == native_depth(lua)
    });
    if !is_due || !lua.global().threads.is_empty() {
        return Ok(());
    }
    let reachable = Reachable::from_roots(lua);
    lua.spend(reachable.values / 4)?;
    if !reachable.has_weak_table {
        tables::retain(&reachable.objects);
        lua.gc_clear_dead_stack_tails();
        lua.gc().full_collect();
        stop_automatic(lua);
        RUN.with(|run| {
            run.memory
                .set(run.memory.get().min(reachable.bytes + run.server_memory.get()));
        });
    }
    RUN.with(|run| run.collection.kept.set(budget::allocated()));
    Ok(())
}

/// The upper half of the interpreter's counter is the number of calls that cannot yield.
fn native_depth(lua: &Lua) -> u32 {
    lua.n_ccalls & 0xffff
}

/// The objects that a script can still use, measured by the budget's fixed costs.
#[derive(Default)]
struct Reachable {
    /// Their addresses.
    objects: BTreeSet<usize>,
    bytes: u64,
    /// The number of references visited.
    values: usize,
    has_weak_table: bool,
    unvisited: Vec<LuaValue>,
}

impl Reachable {
    fn from_roots(lua: &Lua) -> Self {
        let mut reachable = Self::default();
        let (global, top) = (lua.global(), lua.top_idx().0);
        reachable.bytes = u64::from(top) * ENTRY_BYTES;
        let stack = (0..top).map(|index| lua.get_at(StackIdx(index)));
        let metatables = global.mt.iter().flatten().copied().map(LuaValue::Table);
        reachable.unvisited = stack.chain(metatables).chain([global.globals]).collect();
        while let Some(value) = reachable.unvisited.pop() {
            reachable.visit(value);
        }
        reachable
    }

    fn visit(&mut self, value: LuaValue) {
        self.values += 1;
        match value {
            LuaValue::Str(text) if self.objects.insert(text.identity()) => {
                self.bytes += STRING_BYTES + text.len() as u64;
            }
            LuaValue::Table(table) if self.objects.insert(table.identity()) => {
                self.bytes += TABLE_BYTES;
                self.has_weak_table |= table.weak_mode() != 0;
                self.unvisited.extend(table.metatable().map(LuaValue::Table));
                table.for_each_entry(|key, value| {
                    self.bytes += ENTRY_BYTES;
                    self.unvisited.extend([*key, *value]);
                });
            }
            LuaValue::Function(LuaClosure::Lua(function)) if self.objects.insert(function.identity()) => {
                self.bytes += TABLE_BYTES + function.upvals.len() as u64 * ENTRY_BYTES;
                // Open upvalues are on the stack.
                let closed = function.upvals.iter().filter_map(|cell| cell.get().try_closed_value());
                self.unvisited.extend(closed);
                self.visit_code(function.proto);
            }
            LuaValue::Function(LuaClosure::C(function)) if self.objects.insert(function.identity()) => {
                self.bytes += TABLE_BYTES;
                self.unvisited.extend(function.upvalues.borrow().iter());
            }
            _ => {}
        }
    }

    fn visit_code(&mut self, outermost: GcRef<LuaProto>) {
        let mut functions = Vec::from([outermost]);
        while let Some(function) = functions.pop() {
            if self.objects.insert(function.identity()) {
                self.bytes += TABLE_BYTES + function.code.len() as u64 * ENTRY_BYTES;
                self.unvisited.extend(&function.k);
                self.unvisited.extend(function.source.map(LuaValue::Str));
                functions.extend(&function.p);
            }
        }
    }
}
