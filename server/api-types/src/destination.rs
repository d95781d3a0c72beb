//! Suggestions of places and hotels.

use std::sync::Arc;

use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::language::Language;
use super::page::{self, digest_of};
use super::text::Text;
use crate::gazetteer::{Destination, Gazetteer, Kind, SCORE_BYTES};
use crate::limits::{DESTINATION_QUERY_CHARS_MAX, DESTINATIONS_DEFAULT};
use crate::message;
use crate::problem::Problem;

/// What the user has typed so far.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct DestinationsParams {
    /// The beginning of a name, in Thai or English.
    #[param(example = "phu")]
    pub q: String,
    /// Page size, 1 to 200. Default 10.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page, with the same `q`.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// The last suggestion of the previous page.
#[derive(Debug)]
pub struct Last {
    score: [u8; SCORE_BYTES],
    id: String,
}

impl Last {
    pub fn rank(&self) -> Rank<'_> {
        let hotel = self.id.parse().map(Named::Hotel);
        (self.score, hotel.unwrap_or(Named::Place(&self.id)))
    }
}

impl DestinationsParams {
    /// Checks the text, and returns the page size.
    pub fn check(&self) -> Result<usize, Problem> {
        let most = DESTINATION_QUERY_CHARS_MAX;
        if self.q.chars().count() > most {
            let detail = message!("must have at most {most} characters", most);
            return Err(Problem::field("?q", "text.too_long", detail));
        }
        page::limit(self.limit.or(Some(DESTINATIONS_DEFAULT)))
    }

    /// The suggestion after which the page begins.
    pub fn last(&self) -> Result<Option<Last>, Problem> {
        let Some(cursor) = &self.cursor else { return Ok(None) };
        let (key, id) = page::decode_named::<14>(cursor).ok_or_else(page::bad_cursor)?;
        let [a, b, c, d, e, f, g, h, score @ ..] = key;
        // Scores for another text cannot be compared.
        if [a, b, c, d, e, f, g, h] != digest_of(&self.q) {
            return Err(page::foreign_cursor());
        }
        Ok(Some(Last { score, id }))
    }

    /// The bytes of a cursor at this suggestion.
    pub fn key_of(&self, (score, id): Rank<'_>) -> Vec<u8> {
        let id = match id {
            Named::Place(id) => id.to_owned(),
            Named::Hotel(id) => id.to_string(),
        };
        [&digest_of(&self.q), &score[..], id.as_bytes()].concat()
    }
}

/// One suggestion.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct DestinationView {
    /// Use this for `destination=` in a search.
    #[schema(example = "prv_83")]
    pub id: String,
    pub kind: Kind,
    pub name: Text,
    /// The name in the requested language, followed by its province if that differs.
    #[schema(example = "Patong, Phuket")]
    pub display_name: String,
    #[schema(example = "TH-83")]
    pub province: String,
    pub lat: f64,
    pub lon: f64,
}

impl DestinationView {
    pub fn of(suggested: &Suggested, language: Language) -> Self {
        match suggested {
            Suggested::Place(place) => Self::of_place(place, language),
            Suggested::Hotel(hotel) => Self::of_hotel(hotel, language),
        }
    }

    fn of_place(place: &Destination, language: Language) -> Self {
        let name = language.one_of(place.name_th, place.name_en);
        Self {
            id: place.id.clone(),
            kind: place.kind,
            name: Text { th: place.name_th.to_owned(), en: place.name_en.to_owned() },
            display_name: with_province(name, place.province, language),
            province: format!("TH-{:02}", place.province),
            lat: place.lat,
            lon: place.lon,
        }
    }

    fn of_hotel(hotel: &Hotel, language: Language) -> Self {
        let draft = &hotel.draft;
        Self {
            id: hotel.id.to_string(),
            kind: Kind::Hotel,
            name: Text::from(&draft.name),
            display_name: with_province(language.of(&draft.name), draft.province, language),
            province: format!("TH-{:02}", draft.province),
            lat: f64::from(draft.lat_e6) / 1e6,
            lon: f64::from(draft.lon_e6) / 1e6,
        }
    }
}

/// `Patong, Phuket`; a name that equals its province stands alone.
fn with_province(name: &str, code: u8, language: Language) -> String {
    let province = Gazetteer::get().province(code);
    let province = province.map_or("", |found| language.one_of(found.name_th, found.name_en));
    if province.is_empty() || province == name {
        name.to_owned()
    } else {
        format!("{name}, {province}")
    }
}

/// The sort key of a suggestion: its score, then the id of a place or the age of a hotel.
pub type Rank<'a> = ([u8; SCORE_BYTES], Named<'a>);

/// The id of a place or a hotel.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Named<'a> {
    Place(&'a str),
    Hotel(HotelId),
}

/// A suggested place or hotel.
#[derive(Debug, Clone)]
pub enum Suggested {
    Place(&'static Destination),
    Hotel(Arc<Hotel>),
}
