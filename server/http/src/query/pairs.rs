//! A serde deserializer for query strings: numbers, words and booleans are parsed from text, and a
//! repeated name makes a list.

use std::borrow::Cow;
use std::fmt::{self, Display, Formatter};

use holdfast_api_types::language::{Language, Message};
use holdfast_api_types::message;
use holdfast_api_types::shape::{Kind, worded};
use serde::de::value::{CowStrDeserializer, SeqDeserializer};
use serde::de::{DeserializeSeed, Deserializer, Error, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, forward_to_deserialize_any};

use crate::language;

/// An error in a query string.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// The parameter concerned, if any.
    pub name: Option<String>,
    pub code: &'static str,
    pub detail: Message,
}

impl Fault {
    fn of(name: &str, code: &'static str, detail: Message) -> Self {
        Self { name: Some(name.to_owned()), code, detail }
    }

    fn must_be(kind: Kind) -> Self {
        Self::custom(format_args!("must be {kind}"))
    }

    fn at(mut self, name: &str) -> Self {
        self.name.get_or_insert_with(|| name.to_owned());
        self
    }
}

impl std::error::Error for Fault {}

impl Display for Fault {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Display::fmt(&self.detail, f)
    }
}

impl Error for Fault {
    fn custom<T: Display>(said: T) -> Self {
        let said = said.to_string();
        let detail = Message::rendered(worded(&said).unwrap_or(said));
        Self { name: None, code: "field.invalid", detail }
    }

    fn unknown_field(name: &str, known: &'static [&'static str]) -> Self {
        let known = known.join("`, `");
        let detail = if known.is_empty() {
            message!("is unknown")
        } else {
            message!("is unknown; the known ones are `{names}`", names = known)
        };
        Self::of(name, "field.unknown", detail)
    }

    fn missing_field(name: &'static str) -> Self {
        Self::of(name, "field.missing", message!("is missing"))
    }

    fn duplicate_field(name: &'static str) -> Self {
        Self::of(name, "field.duplicate", message!("is given twice"))
    }
}

/// A parsed query string.
pub struct Pairs<'q> {
    /// By name, in the order of first appearance.
    pairs: Vec<(Cow<'q, str>, Vec<Cow<'q, str>>)>,
}

impl<'q> Pairs<'q> {
    pub fn of(query: &'q str) -> Self {
        let mut pairs: Vec<(Cow<'q, str>, Vec<Cow<'q, str>>)> = Vec::new();
        for (name, value) in form_urlencoded::parse(query.as_bytes()) {
            match pairs.iter_mut().find(|(known, _)| *known == name) {
                Some((_, values)) => values.push(value),
                None => pairs.push((name, vec![value])),
            }
        }
        Self { pairs }
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.pairs.iter().map(|(name, _)| name.as_ref())
    }

    /// Refuses a `lang` that is unknown or repeated.
    pub fn check_language(self) -> Result<(), Fault> {
        let given = self.pairs.into_iter().find(|(name, _)| name == language::PARAMETER);
        let Some((name, values)) = given else { return Ok(()) };
        Language::deserialize(Values(values)).map(drop).map_err(|fault| fault.at(&name))
    }

    fn read<'de, V: Visitor<'de>>(
        mut self,
        fields: &[&str],
        visitor: V,
    ) -> Result<V::Value, Fault> {
        if !fields.contains(&language::PARAMETER) {
            self.pairs.retain(|(name, _)| name != language::PARAMETER);
        }
        visitor.visit_map(Entries { pairs: self.pairs.into_iter(), value: None })
    }
}

/// Whether an operation with the parameters `known` accepts this one.
pub fn is_known(name: &str, known: &[String]) -> bool {
    name == language::PARAMETER || known.iter().any(|one| one == name)
}

impl<'de> Deserializer<'de> for Pairs<'_> {
    type Error = Fault;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        self.read(&[language::PARAMETER], visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Fault> {
        self.read(fields, visitor)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

struct Entries<'q> {
    pairs: std::vec::IntoIter<(Cow<'q, str>, Vec<Cow<'q, str>>)>,
    value: Option<(Cow<'q, str>, Vec<Cow<'q, str>>)>,
}

impl<'de> MapAccess<'de> for Entries<'_> {
    type Error = Fault;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Fault> {
        let Some((name, values)) = self.pairs.next() else { return Ok(None) };
        let key: CowStrDeserializer<'_, Fault> = name.clone().into_deserializer();
        let key = seed.deserialize(key)?;
        self.value = Some((name, values));
        Ok(Some(key))
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Fault> {
        let Some((name, values)) = self.value.take() else {
            return Err(Fault::custom("cannot be read"));
        };
        seed.deserialize(Values(values)).map_err(|fault| fault.at(&name))
    }
}

/// All values of one name.
struct Values<'q>(Vec<Cow<'q, str>>);

impl<'q> Values<'q> {
    /// The single value of a name that is not a list.
    fn one(self) -> Result<Value<'q>, Fault> {
        let mut values = self.0.into_iter();
        match (values.next(), values.next()) {
            (Some(value), None) => Ok(Value(value)),
            _ => Err(Fault {
                name: None,
                code: "field.duplicate",
                detail: message!("is given twice"),
            }),
        }
    }
}

macro_rules! of_one {
    ($($method:ident),* $(,)?) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
            self.one()?.$method(visitor)
        }
    )*};
}

impl<'de> Deserializer<'de> for Values<'_> {
    type Error = Fault;

    of_one! {
        deserialize_any, deserialize_bool, deserialize_i8, deserialize_i16, deserialize_i32,
        deserialize_i64, deserialize_u8, deserialize_u16, deserialize_u32, deserialize_u64,
        deserialize_f64,
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        visitor.visit_some(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        visitor.visit_seq(SeqDeserializer::new(self.0.into_iter().map(Value)))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Fault> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Fault> {
        self.one()?.deserialize_enum(name, variants, visitor)
    }

    forward_to_deserialize_any! {
        i128 u128 f32 char str string bytes byte_buf unit unit_struct tuple tuple_struct map struct
        identifier ignored_any
    }
}

/// One value.
struct Value<'q>(Cow<'q, str>);

impl<'q> IntoDeserializer<'_, Fault> for Value<'q> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

macro_rules! parsed {
    ($($method:ident => $visit:ident, $kind:expr);* $(;)?) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
            visitor.$visit(self.0.parse().map_err(|_| Fault::must_be($kind))?)
        }
    )*};
}

impl<'de> Deserializer<'de> for Value<'_> {
    type Error = Fault;

    parsed! {
        deserialize_bool => visit_bool, Kind::Flag;
        deserialize_i8 => visit_i8, Kind::I8;
        deserialize_i16 => visit_i16, Kind::I16;
        deserialize_i32 => visit_i32, Kind::I32;
        deserialize_i64 => visit_i64, Kind::I64;
        deserialize_u8 => visit_u8, Kind::U8;
        deserialize_u16 => visit_u16, Kind::U16;
        deserialize_u32 => visit_u32, Kind::U32;
        deserialize_u64 => visit_u64, Kind::U64;
    }

    fn deserialize_f64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        // Rust also parses `inf` and `nan`.
        let number = self.0.parse::<f64>().ok().filter(|number| number.is_finite());
        visitor.visit_f64(number.ok_or_else(|| Fault::must_be(Kind::Number))?)
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        visitor.visit_string(self.0.into_owned())
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Fault> {
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Fault> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Fault> {
        if !variants.contains(&self.0.as_ref()) {
            return Err(Fault::must_be(Kind::Word(variants)));
        }
        let word: CowStrDeserializer<'_, Fault> = self.0.into_deserializer();
        visitor.visit_enum(word)
    }

    forward_to_deserialize_any! {
        i128 u128 f32 char str string bytes byte_buf unit unit_struct seq tuple tuple_struct map
        struct identifier ignored_any
    }
}
