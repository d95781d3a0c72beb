//! The waitlist: wait for rooms, read the entry, leave.

use axum::extract::State;
use holdfast_api_types::check::Check;
use holdfast_api_types::error::refused::product_ids;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_api_types::hold::{HoldBody, WaitBody};
use holdfast_api_types::instant;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_api_types::shown::Shown;
use holdfast_engine::command::HoldLine;
use holdfast_engine::ids::{RatePlanId, RoomTypeId, WaitId};
use holdfast_engine::limits::{HOLD_TTL_S_MIN, WAITLIST_OFFER_S_MAX};
use holdfast_engine::waitlist::{Entry, Status};
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::Id;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

/// An entry in a hotel's waitlist.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct WaitlistView {
    #[schema(example = "wl_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    #[schema(value_type = WaitlistStatus)]
    pub status: String,
    /// The offer: a normal hold, to be booked before it expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hold_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booking_id: Option<String>,
    pub hotel_id: String,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    /// The requested rooms.
    pub lines: Vec<WaitlistLine>,
    /// How long an offer will be valid, in seconds.
    pub ttl_s: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_reference: Option<String>,
    #[schema(format = DateTime)]
    pub created_at: String,
}

/// The status of a waitlist entry.
#[derive(ToSchema)]
#[schema(rename_all = "snake_case")]
#[expect(dead_code, reason = "the words of `WaitlistView::status`")]
enum WaitlistStatus {
    Waiting,
    /// Rooms are on hold for the guest; see `hold_id`.
    Offered,
    /// The offer was booked; see `booking_id`.
    Used,
    /// The offer expired.
    Lapsed,
    /// The guest has left the waitlist.
    Cancelled,
    /// Sales for these dates have ended; there will be no offer.
    Closed,
}

/// A number of requested rooms; their price is set with the offer.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct WaitlistLine {
    #[schema(value_type = String)]
    pub room_type_id: Option<Shown<RoomTypeId>>,
    #[schema(value_type = String)]
    pub rate_plan_id: Option<Shown<RatePlanId>>,
    pub quantity: u16,
    /// Per room.
    pub adults: u8,
    /// Years, per room.
    pub children_ages: Vec<u8>,
}

fn lines(state: &AppState, entry: &Entry) -> Vec<WaitlistLine> {
    let line = |line: &HoldLine| {
        let ids = product_ids(state.reader(), line.room_type, line.rate_plan);
        let (room_type_id, rate_plan_id) = (ids.room_type.map(Shown), ids.rate_plan.map(Shown));
        let (quantity, adults) = (line.quantity, line.adults);
        let children_ages = line.children.clone();
        WaitlistLine { room_type_id, rate_plan_id, quantity, adults, children_ages }
    };
    entry.wish.lines.iter().map(line).collect()
}

/// An entry with its public ids.
pub fn view(state: &AppState, entry: &Entry) -> Result<WaitlistView, Problem> {
    let hotel = state.reader().hotel(entry.wish.hotel).ok_or_else(Problem::internal)?;
    let (status, hold, booking) = match entry.status {
        Status::Waiting => ("waiting", None, None),
        Status::Offered(hold) => ("offered", Some(hold), None),
        Status::Used(booking) => ("used", Some(entry.wish.id), Some(booking)),
        Status::Lapsed => ("lapsed", Some(entry.wish.id), None),
        Status::Cancelled => ("cancelled", None, None),
        Status::Closed => ("closed", None, None),
    };
    Ok(WaitlistView {
        id: entry.id.to_string(),
        status: status.to_owned(),
        hold_id: hold.map(|hold| hold.to_string()),
        booking_id: booking.map(|booking| booking.to_string()),
        hotel_id: hotel.id.to_string(),
        check_in: entry.wish.stay.check_in.to_string(),
        check_out: entry.wish.stay.check_out.to_string(),
        lines: lines(state, entry),
        ttl_s: entry.wish.ttl_s,
        client_reference: entry.wish.client_reference.clone(),
        created_at: instant::local(entry.created_ms, &hotel.zone),
    })
}

/// Join a waitlist
///
/// For rooms that cannot be held now. First come, first served. An offer is a hold of up to two
/// hours (`ttl_s`) at the price of that time.
#[utoipa::path(post, path = "/v1/waitlist", tag = "guests", request_body = WaitBody,
    params(("Idempotency-Key" = String, Header)), security(("bearer" = [])),
    responses((status = 201, body = WaitlistView), (status = "default", body = Document)))]
pub async fn join(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    Json(body): Json<HoldBody>,
) -> Result<Reply, Problem> {
    let draft = HoldBody { ttl_s: None, ..body.clone() }.check()?;
    let mut check = Check::new();
    let asked = body.ttl_s.unwrap_or(WAITLIST_OFFER_S_MAX);
    let ttl_s = check.range("/ttl_s", asked, HOLD_TTL_S_MIN..=WAITLIST_OFFER_S_MAX);
    if body.block_id.is_some() {
        check.fault("/block_id", "field.unknown", "rooms of a block have no waitlist");
    }
    check.finish()?;
    let key = key.bind(state.sealer(), &principal, &(draft.meaning(), ttl_s));
    let draft = HoldDraft { ttl_s, ..draft };
    let joined = state.on_behalf_of(&principal).join_waitlist(&draft, key).await;
    let joined = joined.map_err(|error| Problem::from(error).of_stay(&draft))?;
    let view = view(&state, &joined.made)?;
    let place = format!("/v1/waitlist/{}", view.id);
    Ok(Reply::new(StatusCode::CREATED, &view).location(&place).done(&joined))
}

/// Read a waitlist entry
///
/// Returns its status, and the hold if there is an offer.
#[utoipa::path(get, path = "/v1/waitlist/{id}", tag = "guests", params(("id" = String, Path)),
    security(("bearer" = [])),
    responses((status = 200, body = WaitlistView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<WaitId>,
) -> Result<Reply, Problem> {
    let entry = state.on_behalf_of(&principal).waitlist_entry(id)?;
    Ok(Reply::ok(&view(&state, &entry)?))
}

/// Leave a waitlist
///
/// An offer that was not booked is released.
#[utoipa::path(delete, path = "/v1/waitlist/{id}", tag = "guests", params(("id" = String, Path)),
    security(("bearer" = [])),
    responses((status = 200, body = WaitlistView), (status = "default", body = Document)))]
pub async fn leave(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<WaitId>,
) -> Result<Reply, Problem> {
    let left = state.on_behalf_of(&principal).leave_waitlist(id).await?;
    Ok(Reply::ok(&view(&state, &left.made)?).done(&left))
}
