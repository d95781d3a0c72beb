//! Closes and opens whole hotels, by a separate flag in every cell of the hotel's room types.
//!
//! The set of closed nights is authoritative; the flag repeats it, so that a reader needs only the
//! cell. It is independent of whether a room type or a plan is closed.

use std::sync::atomic::Ordering;

use super::{Line, LineRefusal};
use crate::catalogue::{Hotel, RoomType};
use crate::civil::{Night, Weekdays};
use crate::event::{Event, Run, Runs};
use crate::ids::RoomTypeIx;
use crate::inventory::Cell;
use crate::state::Writer;

/// Closes or opens a hotel on the nights of a line. False if nothing changed.
pub(crate) fn close(writer: &mut Writer, hotel: &Hotel, line: &Line) -> Result<bool, LineRefusal> {
    let closed = line.change.closed.ok_or(LineRefusal::NothingToWrite)?;
    let is_so = |night| writer.closures.is_closed(hotel.ix, night) == closed;
    if line.nights().all(is_so) {
        return Ok(false);
    }
    for night in line.nights() {
        writer.closures.set(hotel.ix, night, closed);
    }
    let Line { from, to, days, .. } = *line;
    for &room_type in &hotel.room_types {
        let runs = mark(writer, room_type, line.nights(), closed);
        writer.shared.forget_rooms(room_type, from, line.span());
        let (partner, rate_plan) = (hotel.partner, None);
        writer.events.push(Event::AriChanged {
            partner,
            room_type,
            rate_plan,
            from,
            to,
            days,
            runs,
        });
    }
    Ok(true)
}

/// Closes a new room type on the nights on which its hotel is closed. It has no rooms yet, so
/// nothing changes for searches.
pub(crate) fn inherit(writer: &mut Writer, hotel: &Hotel, room_type: &RoomType) {
    mark(writer, room_type.ix, writer.closures.nights_of(hotel.ix), true);
    let mut nights = writer.closures.nights_of(hotel.ix);
    let Some(from) = nights.next() else { return };
    let to = nights.last().unwrap_or(from);
    let (partner, room_type, rate_plan) = (hotel.partner, room_type.ix, None);
    // A new room type has no earlier values.
    let (days, runs) = (Weekdays::ALL, Vec::new());
    writer.events.push(Event::AriChanged { partner, room_type, rate_plan, from, to, days, runs });
}

fn mark(
    writer: &Writer,
    room_type: RoomTypeIx,
    nights: impl Iterator<Item = Night>,
    closed: bool,
) -> Vec<Run> {
    let mut replaced = Vec::new();
    let Some(row) = writer.shared.cells.row(room_type.0) else { return replaced };
    let mut runs = Runs::<Cell>::new(writer.shared.rules(), &mut replaced);
    let flag = |closed| Cell(0).with_hotel_closed(closed);
    for night in nights {
        let Some(slot) = row.slot(night) else { continue };
        writer.shared.cells.keep(room_type.0, night, 1);
        // Relaxed load: only the writer stores. Release store: pairs with the readers' Acquire.
        let cell = Cell(slot.load(Ordering::Relaxed));
        slot.store(cell.with_hotel_closed(closed).0, Ordering::Release);
        runs.note(night, flag(cell.hotel_closed()), flag(closed));
    }
    runs.finish();
    replaced
}
