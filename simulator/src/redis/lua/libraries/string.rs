//! The `string` library.

use alloc::format;
use alloc::vec::Vec;
use core::ops::Range;

use lua_types::{LuaError, LuaValue};

use super::library;
use super::pattern::Matcher;
use crate::redis::lua::api::{Api, Lua, Returns, Table, number_of, until_nul};
use crate::redis::lua::budget::{BYTES_PER_STEP, Budget};

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    library(
        lua,
        &[
            ("byte", byte),
            ("char", from_bytes),
            ("dump", |lua| {
                lua.function_arg(1)
                    .and_then(|_| Err(lua.fail("unable to dump given function")))
            }),
            ("find", find),
            ("format", super::format::format),
            ("gfind", gmatch),
            ("gmatch", gmatch),
            ("gsub", gsub),
            ("len", |lua| {
                lua.string_arg(1).and_then(|text| lua.give_number(text.len() as f64))
            }),
            ("lower", |lua| transform(lua, <[u8]>::make_ascii_lowercase)),
            ("match", first_match),
            ("rep", repeat),
            ("reverse", |lua| transform(lua, <[u8]>::reverse)),
            ("sub", substring),
            ("upper", |lua| transform(lua, <[u8]>::make_ascii_uppercase)),
        ],
    )
}

/// Resolves a position that counts from the end if it is negative.
fn absolute(position: i64, length: usize) -> i64 {
    if position < 0 {
        (position + length as i64 + 1).max(0)
    } else {
        position
    }
}

/// Returns the bytes from position `first` to `last` inclusive.
fn slice(text: &[u8], first: i64, last: i64) -> &[u8] {
    let end = absolute(last, text.len()).min(text.len() as i64);
    &text[(absolute(first, text.len()) - 1).clamp(0, end) as usize..end as usize]
}

fn byte(lua: &mut Lua) -> Returns {
    let (text, first) = (lua.string_arg(1)?, lua.integer_arg_or(2, 1)?);
    let bytes = slice(text.as_bytes(), first, lua.integer_arg_or(3, first)?);
    if !lua.has_room(bytes.len()) {
        return Err(lua.fail("stack overflow (string slice too long)"));
    }
    lua.give_all(&Vec::from_iter(
        bytes.iter().map(|byte| LuaValue::Float((*byte).into())),
    ))
}

fn from_bytes(lua: &mut Lua) -> Returns {
    let bytes = (1..=lua.arg_count())
        .map(|index| u8::try_from(lua.integer_arg(index)? as i32).map_err(|_| lua.bad_arg(index, "invalid value")));
    let bytes = bytes.collect::<Result<Vec<u8>, _>>()?;
    lua.give_text(&bytes)
}

fn transform(lua: &mut Lua, change: fn(&mut [u8])) -> Returns {
    let mut bytes = lua.string_arg(1)?.as_bytes().to_vec();
    change(&mut bytes);
    lua.give_text(&bytes)
}

fn repeat(lua: &mut Lua) -> Returns {
    let (text, times) = (lua.string_arg(1)?, (lua.integer_arg(2)? as i32).max(0));
    lua.allocate(text.len() as u64 * times as u64)?;
    lua.give_text(&text.as_bytes().repeat(times as usize))
}

fn substring(lua: &mut Lua) -> Returns {
    let (text, first, last) = (lua.string_arg(1)?, lua.integer_arg(2)?, lua.integer_arg_or(3, -1)?);
    lua.give_text(slice(text.as_bytes(), first, last))
}

/// Returns the index at which a search starts, from the third argument.
fn start_arg(lua: &mut Lua, length: usize) -> Result<usize, LuaError> {
    Ok((absolute(lua.integer_arg_or(3, 1)?, length) - 1).clamp(0, length as i64) as usize)
}

fn find(lua: &mut Lua) -> Returns {
    let (text, pattern) = (lua.string_arg(1)?, lua.string_arg(2)?);
    let (text, pattern) = (text.as_bytes(), pattern.as_bytes());
    let start = start_arg(lua, text.len())?;
    let mut matcher = Matcher::anchorable(lua, text, pattern)?;
    let is_plain = lua.at(4).is_truthy() || !until_nul(pattern).iter().any(|byte| b"^$*+?.([%-".contains(byte));
    let found = if is_plain {
        find_plain(lua, text, pattern, start)?
    } else {
        matcher.search(lua, start)?
    };
    let Some(found) = found else {
        return lua.give(LuaValue::Nil);
    };
    let mut results = Vec::from([found.start + 1, found.end].map(|position| LuaValue::Float(position as f64)));
    results.extend(matcher.captures(lua, None)?);
    lua.give_all(&results)
}

fn find_plain(lua: &Lua, text: &[u8], wanted: &[u8], start: usize) -> Result<Option<Range<usize>>, LuaError> {
    let Some(first) = wanted.first() else {
        return Ok(Some(start..start));
    };
    let mut from = start;
    loop {
        let skipped = text[from..].iter().take_while(|byte| *byte != first).count();
        lua.spend(1 + (skipped + wanted.len()) / BYTES_PER_STEP)?;
        let candidate = from + skipped..from + skipped + wanted.len();
        match text.get(candidate.clone()) {
            Some(bytes) if bytes == wanted => return Ok(Some(candidate)),
            Some(_) => from = candidate.start + 1,
            None => return Ok(None),
        }
    }
}

fn first_match(lua: &mut Lua) -> Returns {
    let (text, pattern) = (lua.string_arg(1)?, lua.string_arg(2)?);
    let start = start_arg(lua, text.len())?;
    let mut matcher = Matcher::anchorable(lua, text.as_bytes(), pattern.as_bytes())?;
    match matcher.search(lua, start)? {
        Some(found) => matcher
            .captures(lua, Some(found))
            .and_then(|captures| lua.give_all(&captures)),
        None => lua.give(LuaValue::Nil),
    }
}

fn gmatch(lua: &mut Lua) -> Returns {
    let state = [
        LuaValue::Str(lua.string_arg(1)?),
        LuaValue::Str(lua.string_arg(2)?),
        LuaValue::Float(0.0),
    ];
    let iterator = lua.closure(next_match, &state)?;
    lua.give(iterator)
}

fn next_match(lua: &mut Lua) -> Returns {
    let [LuaValue::Str(text), LuaValue::Str(pattern), start] = [0, 1, 2].map(|index| lua.upvalue(index)) else {
        return Ok(0);
    };
    let mut matcher = Matcher::new(lua, text.as_bytes(), pattern.as_bytes())?;
    let Some(found) = matcher.search(lua, number_of(start).unwrap_or(0.0) as usize)? else {
        return Ok(0);
    };
    lua.set_upvalue(2, LuaValue::Float((found.end + usize::from(found.is_empty())) as f64));
    matcher
        .captures(lua, Some(found))
        .and_then(|captures| lua.give_all(&captures))
}

fn gsub(lua: &mut Lua) -> Returns {
    let (text, pattern, replacement) = (lua.string_arg(1)?, lua.string_arg(2)?, lua.at(3));
    let (text, limit) = (text.as_bytes(), lua.integer_arg_or(4, i32::MAX.into())? as i32);
    let replacement = lua.as_text(replacement)?.map_or(replacement, LuaValue::Str);
    if !matches!(
        replacement,
        LuaValue::Str(_) | LuaValue::Table(_) | LuaValue::Function(_)
    ) {
        return Err(lua.bad_arg(3, "string/function/table expected"));
    }
    let mut matcher = Matcher::anchorable(lua, text, pattern.as_bytes())?;
    let (mut output, mut copied, mut start, mut count) = (Vec::new(), 0, 0, 0);
    while count < limit
        && (count == 0 || !matcher.is_anchored)
        && let Some(found) = matcher.search(lua, start)?
    {
        output.extend(&text[copied..found.start]);
        (copied, start, count) = (found.end, found.end + usize::from(found.is_empty()), count + 1);
        replace(lua, &matcher, found, replacement, &mut output)?;
    }
    output.extend(&text[copied..]);
    let output = lua.text(&output)?;
    lua.give_all(&[output, LuaValue::Float(count.into())])
}

/// Appends the replacement for one match.
fn replace(
    lua: &mut Lua,
    matcher: &Matcher<'_>,
    found: Range<usize>,
    replacement: LuaValue,
    output: &mut Vec<u8>,
) -> Result<(), LuaError> {
    let value = match replacement {
        LuaValue::Str(template) => return expand(lua, matcher, found, template.as_bytes(), output),
        LuaValue::Table(_) => {
            let key = matcher.capture(lua, 0, found.clone())?;
            lua.give_all(&[replacement, key])?;
            lua_vm::api::get_table(lua, -2)?;
            let value = lua.pop();
            lua.pop();
            value
        }
        _ => matcher
            .captures(lua, Some(found.clone()))
            .and_then(|captures| lua.invoke(replacement, &captures))?,
    };
    match lua.as_text(value)? {
        Some(text) => append(lua, text.as_bytes(), output),
        None if value.is_falsy() => append(lua, &matcher.text[found], output),
        None => Err(lua.fail(format!("invalid replacement value (a {})", value.type_name()))),
    }
}

/// Appends a replacement string, in which `%0` to `%9` stand for the match and its captures.
fn expand(
    lua: &mut Lua,
    matcher: &Matcher<'_>,
    found: Range<usize>,
    template: &[u8],
    output: &mut Vec<u8>,
) -> Result<(), LuaError> {
    lua.allocate(template.len() as u64)?;
    let mut bytes = template.iter().copied();
    while let Some(byte) = bytes.next() {
        match (byte == b'%').then(|| bytes.next().unwrap_or(0)) {
            Some(b'0') => append(lua, &matcher.text[found.clone()], output)?,
            Some(digit @ b'1'..=b'9') => {
                let capture = matcher.capture(lua, (digit - b'1').into(), found.clone())?;
                output.extend(lua.as_text(capture)?.as_ref().map_or(&[][..], |text| text.as_bytes()));
            }
            escaped => output.push(escaped.unwrap_or(byte)),
        }
    }
    Ok(())
}

fn append(lua: &Lua, bytes: &[u8], output: &mut Vec<u8>) -> Result<(), LuaError> {
    lua.allocate(bytes.len() as u64).map(|()| output.extend(bytes))
}
