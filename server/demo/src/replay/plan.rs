//! What to send, in which order: hotels, room types with their rooms, and the days.
//!
//! A day has two rounds: first the bookings made that day, then that day's cancellations, each in
//! file order. A round ends before the next starts, so with any concurrency a cancellation follows
//! its booking, and the peak of needed rooms is at the end of a day's bookings. Invariant: without
//! `rooms`, every stay finds a room in whatever order a round runs.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use anyhow::bail;

use super::demand::{Demand, Stay};
use super::occupancy::Occupancy;

/// Most rooms per cell.
pub const ROOMS_PER_TYPE_MAX: u32 = 4_095;

#[derive(Debug)]
pub struct Plan {
    pub hotels: Vec<HotelPlan>,
    pub room_types: Vec<RoomTypePlan>,
    /// In file order, as in the demand.
    pub stays: Vec<PlannedStay>,
    pub days: Vec<Day>,
    /// Nights from the first arrival to the last departure.
    pub nights: usize,
    /// The day that is shifted to tomorrow.
    pub first_arrival: i32,
}

#[derive(Debug)]
pub struct HotelPlan {
    pub name: String,
    pub longest_stay: u32,
}

#[derive(Debug, Default)]
pub struct RoomTypePlan {
    pub hotel: usize,
    pub code: String,
    pub adults_max: u32,
    /// Children and babies together.
    pub children_max: u32,
    pub people_max: u32,
    /// Rooms needed to accept every stay.
    pub peak: u32,
    /// Rooms on sale.
    pub rooms: u32,
}

#[derive(Debug)]
pub struct PlannedStay {
    pub line: u64,
    pub room_type: usize,
    /// Nights after the first arrival.
    pub from: usize,
    pub nights: usize,
    pub adults: u32,
    pub children: u32,
    pub babies: u32,
}

impl PlannedStay {
    pub fn span(&self) -> Range<usize> {
        self.from..self.from + self.nights
    }
}

/// Indexes into [`Plan::stays`].
#[derive(Debug, Default)]
pub struct Day {
    pub booked: Vec<usize>,
    pub cancelled: Vec<usize>,
}

impl Plan {
    /// Plans `demand` with the rooms it needs, or with `rooms` in total.
    pub fn new(demand: &Demand, rooms: Option<u32>) -> anyhow::Result<Self> {
        let stays = &demand.stays;
        let Some(first_arrival) = stays.iter().map(|stay| stay.arrival).min() else {
            bail!("the file contains no stay that a hotel could accept");
        };
        let (hotels, mut room_types) = hotels_and_room_types(stays);
        let mut type_at = BTreeMap::new();
        for (at, kind) in room_types.iter().enumerate() {
            type_at.insert((hotels[kind.hotel].name.as_str(), kind.code.as_str()), at);
        }
        let planned: Vec<PlannedStay> = stays
            .iter()
            .map(|stay| PlannedStay {
                line: stay.line,
                room_type: type_at[&(stay.hotel.as_str(), stay.room_type.as_str())],
                from: stay.arrival.abs_diff(first_arrival) as usize,
                nights: stay.nights as usize,
                adults: stay.adults,
                children: stay.children,
                babies: stay.babies,
            })
            .collect();
        let nights = planned.iter().map(|stay| stay.span().end).max().unwrap_or(0);
        let days = days(stays);
        set_peaks(&mut room_types, &planned, &days, nights);
        set_rooms(&mut room_types, rooms)?;
        Ok(Self { hotels, room_types, stays: planned, days, nights, first_arrival })
    }

    pub fn rooms(&self) -> u32 {
        self.room_types.iter().map(|kind| kind.rooms).sum()
    }

    /// Rooms needed to accept every stay.
    pub fn rooms_for_all(&self) -> u32 {
        self.room_types.iter().map(|kind| kind.peak).sum()
    }

    pub fn cancellations(&self) -> usize {
        self.days.iter().map(|day| day.cancelled.len()).sum()
    }
}

/// The hotels and room types of `stays`, sorted by name.
fn hotels_and_room_types(stays: &[Stay]) -> (Vec<HotelPlan>, Vec<RoomTypePlan>) {
    let names: BTreeSet<&str> = stays.iter().map(|stay| stay.hotel.as_str()).collect();
    let mut hotels = Vec::new();
    let mut room_types = Vec::new();
    for (hotel, name) in names.into_iter().enumerate() {
        let mut longest_stay = 0;
        let mut kinds: BTreeMap<&str, RoomTypePlan> = BTreeMap::new();
        for stay in stays.iter().filter(|stay| stay.hotel == name) {
            longest_stay = longest_stay.max(stay.nights);
            let kind = kinds.entry(&stay.room_type).or_insert_with(|| RoomTypePlan {
                hotel,
                code: stay.room_type.clone(),
                ..RoomTypePlan::default()
            });
            let minors = stay.children + stay.babies;
            kind.adults_max = kind.adults_max.max(stay.adults);
            kind.children_max = kind.children_max.max(minors);
            kind.people_max = kind.people_max.max(stay.adults + minors);
        }
        hotels.push(HotelPlan { name: name.to_owned(), longest_stay });
        room_types.extend(kinds.into_values());
    }
    (hotels, room_types)
}

fn days(stays: &[Stay]) -> Vec<Day> {
    let mut days: BTreeMap<i32, Day> = BTreeMap::new();
    for (at, stay) in stays.iter().enumerate() {
        days.entry(stay.booked_on).or_default().booked.push(at);
        if let Some(day) = stay.cancelled_on {
            days.entry(day).or_default().cancelled.push(at);
        }
    }
    days.into_values().collect()
}

fn set_peaks(room_types: &mut [RoomTypePlan], stays: &[PlannedStay], days: &[Day], nights: usize) {
    let mut books = Occupancy::new(room_types.len(), nights);
    for day in days {
        for stay in day.booked.iter().map(|at| &stays[*at]) {
            books.add(stay.room_type, stay.span());
            let kind = &mut room_types[stay.room_type];
            kind.peak = kind.peak.max(books.fullest(stay.room_type, stay.span()));
        }
        for stay in day.cancelled.iter().map(|at| &stays[*at]) {
            books.take(stay.room_type, stay.span());
        }
    }
}

fn set_rooms(room_types: &mut [RoomTypePlan], rooms: Option<u32>) -> anyhow::Result<()> {
    let peaks: Vec<u32> = room_types.iter().map(|kind| kind.peak).collect();
    let shares = match rooms {
        None => peaks,
        Some(total) => share(total, &peaks)?,
    };
    for (kind, rooms) in room_types.iter_mut().zip(shares) {
        if rooms > ROOMS_PER_TYPE_MAX {
            bail!(
                "room type {} would have {rooms} rooms; the most is {ROOMS_PER_TYPE_MAX}: \
                 give fewer with --rooms",
                kind.code
            );
        }
        kind.rooms = rooms;
    }
    Ok(())
}

/// Distributes `total` rooms: one per room type, the rest in proportion to each peak beyond one, by
/// largest remainder, ties to the earlier. If `total` equals the sum of the peaks, the result is
/// the peaks.
fn share(total: u32, peaks: &[u32]) -> anyhow::Result<Vec<u32>> {
    let kinds = u32::try_from(peaks.len())?;
    let Some(rest) = total.checked_sub(kinds) else {
        bail!(
            "--rooms {total} is too few: the data has {kinds} room types, which need at least one \
             room each"
        );
    };
    let beyond: Vec<u64> = peaks.iter().map(|peak| u64::from(peak.saturating_sub(1))).collect();
    let weights =
        if beyond.iter().all(|weight| *weight == 0) { vec![1; peaks.len()] } else { beyond };
    let sum: u64 = weights.iter().sum();
    let mut shares = Vec::with_capacity(peaks.len());
    let mut remainders = Vec::with_capacity(peaks.len());
    for (at, weight) in weights.iter().enumerate() {
        let exact = u64::from(rest) * weight;
        shares.push(1 + u32::try_from(exact / sum)?);
        remainders.push((std::cmp::Reverse(exact % sum), at));
    }
    remainders.sort_unstable();
    let left = total - shares.iter().sum::<u32>();
    for (_, at) in remainders.into_iter().take(left as usize) {
        shares[at] += 1;
    }
    Ok(shares)
}

#[cfg(test)]
mod tests;
