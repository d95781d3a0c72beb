//! What a hotel needs before guests can see it: something to book, and a location in its province.

use holdfast_api_types::error::{Error, Missing};
use holdfast_api_types::gazetteer::Gazetteer;
use holdfast_api_types::limits::HOTEL_TO_PROVINCE_KM_MAX;
use holdfast_engine::Reader;
use holdfast_engine::catalogue::{Hotel, HotelStatus, Offering};

/// Refuses to put a hotel on sale that guests could not book.
pub(crate) fn check(reader: &Reader, hotel: &Hotel) -> Result<(), Error> {
    let missing = missing(reader, hotel);
    if missing.is_empty() { Ok(()) } else { Err(Error::HotelIncomplete(missing)) }
}

/// Refuses to remove the last offering of a hotel that is on sale.
pub(crate) fn check_without(hotel: &Hotel, gone: impl Fn(&Offering) -> bool) -> Result<(), Error> {
    let is_last = || !hotel.offerings.is_empty() && hotel.offerings.iter().all(gone);
    if hotel.status != HotelStatus::Live || !is_last() { Ok(()) } else { Err(Error::LastOffering) }
}

fn missing(reader: &Reader, hotel: &Hotel) -> Vec<Missing> {
    let mut missing = Vec::new();
    let mut room_types = hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix));
    if !room_types.any(|room_type| !room_type.removed) {
        missing.push(Missing::RoomType);
    } else if hotel.offerings.is_empty() {
        missing.push(Missing::RatePlan);
    }
    missing.extend(outside(hotel).map(|away_km| Missing::Province { away_km }));
    missing
}

/// How far a hotel is outside its province, in kilometres.
fn outside(hotel: &Hotel) -> Option<f64> {
    let draft = &hotel.draft;
    let point = (f64::from(draft.lat_e6) / 1e6, f64::from(draft.lon_e6) / 1e6);
    let away = Gazetteer::get().distance_to_province_km(draft.province, point);
    away.filter(|away| *away > HOTEL_TO_PROVINCE_KM_MAX)
}
