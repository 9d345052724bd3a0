//! Converts between Redis replies and Lua values.

use alloc::format;
use alloc::vec::{IntoIter, Vec};

use lua_types::{LuaError, LuaValue};
use quorate::resp::Value;

use super::api::{Api, Lua, Table, number_of, until_nul};
use super::budget::{Budget, ENTRY_BYTES};
use super::{RUN, number, tables};

/// The deepest nesting of a script's reply. Redis has a limit too, which depends on the size of Lua's stack.
const MAX_DEPTH: usize = 1_000;

/// Returns an error reply. `message` starts with the code.
pub(super) fn error(message: &[u8]) -> Value {
    Value::SimpleError(one_line(message).into())
}

/// Returns the table `{err = message}`. `message` starts with the code; a single word gets the code `ERR`.
pub(super) fn error_table(lua: &mut Lua, message: &[u8]) -> Result<LuaValue, LuaError> {
    let message = until_nul(message);
    let (code, rest) = match message.iter().position(|byte| *byte == b' ') {
        Some(space) => (&message[..space], &message[space + 1..]),
        None => (&b"ERR"[..], message),
    };
    let message = lua.text(&[code, b" ", trim_line_breaks(rest)].concat())?;
    wrap(lua, "err", message)
}

/// Returns a table with one field.
pub(super) fn wrap(lua: &mut Lua, name: &str, value: LuaValue) -> Result<LuaValue, LuaError> {
    tables::record(lua, &[(name, value)]).map(LuaValue::Table)
}

/// Converts a command's reply, as a client with the script's protocol would receive it.
pub(super) fn to_lua(lua: &mut Lua, reply: &Value, resp3: bool) -> Result<LuaValue, LuaError> {
    let mut unfilled = Vec::new();
    let root = shallow_to_lua(lua, reply, resp3, &mut unfilled)?;
    while let Some((table, aggregate)) = unfilled.pop() {
        let items: Vec<&Value> = match aggregate {
            Value::Map(pairs) => pairs.iter().flat_map(|(key, value)| [key, value]).collect(),
            Value::Array(items) | Value::Set(items) | Value::Push(items) => items.iter().collect(),
            _ => Vec::new(),
        };
        let mut previous = LuaValue::Nil;
        for (index, item) in (1..).zip(items) {
            let item = shallow_to_lua(lua, item, resp3, &mut unfilled)?;
            match aggregate {
                Value::Map(_) if resp3 && index % 2 == 1 => previous = item,
                Value::Map(_) if resp3 => tables::set(lua, table, previous, item)?,
                Value::Set(_) if resp3 => tables::set(lua, table, item, LuaValue::Bool(true))?,
                _ => tables::set(lua, table, LuaValue::Int(index), item)?,
            }
        }
    }
    Ok(root)
}

/// Converts one value. An aggregate becomes an empty table, which is added to `unfilled`.
fn shallow_to_lua<'a>(
    lua: &mut Lua,
    value: &'a Value,
    resp3: bool,
    unfilled: &mut Vec<(Table, &'a Value)>,
) -> Result<LuaValue, LuaError> {
    let (field, converted) = match value {
        Value::Integer(number) => return Ok(LuaValue::Float(*number as f64)),
        Value::BulkString(bytes) => return lua.text(bytes),
        Value::Boolean(value) if resp3 => return Ok(LuaValue::Bool(*value)),
        Value::Boolean(value) => return Ok(LuaValue::Float(u8::from(*value).into())),
        Value::SimpleError(message) | Value::BulkError(message) => return error_table(lua, message),
        Value::SimpleString(status) => return lua.text(status).and_then(|status| wrap(lua, "ok", status)),
        Value::Double(number) if resp3 => ("double", LuaValue::Float(*number)),
        Value::Double(number) => return lua.text(number::general(*number, 17).as_bytes()),
        Value::BigNumber(digits) => ("big_number", lua.text(digits)?),
        Value::Verbatim { format, data } if resp3 => {
            let fields = [("format", lua.text(format)?), ("string", lua.text(data)?)];
            ("verbatim_string", LuaValue::Table(tables::record(lua, &fields)?))
        }
        Value::Verbatim { data, .. } => return lua.text(data),
        Value::Array(_) | Value::Push(_) | Value::Map(_) | Value::Set(_) => {
            let table = lua.table()?;
            unfilled.push((table, value));
            match value {
                Value::Map(_) => ("map", LuaValue::Table(table)),
                Value::Set(_) => ("set", LuaValue::Table(table)),
                _ => return Ok(LuaValue::Table(table)),
            }
        }
        _ => return Ok(if resp3 { LuaValue::Nil } else { LuaValue::Bool(false) }),
    };
    if resp3 {
        wrap(lua, field, converted)
    } else {
        Ok(converted)
    }
}

/// An array, map or set whose items are being converted.
struct Aggregate {
    remaining: IntoIter<LuaValue>,
    converted: Vec<Value>,
    finish: fn(Vec<Value>) -> Value,
}

enum Shallow {
    Complete(Value),
    Open(Aggregate),
}

/// Converts what a script returned. `resp3` is the protocol of its client.
pub(super) fn from_lua(lua: &Lua, returned: LuaValue, resp3: bool) -> Result<Value, LuaError> {
    let mut current = match shallow_from_lua(lua, returned, resp3)? {
        Shallow::Complete(reply) => return Ok(reply),
        Shallow::Open(aggregate) => aggregate,
    };
    let mut parents = Vec::new();
    loop {
        match current
            .remaining
            .next()
            .map(|item| shallow_from_lua(lua, item, resp3))
            .transpose()?
        {
            Some(Shallow::Complete(item)) => current.converted.push(item),
            Some(Shallow::Open(_)) if parents.len() + 1 == MAX_DEPTH => {
                let message = format!("ERR reached lua stack limit: the reply has more than {MAX_DEPTH} levels");
                return Ok(error(message.as_bytes()));
            }
            Some(Shallow::Open(child)) => parents.push(core::mem::replace(&mut current, child)),
            None => {
                let finished = (current.finish)(current.converted);
                let Some(parent) = parents.pop() else {
                    return Ok(finished);
                };
                current = parent;
                current.converted.push(finished);
            }
        }
    }
}

fn shallow_from_lua(lua: &Lua, value: LuaValue, resp3: bool) -> Result<Shallow, LuaError> {
    lua.allocate(ENTRY_BYTES)?;
    let reply = match value {
        LuaValue::Table(table) => match tagged_scalar(table, resp3) {
            Some(reply) => reply,
            None => return aggregate(lua, table).map(Shallow::Open),
        },
        LuaValue::Str(text) => Value::bulk(text.as_bytes()),
        LuaValue::Bool(value) if RUN.with(|run| run.options.get().resp3) => Value::Boolean(value),
        LuaValue::Bool(true) => Value::Integer(1),
        _ => number_of(value).map_or(Value::Null, |number| Value::Integer(number::to_signed(number))),
    };
    lua.allocate(reply.as_bytes().map_or(0, |bytes| bytes.len() as u64))?;
    Ok(Shallow::Complete(reply))
}

/// Converts a table such as `{ok = "OK"}`.
fn tagged_scalar(table: Table, resp3: bool) -> Option<Value> {
    let text = |table: Table, name: &str| table.get_str_bytes(name.as_bytes()).as_string().copied();
    if let Some(message) = text(table, "err") {
        return Some(error(
            trim_line_breaks(&[b"-", until_nul(message.as_bytes())].concat()).get(1..)?,
        ));
    }
    if let Some(status) = text(table, "ok") {
        return Some(Value::SimpleString(one_line(until_nul(status.as_bytes())).into()));
    }
    if let Some(number) = number_of(table.get_str_bytes(b"double")) {
        let number = if number.is_nan() { f64::NAN } else { number };
        return Some(if resp3 {
            Value::Double(number)
        } else {
            Value::bulk(&*number::general(number, 17))
        });
    }
    if let Some(digits) = text(table, "big_number") {
        let digits = one_line(digits.as_bytes()).into();
        return Some(if resp3 {
            Value::BigNumber(digits)
        } else {
            Value::BulkString(digits)
        });
    }
    let verbatim = *table.get_str_bytes(b"verbatim_string").as_table()?;
    let (name, data) = (text(verbatim, "format")?, text(verbatim, "string")?.as_bytes().into());
    let mut format = *b"   ";
    let name = name.as_bytes().iter().take_while(|byte| **byte != 0);
    format.iter_mut().zip(name).for_each(|(slot, byte)| *slot = *byte);
    Some(Value::Verbatim { format, data })
}

fn aggregate(lua: &Lua, table: Table) -> Result<Aggregate, LuaError> {
    let (items, finish): (Vec<_>, fn(Vec<Value>) -> Value) = match [b"map", b"set"].map(|tag| table.get_str_bytes(tag))
    {
        [LuaValue::Table(map), _] => {
            let pairs = tables::entries(lua, map)?.into_iter();
            (pairs.flat_map(<[LuaValue; 2]>::from).collect(), |items| {
                let mut items = items.into_iter();
                Value::Map(core::iter::from_fn(|| items.next().zip(items.next())).collect())
            })
        }
        [_, LuaValue::Table(set)] => {
            let members = tables::entries(lua, set)?.into_iter().map(|(member, _)| member);
            (members.collect(), |items| Value::Set(items.into()))
        }
        _ => {
            let items = (1..)
                .map(|index| table.get_int(index))
                .take_while(|item| !item.is_nil());
            (items.collect(), |items| Value::Array(items.into()))
        }
    };
    lua.spend(1 + items.len())?;
    Ok(Aggregate {
        remaining: items.into_iter(),
        converted: Vec::new(),
        finish,
    })
}

fn is_line_break(byte: &u8) -> bool {
    matches!(byte, b'\r' | b'\n')
}

fn one_line(text: &[u8]) -> Vec<u8> {
    text.iter()
        .map(|byte| if is_line_break(byte) { b' ' } else { *byte })
        .collect()
}

fn trim_line_breaks(text: &[u8]) -> &[u8] {
    let (_, text) = number::split_while(text, is_line_break);
    &text[..text.len() - text.iter().rev().take_while(|byte| is_line_break(byte)).count()]
}
