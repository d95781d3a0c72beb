//! Steps of the front desk: check-ins, no-shows, cancellations, undo and payments.

use holdfast_engine::booking::Status;
use holdfast_engine::booking::cause::{Cause, Initiator};
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::command::{
    Act, Along, Cancel, CheckIn, Decide, NoShow, Pay, RecordStep, Undo,
};
use holdfast_engine::money::Amount;
use holdfast_engine::{Outcome, Verb};

use super::findings::Law;
use super::hotel::instant;
use super::requests::any_caller;
use super::run::Run;
use crate::outcomes::registry::along;
use crate::world::{OWNER, drafts};

impl Run<'_> {
    /// Takes the next step for a booking whose day of arrival has come.
    pub fn work_at_desk(&mut self, index: usize) {
        let status = self.records[index].booking.status;
        match status {
            Status::Confirmed if self.rng.one_in(3) => self.report_no_show(index),
            Status::Confirmed => self.check_in(index),
            Status::CheckedIn if !self.rng.one_in(4) => self.settle(index),
            _ => self.undo(index),
        }
    }

    fn check_in(&mut self, index: usize) {
        let booking = self.records[index].booking.id;
        let verb = Verb::CheckIn(CheckIn { booking, principal: OWNER, version: None });
        let is_accepted = self.change_status(index, verb);
        self.check_late_desk(index, is_accepted, "the check-in was refused");
    }

    fn check_late_desk(&mut self, index: usize, is_accepted: bool, what: &str) {
        if !is_accepted || self.records[index].booking.terms.check_in < self.hotel.today() {
            self.check_record(index, Law::LateDesk, is_accepted, what);
        }
    }

    fn report_no_show(&mut self, index: usize) {
        let record = &self.records[index];
        let arrival = instant(record.booking.terms.check_in, drafts::hotel().check_in_minute);
        let fee = record.cancellation_fee(arrival);
        let no_show = NoShow { booking: record.booking.id, principal: OWNER, version: None };
        if self.change_status(index, Verb::NoShow(no_show)) {
            self.check_final_fee(index, Law::FeesAddUp, fee);
            let owed = self.records[index].owed_by_guest();
            if owed > 0 && !self.rng.one_in(4) {
                self.records[index].forgiven_fee = owed;
                self.record_step(index, Kind::WriteOff, owed);
            }
        }
    }

    fn undo(&mut self, index: usize) {
        let booking = self.records[index].booking.id;
        let undo = Undo { booking, principal: OWNER, version: None };
        let Outcome::BookingChanged(undone) = self.hotel.world.run(Verb::Undo(undo)) else {
            return;
        };
        let record = &mut self.records[index];
        let is_same_stay = undone.terms == record.booking.terms;
        record.booking = undone;
        let forgiven = std::mem::take(&mut record.forgiven_fee);
        let is_restored = record.booking.account().owed_by_guest.0 == record.owed_by_guest();
        if !self.hotel.has_new_rules {
            record.forgiven_stay += forgiven;
        }
        if forgiven > 0 {
            self.check_record(index, Law::Undo, is_restored, "the stay is not owed");
        }
        self.check_record(index, Law::BookingsStay, is_same_stay, "the terms have changed");
        self.check_sums(index);
    }

    pub fn cancel(&mut self, index: usize) {
        let record = &self.records[index];
        let (principal, initiator) = any_caller(&mut self.rng, record);
        let is_for_last_room = self.hotel.has_new_rules
            && record.booking.terms.rooms() == 1
            && record.booking.id.0.is_multiple_of(2);
        let (law, fee) = if initiator == Initiator::Guest {
            (Law::FeesAddUp, record.cancellation_fee(self.hotel.world.now))
        } else if is_for_last_room {
            let given_up = record.rooms.iter().filter(|room| room.is_given_up);
            (Law::HotelRetainsNothing, given_up.map(|room| room.fee_floor.0).sum::<i64>())
        } else {
            (Law::HotelRetainsNothing, 0)
        };
        let act = Act::Cancel(Cancel { booking: record.booking.id, principal, version: None });
        let cause = Cause { initiator, is_for_last_room, ..Cause::default() };
        let is_accepted = self.change_status(index, Verb::Decide(Box::new(Decide { act, cause })));
        if principal.is_staff() {
            self.check_late_desk(index, is_accepted, "the cancellation was refused");
        }
        if is_accepted {
            self.check_final_fee(index, law, fee);
        }
    }

    fn check_final_fee(&mut self, index: usize, law: Law, fee: i64) {
        let is_right = self.records[index].booking.price().0 == fee;
        self.check_record(index, law, is_right, &format!("the fee should be {fee}"));
    }

    /// Charges or refunds what is open.
    pub fn settle(&mut self, index: usize) {
        let record = &mut self.records[index];
        let open = record.owed_by_guest() - record.owed_to_guest();
        record.paid += open;
        if open != 0 {
            self.record_step(index, if open > 0 { Kind::Charge } else { Kind::Refund }, open.abs());
        }
    }

    pub fn record_step(&mut self, index: usize, kind: Kind, amount: i64) {
        let record = &mut self.records[index];
        let step = RecordStep::next(&record.booking, Step::new(kind, State::Done, Amount(amount)));
        let outcome = along(&mut self.hotel.world, Along::Pay(Box::new(Pay::Record(step))));
        record.booking = self.hotel.world.reader.booking(record.booking.id).unwrap();
        self.findings.check(Law::Ledger, outcome.refusal().is_none(), || format!("{outcome:?}"));
        self.check_sums(index);
    }

    /// Returns whether the command was accepted.
    fn change_status(&mut self, index: usize, verb: Verb) -> bool {
        let outcome = self.hotel.world.run(verb);
        let (Outcome::BookingChanged(booking) | Outcome::Cancelled(booking)) = outcome else {
            return false;
        };
        let is_same_stay = booking.terms == self.records[index].booking.terms;
        self.records[index].booking = booking;
        self.check_record(index, Law::BookingsStay, is_same_stay, "the terms have changed");
        self.check_sums(index);
        true
    }
}
