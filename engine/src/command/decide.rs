//! Decide: a cancellation, a change or a no-show that says who asked for it, and so who pays.

use std::sync::Arc;

use super::modify::Modification;
use super::{Cancel, Modify, NoShow, Principal, Steps, Stop};
use crate::booking::Booking;
use crate::booking::cause::{Cause, Fee, Initiator};
use crate::codec::{Decode, Encode};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;

/// Needs [`Feature::WhoPays`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Decide {
    pub act: Act,
    pub cause: Cause,
}

/// The tags are part of the log's format: append only.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Act {
    Cancel(Cancel),
    Modify(Box<Modify>),
    NoShow(NoShow),
}

impl Act {
    #[must_use]
    pub const fn principal(&self) -> Principal {
        match self {
            Self::Cancel(verb) => verb.principal,
            Self::Modify(verb) => verb.principal,
            Self::NoShow(verb) => verb.principal,
        }
    }
}

impl Decide {
    /// Refusals in order: malformed, those of the act, not found (only whoever acts for the hotel
    /// may name a fee or another initiator), and price changed without a total: it is not the
    /// expected fee.
    pub(crate) fn run(&self, writer: &mut Writer) -> Outcome {
        let needed = if self.cause.is_for_last_room { Feature::Rooms } else { Feature::WhoPays };
        if !writer.shared.has(needed) || !self.cause.is_valid() {
            return Code::Malformed.into();
        }
        let ending = |writer: &Writer, (booking, of_policy): (Arc<Booking>, _)| {
            let fee = self.cause.ending(&booking, of_policy);
            self.check_cause(writer, &booking, fee)?;
            Ok((Arc::new(self.cause.noted(&booking, fee)), fee.shown()))
        };
        let outcome = match &self.act {
            Act::Cancel(verb) => writer
                .validate(|writer| ending(writer, verb.validate(writer)?))
                .map(|valid| verb.apply(valid, writer)),
            Act::NoShow(verb) => writer
                .validate(|writer| ending(writer, verb.validate(writer)?))
                .map(|valid| verb.apply(valid, writer)),
            Act::Modify(verb) => writer
                .validate(|writer| self.changing(writer, verb))
                .map(|valid| verb.apply(valid, writer)),
        };
        outcome.unwrap_or_else(|refusal| refusal)
    }

    fn changing(&self, writer: &Writer, verb: &Modify) -> Result<Modification, Stop> {
        let Modification { booking, changed } = verb.check(writer, &self.cause)?;
        self.check_cause(writer, &booking, changed.fee)?;
        Ok(Modification {
            booking: self.cause.noted_change(&booking, &verb.wanted, &changed).into(),
            changed,
        })
    }

    fn check_cause(&self, writer: &Writer, booking: &Booking, fee: Fee) -> Result<(), Stop> {
        let hotel = writer.shared.hotels.get_full(booking.terms.hotel.0).ok_or(Code::NotFound)?;
        let is_own_wish = self.cause.initiator == Initiator::Guest && self.cause.fee.is_none();
        if !is_own_wish && !self.act.principal().acts_for(hotel.partner) {
            return Err(Code::NotFound.into());
        }
        if !self.cause.expects(fee) {
            return Err(Code::PriceChanged.into());
        }
        Ok(())
    }
}
