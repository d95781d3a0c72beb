//! Archiving in the model: old bookings leave memory in the documented order.

use holdfast_engine::booking::Status;
use holdfast_engine::command::Archive;
use holdfast_engine::ids::BookingId;
use holdfast_engine::{Code, Reader};

use super::Model;
use crate::world::answer::Answer;

/// Orders bookings with the same check-out: the top six bits of the id's two halves, combined by
/// XOR and multiplied by 2⁶⁴ over the golden ratio.
fn part(id: BookingId) -> u64 {
    let folded = (id.0 >> 64) as u64 ^ id.0 as u64;
    folded.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 58
}

impl Model {
    pub(super) fn archive(&mut self, verb: Archive) -> Answer {
        if !(3..=1_095).contains(&verb.days) {
            return Code::Malformed.into();
        }
        let over = |check_out: u16| check_out + verb.days <= self.window.0;
        let has_just_ended = |status| match status {
            Status::Cancelled(end) | Status::NoShow(end) => end.at_ms.night().0 >= self.window.0,
            Status::CheckedOut(left) => left.at_ms.night().0 >= self.window.0,
            Status::Confirmed | Status::CheckedIn => false,
        };
        let mut due: Vec<_> = self
            .bookings
            .iter()
            .filter(|(_, booking)| over(booking.hold.check_out))
            .filter(|(_, booking)| !(self.has_rules(2) && booking.has_open_money()))
            .filter(|(_, booking)| {
                !(self.has_rules(3)
                    && (booking.owes_stay_beyond(0)
                        || has_just_ended(booking.status)
                        || booking.ledger.has_entry_since(self.window.0)))
            })
            .map(|(&id, booking)| (booking.hold.check_out, part(id), id))
            .collect();
        due.sort_unstable();
        due.truncate(verb.bookings_max.min(256) as usize);
        for &(_, _, id) in &due {
            let booking = self.bookings.remove(&id).expect("it was found");
            self.archived.insert(id, booking);
        }
        Answer::Archived { bookings: due.len() as u32 }
    }

    /// Memory has exactly the bookings that were not archived.
    pub(super) fn compare_bookings(&self, reader: &Reader) -> Result<(), String> {
        for (&id, booking) in &self.bookings {
            let found = reader.booking(id).ok_or_else(|| format!("{id} is not in memory"))?;
            let seen = (found.version, found.status);
            if seen != (booking.version, booking.status) {
                return Err(format!("{id} is {seen:?}, expected {:?}", booking.status));
            }
            booking.compare_money(&found)?;
        }
        let leaving = reader.leaving_count();
        if leaving != self.archived.len() {
            return Err(format!("{leaving} bookings left, expected {}", self.archived.len()));
        }
        Ok(())
    }
}
