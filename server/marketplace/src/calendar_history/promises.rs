//! The holds and bookings in a hotel's history: the rooms that they had at a moment, and which of
//! them got a wrong price.

use std::collections::{HashMap, HashSet};
use std::ops::Range;

use holdfast_api_types::calendar::restore::MispricedBooking;
use holdfast_api_types::money::Money;
use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::RoomTypeId;
use holdfast_replication::feed::record::{Booking, BookingStatus, Changed, Line, Terms};
use holdfast_replication::feed::{Position, What};

use super::rewind::{Place, Rewind, Stop, first_kept};
use crate::audit::Topic;

/// While each night of a plan had a price that is taken back.
pub type WrongPrices = HashMap<Place, Vec<Range<Position>>>;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Count {
    Held,
    Sold,
}

impl Rewind<'_> {
    /// Turns the held and sold rooms back, after [`Self::values_to`].
    pub fn promises_to(&mut self, as_of: LogTimeMs) -> Result<(), Stop> {
        let nights = self.calendar.nights.from..=self.calendar.nights.to;
        let mut gained = HashMap::<(Place, Count), i32>::new();
        for topic in [Topic::Holds, Topic::Bookings] {
            let mut changes = self.all(topic, as_of)?;
            while let Some(change) = changes.next_older()? {
                moved_rooms(&change.what, |room_type, night, count, rooms| {
                    let Some(&row) = self.rows.get(&{ room_type.0 }) else { return };
                    let had_cell = night >= first_kept(change.at_ms)
                        || self.ended.get(&(row, night)).is_some_and(|end| change.position < *end);
                    if had_cell && nights.contains(&night) {
                        *gained.entry(((row, night), count)).or_default() += rooms;
                    }
                });
            }
        }
        for ((place, count), rooms) in gained {
            let cell = &mut self.at(place).cell;
            *cell = match count {
                Count::Held => cell.with_held(cell.held().saturating_add_signed(-rooms)),
                Count::Sold => cell.with_sold(cell.sold().saturating_add_signed(-rooms)),
            };
        }
        Ok(())
    }

    /// The newest first, without those that are cancelled or have given up those nights.
    pub fn mispriced(
        &self,
        since: LogTimeMs,
        wrong: &WrongPrices,
    ) -> Result<Vec<MispricedBooking>, Stop> {
        let mut holds = self.kept(Topic::Holds, since)?;
        let mut held_at = HashMap::new();
        while let Some(change) = holds.next_older()? {
            if let What::HoldCreated(it) = change.what {
                held_at.entry(it.terms.hold).or_insert(change.position);
            }
        }
        let mut changes = self.all(Topic::Bookings, since)?;
        let mut unlisted = HashMap::new();
        let mut found = Vec::new();
        while let Some(change) = changes.next_older()? {
            let Some(Changed { after, before }) = booking_in(&change.what) else { continue };
            let place = |(line, night): (&Line, Night)| {
                Some((*self.rows.get(&{ line.rate_plan.0 })?, night)).filter(|_| !line.agreed_price)
            };
            let (newest, kept) = unlisted.entry(after.id).or_insert_with(|| {
                (listed(after), room_nights(&after.terms).filter_map(place).collect::<HashSet<_>>())
            });
            // A booking has the prices of its hold, and a change those of its own time.
            let priced_at = match (before, held_at.get(&after.terms.hold)) {
                (None, Some(position)) => *position,
                (None, None) if holds.complete_since() <= since => continue,
                _ => change.position,
            };
            let mut added = HashMap::<_, i32>::new();
            for (version, sign) in before.iter().map(|it| (it, -1)).chain([(after, 1)]) {
                for (line, night) in room_nights(&version.terms) {
                    let place = place((line, night)).filter(|it| kept.contains(it));
                    *added.entry(place).or_default() += sign * i32::from(line.rooms);
                }
            }
            let times =
                added.iter().filter(|it| *it.1 > 0).filter_map(|it| wrong.get(it.0.as_ref()?));
            if times.flatten().any(|time| time.contains(&priced_at)) {
                found.extend(newest.take());
            }
        }
        Ok(found)
    }
}

fn listed(Booking { id, terms, status, .. }: &Booking) -> Option<MispricedBooking> {
    let is_free = terms.sale.as_ref().is_some_and(|sale| sale.complimentary);
    (!is_free && !matches!(status, BookingStatus::Cancelled(_))).then(|| MispricedBooking {
        id: id.to_string(),
        reference: id.reference(),
        check_in: terms.check_in.to_string(),
        check_out: terms.check_out.to_string(),
        total: Money::new(terms.total, terms.currency),
    })
}

fn booking_in(what: &What) -> Option<&Changed<Booking>> {
    match what {
        What::BookingConfirmed(it)
        | What::BookingChanged(it)
        | What::BookingCancelled(it)
        | What::BookingCheckedIn(it)
        | What::BookingCheckedOut(it)
        | What::BookingNoShow(it) => Some(it),
        _ => None,
    }
}

/// Visits what a change has added to the counts of each night.
fn moved_rooms(what: &What, mut add: impl FnMut(RoomTypeId, Night, Count, i32)) {
    if let What::HoldReleased(hold) | What::HoldExpired(hold) = what {
        for line in &hold.rooms {
            for night in hold.check_in.until(hold.check_out) {
                add(line.room_type, night, Count::Held, -i32::from(line.rooms));
            }
        }
    }
    let mut add_lines = |terms: &Terms, until: Night, count, sign: i32| {
        for (line, night) in room_nights(terms).filter(|(_, night)| *night < until) {
            add(line.room_type, night, count, sign * i32::from(line.rooms));
        }
    };
    if let What::HoldCreated(it) = what {
        add_lines(&it.terms, it.terms.check_out, Count::Held, 1);
    } else if let Some(Changed { after, before }) = booking_in(what) {
        add_lines(&after.terms, sold_until(after), Count::Sold, 1);
        match before {
            Some(before) => add_lines(&before.terms, sold_until(before), Count::Sold, -1),
            None => add_lines(&after.terms, after.terms.check_out, Count::Held, -1),
        }
    }
}

/// As [`holdfast_engine::booking::Booking::sold_stay`] has it.
fn sold_until(Booking { status, terms, .. }: &Booking) -> Night {
    match status {
        BookingStatus::Confirmed | BookingStatus::CheckedIn => terms.check_out,
        BookingStatus::CheckedOut(on) => *on,
        BookingStatus::Cancelled(_) => terms.check_in,
        BookingStatus::NoShow(_) => terms.check_in.plus(1),
    }
}

fn room_nights(terms: &Terms) -> impl Iterator<Item = (&Line, Night)> {
    terms.lines.iter().flat_map(|line| {
        let stay = terms.stay_of(line);
        stay.check_in.until(stay.check_out).map(move |night| (line, night))
    })
}
