//! A booking in a list, what the desk can do with it now, and the words for its parts.
//!
//! The engine decides what is allowed; this only chooses which buttons to show.

use askama::filters::HtmlSafe;
use holdfast_api_types::booking::BookingStatus;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BookingId, RoomTypeIx};
use holdfast_engine::limits::NO_SHOW_MS_MAX;
use holdfast_engine::money::Amount;

use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/stay.html")]
pub struct Stay<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    booking: &'a Booking,
    guest: String,
    steps: Steps,
}

impl HtmlSafe for Stay<'_> {}

#[derive(Default)]
pub struct Steps {
    pub can_check_in: bool,
    pub can_be_no_show: bool,
    /// The guest is in the hotel, and this is their last day or a later one.
    pub is_leaving: bool,
    /// The day of the next step has passed.
    pub is_late: bool,
}

impl Steps {
    pub fn of(ctx: &PageContext, hotel: &Hotel, booking: &Booking) -> Self {
        let (terms, now) = (&booking.terms, ctx.state.now_ms());
        let zone = terms.zone(hotel);
        let today = zone.night_at(now);
        match booking.status {
            Status::Confirmed if terms.check_in <= today => Self {
                can_check_in: now < zone.instant(terms.check_out, hotel.draft.check_out_minute),
                can_be_no_show: now <= zone.instant(terms.check_out, 0) + NO_SHOW_MS_MAX,
                is_leaving: false,
                is_late: terms.check_in < today,
            },
            Status::CheckedIn => Self {
                is_leaving: terms.check_out <= today,
                is_late: terms.check_out < today,
                ..Self::default()
            },
            _ => Self::default(),
        }
    }
}

impl<'a> Stay<'a> {
    pub fn of(ctx: &'a PageContext, hotel: &'a Hotel, booking: &'a Booking) -> Self {
        Self {
            ctx,
            hotel,
            booking,
            guest: guest_name(ctx, booking),
            steps: Steps::of(ctx, hotel, booking),
        }
    }

    fn status(&self) -> BookingStatus {
        self.booking.status.into()
    }

    fn rooms(&self) -> String {
        let lines = self.booking.terms.lines.iter();
        let lines =
            lines.map(|it| format!("{} × {}", it.quantity, room_name(self.ctx, it.room_type)));
        lines.collect::<Vec<_>>().join(", ")
    }

    fn unpaid(&self) -> Option<String> {
        let owed = self.booking.owed(true);
        (owed > Amount::ZERO).then(|| self.ctx.amount(owed, self.booking.terms.currency))
    }
}

pub fn address(hotel: &Hotel, booking: BookingId) -> String {
    format!("/partner/hotels/{}/bookings/{booking}", hotel.id)
}

pub fn guest_name(ctx: &PageContext, booking: &Booking) -> String {
    let personal = ctx.state.app.personal_of(booking);
    personal.map_or_else(|| ctx.t("Erased guest").to_owned(), |it| it.guest.name)
}

pub fn room_name(ctx: &PageContext, ix: RoomTypeIx) -> String {
    ctx.state
        .reader()
        .room_type(ix)
        .map(|it| ctx.name(&it.draft.name).to_owned())
        .unwrap_or_default()
}

/// Who sleeps in one room.
pub fn party(ctx: &PageContext, adults: u8, ages: &[u8]) -> String {
    if ages.is_empty() {
        return ctx.adults(adults);
    }
    let listed = ages.iter().map(u8::to_string).collect::<Vec<_>>().join(", ");
    ctx.t("{0}, {1} (aged {2})")
        .with(ctx.adults(adults))
        .with(ctx.children(ages.len()))
        .with(listed)
}

/// Partners name their own channels.
pub fn channel(ctx: &PageContext, name: &str) -> String {
    match name {
        "direct" => ctx.t("Booked by the guest").to_owned(),
        "partner" => ctx.t("Booked by the hotel").to_owned(),
        own => own.replace('_', " "),
    }
}

/// The class of a status's badge.
pub fn tone(status: BookingStatus) -> &'static str {
    match status {
        BookingStatus::Confirmed => "",
        BookingStatus::CheckedIn => "good",
        BookingStatus::CheckedOut => "over",
        BookingStatus::AwaitingPayment => "warn",
        BookingStatus::Cancelled | BookingStatus::NoShow | BookingStatus::Expired => "bad",
    }
}
