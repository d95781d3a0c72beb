//! The byte format of everything in the log and the state: bincode's legacy layout.
//!
//! Little-endian integers of fixed width, `u32` enum tags, `u64` lengths, and a version byte at the
//! start. Trailing bytes are refused, and lengths are bounded. Other modules use the library only
//! through this one, so that it can be replaced without changing a byte on disk.

mod per_night;
pub mod tagged;

use bincode::BorrowDecode;
use bincode::config::{Configuration, Fixint, Limit, LittleEndian};
use bincode::de::{BorrowDecoder, Decoder};
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};

pub use bincode::{Decode, Encode};

/// For types that implement their encoding by hand.
pub(crate) mod by_hand {
    pub(crate) use bincode::de::Decoder;
    pub(crate) use bincode::enc::Encoder;
    pub(crate) use bincode::error::{DecodeError, EncodeError};
    pub(crate) use bincode::impl_borrow_decode;
}

pub use self::per_night::PerNight;
use crate::few::{Few, Rare};
use crate::limits::BATCH_BYTES_MAX;

/// The version byte of a single record. Commands have their own versions: see `crate::encoding`.
pub const VERSION: u8 = 2;

/// Why bytes could not be read: damage, or a later version. Never the fault of a client.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("no bytes to decode")]
    Empty,
    #[error("format version {found} is not readable by this build, which reads {VERSION}")]
    Version { found: u8 },
    #[error(
        "commands in encoding {found} are not readable by this build, which reads up to {}: a later build \
         has written them",
        crate::encoding::Encoding::newest().version()
    )]
    Encoding { found: u8 },
    #[error(
        "archived bookings in version {found} are not readable by this build, which reads {} to {}",
        crate::archive::VERSION_BEFORE,
        crate::archive::VERSION
    )]
    Record { found: u8 },
    #[error("malformed bytes: {0}")]
    Malformed(String),
    #[error("{extra} bytes follow the value")]
    Trailing { extra: usize },
}

type Legacy = Configuration<LittleEndian, Fixint, Limit<BATCH_BYTES_MAX>>;

fn legacy() -> Legacy {
    bincode::config::legacy().with_limit::<BATCH_BYTES_MAX>()
}

/// A version byte, then the value. Encoding our own types into memory cannot fail.
pub fn encode<T: Encode>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(256);
    bytes.push(VERSION);
    encode_into(value, &mut bytes);
    bytes
}

/// Appends the value without a version byte, for digests and nested fields.
pub fn encode_into<T: Encode>(value: &T, bytes: &mut Vec<u8>) {
    let outcome = bincode::encode_into_std_write(value, bytes, bincode::config::legacy());
    debug_assert!(outcome.is_ok(), "encoding into memory failed: {outcome:?}");
}

/// Reads what [`encode`] wrote.
pub fn decode<T: Decode<()>>(bytes: &[u8]) -> Result<T, Error> {
    let (&version, body) = bytes.split_first().ok_or(Error::Empty)?;
    if version != VERSION {
        return Err(Error::Version { found: version });
    }
    decode_body(body)
}

/// Reads a value without a version byte. Refuses trailing bytes.
pub fn decode_body<T: Decode<()>>(body: &[u8]) -> Result<T, Error> {
    let (value, read) = decode_first(body)?;
    match body.len() - read {
        0 => Ok(value),
        extra => Err(Error::Trailing { extra }),
    }
}

// `Few` and `Rare` are encoded like any list.

impl<T: Encode + 'static, const N: usize> Encode for Few<T, N> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        self.as_slice().encode(encoder)
    }
}

impl<C, T: Decode<C> + 'static, const N: usize> Decode<C> for Few<T, N> {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        Vec::decode(decoder).map(Self::from)
    }
}

impl<'de, C, T: BorrowDecode<'de, C> + 'de, const N: usize> BorrowDecode<'de, C> for Few<T, N> {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(
        decoder: &mut D,
    ) -> Result<Self, DecodeError> {
        Vec::borrow_decode(decoder).map(Self::from)
    }
}

impl<T: Encode + 'static, const N: usize> Encode for Rare<T, N> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        (**self).encode(encoder)
    }
}

impl<C, T: Decode<C> + 'static, const N: usize> Decode<C> for Rare<T, N> {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        Vec::decode(decoder).map(Self::from)
    }
}

impl<'de, C, T: BorrowDecode<'de, C> + 'de, const N: usize> BorrowDecode<'de, C> for Rare<T, N> {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(
        decoder: &mut D,
    ) -> Result<Self, DecodeError> {
        Vec::borrow_decode(decoder).map(Self::from)
    }
}

/// Reads the first value of `bytes`, without a version byte, and returns its length, too. For
/// records that follow each other.
pub fn decode_first<T: Decode<()>>(bytes: &[u8]) -> Result<(T, usize), Error> {
    bincode::decode_from_slice::<T, _>(bytes, legacy())
        .map_err(|error| Error::Malformed(error.to_string()))
}

/// A value with variable-length integers, and without a version byte.
pub(crate) fn encode_compact<T: Encode>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(256);
    let outcome = bincode::encode_into_std_write(value, &mut bytes, bincode::config::standard());
    debug_assert!(outcome.is_ok(), "encoding into memory failed: {outcome:?}");
    bytes
}

/// Reads the first value that [`encode_compact`] wrote, and returns its length, too.
pub(crate) fn decode_compact<T: Decode<()>>(bytes: &[u8]) -> Result<(T, usize), Error> {
    bincode::decode_from_slice(bytes, bincode::config::standard().with_limit::<BATCH_BYTES_MAX>())
        .map_err(|error| Error::Malformed(error.to_string()))
}

/// The input ends within a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cut;

/// Reads consecutive fields of fixed width, for formats that are defined byte by byte.
#[derive(Debug, Clone, Copy)]
pub struct Fields<'a>(pub &'a [u8]);

impl<'a> Fields<'a> {
    #[inline]
    pub fn take(&mut self, length: usize) -> Result<&'a [u8], Cut> {
        let (taken, rest) = self.0.split_at_checked(length).ok_or(Cut)?;
        self.0 = rest;
        Ok(taken)
    }

    pub fn array<const N: usize>(&mut self) -> Result<[u8; N], Cut> {
        self.take(N)?.try_into().map_err(|_| Cut)
    }
}

/// An option, and one that was added later, behind one tag: bit 0 for the first and bit 1 for the
/// second. Without the second, the bytes are those of the first alone.
#[derive(Debug)]
pub struct Widened<A, B>(pub Option<A>, pub Option<B>);

impl<A: Encode, B: Encode> Encode for Widened<A, B> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        (u8::from(self.0.is_some()) | u8::from(self.1.is_some()) << 1).encode(encoder)?;
        self.0.iter().try_for_each(|first| first.encode(encoder))?;
        self.1.iter().try_for_each(|second| second.encode(encoder))
    }
}

impl<C, A: Decode<C>, B: Decode<C>> Decode<C> for Widened<A, B> {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let tag = u8::decode(decoder)?;
        if tag > 3 {
            return Err(DecodeError::Other("a field unknown to this build"));
        }
        let first = (tag & 1 != 0).then(|| A::decode(decoder)).transpose()?;
        Ok(Self(first, (tag & 2 != 0).then(|| B::decode(decoder)).transpose()?))
    }
}

/// A value, and one that was added behind it later. Without the second, the bytes are those of the
/// first alone, so they can be hashed but not decoded.
#[derive(Debug)]
pub struct Appended<A, B>(pub A, pub Option<B>);

impl<A: Encode, B: Encode> Encode for Appended<A, B> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        self.0.encode(encoder)?;
        self.1.iter().try_for_each(|second| second.encode(encoder))
    }
}

/// Encodes a type as another one. `$from` returns `None` for what this build does not know.
macro_rules! encoded_as {
    ($type:ty, $form:ty, $to:expr, $from:expr) => {
        impl bincode::Encode for $type {
            fn encode<E: bincode::enc::Encoder>(
                &self,
                encoder: &mut E,
            ) -> Result<(), bincode::error::EncodeError> {
                let to: fn(&Self) -> $form = $to;
                bincode::Encode::encode(&to(self), encoder)
            }
        }

        impl<C> bincode::Decode<C> for $type {
            fn decode<D: bincode::de::Decoder<Context = C>>(
                decoder: &mut D,
            ) -> Result<Self, bincode::error::DecodeError> {
                let from: fn($form) -> Option<Self> = $from;
                let form = bincode::Decode::decode(decoder)?;
                from(form).ok_or(bincode::error::DecodeError::Other("unknown to this build"))
            }
        }

        bincode::impl_borrow_decode!($type);
    };
}
pub(crate) use encoded_as;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_are_fixed_width_little_endian_behind_a_version() {
        let bytes = encode(&(7u32, vec![1u16, 2], Some(true)));
        assert_eq!(bytes, [2, 7, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1, 0, 2, 0, 1, 1]);
    }

    #[test]
    fn trailing_bytes_and_other_versions_are_refused() {
        let mut bytes = encode(&1u64);
        bytes.push(0);
        assert!(matches!(decode::<u64>(&bytes), Err(Error::Trailing { extra: 1 })));
        bytes[0] = 9;
        assert!(matches!(decode::<u64>(&bytes), Err(Error::Version { found: 9 })));
        assert!(matches!(decode::<u64>(&[]), Err(Error::Empty)));
    }

    #[test]
    fn a_hostile_length_is_refused_before_memory_is_taken() {
        let mut bytes = vec![VERSION];
        bytes.extend_from_slice(&u64::MAX.to_le_bytes());
        assert!(matches!(decode::<Vec<u64>>(&bytes), Err(Error::Malformed(_))));
    }
}
