//! Says what a request means for each room, whichever way it was asked.

use super::{Change, Move, RoomChange};
use crate::booking::rooms::Rooms;
use crate::money::Amount;
use crate::refusal::Code;
use crate::stay::{Stay, by_age};

/// What equal rooms are to become.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Edit {
    pub gives_up: bool,
    pub stay: Stay,
    pub adults: u8,
    /// Sorted.
    pub children: Vec<u8>,
    /// A later one overrides an earlier one from its first night on.
    pub moves: Vec<Move>,
    pub agreed_total: Option<Amount>,
}

/// The edits of a whole request.
pub(super) struct Edits {
    /// All rooms by number. Those that are added have no nights yet.
    pub rooms: Vec<(Rooms, Edit)>,
    /// See [`Change::order`].
    pub order: Vec<u16>,
}

impl Edit {
    /// Leaves the rooms as they are.
    pub fn none(rooms: &Rooms) -> Self {
        Self {
            gives_up: false,
            stay: rooms.stay(),
            adults: rooms.adults,
            children: rooms.children.clone(),
            moves: Vec::new(),
            agreed_total: None,
        }
    }
}

impl Change<'_> {
    pub(super) fn edits(&self, before: &[Rooms]) -> Result<Edits, Code> {
        if let Some(lines) = &self.wanted.lines {
            return self.match_lines(before, lines);
        }
        let rooms = match &self.wanted.room {
            Some(room) => self.edit_one(before, room)?,
            None => {
                before.iter().map(|rooms| (rooms.clone(), self.with_new_dates(rooms))).collect()
            }
        };
        Ok(Edits { rooms, order: Vec::new() })
    }

    /// What the booking's new dates mean for rooms. If the whole stay moves, they move with it. Otherwise
    /// they follow the first or last day if they share it, and stay within the new dates.
    pub(super) fn with_new_dates(&self, rooms: &Rooms) -> Edit {
        let own = rooms.stay();
        let old = self.booking.terms.stay();
        let new = self.wanted.stay(&self.booking.terms);
        let stay = if rooms.is_given_up {
            own
        } else if new.nights() == old.nights() {
            let delay = own.check_in.0.saturating_sub(old.check_in.0);
            Stay::of(new.check_in.plus(delay), rooms.nights.len())
        } else {
            new.with(
                (own.check_in != old.check_in).then(|| own.check_in.max(new.check_in)),
                (own.check_out != old.check_out).then(|| own.check_out.min(new.check_out)),
            )
        };
        Edit { stay, ..Edit::none(rooms) }
    }

    fn edit_one(&self, before: &[Rooms], room: &RoomChange) -> Result<Vec<(Rooms, Edit)>, Code> {
        let number = room.number;
        let named = before.iter().find(|it| it.numbers.contains(&number)).ok_or(Code::NotFound)?;
        if named.is_given_up || (room.gives_up && named.stay().check_out <= self.today()) {
            return Err(Code::BookingState);
        }
        let edit = Edit {
            gives_up: room.gives_up,
            stay: named.stay().with(room.check_in, room.check_out),
            adults: room.adults.unwrap_or(named.adults),
            children: by_age(room.children.as_ref().unwrap_or(&named.children)).to_vec(),
            moves: room.moves.into_iter().collect(),
            agreed_total: room.agreed_total,
        };
        if let Some(Move { from, .. }) = room.moves.filter(|_| !room.gives_up) {
            if from.is_some_and(|from| from < self.today()) || edit.stay.check_out <= self.today() {
                return Err(Code::StayInPast);
            }
            if from.is_some_and(|from| !edit.stay.contains(from)) {
                return Err(Code::Malformed);
            }
        }
        let mut edits = Vec::new();
        for rooms in before {
            let all = &rooms.numbers;
            let [start, end] = [number, number + 1].map(|it| it.max(all.start).min(all.end));
            for numbers in [all.start..start, start..end, end..all.end] {
                if numbers.contains(&number) {
                    edits.push((rooms.only(numbers), edit.clone()));
                } else if !numbers.is_empty() {
                    edits.push((rooms.only(numbers), Edit::none(rooms)));
                }
            }
        }
        Ok(edits)
    }
}
