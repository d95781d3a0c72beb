//! Fetches the names, codes and currencies by which a table may refer to hotels.

use holdfast_api_types::ari::format::{Directory, Hotels, RatePlanEntry, RoomTypeEntry};
use holdfast_api_types::text;
use holdfast_engine::catalogue::Text;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::iso4217;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::remote::Patience;
use crate::limits::ARI_HOTELS_KNOWN_MAX;
use crate::{Client, Error};

#[derive(Deserialize)]
struct Page {
    items: Vec<Item>,
    next_cursor: Option<String>,
}

/// A hotel, a room type or a rate plan.
#[derive(Deserialize)]
struct Item {
    id: String,
    name: text::Text,
    code: Option<String>,
    currency: Option<String>,
    derived_from: Option<IgnoredAny>,
    max_adults: Option<u8>,
    base_occupancy: Option<u8>,
}

impl Item {
    fn name(&self) -> Text {
        Text { th: self.name.th.clone(), en: self.name.en.clone() }
    }
}

/// The chosen hotel, or else those of the partner; none if it has too many, or for an admin.
pub async fn fetch(
    client: &Client,
    patience: &mut Patience,
    chosen: Option<HotelId>,
) -> anyhow::Result<Hotels> {
    let hotels: Vec<Item> = if let Some(id) = chosen {
        vec![patience.get(client, format!("/v1/hotels/{id}")).await?]
    } else {
        let path = format!("/v1/hotels?limit={ARI_HOTELS_KNOWN_MAX}");
        let is_forbidden = |error: &anyhow::Error| {
            matches!(error.downcast_ref::<Error>(), Some(Error::Refused { status: 403, .. }))
        };
        match patience.get::<Page>(client, path).await {
            Ok(Page { items, next_cursor: None }) => items,
            Err(error) if !is_forbidden(&error) => return Err(error),
            _ => return Ok(Hotels::default()),
        }
    };
    let mut directories = Vec::new();
    for hotel in hotels {
        let Some(currency) = hotel.currency.as_deref().and_then(iso4217::find) else {
            anyhow::bail!("the currency of {} is unknown to this program", hotel.id);
        };
        let path = format!("/v1/hotels/{}/room-types", hotel.id);
        let mut room_types = Vec::new();
        for room_type in patience.get::<Page>(client, path).await?.items {
            let path = format!("/v1/room-types/{}/rate-plans", room_type.id);
            let plans = patience.get::<Page>(client, path).await?.items;
            let plans = plans.into_iter().map(|plan| RatePlanEntry {
                name: plan.name(),
                is_derived: plan.derived_from.is_some(),
                base_adults: plan.base_occupancy.or(room_type.max_adults).unwrap_or(u8::MAX),
                id: plan.id,
                code: plan.code,
            });
            room_types.push(RoomTypeEntry {
                name: room_type.name(),
                id: room_type.id,
                code: room_type.code,
                rate_plans: plans.collect(),
            });
        }
        directories.push(Directory { name: hotel.name(), id: hotel.id, currency, room_types });
    }
    Ok(Hotels::listed(directories))
}
