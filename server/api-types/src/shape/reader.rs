//! Wraps a deserializer, so that every error describes the expected value for people.

use serde::de::{Deserializer, Error, Visitor};

use super::kind::Kind;
use super::visit::Wording;

/// Reads with the inner deserializer, but accepts only objects for objects.
pub struct Shaped<D>(pub D);

macro_rules! worded {
    ($($method:ident => $kind:expr),* $(,)?) => {$(
        #[inline]
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
            self.0.$method(Wording::of(visitor, $kind))
        }
    )*};
}

macro_rules! as_it_is {
    ($($method:ident),* $(,)?) => {$(
        #[inline]
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
            self.0.$method(Wording::none(visitor))
        }
    )*};
}

impl<'de, D: Deserializer<'de>> Deserializer<'de> for Shaped<D> {
    type Error = D::Error;

    worded! {
        deserialize_bool => Kind::Flag,
        deserialize_i8 => Kind::I8,
        deserialize_i16 => Kind::I16,
        deserialize_i32 => Kind::I32,
        deserialize_i64 => Kind::I64,
        deserialize_i128 => Kind::I64,
        deserialize_u8 => Kind::U8,
        deserialize_u16 => Kind::U16,
        deserialize_u32 => Kind::U32,
        deserialize_u64 => Kind::U64,
        deserialize_u128 => Kind::U64,
        deserialize_f32 => Kind::Number,
        deserialize_f64 => Kind::Number,
        deserialize_char => Kind::Text,
        deserialize_str => Kind::Text,
        deserialize_string => Kind::Text,
        deserialize_seq => Kind::List,
        deserialize_map => Kind::Object { name: "", fields: &[] },
    }

    as_it_is! {
        deserialize_any, deserialize_bytes, deserialize_byte_buf, deserialize_option,
        deserialize_unit, deserialize_identifier,
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.0.deserialize_unit_struct(name, visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.0.deserialize_newtype_struct(name, Wording::none(visitor))
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.0.deserialize_tuple(len, Wording::of(visitor, Kind::List))
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        self.0.deserialize_tuple_struct(name, len, Wording::of(visitor, Kind::List))
    }

    #[inline]
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        let kind = Kind::Object { name, fields };
        self.0.deserialize_struct(name, fields, Wording::of(visitor, kind))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, D::Error> {
        let kind = Kind::Word(variants);
        let read = self.0.deserialize_enum(name, variants, Wording::of(visitor, kind));
        read.map_err(|error| {
            // serde_json reports anything that is neither text nor object as a syntax error here.
            if error.to_string().starts_with("expected value") {
                D::Error::custom(format_args!("must be {kind}"))
            } else {
                error
            }
        })
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, D::Error> {
        self.0.deserialize_ignored_any(visitor)
    }

    fn is_human_readable(&self) -> bool {
        self.0.is_human_readable()
    }
}
