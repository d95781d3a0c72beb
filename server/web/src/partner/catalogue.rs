//! A partner's catalogue: the organisation, its hotels, room types, rate plans and photos.
//!
//! **Invariant:** an edit names the version that its form showed, and changes only that form's fields.

mod editor;
mod example;
mod hotel;
mod labels;
mod money;
mod organisation;
mod overview;
mod photos;
mod plan_form;
mod rate_plans;
mod room_types;
mod typed;

use axum::extract::{FromRequestParts, Path};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use http::request::Parts;

use crate::prelude::*;

pub fn router() -> Router {
    organisation::router()
        .merge(overview::router())
        .merge(hotel::router())
        .merge(money::router())
        .merge(room_types::router())
        .merge(rate_plans::router())
        .merge(photos::router())
}

/// The ids in a path: of a hotel, and of something in it.
struct Within(HotelId, String);

impl<S: Send + Sync> FromRequestParts<S> for Within {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let path = Path::<(String, String)>::from_request_parts(parts, state).await.ok();
        let ids = path.and_then(|Path((hotel, item))| Some(Self(hotel.parse().ok()?, item)));
        ids.ok_or_else(|| Problem::not_found("hotel"))
    }
}

/// The address of a hotel's overview, with `rest` after it.
fn address(hotel: &Hotel, rest: impl std::fmt::Display) -> String {
    format!("/partner/hotels/{}{rest}", hotel.id)
}
