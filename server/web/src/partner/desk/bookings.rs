//! The search in a hotel's bookings.
//!
//! Guests' data is encrypted and has no index, so a search for words decrypts the bookings that the
//! other filters leave, a bounded number for each page.

use std::sync::Arc;

use holdfast_api::handlers::bookings::of_hotel;
use holdfast_api_types::desk::{DeskParams, DeskQuery, OnParam, STATUSES};
use holdfast_api_types::gazetteer::fold;
use holdfast_api_types::page::Page as Listed;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::waits;

use super::stays::Stay;
use crate::limits::BOOKING_SEARCH_CHARS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/bookings.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    found: Listed<Arc<Booking>>,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may("get /v1/hotels/{id}/bookings").await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let query = match query(&ctx, &hotel) {
        Ok(query) => query,
        Err(problem) => {
            let (ctx, found) =
                (ctx.with_problem(problem), Listed { items: Vec::new(), next_cursor: None });
            return ctx.render(&Page { ctx: &ctx, hotel: &hotel, found });
        }
    };
    let state = ctx.state.clone();
    let work = async move {
        let sought = ctx.param("q").unwrap_or_default();
        let sought = fold(&sought.chars().take(BOOKING_SEARCH_CHARS_MAX).collect::<String>());
        let is_wanted = |booking: &Booking| sought.is_empty() || has_words(&ctx, booking, &sought);
        let found = of_hotel::find(&ctx.state, &hotel, &query, is_wanted);
        ctx.render(&Page { ctx: &ctx, hotel: &hotel, found })
    };
    waits::outside(state.lanes.bulk().run(work)).await
}

fn is_filtered(ctx: &PageContext) -> bool {
    ["q", "from", "to", "status"].iter().any(|name| ctx.param(name).is_some())
}

/// Without a filter, the stays that are not over.
fn query(ctx: &PageContext, hotel: &Hotel) -> Result<DeskQuery, Problem> {
    let mut params: DeskParams = ctx.query(&["on", "from", "to", "status", "cursor"])?;
    if !is_filtered(ctx) {
        params.on = Some(OnParam::Departure);
        params.from = Some(hotel.zone.night_at(ctx.state.now_ms()).to_string());
    }
    params.check()
}

/// Whether each of the folded words is a part of a reference, or of the guest's data.
fn has_words(ctx: &PageContext, booking: &Booking, words: &str) -> bool {
    let mut texts = vec![booking.id.reference()];
    texts.extend(booking.terms.client_reference().map(str::to_owned));
    if let Some(personal) = ctx.state.app.personal_of(booking) {
        let guest = personal.guest;
        let digits = guest.phone.map(|phone| phone.replace(|it: char| !it.is_numeric(), ""));
        texts.extend(holdfast_api_types::email_address::spellings(&guest.email));
        texts.extend([guest.name].into_iter().chain(digits).chain(guest.phone_e164));
    }
    let text = fold(&texts.join(" "));
    words.split(' ').all(|word| text.contains(word))
}

impl Page<'_> {
    fn stay<'b>(&'b self, booking: &'b Booking) -> Stay<'b> {
        Stay::of(self.ctx, self.hotel, booking)
    }

    fn is_filtered(&self) -> bool {
        is_filtered(self.ctx)
    }

    fn statuses(&self) -> Vec<(&'static str, String)> {
        STATUSES.iter().map(|(code, status)| (*code, self.ctx.status("booking", status))).collect()
    }
}
