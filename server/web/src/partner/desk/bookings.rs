//! The search in a hotel's bookings.

use std::sync::Arc;

use holdfast_api_types::desk::{DeskParams, DeskQuery, OnParam, STATUSES};
use holdfast_api_types::limits::LIST_SEARCH_CHARS_MAX;
use holdfast_api_types::page::Page as Listed;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_marketplace::reports::sheets;

use super::file_format;
use super::stays::Stay;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/bookings.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    found: Listed<Arc<Booking>>,
    /// Whether these only sound like the words, because nothing has them.
    is_similar: bool,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListHotelBookings).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let mut query = match query(&ctx, &hotel) {
        Ok(query) => query,
        Err(problem) => {
            let ctx = ctx.with_problem(problem);
            let found = Listed { items: Vec::new(), next_cursor: None };
            return ctx.render(&Page { ctx: &ctx, hotel: &hotel, found, is_similar: false });
        }
    };
    let runner = ctx.clone();
    if let Some(format) = file_format(&ctx) {
        ctx.state.on_behalf_of(&caller).note_download(&hotel).await?;
        let sheet = move || sheets::bookings(&ctx.state, &hotel, &query, ctx.language);
        return runner.state.download(&caller, format, sheet).await;
    }
    let work = async move {
        let mut found = ctx.state.hotel_bookings(&hotel, &query);
        if found.items.is_empty() && !query.words.is_empty() {
            let text = ctx.param("q").unwrap_or_default();
            if let Some(id) = ctx.state.privacy.reference_at(hotel.ix, &text).await? {
                return ctx.see(format!("/partner/hotels/{}/bookings/{id}", hotel.id));
            }
            query.is_similar = true;
            found = ctx.state.hotel_bookings(&hotel, &query);
        }
        ctx.render(&Page { ctx: &ctx, hotel: &hotel, found, is_similar: query.is_similar })
    };
    runner.in_bulk(work).await
}

fn is_filtered(ctx: &PageContext) -> bool {
    ["q", "from", "to", "status"].iter().any(|name| ctx.param(name).is_some())
}

/// Without a filter, the stays that are not over.
fn query(ctx: &PageContext, hotel: &Hotel) -> Result<DeskQuery, Problem> {
    let mut params: DeskParams = ctx.query(&["on", "status", "cursor"])?;
    params.from = ctx.date_param("from")?.map(|night| night.to_string());
    params.to = ctx.date_param("to")?.map(|night| night.to_string());
    params.q = ctx.param("q").map(|words| words.chars().take(LIST_SEARCH_CHARS_MAX).collect());
    if !is_filtered(ctx) {
        params.on = Some(OnParam::Departure);
        params.from = Some(hotel.zone.night_at(ctx.state.now_ms()).to_string());
    }
    params.check()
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
