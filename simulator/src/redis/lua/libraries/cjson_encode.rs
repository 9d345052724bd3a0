//! `cjson.encode`.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::cjson::{OFF, ON, Options};
use crate::redis::lua::api::{Api, Lua, Table, number_of};
use crate::redis::lua::budget::Budget;
use crate::redis::lua::{number, tables};

/// An array or object that is being written.
struct Container {
    table: Table,
    /// An object's entries, or `None` for an array.
    entries: Option<Vec<(LuaValue, LuaValue)>>,
    written: usize,
    length: usize,
}

struct Encoder<'a> {
    lua: &'a Lua,
    options: Options,
    open: Vec<Container>,
    output: Vec<u8>,
}

pub(super) fn encode(lua: &Lua, value: LuaValue, options: Options) -> Result<Vec<u8>, LuaError> {
    let mut encoder = Encoder {
        lua,
        options,
        open: Vec::new(),
        output: Vec::new(),
    };
    encoder.value(value)?;
    while let Some(container) = encoder.open.last_mut() {
        let index = container.written;
        if index == container.length {
            encoder
                .output
                .push(if container.entries.is_some() { b'}' } else { b']' });
            encoder.open.pop();
            continue;
        }
        container.written += 1;
        encoder.output.extend((index > 0).then_some(b','));
        let item = match container.entries.as_ref().map(|entries| entries[index]) {
            Some((key, item)) => encoder.key(key).map(|()| item)?,
            None => container.table.get_int(index as i64 + 1),
        };
        encoder.value(item)?;
    }
    Ok(encoder.output)
}

impl Encoder<'_> {
    /// Writes a scalar, or the start of a table.
    fn value(&mut self, value: LuaValue) -> Result<(), LuaError> {
        self.lua.spend(2)?;
        match (value, number_of(value)) {
            (_, Some(number)) => self.number(number),
            (LuaValue::Str(text), _) => self.string(text.as_bytes()),
            (LuaValue::Table(table), _) => self.open_table(table),
            (LuaValue::Bool(value), _) => self.write(if value { "true" } else { "false" }),
            (LuaValue::Nil | LuaValue::LightUserData(_), _) => self.write("null"),
            _ => Err(self.refuse(value.type_name(), "type not supported")),
        }
    }

    fn key(&mut self, key: LuaValue) -> Result<(), LuaError> {
        match (key, number_of(key)) {
            (LuaValue::Str(text), _) => self.string(text.as_bytes())?,
            (_, Some(number)) => {
                self.output.push(b'"');
                self.number(number)?;
                self.output.push(b'"');
            }
            _ => return Err(self.refuse(key.type_name(), "table key must be a number or string")),
        }
        self.write(":")
    }

    fn open_table(&mut self, table: Table) -> Result<(), LuaError> {
        let depth = self.open.len() + 1;
        if depth > self.options.encode_max_depth as usize {
            return Err(self.lua.fail(format!("Cannot serialise, excessive nesting ({depth})")));
        }
        self.lua.spend(4)?;
        let entries = tables::entries(self.lua, table)?;
        let (length, entries) = match self.array_length(&entries)? {
            Some(length) => (length, None),
            None => (entries.len(), Some(entries)),
        };
        self.output.push(if entries.is_some() { b'{' } else { b'[' });
        self.open.push(Container {
            table,
            entries,
            written: 0,
            length,
        });
        Ok(())
    }

    /// Returns the largest key if the table is to be written as an array. An empty table is an object.
    fn array_length(&self, entries: &[(LuaValue, LuaValue)]) -> Result<Option<usize>, LuaError> {
        let index = |key| number_of(key).filter(|key| *key >= 1.0 && libm::floor(*key) == *key);
        let largest = entries.iter().try_fold(0.0, |_, (key, _)| index(*key));
        // Redis keeps the length in an `int`, so a larger key makes the table an object.
        let Some(length) = largest.map(number::to_int).filter(|length| *length > 0) else {
            return Ok(None);
        };
        let Options {
            sparse_ratio,
            sparse_safe,
            sparse_convert,
            ..
        } = self.options;
        let is_sparse = sparse_ratio > 0 && i64::from(length) > entries.len() as i64 * i64::from(sparse_ratio);
        match is_sparse && length > sparse_safe {
            true if sparse_convert == OFF => Err(self.refuse("table", "excessively sparse array")),
            true => Ok(None),
            false => Ok(Some(length as usize)),
        }
    }

    fn number(&mut self, number: f64) -> Result<(), LuaError> {
        match self.options.encode_invalid_numbers {
            mode if number.is_finite() || mode == ON => {
                self.write(&number::general(number, self.options.precision as usize))
            }
            OFF => Err(self.refuse("number", "must not be NaN or Inf")),
            _ => self.write("null"),
        }
    }

    fn string(&mut self, text: &[u8]) -> Result<(), LuaError> {
        self.lua.allocate(text.len() as u64)?;
        self.output.push(b'"');
        for &byte in text {
            match byte {
                b'"' | b'\\' | b'/' => self.output.extend([b'\\', byte]),
                0x08 => self.write("\\b")?,
                b'\t' => self.write("\\t")?,
                b'\n' => self.write("\\n")?,
                0x0c => self.write("\\f")?,
                b'\r' => self.write("\\r")?,
                ..0x20 | 0x7f => self.lua.spend(1).and_then(|()| self.write(&format!("\\u{byte:04x}")))?,
                _ => self.output.push(byte),
            }
        }
        self.write("\"")
    }

    fn write(&mut self, text: &str) -> Result<(), LuaError> {
        self.lua
            .allocate(text.len() as u64)
            .map(|()| self.output.extend(text.bytes()))
    }

    fn refuse(&self, type_name: &str, reason: &str) -> LuaError {
        self.lua.fail(format!("Cannot serialise {type_name}: {reason}"))
    }
}
