//! Read-only tables, and an order of keys that does not depend on addresses.
//!
//! The interpreter hashes tables and functions by address, so its own order of traversal differs between runs. Here a
//! traversal visits numbers in ascending order, strings in byte order, booleans, and then objects in the order in which
//! they were first used as a key or printed.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::cmp::Ordering;

use lua_types::{LuaClosure, LuaError, LuaValue};

use super::api::{Api, Lua, Returns, Table, number_of};
use super::budget::{BYTES_PER_STEP, Budget, ENTRY_BYTES};
use super::{RUN, number};

const READ_ONLY: &str = "Attempt to modify a readonly table";

/// What a call knows about its objects, by address.
#[derive(Default)]
pub(super) struct Registry {
    serials: BTreeMap<usize, usize>,
    last_serial: usize,
    /// The sorted keys of each table that `next` is traversing.
    traversals: BTreeMap<usize, Vec<LuaValue>>,
    /// The content of each read-only table, which is an empty proxy.
    contents: BTreeMap<usize, Table>,
}

impl Registry {
    /// Returns the serial number of a table, function, coroutine or userdata.
    fn serial(&mut self, value: LuaValue) -> Option<usize> {
        let address = match value {
            LuaValue::Table(table) => table.identity(),
            LuaValue::Function(LuaClosure::Lua(function)) => function.identity(),
            LuaValue::Function(LuaClosure::C(function)) => function.identity(),
            // Objects are aligned, so an odd number is not an address.
            LuaValue::Function(LuaClosure::LightC(index)) => index * 2 + 1,
            LuaValue::Thread(coroutine) => coroutine.identity(),
            LuaValue::UserData(data) => data.identity(),
            _ => return None,
        };
        Some(*self.serials.entry(address).or_insert_with(|| {
            self.last_serial += 1;
            self.last_serial
        }))
    }

    fn order(&mut self, left: &LuaValue, right: &LuaValue) -> Ordering {
        if let (LuaValue::Str(left), LuaValue::Str(right)) = (left, right) {
            return left.as_bytes().cmp(right.as_bytes());
        }
        let mut rank = |key: LuaValue| match (key, number_of(key)) {
            (_, Some(number)) => (0, number),
            (LuaValue::Str(_), _) => (1, 0.0),
            (LuaValue::Bool(value), _) => (2, u8::from(value).into()),
            _ => (3, self.serial(key).unwrap_or(0) as f64),
        };
        rank(*left).partial_cmp(&rank(*right)).unwrap_or(Ordering::Equal)
    }
}

fn with_registry<T>(body: impl FnOnce(&mut Registry) -> T) -> T {
    RUN.with(|run| body(&mut run.tables.borrow_mut()))
}

/// Forgets all objects but those at `addresses`, because new objects may get the addresses of the others.
pub(super) fn retain(addresses: &BTreeSet<usize>) {
    with_registry(|registry| {
        let is_kept = |address: &usize| address % 2 == 1 || addresses.contains(address);
        registry.serials.retain(|address, _| is_kept(address));
        registry.contents.retain(|address, _| is_kept(address));
        // These may hold keys that have been removed from their tables.
        registry.traversals.clear();
    });
}

/// Gives an object its place in the order of keys. Call this whenever a value is stored as a key.
pub(super) fn note_key(key: LuaValue) {
    with_registry(|registry| registry.serial(key));
}

/// Formats a value as `tostring` does without a metamethod. An object's serial number stands for its address.
pub(super) fn display(value: LuaValue) -> Vec<u8> {
    match (value, number_of(value)) {
        (_, Some(number)) => number::to_text(number).into(),
        (LuaValue::Str(text), _) => text.as_bytes().into(),
        (LuaValue::Nil, _) => "nil".into(),
        (LuaValue::Bool(value), _) => value.to_string().into(),
        _ => match with_registry(|registry| registry.serial(value)) {
            Some(serial) => format!("{}: 0x{serial:012x}", value.type_name()).into(),
            None => "userdata: (nil)".into(),
        },
    }
}

/// Returns a read-only view of a table.
pub(super) fn protect(lua: &mut Lua, content: Table) -> Result<LuaValue, LuaError> {
    let refuse: fn(&mut Lua) -> Returns = |lua| Err(lua.fail(READ_ONLY));
    let fields = [
        ("__index", LuaValue::Table(content)),
        ("__newindex", lua.function(refuse)),
    ];
    let proxy = lua.table()?;
    proxy.set_metatable(Some(record(lua, &fields)?));
    with_registry(|registry| registry.contents.insert(proxy.identity(), content));
    Ok(LuaValue::Table(proxy))
}

/// Returns the content of a read-only table, or `None` for another table.
pub(super) fn protected_content(table: Table) -> Option<Table> {
    table.metatable()?;
    with_registry(|registry| registry.contents.get(&table.identity()).copied())
}

pub(super) fn check_writable(table: Table) -> Result<(), LuaError> {
    protected_content(table).map_or(Ok(()), |_| Err(LuaError::RuntimeMsg(READ_ONLY.as_bytes().into())))
}

/// Stores a value without metamethods.
pub(super) fn set(lua: &Lua, table: Table, key: LuaValue, value: LuaValue) -> Result<(), LuaError> {
    check_writable(table)?;
    lua.spend(1 + key.as_string().map_or(0, |text| text.len() / BYTES_PER_STEP))?;
    if !value.is_nil() && table.get(&key).is_nil() {
        lua.allocate(ENTRY_BYTES)?;
        note_key(key);
    }
    table.try_raw_set(key, value)
}

/// Returns a table with named fields.
pub(super) fn record(lua: &mut Lua, fields: &[(&str, LuaValue)]) -> Result<Table, LuaError> {
    let table = lua.table()?;
    table.resize(0, fields.len() as u32)?;
    extend(lua, table, fields).map(|()| table)
}

/// Stores named fields in a table that scripts cannot have protected.
pub(super) fn extend(lua: &mut Lua, table: Table, fields: &[(&str, LuaValue)]) -> Result<(), LuaError> {
    lua.allocate(fields.len() as u64 * ENTRY_BYTES)?;
    fields
        .iter()
        .try_for_each(|(name, value)| table.try_raw_set(lua.text(name.as_bytes())?, *value))
}

/// Returns a table's keys and values in the order of traversal.
pub(super) fn entries(lua: &Lua, table: Table) -> Result<Vec<(LuaValue, LuaValue)>, LuaError> {
    let table = protected_content(table).unwrap_or(table);
    Ok(sorted_keys(lua, table)?
        .into_iter()
        .map(|key| (key, table.get(&key)))
        .collect())
}

/// Returns the entry after `key`, or the first one if `key` is nil.
pub(super) fn next(lua: &Lua, table: Table, key: LuaValue) -> Result<Option<(LuaValue, LuaValue)>, LuaError> {
    let table = protected_content(table).unwrap_or(table);
    let known = with_registry(|registry| registry.traversals.remove(&table.identity()));
    if key.is_nil() {
        // Scripts often ask only whether a table is empty, so sorting waits for the second call.
        let keys = keys(lua, table)?;
        let first = with_registry(|registry| keys.into_iter().min_by(|left, right| registry.order(left, right)));
        return Ok(first.map(|key| (key, table.get(&key))));
    }
    let keys = known.map_or_else(|| sorted_keys(lua, table), Ok)?;
    let start = with_registry(|registry| keys.partition_point(|other| registry.order(other, &key).is_le()));
    let skipped = keys[start..].iter().take_while(|key| table.get(key).is_nil()).count();
    lua.spend(skipped + key.as_string().map_or(0, |text| text.len() / BYTES_PER_STEP))?;
    let found = keys.get(start + skipped).map(|key| (*key, table.get(key)));
    if found.is_some() {
        with_registry(|registry| registry.traversals.insert(table.identity(), keys));
    }
    Ok(found)
}

fn sorted_keys(lua: &Lua, table: Table) -> Result<Vec<LuaValue>, LuaError> {
    let mut keys = keys(lua, table)?;
    lua.spend(keys.len() * 2)?;
    with_registry(|registry| keys.sort_by(|left, right| registry.order(left, right)));
    Ok(keys)
}

fn keys(lua: &Lua, table: Table) -> Result<Vec<LuaValue>, LuaError> {
    let (mut keys, mut bytes) = (Vec::new(), 0);
    table.for_each_entry(|key, _| {
        bytes += key.as_string().map_or(0, |text| text.len());
        keys.push(number_of(*key).map_or(*key, LuaValue::Float));
    });
    lua.spend(keys.len() / 2 + bytes / BYTES_PER_STEP)?;
    // Empty slots take time to scan too. Their number can depend on addresses, so they are removed instead of charged.
    if table.with_inner(|slots| slots.array.len() + slots.node.len()) > 8 * keys.len() + 64 {
        table.resize(0, keys.len() as u32)?;
    }
    Ok(keys)
}
