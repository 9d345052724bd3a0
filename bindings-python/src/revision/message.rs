//! Converts etcd's messages to and from the dataclasses of `quorate._records.revision`, through serde. Each class has the same
//! name, fields and field order as the core's struct.

use std::cell::Cell;
use std::collections::HashMap;

use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyList, PyString};
use pyo3::{IntoPyObjectExt, intern};
use quorate_bindings::{Builder, Container, Part, Scalar, Shape, build};
use serde::de::value::{StrDeserializer, StringDeserializer};
use serde::de::{
    self, DeserializeOwned, DeserializeSeed, Deserializer, IntoDeserializer, MapAccess, SeqAccess, Visitor,
};
use serde::{Serialize, ser};

use crate::data::{Data, wrong_type};
use crate::object::{Built, Failed, scalar, snake_case};
use crate::record::Record;

/// The Python module that defines the classes.
pub(super) const MODULE: &str = "quorate._records.revision";

/// The classes of a transaction's operations, with their fields in `RequestOp`. Python has no such wrapper.
const WRAPPED: [(&str, &str); 4] = [
    ("RangeRequest", "request_range"),
    ("PutRequest", "request_put"),
    ("DeleteRangeRequest", "request_delete_range"),
    ("TxnRequest", "request_txn"),
];

/// Converts a message to its Python dataclass.
pub(super) fn to_python<'py>(py: Python<'py>, message: &impl Serialize) -> PyResult<Bound<'py, PyAny>> {
    build(ToPython(py), message).map_err(|failed| failed.0)
}

/// Reads a message from its Python dataclass.
pub(super) fn from_python<T: DeserializeOwned>(object: &Bound<'_, PyAny>) -> PyResult<T> {
    T::deserialize(FromPython(object)).map_err(|failed| failed.0)
}

/// Parses an enum from the name of a variant.
pub(super) fn word<T: DeserializeOwned>(text: &str) -> PyResult<T> {
    let text: StrDeserializer<'_, Failed> = text.into_deserializer();
    T::deserialize(text).map_err(|failed| failed.0)
}

/// Returns the class of that name. The first call imports the module.
fn class(py: Python<'_>, name: &'static str) -> PyResult<&'static Record> {
    static CLASSES: PyOnceLock<HashMap<String, Record>> = PyOnceLock::new();
    let classes = CLASSES.get_or_try_init(py, || {
        let module = py.import(MODULE)?;
        let names: Vec<String> = module.getattr("RECORDS")?.extract()?;
        names
            .into_iter()
            .map(|name| Ok::<_, PyErr>((name.clone(), Record::of(&module, &name)?)))
            .collect()
    })?;
    classes
        .get(name)
        .ok_or_else(|| PyValueError::new_err(format!("unknown message class {name}")))
}

// ---- To Python

#[derive(Clone, Copy)]
struct ToPython<'py>(Python<'py>);

impl<'py> Builder for ToPython<'py> {
    type Value = Bound<'py, PyAny>;
    type Error = Failed;
    type Container = Parts<'py>;

    const IS_HUMAN_READABLE: bool = false;

    #[inline]
    fn scalar(self, value: Scalar<'_>) -> Built<'py> {
        scalar(self.0, value)
    }

    /// An output without fields has a class of its own. Other variants become strings.
    fn unit_variant(self, type_name: &'static str, variant: &'static str) -> Built<'py> {
        match type_name {
            "Output" => Ok(class(self.0, variant)?.make(self.0, [])?),
            _ => self.scalar(Scalar::Text(&snake_case(variant))),
        }
    }

    #[inline]
    fn open(self, shape: Shape) -> Parts<'py> {
        let is_record = matches!(shape, Shape::Struct(_) | Shape::StructVariant(_));
        Parts {
            py: self.0,
            shape,
            values: Vec::with_capacity(if is_record { 8 } else { 0 }),
        }
    }
}

struct Parts<'py> {
    py: Python<'py>,
    shape: Shape,
    values: Vec<Bound<'py, PyAny>>,
}

impl<'py> Container for Parts<'py> {
    type Value = Bound<'py, PyAny>;
    type Error = Failed;

    #[inline]
    fn add<T: Serialize + ?Sized>(&mut self, _: Part, value: &T) -> Result<(), Failed> {
        self.values.push(build(ToPython(self.py), value)?);
        Ok(())
    }

    fn close(self) -> Built<'py> {
        let Self { py, shape, values } = self;
        match shape {
            Shape::List => Ok(PyList::new(py, values)?.into_any()),
            // These wrappers only identify the kind of their single value, which its class does too.
            Shape::NewtypeVariant(_) | Shape::Struct("RequestOp" | "ResponseOp") => Ok(values
                .into_iter()
                .find(|value| !value.is_none())
                .into_bound_py_any(py)?),
            Shape::Struct(name) | Shape::StructVariant(name) => Ok(class(py, name)?.make_of(py, &values)?),
            Shape::Map | Shape::FlattenedStruct | Shape::TupleVariant(_) => {
                Err(ser::Error::custom("etcd's messages have no maps or tuples"))
            }
        }
    }
}

// ---- From Python

struct FromPython<'a, 'py>(&'a Bound<'py, PyAny>);

macro_rules! extracted {
    ($($method:ident: $type:ty => $visit:ident),+ $(,)?) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
            visitor.$visit(self.0.extract::<$type>()?)
        })+
    };
}

impl<'de> Deserializer<'de> for FromPython<'_, '_> {
    type Error = Failed;

    extracted!(
        deserialize_bool: bool => visit_bool,
        deserialize_i8: i8 => visit_i8,
        deserialize_i16: i16 => visit_i16,
        deserialize_i32: i32 => visit_i32,
        deserialize_i64: i64 => visit_i64,
        deserialize_u8: u8 => visit_u8,
        deserialize_u16: u16 => visit_u16,
        deserialize_u32: u32 => visit_u32,
        deserialize_u64: u64 => visit_u64,
        deserialize_f32: f32 => visit_f32,
        deserialize_f64: f64 => visit_f64,
        deserialize_char: char => visit_char,
        deserialize_str: String => visit_string,
        deserialize_string: String => visit_string,
    );

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Failed> {
        Err(de::Error::custom("etcd's messages are not self-describing"))
    }

    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        let data = Data::get(self.0.as_borrowed())?.ok_or_else(|| wrong_type(self.0, "bytes-like or str"))?;
        visitor.visit_bytes(data.as_slice())
    }

    fn deserialize_byte_buf<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        self.deserialize_bytes(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        match self.0.is_none() {
            true => visitor.visit_none(),
            false => visitor.visit_some(self),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Failed> {
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Failed> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        // Some byte fields are deserialized as a sequence of numbers, so a `str` yields its UTF-8.
        let items: Vec<Bound<'_, PyAny>> = match self.0.cast::<PyString>() {
            Ok(text) => text.encode_utf8()?.try_iter()?.collect::<PyResult<_>>()?,
            Err(_) => self.0.try_iter()?.collect::<PyResult<_>>()?,
        };
        visitor.visit_seq(Items(items.into_iter()))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Failed> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Failed> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Failed> {
        Err(de::Error::custom("etcd's messages have no maps"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Failed> {
        let class = class_name(self.0)?;
        let fields = match name {
            "RequestOp" => match WRAPPED.iter().find(|(known, _)| *known == class) {
                Some((_, field)) => vec![(*field, self.0.clone())],
                None => {
                    return Err(unexpected(
                        self.0,
                        "a RangeRequest, PutRequest, DeleteRangeRequest or TxnRequest",
                    ));
                }
            },
            _ if class != name => return Err(unexpected(self.0, name)),
            _ => {
                let get = |field: &&'static str| {
                    Ok::<_, PyErr>((*field, self.0.getattr(PyString::intern(self.0.py(), field))?))
                };
                let own = fields.iter().filter(|field| !is_json_name(field, fields));
                own.map(get).collect::<PyResult<_>>()?
            }
        };
        let _level = (name == "TxnRequest").then(TxnLevel::enter).transpose()?;
        visitor.visit_map(Attributes {
            fields: fields.into_iter(),
            value: None,
        })
    }

    /// Reads a request, whose class selects the variant, or any other enum from a string.
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Failed> {
        if name != "Request" {
            let word: String = self.0.extract()?;
            return visitor.visit_enum(word.into_deserializer());
        }
        let class = class_name(self.0)?;
        let kind = class
            .strip_suffix("Request")
            .ok_or_else(|| unexpected(self.0, "a request"))?;
        let kind = match kind {
            "Compaction" => "compact".to_owned(),
            kind => snake_case(kind),
        };
        visitor.visit_enum(Variant(kind, self.0))
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        self.deserialize_string(visitor)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Failed> {
        visitor.visit_unit()
    }
}

/// A transaction that this thread is converting. The conversion is recursive, and a transaction may contain itself.
struct TxnLevel;

impl TxnLevel {
    /// Twice what etcd allows by default, where each level counts as an operation.
    const MAX: u32 = 256;

    fn enter() -> Result<Self, Failed> {
        if TXN_DEPTH.get() == Self::MAX {
            let message = format!("transactions are nested deeper than {} levels", Self::MAX);
            return Err(Failed(crate::error::revision_without_grpc(&message, "too_many_ops")));
        }
        TXN_DEPTH.set(TXN_DEPTH.get() + 1);
        Ok(Self)
    }
}

impl Drop for TxnLevel {
    fn drop(&mut self) {
        TXN_DEPTH.set(TXN_DEPTH.get() - 1);
    }
}

thread_local! {
    static TXN_DEPTH: Cell<u32> = const { Cell::new(0) };
}

/// Returns whether `name` is the JSON alias of another field, such as `rangeEnd` for `range_end`.
fn is_json_name(name: &str, fields: &[&str]) -> bool {
    let is_own = |field: &&str| field.contains('_') && letters(field).eq(letters(name));
    name.bytes().any(|byte| byte.is_ascii_uppercase()) && fields.iter().any(is_own)
}

fn letters(name: &str) -> impl Iterator<Item = u8> {
    name.bytes()
        .filter(|&byte| byte != b'_')
        .map(|byte| byte.to_ascii_lowercase())
}

fn class_name(object: &Bound<'_, PyAny>) -> PyResult<String> {
    object.get_type().getattr(intern!(object.py(), "__name__"))?.extract()
}

fn unexpected(object: &Bound<'_, PyAny>, expected: &str) -> Failed {
    let found = class_name(object).unwrap_or_default();
    Failed(PyTypeError::new_err(format!("expected {expected}, found {found}")))
}

struct Items<'py>(std::vec::IntoIter<Bound<'py, PyAny>>);

impl<'de> SeqAccess<'de> for Items<'_> {
    type Error = Failed;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Failed> {
        self.0
            .next()
            .map(|item| seed.deserialize(FromPython(&item)))
            .transpose()
    }
}

struct Attributes<'py> {
    fields: std::vec::IntoIter<(&'static str, Bound<'py, PyAny>)>,
    value: Option<Bound<'py, PyAny>>,
}

impl<'de> MapAccess<'de> for Attributes<'_> {
    type Error = Failed;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Failed> {
        let Some((field, value)) = self.fields.next() else {
            return Ok(None);
        };
        self.value = Some(value);
        seed.deserialize(field.into_deserializer()).map(Some)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Failed> {
        let value = self
            .value
            .take()
            .ok_or_else(|| <Failed as de::Error>::custom("a value without a name"))?;
        seed.deserialize(FromPython(&value))
    }
}

struct Variant<'a, 'py>(String, &'a Bound<'py, PyAny>);

impl<'a, 'de, 'py> de::EnumAccess<'de> for Variant<'a, 'py> {
    type Error = Failed;
    type Variant = Content<'a, 'py>;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Content<'a, 'py>), Failed> {
        let kind: StringDeserializer<Failed> = self.0.into_deserializer();
        Ok((seed.deserialize(kind)?, Content(self.1)))
    }
}

struct Content<'a, 'py>(&'a Bound<'py, PyAny>);

impl<'de> de::VariantAccess<'de> for Content<'_, '_> {
    type Error = Failed;

    fn unit_variant(self) -> Result<(), Failed> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Failed> {
        seed.deserialize(FromPython(self.0))
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, Failed> {
        FromPython(self.0).deserialize_tuple(len, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: &'static [&'static str], _: V) -> Result<V::Value, Failed> {
        Err(unexpected(self.0, "a request"))
    }
}
