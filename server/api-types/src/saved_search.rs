//! Saved searches: a search with a name, and whether a fall of its price is mailed.
//!
//! **Invariant:** a saved query is checked by the same code as the parameters of `GET /v1/search`.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::SavedSearchId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::limits::{NAME_GRAPHEMES_MAX, SAVED_QUERY_BYTES_MAX};
use crate::problem::Problem;
use crate::rate_plan::MealPlan;
use crate::search::request::SearchRequest;
use crate::search::{SearchParams, SortWord};
use crate::text::check_line;
use crate::words::PropertyType;
use crate::{instant, message};

/// A search to save.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedSearchBody {
    /// Your name for it, 1 to 200 visible characters.
    #[schema(min_length = 1)]
    pub name: String,
    pub search: SavedQuery,
    /// Whether to mail you when its lowest price falls. Default `false`.
    #[serde(default)]
    pub notify: bool,
}

/// The parameters of `GET /v1/search`, without `limit`, `cursor` and `lang`.
// It is stored as JSON: never remove or rename a field.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedQuery {
    #[serde(skip_serializing_if = "Option::is_none")]
    destination: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    bbox: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    near: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 0, maximum = 500)]
    radius_km: Option<f64>,
    check_in: String,
    check_out: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    rooms: Option<u16>,
    /// Adults in all rooms together. Default 2 per room.
    #[serde(skip_serializing_if = "Option::is_none")]
    adults: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    children_ages: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(schema_with = crate::stay::party_schema)]
    party: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    currency: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    min_price: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_price: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    stars: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    amenities: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<PropertyType>)]
    property_type: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    meal_plan: Option<MealPlan>,
    /// Only offers with free cancellation at the time of booking.
    #[serde(skip_serializing_if = "Option::is_none")]
    free_cancellation: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sort: Option<SortWord>,
}

/// A saved search.
#[derive(Serialize, ToSchema)]
pub struct SavedSearchView {
    #[schema(example = "sav_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub name: String,
    pub search: SavedQuery,
    /// Whether a fall of its lowest price is mailed, once your address is verified.
    pub notify: bool,
    pub created_at: String,
}

impl SavedSearchBody {
    /// What is stored, and the search that it means.
    pub fn check(&self) -> Result<(SavedSearchDraft, SearchRequest), Problem> {
        let mut check = Check::new();
        let name = check_line("/name", &self.name, 1..=NAME_GRAPHEMES_MAX, &mut check);
        // Serializing our own types cannot fail.
        let query = serde_json::to_string(&self.search).unwrap_or_default();
        if query.len() > SAVED_QUERY_BYTES_MAX {
            let detail = message!("must have at most {most} bytes", most = SAVED_QUERY_BYTES_MAX);
            check.fault("/search", "text.too_long", detail);
        }
        let asked = self.search.clone().params().check();
        for error in asked.as_ref().err().into_iter().flat_map(|problem| &problem.errors) {
            let pointer = error.pointer.replacen('?', "/search/", 1);
            check.fault(&pointer, &error.code, error.message.clone());
        }
        check.finish()?;
        Ok((SavedSearchDraft { name, query, notify: self.notify }, asked?))
    }
}

impl SavedQuery {
    /// The query of a draft that [`SavedSearchBody::check`] has made.
    pub fn of(draft: &SavedSearchDraft) -> Result<Self, Problem> {
        serde_json::from_str(&draft.query).map_err(|_| Problem::internal())
    }

    /// The parameters of its first page.
    pub fn params(self) -> SearchParams {
        SearchParams {
            destination: self.destination,
            bbox: self.bbox,
            near: self.near,
            radius_km: self.radius_km,
            check_in: self.check_in,
            check_out: self.check_out,
            rooms: self.rooms,
            adults: self.adults,
            children_ages: self.children_ages,
            party: self.party,
            currency: self.currency,
            min_price: self.min_price,
            max_price: self.max_price,
            stars: self.stars,
            amenities: self.amenities,
            property_type: self.property_type,
            meal_plan: self.meal_plan,
            free_cancellation: self.free_cancellation,
            sort: self.sort,
            limit: None,
            cursor: None,
            lang: None,
        }
    }
}

impl SavedSearchView {
    pub fn of(
        id: SavedSearchId,
        created_ms: LogTimeMs,
        draft: &SavedSearchDraft,
    ) -> Result<Self, Problem> {
        Ok(Self {
            id: id.to_string(),
            name: draft.name.clone(),
            search: SavedQuery::of(draft)?,
            notify: draft.notify,
            created_at: instant::utc(created_ms),
        })
    }
}

/// What a user saves. It is personal data.
#[derive(Clone, Encode, Decode)]
pub struct SavedSearchDraft {
    pub name: String,
    /// The parameters as JSON; see [`SavedQuery`].
    pub query: String,
    /// Whether a fall of its price is mailed.
    pub notify: bool,
}
