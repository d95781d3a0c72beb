//! The rows of a booking: itself, its items, its payment and its revisions.
//!
//! **Invariant:** all show the same version. The client's reference is left out, because
//! people write names into it.

use holdfast_engine::Reader;
use holdfast_engine::booking::account::Account;
use holdfast_engine::booking::{Booking, Settlement, Status};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::Line;
use holdfast_engine::money::Amount;
use holdfast_engine::report::Earnings;
use holdfast_engine::state::Revision;
use holdfast_replication::feed::Owner;

use super::Rows;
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
    status: Text = match booking.status {
        Status::Confirmed => "confirmed",
        Status::CheckedIn => "checked_in",
        Status::CheckedOut(_) => "checked_out",
        Status::Cancelled(_) => "cancelled",
        Status::NoShow(_) => "no_show",
    },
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
    ITEMS { name: "booking_items", key: 2 }
    fn item(state: &Reader, booking: &Booking, number: u16, line: &Line);
    booking_id: Text = booking.id,
    line: Int4 = number,
    room_type_id: Text = state.room_type(line.room_type).map(|it| it.id),
    rate_plan_id: Text = state.rate_plan(line.rate_plan).map(|it| it.id),
    check_in: Date = booking.terms.check_in,
    sold_until: Date = booking.sold_stay().check_out,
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
}

// The engine forgets them when it archives the booking.
table! {
    REVISIONS { name: "booking_revisions", key: 2, current: "false" }
    fn revision(booking: &Booking, since_ms: LogTimeMs, revision: &Revision);
    booking_id: Text = booking.id,
    version: Int8 = revision.version,
    valid_from: Timestamptz = since_ms,
    valid_until: Timestamptz = revision.until_ms,
    check_in: Date = revision.books.check_in,
    rooms: Int4 = revision.books.rooms,
    nightly_room_minor: Int8Array = revision.books.nightly,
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
        for (number, line) in (1..).zip(&booking.terms.lines) {
            self.item(Action::Insert, state, booking, number, line);
        }
        let mut since_ms = booking.created_ms;
        for revision in state.revisions(booking) {
            self.revision(Action::Upsert, booking, since_ms, &revision);
            since_ms = revision.until_ms;
        }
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
