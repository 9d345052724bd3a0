//! Implements serde's traits for any [`Builder`] and [`Container`].

use serde::ser::{self, Serialize, Serializer};

use crate::{Builder, Container, Part, Scalar, Shape};

pub(crate) struct Adapter<T>(pub(crate) T);

macro_rules! scalars {
    ($($method:ident: $type:ty => $scalar:ident),+ $(,)?) => {$(
        #[inline]
        fn $method(self, value: $type) -> Result<B::Value, B::Error> {
            self.0.scalar(Scalar::$scalar(value.into()))
        }
    )+};
}

type Name = &'static str;
type Opened<B> = Result<Adapter<<B as Builder>::Container>, <B as Builder>::Error>;

impl<B: Builder> Serializer for Adapter<B> {
    type Ok = B::Value;
    type Error = B::Error;
    type SerializeSeq = Adapter<B::Container>;
    type SerializeTuple = Adapter<B::Container>;
    type SerializeTupleStruct = Adapter<B::Container>;
    type SerializeTupleVariant = Adapter<B::Container>;
    type SerializeMap = Adapter<B::Container>;
    type SerializeStruct = Adapter<B::Container>;
    type SerializeStructVariant = Adapter<B::Container>;

    scalars!(
        serialize_bool: bool => Bool,
        serialize_i8: i8 => Signed,
        serialize_i16: i16 => Signed,
        serialize_i32: i32 => Signed,
        serialize_i64: i64 => Signed,
        serialize_u8: u8 => Unsigned,
        serialize_u16: u16 => Unsigned,
        serialize_u32: u32 => Unsigned,
        serialize_u64: u64 => Unsigned,
        serialize_f32: f32 => Float,
        serialize_f64: f64 => Float,
        serialize_str: &str => Text,
        serialize_bytes: &[u8] => Bytes,
    );

    fn is_human_readable(&self) -> bool {
        B::IS_HUMAN_READABLE
    }

    fn serialize_char(self, value: char) -> Result<B::Value, B::Error> {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_none(self) -> Result<B::Value, B::Error> {
        self.0.scalar(Scalar::Null)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<B::Value, B::Error> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<B::Value, B::Error> {
        self.0.scalar(Scalar::Null)
    }

    fn serialize_unit_struct(self, _: Name) -> Result<B::Value, B::Error> {
        self.0.scalar(Scalar::Null)
    }

    fn serialize_unit_variant(self, name: Name, _: u32, variant: Name) -> Result<B::Value, B::Error> {
        self.0.unit_variant(name, variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Result<B::Value, B::Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T>(self, _: Name, _: u32, variant: Name, value: &T) -> Result<B::Value, B::Error>
    where
        T: Serialize + ?Sized,
    {
        let mut container = self.0.open(Shape::NewtypeVariant(variant));
        container.add(Part::Element, value)?;
        container.close()
    }

    fn serialize_seq(self, _: Option<usize>) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::List)))
    }

    fn serialize_tuple(self, _: usize) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::List)))
    }

    fn serialize_tuple_struct(self, _: Name, _: usize) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::List)))
    }

    fn serialize_tuple_variant(self, _: Name, _: u32, variant: Name, _: usize) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::TupleVariant(variant))))
    }

    /// serde passes a struct with a flattened field as a map of unknown length.
    fn serialize_map(self, len: Option<usize>) -> Opened<B> {
        Ok(Adapter(self.0.open(len.map_or(Shape::FlattenedStruct, |_| Shape::Map))))
    }

    fn serialize_struct(self, name: Name, _: usize) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::Struct(name))))
    }

    fn serialize_struct_variant(self, _: Name, _: u32, variant: Name, _: usize) -> Opened<B> {
        Ok(Adapter(self.0.open(Shape::StructVariant(variant))))
    }
}

macro_rules! containers {
    ($($trait:ident { $($method:ident($($name:ident)?) => $part:expr),+ })+) => {$(
        impl<C: Container> ser::$trait for Adapter<C> {
            type Ok = C::Value;
            type Error = C::Error;

            $(#[inline]
            fn $method<T: Serialize + ?Sized>(&mut self, $($name: Name,)? value: &T) -> Result<(), C::Error> {
                self.0.add($part, value)
            })+

            #[inline]
            fn end(self) -> Result<C::Value, C::Error> {
                self.0.close()
            }
        }
    )+};
}

containers! {
    SerializeSeq { serialize_element() => Part::Element }
    SerializeTuple { serialize_element() => Part::Element }
    SerializeTupleStruct { serialize_field() => Part::Element }
    SerializeTupleVariant { serialize_field() => Part::Element }
    SerializeMap { serialize_key() => Part::Key, serialize_value() => Part::Value }
    SerializeStruct { serialize_field(name) => Part::Field(name) }
    SerializeStructVariant { serialize_field(name) => Part::Field(name) }
}
