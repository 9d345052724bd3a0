//! Writes values such as traces and views of worlds as JSON text, which the host parses natively.
//!
//! Fields are in camel case and variants in snake case, as `ts/` declares them. A variant with fields is an object with
//! a tag field. An integer that a double cannot hold exactly is a string that ends in `n`, like a BigInt literal. The
//! keys of maps are data and are not converted.

use std::fmt::{Error, Write};

pub(crate) use quorate_bindings::snake_case;
use quorate_bindings::{Builder, Container, Part, Scalar, Shape, build};
use serde::Serialize;

/// The smallest integer that shares a double with its neighbour.
const FIRST_INEXACT: u64 = 1 << 53;

/// Returns `value` as JSON. If it is a variant with fields, `tag` is the name of its tag field; nested variants use
/// `kind`.
pub(crate) fn text(value: &impl Serialize, tag: &'static str) -> String {
    let mut out = String::new();
    // Writing to a string does not fail, and neither do the core's types.
    let _ = build(Json { out: &mut out, tag }, value);
    out
}

struct Json<'a> {
    out: &'a mut String,
    tag: &'static str,
}

impl<'a> Json<'a> {
    fn nested(out: &'a mut String) -> Self {
        Self { out, tag: "kind" }
    }
}

impl<'a> Builder for Json<'a> {
    type Value = ();
    type Error = Error;
    type Container = Open<'a>;

    // Inlined so that a module links the formatting of floats only if it has any.
    #[inline(always)]
    fn scalar(self, scalar: Scalar<'_>) -> Result<(), Error> {
        match scalar {
            Scalar::Bool(value) => self.out.push_str(if value { "true" } else { "false" }),
            Scalar::Signed(value) => push_integer(value < 0, value.unsigned_abs(), self.out),
            Scalar::Unsigned(value) => push_integer(false, value, self.out),
            Scalar::Float(value) if value.is_finite() => write!(self.out, "{value}")?,
            Scalar::Float(_) | Scalar::Null => self.out.push_str("null"),
            Scalar::Text(value) => push_string(value, self.out),
            Scalar::Bytes(value) => push_bytes(value, self.out),
        }
        Ok(())
    }

    fn unit_variant(self, _: &'static str, variant: &'static str) -> Result<(), Error> {
        push_string(&snake_case(variant), self.out);
        Ok(())
    }

    fn open(self, shape: Shape) -> Open<'a> {
        let (variant, start, end) = match shape {
            Shape::List => (None, "[", "]"),
            Shape::Map | Shape::FlattenedStruct | Shape::Struct(_) => (None, "{", "}"),
            Shape::NewtypeVariant(variant) => (Some(variant), ",\"value\":", "}"),
            Shape::TupleVariant(variant) => (Some(variant), ",\"value\":[", "]}"),
            Shape::StructVariant(variant) => (Some(variant), "", "}"),
        };
        if let Some(variant) = variant {
            let _ = write!(self.out, "{{\"{}\":\"{}\"", self.tag, snake_case(variant));
        }
        self.out.push_str(start);
        Open {
            out: self.out,
            end,
            needs_comma: start.is_empty(),
            has_field_keys: matches!(shape, Shape::FlattenedStruct),
        }
    }
}

/// A list or an object whose end is not written yet.
struct Open<'a> {
    out: &'a mut String,
    end: &'static str,
    needs_comma: bool,
    has_field_keys: bool,
}

impl Open<'_> {
    fn comma(&mut self) {
        if std::mem::replace(&mut self.needs_comma, true) {
            self.out.push(',');
        }
    }

    fn field_name(&mut self, name: &str) {
        self.comma();
        self.out.push('"');
        push_camel_case(name, self.out);
        self.out.push_str("\":");
    }

    /// Writes a key, given as JSON. Keys that are not strings are quoted.
    fn key(&mut self, json: &str) {
        self.comma();
        match (json.starts_with('"'), self.has_field_keys) {
            (true, true) => push_camel_case(json, self.out),
            (true, false) => self.out.push_str(json),
            (false, _) => push_string(json, self.out),
        }
        self.out.push(':');
    }
}

impl Container for Open<'_> {
    type Value = ();
    type Error = Error;

    // `part` is a constant in every caller, so one arm remains.
    #[inline(always)]
    fn add<T: Serialize + ?Sized>(&mut self, part: Part, value: &T) -> Result<(), Error> {
        match part {
            Part::Element => self.comma(),
            Part::Field(name) => self.field_name(name),
            Part::Value => {}
            Part::Key => {
                let mut key = String::new();
                return build(Json::nested(&mut key), value).map(|()| self.key(&key));
            }
        }
        build(Json::nested(self.out), value)
    }

    fn close(self) -> Result<(), Error> {
        self.out.write_str(self.end)
    }
}

fn push_integer(is_negative: bool, magnitude: u64, out: &mut String) {
    let sign = if is_negative { "-" } else { "" };
    let _ = match magnitude {
        0..FIRST_INEXACT if !is_negative => write!(out, "{magnitude}"),
        0..FIRST_INEXACT => write!(out, "-{magnitude}"),
        _ => write!(out, "\"{sign}{magnitude}n\""),
    };
}

fn push_bytes(bytes: &[u8], out: &mut String) {
    let _ = build(Json::nested(out), bytes);
}

/// Appends `election_elapsed` as `electionElapsed`.
fn push_camel_case(name: &str, out: &mut String) {
    let mut upper = false;
    for character in name.chars() {
        match character {
            '_' => upper = true,
            _ if upper => {
                out.push(character.to_ascii_uppercase());
                upper = false;
            }
            _ => out.push(character),
        }
    }
}

fn push_string(text: &str, out: &mut String) {
    out.push('"');
    for character in text.chars() {
        match character {
            '"' | '\\' => {
                out.push('\\');
                out.push(character);
            }
            '\0'..='\x1f' => {
                let _ = write!(out, "\\u{:04x}", character as u32);
            }
            _ => out.push(character),
        }
    }
    out.push('"');
}
