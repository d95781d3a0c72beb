//! Which nights of which room types a change may have affected.
//!
//! **Invariant:** it keeps nothing else of the change, so nothing else can reach a guest.

use holdfast_engine::Night;
use holdfast_engine::ids::RoomTypeId;
use holdfast_replication::feed::record::{BookingStatus, Changed, Rooms, Terms};
use holdfast_replication::feed::{Change, ChangeError, Position, Raw, What};

#[derive(Debug, Clone)]
pub(super) struct Touch {
    pub position: Position,
    pub spans: Box<[Span]>,
    /// Prices or restrictions may have changed.
    pub rates: bool,
}

/// Nights of a room type, `to` included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    pub room_type: RoomTypeId,
    pub from: Night,
    pub to: Night,
}

impl Touch {
    /// `None` if the change is of no interest to listeners.
    pub fn read(raw: &Raw<'_>) -> Result<Option<Self>, ChangeError> {
        Ok(if raw.kind().is_some() { Self::of(&raw.change()?) } else { None })
    }

    fn of(change: &Change) -> Option<Self> {
        let (mut spans, rates): (Vec<Span>, _) = match &change.what {
            What::HoldCreated(held) => (of_terms(&held.terms).collect(), false),
            What::HoldReleased(hold) | What::HoldExpired(hold) => {
                (of_rooms(&hold.rooms, hold.check_in, hold.check_out).collect(), false)
            }
            // A plain check-in moves no room, but a change during the stay or an undo does.
            What::BookingCheckedIn(it)
                if it.before.as_ref().is_some_and(|it| it.status == BookingStatus::Confirmed) =>
            {
                return None;
            }
            What::BookingConfirmed(booking)
            | What::BookingCheckedIn(booking)
            | What::BookingChanged(booking)
            | What::BookingCancelled(booking)
            | What::BookingCheckedOut(booking)
            | What::BookingNoShow(booking) => {
                (versions(booking).flat_map(|it| of_terms(&it.terms)).collect(), false)
            }
            What::BlockAdded(block) | What::BlockChanged(block) | What::BlockReleased(block) => {
                let spans =
                    versions(block).map(|it| of_rooms(&it.lines, it.check_in, it.check_out));
                (spans.flatten().collect(), false)
            }
            What::InventoryChanged(written) => {
                let span =
                    Span { room_type: written.room_type, from: written.from, to: written.to };
                (vec![span], written.rate_plan.is_some())
            }
            What::RatePlanAdded(plan)
            | What::RatePlanChanged(plan)
            | What::RatePlanRemoved(plan) => (vec![Span::whole(plan.after.room_type)], true),
            What::RoomTypeRemoved(room_type) => (vec![Span::whole(room_type.after.id)], true),
            // Only wakes the listeners, which then look at the status.
            What::HotelStatusChanged(_) => (Vec::new(), false),
            _ => return None,
        };
        spans.sort_unstable_by_key(|span| (span.room_type.0, span.from, span.to));
        spans.dedup();
        Some(Self { position: change.position, spans: spans.into(), rates })
    }
}

impl Span {
    pub fn whole(room_type: RoomTypeId) -> Self {
        Self { room_type, from: Night(0), to: Night(u16::MAX) }
    }

    fn of_stay(room_type: RoomTypeId, check_in: Night, check_out: Night) -> Self {
        Self { room_type, from: check_in, to: check_out.minus(1) }
    }
}

fn versions<T>(changed: &Changed<T>) -> impl Iterator<Item = &T> {
    changed.before.iter().chain([&changed.after])
}

fn of_terms(terms: &Terms) -> impl Iterator<Item = Span> {
    terms.lines.iter().map(|line| Span::of_stay(line.room_type, terms.check_in, terms.check_out))
}

fn of_rooms(rooms: &[Rooms], check_in: Night, check_out: Night) -> impl Iterator<Item = Span> {
    rooms.iter().map(move |line| Span::of_stay(line.room_type, check_in, check_out))
}
