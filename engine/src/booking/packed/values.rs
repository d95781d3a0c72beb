//! Takes the values of a packed booking out of its fields, and puts them back.
//!
//! A number is its difference from a guess, in zigzag LEB128, and an id its exclusive or with a guess.
//! **Invariant**: zeros at the end are left out, so any bytes can be read.

use crate::civil::{LogTimeMs, Night};
use crate::limits::SEALED_BYTES_MAX;
use crate::money::Amount;

/// Each method returns the value that the booking has.
pub(super) trait Visitor {
    fn number<T: Number>(&mut self, field: &mut T, guess: T) -> T;

    fn wide(&mut self, field: &mut u128, guess: u128) -> u128;

    /// The first `shared` bytes stay in the shape. Returns the id of the key, if they are sealed data.
    fn bytes(&mut self, field: &mut Vec<u8>, shared: usize) -> u128;

    fn text(&mut self, field: &mut String, shared: usize) {
        let mut bytes = std::mem::take(field).into_bytes();
        self.bytes(&mut bytes, shared);
        *field = String::from_utf8(bytes).unwrap_or_default();
    }

    /// A provider's references share a prefix, such as `pi_`.
    fn reference(&mut self, field: &mut String) {
        let words = field.split(|it: char| !it.is_ascii_lowercase() && it != '_').next();
        let prefix = words.and_then(|words| words.rfind('_')).map_or(0, |last| last + 1);
        self.text(field, prefix);
    }
}

fn key_in(sealed: &[u8]) -> u128 {
    sealed.get(1..).and_then(<[u8]>::first_chunk).copied().map_or(0, u128::from_be_bytes)
}

pub(super) trait Number: Copy {
    fn to_bits(self) -> i64;

    fn from_bits(bits: i64) -> Self;
}

macro_rules! numbers {
    ($($type:ty: $to:expr, $from:expr;)*) => {$(
        impl Number for $type {
            fn to_bits(self) -> i64 {
                $to(self)
            }

            fn from_bits(bits: i64) -> Self {
                $from(bits)
            }
        }
    )*};
}

numbers! {
    Amount: |amount: Self| amount.0, Self;
    LogTimeMs: |time: Self| time.0.cast_signed(), |bits: i64| Self(bits.cast_unsigned());
    Night: |night: Self| i64::from(night.0), |bits: i64| Self(bits.try_into().unwrap_or_default());
    u64: Self::cast_signed, i64::cast_unsigned;
    u32: i64::from, |bits: i64| bits.try_into().unwrap_or_default();
}

/// Writes the values, and leaves zero in their fields.
pub(super) struct Taking(Vec<u8>);

impl Default for Taking {
    fn default() -> Self {
        Self(Vec::with_capacity(384))
    }
}

impl Taking {
    pub fn finish(mut self) -> Box<[u8]> {
        while self.0.pop_if(|byte| *byte == 0).is_some() {}
        self.0.as_slice().into()
    }

    fn put(&mut self, mut number: u64) {
        loop {
            let [low, ..] = number.to_le_bytes();
            number >>= 7;
            self.0.push(low | u8::from(number != 0) << 7);
            if number == 0 {
                return;
            }
        }
    }
}

impl Visitor for Taking {
    fn number<T: Number>(&mut self, field: &mut T, guess: T) -> T {
        let difference = field.to_bits().wrapping_sub(guess.to_bits());
        self.put(((difference << 1) ^ (difference >> 63)).cast_unsigned());
        std::mem::replace(field, T::from_bits(0))
    }

    fn wide(&mut self, field: &mut u128, guess: u128) -> u128 {
        self.0.extend((*field ^ guess).to_le_bytes());
        std::mem::take(field)
    }

    fn bytes(&mut self, field: &mut Vec<u8>, shared: usize) -> u128 {
        let key = key_in(field);
        let own = field.get(shared..).unwrap_or_default();
        self.put(own.len() as u64);
        self.0.extend_from_slice(own);
        field.truncate(shared);
        key
    }
}

/// Reads the values into their fields.
pub(super) struct Filling<'a>(pub &'a [u8]);

impl Filling<'_> {
    fn take(&mut self) -> u64 {
        let mut number = 0;
        for shift in (0..u64::BITS).step_by(7) {
            let byte = self.0.split_off_first().copied().unwrap_or_default();
            number |= u64::from(byte & 0x7F) << shift;
            if byte < 0x80 {
                break;
            }
        }
        number
    }

    /// Overwrites as many of these zeros as there are bytes left.
    fn copy_to(&mut self, zeros: &mut [u8]) {
        let (bytes, rest) = self.0.split_at(zeros.len().min(self.0.len()));
        zeros.split_at_mut(bytes.len()).0.copy_from_slice(bytes);
        self.0 = rest;
    }
}

impl Visitor for Filling<'_> {
    fn number<T: Number>(&mut self, field: &mut T, guess: T) -> T {
        let zigzag = self.take();
        let difference = (zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed();
        *field = T::from_bits(guess.to_bits().wrapping_add(difference));
        *field
    }

    fn wide(&mut self, field: &mut u128, guess: u128) -> u128 {
        let mut bytes = [0; size_of::<u128>()];
        self.copy_to(&mut bytes);
        *field = u128::from_le_bytes(bytes) ^ guess;
        *field
    }

    fn bytes(&mut self, field: &mut Vec<u8>, shared: usize) -> u128 {
        // No field is longer, so a damaged length costs little.
        let length = usize::try_from(self.take()).unwrap_or_default().min(SEALED_BYTES_MAX);
        field.truncate(shared);
        field.resize(shared + length, 0);
        self.copy_to(field.get_mut(shared..).unwrap_or_default());
        key_in(field)
    }
}
