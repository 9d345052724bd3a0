//! Reads the variant of an enum, by its name or its index.

use alloc::format;
use alloc::string::String;
use core::fmt;
use core::marker::PhantomData;

use serde::de::{self, DeserializeSeed, Deserializer, EnumAccess, Unexpected, VariantAccess, Visitor};

use super::fields::{Fields, Record, RecordVisitor};

/// Describes an enum.
pub(crate) struct Variants {
    /// For messages, such as `enum Role`.
    pub(crate) description: &'static str,
    pub(crate) names: &'static [&'static str],
}

pub(crate) trait Enum<'de>: Sized {
    /// Reads the contents of the variant with this index, which is in range.
    fn read<A: VariantAccess<'de>>(variant: usize, access: A) -> Result<Self, A::Error>;
}

pub(crate) fn deserialize_enum<'de, T: Enum<'de>, D: Deserializer<'de>>(
    deserializer: D,
    name: &'static str,
    variants: &'static Variants,
) -> Result<T, D::Error> {
    deserializer.deserialize_enum(name, variants.names, EnumVisitor(variants, PhantomData))
}

pub(crate) fn unit_variant<'de, T, A: VariantAccess<'de>>(access: A, value: T) -> Result<T, A::Error> {
    match access.unit_variant() {
        Ok(()) => Ok(value),
        Err(error) => Err(error),
    }
}

/// Reads a variant with several or named fields.
pub(crate) fn compound_variant<'de, T: Record<'de>, A: VariantAccess<'de>>(
    access: A,
    variant: usize,
    fields: &'static Fields,
) -> Result<T, A::Error> {
    let visitor = RecordVisitor::new(variant, fields);
    if fields.names.len() < fields.count {
        access.tuple_variant(fields.count, visitor)
    } else {
        access.struct_variant(fields.names, visitor)
    }
}

struct EnumVisitor<T>(&'static Variants, PhantomData<T>);

impl<'de, T: Enum<'de>> Visitor<'de> for EnumVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.description)
    }

    fn visit_enum<A: EnumAccess<'de>>(self, access: A) -> Result<T, A::Error> {
        match access.variant_seed(VariantName(self.0.names)) {
            Ok((variant, access)) => T::read(variant, access),
            Err(error) => Err(error),
        }
    }
}

/// Reads the index of a variant with one of these names.
struct VariantName(&'static [&'static str]);

impl<'de> DeserializeSeed<'de> for VariantName {
    type Value = usize;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<usize, D::Error> {
        deserializer.deserialize_identifier(self)
    }
}

impl Visitor<'_> for VariantName {
    type Value = usize;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("variant identifier")
    }

    fn visit_u64<E: de::Error>(self, index: u64) -> Result<usize, E> {
        if index < self.0.len() as u64 {
            return Ok(index as usize);
        }
        let expected = format!("variant index 0 <= i < {}", self.0.len());
        Err(E::invalid_value(Unexpected::Unsigned(index), &expected.as_str()))
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<usize, E> {
        self.visit_bytes(name.as_bytes())
    }

    fn visit_bytes<E: de::Error>(self, name: &[u8]) -> Result<usize, E> {
        let position = self.0.iter().position(|known| known.as_bytes() == name);
        position.ok_or_else(|| E::unknown_variant(&String::from_utf8_lossy(name), self.0))
    }
}
