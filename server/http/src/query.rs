//! Query strings: as strict as bodies, with problem documents for errors.
//!
//! `known` refuses unknown parameters for all operations.

pub mod known;
mod pairs;

use axum::extract::{FromRequestParts, Path as AxumPath};
use holdfast_api_types::problem::Problem;
use holdfast_engine::Night;
use http::request::Parts;
use serde::de::DeserializeOwned;

use self::pairs::{Fault, Pairs};

/// The query string as `T`; unknown parameters are refused if `T` says so.
#[derive(Debug)]
pub struct Query<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for Query<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        parse_query(parts.uri.query().unwrap_or_default()).map(Self)
    }
}

/// Reads a query string, without its `?`.
pub fn parse_query<T: DeserializeOwned>(query: &str) -> Result<T, Problem> {
    T::deserialize(Pairs::of(query)).map_err(refused)
}

/// Reads a date from a query parameter.
pub fn date(pointer: &str, text: &str) -> Result<Night, Problem> {
    text.parse::<Night>().map_err(|error| Problem::field(pointer, "date.invalid", error))
}

fn refused(fault: Fault) -> Problem {
    let name = fault.name.unwrap_or_default();
    Problem::field(&format!("?{name}"), fault.code, fault.detail).of_request()
}

/// An id in the path. An invalid id is unknown, so the reply is 404.
#[derive(Debug)]
pub struct Id<T>(pub T);

impl<T: IdKind, S: Send + Sync> FromRequestParts<S> for Id<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let AxumPath(text) = AxumPath::<String>::from_request_parts(parts, state)
            .await
            .map_err(|_| Problem::not_found(T::NAME).of_request())?;
        text.parse().map(Self).map_err(|_| Problem::not_found(T::NAME).of_request())
    }
}

/// An id that can be part of a path.
pub trait IdKind: std::str::FromStr {
    /// Its name in a 404.
    const NAME: &'static str;
}

macro_rules! id_kinds {
    ($($id:ty => $name:literal,)+) => {$(
        impl IdKind for $id {
            const NAME: &'static str = $name;
        }
    )+};
}

id_kinds! {
    holdfast_engine::ids::HotelId => "hotel",
    holdfast_engine::ids::RoomTypeId => "room_type",
    holdfast_engine::ids::RatePlanId => "rate_plan",
    holdfast_engine::ids::ImportId => "import",
    holdfast_engine::ids::HoldId => "hold",
    holdfast_engine::ids::BookingId => "booking",
    holdfast_api_types::receipt::ReceiptId => "receipt",
    holdfast_api_types::photo::PhotoId => "photo",
    holdfast_api_types::moderation::AdditionId => "addition",
    holdfast_engine::ids::BlockId => "block",
    holdfast_engine::ids::WaitId => "waitlist",
    holdfast_engine::ids::PartnerId => "partner",
    holdfast_engine::ids::UserId => "user",
    holdfast_engine::ids::SessionId => "session",
    holdfast_engine::ids::InvitationId => "invitation",
    holdfast_engine::ids::ApiKeyId => "api_key",
    holdfast_engine::ids::SavedSearchId => "saved_search",
    holdfast_engine::ids::ChangeId => "change",
    holdfast_api_types::webhook::WebhookId => "webhook",
}
