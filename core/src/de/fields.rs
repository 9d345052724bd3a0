//! Reads the fields of a struct or a variant, from a sequence or from a map.

use core::fmt;
use core::marker::PhantomData;

use serde::de::{self, Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

/// Describes the fields of a struct or a variant.
pub(crate) struct Fields {
    /// For messages, such as `struct Config`.
    pub(crate) description: &'static str,
    pub(crate) count: usize,
    /// The name of each field, followed by the aliases. A tuple has none.
    pub(crate) names: &'static [&'static str],
    /// The field of each alias.
    pub(crate) aliased: &'static [usize],
    /// Bit `i` is set if field `i` has a default.
    pub(crate) defaults: u64,
}

/// A struct, or an enum that has variants with several or named fields.
pub(crate) trait Record<'de>: Sized {
    /// Reads the variant with this index. A struct ignores the index.
    fn read<S: Source<'de>>(variant: usize, fields: &'static Fields, source: S) -> Result<Self, S::Error>;
}

/// A sequence or a map that holds fields.
pub(crate) trait Source<'de>: Sized {
    type Error: de::Error;

    /// Fills the slot of each field. On success, only those with a default can be empty.
    fn fill(self, fields: &'static Fields, slots: &mut [&mut dyn Slot<'de, Self>]) -> Result<(), Self::Error>;

    /// Reads the current field, or returns `None` at the end of a sequence.
    fn value<T: Deserialize<'de>>(&mut self) -> Result<Option<T>, Self::Error>;
}

/// The place for a field's value. It is a trait object, so that its code is compiled once for each type of field.
pub(crate) trait Slot<'de, S: Source<'de>> {
    /// Returns whether there was a value.
    fn read(&mut self, source: &mut S) -> Result<bool, S::Error>;
}

impl<'de, S: Source<'de>, T: Deserialize<'de>> Slot<'de, S> for Option<T> {
    fn read(&mut self, source: &mut S) -> Result<bool, S::Error> {
        match source.value() {
            Ok(Some(value)) => {
                // Each slot is read once, so there is no old value, and no need for the code that drops one.
                core::mem::forget(self.replace(value));
                Ok(true)
            }
            Ok(None) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

pub(crate) fn deserialize_struct<'de, T: Record<'de>, D: Deserializer<'de>>(
    deserializer: D,
    name: &'static str,
    fields: &'static Fields,
) -> Result<T, D::Error> {
    deserializer.deserialize_struct(name, fields.names, RecordVisitor::new(0, fields))
}

/// Returns the value of a field without a default, after [`Source::fill`] has succeeded.
pub(crate) fn filled<T>(slot: Option<T>) -> T {
    slot.expect("`fill` fails if a required field is missing")
}

impl Fields {
    fn has_default(&self, field: usize) -> bool {
        self.defaults >> field & 1 == 1
    }

    fn position(&self, name: &[u8]) -> Option<usize> {
        let position = self.names.iter().position(|known| known.as_bytes() == name)?;
        Some(match position.checked_sub(self.count) {
            Some(alias) => self.aliased[alias],
            None => position,
        })
    }
}

impl de::Expected for Fields {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plural = if self.count == 1 { "" } else { "s" };
        write!(f, "{} with {} element{plural}", self.description, self.count)
    }
}

pub(super) struct RecordVisitor<T> {
    variant: usize,
    fields: &'static Fields,
    record: PhantomData<T>,
}

impl<T> RecordVisitor<T> {
    pub(super) fn new(variant: usize, fields: &'static Fields) -> Self {
        Self {
            variant,
            fields,
            record: PhantomData,
        }
    }
}

impl<'de, T: Record<'de>> Visitor<'de> for RecordVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.fields.description)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, sequence: A) -> Result<T, A::Error> {
        T::read(self.variant, self.fields, InOrder(sequence))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T, A::Error> {
        if self.fields.names.len() < self.fields.count {
            return Err(de::Error::invalid_type(de::Unexpected::Map, &self.fields.description));
        }
        T::read(self.variant, self.fields, ByName { map, missing: None })
    }
}

struct InOrder<A>(A);

impl<'de, A: SeqAccess<'de>> Source<'de> for InOrder<A> {
    type Error = A::Error;

    fn fill(mut self, fields: &'static Fields, slots: &mut [&mut dyn Slot<'de, Self>]) -> Result<(), A::Error> {
        for (field, slot) in slots.iter_mut().enumerate() {
            if !slot.read(&mut self)? && !fields.has_default(field) {
                return Err(de::Error::invalid_length(field, fields));
            }
        }
        Ok(())
    }

    fn value<T: Deserialize<'de>>(&mut self) -> Result<Option<T>, A::Error> {
        self.0.next_element_seed(PhantomData)
    }
}

struct ByName<A> {
    map: A,
    /// `Some` once the map has ended: the name of the field that is being read although the map lacks it.
    missing: Option<&'static str>,
}

impl<'de, A: MapAccess<'de>> Source<'de> for ByName<A> {
    type Error = A::Error;

    fn fill(mut self, fields: &'static Fields, slots: &mut [&mut dyn Slot<'de, Self>]) -> Result<(), A::Error> {
        let mut seen = 0_u64;
        while let Some(key) = self.map.next_key_seed(FieldName(fields))? {
            match key {
                None => _ = self.map.next_value::<IgnoredAny>()?,
                Some(field) if seen >> field & 1 == 1 => return Err(de::Error::duplicate_field(fields.names[field])),
                Some(field) => {
                    seen |= 1 << field;
                    slots[field].read(&mut self)?;
                }
            }
        }
        for (field, slot) in slots.iter_mut().enumerate() {
            if seen >> field & 1 == 0 && !fields.has_default(field) {
                self.missing = Some(fields.names[field]);
                slot.read(&mut self)?;
            }
        }
        Ok(())
    }

    fn value<T: Deserialize<'de>>(&mut self) -> Result<Option<T>, A::Error> {
        let value = match self.missing {
            None => self.map.next_value_seed(PhantomData),
            Some(name) => T::deserialize(Missing(name, PhantomData)),
        };
        value.map(Some)
    }
}

/// Reads a key as the index of a field, or as `None` if it is unknown.
struct FieldName(&'static Fields);

impl<'de> DeserializeSeed<'de> for FieldName {
    type Value = Option<usize>;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_identifier(self)
    }
}

impl Visitor<'_> for FieldName {
    type Value = Option<usize>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("field identifier")
    }

    fn visit_u64<E: de::Error>(self, index: u64) -> Result<Self::Value, E> {
        Ok(usize::try_from(index).ok().filter(|index| *index < self.0.count))
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<Self::Value, E> {
        self.visit_bytes(name.as_bytes())
    }

    fn visit_bytes<E: de::Error>(self, name: &[u8]) -> Result<Self::Value, E> {
        Ok(self.0.position(name))
    }
}

/// The value of a field that a map lacks: `None` for an option, and an error for any other type.
struct Missing<E>(&'static str, PhantomData<E>);

impl<'de, E: de::Error> Deserializer<'de> for Missing<E> {
    type Error = E;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, E> {
        Err(E::missing_field(self.0))
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, E> {
        visitor.visit_none()
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct
        newtype_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}
