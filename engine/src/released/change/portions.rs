//! Finds which of the requested rooms the booking already has.

use crate::command::HoldLine;
use crate::hold::Line;
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::stay::by_age;

/// Equal rooms with the same guests. The booking has either all of them already, or none.
#[derive(Debug, Clone, Copy)]
pub(super) struct Portion<'a> {
    pub room_type: RoomTypeIx,
    pub rate_plan: RatePlanIx,
    pub quantity: u16,
    pub adults: u8,
    pub children: &'a [u8],
    /// The line of the booking that they belong to, if it has them already.
    pub kept: Option<&'a Line>,
}

/// The requested rooms, in order. Each line is divided into rooms that the booking already has and
/// new ones. Rooms are the booking's own if room type, rate plan and guests are the same; the order
/// of ages does not matter, except in a legacy entry.
pub(super) fn portions<'a>(
    lines: &'a [Line],
    wanted: Option<&'a [HoldLine]>,
    is_legacy: bool,
) -> Vec<Portion<'a>> {
    let own = |line: &'a Line, quantity| Portion {
        room_type: line.room_type,
        rate_plan: line.rate_plan,
        quantity,
        adults: line.adults,
        children: &line.children,
        kept: Some(line),
    };
    let Some(wanted) = wanted else {
        return lines.iter().map(|line| own(line, line.quantity)).collect();
    };
    let mut left: Vec<u16> = lines.iter().map(|line| line.quantity).collect();
    let mut portions = Vec::with_capacity(wanted.len());
    for wish in wanted {
        let mut missing = wish.quantity;
        let same = lines.iter().zip(&mut left).filter(|(line, _)| is_same(line, wish, is_legacy));
        for (line, left) in same {
            let taken = missing.min(*left);
            if taken > 0 {
                portions.push(own(line, taken));
                missing -= taken;
                *left -= taken;
            }
        }
        if missing > 0 {
            portions.push(Portion {
                room_type: wish.room_type,
                rate_plan: wish.rate_plan,
                quantity: missing,
                adults: wish.adults,
                children: &wish.children,
                kept: None,
            });
        }
    }
    portions
}

fn is_same(line: &Line, wish: &HoldLine, is_legacy: bool) -> bool {
    line.room_type == wish.room_type
        && line.rate_plan == wish.rate_plan
        && line.adults == wish.adults
        && (*line.children == *wish.children
            || (!is_legacy && by_age(&line.children) == by_age(&wish.children)))
}
