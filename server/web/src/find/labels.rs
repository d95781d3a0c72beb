//! The words for what hotels have, and short forms of prices and places.

use std::fmt::Display;

use holdfast_app::gazetteer::{Destination, Gazetteer, Kind, distance_km};
use holdfast_contract::destination::DestinationKind;
use holdfast_contract::language::Language;
use holdfast_contract::money::Money;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::iso4217;

use super::filters::minor_units;
use crate::prelude::*;

/// From this number of rooms down, an offer says how many are left.
const FEW_ROOMS: u32 = 5;

pub fn hotels(v: &Visit, number: impl Display) -> String {
    v.plural(number, v.t("{0} hotel"), v.t("{0} hotels"))
}

pub fn stars(v: &Visit, number: impl Display) -> String {
    v.plural(number, v.t("{0} star"), v.t("{0} stars"))
}

pub fn left(v: &Visit, rooms: u32) -> Option<String> {
    (rooms <= FEW_ROOMS).then(|| v.t("{0} left").with(rooms))
}

/// `2 × Deluxe`; one stands alone.
pub fn times(number: u16, name: &str) -> String {
    if number == 1 { name.to_owned() } else { format!("{number} × {name}") }
}

/// `฿1,235`: rounded up to whole units, so that it never promises too little.
pub fn rounded(v: &Visit, money: &Money) -> String {
    in_whole_units(money, v.language)
}

/// The same without the currency.
pub fn whole(money: &Money) -> String {
    let text = in_whole_units(money, Language::En);
    text.trim_start_matches(|letter: char| !letter.is_ascii_digit()).to_owned()
}

fn in_whole_units(money: &Money, language: Language) -> String {
    let unit = iso4217::find(&money.currency).map_or(1, minor_units);
    let amount = money.amount.saturating_add(unit - 1) / unit * unit;
    let text = Money { amount, ..money.clone() }.display(language);
    text.rsplit_once('.').filter(|_| unit > 1).map_or(&*text, |(whole, _)| whole).to_owned()
}

pub fn rate_note(v: &Visit, source: &str, date: impl Display) -> String {
    let text = v.t("Amounts with ≈ are converted by the rates of {0} from {1}. You pay in the hotel's currency.");
    text.with(v.date(date)).with(source)
}

/// `Patong, Phuket`: the nearest town or beach that the hotel lies in, and its province.
pub fn locality(v: &Visit, hotel: &Hotel) -> String {
    let (draft, places) = (&hotel.draft, Gazetteer::get());
    let point = (f64::from(draft.lat_e6) / 1e6, f64::from(draft.lon_e6) / 1e6);
    let is_town = |it: &&Destination| {
        it.province == draft.province && matches!(it.kind, Kind::City | Kind::Area)
    };
    let towns = places.destinations().iter().filter(is_town);
    let towns = towns.map(|town| (distance_km(point, (town.lat, town.lon)), town));
    let town = towns.filter(|(km, town)| *km <= town.radius_km).min_by(|a, b| a.0.total_cmp(&b.0));
    let province = places.province(draft.province);
    let province = province.map_or("", |it| v.language.one_of(it.name_th, it.name_en));
    match town.map(|(_, town)| v.language.one_of(town.name_th, town.name_en)) {
        Some(town) if town != province => format!("{town}, {province}"),
        _ => province.to_owned(),
    }
}

pub fn destination_kind(v: &Visit, kind: &DestinationKind) -> &'static str {
    match kind {
        DestinationKind::Province => v.t("Province"),
        DestinationKind::City => v.t("Town"),
        DestinationKind::Area => v.t("Neighbourhood"),
        DestinationKind::District => v.t("District"),
        DestinationKind::Hotel => v.t("Hotel"),
    }
}

pub fn meals(v: &Visit, word: &str) -> &'static str {
    match word {
        "breakfast" => v.t("Breakfast included"),
        "half_board" => v.t("Half board"),
        "full_board" => v.t("Full board"),
        "all_inclusive" => v.t("All inclusive"),
        _ => v.t("No meals"),
    }
}

pub fn property_type(v: &Visit, word: &str) -> &'static str {
    match word {
        "resort" => v.t("Resort"),
        "hostel" => v.t("Hostel"),
        "guesthouse" => v.t("Guesthouse"),
        "apartment" => v.t("Apartment"),
        "serviced_apartment" => v.t("Serviced apartment"),
        "villa" => v.t("Villa"),
        "boutique" => v.t("Boutique hotel"),
        "homestay" => v.t("Homestay"),
        "bungalow" => v.t("Bungalow"),
        "motel" => v.t("Motel"),
        "lodge" => v.t("Lodge"),
        _ => v.t("Hotel"),
    }
}

pub fn bed<'w>(v: &Visit, word: &'w str) -> &'w str {
    match word {
        "single" => v.t("Single bed"),
        "double" => v.t("Double bed"),
        "twin" => v.t("Twin bed"),
        "queen" => v.t("Queen bed"),
        "king" => v.t("King bed"),
        "super_king" => v.t("Super king bed"),
        "bunk" => v.t("Bunk bed"),
        "sofa" => v.t("Sofa"),
        "sofa_bed" => v.t("Sofa bed"),
        "day_bed" => v.t("Day bed"),
        "futon" => v.t("Futon"),
        "tatami" => v.t("Tatami"),
        "crib" => v.t("Cot"),
        "water_bed" => v.t("Water bed"),
        _ => word,
    }
}

pub fn amenity<'w>(v: &Visit, word: &'w str) -> &'w str {
    match word {
        "wifi" => v.t("Wi-Fi"),
        "parking" => v.t("Parking"),
        "pool" => v.t("Swimming pool"),
        "gym" => v.t("Fitness centre"),
        "spa" => v.t("Spa"),
        "restaurant" => v.t("Restaurant"),
        "bar" => v.t("Bar"),
        "breakfast" => v.t("Breakfast available"),
        "air_conditioning" => v.t("Air conditioning"),
        "kitchen" => v.t("Kitchen"),
        "kitchenette" => v.t("Kitchenette"),
        "laundry" => v.t("Laundry service"),
        "airport_shuttle" => v.t("Airport shuttle"),
        "beach_access" => v.t("Beach access"),
        "beachfront" => v.t("Beachfront"),
        "family_rooms" => v.t("Family rooms"),
        "kids_club" => v.t("Kids' club"),
        "pet_friendly" => v.t("Pets welcome"),
        "wheelchair_access" => v.t("Wheelchair access"),
        "elevator" => v.t("Lift"),
        "garden" => v.t("Garden"),
        "terrace" => v.t("Terrace"),
        "sauna" => v.t("Sauna"),
        "hot_tub" => v.t("Hot tub"),
        "massage" => v.t("Massage"),
        "room_service" => v.t("Room service"),
        "front_desk_24h" => v.t("24-hour front desk"),
        "business_center" => v.t("Business centre"),
        "meeting_rooms" => v.t("Meeting rooms"),
        "ev_charging" => v.t("EV charging"),
        "bicycle_rental" => v.t("Bicycles"),
        "non_smoking" => v.t("Non-smoking rooms"),
        "smoking_area" => v.t("Smoking area"),
        _ => further_amenity(v, word),
    }
}

fn further_amenity<'w>(v: &Visit, word: &'w str) -> &'w str {
    match word {
        "balcony" => v.t("Balcony"),
        "sea_view" => v.t("Sea view"),
        "mountain_view" => v.t("Mountain view"),
        "river_view" => v.t("River view"),
        "city_view" => v.t("City view"),
        "pool_view" => v.t("Pool view"),
        "garden_view" => v.t("Garden view"),
        "bathtub" => v.t("Bathtub"),
        "tv" => v.t("Television"),
        "minibar" => v.t("Minibar"),
        "safe" => v.t("In-room safe"),
        "desk" => v.t("Writing desk"),
        "coffee_maker" => v.t("Coffee maker"),
        "fridge" => v.t("Fridge"),
        "microwave" => v.t("Microwave"),
        "washing_machine" => v.t("Washing machine"),
        "hair_dryer" => v.t("Hair dryer"),
        "private_bathroom" => v.t("Private bathroom"),
        "shared_bathroom" => v.t("Shared bathroom"),
        "private_pool" => v.t("Private pool"),
        "prayer_room" => v.t("Prayer room"),
        "halal_food" => v.t("Halal food"),
        "vegetarian_food" => v.t("Vegetarian food"),
        "golf" => v.t("Golf"),
        "tennis" => v.t("Tennis court"),
        "diving" => v.t("Diving"),
        "water_sports" => v.t("Water sports"),
        _ => word,
    }
}
