//! The front desk's day: who arrives, who leaves, who stays, and which money needs a person.
//!
//! **Invariant:** a guest who is checked in stays on this page until somebody checks them out.

use std::sync::Arc;

use holdfast_api::doors::payments;
use holdfast_app::waits;
use holdfast_contract::payment::OpenPayment;
use holdfast_engine::Night;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::state::arrivals::Dates;

use super::stays::{Stay, Steps};
use crate::limits::DESK_ROWS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/today.html")]
struct Page<'a> {
    v: &'a Visit,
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

pub async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/hotels/{id}/bookings").await?;
    v.may("get /v1/hotels/{id}/payments").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let state = v.state.clone();
    let work = async move {
        let today = hotel.zone.night_at(v.state.now_ms());
        let open = v.state.app().open_payments(hotel.ix, None).take(DESK_ROWS_MAX);
        let payments = open.filter_map(|(_, it)| payments::open_view(&v.state, &it)).collect();
        v.render(&Page { v: &v, hotel: &hotel, today, lists: &lists(&v, &hotel, today), payments })
    };
    waits::outside(state.lanes().bulk().run(work)).await
}

fn lists(v: &Visit, hotel: &Hotel, today: Night) -> [List; 3] {
    let list =
        |id, title, none, search| List { id, title, none, search, count: 0, bookings: Vec::new() };
    let (arriving, inside) = (format!("status=confirmed&to={today}"), "status=checked_in");
    let leaving = format!("{inside}&on=departure&to={today}");
    let mut arrivals =
        list("arrivals", v.t("Arrivals"), v.t("Nobody else arrives today."), arriving);
    let mut departures =
        list("departures", v.t("Departures"), v.t("Nobody else leaves today."), leaving);
    let mut staying = list(
        "in-house",
        v.t("In house"),
        v.t("Nobody is checked in for tonight."),
        inside.to_owned(),
    );
    let reader = v.state.reader();
    for (check_in, id) in
        reader.bookings_of_hotel(hotel.ix, Dates { to: today, ..Dates::ALL }, None)
    {
        let Some(booking) = reader.booking(id).filter(|it| it.terms.check_in == check_in) else {
            continue;
        };
        let steps = Steps::of(v, hotel, &booking);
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
        Stay::of(self.v, self.hotel, booking)
    }
}
