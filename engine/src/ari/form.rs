//! The byte format of what a line writes.
//!
//! **Invariant**: a line without `out_of_order` has the bytes that it had before that field existed.

use super::Change;
use crate::codec::by_hand::{DecodeError, Decoder, EncodeError, Encoder, impl_borrow_decode};
use crate::codec::{Decode, Encode, Widened};

/// Encodes the fields in this order.
macro_rules! form {
    ([$($before:ident),*], ($old:ident, $new:ident), [$($after:ident),*]) => {
        impl Encode for Change {
            fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                $(self.$before.encode(encoder)?;)*
                Widened(self.$old, self.$new).encode(encoder)?;
                $(self.$after.encode(encoder)?;)*
                Ok(())
            }
        }

        impl<C> Decode<C> for Change {
            fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
                $(let $before = Decode::decode(decoder)?;)*
                let Widened($old, $new) = Decode::decode(decoder)?;
                Ok(Self { $($before,)* $old, $new, $($after: Decode::decode(decoder)?,)* })
            }
        }
    };
}

form!(
    [allotment, allotment_delta, available],
    (overbook, out_of_order),
    [
        price,
        min_stay_arrival,
        max_stay_arrival,
        min_stay_through,
        max_stay_through,
        closed_to_arrival,
        closed_to_departure,
        min_advance,
        max_advance,
        cut_off,
        occupancy,
        clear,
        closed
    ]
);

impl_borrow_decode!(Change);
