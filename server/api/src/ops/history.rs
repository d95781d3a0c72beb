//! `GET /v1/ops/history`: a hold, a booking or a cell as it is now, and how it came to be so.
//!
//! The changes come from the audit trail, which keeps the feed's for longer, and their commands
//! from the log. **Invariant:** no personal data, and no text that a guest wrote.

use axum::Json;
use axum::extract::State;
use holdfast_api_types::hold::{HoldView, Names};
use holdfast_api_types::inventory::CellView;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Night;
use holdfast_engine::ids::{BookingId, HoldId, RoomTypeId};
use holdfast_http::auth::Principal;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_marketplace::Error;
use holdfast_marketplace::audit::Filter;
use holdfast_marketplace::audit::view::{AuditParams, AuditRecord};
use holdfast_marketplace::bookings::view::show_booking;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::log;

/// What is shown of holds and bookings; a new field stays hidden until it is named here.
#[rustfmt::skip]
const SHOWN: &[&str] = &[
    "id", "reference", "status", "hotel_id", "hold_id", "booking_id", "block_id", "check_in",
    "check_out", "total", "cancellation", "no_show", "created_at", "expires_at", "version",
];
const SHOWN_OF_LINES: &[&str] = &["room_type_id", "rate_plan_id", "quantity"];
/// Without `reason`, which a guest may have written.
const SHOWN_OF_SETTLEMENTS: &[&str] =
    &["at", "fee", "refund", "owed", "initiated_by", "waived", "dry_run"];
#[rustfmt::skip]
const SHOWN_OF_PAYMENTS: &[&str] = &[
    "method", "status", "captured", "refunded", "charged_back", "goodwill", "written_off",
    "owed_to_guest", "owed_by_guest",
];
/// Only staff write the reason of a step.
const SHOWN_OF_STEPS: &[&str] =
    &["number", "kind", "result", "amount", "by_hand", "at", "reverses", "reason"];

/// One page; it may be short although `next_cursor` is set.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct History {
    /// `None` if the node does not have it, or not any more.
    pub now: Option<Value>,
    /// Newest first.
    pub changes: Vec<Step>,
    pub next_cursor: Option<String>,
    /// Changes up to this time may have expired or be lost.
    pub complete_since: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Step {
    /// The index of its log entry.
    pub entry: u64,
    /// What was asked for, while the log has that entry.
    pub command: Option<String>,
    #[serde(flatten)]
    pub record: AuditRecord,
}

pub(super) async fn read(
    State(state): State<AppState>,
    Query(params): Query<AuditParams>,
) -> Result<Json<History>, Problem> {
    let mut search = state.search_audit(&params)?;
    let filter = &mut search.query.filter;
    let now = match (&*std::mem::take(&mut filter.subjects), filter.night.take()) {
        (&[id], None) if params.hold.is_some() => hold(&state, HoldId(id), filter),
        (&[id], None) if params.booking.is_some() => booking(&state, BookingId(id), filter).await?,
        (&[id], Some(night)) => cell(&state, RoomTypeId(id), night, filter)?,
        _ => {
            let detail = "must come with `night`, unless `hold` or `booking` is given alone";
            return Err(Problem::field("?room_type", "field.invalid", detail).of_request());
        }
    };
    let (viewer, found) = search.run(|viewer, found| (viewer, found)).await?;
    let with_commands = move || {
        let page = viewer.page(&found);
        let mut changes = Vec::new();
        for (change, record) in found.changes.iter().zip(page.items) {
            let entry = change.position.index;
            let command = record.trace_id.as_ref().map(|it| log::command_of(&state, entry, it));
            changes.push(Step { entry, command: command.transpose()?.flatten(), record });
        }
        let next_cursor = page.next_cursor;
        let complete_since = page.complete_since;
        Ok(Json(History { now, changes, next_cursor, complete_since }))
    };
    log::from_disk(with_commands).await
}

/// This and the next two narrow `filter` to one thing, and return its present state.
fn hold(state: &AppState, id: HoldId, filter: &mut Filter) -> Option<Value> {
    filter.subjects.push(id.0);
    let (hold, hotel) = state.on_behalf_of(&Principal::operator()).visible_hold(Some(id)).ok()?;
    let names = Names::of(state.reader(), &hotel, &hold.terms);
    let mut view = json!(HoldView::of(&hold, hold.status_at(state.now_ms()), &names));
    view["total"] = view["quote"]["total"].take();
    Some(shown(&view))
}

async fn booking(
    state: &AppState,
    id: BookingId,
    filter: &mut Filter,
) -> Result<Option<Value>, Problem> {
    let found = match state.on_behalf_of(&Principal::operator()).visible_booking(id).await {
        Err(Error::NotFound(_)) => None,
        found => Some(found?),
    };
    // The id of its hold finds the changes of both.
    filter.subjects.push(found.as_ref().map_or(id.0, |it| it.booking.terms.id.0));
    Ok(found.map(|it| shown(&json!(show_booking(&state.app, &it.hotel, &it.booking)))))
}

fn cell(
    state: &AppState,
    id: RoomTypeId,
    night: Night,
    filter: &mut Filter,
) -> Result<Option<Value>, Problem> {
    let reader = state.reader();
    let room_type = reader.room_type_by_id(id).ok_or_else(|| Problem::not_found("room_type"))?;
    filter.hotel = reader.hotel(room_type.hotel).map(|hotel| hotel.id.0);
    filter.cell = Some((id, night));
    let version = holdfast_api_types::position::position_text(reader.promised_at(room_type.ix));
    let cell = reader.cells(room_type.ix, night, night).pop();
    Ok(cell.map(|(_, cell)| {
        let given = reader.out_of_order(room_type.ix).given(night, cell);
        json!(CellView::of(&id.to_string(), night, cell, given, &version))
    }))
}

fn shown(view: &Value) -> Value {
    let pick = |from: &Value, names: &[&str]| -> Value {
        names.iter().map(|name| (*name, from[name].clone())).filter(|it| !it.1.is_null()).collect()
    };
    let mut shown = pick(view, SHOWN);
    let lines = view["lines"].as_array().into_iter().flatten();
    shown["lines"] = lines.map(|line| pick(line, SHOWN_OF_LINES)).collect();
    for name in ["cancellation", "no_show"] {
        if view[name].is_object() {
            shown[name] = pick(&view[name], SHOWN_OF_SETTLEMENTS);
        }
    }
    if let Some(steps) = view["payment"]["steps"].as_array() {
        shown["payment"] = pick(&view["payment"], SHOWN_OF_PAYMENTS);
        shown["payment_steps"] = steps.iter().map(|step| pick(step, SHOWN_OF_STEPS)).collect();
    }
    shown
}
