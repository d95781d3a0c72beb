//! Reads stored ARI back, as lines or as digests.
//!
//! **Invariant:** both count as streams of their organisation, and read one calendar in a turn.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_app::error::{Error, Thing};
use holdfast_app::waits;
use holdfast_ari::limits::TURN_BYTES;
use holdfast_ari::{Digest, Export, Selection};
use holdfast_contract::ari::{
    DigestParams, DigestParts, DigestView, ExportFormat, ExportParams, Line, Selected,
};
use holdfast_contract::problem::{Document, Problem};
use holdfast_engine::catalogue::Hotel;
use http::{HeaderMap, header};
use tokio::task::yield_now;

use super::bounds::Bounds;
use super::replies::{self, Gone, Replies};
use super::{CSV, NDJSON, open_stream, source_name};
use crate::auth::{Manager, Principal};
use crate::envelope::streamed;
use crate::query::Query;
use crate::query::date;
use crate::reply::Reply;
use crate::state::AppState;

/// Read availability, rates and inventory back
///
/// Streams what is stored as lines that `POST /v1/ari` accepts: for each room type its rooms, then
/// the prices and restrictions of each rate plan. Consecutive equal nights share a line. Sending
/// the lines back changes nothing. Prices of derived rate plans are left out, because they cannot
/// be written.
///
/// The lines include every change up to `Engine-Index`, and may include later ones.
#[utoipa::path(get, path = "/v1/ari", tag = "ari", params(ExportParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses(
        (status = 200, description = "The stored values.",
            content((Line = "application/x-ndjson"), (String = "text/csv"))),
        (status = "default", body = Document)))]
pub async fn export(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<ExportParams>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let selection = select(&state, &principal, params.selected())?;
    let source = source_name(params.source.as_deref())?;
    let last_seq = principal.org.and_then(|org| state.reader().source_seq(org, &source));
    let format = params.format.unwrap_or_else(|| accepted(&headers));
    let export = Export::new(format, params.daily, last_seq.unwrap_or(0));
    let body = stream(&state, &principal, selection, export)?;
    let media = match format {
        ExportFormat::Ndjson => NDJSON,
        _ => "text/csv;charset=utf-8",
    };
    Ok((streamed(media), body).into_response())
}

/// The selected values as a spreadsheet, for pages.
pub fn spreadsheet(
    state: &AppState,
    principal: &Principal,
    asked: Selected<'_>,
    is_daily: bool,
) -> Result<Body, Problem> {
    let export = Export::new(ExportFormat::Spreadsheet, is_daily, 0);
    stream(state, principal, select(state, principal, asked)?, export)
}

fn stream(
    state: &AppState,
    principal: &Principal,
    selection: Selection,
    export: Export,
) -> Result<Body, Problem> {
    let (replies, body) = replies::channel(&Bounds::default(), open_stream(state, principal.org)?);
    state.lanes().bulk().handle().spawn(write(state.clone(), selection, export, replies));
    Ok(body)
}

fn accepted(headers: &HeaderMap) -> ExportFormat {
    let accept = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let first = accept.unwrap_or_default().split([',', ';']).next().unwrap_or_default();
    if first.trim().eq_ignore_ascii_case(CSV) { ExportFormat::Csv } else { ExportFormat::Ndjson }
}

async fn write(
    state: AppState,
    selection: Selection,
    mut export: Export,
    replies: Replies,
) -> Result<(), Gone> {
    let mut text = export.head();
    for calendar in selection.calendars() {
        let turn = state.streams().turn().await;
        export.write(&calendar, &mut text);
        drop(turn);
        if text.len() >= TURN_BYTES {
            replies.send(std::mem::take(&mut text)).await?;
        }
        yield_now().await;
    }
    replies.send(text).await?;
    replies.taken().await
}

/// Compare availability, rates and inventory
///
/// Returns 64 bits that stand for all stored values of the selection, and the same for each of its
/// parts. Compute them from your own data as `docs/guides/ari.md` describes. Three calls find a
/// difference: by month, then that month by room type, then that room type by night. Holds and
/// bookings do not change a digest.
#[utoipa::path(get, path = "/v1/ari/digest", tag = "ari", params(DigestParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = DigestView), (status = "default", body = Document)))]
pub async fn digest(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<DigestParams>,
) -> Result<Reply, Problem> {
    let selection = select(&state, &principal, params.selected())?;
    let nights = (selection.from, selection.to);
    let digest = Digest::new(nights, params.by.unwrap_or_default(), params.fields.as_deref())?;
    let place = open_stream(&state, principal.org)?;
    Ok(Reply::ok(&add_up(&state, selection, digest, place).await?))
}

/// The digest of all that is stored for one hotel, for pages. It is short, so it is no stream.
pub async fn digest_of_hotel(
    state: &AppState,
    principal: &Principal,
    hotel: &str,
) -> Result<String, Problem> {
    let asked = Selected { hotel: Some(hotel), room_type: None, from: None, to: None };
    let selection = select(state, principal, asked)?;
    let digest = Digest::new((selection.from, selection.to), DigestParts::default(), None)?;
    Ok(add_up(state, selection, digest, ()).await?.digest)
}

/// `place` is kept until the work has ended, even if its request has.
async fn add_up(
    state: &AppState,
    selection: Selection,
    mut digest: Digest,
    place: impl Send + 'static,
) -> Result<DigestView, Problem> {
    let streams = Arc::clone(state.streams());
    let work = async move {
        let _place = place;
        for calendar in selection.calendars() {
            let turn = streams.turn().await;
            digest.add(&calendar);
            drop(turn);
            yield_now().await;
        }
        Ok(digest.view())
    };
    waits::outside(state.lanes().bulk().run(work)).await
}

/// The selected calendars, on the nights that can still be written at all of their hotels.
fn select(
    state: &AppState,
    principal: &Principal,
    asked: Selected<'_>,
) -> Result<Selection, Problem> {
    let reader = state.reader().clone();
    let mut hotels = hotels(state, principal, asked.hotel)?;
    let own = |id: &str| {
        let found = id.parse().ok().and_then(|id| reader.room_type_by_id(id));
        let is_selected = |ix| hotels.iter().any(|hotel| hotel.ix == ix);
        found
            .filter(|it| !it.removed && is_selected(it.hotel))
            .ok_or(Error::NotFound(Thing::RoomType))
    };
    let room_type = asked.room_type.map(own).transpose()?;
    hotels.retain(|hotel| room_type.as_ref().is_none_or(|it| it.hotel == hotel.ix));
    let from = asked.from.map(|text| date("?from", text)).transpose()?;
    let to = asked.to.map(|text| date("?to", text)).transpose()?;
    if from.zip(to).is_some_and(|(from, to)| to < from) {
        return Err(Problem::field("?to", "date.order", "must not be before `from`"));
    }
    let (first, end) = reader.window().unwrap_or_default();
    let todays = hotels.iter().map(|hotel| hotel.zone.night_at(state.app().now_ms()));
    let from = todays.chain(from).fold(first, Ord::max);
    let to = to.unwrap_or(end).min(end.minus(1));
    Ok(Selection { reader, hotels, room_type: room_type.map(|it| it.ix), from, to })
}

fn hotels(
    state: &AppState,
    principal: &Principal,
    ids: Option<&str>,
) -> Result<Vec<Arc<Hotel>>, Problem> {
    let Some(ids) = ids else {
        let org = principal
            .org
            .ok_or_else(|| Problem::field("?hotel", "field.required", "required for admins"))?;
        let all = state.reader().hotels_of(org);
        return Ok(all.iter().filter_map(|ix| state.reader().hotel(*ix)).collect());
    };
    let own = |id: &str| {
        let id = id.parse().map_err(|_| Error::NotFound(Thing::Hotel))?;
        state.on_behalf_of(principal).own_hotel(id)
    };
    let mut hotels = ids.split(',').map(own).collect::<Result<Vec<_>, _>>()?;
    hotels.sort_by_key(|hotel| hotel.ix);
    hotels.dedup_by_key(|hotel| hotel.ix);
    Ok(hotels)
}
