//! Random purchases that mostly succeed: by card, at the desk, or by bank transfer. Many stays begin
//! today, so that the front desk has work.

use holdfast_engine::ari::Change;
use holdfast_engine::booking::ledger::Ledger;
use holdfast_engine::booking::{AT_HOTEL, Payment, Sealed, WrappedKey};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Along, AwaitTransfer, BeginPayment, Confirm, Hold, Pay};
use holdfast_engine::hold::Strictness;
use holdfast_engine::ids::{BookingId, HoldId, HotelIx};
use holdfast_engine::money::Amount;
use holdfast_engine::stay::Stay;
use holdfast_engine::{Principal, Reader, Verb};

use super::{Dice, ServerTraffic, Traffic, inventory, registry};
use crate::world::{ADMIN, NIGHT_TOTAL, Product, hold_line, payment};

impl ServerTraffic {
    pub(super) fn purchase(
        &mut self,
        dice: &mut Dice,
        reader: &Reader,
        now: LogTimeMs,
    ) -> Option<Vec<Verb>> {
        let (opening, hold) = self.open_and_hold(dice, reader, now)?;
        let likely_total = NIGHT_TOTAL * i64::from(hold.stay.nights());
        let confirm = self.confirmation(dice, hold.id, likely_total);
        Some(vec![opening, Verb::Hold(hold), Verb::Confirm(confirm)])
    }

    pub(super) fn announce_transfer(
        &mut self,
        dice: &mut Dice,
        reader: &Reader,
        now: LogTimeMs,
    ) -> Option<Vec<Verb>> {
        let (opening, request) = self.open_and_hold(dice, reader, now)?;
        let hold = request.id;
        let intent = self.base.mint();
        self.transfers.push((hold, intent));
        self.base.payments.push((hold, intent, intent));
        let begin = BeginPayment {
            hold,
            principal: Traffic::asker(dice),
            intent,
            key: intent,
            expected_total: None,
            revive: false,
        };
        let (guest, key) = some_guest(dice);
        let intent = if dice.one_in(12) { 1 } else { intent };
        let (window_s, is_claimed) = dice.of(&[
            (900, false),
            (900, false),
            (900, false),
            (3_600, false),
            (86_400, true),
            (60, false),
            (1, false),
            (86_401, true),
            (0, false),
            (3_601, false),
        ]);
        let wait = Pay::Await(AwaitTransfer {
            hold,
            intent,
            window_s,
            is_claimed,
            guest,
            guest_key: Some(key),
        });
        let wait = registry::with_record(dice, reader, Along::Pay(Box::new(wait)));
        Some(vec![opening, Verb::Hold(request), Verb::BeginPayment(begin), wait])
    }

    /// The money arrives, often after its hold has expired.
    pub(super) fn receive_transfer(
        &mut self,
        dice: &mut Dice,
        reader: &Reader,
    ) -> Option<Vec<Verb>> {
        let announced = self.transfers.pop();
        let (hold, intent) = announced.unwrap_or_else(|| self.base.some_payment(dice, reader));
        let total = reader.hold(hold)?.terms.total.0;
        let arrive = Pay::Arrive(Box::new(Confirm {
            intent: Some(intent),
            expected_total: Some(Amount(total + i64::from(dice.one_in(10)))),
            payment: payment(total),
            ..self.confirmation(dice, hold, total)
        }));
        Some(vec![registry::with_record(dice, reader, Along::Pay(Box::new(arrive)))])
    }

    /// A command that opens some nights, and a request for one room on them.
    fn open_and_hold(
        &mut self,
        dice: &mut Dice,
        reader: &Reader,
        now: LogTimeMs,
    ) -> Option<(Verb, Hold)> {
        let hotel = reader.hotel(HotelIx(dice.u16(3).into()))?;
        let (room_type, rate_plan) = inventory::some_product(dice, hotel.ix);
        let check_in = hotel.zone.night_at(now).plus(dice.of(&[0, 0, 0, 1, 3]));
        let check_out = check_in.plus(2 + dice.u16(2));
        let open = Change { allotment: Some(4), price: Some(Amount(100_000)), ..Change::default() };
        let line = inventory::ari_line(room_type, rate_plan, check_in, check_out, open);
        let hold = Hold {
            id: HoldId(self.base.mint()),
            hotel: hotel.ix,
            principal: dice.of(&[Principal::Guest(4), Principal::Guest(5), ADMIN]),
            stay: Stay { check_in, check_out },
            lines: vec![hold_line(Product { hotel: hotel.ix, room_type, rate_plan }, 1)],
            ttl_s: 900,
            expected_total: None,
            client_reference: None,
            block: None,
            promo: Traffic::some_promo(dice, reader, hotel.ix),
            sale: None,
            strictness: Strictness::None,
        };
        self.base.holds.push(hold.id);
        Some((Verb::Allot(inventory::unnumbered(hotel.partner, vec![line])), hold))
    }

    pub(super) fn confirmation(&mut self, dice: &mut Dice, hold: HoldId, total: i64) -> Confirm {
        let booking = BookingId(self.base.mint());
        self.base.bookings.push(booking);
        let (guest, key) = some_guest(dice);
        Confirm {
            hold,
            booking,
            principal: Traffic::asker(dice),
            intent: None,
            guest: Sealed { guest, key: key.key, bytes: vec![3; 9] },
            guest_key: Some(key),
            payment: some_payment(dice, total),
            expected_total: None,
            revive: false,
        }
    }
}

/// Mostly one of the five guests of the base traffic, with the first or the second key.
fn some_guest(dice: &mut Dice) -> (u128, WrappedKey) {
    let guest = u128::from(if dice.one_in(10) { 5 + dice.u16(4) } else { dice.u16(5) });
    (guest, WrappedKey { key: guest + u128::from(dice.u16(2)), bytes: vec![7; 40] })
}

fn some_payment(dice: &mut Dice, total: i64) -> Payment {
    let deposit = total / 3;
    let ledger = Some(Box::new(Ledger::new(Amount(deposit), Some(2))));
    match dice.below(20) {
        0..10 => payment(total),
        10..15 => Payment { method: AT_HOTEL.to_owned(), ..payment(0) },
        15..19 => Payment { ledger, ..payment(deposit) },
        // The ledger does not add up to the amount.
        _ => Payment { ledger, ..payment(deposit + 1) },
    }
}
