//! Matches the lines of a request to the rooms of a booking, so that as much as possible stays.
//!
//! Each segment of a room claims one room of a line, in rounds that accept less and less likeness. A
//! room that gets none is given up, and what nobody claims is added. Lower numbers claim first, so of
//! equal rooms the last one goes.

use std::cmp::Reverse;

use super::edit::{Edit, Edits};
use super::{Change, Move};
use crate::booking::rooms::{Conditions, RoomNight, Rooms};
use crate::codec::PerNight;
use crate::command::HoldLine;
use crate::money::Amount;
use crate::refusal::Code;
use crate::stay::{Stay, by_age};

/// How a line differs from a segment, from the least to the most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Difference {
    None,
    /// It leaves out dates that replies show, or names those that they leave out.
    Spelling,
    Dates,
    Party,
    Plan,
    PlanAndParty,
    RoomType,
    RoomTypeAndParty,
}

/// Equal rooms that have claimed the same lines so far.
#[derive(Clone)]
struct Claim<'a> {
    rooms: &'a Rooms,
    numbers: std::ops::Range<u16>,
    /// For each segment, the position of its line.
    lines: Vec<Option<usize>>,
}

impl Change<'_> {
    pub(super) fn match_lines(&self, before: &[Rooms], lines: &[HoldLine]) -> Result<Edits, Code> {
        let mut left = lines.to_vec();
        for line in &mut left {
            line.children.sort_unstable();
            if self.tariff(line.rate_plan)?.room_type.ix != line.room_type {
                return Err(Code::NotFound);
            }
        }
        let mut order = vec![Vec::new(); lines.len()];
        let mut rooms = Vec::new();
        for claim in self.claims(before, &mut left) {
            if let Some(of_line) =
                claim.lines.iter().flatten().next().and_then(|at| order.get_mut(*at))
            {
                of_line.extend(claim.numbers.clone());
            }
            let edit = self.edit_of(&claim, &left);
            rooms.push((claim.rooms.only(claim.numbers), edit));
        }
        for (line, of_line) in left.iter().zip(&mut order).filter(|(line, _)| line.quantity > 0) {
            let first = rooms.last().map_or(1, |(rooms, _)| rooms.numbers.end);
            let added = self.added(line, first)?;
            of_line.extend(added.0.numbers.clone());
            rooms.push(added);
        }
        Ok(Edits { rooms, order: order.concat() })
    }

    /// The claims of all rooms, by number. Takes what they claim off the quantities of the lines.
    fn claims<'a>(&self, before: &'a [Rooms], left: &mut [HoldLine]) -> Vec<Claim<'a>> {
        use Difference::{Dates, Party, Plan, PlanAndParty, RoomType, RoomTypeAndParty, Spelling};
        let mut claims = Vec::from_iter(before.iter().map(|rooms| Claim {
            rooms,
            numbers: rooms.numbers.clone(),
            lines: vec![None; rooms.segments().count()],
        }));
        // First come the rooms that stay whole, and of those the ones that need most lines.
        claims.sort_by_key(|claim| Reverse(claim.lines.len()));
        let whole = [Difference::None, Spelling].map(|most| (most, true));
        let partly = [
            Difference::None,
            Spelling,
            Dates,
            Party,
            Plan,
            PlanAndParty,
            RoomType,
            RoomTypeAndParty,
        ];
        for (most, is_whole) in whole.into_iter().chain(partly.map(|most| (most, false))) {
            for mut rest in std::mem::take(&mut claims) {
                while let Some(some) = self.claim(&rest, left, most, is_whole) {
                    rest.numbers.start = some.numbers.end;
                    claims.push(some);
                }
                claims.extend(Some(rest).filter(|rest| !rest.numbers.is_empty()));
            }
        }
        claims.sort_by_key(|claim| claim.numbers.start);
        claims
    }

    /// The first of these rooms that can claim the same further lines. `None` if there are no such lines.
    fn claim<'a>(
        &self,
        rest: &Claim<'a>,
        left: &mut [HoldLine],
        most: Difference,
        is_whole: bool,
    ) -> Option<Claim<'a>> {
        if rest.rooms.is_given_up || rest.numbers.is_empty() {
            return None;
        }
        let mut claim = rest.clone();
        let mut taken = vec![0u16; left.len()];
        let segments = rest.rooms.segments().zip(&mut claim.lines);
        for ((stay, night, _), found) in segments.filter(|(_, found)| found.is_none()) {
            // The last nights of a booking can still be followed by others.
            let is_closed =
                stay.check_out <= self.today() && stay.check_out < self.booking.terms.check_out;
            let most = if is_closed { most.min(Difference::Party) } else { most };
            let open = left
                .iter()
                .zip(&taken)
                .enumerate()
                .filter(|(_, (line, taken))| line.quantity > **taken);
            let best = open
                .map(|(at, (line, _))| (self.difference(rest.rooms, stay, night, line), at))
                .min();
            *found = best.filter(|(difference, _)| *difference <= most).map(|(_, at)| at);
            match found.and_then(|at| taken.get_mut(at)) {
                Some(taken) => *taken += 1,
                None if is_whole => return None,
                None => {}
            }
        }
        let enough_for =
            left.iter().zip(&taken).filter_map(|(line, taken)| line.quantity.checked_div(*taken));
        let count = enough_for.min()?.min(claim.numbers.end - claim.numbers.start);
        left.iter_mut().zip(taken).for_each(|(line, taken)| line.quantity -= taken * count);
        claim.numbers.end = claim.numbers.start + count;
        Some(claim)
    }

    fn difference(
        &self,
        rooms: &Rooms,
        stay: Stay,
        night: &RoomNight,
        line: &HoldLine,
    ) -> Difference {
        let is_same_party = line.adults == rooms.adults && line.children == rooms.children;
        match (line.room_type == night.room_type, line.rate_plan == night.rate_plan, is_same_party)
        {
            (false, _, false) => Difference::RoomTypeAndParty,
            (false, _, true) => Difference::RoomType,
            (_, false, false) => Difference::PlanAndParty,
            (_, false, true) => Difference::Plan,
            (_, _, false) => Difference::Party,
            _ if line.stay == self.shown(stay) => Difference::None,
            _ if line.stay.is_none_or(|named| named == stay) => Difference::Spelling,
            _ => Difference::Dates,
        }
    }

    /// The dates of a line as replies show them.
    fn shown(&self, stay: Stay) -> Option<Stay> {
        Some(stay).filter(|stay| *stay != self.booking.terms.stay())
    }

    fn edit_of(&self, claim: &Claim<'_>, lines: &[HoldLine]) -> Edit {
        let rooms = claim.rooms;
        let segments = rooms.segments().zip(&claim.lines);
        let claimed = Vec::from_iter(
            segments.filter_map(|((stay, ..), at)| Some((stay, lines.get((*at)?)?))),
        );
        let (Some(first), Some(last)) = (claimed.first(), claimed.last()) else {
            return Edit { gives_up: !rooms.is_given_up, ..Edit::none(rooms) };
        };
        let mut edit = self.with_new_dates(rooms);
        // Dates that only repeat a reply do not override those of the booking.
        let is_whole = claimed.len() == claim.lines.len();
        let named = |(stay, line): &(Stay, &HoldLine)| {
            line.stay.filter(|_| !is_whole || line.stay != self.shown(*stay))
        };
        edit.stay =
            edit.stay.with(named(first).map(|it| it.check_in), named(last).map(|it| it.check_out));
        for (position, (stay, line)) in claimed.iter().enumerate() {
            let from = (position > 0).then(|| line.stay.unwrap_or(*stay).check_in);
            edit.moves.push(Move { rate_plan: line.rate_plan, from });
            edit.agreed_total = edit.agreed_total.or(line.agreed_total);
            if line.adults != rooms.adults || line.children != rooms.children {
                edit.adults = line.adults;
                edit.children.clone_from(&line.children);
            }
        }
        edit
    }

    /// New rooms for a line. Without dates of their own, they have the nights that are not over.
    fn added(&self, line: &HoldLine, first: u16) -> Result<(Rooms, Edit), Code> {
        let numbers = first..first.checked_add(line.quantity).ok_or(Code::BookingTooLarge)?;
        let whole = self.wanted.stay(&self.booking.terms);
        let stay =
            line.stay.unwrap_or(Stay { check_in: whole.check_in.max(self.today()), ..whole });
        let rooms = Rooms {
            conditions: Conditions::of(&self.tariff(line.rate_plan)?.plan.draft, numbers.clone()),
            numbers,
            is_given_up: false,
            fee_floor: Amount::ZERO,
            check_in: stay.check_in,
            adults: line.adults,
            children: by_age(&line.children).to_vec(),
            nights: PerNight(Vec::new()),
        };
        let moves = vec![Move { rate_plan: line.rate_plan, from: None }];
        let edit = Edit { stay, moves, agreed_total: line.agreed_total, ..Edit::none(&rooms) };
        Ok((rooms, edit))
    }
}
