//! Short forms of counts, prices and places.

use std::fmt::Display;

use holdfast_api_types::gazetteer::{Destination, Gazetteer, Kind};
use holdfast_api_types::language::Language;
use holdfast_api_types::money::Money;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::iso4217;

use super::filters::minor_units;
use crate::prelude::*;

/// From this number of rooms down, an offer says how many are left.
const FEW_ROOMS: u32 = 5;

pub fn hotels(ctx: &PageContext, number: impl Display) -> String {
    ctx.plural(number, ctx.t("{0} hotel"), ctx.t("{0} hotels"))
}

pub fn stars(ctx: &PageContext, number: impl Display) -> String {
    ctx.plural(number, ctx.t("{0} star"), ctx.t("{0} stars"))
}

pub fn left(ctx: &PageContext, rooms: u32) -> Option<String> {
    (rooms <= FEW_ROOMS).then(|| ctx.t("{0} left").with(rooms))
}

/// `2 × Deluxe`; one stands alone.
pub fn times(number: u16, name: &str) -> String {
    if number == 1 { name.to_owned() } else { format!("{number} × {name}") }
}

/// `฿1,235`: rounded up to whole units, so that it never promises too little.
pub fn rounded(ctx: &PageContext, money: &Money) -> String {
    in_whole_units(money, ctx.language)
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

pub fn rate_note(ctx: &PageContext, source: &str, date: impl Display) -> String {
    let text = ctx.t("Amounts with ≈ are converted by the rates of {0} from {1}. You pay in the hotel's currency.");
    text.with(ctx.date(date)).with(source)
}

/// `Patong, Phuket`: the nearest town or beach that the hotel lies in, and its province.
pub fn locality(ctx: &PageContext, hotel: &Hotel) -> String {
    locality_in(ctx, hotel, Gazetteer::get().town_of(hotel))
}

/// The same for a hotel whose town is known.
pub fn locality_in(ctx: &PageContext, hotel: &Hotel, town: Option<&Destination>) -> String {
    let province = ctx.province(hotel.draft.province);
    match town.map(|town| ctx.language.one_of(town.name_th, town.name_en)) {
        Some(town) if town != province => format!("{town}, {province}"),
        _ => province.to_owned(),
    }
}

pub fn destination_kind(ctx: &PageContext, kind: &Kind) -> &'static str {
    match kind {
        Kind::Province => ctx.t("Province"),
        Kind::City => ctx.t("Town"),
        Kind::Area => ctx.t("Neighbourhood"),
        Kind::District => ctx.t("District"),
        Kind::Hotel => ctx.t("Hotel"),
    }
}
