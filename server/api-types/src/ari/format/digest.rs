//! Digests of stored values, which a partner's own program can compute too (`docs/guides/ari.md`).
//!
//! A digest is a sum with one term for each value of each night, so it depends neither on order nor
//! on how nights are grouped. It detects drift; it is no defence against a forger.

use std::collections::BTreeMap;
use std::num::Wrapping;

use sha2::{Digest as _, Sha256};

use crate::ari::format::csv::Column;
use crate::ari::format::stored::{Calendar, Nights};
use crate::ari::{DigestParts, DigestView, Line};
use crate::check::parse_minute;
use crate::message;
use crate::problem::Problem;

/// The fields that have terms.
const FIELDS: [Column; 16] = [
    Column::Allotment,
    Column::Overbook,
    Column::OutOfOrder,
    Column::Price,
    Column::Closed,
    Column::ClosedToArrival,
    Column::ClosedToDeparture,
    Column::MinStayArrival,
    Column::MaxStayArrival,
    Column::MinStayThrough,
    Column::MaxStayThrough,
    Column::MinAdvance,
    Column::MaxAdvance,
    Column::ReleaseDays,
    Column::ReleaseTime,
    Column::OccupancyPrices,
];

/// The digest of the calendars that were added so far.
pub struct Digest {
    nights: Nights,
    by: DigestParts,
    fields: Vec<Column>,
    by_night: Vec<Wrapping<u64>>,
    by_id: BTreeMap<String, Wrapping<u64>>,
}

impl Digest {
    /// `fields` are names separated by commas; 422 for an unknown one.
    pub fn new(nights: Nights, by: DigestParts, fields: Option<&str>) -> Result<Self, Problem> {
        let known = FIELDS.map(Column::name);
        let names = fields.map_or_else(|| known.to_vec(), |names| names.split(',').collect());
        if !names.iter().all(|name| known.contains(name)) {
            let detail = message!("must be some of {names}", names = known.join(", "));
            return Err(Problem::field("?fields", "word.unknown", detail));
        }
        let fields = FIELDS.into_iter().filter(|field| names.contains(&field.name())).collect();
        let by_night = nights.0.until(nights.1.plus(1)).map(|_| Wrapping(0)).collect();
        Ok(Self { nights, by, fields, by_night, by_id: BTreeMap::new() })
    }

    /// `calendar` must be of a selection with the same nights.
    pub fn add(&mut self, calendar: &Calendar<'_>) {
        let hotel = calendar.hotel.id.to_string();
        let room_type = calendar.room_type.as_ref().map_or(hotel.clone(), |it| it.id.to_string());
        let id = calendar.rate_plan.as_ref().map_or(room_type.clone(), |it| it.id.to_string());
        let keys: Vec<_> = self.fields.iter().map(|&field| (field, key(&id, field))).collect();
        let mut sum = Wrapping(0);
        calendar.runs(|(from, to), line| {
            for &(field, key) in &keys {
                values(field, &line, |value| {
                    for night in from.0..=to.0 {
                        let term = term(key, night, value);
                        self.by_night[usize::from(night - self.nights.0.0)] += term;
                        sum += term;
                    }
                });
            }
        });
        match self.by {
            DigestParts::Hotel => *self.by_id.entry(hotel).or_default() += sum,
            DigestParts::RoomType => *self.by_id.entry(room_type).or_default() += sum,
            DigestParts::Month | DigestParts::Night => {}
        }
    }

    pub fn view(self) -> DigestView {
        let (from, to) = self.nights;
        let mut parts = self.by_id;
        for (night, sum) in from.until(to.plus(1)).zip(&self.by_night) {
            let mut date = night.to_string();
            match self.by {
                DigestParts::Month => date.truncate("YYYY-MM".len()),
                DigestParts::Night => {}
                DigestParts::Hotel | DigestParts::RoomType => break,
            }
            *parts.entry(date).or_default() += sum;
        }
        let hex = |sum: Wrapping<u64>| format!("{sum:016x}");
        let parts = parts.into_iter().filter(|(_, sum)| sum.0 != 0);
        DigestView {
            from: from.to_string(),
            to: to.to_string(),
            digest: hex(self.by_night.iter().sum()),
            parts: parts.map(|(name, sum)| (name, hex(sum))).collect(),
        }
    }
}

/// Visits a field's values as integers. What a night has before anybody writes it is no value.
fn values(field: Column, line: &Line<'_>, visit: impl FnMut(i64)) {
    let unless_zero = |value: Option<i64>| value.filter(|value| *value != 0);
    let flag = |flag: Option<bool>| unless_zero(flag.map(i64::from));
    let days = |days: Option<Option<i64>>| days.map(|days| days.unwrap_or(-1));
    let value = match field {
        Column::Allotment => unless_zero(line.allotment),
        Column::Overbook => unless_zero(line.overbook),
        Column::OutOfOrder => unless_zero(line.out_of_order),
        Column::Price => line.price,
        Column::Closed => flag(line.closed),
        Column::ClosedToArrival => flag(line.closed_to_arrival),
        Column::ClosedToDeparture => flag(line.closed_to_departure),
        Column::MinStayArrival => line.min_stay_arrival,
        Column::MaxStayArrival => line.max_stay_arrival,
        Column::MinStayThrough => line.min_stay_through,
        Column::MaxStayThrough => line.max_stay_through,
        Column::MinAdvance => days(line.min_advance),
        Column::MaxAdvance => days(line.max_advance),
        Column::ReleaseDays => days(line.release_days),
        Column::ReleaseTime => {
            unless_zero(line.release_time.as_deref().and_then(parse_minute).map(i64::from))
        }
        Column::OccupancyPrices => {
            let prices = line.occupancy_prices.iter().flatten();
            return prices.map(|it| (i64::from(it.adults) << 32) + it.price).for_each(visit);
        }
        _ => None,
    };
    value.into_iter().for_each(visit);
}

fn key(id: &str, field: Column) -> u64 {
    let hash = Sha256::digest([id, field.name()].join("/"));
    hash.iter().take(8).fold(0, |key, byte| key << 8 | u64::from(*byte))
}

fn term(key: u64, night: u16, value: i64) -> u64 {
    mix(mix(key.wrapping_add(night.into())).wrapping_add_signed(value))
}

/// The finaliser of SplitMix64 (Steele, Lea and Flood, 2014). It is a bijection, so another value
/// always gives another term.
fn mix(mut bits: u64) -> u64 {
    bits = (bits ^ bits >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ bits >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ bits >> 31
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_engine::Night;

    #[test]
    fn terms_are_those_of_the_published_test_vectors() {
        let vectors = include_str!("../../../../../docs/guides/ari.md")
            .split("### Test vectors")
            .nth(1)
            .unwrap();
        let quoted: Vec<_> = vectors.split('`').collect();
        let mut sum = Wrapping(0_u64);
        for row in quoted[2].lines().filter(|line| line.starts_with('|')).skip(2) {
            let cells: Vec<_> = row.split('|').map(str::trim).collect();
            let key = key(quoted[1], Column::named(cells[1]).unwrap());
            let term = term(key, cells[2].parse::<Night>().unwrap().0, cells[3].parse().unwrap());
            assert_eq!(format!("{term:016x}"), cells[4]);
            sum += term;
        }
        assert_eq!(format!("{sum:016x}"), quoted[3]);
    }
}
