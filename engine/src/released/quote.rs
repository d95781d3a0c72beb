//! The encoding of a quote. It leaves out `runs`: only the terms of a changed booking have them,
//! and encode them separately.

use crate::codec::by_hand::{DecodeError, Decoder, EncodeError, Encoder, impl_borrow_decode};
use crate::codec::{Decode, Encode};
use crate::quote::{Breakdown, RoomQuote};

impl Encode for RoomQuote {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let Self { nightly, discount, room, service, vat, fee, total } = self;
        // The prices, like any list.
        nightly.nights().encode(encoder)?;
        nightly.prices().try_for_each(|price| price.encode(encoder))?;
        (nightly.extras(), nightly.inclusive(), discount, nightly.discounts()).encode(encoder)?;
        (room, service, vat, fee, total).encode(encoder)
    }
}

impl<C> Decode<C> for RoomQuote {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (prices, extras, inclusive, discount, discounts) = Decode::decode(decoder)?;
        let (room, service, vat, fee, total) = Decode::decode(decoder)?;
        let runs = Box::default();
        let nightly = Breakdown { prices, extras, inclusive, discounts, runs }.into();
        Ok(Self { nightly, discount, room, service, vat, fee, total })
    }
}

impl_borrow_decode!(RoomQuote);
