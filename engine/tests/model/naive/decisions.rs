//! Who pays, in the model: the policy's fee applies only to the guest's own wish, and staff may
//! lower it.

use holdfast_engine::booking::cause::{Cause, Decision, Initiator, Reason};
use holdfast_engine::command::{Act, Decide, Modify};
use holdfast_engine::money::Amount;
use holdfast_engine::{Code, Principal};

use super::catalogue::acts;
use super::changes::agrees_price;
use super::rooms::ChangeFee;
use super::{Booking, Model};
use crate::world::answer::Answer;

impl Model {
    pub(super) fn decide(&mut self, verb: &Decide) -> Answer {
        let cause = &verb.cause;
        let reason_bytes = match &cause.reason {
            Reason::None => 0,
            Reason::Staff(text) => text.len(),
            Reason::Guest(sealed) => sealed.bytes.len(),
        };
        let rules = if cause.is_for_last_room { 3 } else { 2 };
        if !self.has_rules(rules) || reason_bytes > 2_048 || cause.fee.is_some_and(|fee| fee.0 < 0)
        {
            return Code::Malformed.into();
        }
        match &verb.act {
            Act::Cancel(cancel) => self.cancel(cancel, Some(cause)),
            Act::Modify(modify) => self.modify(modify, Some(cause)),
            Act::NoShow(no_show) => self.no_show(no_show, Some(cause)),
        }
    }

    /// The fee that is charged, which is at most `of_policy` if the guest asks, and `of_others` if
    /// anybody else does. A cause for the last room leaves the fees of the other rooms as they are.
    /// Notes the decision in the booking.
    pub(super) fn decide_fee(
        &self,
        booking: &mut Booking,
        principal: Principal,
        cause: Option<&Cause>,
        of_policy: i64,
        of_others: i64,
    ) -> Result<i64, Code> {
        let Some(cause) = cause else { return Ok(of_policy) };
        let settled =
            if cause.is_for_last_room { booking.hold.fees_of_given_up_rooms() } else { 0 };
        let most =
            if cause.initiator == Initiator::Guest { of_policy - settled } else { of_others };
        let fee = settled + most.min(cause.fee.map_or(i64::MAX, |fee| fee.0));
        booking.decision =
            Some(self.decision_of(booking, principal, cause, fee, of_policy - fee)?);
        Ok(fee)
    }

    /// Notes the decision about a change under rules 3 in the booking.
    pub(super) fn note_change(
        &self,
        booking: &mut Booking,
        verb: &Modify,
        cause: Option<&Cause>,
        fee: ChangeFee,
    ) -> Result<(), Code> {
        let Some(cause) = cause else { return Ok(()) };
        let waived = fee.of_policy - fee.charged;
        booking.decision = Some(Decision {
            overrides: verb.wanted.overrides,
            agrees_price: agrees_price(&verb.wanted),
            is_free_upgrade: fee.is_free_upgrade,
            ..self.decision_of(booking, verb.principal, cause, fee.shown, waived)?
        });
        Ok(())
    }

    /// Refused unless the principal may name this cause, and expects the fee that is shown.
    fn decision_of(
        &self,
        booking: &Booking,
        principal: Principal,
        cause: &Cause,
        shown: i64,
        waived: i64,
    ) -> Result<Decision, Code> {
        let needs_staff = cause.initiator != Initiator::Guest || cause.fee.is_some();
        if needs_staff && !acts(principal, self.hotels[booking.hold.hotel as usize].partner) {
            return Err(Code::NotFound);
        }
        if cause.expected_fee.is_some_and(|expected| expected.0 != shown) {
            return Err(Code::PriceChanged);
        }
        Ok(Decision {
            version: booking.version + 1,
            initiator: cause.initiator,
            waived: Amount(waived),
            reason: cause.reason.clone(),
            ..Decision::default()
        })
    }

    /// The least that cancelling costs after a change to a new total. The fee of a change is what is
    /// retained beyond that total. The hotel's change retains no more than was retained before.
    pub(super) fn decide_fee_floor(
        &self,
        booking: &mut Booking,
        principal: Principal,
        cause: Option<&Cause>,
        total: i64,
    ) -> Result<i64, Code> {
        let cancelling = self.cancellation_fee(booking);
        let of_policy = (cancelling - total).max(0);
        let of_others = (booking.fee_floor - total.max(booking.hold.total)).max(0);
        let retained = self.decide_fee(booking, principal, cause, of_policy, of_others)?;
        let is_guests_wish = cause.is_none_or(|cause| cause.initiator == Initiator::Guest);
        let floor = if is_guests_wish { cancelling } else { booking.fee_floor };
        Ok(floor.min(total + retained))
    }
}
