//! The JSON encoding of etcd's gateway: bytes are base64, 64-bit integers are strings, and default values are omitted.
//! Binary formats get every field, with native integers and bytes.

use alloc::borrow::Cow;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine, alphabet};
use serde::de::{Deserialize, Deserializer, Error, Visitor};
use serde::ser::{Serialize, SerializeSeq, Serializer};

use super::json;

/// A field of a message.
pub(crate) trait Field: Sized {
    fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error>;

    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error>;

    /// Returns whether the field has its default value, and so is omitted.
    fn is_default(&self) -> bool;
}

/// Deserializes a field of a message. In human-readable formats, `null` means the default value.
pub(crate) fn nullable<'de, T: Field + Default, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    match deserializer.is_human_readable() {
        true => Option::<T>::read(deserializer).map(Option::unwrap_or_default),
        false => T::read(deserializer),
    }
}

pub(crate) fn is_default<T: Field>(field: &T) -> bool {
    field.is_default()
}

/// Implements `Field` for 64-bit integers, which are strings in human-readable formats.
macro_rules! integer_fields {
    ($($type:ident: $serialize:ident),+) => { $(impl Field for $type {
        fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            match serializer.is_human_readable() {
                true => serializer.collect_str(self),
                false => serializer.$serialize(*self),
            }
        }

        fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            match deserializer.is_human_readable() {
                true => deserializer.deserialize_any(Number(core::marker::PhantomData)),
                false => $type::deserialize(deserializer),
            }
        }

        fn is_default(&self) -> bool {
            *self == 0
        }
    })+ };
}

integer_fields!(i64: serialize_i64, u64: serialize_u64);

/// A visitor for an integer, given as a number or a string.
struct Number<T>(core::marker::PhantomData<T>);

impl<T: TryFrom<i64> + TryFrom<u64> + core::str::FromStr> Visitor<'_> for Number<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a 64-bit integer")
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<T, E> {
        T::try_from(value).map_err(|_| E::custom(EXPECTED_INTEGER))
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<T, E> {
        T::try_from(value).map_err(|_| E::custom(EXPECTED_INTEGER))
    }

    /// Accepts an integer with a decimal point, as some languages write it.
    fn visit_f64<E: Error>(self, value: f64) -> Result<T, E> {
        let whole = value as i64;
        let is_exact = whole.unsigned_abs() < 1 << 53 && whole as f64 == value;
        let whole = is_exact.then(|| T::try_from(whole).ok()).flatten();
        whole.ok_or_else(|| E::custom(EXPECTED_INTEGER))
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<T, E> {
        value.parse().map_err(|_| E::custom(EXPECTED_INTEGER))
    }
}

const EXPECTED_INTEGER: &str = "expected a 64-bit integer";

/// Implements `Field` for types that use their serde encoding and are omitted if they are the default.
macro_rules! plain_fields {
    ($($type:ty),+) => { json::fields!($($type, |field: &$type| *field == <$type>::default();)+); };
}
pub(crate) use plain_fields;

/// Implements `Field` for types that are never omitted.
macro_rules! present_fields {
    ($($type:ty),+) => { json::fields!($($type, |_: &$type| false;)+); };
}
pub(super) use present_fields;

macro_rules! fields {
    ($($type:ty, $is_default:expr;)+) => { $(impl json::Field for $type {
        fn write<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serde::Serialize::serialize(self, serializer)
        }

        fn read<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            serde::Deserialize::deserialize(deserializer)
        }

        fn is_default(&self) -> bool {
            ($is_default)(self)
        }
    })+ };
}
pub(crate) use fields;

plain_fields!(bool, u32, String);

impl Field for Vec<u8> {
    fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        write_bytes(self, serializer)
    }

    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match deserializer.is_human_readable() {
            true => {
                let text: Cow<'de, str> = Deserialize::deserialize(deserializer)?;
                from_base64(&text).ok_or_else(|| D::Error::custom(not_base64(&text)))
            }
            false => deserializer.deserialize_byte_buf(Bytes),
        }
    }

    fn is_default(&self) -> bool {
        self.is_empty()
    }
}

struct Bytes;

impl Visitor<'_> for Bytes {
    type Value = Vec<u8>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("bytes")
    }

    fn visit_bytes<E: Error>(self, value: &[u8]) -> Result<Vec<u8>, E> {
        Ok(value.into())
    }
}

impl Field for Arc<[u8]> {
    fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        write_bytes(self, serializer)
    }

    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        <Vec<u8> as Field>::read(deserializer).map(Into::into)
    }

    fn is_default(&self) -> bool {
        self.is_empty()
    }
}

fn write_bytes<S: Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    match serializer.is_human_readable() {
        true => serializer.serialize_str(&to_base64(bytes)),
        false => serializer.serialize_bytes(bytes),
    }
}

/// An adapter that gives serde a value's [`Field`] encoding, for example inside a list or an option.
pub(crate) struct Wrapped<T>(pub(crate) T);

impl<T: Field> Serialize for Wrapped<&T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.write(serializer)
    }
}

impl<'de, T: Field> Deserialize<'de> for Wrapped<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        T::read(deserializer).map(Self)
    }
}

impl<T: Field> Field for Vec<T> {
    fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.len()))?;
        for item in self {
            list.serialize_element(&Wrapped(item))?;
        }
        list.end()
    }

    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let items: Vec<Wrapped<T>> = Deserialize::deserialize(deserializer)?;
        Ok(items.into_iter().map(|item| item.0).collect())
    }

    fn is_default(&self) -> bool {
        self.is_empty()
    }
}

impl<T: Field> Field for Option<T> {
    fn write<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Some(value) => serializer.serialize_some(&Wrapped(value)),
            None => serializer.serialize_none(),
        }
    }

    fn read<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value: Option<Wrapped<T>> = Deserialize::deserialize(deserializer)?;
        Ok(value.map(|value| value.0))
    }

    fn is_default(&self) -> bool {
        self.is_none()
    }
}

/// The name for unknown enum numbers, which protobuf accepts.
pub(super) const UNRECOGNIZED: &str = "UNRECOGNIZED";

/// Deserializes an enum from its name or its number.
pub(crate) fn variant<'de, D: Deserializer<'de>, T: Copy>(
    deserializer: D,
    variants: &[(&str, T)],
) -> Result<T, D::Error> {
    struct Variant;
    impl Visitor<'_> for Variant {
        type Value = Result<String, usize>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("an enum name or number")
        }

        fn visit_str<E: Error>(self, value: &str) -> Result<Self::Value, E> {
            Ok(Ok(value.to_string()))
        }

        fn visit_u64<E: Error>(self, value: u64) -> Result<Self::Value, E> {
            Ok(Err(usize::try_from(value).unwrap_or(usize::MAX)))
        }
    }
    let found = match deserializer.is_human_readable() {
        true => deserializer.deserialize_any(Variant)?,
        false => Ok(String::deserialize(deserializer)?),
    };
    let known = match &found {
        Ok(name) => variants.iter().find(|(variant, _)| variant == name),
        Err(number) => variants
            .get(*number)
            .or(variants.last().filter(|(variant, _)| *variant == UNRECOGNIZED)),
    };
    known.map(|(_, value)| *value).ok_or_else(|| {
        let variants: Vec<&str> = variants.iter().map(|(variant, _)| *variant).collect();
        D::Error::custom(format_args!("expected one of {}", variants.join(", ")))
    })
}

/// Encodes with padding, and ignores the unused bits of the last digit, as Go does.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::RequireNone),
);

/// Describes a text that is not base64, by its beginning.
fn not_base64(text: &str) -> String {
    let start: String = text.chars().take(16).collect();
    let more = if start.len() < text.len() { "..." } else { "" };
    alloc::format!("expected bytes in base64, found \"{start}{more}\"")
}

fn to_base64(bytes: &[u8]) -> String {
    BASE64.encode(bytes)
}

/// Decodes base64 more leniently than etcd 3.4: either alphabet, optional padding, and line breaks anywhere.
fn from_base64(text: &str) -> Option<Vec<u8>> {
    let decode = |text: &str| BASE64.decode(text.trim_end_matches('=')).ok();
    decode(text).or_else(|| {
        let digits = text.chars().filter_map(|digit| match digit {
            '\r' | '\n' => None,
            '-' => Some('+'),
            '_' => Some('/'),
            digit => Some(digit),
        });
        decode(&digits.collect::<String>())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base64_matches_rfc_4648() {
        for (bytes, text) in [
            ("", ""),
            ("f", "Zg=="),
            ("fo", "Zm8="),
            ("foo", "Zm9v"),
            ("foob", "Zm9vYg=="),
            ("fooba", "Zm9vYmE="),
            ("foobar", "Zm9vYmFy"),
        ] {
            assert_eq!(to_base64(bytes.as_bytes()), text);
            assert_eq!(from_base64(text).as_deref(), Some(bytes.as_bytes()));
            assert_eq!(
                from_base64(text.trim_end_matches('=')).as_deref(),
                Some(bytes.as_bytes())
            );
        }
        assert_eq!(from_base64("-_8"), Some(alloc::vec![0xfb, 0xff]));
        assert_eq!(from_base64("Zm9\r\nvYg==\n").as_deref(), Some(&b"foob"[..]));
        assert_eq!(from_base64("Zh").as_deref(), Some(&b"f"[..]));
        assert_eq!(from_base64("Zg==Zg=="), None);
        assert_eq!(from_base64("Z"), None);
        assert_eq!(from_base64("Zm9 "), None);
    }
}
