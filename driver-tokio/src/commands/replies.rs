//! Turns replies into the results of command methods.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hash};

use quorate::resp::{TypeError, Value};
use serde::de::{Error as _, IgnoredAny};

/// A type that a reply converts to, alike under RESP2 and RESP3. Data can be a `String`, a `Vec<u8>` or a number.
///
/// Unlike [`Value::to_typed`], it reads a string as a `Vec<u8>`, and a list of pairs in each form that servers use.
pub trait FromReply: Sized {
    /// Converts a reply.
    ///
    /// # Errors
    /// If it is an error reply, or does not fit the type.
    fn from_reply(reply: &Value) -> Result<Self, TypeError>;

    /// Converts a reply that lists values of this type. A null lists none.
    ///
    /// # Errors
    /// If it is not a list, or an item does not fit the type.
    fn from_list(reply: &Value) -> Result<Vec<Self>, TypeError> {
        items(reply)?.iter().map(Self::from_reply).collect()
    }
}

macro_rules! scalars {
    ($($scalar:ty),+) => {
        $(impl FromReply for $scalar {
            fn from_reply(reply: &Value) -> Result<Self, TypeError> {
                reply.to_typed()
            }
        })+
    };
}

scalars!(String, bool, i32, i64, u32, u64, usize, f32, f64);

impl FromReply for () {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        reply.to_typed().map(|IgnoredAny| ())
    }
}

impl FromReply for Value {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        Ok(reply.clone())
    }
}

impl FromReply for Vec<u8> {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        reply.to_typed().map(<[u8]>::to_vec)
    }
}

impl<T: FromReply> FromReply for Option<T> {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        (!reply.plain().is_null()).then(|| T::from_reply(reply)).transpose()
    }
}

impl<T: FromReply> FromReply for Vec<T> {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        T::from_list(reply)
    }
}

impl<K: FromReply + Eq + Hash, V: FromReply, S: BuildHasher + Default> FromReply for HashMap<K, V, S> {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        <(K, V)>::from_list(reply).map(Self::from_iter)
    }
}

impl<A: FromReply, B: FromReply> FromReply for (A, B) {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        pair(items(reply)?)
    }

    fn from_list(reply: &Value) -> Result<Vec<Self>, TypeError> {
        if let Value::Map(pairs) = reply.plain() {
            return pairs
                .iter()
                .map(|(key, value)| Ok((A::from_reply(key)?, B::from_reply(value)?)))
                .collect();
        }
        match items(reply)? {
            nested @ [Value::Array(_), ..] => nested.iter().map(Self::from_reply).collect(),
            alternating => alternating.chunks(2).map(pair).collect(),
        }
    }
}

impl<A: FromReply, B: FromReply, C: FromReply> FromReply for (A, B, C) {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        let items = items(reply)?;
        Ok((item(items, 0)?, item(items, 1)?, item(items, 2)?))
    }
}

impl<A: FromReply, B: FromReply, C: FromReply, D: FromReply> FromReply for (A, B, C, D) {
    fn from_reply(reply: &Value) -> Result<Self, TypeError> {
        let items = items(reply)?;
        Ok((item(items, 0)?, item(items, 1)?, item(items, 2)?, item(items, 3)?))
    }
}

fn pair<A: FromReply, B: FromReply>(items: &[Value]) -> Result<(A, B), TypeError> {
    Ok((item(items, 0)?, item(items, 1)?))
}

/// Reads a missing item as a null, because older servers send fewer, as for `XAUTOCLAIM`.
fn item<T: FromReply>(items: &[Value], index: usize) -> Result<T, TypeError> {
    T::from_reply(items.get(index).unwrap_or(&Value::Null))
}

fn items(reply: &Value) -> Result<&[Value], TypeError> {
    if let Value::Array(items) | Value::Set(items) = reply.plain() {
        return Ok(items);
    }
    match Option::<()>::from_reply(reply)? {
        None => Ok(&[]),
        Some(()) => Err(TypeError::custom("expected a list, found a single value or a map")),
    }
}
