//! What a change asks for, as the log stores it. A field that is `None` stays as it is.

use crate::civil::Night;
use crate::codec::{Decode, Encode};
use crate::command::{HoldLine, Principal};
use crate::hold::Terms;
use crate::ids::RatePlanIx;
use crate::limits::{BOOKING_LINES_MAX, CHILDREN_MAX, HOLD_LINES_MAX};
use crate::money::Amount;
use crate::rules::{Feature, Rules};
use crate::stay::Stay;
use crate::stored;

/// The requested change of a booking. Its tagged fields need [`Feature::Rooms`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StayRequest {
    pub check_in: Option<Night>,
    pub check_out: Option<Night>,
    /// All lines. Their quotes are ignored.
    pub lines: Option<Vec<HoldLine>>,
    /// In place of the three fields above.
    pub room: Option<Box<RoomChange>>,
    /// Staff pass closures and rules about the stay.
    pub overrides: bool,
    /// Staff have said whose wish it is. Only then is a move at the hotel's wish free.
    pub names_initiator: bool,
}

stored!(StayRequest { check_in, check_out } tagged { 1 => room, 2 => overrides, 3 => names_initiator } { lines });

/// The requested change of one room.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RoomChange {
    pub number: u16,
    /// Gives up its nights that are not over. Then the fields below are ignored.
    pub gives_up: bool,
    pub moves: Option<Move>,
    pub check_in: Option<Night>,
    pub check_out: Option<Night>,
    pub adults: Option<u8>,
    pub children: Option<Vec<u8>>,
    /// For all its nights, with service charge and taxes. Only staff agree one.
    pub agreed_total: Option<Amount>,
}

stored!(RoomChange { number, gives_up, moves, check_in, check_out, adults, children } tagged {} { agreed_total });

/// A move to a rate plan, and so to that plan's room type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Move {
    pub rate_plan: RatePlanIx,
    /// Its first night; `None` for the first that is not over.
    pub from: Option<Night>,
}

impl StayRequest {
    /// The dates of the booking with those that the request names for it.
    #[must_use]
    pub fn stay(&self, terms: &Terms) -> Stay {
        terms.stay().with(self.check_in, self.check_out)
    }

    /// Whether it names a price for a room.
    #[must_use]
    pub fn agrees_price(&self) -> bool {
        self.room.as_ref().is_some_and(|room| room.agreed_total.is_some())
            || self.lines.iter().flatten().any(|line| line.agreed_total.is_some())
    }

    /// Whether it has something that needs [`Feature::Rooms`].
    #[must_use]
    pub fn needs_rooms(&self) -> bool {
        let lines = self.lines.as_deref().unwrap_or_default();
        self.room.is_some()
            || self.needs_staff()
            || lines.len() > HOLD_LINES_MAX
            || lines.iter().any(|line| line.stay.is_some())
    }

    fn needs_staff(&self) -> bool {
        self.overrides || self.names_initiator || self.agrees_price()
    }

    pub(crate) fn is_well_formed(&self, rules: Rules, principal: Principal) -> bool {
        let are_lines = |lines: &Vec<HoldLine>| {
            (1..=BOOKING_LINES_MAX).contains(&lines.len())
                && lines.iter().all(HoldLine::is_well_formed)
        };
        let is_room = |room: &RoomChange| {
            self.check_in.or(self.check_out).is_none()
                && self.lines.is_none()
                && room.adults != Some(0)
                && room.children.as_ref().is_none_or(|ages| ages.len() <= CHILDREN_MAX)
                && room.agreed_total.is_none_or(Amount::is_room_total)
        };
        self.lines.as_ref().is_none_or(are_lines)
            && self.room.as_deref().is_none_or(is_room)
            && (principal.is_staff() || !self.needs_staff())
            && (rules.has(Feature::Rooms) || !self.needs_rooms())
    }

    /// Of the stay before or after the change.
    pub(super) fn first_night(&self, terms: &Terms) -> Night {
        let of_lines = self.lines.iter().flatten().filter_map(|line| Some(line.stay?.check_in));
        let of_room = self.room.as_ref().and_then(|room| room.check_in);
        of_lines.chain(of_room).chain(self.check_in).fold(terms.check_in, Night::min)
    }
}
