//! Reads JSON in place. A tree of values would take up to 90 times the text's size, even for fields that are ignored.
//!
//! `serde_json` checks the syntax, finds the end of each value and decodes scalars. Each level of nesting scans its
//! text once more.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use core::cell::Cell;
use core::{fmt, iter};

use serde::de::{self, DeserializeOwned, DeserializeSeed, IgnoredAny, IntoDeserializer, Unexpected, Visitor};
use serde::{Deserialize, Serialize};

use super::json::{Field, nullable};
use super::message::{CompareResult, SortOrder, SortTarget, WatchFilter};
use super::profile::Profile;

/// The error for text that is not a valid message of etcd's JSON gateway.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid etcd gateway message: {reason}")]
pub struct InvalidMessage {
    /// A description of the problem.
    pub reason: String,
}

impl InvalidMessage {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_message"
    }

    pub(crate) fn of(error: &dyn core::fmt::Display) -> Self {
        let reason = error.to_string();
        Self { reason }
    }
}

pub(crate) fn read<T: DeserializeOwned>(body: &[u8]) -> Result<T, InvalidMessage> {
    Json::parse(body)?.read()
}

pub(crate) fn write(message: &impl Serialize) -> String {
    // Serializing these message types cannot fail.
    serde_json::to_string(message).unwrap_or_default()
}

/// The maximum nesting of the objects and lists of a message. Unknown fields do not count.
const MAX_DEPTH: u32 = 128;
/// The length beyond which a field's path is abbreviated in an error.
const MAX_PATH: usize = 100;
/// The items of a message's lists may take this many bytes for each byte of its text, plus a fixed allowance. Only
/// thousands of empty objects need more.
const ITEM_BYTES_PER_BYTE: usize = 4;
const ITEM_BYTES_ALLOWANCE: usize = 1 << 20;

/// The treatment of unknown enum names. etcd ignores them since 3.6 (`DiscardUnknown` in `protojson`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum UnknownNames {
    Refuse,
    #[default]
    Ignore,
}

impl UnknownNames {
    pub(crate) fn of(profile: Profile) -> Self {
        if profile.minor() < 6 {
            Self::Refuse
        } else {
            Self::Ignore
        }
    }
}

/// The text of one valid JSON value, without surrounding whitespace.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Json<'a>(&'a str);

impl<'a> Json<'a> {
    const NULL: Self = Self("null");

    /// Checks the syntax of a body. An empty body is a message with all fields at their defaults.
    pub(crate) fn parse(body: &'a [u8]) -> Result<Self, InvalidMessage> {
        let text = match body {
            [] => "{}",
            _ => core::str::from_utf8(body).map_err(|error| InvalidMessage::of(&error))?,
        };
        serde_json::from_str::<IgnoredAny>(text).map_err(|error| InvalidMessage::of(&error))?;
        Ok(Self(text.trim_ascii()))
    }

    /// Like [`parse`](Self::parse), but requires an object.
    pub(crate) fn parse_object(body: &'a [u8]) -> Result<Self, InvalidMessage> {
        let json = Self::parse(body)?;
        json.object()
            .ok_or_else(|| InvalidMessage::of(&format_args!("expected an object, found {json}")))
    }

    /// Decodes this value as a message.
    pub(crate) fn read<T: DeserializeOwned>(self) -> Result<T, InvalidMessage> {
        self.read_with(UnknownNames::Refuse)
    }

    /// Decodes a body as a message, and ignores unknown enum names.
    pub(super) fn read_leniently<T: DeserializeOwned>(body: &'a [u8]) -> Result<T, InvalidMessage> {
        Self::parse(body)?.read_with(UnknownNames::Ignore)
    }

    pub(crate) fn read_with<T: DeserializeOwned>(self, unknown: UnknownNames) -> Result<T, InvalidMessage> {
        let budget = Cell::new(self.item_budget());
        Ok(T::deserialize(Reader {
            unknown,
            ..Reader::new(self, &budget)
        })?)
    }

    pub(crate) fn object(self) -> Option<Self> {
        self.0.starts_with('{').then_some(self)
    }

    pub(crate) fn text(self) -> Option<Cow<'a, str>> {
        let inner = self.0.strip_prefix('"')?.strip_suffix('"')?;
        match inner.contains('\\') {
            true => serde_json::from_str(self.0).ok().map(Cow::Owned),
            false => Some(inner.into()),
        }
    }

    pub(crate) fn unsigned(self) -> Option<u64> {
        self.0.parse().ok()
    }

    pub(crate) fn is_true(self) -> bool {
        self.0 == "true"
    }

    /// Returns the fields with these exact names, in one pass. Of a repeated field, the last counts.
    pub(crate) fn pick<const N: usize>(self, names: [&str; N]) -> [Option<Self>; N] {
        let mut found = [None; N];
        self.pick_into(&names, &mut found);
        found
    }

    /// Returns a field by its snake_case or camelCase name, or `null` if it is missing.
    pub(crate) fn field(self, name: &str) -> Self {
        let plain = |name: &str| name.replace('_', "").to_ascii_lowercase();
        let name = plain(name);
        let found = self.fields().filter(|(known, _)| plain(known) == name).last();
        found.map_or(Self::NULL, |(_, value)| value)
    }

    /// Decodes a [`field`](Self::field) with the same encoding as in typed messages.
    pub(crate) fn get<T: Field + Default>(self, name: &str) -> Result<T, InvalidMessage> {
        let budget = Cell::new(self.item_budget());
        let value = nullable(Reader::new(self.field(name), &budget));
        Ok(value.map_err(|error| error.at(name))?)
    }

    /// Returns the items of a list, or none for any other value.
    #[cfg(feature = "grpc")]
    pub(crate) fn items(self) -> impl Iterator<Item = Self> {
        Parts(self.0.strip_prefix('[').unwrap_or_default())
    }

    /// Returns the index in `variants` of an enum field, which may be a name or a number.
    pub(crate) fn variant(self, name: &str, variants: &[&str]) -> Result<usize, InvalidMessage> {
        let value = self.field(name);
        let is_named = |index: &usize| value.text().is_some_and(|text| text == variants[*index]);
        let is_match = |index: &usize| value.0 == "null" || is_named(index) || value.unsigned() == Some(*index as u64);
        let found = (0..variants.len()).find(is_match);
        found.ok_or_else(|| InvalidMessage::of(&format_args!("{name} must be one of {variants:?}, found {value}")))
    }

    /// Like [`variant`](Self::variant). A name that is ignored means the first variant.
    pub(crate) fn variant_with(
        self,
        name: &str,
        variants: &[&str],
        unknown: UnknownNames,
    ) -> Result<usize, InvalidMessage> {
        match self.variant(name, variants) {
            Err(_) if unknown == UnknownNames::Ignore && self.field(name).text().is_some() => Ok(0),
            found => found,
        }
    }

    fn item_budget(self) -> usize {
        let proportional = self.0.len().saturating_mul(ITEM_BYTES_PER_BYTE);
        proportional.saturating_add(ITEM_BYTES_ALLOWANCE)
    }

    fn pick_into(self, names: &[&str], found: &mut [Option<Self>]) {
        for (name, value) in self.fields() {
            if let Some(index) = names.iter().position(|known| *known == name) {
                found[index] = Some(value);
            }
        }
    }

    /// Returns the fields of an object, or none for any other value.
    fn fields(self) -> impl Iterator<Item = (Cow<'a, str>, Self)> {
        let mut parts = Parts(self.0.strip_prefix('{').unwrap_or_default());
        iter::from_fn(move || Some((parts.next()?.text().unwrap_or_default(), parts.next()?)))
    }
}

/// Prints the beginning of the text, for error messages.
impl fmt::Display for Json<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.char_indices().nth(200) {
            Some((end, _)) => write!(f, "{}...", &self.0[..end]),
            None => f.write_str(self.0),
        }
    }
}

/// The remaining items of a valid list, or the alternating names and values of a valid object.
struct Parts<'a>(&'a str);

impl<'a> Iterator for Parts<'a> {
    type Item = Json<'a>;

    fn next(&mut self) -> Option<Json<'a>> {
        let rest = self.0.trim_ascii_start();
        let rest = rest.strip_prefix([',', ':']).unwrap_or(rest).trim_ascii_start();
        if rest.starts_with([']', '}']) {
            return None;
        }
        let mut values = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        values.next()?.ok()?;
        let value;
        (value, self.0) = rest.split_at_checked(values.byte_offset())?;
        Some(Json(value))
    }
}

/// A decoding error, and the path to the field that has it.
#[derive(Debug, thiserror::Error)]
#[error("{reason}")]
struct Error {
    path: String,
    reason: String,
}

impl Error {
    /// Adds a field name, or an index in brackets, to the front of the path.
    fn at(mut self, parent: &str) -> Self {
        // The innermost fields say enough, and a deep path would bury the reason.
        if self.path.len() > MAX_PATH {
            self.path = ["...", self.path.trim_start_matches('.')].concat();
            return self;
        }
        let is_joined = self.path.is_empty() || self.path.starts_with('[');
        self.path = [parent, if is_joined { "" } else { "." }, &self.path].concat();
        self
    }
}

impl de::Error for Error {
    fn custom<T: fmt::Display>(reason: T) -> Self {
        Self {
            path: String::new(),
            reason: reason.to_string(),
        }
    }
}

impl From<Error> for InvalidMessage {
    fn from(Error { path, reason }: Error) -> Self {
        let reason = if path.is_empty() { reason } else { path + ": " + &reason };
        Self { reason }
    }
}

#[derive(Clone, Copy)]
struct Reader<'a> {
    json: Json<'a>,
    depth: u32,
    /// The number of bytes that further list items may take.
    budget: &'a Cell<usize>,
    unknown: UnknownNames,
    /// The name of the field that has this value.
    field: &'static str,
}

enum Scalar<'a> {
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    Text(Cow<'a, str>),
    Other(Unexpected<'static>),
}

impl<'a> Reader<'a> {
    fn new(json: Json<'a>, budget: &'a Cell<usize>) -> Self {
        Self {
            json,
            depth: 0,
            budget,
            unknown: UnknownNames::Refuse,
            field: "",
        }
    }

    /// Returns whether `value` is to be ignored, as an unknown name in one of the requests' enum fields.
    fn ignores(self, field: &str, value: Json<'_>) -> bool {
        self.unknown == UnknownNames::Ignore
            && value.0.starts_with('"')
            && match field {
                "sort_order" | "sortOrder" => value.read::<SortOrder>().is_err(),
                "sort_target" | "sortTarget" => value.read::<SortTarget>().is_err(),
                "result" => value.read::<CompareResult>().is_err(),
                "target" => !matches!(
                    value.text().as_deref(),
                    Some("VERSION" | "CREATE" | "MOD" | "VALUE" | "LEASE")
                ),
                "filters" => value.read::<WatchFilter>().is_err(),
                _ => false,
            }
    }

    /// Returns a reader for the level below an object or a list, which must start with `bracket`.
    fn enter(self, bracket: char, expected: &str) -> Result<Self, Error> {
        if !self.json.0.starts_with(bracket) {
            return Err(de::Error::custom(format!("expected {expected}, found {}", self.json)));
        }
        if self.depth == MAX_DEPTH {
            return Err(de::Error::custom(format!("nested deeper than {MAX_DEPTH} levels")));
        }
        Ok(Self {
            depth: self.depth + 1,
            ..self
        })
    }

    fn scalar(self) -> Result<Scalar<'a>, Error> {
        let text = self.json.0;
        let invalid = || de::Error::custom(format!("invalid value {}", self.json));
        Ok(match text.as_bytes().first() {
            Some(b'"') => Scalar::Text(self.json.text().ok_or_else(invalid)?),
            Some(b't' | b'f') => Scalar::Bool(self.json.is_true()),
            Some(b'n') => Scalar::Other(Unexpected::Other("null")),
            Some(b'[') => Scalar::Other(Unexpected::Other("list")),
            Some(b'{') => Scalar::Other(Unexpected::Other("object")),
            _ => match (text.parse(), text.parse()) {
                (Ok(number), _) => Scalar::Unsigned(number),
                (_, Ok(number)) => Scalar::Signed(number),
                _ => {
                    let number = f64::deserialize(&mut serde_json::Deserializer::from_str(text));
                    Scalar::Float(number.map_err(|_| invalid())?)
                }
            },
        })
    }

    /// Returns the fields of an object that have one of `names`.
    fn known_fields(self, names: &'static [&'static str]) -> Result<KnownFields<'a>, Error> {
        let reader = self.enter('{', "an object")?;
        let mut values = alloc::vec![None; names.len()];
        self.json.pick_into(names, &mut values);
        for (name, value) in names.iter().zip(&mut values) {
            value.take_if(|value| self.ignores(name, *value));
        }
        Ok(KnownFields { reader, names, values })
    }
}

impl<'de> de::Deserializer<'de> for Reader<'_> {
    type Error = Error;

    /// Reads a scalar. Messages ask for their objects and lists by type.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.scalar()? {
            Scalar::Bool(value) => visitor.visit_bool(value),
            Scalar::Unsigned(value) => visitor.visit_u64(value),
            Scalar::Signed(value) => visitor.visit_i64(value),
            Scalar::Float(value) => visitor.visit_f64(value),
            Scalar::Text(value) => visitor.visit_str(&value),
            Scalar::Other(found) => Err(de::Error::invalid_type(found, &visitor)),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.json.0 {
            "null" => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(Items {
            reader: self.enter('[', "a list")?,
            parts: Parts(&self.json.0[1..]).enumerate(),
        })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_map(self.known_fields(names)?)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct newtype_struct tuple
        tuple_struct map enum identifier
    }
}

struct Items<'a> {
    reader: Reader<'a>,
    parts: iter::Enumerate<Parts<'a>>,
}

impl<'a> Items<'a> {
    /// Returns the next item and its index, after charging `size` bytes to the budget.
    fn next(&mut self, size: usize) -> Result<Option<(usize, Reader<'a>)>, Error> {
        let Some((index, json)) = self
            .parts
            .find(|(_, item)| !self.reader.ignores(self.reader.field, *item))
        else {
            return Ok(None);
        };
        let left = self.reader.budget.get().checked_sub(size);
        let too_many = || de::Error::custom("too many empty list items for a message of this size");
        self.reader.budget.set(left.ok_or_else(too_many)?);
        Ok(Some((index, Reader { json, ..self.reader })))
    }
}

impl<'de> de::SeqAccess<'de> for Items<'_> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Error> {
        let Some((index, item)) = self.next(size_of::<T::Value>())? else {
            return Ok(None);
        };
        seed.deserialize(item)
            .map(Some)
            .map_err(|error| error.at(&format!("[{index}]")))
    }
}

/// The values of an object by the index of their name. They are taken from the end.
struct KnownFields<'a> {
    reader: Reader<'a>,
    names: &'static [&'static str],
    values: alloc::vec::Vec<Option<Json<'a>>>,
}

impl<'de> de::MapAccess<'de> for KnownFields<'_> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        let Some(index) = self.values.iter().rposition(Option::is_some) else {
            return Ok(None);
        };
        self.values.truncate(index + 1);
        seed.deserialize(self.names[index].into_deserializer()).map(Some)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        let json = self.values.pop().flatten().unwrap_or(Json::NULL);
        let field = self.names[self.values.len()];
        seed.deserialize(Reader {
            json,
            field,
            ..self.reader
        })
        .map_err(|error| error.at(field))
    }
}
