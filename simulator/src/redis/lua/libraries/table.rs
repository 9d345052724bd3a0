//! The `table` library.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::library;
use crate::redis::lua::api::{Api, Lua, Returns, Table, number_of};
use crate::redis::lua::budget::{BYTES_PER_STEP, Budget};
use crate::redis::lua::tables;

/// `LUA_OPLT`.
const LESS_THAN: i32 = 1;

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    library(
        lua,
        &[
            ("concat", concat),
            ("foreach", for_each),
            ("foreachi", for_each_index),
            ("getn", |lua| {
                list_arg(lua).and_then(|(_, length)| lua.give_number(length as f64))
            }),
            ("insert", insert),
            ("maxn", max_index),
            ("remove", remove),
            ("setn", |lua| {
                list_arg(lua).and_then(|_| Err(lua.fail("'setn' is obsolete")))
            }),
            ("sort", sort),
        ],
    )
}

/// Returns the first argument and its length.
fn list_arg(lua: &mut Lua) -> Result<(Table, i64), LuaError> {
    lua.table_arg(1).map(|table| (table, table.getn().cast_signed()))
}

fn index_arg(lua: &mut Lua, arg: i32, default: i64) -> Result<i64, LuaError> {
    lua.integer_arg_or(arg, default).map(|index| (index as i32).into())
}

fn put(lua: &Lua, table: Table, index: i64, value: LuaValue) -> Result<(), LuaError> {
    tables::set(lua, table, LuaValue::Int(index), value)
}

fn concat(lua: &mut Lua) -> Returns {
    let separator = (!lua.at(2).is_nil()).then(|| lua.string_arg(2)).transpose()?;
    let separator = separator.as_ref().map_or(&[][..], |separator| separator.as_bytes());
    let (table, length) = list_arg(lua)?;
    let (first, last) = (index_arg(lua, 3, 1)?, index_arg(lua, 4, length)?);
    let mut joined = Vec::new();
    for index in first..=last {
        let item = table.get_int(index);
        let Some(text) = lua.as_text(item)? else {
            return Err(lua.fail(format!(
                "invalid value ({}) at index {index} in table for 'concat'",
                item.type_name()
            )));
        };
        lua.spend(1)?;
        lua.allocate((text.len() + separator.len()) as u64)?;
        joined.extend(text.as_bytes());
        joined.extend(if index < last { separator } else { b"" });
    }
    lua.give_text(&joined)
}

fn for_each(lua: &mut Lua) -> Returns {
    let table = lua.table_arg(1)?;
    let entries = tables::entries(lua, table)?;
    visit(lua, entries.into_iter())
}

fn for_each_index(lua: &mut Lua) -> Returns {
    let (table, length) = list_arg(lua)?;
    visit(
        lua,
        (1..=length).map(|index| (LuaValue::Float(index as f64), table.get_int(index))),
    )
}

/// Calls the second argument with each entry, until it returns a value.
fn visit(lua: &mut Lua, entries: impl Iterator<Item = (LuaValue, LuaValue)>) -> Returns {
    let function = lua.function_arg(2)?;
    for (key, value) in entries {
        let result = lua.invoke(function, &[key, value])?;
        if !result.is_nil() {
            return lua.give(result);
        }
    }
    Ok(0)
}

fn insert(lua: &mut Lua) -> Returns {
    let (table, length) = list_arg(lua)?;
    let (position, value) = match lua.arg_count() {
        2 => (length + 1, lua.at(2)),
        3 => ((lua.integer_arg(2)? as i32).into(), lua.at(3)),
        _ => return Err(lua.fail("wrong number of arguments to 'insert'")),
    };
    for index in (position..=length).rev() {
        put(lua, table, index + 1, table.get_int(index))?;
    }
    put(lua, table, position, value).map(|()| 0)
}

fn max_index(lua: &mut Lua) -> Returns {
    let table = lua.table_arg(1)?;
    let mut indexes = tables::entries(lua, table)?
        .into_iter()
        .filter_map(|(key, _)| number_of(key));
    lua.give_number(indexes.rfind(|index| *index > 0.0).unwrap_or(0.0))
}

fn remove(lua: &mut Lua) -> Returns {
    let (table, length) = list_arg(lua)?;
    let position = index_arg(lua, 2, length)?;
    if !(1..=length).contains(&position) {
        return Ok(0);
    }
    let removed = table.get_int(position);
    for index in position..length {
        put(lua, table, index, table.get_int(index + 1))?;
    }
    put(lua, table, length, LuaValue::Nil)?;
    lua.give(removed)
}

/// Sorts by quicksort with a median of three. The choice of pivots is that of Lua 5.1, so that equal items end up in
/// the same order as on a real server.
fn sort(lua: &mut Lua) -> Returns {
    let (table, length) = list_arg(lua)?;
    let comparator = (!lua.at(2).is_nil()).then(|| lua.function_arg(2)).transpose()?;
    let mut sorter = Sorter { lua, table, comparator };
    let mut ranges = Vec::from([(1, length)]);
    while let Some((low, high)) = ranges.pop() {
        if let Some(pivot) = sorter.partition(low, high)? {
            let (left, right) = ((low, pivot - 1), (pivot + 1, high));
            ranges.extend(if pivot - low < high - pivot {
                [right, left]
            } else {
                [left, right]
            });
        }
    }
    Ok(0)
}

struct Sorter<'a> {
    lua: &'a mut Lua,
    table: Table,
    comparator: Option<LuaValue>,
}

impl Sorter<'_> {
    /// Partitions an inclusive range. Returns the pivot's index, or `None` if the range is now sorted.
    fn partition(&mut self, low: i64, high: i64) -> Result<Option<i64>, LuaError> {
        let middle = low.midpoint(high);
        if high > low {
            self.order(low, high)?;
        }
        if high - low > 1 && !self.order(low, middle)? {
            self.order(middle, high)?;
        }
        if high - low < 3 {
            return Ok(None);
        }
        let pivot = self.table.get_int(middle);
        self.swap(middle, high - 1)?;
        let (mut up, mut down) = (low + 1, high - 2);
        loop {
            while self.is_less(self.table.get_int(up), pivot)? {
                up = self.checked(up <= high, up + 1)?;
            }
            while self.is_less(pivot, self.table.get_int(down))? {
                down = self.checked(down >= low, down - 1)?;
            }
            if down < up {
                return self.swap(high - 1, up).map(|()| Some(up));
            }
            self.swap(up, down)?;
            (up, down) = (up + 1, down - 1);
        }
    }

    fn checked(&self, is_in_range: bool, index: i64) -> Result<i64, LuaError> {
        is_in_range
            .then_some(index)
            .ok_or_else(|| self.lua.fail("invalid order function for sorting"))
    }

    /// Swaps two items if they are out of order. Returns whether it did.
    fn order(&mut self, first: i64, second: i64) -> Result<bool, LuaError> {
        let is_reversed = self.is_less(self.table.get_int(second), self.table.get_int(first))?;
        if is_reversed {
            self.swap(first, second)?;
        }
        Ok(is_reversed)
    }

    fn swap(&self, first: i64, second: i64) -> Result<(), LuaError> {
        let item = self.table.get_int(first);
        put(self.lua, self.table, first, self.table.get_int(second))?;
        put(self.lua, self.table, second, item)
    }

    fn is_less(&mut self, left: LuaValue, right: LuaValue) -> Result<bool, LuaError> {
        if let Some(comparator) = self.comparator {
            return self
                .lua
                .invoke(comparator, &[left, right])
                .map(|result| result.is_truthy());
        }
        self.lua
            .spend(left.as_string().map_or(0, |text| text.len() / BYTES_PER_STEP))?;
        self.lua.give_all(&[left, right])?;
        let is_less = lua_vm::api::compare(self.lua, -2, -1, LESS_THAN)?;
        self.lua.pop_n(2);
        Ok(is_less)
    }
}
