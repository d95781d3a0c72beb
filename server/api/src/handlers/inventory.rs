//! The inventory of a hotel: the counters of every room type and night.

use axum::extract::State;
use holdfast_api_types::inventory::CellView;
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_api_types::page::{self, Page};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::Night;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Manager;
use holdfast_http::limits::{INVENTORY_NIGHTS_MAX, INVENTORY_PAGE_DEFAULT};
use holdfast_http::query::{Id, Query, date};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::inventory::CellPlace;
use serde::Deserialize;

/// The range of nights.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Range {
    #[param(example = "2027-04-01", format = Date)]
    from: String,
    /// Inclusive.
    #[param(example = "2027-04-30", format = Date)]
    to: String,
    /// Page size, 1 to 200. Default: the whole range, up to 20,000 items.
    limit: Option<usize>,
    /// `next_cursor` of the previous page.
    cursor: Option<String>,
    #[param(inline)]
    #[expect(dead_code, reason = "accepted and without effect")]
    lang: Option<Language>,
}

impl Range {
    pub(super) fn nights(&self) -> Result<(Night, Night), Problem> {
        nights(&self.from, &self.to)
    }

    pub(super) fn page_size(&self) -> Result<usize, Problem> {
        self.limit.map_or(Ok(INVENTORY_PAGE_DEFAULT), |limit| page::limit(Some(limit)))
    }

    /// The last item of the previous page.
    pub(super) fn after(&self) -> Result<Option<CellPlace>, Problem> {
        let Some(cursor) = &self.cursor else { return Ok(None) };
        let [a, b, c, d, night @ ..] = page::decode_cursor::<6>(cursor)?;
        Ok(Some((u32::from_be_bytes([a, b, c, d]), Night(u16::from_be_bytes(night)))))
    }
}

pub(super) fn key((room_type, night): CellPlace) -> [u8; 6] {
    let ([a, b, c, d], [e, f]) = (room_type.to_be_bytes(), night.0.to_be_bytes());
    [a, b, c, d, e, f]
}

/// Reads `?from` and `?to`.
pub(super) fn nights(from: &str, to: &str) -> Result<(Night, Night), Problem> {
    let (from, to) = (date("?from", from)?, date("?to", to)?);
    if to < from {
        return Err(Problem::field("?to", "date.order", "must not be before `from`"));
    }
    if usize::from(to.0 - from.0) >= INVENTORY_NIGHTS_MAX {
        let detail = message!("at most {most} nights per request", most = INVENTORY_NIGHTS_MAX);
        return Err(Problem::field("?to", "field.range", detail));
    }
    Ok((from, to))
}

/// Read the inventory
///
/// Sorted by room type, oldest first, then by night. Past nights and nights beyond the horizon are
/// left out.
#[utoipa::path(get, path = "/v1/hotels/{id}/inventory", tag = "partners",
    params(("id" = String, Path), Range),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = Page<CellView>), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(range): Query<Range>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let (from, to) = range.nights()?;
    let most = range.page_size()?;
    let after = range.after()?;
    let cells = state.app.inventory_cells(&hotel, from, to, after);
    let cells = cells.map(|(place, cell)| (key(place), cell));
    Ok(Reply::ok(&page::cut(most, cells)))
}
