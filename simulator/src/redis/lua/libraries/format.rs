//! `string.format`, which follows C's `printf`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter::repeat_n;

use lua_types::LuaError;

use crate::redis::lua::api::{Api, Lua, Returns, until_nul};
use crate::redis::lua::budget::Budget;
use crate::redis::lua::number::{self, digits_value, split_while};

/// A conversion, such as `%-5.2f`.
struct Conversion<'a> {
    flags: &'a [u8],
    width: usize,
    precision: Option<usize>,
    letter: u8,
}

pub(super) fn format(lua: &mut Lua) -> Returns {
    let template = lua.string_arg(1)?;
    lua.allocate(template.len() as u64)?;
    let (mut rest, mut output, mut arg) = (template.as_bytes(), Vec::new(), 1);
    loop {
        rest = match rest {
            [] => return lua.give_text(&output),
            [b'%', b'%', rest @ ..] => {
                output.push(b'%');
                rest
            }
            [b'%', rest @ ..] => {
                arg += 1;
                if arg > lua.arg_count() {
                    return Err(lua.bad_arg(arg, "no value"));
                }
                let (conversion, rest) = Conversion::parse(rest).map_err(|problem| lua.fail(problem))?;
                let converted = conversion.apply(lua, arg)?;
                lua.spend(4 + conversion.precision.unwrap_or(0))?;
                lua.allocate(converted.len() as u64)?;
                output.extend(converted);
                rest
            }
            [byte, rest @ ..] => {
                output.push(*byte);
                rest
            }
        };
    }
}

impl<'a> Conversion<'a> {
    /// Parses the text after `%`. Returns the conversion and the remaining text.
    fn parse(text: &'a [u8]) -> Result<(Self, &'a [u8]), &'static str> {
        let (flags, rest) = split_while(text, |byte| b"-+ #0".contains(byte));
        let (width, rest) = split_while(rest, u8::is_ascii_digit);
        let (precision, rest) = match rest
            .strip_prefix(b".")
            .map(|rest| split_while(rest, u8::is_ascii_digit))
        {
            Some((digits, rest)) => (Some(digits), rest),
            None => (None, rest),
        };
        if flags.len() > 5 {
            return Err("invalid format (repeated flags)");
        }
        if width.len() > 2 || precision.is_some_and(|digits| digits.len() > 2) {
            return Err("invalid format (width or precision too long)");
        }
        let (&letter, rest) = rest.split_first().unwrap_or((&0, rest));
        let precision = precision.map(|digits| digits_value(digits) as usize);
        Ok((
            Self {
                flags,
                width: digits_value(width) as usize,
                precision,
                letter,
            },
            rest,
        ))
    }

    fn has(&self, flag: u8) -> bool {
        self.flags.contains(&flag)
    }

    fn apply(&self, lua: &mut Lua, arg: i32) -> Result<Vec<u8>, LuaError> {
        Ok(match self.letter {
            b'c' => until_nul(&self.pad("", &[number::to_int(lua.number_arg(arg)?) as u8], false)).into(),
            b'd' | b'i' => {
                let value = lua.integer_arg(arg)?;
                self.integer(self.sign(value < 0), format!("{}", value.unsigned_abs()))
            }
            b'o' | b'u' | b'x' | b'X' => self.unsigned(number::to_unsigned(lua.number_arg(arg)?)),
            b'e' | b'E' | b'f' | b'g' | b'G' => self.float(lua.number_arg(arg)?),
            b'q' => quote(lua.string_arg(arg)?.as_bytes()),
            b's' => match (lua.string_arg(arg)?.as_bytes(), self.precision) {
                (text, None) if text.len() >= 100 => text.into(),
                (text, precision) => self.pad("", until_nul(&text[..text.len().min(precision.unwrap_or(100))]), false),
            },
            other => return Err(lua.fail([b"invalid option '%", until_nul(&[other]), b"' to 'format'"].concat())),
        })
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        match is_negative {
            true => "-",
            false if self.has(b'+') => "+",
            false if self.has(b' ') => " ",
            false => "",
        }
    }

    fn unsigned(&self, value: u64) -> Vec<u8> {
        let (prefix, digits) = match self.letter {
            b'o' => ("", format!("{value:o}")),
            b'x' => ("0x", format!("{value:x}")),
            b'X' => ("0X", format!("{value:X}")),
            _ => ("", format!("{value}")),
        };
        self.integer(if self.has(b'#') && value != 0 { prefix } else { "" }, digits)
    }

    fn integer(&self, prefix: &str, digits: String) -> Vec<u8> {
        let digits = digits.trim_start_matches('0');
        let marks_octal = self.letter == b'o' && self.has(b'#');
        let length = self.precision.unwrap_or(1).max(digits.len() + usize::from(marks_octal));
        self.pad(
            prefix,
            format!("{digits:0>length$}").as_bytes(),
            self.precision.is_none(),
        )
    }

    fn float(&self, value: f64) -> Vec<u8> {
        let style = self.letter.to_ascii_lowercase();
        let mut digits = number::magnitude(value, style, self.precision.unwrap_or(6), self.has(b'#'));
        if self.letter.is_ascii_uppercase() {
            digits.make_ascii_uppercase();
        }
        self.pad(
            self.sign(number::is_negative(value)),
            digits.as_bytes(),
            value.is_finite(),
        )
    }

    fn pad(&self, prefix: &str, body: &[u8], allows_zeros: bool) -> Vec<u8> {
        let missing = self.width.saturating_sub(prefix.len() + body.len());
        let (before, zeros, after) = match (self.has(b'-'), self.has(b'0') && allows_zeros) {
            (true, _) => (0, 0, missing),
            (false, true) => (0, missing, 0),
            (false, false) => (missing, 0, 0),
        };
        let head = repeat_n(b' ', before)
            .chain(prefix.bytes())
            .chain(repeat_n(b'0', zeros));
        head.chain(body.iter().copied()).chain(repeat_n(b' ', after)).collect()
    }
}

/// Returns a Lua literal for a string.
fn quote(text: &[u8]) -> Vec<u8> {
    let mut quoted = Vec::from(b"\"");
    for &byte in text {
        match byte {
            b'"' | b'\\' | b'\n' => quoted.extend([b'\\', byte]),
            b'\r' => quoted.extend(b"\\r"),
            0 => quoted.extend(b"\\000"),
            _ => quoted.push(byte),
        }
    }
    quoted.push(b'"');
    quoted
}
