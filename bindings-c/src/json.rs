//! Converts plain data to JSON. Variant names become snake case, like error codes; field names and strings are kept.

use quorate_bindings::{Builder, Container, Part, Scalar, Shape, build, snake_case};
use serde::Serialize;
use serde_json::{Error, Map, Value};

/// Returns `value` as a JSON tree.
pub(crate) fn value(value: &(impl Serialize + ?Sized)) -> Value {
    // Neither this builder nor the core's types fail.
    build(Json, value).unwrap_or_default()
}

/// Returns `of` as one line of JSON. Keys are sorted even if another crate enables serde_json's `preserve_order`.
pub(crate) fn text(of: &(impl Serialize + ?Sized)) -> String {
    let mut all = value(of);
    all.sort_all_objects();
    all.to_string()
}

struct Json;

impl Builder for Json {
    type Value = Value;
    type Error = Error;
    type Container = Parts;

    fn scalar(self, scalar: Scalar<'_>) -> Result<Value, Error> {
        Ok(match scalar {
            Scalar::Null => Value::Null,
            Scalar::Bool(value) => value.into(),
            Scalar::Signed(value) => value.into(),
            Scalar::Unsigned(value) => value.into(),
            Scalar::Float(value) => value.into(),
            Scalar::Text(value) => value.into(),
            Scalar::Bytes(value) => value.into(),
        })
    }

    fn unit_variant(self, _: &'static str, variant: &'static str) -> Result<Value, Error> {
        Ok(snake_case(variant).into())
    }

    fn open(self, shape: Shape) -> Parts {
        Parts {
            shape,
            elements: Vec::new(),
            entries: Map::new(),
        }
    }
}

struct Parts {
    shape: Shape,
    /// The elements of a list, or the key that waits for its value.
    elements: Vec<Value>,
    entries: Map<String, Value>,
}

impl Parts {
    fn push(&mut self, part: Part, value: Value) {
        let key = match part {
            Part::Element | Part::Key => return self.elements.push(value),
            Part::Field(name) => name.to_owned(),
            Part::Value => match self.elements.pop() {
                Some(Value::String(key)) => key,
                key => key.unwrap_or_default().to_string(),
            },
        };
        self.entries.insert(key, value);
    }
}

impl Container for Parts {
    type Value = Value;
    type Error = Error;

    fn add<T: Serialize + ?Sized>(&mut self, part: Part, value: &T) -> Result<(), Error> {
        build(Json, value).map(|value| self.push(part, value))
    }

    fn close(mut self) -> Result<Value, Error> {
        let tagged = |variant, value| Value::Object(Map::from_iter([(snake_case(variant), value)]));
        Ok(match self.shape {
            Shape::List => self.elements.into(),
            Shape::Map | Shape::FlattenedStruct | Shape::Struct(_) => self.entries.into(),
            Shape::NewtypeVariant(variant) => tagged(variant, self.elements.pop().unwrap_or_default()),
            Shape::TupleVariant(variant) => tagged(variant, self.elements.into()),
            Shape::StructVariant(variant) => tagged(variant, self.entries.into()),
        })
    }
}
