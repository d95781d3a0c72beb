//! A value for each night of a stay. Equal neighbours are stored once, with their count.

use std::ops::{Deref, DerefMut};

use super::by_hand::{DecodeError, Decoder, EncodeError, Encoder};
use super::{Decode, Encode};
use crate::limits::MAX_STAY_MAX;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PerNight<T>(pub Vec<T>);

impl<T> Deref for PerNight<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<T> DerefMut for PerNight<T> {
    fn deref_mut(&mut self) -> &mut [T] {
        &mut self.0
    }
}

/// Each run is its count and its value, and a count of 0 ends them.
impl<T: Encode + PartialEq> Encode for PerNight<T> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        for run in self.chunk_by(PartialEq::eq) {
            u16::try_from(run.len()).unwrap_or(u16::MAX).encode(encoder)?;
            run.iter().take(1).try_for_each(|value| value.encode(encoder))?;
        }
        0u16.encode(encoder)
    }
}

impl<C, T: Decode<C> + Clone + PartialEq> Decode<C> for PerNight<T> {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let mut values = Vec::new();
        while let count @ 1.. = usize::from(u16::decode(decoder)?) {
            let value = T::decode(decoder)?;
            if values.len() + count > MAX_STAY_MAX.into() || values.last() == Some(&value) {
                return Err(DecodeError::Other("too many nights, or a run in two parts"));
            }
            decoder.claim_container_read::<T>(count)?;
            values.extend(std::iter::repeat_n(value, count));
        }
        Ok(Self(values))
    }
}
