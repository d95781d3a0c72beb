//! Who waits for a hotel's rooms.
//!
//! An entry has no personal data.

use std::sync::Arc;

use holdfast_api_types::instant;
use holdfast_api_types::page::{Page as Listed, Paging};
use holdfast_api_types::waitlist::WaitlistStatus;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::HoldLine;
use holdfast_engine::ids::{HotelId, WaitId};
use holdfast_engine::waitlist::{Entry, Status};

use super::stays::{address, rooms_label};
use crate::guest::booking::party;
use crate::limits::DESK_ROWS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/waitlist.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    entries: Vec<Arc<Entry>>,
    next_cursor: Option<String>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/waitlist", get(page))
        .route("/partner/waitlist/{id}/remove", post(remove))
}

async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListHotelWaitlist).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let paging = Paging { limit: Some(DESK_ROWS_MAX), cursor: ctx.param("cursor"), lang: None };
    let app = ctx.state.app.clone();
    let work =
        async move { app.on_behalf_of(&caller).hotel_waitlist(id, &paging).map_err(Problem::from) };
    let Listed { items: entries, next_cursor } = ctx.in_bulk(work).await?;
    ctx.render(&Page { ctx: &ctx, hotel: &hotel, entries, next_cursor })
}

async fn remove(ctx: PageContext, Id(id): Id<WaitId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::LeaveWaitlist).await?;
    ctx.state.on_behalf_of(&caller).leave_waitlist(id).await?;
    ctx.done(form.page(), ctx.t("The guest is off the waitlist."))
}

impl Page<'_> {
    /// The label of the entry's status, and the class of its badge.
    fn badge(&self, entry: &Entry) -> (String, &'static str) {
        let tone = match entry.status {
            Status::Waiting => "",
            Status::Offered(_) => "warn",
            Status::Used(_) => "good",
            Status::Lapsed | Status::Cancelled | Status::Closed => "over",
        };
        (self.ctx.status("waitlist", WaitlistStatus::from(entry.status)), tone)
    }

    fn booking(&self, entry: &Entry) -> Option<String> {
        let Status::Used(booking) = entry.status else { return None };
        Some(address(self.hotel, booking))
    }

    fn since(&self, entry: &Entry) -> String {
        self.ctx.instant(instant::local(entry.created_ms, &self.hotel.zone))
    }

    fn room(&self, line: &HoldLine) -> String {
        rooms_label(self.ctx, line.quantity, line.room_type)
    }

    fn party(&self, line: &HoldLine) -> String {
        party(self.ctx, line.adults, &line.children)
    }
}
