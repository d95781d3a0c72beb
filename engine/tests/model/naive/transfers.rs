//! Bank transfers in the model: the hold waits for the money, and late money books at the frozen
//! price if the stay could still be held.

use holdfast_engine::Code;
use holdfast_engine::command::{AwaitTransfer, Confirm, Hold as HoldRequest};
use holdfast_engine::hold::Status;
use holdfast_engine::money::Amount;

use super::holds::{is_malformed_confirmation, over};
use super::{Hold, Model};
use crate::world::answer::Answer;

impl Model {
    pub(super) fn await_transfer(&mut self, verb: &AwaitTransfer) -> Answer {
        let hours = if verb.is_claimed { 24 } else { 1 };
        if !(1..=hours * 3_600).contains(&verb.window_s) || (verb.is_claimed && !self.has_rules(3))
        {
            return Code::Malformed.into();
        }
        if !self.has_room_for_guest(verb.guest) {
            return Code::CapacityReached.into();
        }
        let Some(mut hold) = self.holds.get(&verb.hold).cloned() else {
            return Code::NotFound.into();
        };
        match hold.status_at(self.now) {
            Status::Confirming(payment) if payment.intent == verb.intent => {}
            Status::Active => return Code::HoldNotConfirming.into(),
            status => return over(status),
        }
        hold.expires = self.now + u64::from(verb.window_s) * 1_000;
        self.keep_guest_key(verb.guest, verb.guest_key.as_ref());
        self.touch(hold.hotel);
        self.put(hold)
    }

    pub(super) fn receive_transfer(&mut self, verb: &Confirm) -> Answer {
        if is_malformed_confirmation(verb) {
            return Code::Malformed.into();
        }
        let Some((mut hold, status)) = self.find(verb.hold, verb.principal) else {
            return Code::NotFound.into();
        };
        match status {
            Status::Confirming(payment) if Some(payment.intent) == verb.intent => {}
            Status::Active | Status::Expired => {}
            _ => return over(status),
        }
        if verb.expected_total != Some(Amount(hold.total)) {
            return Code::PriceChanged.into();
        }
        if status == Status::Expired {
            if let Some(refusal) = self.why_not_renewed(&hold) {
                return refusal;
            }
            hold = Hold { created: self.now, waitlist: None, perhaps_forgotten: false, ..hold };
        }
        match self.why_not_sold(verb) {
            Some(code) => code.into(),
            None => self.sell(hold, verb),
        }
    }

    /// Quotas do not apply. The promotion must still exist, and afford the same discount.
    fn why_not_renewed(&self, hold: &Hold) -> Option<Answer> {
        let request = HoldRequest { promo: None, ..hold.repeated_request() };
        if let Err(refusal) = self.priced_for(&request, || None) {
            return Some(refusal);
        }
        let taken = hold.promo?;
        if self.promo_of(&hold.wish).is_none_or(|promo| promo.id != taken.promo) {
            return Some(Code::StateConflict.into());
        }
        self.exhausted(&hold.wish, taken.off)
    }
}
