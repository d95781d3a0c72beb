//! The front desk's day: who arrives, who leaves, who stays, and which money needs a person.
//!
//! **Invariant:** a guest who is checked in stays on this page until somebody checks them out.

use std::sync::Arc;

use holdfast_api_types::limits::PAGE_MAX;
use holdfast_api_types::page::Paging;
use holdfast_api_types::payment::OpenPayment;
use holdfast_engine::Night;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::state::arrivals::Dates;
use holdfast_marketplace::bookings::desk::Steps;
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
    let list =
        |id, title, none, search| List { id, title, none, search, count: 0, bookings: Vec::new() };
    let arriving = format!("status=confirmed&to={today}");
    let inside = "status=checked_in";
    let leaving = format!("{inside}&on=departure&to={today}");
    let mut arrivals =
        list("arrivals", ctx.t("Arrivals"), ctx.t("Nobody else arrives today."), arriving);
    let mut departures =
        list("departures", ctx.t("Departures"), ctx.t("Nobody else leaves today."), leaving);
    let mut staying = list(
        "in-house",
        ctx.t("In house"),
        ctx.t("Nobody is checked in for tonight."),
        inside.to_owned(),
    );
    let reader = ctx.state.reader();
    for (check_in, id) in
        reader.bookings_of_hotel(hotel.ix, Dates { to: today, ..Dates::ALL }, None)
    {
        let Some(booking) = reader.booking(id).filter(|it| it.terms.check_in == check_in) else {
            continue;
        };
        let steps = Steps::of(&ctx.state.app, hotel, &booking);
        let list = match booking.status {
            Status::Confirmed if steps.can_be_no_show => &mut arrivals,
            Status::CheckedIn if steps.is_leaving => &mut departures,
            Status::CheckedIn => &mut staying,
            _ => continue,
        };
        list.count += 1;
        if list.count <= DESK_ROWS_MAX {
            list.bookings.push(booking);
        }
    }
    [arrivals, departures, staying]
}

impl Page<'_> {
    fn stay<'b>(&'b self, booking: &'b Booking) -> Stay<'b> {
        Stay::of(self.ctx, self.hotel, booking)
    }
}
