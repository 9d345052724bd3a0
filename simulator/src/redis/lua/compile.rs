//! Compiles scripts. Only source text is accepted from guests, never bytecode.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use lua_stdlib::auxlib::load_bufferx;
use lua_types::closure::LuaLClosure;
use lua_types::{GcRef, LuaError, LuaValue};
use lua_vm::zio::ZIO;

use super::api::{Api, Lua, Returns, number_of, until_nul};
use super::with_interpreter;

const CHUNK_NAME: &[u8] = b"@user_script";

/// A compiled script, which any interpreter can load.
#[derive(Debug)]
pub(in crate::redis) struct Program {
    bytecode: Vec<u8>,
}

impl Program {
    /// Compiles a script, or returns the compiler's message.
    pub(in crate::redis) fn compile(source: &[u8]) -> Result<Self, String> {
        let compiled = with_interpreter(|lua| {
            load_source(lua, source, CHUNK_NAME)?;
            let mut bytecode = Vec::new();
            let mut write = |bytes: &[u8]| {
                bytecode.extend(bytes);
                Ok(())
            };
            lua_vm::api::dump(lua, &mut write, false)?;
            Ok(Self { bytecode })
        });
        compiled.map_err(|failure| crate::redis::text(until_nul(failure.message_lossy().as_bytes())))
    }

    /// Pushes the script as a function.
    pub(super) fn load(&self, lua: &mut Lua) -> Result<(), LuaError> {
        load(lua, &self.bytecode, CHUNK_NAME, b"b")
    }
}

/// Compiles source text and pushes it as a function.
pub(super) fn load_source(lua: &mut Lua, source: &[u8], name: &[u8]) -> Result<(), LuaError> {
    // A leading space makes the signature of bytecode an ordinary syntax error.
    let source = [b" ", source].concat();
    load(lua, &source, name, b"t")?;
    if source.contains(&b'^') {
        lua.pop();
        load(lua, &defer_powers(&source), name, b"t")?;
    }
    Ok(())
}

fn load(lua: &mut Lua, chunk: &[u8], name: &[u8], mode: &[u8]) -> Result<(), LuaError> {
    match load_bufferx(lua, chunk, name, Some(mode))? {
        0 => Ok(()),
        _ => Err(LuaError::Syntax(lua.pop())),
    }
}

/// Connects the interpreter to its compiler, which is a separate crate.
pub(super) fn parse(lua: &mut Lua, input: &mut ZIO, name: &[u8], first: i32) -> Result<GcRef<LuaLClosure>, LuaError> {
    let prototype = GcRef::new(*lua_parse::parse(
        lua,
        lua_parse::DynData::default(),
        input,
        name,
        first,
    )?);
    Ok(lua.new_lclosure(prototype, prototype.upvalues.len()))
}

/// Rewrites each `a ^ b` in valid source as `a ^ true ^ b`, where [`right_operand`] makes `true ^ b` equal to `b`.
///
/// The compiler would evaluate a power of constants with the platform's `pow`, whose last bit differs between
/// platforms. At run time the hook computes it portably.
fn defer_powers(mut source: &[u8]) -> Vec<u8> {
    let mut rewritten = Vec::with_capacity(source.len());
    while !source.is_empty() {
        let (piece, rest) = source.split_at(piece_length(source).min(source.len()));
        rewritten.extend(if piece == b"^" { b"^true^" } else { piece });
        source = rest;
    }
    rewritten
}

/// The `__pow` metamethod of booleans.
pub(super) fn right_operand(lua: &mut Lua) -> Returns {
    let operands = [1, 2].map(|index| lua.at(index));
    let [LuaValue::Bool(true), operand] = operands else {
        let culprit = operands.into_iter().find(|operand| number_of(*operand).is_none());
        let message = format!(
            "attempt to perform arithmetic on a {} value",
            culprit.unwrap_or_default().type_name()
        );
        return Err(lua.fail(message));
    };
    lua.give(operand)
}

/// Returns the length of the string or comment that starts `source`, or 1 for anything else.
fn piece_length(source: &[u8]) -> usize {
    match source {
        [b'-', b'-', comment @ ..] => {
            let line = || comment.iter().take_while(|byte| !matches!(byte, b'\r' | b'\n')).count();
            2 + long_bracket_length(comment).unwrap_or_else(line)
        }
        [quote @ (b'"' | b'\''), ..] => {
            let mut end = 1;
            while let Some(byte) = source.get(end).filter(|byte| *byte != quote) {
                end += if *byte == b'\\' { 2 } else { 1 };
            }
            end + 1
        }
        _ => long_bracket_length(source).unwrap_or(1),
    }
}

/// Returns the length of a text such as `[==[ ... ]==]`.
fn long_bracket_length(source: &[u8]) -> Option<usize> {
    let rest = source.strip_prefix(b"[")?;
    let (level, rest) = rest.split_at(rest.iter().take_while(|byte| **byte == b'=').count());
    let closing = [b"]", level, b"]"].concat();
    let mut windows = rest.strip_prefix(b"[")?.windows(closing.len());
    Some(windows.position(|window| window[0] == b']' && window == closing)? + 2 * closing.len())
}
