//! A booking in a list, with the buttons for its next steps, and the words for its parts.

use askama::filters::HtmlSafe;
use holdfast_api_types::booking::BookingStatus;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::{Line, Terms};
use holdfast_engine::ids::{BookingId, RoomTypeIx};
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::desk::Steps;
use holdfast_marketplace::bookings::list::booked_nights;

use crate::guest::booking::summary::own_dates;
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

impl<'a> Stay<'a> {
    pub fn of(ctx: &'a PageContext, hotel: &'a Hotel, booking: &'a Booking) -> Self {
        Self {
            ctx,
            hotel,
            booking,
            guest: guest_name(ctx, booking),
            steps: Steps::of(&ctx.state.app, hotel, booking),
        }
    }

    fn status(&self) -> BookingStatus {
        self.booking.status.into()
    }

    fn nights(&self) -> String {
        self.ctx.nights(booked_nights(&self.booking.terms))
    }

    /// Each room once, with an arrow where its guests move.
    fn rooms(&self) -> String {
        let ctx = self.ctx;
        let terms = &self.booking.terms;
        let mut labels = Vec::new();
        for rooms in terms.numbered_rooms().iter().filter(|it| !it.is_given_up) {
            let parts = rooms.segments().map(|(part, night, _)| {
                let dates = own_dates(ctx, part, terms.stay());
                format!("{}{dates}", room_name(ctx, night.room_type))
            });
            labels.push(format!("{} × {}", rooms.count(), parts.collect::<Vec<_>>().join(" → ")));
        }
        labels.join(", ")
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

/// `2 × Deluxe`.
pub fn rooms_label(ctx: &PageContext, quantity: u16, room_type: RoomTypeIx) -> String {
    format!("{quantity} × {}", room_name(ctx, room_type))
}

/// The same with the line's dates, if they are not the booking's.
pub fn line_label(ctx: &PageContext, terms: &Terms, line: &Line) -> String {
    let dates = own_dates(ctx, line.stay(terms.check_in), terms.stay());
    format!("{}{dates}", rooms_label(ctx, line.quantity, line.room_type))
}

/// Partners name their own channels.
pub fn channel(ctx: &PageContext, name: &str) -> String {
    match name {
        "direct" => ctx.t("Booked by the guest").to_owned(),
        "agent" => ctx.t("Booked by an agent").to_owned(),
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
