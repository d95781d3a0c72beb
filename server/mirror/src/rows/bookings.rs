//! The rows of a booking: itself, its items, its rooms, its payment and its revisions.
//!
//! **Invariant:** all show the same version. The client's reference is left out, because
//! people write names into it.

use holdfast_api_types::rate_plan::MealPlan;
use holdfast_engine::Reader;
use holdfast_engine::booking::account::Account;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::booking::{Booking, Settlement, Status};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::Line;
use holdfast_engine::money::Amount;
use holdfast_engine::report::Earnings;
use holdfast_engine::state::Revision;
use holdfast_replication::feed::Owner;

use super::calendars::INVENTORY;
use super::{Rows, word};
use crate::binary::Fits;
use crate::table::{Action, table};

table! {
    BOOKINGS { name: "bookings", key: 2 }
    fn booking_itself(state: &Reader, booking: &Booking, earnings: &Earnings),
        month = booking.created_ms.night();
    id: Text = booking.id,
    created_at: Timestamptz = booking.created_ms,
    hotel_id: Text = state.hotel(booking.terms.hotel).map(|it| it.id),
    hold_id: Text = booking.terms.id,
    owner_id: Text = Owner::from(booking.principal),
    reference: Text = booking.id.reference(),
    status: Text = status(booking),
    check_in: Date = booking.terms.check_in,
    check_out: Date = booking.terms.check_out,
    rooms: Int4 = booking.terms.rooms(),
    total_minor: Int8 = booking.terms.total,
    fee_minor: Int8 = settlement(booking).map(|it| it.fee),
    currency: Text = booking.terms.currency,
    block_id: Text = booking.terms.block(),
    promo_id: Text = booking.terms.promo().map(|it| it.promo),
    version: Int8 = booking.version,
    changed_at: Timestamptz = booking.changed_ms,
    ended_at: Timestamptz = booking.ended_ms(),
    guest_sealed: Bytea = booking.guest.bytes[..],
    channel: Text = booking.terms.channel(),
    complimentary: Bool = booking.terms.is_complimentary(),
    initiated_by: Text = booking.decision().map(|it| it.initiator.name()),
    waived_fee_minor: Int8 = earnings.waived_fees,
    room_revenue_minor: Int8 = earnings.room_revenue,
    service_and_taxes_minor: Int8 = earnings.service_and_taxes,
    retained_nights_minor: Int8 = earnings.retained_nights,
}

table! {
    ITEMS { name: "booking_items", key: 2, added: &[(4, "check_out")] }
    fn item(state: &Reader, booking: &Booking, number: u16, line: &Line, rooms: &[u16]);
    booking_id: Text = booking.id,
    line: Int4 = number,
    room_type_id: Text = state.room_type(line.room_type).map(|it| it.id),
    rate_plan_id: Text = state.rate_plan(line.rate_plan).map(|it| it.id),
    check_in: Date = line.stay(booking.terms.check_in).check_in,
    sold_until: Date = line.stay(booking.terms.check_in).within(booking.sold_stay()).check_out,
    rooms: Int4 = line.quantity,
    adults: Int4 = line.adults,
    children: Int4 = line.children.len(),
    room_minor: Int8 = all_rooms(line, line.quote.room),
    discount_minor: Int8 = all_rooms(line, line.quote.discount),
    service_minor: Int8 = all_rooms(line, line.quote.service),
    vat_minor: Int8 = all_rooms(line, line.quote.vat),
    provincial_fee_minor: Int8 = all_rooms(line, line.quote.fee),
    total_minor: Int8 = line.total(),
    currency: Text = booking.terms.currency,
    nightly_room_minor: Int8Array = line.nightly_room(),
    check_out: Date = line.stay(booking.terms.check_in).check_out,
    room_numbers: Int4Array = rooms,
}

table! {
    ROOMS { name: "booking_rooms", key: 2, added: &[(4, "booking_id")] }
    fn booked_room(state: &Reader, booking: &Booking, room: &Rooms);
    booking_id: Text = booking.id,
    number: Int4 = room.numbers.start,
    status: Text = if room.is_given_up { "given_up" } else { status(booking) },
    room_type_id: Text = room.nights.first().and_then(|it| Some(state.room_type(it.room_type)?.id)),
    check_in: Date = room.check_in,
    check_out: Date = room.stay().check_out,
    adults: Int4 = room.adults,
    children: Int4 = room.children.len(),
    meal_plan: Text = room.nights.first().and_then(|it| word(MealPlan::from(it.meals?))),
    agreed_price: Bool = room.nights.iter().any(|night| night.is_agreed),
    total_minor: Int8 = room.total(),
    retained_minor: Int8 = room.retained(),
    currency: Text = booking.terms.currency,
}

// The engine forgets them when it archives the booking.
table! {
    REVISIONS { name: "booking_revisions", key: 2, current: "false", added: &[(4, "nightly_rooms")] }
    fn revision(booking: &Booking, since_ms: LogTimeMs, revision: &Revision);
    booking_id: Text = booking.id,
    version: Int8 = revision.version,
    valid_from: Timestamptz = since_ms,
    valid_until: Timestamptz = revision.until_ms,
    check_in: Date = revision.books.check_in,
    rooms: Int4 = revision.books.rooms,
    nightly_room_minor: Int8Array = revision.books.nightly,
    nightly_rooms: Int4Array = Some(&revision.books.nightly_rooms[..]).filter(|it| !it.is_empty()),
}

table! {
    PAYMENTS { name: "payments" }
    fn payment(booking: &Booking, account: &Account);
    booking_id: Text = booking.id,
    method: Text = booking.payment.method,
    provider_reference: Text = booking.payment.provider_reference,
    amount_minor: Int8 = booking.payment.amount,
    refund_minor: Int8 = settlement(booking).map_or(booking.balance().refund, |it| it.refund),
    owed_minor: Int8 = settlement(booking).map_or(booking.balance().due, |it| it.owed),
    currency: Text = booking.terms.currency,
    created_at: Timestamptz = booking.created_ms,
    captured_minor: Int8 = booking.payment.captured(),
    refunded_minor: Int8 = booking.payment.refunded(),
    disputed_minor: Int8 = booking.payment.disputed(),
    price_minor: Int8 = account.price,
    goodwill_minor: Int8 = account.goodwill,
    written_off_minor: Int8 = account.written_off,
    earned_minor: Int8 = account.earned(),
    charged_back_minor: Int8 = account.charged_back,
    owed_to_guest_minor: Int8 = account.owed_to_guest,
    owed_by_guest_minor: Int8 = account.owed_by_guest,
}

impl Rows {
    pub fn paid(&mut self, booking: &Booking) {
        self.payment(Action::Upsert, booking, &booking.account());
    }

    pub fn booking(&mut self, action: Action, state: &Reader, booking: &Booking) {
        let earnings = Earnings::of(booking);
        self.booking_itself(action, state, booking, &earnings);
        self.payment(action, booking, &earnings.account);
        if action != Action::Insert {
            // It may have had more lines.
            booking.id.put(self.begin(&ITEMS, Action::Delete));
            let (first, _) = state.window().unwrap_or_default();
            if booking.created_ms.night().minus(1) < first {
                self.old_bookings.push(booking.id.to_string());
            }
        }
        let terms = &booking.terms;
        // A retired night may get its only row from this booking.
        self.cover(&INVENTORY, terms.check_in.max(state.first_reported()));
        for ((number, line), rooms) in (1..).zip(&terms.lines).zip(terms.room_numbers()) {
            self.item(Action::Insert, state, booking, number, line, &rooms);
        }
        if ROOMS.at(self.version).exists() {
            // A number never leaves its booking, so there is nothing to delete.
            for rooms in terms.numbered_rooms().iter() {
                for number in rooms.numbers.clone() {
                    self.booked_room(action, state, booking, &rooms.only(number..number + 1));
                }
            }
        }
        let mut since_ms = booking.created_ms;
        for revision in state.revisions(booking) {
            self.revision(Action::Upsert, booking, since_ms, &revision);
            since_ms = revision.until_ms;
        }
    }
}

fn status(booking: &Booking) -> &'static str {
    match booking.status {
        Status::Confirmed => "confirmed",
        Status::CheckedIn => "checked_in",
        Status::CheckedOut(_) => "checked_out",
        Status::Cancelled(_) => "cancelled",
        Status::NoShow(_) => "no_show",
    }
}

fn settlement(booking: &Booking) -> Option<Settlement> {
    match booking.status {
        Status::Cancelled(settlement) | Status::NoShow(settlement) => Some(settlement),
        _ => None,
    }
}

fn all_rooms(line: &Line, one: Amount) -> Amount {
    one.saturating_mul(line.quantity.into())
}
