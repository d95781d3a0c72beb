//! Why a stay cannot be booked, and the nearest stays that can.

use holdfast_engine::party::Party;
use holdfast_engine::promo::PromoCode;
use holdfast_engine::stay::Stay;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::language::Language;
use super::money::Money;
use super::promo::asked_code;
use super::stay::{PartyParams, check_asked};
use crate::problem::{Blocker, Problem};

/// The stay to explain.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ExplainParams {
    #[param(example = "2027-04-13", format = Date)]
    pub check_in: String,
    #[param(example = "2027-04-15", format = Date)]
    pub check_out: String,
    /// Rooms of one type. Default 1.
    pub rooms: Option<u16>,
    /// Adults in all rooms together. Default 2 per room.
    pub adults: Option<u16>,
    /// Ages of the children in all rooms together, in years.
    #[param(example = "5,8")]
    pub children_ages: Option<String>,
    /// The guests of each room, instead of `rooms`, `adults` and `children_ages`. Repeat it for
    /// each room: the number of adults, then a hyphen and the ages of the children
    /// (`party=2-5,8&party=1`). Without it, the guests are distributed over the rooms at the lowest
    /// price.
    #[param(schema_with = super::stay::party_schema)]
    #[serde(default)]
    pub party: Vec<String>,
    /// Only this room type. Default: all.
    pub room_type_id: Option<String>,
    /// Only this rate plan. Default: all.
    pub rate_plan_id: Option<String>,
    /// A promotion code of the hotel's partner.
    #[param(example = "SONGKRAN")]
    pub promo_code: Option<String>,
    /// Page size, 1 to 200. Default 200.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

impl ExplainParams {
    pub fn check(&self) -> Result<(Stay, Party, Option<PromoCode>), Problem> {
        let dates = (self.check_in.as_str(), self.check_out.as_str());
        let params = PartyParams {
            rooms: self.rooms,
            adults: self.adults,
            children_ages: self.children_ages.as_deref(),
            party: &self.party,
        };
        let (stay, party) = check_asked(dates, params)?;
        Ok((stay, party, asked_code(self.promo_code.as_deref())?))
    }
}

/// One combination of room type and rate plan.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ExplainedView {
    pub room_type_id: String,
    pub rate_plan_id: String,
    /// Whether it can be booked.
    pub available: bool,
    /// Why it cannot be booked, by night and by where the restriction was set. A page lists at most
    /// 10,000 blockers, evenly divided among its items. That is enough for all but the largest
    /// hotels, and always for a single rate plan.
    pub blockers: Vec<Blocker>,
    /// The number of further blockers that are not listed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub more_blockers: Option<u32>,
}

/// The number of blockers that are not listed, if there are any.
#[must_use]
pub fn more_blockers(count: usize) -> Option<u32> {
    (count > 0).then(|| u32::try_from(count).unwrap_or(u32::MAX))
}

/// A stay that can be booked.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct NearestView {
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    pub nights: u16,
    /// Absent if the stay has several lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub room_type_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_plan_id: Option<String>,
    /// Price of all rooms and nights, including taxes.
    pub total: Money,
    /// The larger shift of check-in and check-out, in nights.
    pub distance_nights: u16,
}

/// Whether a stay can be booked, and if not, why.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct ExplainView {
    pub hotel_id: String,
    #[schema(format = Date)]
    pub check_in: String,
    #[schema(format = Date)]
    pub check_out: String,
    pub nights: u16,
    pub rooms: u16,
    /// Whether any selected room type and rate plan can be booked, on this page or another.
    pub available: bool,
    /// By room type, then rate plan; the oldest first.
    pub offers: Vec<ExplainedView>,
    /// `null` on the last page.
    pub next_cursor: Option<String>,
    /// At most five stays, nearest first, then cheapest: the same length up to 14 nights away, up
    /// to 7 nights longer or shorter, or another room type or rate plan on the same dates.
    pub nearest: Vec<NearestView>,
}
