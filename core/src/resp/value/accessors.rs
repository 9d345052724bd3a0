//! Accessors of [`Value`] that mirror those of a view, and its hashing, comparisons and `From` conversions.

use alloc::string::String;
use core::hash::{Hash, Hasher};

use super::event::{Event, value_events};
use super::{List, PairList, Value};
use crate::resp::decoder::view::Data;

impl Value {
    /// Returns the value without its attributes.
    pub fn plain(&self) -> &Self {
        let mut value = self;
        while let Self::Attributed(attributed) = value {
            value = &attributed.value;
        }
        value
    }

    /// Returns the text of a string, error, verbatim string or big number. Returns `None` for other types and for
    /// invalid UTF-8.
    pub fn as_str(&self) -> Option<&str> {
        core::str::from_utf8(self.as_bytes()?).ok()
    }

    /// Returns the value of an integer, or `None` for other types.
    pub fn as_int(&self) -> Option<i64> {
        match self {
            Self::Integer(value) => Some(*value),
            _ => None,
        }
    }

    /// Returns the value of a double, or `None` for other types.
    pub fn as_f64(&self) -> Option<f64> {
        match self {
            Self::Double(value) => Some(*value),
            _ => None,
        }
    }

    /// Returns the value of a boolean, or `None` for other types.
    pub fn as_bool(&self) -> Option<bool> {
        match self {
            Self::Boolean(value) => Some(*value),
            _ => None,
        }
    }

    /// Returns the elements of an array, set or push. Empty for other types.
    pub fn items(&self) -> &[Self] {
        match self {
            Self::Array(items) | Self::Set(items) | Self::Push(items) => items,
            _ => &[],
        }
    }

    /// Returns the key-value pairs of a map. Empty for other types.
    pub fn pairs(&self) -> &[(Self, Self)] {
        match self {
            Self::Map(pairs) => pairs,
            _ => &[],
        }
    }
}

/// Consistent with `PartialEq`: equal values have equal hashes.
impl Hash for Value {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for event in value_events(self) {
            match event {
                Event::Open(kind, count) => (kind as u8, count).hash(state),
                Event::Leaf(leaf) => {
                    core::mem::discriminant(&leaf).hash(state);
                    match leaf {
                        Data::Integer(value) => value.hash(state),
                        Data::Boolean(value) => value.hash(state),
                        Data::Double(value) if value.is_nan() => {}
                        Data::Double(value) => value.to_bits().hash(state),
                        Data::SimpleString(bytes)
                        | Data::SimpleError(bytes)
                        | Data::BulkString(bytes)
                        | Data::BigNumber(bytes)
                        | Data::BulkError(bytes)
                        | Data::Verbatim { data: bytes, .. } => bytes.hash(state),
                        _ => {}
                    }
                }
            }
        }
    }
}

/// A value equals a `str` if it is a string or big number with that text. An error never does.
impl PartialEq<str> for Value {
    fn eq(&self, text: &str) -> bool {
        !self.is_error() && self.as_bytes() == Some(text.as_bytes())
    }
}

impl PartialEq<&str> for Value {
    fn eq(&self, text: &&str) -> bool {
        *self == **text
    }
}

macro_rules! impl_from {
    ($($from:ty => $make:expr),+ $(,)?) => {
        $(impl From<$from> for Value {
            fn from(value: $from) -> Self {
                $make(value)
            }
        })+
    };
}

impl_from! {
    &str => Self::bulk,
    String => Self::bulk,
    &[u8] => Self::bulk,
    i64 => Self::Integer,
    f64 => Self::Double,
    bool => Self::Boolean,
    List => Self::Array,
    PairList => Self::Map,
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::resp::{Attributed, Decoder};

    fn hash(value: &Value) -> u64 {
        fnv_hash(value)
    }

    /// Hashes with FNV-1a, which needs no dependency.
    fn fnv_hash(value: &Value) -> u64 {
        let mut hasher = fnv::FnvHasher::default();
        value.hash(&mut hasher);
        hasher.finish()
    }

    #[test]
    fn value_accessors_match_those_of_a_view() {
        let wires: [&[u8]; 8] = [
            b":5\r\n",
            b",1.5\r\n",
            b"#t\r\n",
            b"$2\r\nhi\r\n",
            b"*2\r\n:1\r\n+a\r\n",
            b"%1\r\n+a\r\n:1\r\n",
            b"-ERR no\r\n",
            b"_\r\n",
        ];
        let mut hashes = vec![];
        for wire in wires {
            let mut decoder = Decoder::default();
            decoder.feed(wire);
            let view = decoder.poll().expect("RESP").expect("a reply");
            let value = view.to_value();
            assert_eq!(
                (value.as_int(), value.as_f64(), value.as_bool(), value.as_bytes()),
                (view.as_int(), view.as_f64(), view.as_bool(), view.as_bytes())
            );
            assert_eq!(value.items().len() + value.pairs().len(), view.len());
            assert_eq!(hash(&value), hash(&value.clone()));
            hashes.push(hash(&value));
        }
        hashes.sort_unstable();
        hashes.dedup();
        assert_eq!(hashes.len(), wires.len());
    }

    #[test]
    fn text_and_numbers_become_values() {
        assert_eq!(Value::from("hi"), "hi");
        assert!(Value::SimpleError("hi".into()) != "hi");
        assert_eq!(Value::from(7).as_int(), Some(7));
        let value = Value::Attributed(
            Attributed {
                attributes: PairList::default(),
                value: true.into(),
            }
            .into(),
        );
        assert_eq!(value.plain().as_bool(), Some(true));
        assert_eq!(
            Value::from(List::from(vec![Value::from("a")])).items()[0].as_str(),
            Some("a")
        );
    }
}
