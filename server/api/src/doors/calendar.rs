//! A hotel's calendar: up to a year of days in one request.

use axum::extract::State;
use holdfast_app::Error;
use holdfast_contract::calendar::{CalendarParams, CalendarView};
use holdfast_contract::language::Language;
use holdfast_contract::problem::{Document, Problem};
use holdfast_engine::calendar::Span;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::HeaderMap;

/// Read a hotel's calendar
///
/// For each day: the lowest price, the available rooms, and whether a stay can start or end there.
#[utoipa::path(get, path = "/v1/hotels/{id}/calendar", tag = "guests",
    params(("id" = String, Path), CalendarParams), security((), ("bearer" = [])),
    responses((status = 200, body = CalendarView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<CalendarParams>,
) -> Result<Reply, Problem> {
    let (from, to, adults) = params.check()?;
    let (hotel, _) = state.app().visible_hotel(principal.as_deref(), id)?;
    let reader = state.reader();
    let span = Span { hotel: hotel.ix, from, to, adults };
    let days =
        reader.calendar(span, state.now_ms()).map_err(|refused| Error::judged(refused, reader))?;
    let language = Language::choose(params.lang, &headers);
    let reply = Reply::ok(&CalendarView::of(&hotel, adults, &days, language)).language(language);
    Ok(reply.by_caller().kept(Keep::Reader))
}
