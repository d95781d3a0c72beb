//! The front desk's day: who arrives, who leaves, who stays, and which money needs a person.
//!
//! **Invariant:** a guest who is checked in stays on this page until somebody checks them out,
//! except on the days between two rooms of their booking.

use std::sync::Arc;

use holdfast_api_types::limits::PAGE_MAX;
use holdfast_api_types::page::Paging;
use holdfast_api_types::payment::OpenPayment;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::waits;

use super::stays::Stay;
use crate::limits::DESK_ROWS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/today.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    today: Night,
    lists: &'a [List],
    payments: Vec<OpenPayment>,
}

struct List {
    id: &'static str,
    title: &'static str,
    /// What is said if it is empty.
    none: &'static str,
    /// The query of the search that has the rest.
    search: String,
    count: usize,
    bookings: Vec<Arc<Booking>>,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListHotelBookings).await?;
    ctx.may(Operation::ListOpenPayments).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let state = ctx.state.clone();
    let work = async move {
        let today = hotel.zone.night_at(ctx.state.now_ms());
        let paging = Paging { limit: Some(DESK_ROWS_MAX.min(PAGE_MAX)), ..Paging::default() };
        let payments = ctx.state.on_behalf_of(&caller).open_payments(id, &paging)?.items;
        ctx.render(&Page {
            ctx: &ctx,
            hotel: &hotel,
            today,
            lists: &lists(&ctx, &hotel, today),
            payments,
        })
    };
    waits::outside(state.lanes.bulk().run(work)).await
}

fn lists(ctx: &PageContext, hotel: &Hotel, today: Night) -> [List; 3] {
    let list = |id, title, none, search, mut bookings: Vec<Arc<Booking>>| {
        let count = bookings.len();
        bookings.truncate(DESK_ROWS_MAX);
        List { id, title, none, search, count, bookings }
    };
    let arriving = format!("status=confirmed&to={today}");
    let inside = "status=checked_in";
    let leaving = format!("{inside}&on=departure&to={today}");
    let found = ctx.state.desk_lists(hotel, today);
    [
        list(
            "arrivals",
            ctx.t("Arrivals"),
            ctx.t("Nobody else arrives today."),
            arriving,
            found.arrivals,
        ),
        list(
            "departures",
            ctx.t("Departures"),
            ctx.t("Nobody else leaves today."),
            leaving,
            found.departures,
        ),
        list(
            "in-house",
            ctx.t("In house"),
            ctx.t("Nobody is checked in for tonight."),
            inside.to_owned(),
            found.in_house,
        ),
    ]
}

impl Page<'_> {
    fn stay<'b>(&'b self, booking: &'b Booking) -> Stay<'b> {
        Stay::of(self.ctx, self.hotel, booking)
    }
}
