//! Who waits for a hotel's rooms.
//!
//! Readers of the state have no list of entries by hotel, so the audit trail names those that were
//! made, and the state says what has become of them. An entry has no personal data.

use std::sync::Arc;

use holdfast_api::doors::audit;
use holdfast_app::instant;
use holdfast_contract::audit::AuditParams;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::HoldLine;
use holdfast_engine::ids::{HotelId, WaitId};
use holdfast_engine::waitlist::{Entry, Status};
use holdfast_replication::feed::{Kind, What};

use super::stays::{address, party, room_name};
use crate::limits::DESK_ROWS_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/waitlist.html")]
struct Page<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    entries: Vec<Arc<Entry>>,
    next_cursor: Option<String>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/waitlist", get(page))
        .route("/partner/waitlist/{id}/remove", post(remove))
}

async fn page(v: Visit, Id(id): Id<HotelId>) -> Answer {
    let caller = v.may("get /v1/hotels/{id}/bookings").await?;
    let by = v.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let viewer = audit::viewer(&v.state, caller.org).await?;
    let params = AuditParams {
        limit: Some(DESK_ROWS_MAX),
        cursor: v.param("cursor"),
        ..AuditParams::default()
    };
    let mut search = params.check(viewer.doors)?;
    search.filter.hotel = Some(id.0);
    search.filter.kind = Some(Kind::WaitlistJoined);
    let mut found = audit::changes(&v.state, search).await?;
    let entries = found.changes.drain(..).filter_map(|change| match change.what {
        What::WaitlistJoined(joined) => by.waitlist_entry(joined.id).ok(),
        _ => None,
    });
    let mut entries: Vec<_> = entries.collect();
    entries.sort_by_key(|entry| (!entry.is_open(), entry.number));
    let next_cursor = viewer.page(&found).next_cursor;
    v.render(&Page { v: &v, hotel: &hotel, entries, next_cursor })
}

async fn remove(v: Visit, Id(id): Id<WaitId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/waitlist/{id}").await?;
    v.state.on_behalf_of(&caller).leave_waitlist(id).await?;
    v.done(form.page(), v.t("The guest is off the waitlist."))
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
        (self.v.status("waitlist", code), tone)
    }

    fn booking(&self, entry: &Entry) -> Option<String> {
        let Status::Used(booking) = entry.status else { return None };
        Some(address(self.hotel, booking))
    }

    fn since(&self, entry: &Entry) -> String {
        self.v.instant(instant::local(entry.created_ms, &self.hotel.zone))
    }

    fn room(&self, line: &HoldLine) -> String {
        format!("{} × {}", line.quantity, room_name(self.v, line.room_type))
    }

    fn party(&self, line: &HoldLine) -> String {
        party(self.v, line.adults, &line.children)
    }
}
