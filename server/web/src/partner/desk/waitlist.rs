//! Who waits for a hotel's rooms.
//!
//! Readers of the state have no list of entries by hotel, so the audit trail names those that were
//! made, and the state says what has become of them. An entry has no personal data.

use std::sync::Arc;

use holdfast_api::handlers::audit;
use holdfast_api_types::instant;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::HoldLine;
use holdfast_engine::ids::{HotelId, WaitId};
use holdfast_engine::waitlist::{Entry, Status};
use holdfast_marketplace::audit::view::AuditParams;
use holdfast_replication::feed::{Kind, What};

use super::stays::{address, party, room_name};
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
    let caller = ctx.may("get /v1/hotels/{id}/bookings").await?;
    let by = ctx.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let viewer = audit::viewer(&ctx.state, caller.org).await?;
    let params = AuditParams {
        limit: Some(DESK_ROWS_MAX),
        cursor: ctx.param("cursor"),
        ..AuditParams::default()
    };
    let mut search = params.check(viewer.doors)?;
    search.filter.hotel = Some(id.0);
    search.filter.kind = Some(Kind::WaitlistJoined);
    let mut found = audit::changes(&ctx.state, search).await?;
    let entries = found.changes.drain(..).filter_map(|change| match change.what {
        What::WaitlistJoined(joined) => by.waitlist_entry(joined.id).ok(),
        _ => None,
    });
    let mut entries: Vec<_> = entries.collect();
    entries.sort_by_key(|entry| (!entry.is_open(), entry.number));
    let next_cursor = viewer.page(&found).next_cursor;
    ctx.render(&Page { ctx: &ctx, hotel: &hotel, entries, next_cursor })
}

async fn remove(ctx: PageContext, Id(id): Id<WaitId>, form: Form) -> Answer {
    let caller = ctx.may("delete /v1/waitlist/{id}").await?;
    ctx.state.on_behalf_of(&caller).leave_waitlist(id).await?;
    ctx.done(form.page(), ctx.t("The guest is off the waitlist."))
}

impl Page<'_> {
    /// The label of the entry's status, and the class of its badge.
    fn badge(&self, entry: &Entry) -> (String, &'static str) {
        let (code, tone) = match entry.status {
            Status::Waiting => ("waiting", ""),
            Status::Offered(_) => ("offered", "warn"),
            Status::Used(_) => ("used", "good"),
            Status::Lapsed => ("lapsed", "over"),
            Status::Cancelled => ("cancelled", "over"),
            Status::Closed => ("closed", "over"),
        };
        (self.ctx.status("waitlist", code), tone)
    }

    fn booking(&self, entry: &Entry) -> Option<String> {
        let Status::Used(booking) = entry.status else { return None };
        Some(address(self.hotel, booking))
    }

    fn since(&self, entry: &Entry) -> String {
        self.ctx.instant(instant::local(entry.created_ms, &self.hotel.zone))
    }

    fn room(&self, line: &HoldLine) -> String {
        format!("{} × {}", line.quantity, room_name(self.ctx, line.room_type))
    }

    fn party(&self, line: &HoldLine) -> String {
        party(self.ctx, line.adults, &line.children)
    }
}
