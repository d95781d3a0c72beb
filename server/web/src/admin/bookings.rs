//! Finding any booking. Its page, with its history and its actions, is that of its hotel's portal.

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::page::Page as List;
use holdfast_marketplace::waits;

use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/bookings.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    /// `None` before a search.
    found: Option<List<BookingView>>,
}

pub async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::FindBookings).await?;
    let mut found = None;
    if let Some(text) = ctx.param("q") {
        let paging = ctx.query(&["cursor"])?;
        found = Some(waits::outside(ctx.state.privacy.find_bookings(&text, &paging)).await?);
    }
    ctx.render(&Page { ctx: &ctx, found })
}
