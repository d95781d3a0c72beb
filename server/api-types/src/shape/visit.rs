//! Wraps a visitor, so that it describes what it expects for people, and refuses a list for an
//! object.

use std::fmt::{self, Display, Formatter};

use serde::de::{Deserializer, EnumAccess, Error, MapAccess, SeqAccess, Unexpected, Visitor};

use super::access::{Entries, Items, Variants};
use super::kind::Kind;
use super::reader::Shaped;

/// Wraps `inner`, which expects `kind`; with `None`, it uses its own texts.
pub struct Wording<V> {
    pub inner: V,
    pub kind: Option<Kind>,
}

/// How to report an invalid value: with the text of `inner`, or only with the expected kind.
#[derive(Debug)]
enum Against {
    Kind,
    Said(String),
}

impl std::error::Error for Against {}

impl Against {
    fn worded<E: Error>(self, kind: Kind) -> E {
        match self {
            Self::Kind => E::custom(format_args!("must be {kind}")),
            Self::Said(said) => E::custom(said),
        }
    }
}

impl Display for Against {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kind => f.write_str("invalid"),
            Self::Said(said) => f.write_str(said),
        }
    }
}

impl Error for Against {
    fn custom<T: Display>(said: T) -> Self {
        Self::Said(said.to_string())
    }

    fn invalid_type(_: Unexpected<'_>, _: &dyn serde::de::Expected) -> Self {
        Self::Kind
    }

    fn invalid_value(_: Unexpected<'_>, _: &dyn serde::de::Expected) -> Self {
        Self::Kind
    }

    fn invalid_length(_: usize, _: &dyn serde::de::Expected) -> Self {
        Self::Kind
    }
}

impl<V> Wording<V> {
    pub fn of(inner: V, kind: Kind) -> Self {
        Self { inner, kind: Some(kind) }
    }

    pub fn none(inner: V) -> Self {
        Self { inner, kind: None }
    }
}

/// The integer equal to `value`, if there is one and a double can represent it exactly.
fn whole(value: f64) -> Option<i64> {
    const EXACT_MAX: f64 = 9_007_199_254_740_991.0;
    #[expect(clippy::cast_possible_truncation, reason = "no fraction, and below 2^53")]
    let whole = (value.fract() == 0.0 && value.abs() <= EXACT_MAX).then_some(value as i64);
    whole
}

macro_rules! scalars {
    ($($visit:ident($value:ty)),* $(,)?) => {$(
        #[inline]
        fn $visit<E: Error>(self, value: $value) -> Result<V::Value, E> {
            let Some(kind) = self.kind else { return self.inner.$visit(value) };
            self.inner.$visit::<Against>(value).map_err(|against| against.worded(kind))
        }
    )*};
}

impl<'de, V: Visitor<'de>> Visitor<'de> for Wording<V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self.kind {
            Some(kind) => write!(f, "{kind}"),
            None => self.inner.expecting(f),
        }
    }

    scalars! {
        visit_bool(bool), visit_i64(i64), visit_i128(i128), visit_u64(u64), visit_u128(u128),
        visit_str(&str), visit_borrowed_str(&'de str), visit_string(String),
        visit_bytes(&[u8]), visit_borrowed_bytes(&'de [u8]), visit_byte_buf(Vec<u8>),
    }

    /// `2.0` is a whole number, as in JSON Schema (2020-12, validation, 6.1.1).
    #[inline]
    fn visit_f64<E: Error>(self, value: f64) -> Result<V::Value, E> {
        let Some(kind) = self.kind else { return self.inner.visit_f64(value) };
        if let (Kind::Whole { .. }, Some(whole)) = (kind, whole(value)) {
            return self.visit_i64(whole);
        }
        self.inner.visit_f64::<Against>(value).map_err(|against| against.worded(kind))
    }

    fn visit_none<E: Error>(self) -> Result<V::Value, E> {
        self.inner.visit_none()
    }

    fn visit_unit<E: Error>(self) -> Result<V::Value, E> {
        self.inner.visit_unit()
    }

    fn visit_some<D: Deserializer<'de>>(self, reader: D) -> Result<V::Value, D::Error> {
        self.inner.visit_some(Shaped(reader))
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, reader: D) -> Result<V::Value, D::Error> {
        self.inner.visit_newtype_struct(Shaped(reader))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<V::Value, A::Error> {
        if let Some(kind @ Kind::Object { .. }) = self.kind {
            return Err(A::Error::invalid_type(Unexpected::Seq, &kind));
        }
        self.inner.visit_seq(Items(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, entries: A) -> Result<V::Value, A::Error> {
        self.inner.visit_map(Entries(entries))
    }

    fn visit_enum<A: EnumAccess<'de>>(self, variants: A) -> Result<V::Value, A::Error> {
        self.inner.visit_enum(Variants { inner: variants, kind: self.kind })
    }
}
