//! What a client does as a guest: the commands of one stay, from its hold to its cancellation.
//!
//! **Invariant**: no expired hold is revived, because `nothing doubled` lets a hold begin and end
//! only once.

use holdfast_engine::booking::cause::{Cause, Initiator};
use holdfast_engine::booking::ledger::{Kind, Ledger, State, Step};
use holdfast_engine::booking::{Booking, Payment, Sealed};
use holdfast_engine::command::{
    Act, Along, AwaitTransfer, BeginPayment, Cancel, CheckIn, CheckOut, Confirm, Decide,
    DeclinePayment, Extend, Hold, JoinWaitlist, LeaveWaitlist, Modify, NoShow, Pay, RecordStep,
    Release, Transact, Undo,
};
use holdfast_engine::ids::{BookingId, HoldId, WaitId};
use holdfast_engine::limits::{CLAIM_WINDOW_S_MAX, TRANSFER_WINDOW_S_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::registry::{Key, Value};
use holdfast_engine::{Feature, Outcome, Verb};

use super::{Client, Ended};
use crate::sim::hotel::{self, ADMIN};
use crate::sim::invariants::nothing_doubled;

const GUEST: u128 = 7;

impl Client {
    /// Holds rooms, and then pays for, releases or forgets the hold.
    pub(super) async fn stay(&mut self) {
        let request = self.hold_request();
        let request = self.with_exceptions(request);
        let hold = request.id;
        let ended = self.ask(hold.0, Verb::Hold(request.clone())).await;
        let total = match (&ended, ended.outcome()) {
            (Ended::Told(applied), Some(Outcome::Held { terms, .. })) => {
                self.holds.push((request, applied.clone()));
                terms.total
            }
            // The outcome is unknown: half of the clients act as if they had the hold.
            (Ended::GivenUp, _) if self.dice.one_in(2) => Amount::ZERO,
            (Ended::Refused, _) if self.dice.one_in(30) => return self.wait_for(request).await,
            _ => return,
        };
        let pause_ms = if self.mood.tidy { 600 } else { 1_500 };
        self.pause(pause_ms).await;
        if self.dice.one_in(10) {
            let extend = Extend { hold, principal: ADMIN, ttl_s: hotel::TTL_S_MAX };
            self.send(Verb::Extend(extend)).await;
        }
        match self.dice.below(4) {
            0 if !self.mood.tidy => {}
            0 | 1 => self.release(hold).await,
            _ => self.book(hold, total, 2 * pause_ms).await,
        }
        if self.dice.one_in(8) {
            self.return_to_old_hold().await;
        }
    }

    fn hold_request(&mut self) -> Hold {
        let first = u16::try_from(self.dice.below(u64::from(hotel::NIGHTS))).unwrap_or(0);
        let nights = if first + 1 < hotel::NIGHTS && self.dice.one_in(3) { 2 } else { 1 };
        let quantity = self.dice.of(&[1, 1, 2, 3]);
        let shortest = if self.mood.tidy { hotel::TTL_S_MAX } else { 1 };
        let ttl_s = self.dice.between(u64::from(shortest), u64::from(hotel::TTL_S_MAX));
        let ttl_s = u32::try_from(ttl_s).unwrap_or(1);
        hotel::hold(self.key(), first..first + nights, quantity, ttl_s)
    }

    async fn release(&mut self, hold: HoldId) {
        self.send(Verb::Release(Release { hold, principal: ADMIN })).await;
    }

    /// Joins the waitlist for a moment.
    async fn wait_for(&mut self, request: Hold) {
        let id = WaitId(self.key());
        let wish = Hold { id: HoldId(id.0), ttl_s: 1, ..request };
        self.send(Verb::JoinWaitlist(JoinWaitlist { id, wish })).await;
        self.pause(600).await;
        self.send(Verb::LeaveWaitlist(LeaveWaitlist { id, principal: ADMIN })).await;
    }

    /// Repeats an early request and releases its hold. Both records may be cold by now.
    async fn return_to_old_hold(&mut self) {
        if self.holds.is_empty() {
            return;
        }
        let (request, first) = self.holds.remove(0);
        let hold = request.id;
        if let Ended::Told(second) = self.ask(hold.0, Verb::Hold(request)).await {
            nothing_doubled::check_answers(hold.0, &first, &second);
        }
        self.release(hold).await;
    }

    /// Pays for a hold, uses the booking, and mostly cancels it.
    async fn book(&mut self, hold: HoldId, total: Amount, pause_ms: u64) {
        let ended = self.pay(hold, total).await;
        match ended.outcome() {
            Some(Outcome::Booked(booking)) => self.use_booking(booking).await,
            Some(_) => return self.release(hold).await,
            None => {}
        }
        if self.mood.tidy || !self.dice.one_in(4) {
            self.pause(pause_ms).await;
            let cancel = Cancel { booking: booking_of(hold), principal: ADMIN, version: None };
            self.decide(Act::Cancel(cancel)).await;
        }
    }

    /// Confirms at once, or after a payment by transfer or by card, which may be declined. The
    /// beginning and the end of a payment share a key, so a late copy cannot begin it again.
    async fn pay(&mut self, hold: HoldId, total: Amount) -> Ended {
        let key = self.key();
        let mut confirm = confirmation(hold, total);
        if self.dice.one_in(2) {
            return self.ask(key, Verb::Confirm(confirm)).await;
        }
        let intent = key;
        confirm.intent = Some(intent);
        confirm.payment.intent = intent;
        let principal = ADMIN;
        let begin =
            BeginPayment { hold, principal, intent, key, expected_total: None, revive: false };
        self.ask(key, Verb::BeginPayment(begin)).await;
        let end = if self.dice.one_in(5) {
            Verb::DeclinePayment(DeclinePayment { hold, principal, intent })
        } else if total != Amount::ZERO
            && self.dice.one_in(3)
            && self.await_transfer(hold, intent).await
        {
            confirm.expected_total = Some(total);
            self.transaction(Pay::Arrive(Box::new(confirm)))
        } else {
            Verb::Confirm(confirm)
        };
        self.ask(key, end).await
    }

    /// Returns whether the hold now waits for a transfer, for longer than a run lasts.
    async fn await_transfer(&mut self, hold: HoldId, intent: u128) -> bool {
        let is_claimed = self.has_room_rules() && self.dice.one_in(2);
        let window_s = if is_claimed { CLAIM_WINDOW_S_MAX } else { TRANSFER_WINDOW_S_MAX };
        let wait =
            AwaitTransfer { hold, intent, window_s, guest: GUEST, guest_key: None, is_claimed };
        let verb = self.transaction(Pay::Await(wait));
        let ended = self.send(verb).await;
        matches!(ended.outcome(), Some(Outcome::HoldChanged(_)))
    }

    /// A step of a payment, together with a new record of the registry.
    fn transaction(&mut self, pay: Pay) -> Verb {
        let key = Key { table: 1, id: self.key() };
        Verb::Transact(Box::new(Transact {
            expected: vec![(key, None)],
            writes: vec![(key, Some(Value { bytes: vec![1], expires_ms: None }))],
            along: Some(Along::Pay(Box::new(pay))),
            ..Transact::default()
        }))
    }

    /// May capture the payment, change the stay, or take steps at the desk and undo them.
    async fn use_booking(&mut self, booked: &Booking) {
        let booking = booked.id;
        let principal = ADMIN;
        let version = None;
        let undo = Undo { booking, principal, version };
        let may_arrive = booked.terms.check_in == hotel::first_night() && self.has_who_pays_rules();
        match self.dice.below(5) {
            0 => {
                let step = Step::new(Kind::Capture, State::Done, booked.payment.amount);
                let verb = self.transaction(Pay::Record(RecordStep::next(booked, step)));
                self.send(verb).await;
            }
            1 => {
                let other = self.hold_request();
                let wanted = self.change_request(&booked.terms, &other);
                let modify = Modify {
                    booking,
                    principal,
                    version,
                    wanted,
                    guest: None,
                    guest_key: None,
                    expected_total: None,
                };
                self.decide(Act::Modify(Box::new(modify))).await;
            }
            2 if may_arrive => {
                self.send(Verb::CheckIn(CheckIn { booking, principal, version })).await;
                self.send(Verb::CheckOut(CheckOut { booking, principal, version })).await;
                self.send(Verb::Undo(undo)).await;
                self.send(Verb::Undo(undo)).await;
            }
            3 if may_arrive => {
                self.decide(Act::NoShow(NoShow { booking, principal, version })).await;
                self.send(Verb::Undo(undo)).await;
            }
            _ => {}
        }
    }

    /// Mostly says who pays, if the rules allow it. Otherwise sends the older, plain command.
    async fn decide(&mut self, act: Act) {
        let names_cause = self.has_who_pays_rules() && !self.dice.one_in(3);
        let verb = match act {
            act if names_cause => {
                let initiator = self.dice.of(&[Initiator::Guest, Initiator::Hotel]);
                let is_for_last_room = self.has_room_rules()
                    && matches!(&act, Act::Cancel(cancel) if cancel.booking.0.is_multiple_of(3));
                let cause = Cause { initiator, is_for_last_room, ..Cause::default() };
                Verb::Decide(Box::new(Decide { act, cause }))
            }
            Act::Cancel(cancel) => Verb::Cancel(cancel),
            Act::Modify(modify) => Verb::Modify(*modify),
            Act::NoShow(no_show) => Verb::NoShow(no_show),
        };
        self.send(verb).await;
    }

    /// Asks one node, which may lag.
    fn has_who_pays_rules(&mut self) -> bool {
        let asked = self.any_process();
        asked.is_some_and(|(_, process)| process.node.reader().has(Feature::WhoPays))
    }
}

fn booking_of(hold: HoldId) -> BookingId {
    BookingId(hold.0 | (1 << 64))
}

fn confirmation(hold: HoldId, total: Amount) -> Confirm {
    let payment = Payment {
        intent: 0,
        method: "mock".into(),
        provider_reference: String::new(),
        amount: total,
        ledger: Some(Box::new(Ledger::new(total, None))),
    };
    Confirm {
        hold,
        booking: booking_of(hold),
        principal: ADMIN,
        intent: None,
        guest: Sealed { guest: GUEST, key: 8, bytes: vec![1, 2, 3] },
        guest_key: None,
        payment,
        expected_total: None,
        revive: false,
    }
}
