//! A common interface to owned and borrowed replies.

use alloc::borrow::Cow;
use core::{fmt, iter};

use crate::resp::{Kind, Value, View};

/// A server reply from which a [`SlotMap`](crate::cluster::SlotMap) can be parsed: a [`Value`], or a decoder's
/// [`View`], which avoids copying. RESP3 attributes are ignored.
pub trait Reply<'a>: Copy + fmt::Display {
    /// Returns the elements of an array or a set, or `None` for other types.
    fn elements(self) -> Option<impl Iterator<Item = Self>>;

    /// Returns the keys and values of a map, or of a RESP2 array in which they alternate. Returns `None` otherwise.
    fn fields(self) -> Option<impl Iterator<Item = (Self, Self)>>;

    /// Returns the bytes of any kind of string, including errors, or `None` for other types.
    fn bytes(self) -> Option<Cow<'a, [u8]>>;

    /// Returns the value of an integer, or `None` for other types.
    fn integer(self) -> Option<i64>;

    /// Returns whether the reply is null.
    fn is_null(self) -> bool;

    /// Returns whether the reply is an error.
    fn is_error(self) -> bool;
}

impl<'a> Reply<'a> for &'a Value {
    fn elements(self) -> Option<impl Iterator<Item = Self>> {
        match bare(self) {
            Value::Array(items) | Value::Set(items) => Some(items.iter()),
            _ => None,
        }
    }

    fn fields(self) -> Option<impl Iterator<Item = (Self, Self)>> {
        let (pairs, (items, remainder)): (&[(Value, Value)], _) = match bare(self) {
            Value::Map(pairs) => (pairs, Default::default()),
            Value::Array(items) => (&[], items.as_chunks()),
            _ => return None,
        };
        let pairs = pairs.iter().map(|(name, value)| (name, value));
        let fields = pairs.chain(items.iter().map(|[name, value]| (name, value)));
        remainder.is_empty().then_some(fields)
    }

    fn bytes(self) -> Option<Cow<'a, [u8]>> {
        bare(self).as_bytes().map(Cow::Borrowed)
    }

    fn integer(self) -> Option<i64> {
        match bare(self) {
            Value::Integer(number) => Some(*number),
            _ => None,
        }
    }

    fn is_null(self) -> bool {
        bare(self).is_null()
    }

    fn is_error(self) -> bool {
        bare(self).is_error()
    }
}

fn bare(value: &Value) -> &Value {
    let mut value = value;
    while let Value::Attributed(inner) = value {
        value = &inner.value;
    }
    value
}

impl<'a> Reply<'a> for View<'a> {
    fn elements(self) -> Option<impl Iterator<Item = Self>> {
        matches!(self.kind(), Kind::Array | Kind::Set).then(|| self.items())
    }

    fn fields(self) -> Option<impl Iterator<Item = (Self, Self)>> {
        let whole = match self.kind() {
            Kind::Map => true,
            Kind::Array => self.len().is_multiple_of(2),
            _ => false,
        };
        let mut items = self.items();
        whole.then(|| iter::from_fn(move || Some((items.next()?, items.next()?))))
    }

    #[inline]
    fn bytes(self) -> Option<Cow<'a, [u8]>> {
        // Streamed strings are rare, and no server sends one in these replies.
        self.as_bytes().map(Cow::Borrowed).or_else(|| self.to_bytes())
    }

    fn integer(self) -> Option<i64> {
        self.as_int()
    }

    fn is_null(self) -> bool {
        View::is_null(&self)
    }

    fn is_error(self) -> bool {
        View::is_error(&self)
    }
}
