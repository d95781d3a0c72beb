//! What a hotel needs before guests can see it: something to book, and a location in its province.

use holdfast_api_types::error::{Error, Missing};
use holdfast_api_types::hotel::km_outside_province;
use holdfast_engine::catalogue::{Hotel, HotelStatus, Offering};

use crate::app::App;

/// Refuses to put a hotel on sale that guests could not book.
pub(crate) fn check(app: &App, hotel: &Hotel) -> Result<(), Error> {
    let mut missing = Vec::new();
    if app.room_types_of(hotel).next().is_none() {
        missing.push(Missing::RoomType);
    } else if hotel.offerings.is_empty() {
        missing.push(Missing::RatePlan);
    }
    let [lat, lon] = [hotel.draft.lat_e6, hotel.draft.lon_e6].map(|e6| f64::from(e6) / 1e6);
    let away_km = km_outside_province(hotel.draft.province, lat, lon);
    missing.extend(away_km.map(|away_km| Missing::Province { away_km }));
    if missing.is_empty() { Ok(()) } else { Err(Error::HotelIncomplete(missing)) }
}

/// Refuses to remove the last offering of a hotel that is on sale.
pub(crate) fn check_without(hotel: &Hotel, gone: impl Fn(&Offering) -> bool) -> Result<(), Error> {
    let is_last = || !hotel.offerings.is_empty() && hotel.offerings.iter().all(gone);
    if hotel.status != HotelStatus::Live || !is_last() { Ok(()) } else { Err(Error::LastOffering) }
}

impl App {
    /// Whether one of the next `nights` has both a price and rooms.
    pub fn has_night_to_sell(&self, hotel: &Hotel, nights: u16) -> bool {
        let from = hotel.zone.night_at(self.now_ms());
        let to = from.plus(nights);
        hotel.offerings.iter().any(|offering| {
            let cells = self.reader().cells(offering.room_type, from, to);
            let mut nights = cells.iter().zip(self.reader().rates(offering.rate_plan, from, to));
            nights.any(|((_, cell), (_, rate))| cell.limit() > 0 && rate.price().is_some())
        })
    }
}
