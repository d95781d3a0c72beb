//! Tagged fields: the one way in which a command or record gains a field.
//!
//! ```text
//! | released fields … | 128 + tag | value | 128 + tag | value | … | released fields … |
//! ```
//!
//! They stand before a field whose first byte is below 128, such as an option, a flag or an enum, or
//! else before a zero. So a value without them has the bytes that it was released with, and a build
//! that meets an unknown tag fails to read the next field. docs/internals/add-a-field.md is the guide.
//!
//! **Invariant**: tags rise, and a field with its default is left out, so equal values have equal bytes.

pub use bincode::de::Decoder;
use bincode::de::read::Reader;
pub use bincode::enc::Encoder;
pub use bincode::error::{DecodeError, EncodeError};
pub use bincode::impl_borrow_decode;

use super::{Decode, Encode};

/// The byte of tag 0.
const FIRST: u8 = 128;

/// The tagged fields of a type. [`tagged!`](crate::tagged) implements it.
pub trait Tagged {
    fn encode_tagged<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError>;

    /// Sets the fields that are there.
    fn decode_tagged<D: Decoder>(&mut self, decoder: &mut D) -> Result<(), DecodeError>;
}

#[inline]
pub fn encode_field<T: Encode + Default + PartialEq, E: Encoder>(
    tag: u8,
    value: &T,
    encoder: &mut E,
) -> Result<(), EncodeError> {
    if *value == T::default() { Ok(()) } else { (FIRST + tag, value).encode(encoder) }
}

/// Needs a decoder that reads from a slice, as all of [`super`] do.
#[inline]
pub fn decode_field<T: Decode<D::Context> + Default + PartialEq, D: Decoder>(
    tag: u8,
    decoder: &mut D,
) -> Result<T, DecodeError> {
    if decoder.reader().peek_read(1) != Some(&[FIRST + tag]) {
        return Ok(T::default());
    }
    let (_, value) = <(u8, T)>::decode(decoder)?;
    if value == T::default() {
        return Err(DecodeError::Other("a tagged field with its default"));
    }
    Ok(value)
}

/// Whether each tag is greater than the one before, and fits its byte.
#[must_use]
pub const fn are_in_order(tags: &[u8]) -> bool {
    let mut rest = tags;
    while let [tag, later @ ..] = rest {
        if *tag >= FIRST || matches!(later, [next, ..] if *next <= *tag) {
            return false;
        }
        rest = later;
    }
    true
}

/// Implements `Encode` and `Decode` for a struct with [tagged fields](crate::codec::tagged):
/// `stored!(Sale { channel } tagged { 1 => overrides } { complimentary })`. If no field can follow
/// them, `zero u8,` stands before the last list.
#[macro_export]
macro_rules! stored {
    (
        $type:ty { $($before:ident),* $(,)? }
        tagged { $($tag:literal => $tagged:ident),* $(,)? }
        $(zero $zero:ty,)?
        { $($after:ident),* $(,)? }
    ) => {
        const _: () = {
            use $crate::codec::tagged::{self, DecodeError, Decoder, EncodeError, Encoder};
            use $crate::codec::{Decode, Encode};

            assert!(tagged::are_in_order(&[$($tag),*]), "tags must rise, and stay below 128");

            impl Encode for $type {
                fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                    $(Encode::encode(&self.$before, encoder)?;)*
                    $(tagged::encode_field($tag, &self.$tagged, encoder)?;)*
                    $(<$zero>::encode(&0, encoder)?;)?
                    $(Encode::encode(&self.$after, encoder)?;)*
                    Ok(())
                }
            }

            impl<C> Decode<C> for $type {
                fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
                    $(let $before = Decode::decode(decoder)?;)*
                    $(let $tagged = tagged::decode_field($tag, decoder)?;)*
                    $(if <$zero>::decode(decoder)? != 0 {
                        return Err(DecodeError::Other("a field unknown to this build"));
                    })?
                    $(let $after = Decode::decode(decoder)?;)*
                    Ok(Self { $($before,)* $($tagged,)* $($after,)* })
                }
            }

            tagged::impl_borrow_decode!($type);
        };
    };
}

/// Lists the tagged fields of a type whose released layout is written by hand.
#[macro_export]
macro_rules! tagged {
    ($type:ty { $($tag:literal => $field:ident),+ $(,)? }) => {
        const _: () = {
            use $crate::codec::tagged::{self, DecodeError, Decoder, EncodeError, Encoder};

            assert!(tagged::are_in_order(&[$($tag),+]), "tags must rise, and stay below 128");

            impl tagged::Tagged for $type {
                fn encode_tagged<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                    $(tagged::encode_field($tag, &self.$field, encoder)?;)+
                    Ok(())
                }

                fn decode_tagged<D: Decoder>(&mut self, decoder: &mut D) -> Result<(), DecodeError> {
                    $(self.$field = tagged::decode_field($tag, decoder)?;)+
                    Ok(())
                }
            }
        };
    };
}

#[cfg(test)]
mod tests {
    use crate::codec::{decode_body, encode};

    #[derive(Debug, Default, PartialEq)]
    struct Record {
        id: u8,
        floor: u8,
        is_quiet: bool,
        note: Option<u8>,
    }

    stored!(Record { id } tagged { 1 => floor, 2 => is_quiet } { note });

    #[test]
    fn a_record_without_tagged_fields_has_its_released_bytes() {
        let record = Record { id: 200, note: Some(129), ..Record::default() };
        assert_eq!(encode(&record), encode(&(200u8, Some(129u8))));
        assert_eq!(decode_body::<Record>(&[200, 1, 129]).unwrap(), record);
    }

    #[test]
    fn a_value_has_only_one_encoding() {
        let record = Record { id: 7, floor: 3, is_quiet: true, note: None };
        let bytes = [7, 129, 3, 130, 1, 0];
        assert_eq!(encode(&record)[1..], bytes);
        assert_eq!(decode_body::<Record>(&bytes).unwrap(), record);
        for (fault, bytes) in [
            ("unsorted", &[7, 130, 1, 129, 3, 0][..]),
            ("twice", &[7, 129, 3, 129, 3, 0]),
            ("a default", &[7, 129, 0, 0]),
            ("an unknown tag", &[7, 131, 0]),
        ] {
            assert!(decode_body::<Record>(bytes).is_err(), "{fault}");
        }
    }
}
