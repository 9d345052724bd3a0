//! A derive for serde's `Deserialize` that accepts the same input as serde's own, with a tenth of the code.
//!
//! serde's derive writes two visitors for each struct and each variant, which for this crate's types is more code than
//! its source. Here the visitors exist once, and a type only lists its names and puts its fields together.

mod enums;
mod fields;

pub(crate) use enums::{Enum, Variants, compound_variant, deserialize_enum, unit_variant};
pub(crate) use fields::{Fields, Record, Source, deserialize_struct, filled};
pub(crate) use quorate_macros::Deserialize;

#[cfg(test)]
mod tests;
