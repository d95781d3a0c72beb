//! A day's arrivals, departures and guests in house, as tables to print.

use std::sync::Arc;

use holdfast_api_types::booking::BookingView;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::bookings::view::show_booking;

use super::stays::line_label;
use crate::guest::booking::party;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/lists.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    day: Night,
    /// Each with its id and its title.
    lists: [(&'static str, &'static str, Vec<Row>); 3],
}

struct Row {
    booking: BookingView,
    /// The rooms, the party and the meals of each line that is in the hotel on the day.
    lines: Vec<(String, String, &'static str)>,
    /// The names for its rooms.
    names: Option<String>,
    /// Negative if the guest gets money back.
    balance: String,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListHotelBookings).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let day = ctx.date_param("day")?.unwrap_or(hotel.zone.night_at(ctx.state.now_ms()));
    let runner = ctx.clone();
    let work = async move {
        let found = ctx.state.day_lists(&hotel, day);
        let lists = [
            ("arrivals", ctx.t("Arrivals"), rows(&ctx, &hotel, day, &found.arrivals)),
            ("departures", ctx.t("Departures"), rows(&ctx, &hotel, day, &found.departures)),
            ("in-house", ctx.t("In house"), rows(&ctx, &hotel, day, &found.in_house)),
        ];
        ctx.render(&Page { ctx: &ctx, hotel: &hotel, day, lists })
    };
    runner.in_bulk(work).await
}

/// By the guest's name.
fn rows(ctx: &PageContext, hotel: &Hotel, day: Night, bookings: &[Arc<Booking>]) -> Vec<Row> {
    let rows = bookings.iter().map(|booking| {
        let terms = &booking.terms;
        // Guests who are overdue still have their last rooms.
        let day = day.min(terms.check_out);
        let lines =
            terms.dated_lines().filter(|(it, _)| (it.check_in..=it.check_out).contains(&day));
        let lines = lines.map(|(_, line)| {
            let plan = ctx.state.reader().rate_plan(line.rate_plan);
            let party = party(ctx, line.adults, &line.children);
            let party =
                if line.quantity > 1 { ctx.t("{0} in each room").with(party) } else { party };
            (
                line_label(ctx, terms, line),
                party,
                plan.map_or("", |it| ctx.meals(line.meals.unwrap_or(it.draft.meal_plan))),
            )
        });
        Row {
            booking: show_booking(&ctx.state, hotel, booking),
            lines: lines.collect(),
            names: ctx
                .state
                .app
                .personal_of(booking)
                .and_then(|it| it.extras.room_guests_line(terms)),
            balance: ctx.amount(booking.owed(true), booking.terms.currency),
        }
    });
    let mut rows: Vec<_> = rows.collect();
    rows.sort_by_cached_key(|row| row.booking.guest.as_ref().map(|it| it.name.to_lowercase()));
    rows
}
