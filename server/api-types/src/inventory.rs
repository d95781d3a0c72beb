//! The inventory that partners read back, and the range of nights that they ask for.

use holdfast_engine::Night;
use holdfast_engine::inventory::{Cell, Given};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::language::Language;
use crate::limits::{INVENTORY_NIGHTS_MAX, INVENTORY_PAGE_DEFAULT};
use crate::problem::Problem;
use crate::{message, page};

/// A room type, by its position, and one of its nights.
pub type CellKey = (u32, Night);

/// The range of nights.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Range {
    #[param(example = "2027-04-01", format = Date)]
    pub(crate) from: String,
    /// Inclusive.
    #[param(example = "2027-04-30", format = Date)]
    pub(crate) to: String,
    /// The counts as they were at this moment of the last 35 days, also of nights that are over.
    #[param(format = DateTime)]
    pub as_of: Option<String>,
    /// Page size, 1 to 200. Default: the whole range, up to 20,000 items.
    pub(crate) limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub(crate) cursor: Option<String>,
    #[param(inline)]
    #[expect(dead_code, reason = "accepted and without effect")]
    pub(crate) lang: Option<Language>,
}

impl Range {
    pub fn nights(&self) -> Result<(Night, Night), Problem> {
        nights(&self.from, &self.to)
    }

    pub fn page_size(&self) -> Result<usize, Problem> {
        self.limit.map_or(Ok(INVENTORY_PAGE_DEFAULT), |limit| page::limit(Some(limit)))
    }

    /// The last item of the previous page.
    pub fn after(&self) -> Result<Option<CellKey>, Problem> {
        let Some(cursor) = &self.cursor else { return Ok(None) };
        let [a, b, c, d, night @ ..] = page::decode_cursor::<6>(cursor)?;
        Ok(Some((u32::from_be_bytes([a, b, c, d]), Night(u16::from_be_bytes(night)))))
    }
}

/// The bytes of a cursor at this cell.
pub fn key((room_type, night): CellKey) -> [u8; 6] {
    let [a, b, c, d] = room_type.to_be_bytes();
    let [e, f] = night.0.to_be_bytes();
    [a, b, c, d, e, f]
}

/// Reads `?from` and `?to`.
pub fn nights(from: &str, to: &str) -> Result<(Night, Night), Problem> {
    let from = parse_night("?from", from)?;
    let to = parse_night("?to", to)?;
    if to < from {
        return Err(Problem::field("?to", "date.order", "must not be before `from`"));
    }
    if usize::from(to.0 - from.0) >= INVENTORY_NIGHTS_MAX {
        let detail = message!("at most {most} nights per request", most = INVENTORY_NIGHTS_MAX);
        return Err(Problem::field("?to", "field.range", detail));
    }
    Ok((from, to))
}

/// Reads a date, or refuses the field at `pointer`.
pub fn parse_night(pointer: &str, text: &str) -> Result<Night, Problem> {
    text.parse::<Night>().map_err(|error| Problem::field(pointer, "date.invalid", error))
}

/// The inventory of one room type on one night.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct CellView {
    pub room_type_id: String,
    #[schema(example = "2027-04-13", format = Date)]
    pub night: String,
    /// Rooms that the hotel offers, without those that are out of order.
    pub allotment: u32,
    /// Rooms that cannot be let.
    pub out_of_order: u32,
    /// Set aside for groups.
    pub blocked: u32,
    /// Rooms in active holds.
    pub held: u32,
    /// Rooms in bookings.
    pub sold: u32,
    /// Rooms that may be sold beyond the allotment.
    pub overbook: u32,
    pub closed: bool,
    /// `max(0, allotment + overbook - blocked - held - sold)`, 0 when closed.
    pub available: u32,
    /// Use this as `as_of_version` when you write `available`.
    pub version: String,
}

impl CellView {
    pub fn of(room_type_id: &str, night: Night, cell: Cell, given: Given, version: &str) -> Self {
        Self {
            room_type_id: room_type_id.to_owned(),
            night: night.to_string(),
            allotment: cell.allotment(),
            out_of_order: given.withdrawn(),
            blocked: cell.blocked(),
            held: cell.held(),
            sold: cell.sold(),
            overbook: cell.overbook(),
            closed: cell.closed(),
            available: cell.available(),
            version: version.to_owned(),
        }
    }
}
