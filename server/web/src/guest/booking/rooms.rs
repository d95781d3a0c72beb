//! The rooms of a booking, for its guest and its hotel alike, each with what the reader can do with it.

use askama::filters::HtmlSafe;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Feature;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::Visible;
use holdfast_marketplace::bookings::options::RoomCancellation;

use super::summary::{date_rule, own_dates, party, plan_words};
use crate::limits::BOOKING_ROOMS_PER_PAGE;
use crate::prelude::*;

/// The parameter with the number of the last room of the previous page.
const AFTER: &str = "rooms_after";

#[derive(Template)]
#[template(path = "guest/booking/rooms.html")]
pub struct RoomList<'a> {
    ctx: &'a PageContext,
    rooms: Vec<RoomEntry>,
    /// The label and the address of the previous and the next page.
    pages: Vec<(&'static str, String)>,
}

impl HtmlSafe for RoomList<'_> {}

struct RoomEntry {
    number: u16,
    /// If it has one of its own.
    name: Option<String>,
    facts: Vec<String>,
    /// `None` if it is given up.
    price: Option<String>,
    /// Each with its label and its address.
    actions: Vec<(String, String)>,
}

impl PageContext {
    /// Whether the cluster has enabled changes of single rooms.
    pub fn has_numbered_rooms(&self) -> bool {
        self.state.reader().has(Feature::Rooms)
    }
}

impl<'a> RoomList<'a> {
    /// `found` is `None` while the booking waits for a transfer.
    pub fn of(
        ctx: &'a PageContext,
        caller: &Principal,
        booking: &Booking,
        found: Option<&Visible>,
    ) -> Self {
        let after: u16 = ctx.param(AFTER).and_then(|it| it.parse().ok()).unwrap_or(0);
        let last = after.saturating_add(BOOKING_ROOMS_PER_PAGE);
        let extras = ctx.state.app.personal_of(booking).map(|it| it.extras).unwrap_or_default();
        let rooms = (after..last).map_while(|before| booking.terms.room(before + 1));
        let rooms = rooms.map(|room| RoomEntry {
            number: room.numbers.start,
            name: extras.name_of(room.numbers.start).map(str::to_owned),
            facts: room_facts(ctx, booking, &room),
            price: (!room.is_given_up).then(|| ctx.amount(room.total(), booking.terms.currency)),
            actions: found.map(|found| actions(ctx, caller, found, &room)).unwrap_or_default(),
        });
        let page = |after: u16| format!("{}?{AFTER}={after}#rooms", ctx.path());
        let mut pages = Vec::new();
        if after > 0 {
            pages.push((
                ctx.t("Previous rooms"),
                page(after.saturating_sub(BOOKING_ROOMS_PER_PAGE)),
            ));
        }
        if booking.terms.room(last.saturating_add(1)).is_some() {
            pages.push((ctx.t("Next rooms"), page(last)));
        }
        Self { ctx, rooms: rooms.collect(), pages }
    }
}

/// A room's types, dates, party, conditions and fee, as lines of text.
pub fn room_facts(ctx: &PageContext, booking: &Booking, room: &Rooms) -> Vec<String> {
    let reader = ctx.state.reader();
    let stay = room.stay();
    let mut facts = Vec::new();
    for (part, night, _) in room.segments() {
        let room_type = reader.room_type(night.room_type);
        let name = room_type.as_ref().map_or("", |it| ctx.name(&it.draft.name));
        let plan =
            reader.rate_plan(night.rate_plan).map(|plan| plan_words(ctx, &plan, night.meals));
        facts.push(format!("{name}{} · {}", own_dates(ctx, part, stay), plan.unwrap_or_default()));
    }
    let dates = ctx.stay(stay.check_in, stay.check_out);
    facts.push(format!("{dates} · {}", party(ctx, room.adults, &room.children)));
    if !room.is_given_up && room.nights.iter().any(|night| night.is_agreed) {
        facts.push(ctx.t("The price was agreed with the hotel.").to_owned());
    }
    if !room.is_given_up && booking.status == Status::Confirmed {
        facts.extend(date_rule(ctx, room.conditions.date_changes));
    }
    // The fee of the whole booking has replaced those of its rooms.
    let is_settled = matches!(booking.status, Status::Cancelled(_) | Status::NoShow(_));
    if !is_settled && (room.is_given_up || room.retained() > Amount::ZERO) {
        let fee = ctx.amount(room.retained(), booking.terms.currency);
        facts.push(format!("{}: {fee}", ctx.t("Fee for changes")));
    }
    facts
}

fn actions(
    ctx: &PageContext,
    caller: &Principal,
    found: &Visible,
    room: &Rooms,
) -> Vec<(String, String)> {
    let by = ctx.state.on_behalf_of(caller);
    let number = room.numbers.start;
    let side = if ctx.is_portal() { "/partner" } else { "" };
    let change = format!("{side}/bookings/{}/change?/room={number}", found.booking.id);
    let cancel = by.room_cancellation(found, room).map(|how| match how {
        RoomCancellation::Alone => format!("{change}&/gives_up=true"),
        RoomCancellation::WithBooking if ctx.is_portal() => format!("{}?ask=cancel", ctx.path()),
        RoomCancellation::WithBooking => format!("{}/cancel", ctx.path()),
    });
    let change = by
        .change_options(found, Some(room))
        .map(|_| (ctx.t("Change room {0}").with(number), change));
    let cancel = cancel.map(|address| (ctx.t("Cancel room {0}").with(number), address));
    change.into_iter().chain(cancel).collect()
}

/// `1–3, 5`, from sorted numbers of rooms.
pub fn number_ranges(numbers: &[u16]) -> String {
    let runs = numbers.chunk_by(|one, next| one + 1 == *next).map(|run| match run {
        [first, .., last] => format!("{first}–{last}"),
        one => one.iter().map(u16::to_string).collect(),
    });
    runs.collect::<Vec<_>>().join(", ")
}
