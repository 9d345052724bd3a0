//! `cjson.decode`. It accepts more than JSON, as Redis does: control characters in strings, and C's forms of numbers.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{LuaError, LuaValue};

use super::cjson::{NULL, OFF, Options};
use crate::redis::lua::api::{Api, Lua, Table, until_nul};
use crate::redis::lua::budget::Budget;
use crate::redis::lua::number::{self, strip_word};
use crate::redis::lua::tables;

#[derive(Clone, Copy)]
enum Token {
    Punctuation(u8),
    Scalar(LuaValue),
    End,
    Invalid(&'static str),
}

impl Token {
    /// Returns the name that error messages use.
    fn name(self) -> &'static str {
        match self {
            Self::Punctuation(b'{') => "T_OBJ_BEGIN",
            Self::Punctuation(b'}') => "T_OBJ_END",
            Self::Punctuation(b'[') => "T_ARR_BEGIN",
            Self::Punctuation(b']') => "T_ARR_END",
            Self::Punctuation(b':') => "T_COLON",
            Self::Punctuation(_) => "T_COMMA",
            Self::Scalar(LuaValue::Str(_)) => "T_STRING",
            Self::Scalar(LuaValue::Float(_)) => "T_NUMBER",
            Self::Scalar(LuaValue::Bool(_)) => "T_BOOLEAN",
            Self::Scalar(_) => "T_NULL",
            Self::End => "T_END",
            Self::Invalid(problem) => problem,
        }
    }
}

/// An array or object that is being read.
struct Container {
    table: Table,
    /// The key of the item that is being read: an integer in an array, a string in an object.
    key: LuaValue,
}

struct Decoder<'a> {
    lua: &'a mut Lua,
    options: Options,
    length: usize,
    rest: &'a [u8],
    token: Token,
    /// The offset of the token, or of the problem in it.
    token_offset: usize,
    open: Vec<Container>,
}

pub(super) fn decode(lua: &mut Lua, json: &[u8], options: Options) -> Result<LuaValue, LuaError> {
    if matches!(json, [0, _, ..] | [_, 0, ..]) {
        return Err(lua.fail("JSON parser does not support UTF-16 or UTF-32"));
    }
    lua.spend(json.len() / 16)?;
    let rest = until_nul(json);
    let mut decoder = Decoder {
        lua,
        options,
        length: rest.len(),
        rest,
        token: Token::End,
        token_offset: 0,
        open: Vec::new(),
    };
    decoder.advance()?;
    loop {
        let mut complete = decoder.start_value()?;
        while let Some(value) = complete {
            match (decoder.advance()?, decoder.open.pop()) {
                (_, Some(parent)) => complete = decoder.add_item(parent, value)?,
                (Token::End, None) => return Ok(value),
                _ => return Err(decoder.expected("the end")),
            }
        }
    }
}

impl Decoder<'_> {
    /// Returns the value that the token starts if it is complete. Otherwise moves to its first item.
    fn start_value(&mut self) -> Result<Option<LuaValue>, LuaError> {
        let bracket = match self.token {
            Token::Scalar(value) => return Ok(Some(value)),
            Token::Punctuation(bracket @ (b'[' | b'{')) => bracket,
            _ => return Err(self.expected("value")),
        };
        let (depth, offset) = (self.open.len() + 1, self.offset());
        if depth > self.options.decode_max_depth as usize {
            return Err(self.lua.fail(format!(
                "Found too many nested data structures ({depth}) at character {offset}"
            )));
        }
        let table = self.lua.table()?;
        let key = match (bracket, self.advance()?) {
            (b'[', Token::Punctuation(b']')) | (b'{', Token::Punctuation(b'}')) => {
                return Ok(Some(LuaValue::Table(table)));
            }
            (b'[', _) => LuaValue::Int(1),
            _ => self.key()?,
        };
        self.open.push(Container { table, key });
        Ok(None)
    }

    /// Stores an item. Returns its container if the token closes that. Otherwise moves to the next item.
    fn add_item(&mut self, Container { table, key }: Container, item: LuaValue) -> Result<Option<LuaValue>, LuaError> {
        tables::set(self.lua, table, key, item)?;
        let key = match (key.as_int(), self.token) {
            (Some(_), Token::Punctuation(b']')) | (None, Token::Punctuation(b'}')) => {
                return Ok(Some(LuaValue::Table(table)));
            }
            (Some(index), Token::Punctuation(b',')) => self.advance().map(|_| LuaValue::Int(index + 1))?,
            (None, Token::Punctuation(b',')) => self.advance().and_then(|_| self.key())?,
            (Some(_), _) => return Err(self.expected("comma or array end")),
            (None, _) => return Err(self.expected("comma or object end")),
        };
        self.open.push(Container { table, key });
        Ok(None)
    }

    /// Reads a key and its colon.
    fn key(&mut self) -> Result<LuaValue, LuaError> {
        let Token::Scalar(key @ LuaValue::Str(_)) = self.token else {
            return Err(self.expected("object key string"));
        };
        let Token::Punctuation(b':') = self.advance()? else {
            return Err(self.expected("colon"));
        };
        self.advance().map(|_| key)
    }

    fn expected(&self, wanted: &str) -> LuaError {
        let (found, character) = (self.token.name(), self.token_offset + 1);
        self.lua
            .fail(format!("Expected {wanted} but found {found} at character {character}"))
    }

    fn offset(&self) -> usize {
        self.length - self.rest.len()
    }

    fn advance(&mut self) -> Result<Token, LuaError> {
        self.lua.spend(1)?;
        (_, self.rest) = number::split_while(self.rest, |byte| b" \t\r\n".contains(byte));
        self.token_offset = self.offset();
        (self.token, self.rest) = match self.rest {
            [] => (Token::End, self.rest),
            [byte @ (b'{' | b'}' | b'[' | b']' | b':' | b','), rest @ ..] => (Token::Punctuation(*byte), rest),
            [b't', b'r', b'u', b'e', rest @ ..] => (Token::Scalar(LuaValue::Bool(true)), rest),
            [b'f', b'a', b'l', b's', b'e', rest @ ..] => (Token::Scalar(LuaValue::Bool(false)), rest),
            [b'n', b'u', b'l', b'l', rest @ ..] => (Token::Scalar(NULL), rest),
            [b'"', rest @ ..] => match unescape(rest) {
                (Ok(text), rest) => (Token::Scalar(self.lua.text(&text)?), rest),
                (Err(problem), rest) => {
                    self.token_offset = self.length - rest.len();
                    (Token::Invalid(problem), rest)
                }
            },
            text => number_token(text, self.options),
        };
        Ok(self.token)
    }
}

fn number_token(text: &[u8], options: Options) -> (Token, &[u8]) {
    let unsigned = text.strip_prefix(b"-").unwrap_or(text);
    let is_extension = text.starts_with(b"+")
        || matches!(unsigned, [b'0', b'0'..=b'9' | b'x' | b'X', ..])
        || ["inf", "nan"].iter().any(|word| strip_word(unsigned, word).is_some());
    let is_refused = is_extension && options.decode_invalid_numbers == OFF;
    if !matches!(text, [b'-' | b'0'..=b'9', ..]) && (is_refused || !is_extension) {
        return (Token::Invalid("invalid token"), text);
    }
    match number::parse_prefix(text) {
        Some((number, rest)) if !is_refused => (Token::Scalar(LuaValue::Float(number)), rest),
        _ => (Token::Invalid("invalid number"), text),
    }
}

/// Reads a string after its opening quote. Also returns the text after the string, or from the problem on.
fn unescape(mut rest: &[u8]) -> (Result<Vec<u8>, &'static str>, &[u8]) {
    let mut text = Vec::new();
    loop {
        let byte;
        (byte, rest) = match rest {
            [] => return (Err("unexpected end of string"), rest),
            [b'"', rest @ ..] => return (Ok(text), rest),
            [b'\\', b'u', ..] => {
                let Some((character, after)) = unicode_escape(rest) else {
                    return (Err("invalid unicode escape code"), rest);
                };
                text.extend(character.encode_utf8(&mut [0; 4]).bytes());
                rest = after;
                continue;
            }
            [b'\\', byte @ (b'"' | b'\\' | b'/'), rest @ ..] => (*byte, rest),
            [b'\\', b'b', rest @ ..] => (0x08, rest),
            [b'\\', b't', rest @ ..] => (b'\t', rest),
            [b'\\', b'n', rest @ ..] => (b'\n', rest),
            [b'\\', b'f', rest @ ..] => (0x0c, rest),
            [b'\\', b'r', rest @ ..] => (b'\r', rest),
            [b'\\', ..] => return (Err("invalid escape code"), rest),
            [byte, rest @ ..] => (*byte, rest),
        };
        text.push(byte);
    }
}

/// Reads `\uXXXX`, or a surrogate pair of them.
fn unicode_escape(text: &[u8]) -> Option<(char, &[u8])> {
    let unit = |offset: usize| {
        let digits = text.get(offset..offset + 6)?.strip_prefix(b"\\u")?;
        digits.iter().try_fold(0, |unit, digit| {
            Some(unit << 4 | char::from(*digit).to_digit(16)? as u16)
        })
    };
    let character = char::decode_utf16([unit(0)?].into_iter().chain(unit(6))).next()?.ok()?;
    Some((character, &text[6 * character.len_utf16()..]))
}
