//! Nested values: list items, fields of objects, contents of variants.

use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess, VariantAccess, Visitor,
};

use super::kind::Kind;
use super::reader::Shaped;
use super::visit::Wording;

pub struct Items<A>(pub A);
pub struct Entries<A>(pub A);
pub struct Variants<A> {
    pub inner: A,
    pub kind: Option<Kind>,
}

struct Seed<S>(S);

impl<'de, S: DeserializeSeed<'de>> DeserializeSeed<'de> for Seed<S> {
    type Value = S::Value;

    fn deserialize<D: Deserializer<'de>>(self, reader: D) -> Result<S::Value, D::Error> {
        self.0.deserialize(Shaped(reader))
    }
}

impl<'de, A: SeqAccess<'de>> SeqAccess<'de> for Items<A> {
    type Error = A::Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, A::Error> {
        self.0.next_element_seed(Seed(seed))
    }

    fn size_hint(&self) -> Option<usize> {
        self.0.size_hint()
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Entries<A> {
    type Error = A::Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, A::Error> {
        self.0.next_key_seed(seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, A::Error> {
        self.0.next_value_seed(Seed(seed))
    }

    fn size_hint(&self) -> Option<usize> {
        self.0.size_hint()
    }
}

impl<'de, A: EnumAccess<'de>> EnumAccess<'de> for Variants<A> {
    type Error = A::Error;
    type Variant = Variants<A::Variant>;

    fn variant_seed<S: DeserializeSeed<'de>>(
        self,
        seed: S,
    ) -> Result<(S::Value, Self::Variant), A::Error> {
        let (value, inner) = self.inner.variant_seed(seed)?;
        Ok((value, Variants { inner, kind: self.kind }))
    }
}

impl<A> Variants<A> {
    /// A word without its required value, or with a value it cannot have.
    fn misplaced<E: Error>(kind: Option<Kind>, alone: bool) -> E {
        let Some(kind) = kind else { return E::custom("must be another word") };
        if alone {
            E::custom(format_args!("must be an object with {kind} and its value"))
        } else {
            E::custom(format_args!("must be {kind}"))
        }
    }
}

/// serde_json's message for a variant with a value that should have none.
const NAME_ALONE: &str = "invalid type: unit variant";

impl<'de, A: VariantAccess<'de>> VariantAccess<'de> for Variants<A> {
    type Error = A::Error;

    fn unit_variant(self) -> Result<(), A::Error> {
        self.inner.unit_variant().map_err(|_| Self::misplaced(self.kind, false))
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, A::Error> {
        let kind = self.kind;
        self.inner.newtype_variant_seed(Seed(seed)).map_err(|error| {
            if error.to_string().starts_with(NAME_ALONE) {
                Self::misplaced(kind, true)
            } else {
                error
            }
        })
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value, A::Error> {
        self.inner.tuple_variant(len, Wording::of(visitor, Kind::List))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, A::Error> {
        let kind = Kind::Object { name: "", fields };
        self.inner.struct_variant(fields, Wording::of(visitor, kind))
    }
}
