//! The search in a hotel's bookings.
//!
//! Guests' data is encrypted and has no index, so a search for words decrypts the bookings that the
//! other filters leave, a bounded number for each page.

use std::sync::Arc;

use holdfast_api::doors::bookings::of_hotel;
use holdfast_app::gazetteer::fold;
use holdfast_app::waits;
use holdfast_contract::desk::{DeskParams, DeskQuery, OnParam, STATUSES};
use holdfast_contract::page::Page as Listed;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;

use super::stays::Stay;
use crate::limits::BOOKING_SEARCH_CHARS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/bookings.html")]
struct Page<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    found: Listed<Arc<Booking>>,
}

pub async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/hotels/{id}/bookings").await?;
    let hotel = v.state.on_behalf_of(&caller).own_hotel(id)?;
    let query = match query(&v, &hotel) {
        Ok(query) => query,
        Err(problem) => {
            let (v, found) =
                (v.with_problem(problem), Listed { items: Vec::new(), next_cursor: None });
            return v.render(&Page { v: &v, hotel: &hotel, found });
        }
    };
    let state = v.state.clone();
    let work = async move {
        let sought = v.param("q").unwrap_or_default();
        let sought = fold(&sought.chars().take(BOOKING_SEARCH_CHARS_MAX).collect::<String>());
        let is_wanted = |booking: &Booking| sought.is_empty() || has_words(&v, booking, &sought);
        let found = of_hotel::find(&v.state, &hotel, &query, is_wanted);
        v.render(&Page { v: &v, hotel: &hotel, found })
    };
    waits::outside(state.lanes().bulk().run(work)).await
}

fn is_filtered(v: &Visit) -> bool {
    ["q", "from", "to", "status"].iter().any(|name| v.param(name).is_some())
}

/// Without a filter, the stays that are not over.
fn query(v: &Visit, hotel: &Hotel) -> Result<DeskQuery, Problem> {
    let mut params: DeskParams = v.query(&["on", "from", "to", "status", "cursor"])?;
    if !is_filtered(v) {
        params.on = Some(OnParam::Departure);
        params.from = Some(hotel.zone.night_at(v.state.now_ms()).to_string());
    }
    params.check()
}

/// Whether each of the folded words is a part of a reference, or of the guest's data.
fn has_words(v: &Visit, booking: &Booking, words: &str) -> bool {
    let mut texts = vec![booking.id.reference()];
    texts.extend(booking.terms.client_reference().map(str::to_owned));
    if let Some(personal) = v.state.app().personal_of(booking) {
        let guest = personal.guest;
        let digits = guest.phone.map(|phone| phone.replace(|it: char| !it.is_numeric(), ""));
        texts.extend(holdfast_app::email::spellings(&guest.email));
        texts.extend([guest.name].into_iter().chain(digits).chain(guest.phone_e164));
    }
    let text = fold(&texts.join(" "));
    words.split(' ').all(|word| text.contains(word))
}

impl Page<'_> {
    fn stay<'b>(&'b self, booking: &'b Booking) -> Stay<'b> {
        Stay::of(self.v, self.hotel, booking)
    }

    fn is_filtered(&self) -> bool {
        is_filtered(self.v)
    }

    fn statuses(&self) -> Vec<(&'static str, String)> {
        STATUSES.iter().map(|(code, status)| (*code, self.v.status("booking", status))).collect()
    }
}
