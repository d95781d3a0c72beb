//! Which changes belong to the history of a cell: one room type on one night.

use holdfast_engine::Night;
use holdfast_engine::civil::Weekdays;
use holdfast_engine::ids::RoomTypeId;
use holdfast_replication::feed::record::BookingStatus;
use holdfast_snapshot::feed::What;
use holdfast_snapshot::feed::record::{Changed, Rooms, Terms, Written};

/// Whether it wrote the cell or its prices, or is about a stay that has or had rooms there.
pub fn touches(what: &What, room_type: RoomTypeId, night: Night) -> bool {
    let has = |from: Night, to: Night, rooms: &[Rooms]| {
        (from..to).contains(&night) && rooms.iter().any(|it| it.room_type == room_type)
    };
    let stays = |terms: &Terms| {
        terms.lines.iter().any(|it| it.room_type == room_type && terms.stay_of(it).contains(night))
    };
    match what {
        What::InventoryChanged(it) => it.room_type == room_type && writes(it, night),
        What::InventoryOversubscribed(it) => (it.room_type, it.night) == (room_type, night),
        What::HoldCreated(it) => stays(&it.terms),
        What::HoldReleased(it) | What::HoldExpired(it) | What::HoldPaying(it) => {
            has(it.check_in, it.check_out, &it.rooms)
        }
        What::BlockAdded(it) | What::BlockChanged(it) | What::BlockReleased(it) => {
            either(it, |block| has(block.check_in, block.check_out, &block.lines))
        }
        // A plain check-in moves no room, but a change during the stay or an undo does.
        What::BookingCheckedIn(it)
            if it.before.as_ref().is_some_and(|it| it.status == BookingStatus::Confirmed) =>
        {
            false
        }
        What::BookingConfirmed(it)
        | What::BookingCheckedIn(it)
        | What::BookingChanged(it)
        | What::BookingCancelled(it)
        | What::BookingCheckedOut(it)
        | What::BookingNoShow(it) => either(it, |booking| stays(&booking.terms)),
        _ => false,
    }
}

/// Whether a write of rooms or prices changed this night.
pub fn writes(written: &Written, night: Night) -> bool {
    Weekdays(written.values.days).contains(night)
        && written.values.edits.iter().any(|edit| (edit.from..=edit.to).contains(&night))
}

fn either<T>(changed: &Changed<T>, test: impl Fn(&T) -> bool) -> bool {
    changed.before.iter().chain([&changed.after]).any(test)
}
