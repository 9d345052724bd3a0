//! Deserialization of replies into application types, with serde.

use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;

use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{self, Deserialize, IntoDeserializer, Unexpected, Visitor};

use super::Value;

/// The error for a reply that does not match the requested type, or that is an error reply from the server.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct TypeError(String);

impl TypeError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "wrong_type"
    }
}

impl de::Error for TypeError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self(message.to_string())
    }
}

/// The maximum nesting depth, which matters for recursive types.
const DEPTH: usize = 128;

impl Value {
    /// Deserializes the reply into any type that implements `Deserialize`. Numbers may be text, as `GET` returns them,
    /// and maps may be arrays of alternating keys and values, as in RESP2. A null becomes `None`.
    ///
    /// ```
    /// use quorate::resp::{Decoder, TypeError};
    ///
    /// #[derive(serde::Deserialize)]
    /// struct User {
    ///     name: String,
    ///     visits: u32,
    /// }
    ///
    /// let mut decoder = Decoder::default();
    /// decoder.feed(b"*4\r\n$4\r\nname\r\n$3\r\nada\r\n$6\r\nvisits\r\n$1\r\n7\r\n");
    /// let reply = decoder.poll().unwrap().unwrap().to_value();
    /// let User { name, visits } = reply.to_typed()?;
    /// assert_eq!((&*name, visits), ("ada", 7));
    /// # Ok::<(), TypeError>(())
    /// ```
    ///
    /// # Errors
    /// [`TypeError`] if the reply does not match `T` or is an error reply. Its text describes the actual reply.
    pub fn to_typed<'a, T: Deserialize<'a>>(&'a self) -> Result<T, TypeError> {
        T::deserialize(Reply(self, DEPTH))
    }
}

#[derive(Clone, Copy)]
struct Reply<'a>(&'a Value, usize);

impl<'a> Reply<'a> {
    fn new(value: &'a Value, depth: usize) -> Result<Self, TypeError> {
        match value.plain() {
            error if error.is_error() => Err(TypeError(error.as_str().unwrap_or("an error").into())),
            _ if depth == 0 => Err(TypeError("the reply is nested too deeply".into())),
            value => Ok(Self(value, depth - 1)),
        }
    }

    fn unexpected(&self) -> Unexpected<'a> {
        match self.0 {
            Value::Integer(number) => Unexpected::Signed(*number),
            Value::Double(number) => Unexpected::Float(*number),
            Value::Boolean(flag) => Unexpected::Bool(*flag),
            Value::Null | Value::NullArray => Unexpected::Other("null"),
            Value::Map(_) => Unexpected::Map,
            Value::Array(_) | Value::Set(_) | Value::Push(_) => Unexpected::Seq,
            value => match value.as_str() {
                Some(text) => Unexpected::Str(text),
                None => Unexpected::Bytes(value.as_bytes().unwrap_or_default()),
            },
        }
    }

    fn number<T: core::str::FromStr>(self, expected: &str) -> Result<T, TypeError> {
        let text = match self.0 {
            Value::Integer(number) => Some(number.to_string()),
            Value::Double(number) => Some(number.to_string()),
            value => value.as_str().map(Into::into),
        };
        let number = text.and_then(|text| text.parse().ok());
        number.ok_or_else(|| TypeError(format!("expected {expected}, found {}", self.unexpected())))
    }
}

impl<'a> IntoDeserializer<'a, TypeError> for Reply<'a> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

macro_rules! numbers {
    ($($read:ident $visit:ident $expected:literal)+) => {
        $(fn $read<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
            visitor.$visit(Reply::new(self.0, self.1)?.number($expected)?)
        })+
    };
}

impl<'de> de::Deserializer<'de> for Reply<'de> {
    type Error = TypeError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        let Self(value, depth) = Reply::new(self.0, self.1)?;
        match value {
            Value::Integer(number) => visitor.visit_i64(*number),
            Value::Double(number) => visitor.visit_f64(*number),
            Value::Boolean(flag) => visitor.visit_bool(*flag),
            Value::Null | Value::NullArray => visitor.visit_unit(),
            Value::Map(pairs) => {
                let pairs = pairs
                    .iter()
                    .map(|(key, value)| (Reply(key, depth), Reply(value, depth)));
                visitor.visit_map(MapDeserializer::new(pairs))
            }
            Value::Array(items) | Value::Set(items) | Value::Push(items) => {
                visitor.visit_seq(SeqDeserializer::new(items.iter().map(|item| Reply(item, depth))))
            }
            text => match text.as_str() {
                Some(text) => visitor.visit_borrowed_str(text),
                None => visitor.visit_borrowed_bytes(text.as_bytes().unwrap_or_default()),
            },
        }
    }

    numbers! {
        deserialize_i8 visit_i8 "a number"
        deserialize_i16 visit_i16 "a number"
        deserialize_i32 visit_i32 "a number"
        deserialize_i64 visit_i64 "a number"
        deserialize_i128 visit_i128 "a number"
        deserialize_u8 visit_u8 "a number from 0 to 255"
        deserialize_u16 visit_u16 "a number from 0 to 65535"
        deserialize_u32 visit_u32 "a non-negative number"
        deserialize_u64 visit_u64 "a non-negative number"
        deserialize_u128 visit_u128 "a non-negative number"
        deserialize_f32 visit_f32 "a number"
        deserialize_f64 visit_f64 "a number"
    }

    /// RESP2 has no booleans, so Redis replies with 1 or 0, or with `OK` or null.
    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        let reply = Reply::new(self.0, self.1)?;
        visitor.visit_bool(match reply.0 {
            Value::Boolean(flag) => *flag,
            Value::Integer(0) | Value::Null => false,
            Value::Integer(1) => true,
            text if ["1", "true", "OK"].iter().any(|yes| text == yes) => true,
            text if ["0", "false"].iter().any(|no| text == no) => false,
            _ => return Err(TypeError(format!("expected a boolean, found {}", reply.unexpected()))),
        })
    }

    /// Numbers are converted to text if a string is requested.
    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        match Reply::new(self.0, self.1)?.0 {
            Value::Integer(number) => visitor.visit_string(number.to_string()),
            Value::Double(number) => visitor.visit_string(number.to_string()),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        self.deserialize_string(visitor)
    }

    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        match Reply::new(self.0, self.1)?.0.as_bytes() {
            Some(bytes) => visitor.visit_borrowed_bytes(bytes),
            None => self.deserialize_any(visitor),
        }
    }

    fn deserialize_byte_buf<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        self.deserialize_bytes(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        match self.0.plain().is_null() {
            true => visitor.visit_none(),
            false => visitor.visit_some(self),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, TypeError> {
        let Self(value, depth) = Reply::new(self.0, self.1)?;
        let Value::Array(items) = value else {
            return self.deserialize_any(visitor);
        };
        let (pairs, []) = items.as_chunks() else {
            return Err(TypeError(format!(
                "expected keys and values, found {} elements",
                items.len()
            )));
        };
        let pairs = pairs
            .iter()
            .map(|[key, value]| (Reply(key, depth), Reply(value, depth)));
        visitor.visit_map(MapDeserializer::new(pairs))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, TypeError> {
        self.deserialize_map(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, TypeError> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, TypeError> {
        let reply = Reply::new(self.0, self.1)?;
        match reply.0.as_str() {
            Some(text) => de::Deserializer::deserialize_enum(
                IntoDeserializer::<TypeError>::into_deserializer(text),
                name,
                variants,
                visitor,
            ),
            None => Err(TypeError(format!(
                "expected the name of a {name}, found {}",
                reply.unexpected()
            ))),
        }
    }

    serde::forward_to_deserialize_any! { char unit unit_struct seq tuple tuple_struct identifier ignored_any }
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;
    use alloc::vec;
    use alloc::vec::Vec;

    use serde::de::DeserializeOwned;

    use super::*;
    use crate::resp::Decoder;

    fn read<T: DeserializeOwned>(wire: &[u8]) -> Result<T, String> {
        let mut decoder = Decoder::default();
        decoder.feed(wire);
        let reply = decoder.poll().expect("RESP").expect("a reply").to_value();
        reply.to_typed().map_err(|error| error.to_string())
    }

    #[derive(Debug, PartialEq, serde::Deserialize)]
    #[serde(rename_all = "lowercase")]
    enum Kind {
        Hash,
        List,
    }

    #[test]
    fn replies_deserialize_to_the_requested_type() {
        assert_eq!(read(b"$2\r\n17\r\n"), Ok(17u8));
        assert_eq!(read(b":17\r\n"), Ok(String::from("17")));
        assert_eq!(read(b"$3\r\n1.5\r\n"), Ok(1.5));
        assert_eq!(read(b":1\r\n"), Ok(true));
        assert_eq!(read(b"+OK\r\n"), Ok(true));
        assert_eq!(read(b"$-1\r\n"), Ok(None::<i64>));
        assert_eq!(read(b"$1\r\n5\r\n"), Ok(Some(5)));
        assert_eq!(read(b"+list\r\n"), Ok(Kind::List));
        assert_eq!(
            read(b"*2\r\n$1\r\na\r\n$-1\r\n"),
            Ok(vec![Some(String::from("a")), None])
        );
        let map = BTreeMap::from([(String::from("a"), 1), (String::from("b"), 2)]);
        assert_eq!(read(b"*4\r\n+a\r\n:1\r\n+b\r\n$1\r\n2\r\n"), Ok(map.clone()));
        assert_eq!(read(b"%2\r\n+a\r\n:1\r\n+b\r\n:2\r\n"), Ok(map));
        assert_eq!(read(b"*2\r\n+0\r\n*1\r\n+k\r\n"), Ok((0, vec![String::from("k")])));
        assert_eq!(read(b"|1\r\n+ttl\r\n:9\r\n:5\r\n"), Ok(5));
    }

    #[test]
    fn type_errors_describe_the_actual_reply() {
        assert_eq!(
            read::<i64>(b"$3\r\nten\r\n"),
            Err("expected a number, found string \"ten\"".into())
        );
        assert_eq!(
            read::<u8>(b":300\r\n"),
            Err("expected a number from 0 to 255, found integer `300`".into())
        );
        assert_eq!(read::<i64>(b"-ERR no such key\r\n"), Err("ERR no such key".into()));
        assert_eq!(read::<i64>(b"_\r\n"), Err("expected a number, found null".into()));
        assert_eq!(
            read::<BTreeMap<String, i64>>(b"*1\r\n+a\r\n"),
            Err("expected keys and values, found 1 elements".into())
        );
        assert!(read::<Vec<i64>>(b"*1\r\n+a\r\n").is_err());
        let deep = b"*1\r\n".repeat(900);
        assert_eq!(
            read::<serde_json::Value>(&[&deep[..], b":1\r\n"].concat()),
            Err("the reply is nested too deeply".into())
        );
    }
}
