//! The serializer that the Python, JavaScript and C bindings share.
//!
//! serde's `Serializer` has about thirty methods and seven helper traits. This crate reduces them to [`Builder`] and
//! [`Container`], so that a binding only decides how each kind of value looks in its language.

mod serializer;

use serde::{Serialize, ser};

/// A value without parts.
#[derive(Clone, Copy)]
pub enum Scalar<'a> {
    /// `None` or a unit.
    Null,
    /// A boolean.
    Bool(bool),
    /// A signed integer.
    Signed(i64),
    /// An unsigned integer.
    Unsigned(u64),
    /// A floating-point number.
    Float(f64),
    /// A string or a character.
    Text(&'a str),
    /// A byte string.
    Bytes(&'a [u8]),
}

/// The kind of a value with parts.
#[derive(Clone, Copy)]
pub enum Shape {
    /// A sequence or a tuple.
    List,
    /// A map.
    Map,
    /// A struct with a flattened field. Its field names arrive as keys, like those of a map.
    FlattenedStruct,
    /// A struct, with the name of its type.
    Struct(&'static str),
    /// An enum variant with one unnamed field.
    NewtypeVariant(&'static str),
    /// An enum variant with several unnamed fields.
    TupleVariant(&'static str),
    /// An enum variant with named fields.
    StructVariant(&'static str),
}

/// The role of a part in its container.
#[derive(Clone, Copy)]
pub enum Part {
    /// An element of a list, or an unnamed field.
    Element,
    /// A named field.
    Field(&'static str),
    /// The key of a map's entry. Its [`Value`](Self::Value) follows.
    Key,
    /// The value of a map's entry.
    Value,
}

/// Builds one value of a binding's language.
pub trait Builder: Sized {
    /// The result of building.
    type Value;
    /// The error of building.
    type Error: ser::Error;
    /// A value with parts, while they are being added.
    type Container: Container<Value = Self::Value, Error = Self::Error>;

    /// Whether types should choose their JSON form, such as base64 for bytes.
    const IS_HUMAN_READABLE: bool = true;

    /// Builds a value without parts.
    fn scalar(self, scalar: Scalar<'_>) -> Result<Self::Value, Self::Error>;

    /// Builds an enum variant without fields.
    fn unit_variant(self, type_name: &'static str, variant: &'static str) -> Result<Self::Value, Self::Error>;

    /// Starts a value with parts.
    fn open(self, shape: Shape) -> Self::Container;
}

/// Collects the parts of a value.
pub trait Container {
    /// The same as [`Builder::Value`].
    type Value;
    /// The same as [`Builder::Error`].
    type Error: ser::Error;

    /// Adds a part. Implementations pass `value` to [`build`].
    fn add<T: Serialize + ?Sized>(&mut self, part: Part, value: &T) -> Result<(), Self::Error>;

    /// Returns the finished value.
    fn close(self) -> Result<Self::Value, Self::Error>;
}

/// Converts `value` with `builder`.
#[inline]
pub fn build<B: Builder, T: Serialize + ?Sized>(builder: B, value: &T) -> Result<B::Value, B::Error> {
    value.serialize(serializer::Adapter(builder))
}

/// Converts a variant's name to the spelling of error codes and kinds: `BecameLeader` becomes `became_leader`.
pub fn snake_case(name: &str) -> String {
    let mut snake = String::with_capacity(name.len() + 4);
    for character in name.chars() {
        if character.is_ascii_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(character.to_ascii_lowercase());
    }
    snake
}
