//! What a request means for each room, whether it names dates, one room, or lines.

use std::cmp::Reverse;
use std::ops::Range;

use holdfast_engine::command::HoldLine;
use holdfast_engine::stay::RoomChange;
use holdfast_engine::{Code, Night};

use super::super::holds::party;
use super::change::Change;
use super::{Room, RoomNight};

/// How a line differs from a segment of a room, from the least to the most.
const SAME: u8 = 0;
const OTHER_SPELLING: u8 = 1;
const OTHER_DATES: u8 = 2;
const OTHER_PARTY: u8 = 3;
/// These two are one more if the party differs, too.
const OTHER_PLAN: u8 = 4;
const OTHER_ROOM_TYPE: u8 = 6;

/// For each segment of a room, the position of its line in the request.
type Claim = Vec<Option<usize>>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Edit {
    pub gives_up: bool,
    pub stay: Range<u16>,
    pub party: (u8, Vec<u8>),
    /// First nights and rate plans. A later move overrides an earlier one.
    pub moves: Vec<(u16, u32)>,
    pub agreed_total: Option<i64>,
    claim: Claim,
}

impl Edit {
    pub(super) fn none(room: &Room) -> Self {
        Self {
            gives_up: false,
            stay: room.stay(),
            party: room.party.clone(),
            moves: Vec::new(),
            agreed_total: None,
            claim: Vec::new(),
        }
    }
}

/// For each room, the numbers of the equal neighbours that get the same edit. They share the fixed
/// fee of a new plan, and what staff waive. Their fee floors differ only by a remainder.
pub(super) fn peers(edits: &[(Room, Edit)]) -> Vec<Range<u16>> {
    let mut found = Vec::new();
    while let Some((first, first_edit)) = edits.get(found.len()) {
        let mut numbers = first.number..first.number;
        let mut last_floor = first.fee_floor;
        for (room, edit) in &edits[found.len()..] {
            let renumbered =
                Room { number: first.number, fee_floor: first.fee_floor, ..room.clone() };
            let is_even = (first.fee_floor - 1..=last_floor).contains(&room.fee_floor);
            if renumbered != *first || edit != first_edit || !is_even {
                break;
            }
            last_floor = room.fee_floor;
            numbers.end += 1;
        }
        found.extend(std::iter::repeat_n(numbers.clone(), numbers.len()));
    }
    found
}

fn with_dates(stay: Range<u16>, check_in: Option<Night>, check_out: Option<Night>) -> Range<u16> {
    check_in.map_or(stay.start, |night| night.0)..check_out.map_or(stay.end, |night| night.0)
}

fn dates_of(line: &HoldLine) -> Option<Range<u16>> {
    line.stay.map(|stay| stay.check_in.0..stay.check_out.0)
}

impl Change<'_> {
    /// All rooms by number. Those that are added have no nights yet.
    pub(super) fn edits(&self, rooms: Vec<Room>) -> Result<Vec<(Room, Edit)>, Code> {
        if let Some(lines) = &self.wanted.lines {
            return self.match_lines(rooms, lines);
        }
        let mut edits: Vec<Edit> = rooms.iter().map(|room| self.follow_dates(room)).collect();
        if let Some(wanted) = &self.wanted.room {
            let named = rooms.iter().position(|room| room.number == wanted.number);
            let at = named.ok_or(Code::NotFound)?;
            edits[at] = self.edit_one(&rooms[at], wanted)?;
        }
        Ok(rooms.into_iter().zip(edits).collect())
    }

    fn wanted_stay(&self) -> Range<u16> {
        with_dates(self.booking.hold.nights(), self.wanted.check_in, self.wanted.check_out)
    }

    /// A room moves with the whole stay, or follows the first or last day that it shares.
    fn follow_dates(&self, room: &Room) -> Edit {
        let own = room.stay();
        let old = self.booking.hold.nights();
        let new = self.wanted_stay();
        let stay = if room.is_given_up {
            own
        } else if new.len() == old.len() {
            own.start - old.start + new.start..own.end - old.start + new.start
        } else {
            let start = if own.start == old.start { new.start } else { own.start.max(new.start) };
            let end = if own.end == old.end { new.end } else { own.end.min(new.end) };
            start..end
        };
        Edit { stay, ..Edit::none(room) }
    }

    fn edit_one(&self, room: &Room, wanted: &RoomChange) -> Result<Edit, Code> {
        if room.is_given_up || (wanted.gives_up && room.stay().end <= self.today) {
            return Err(Code::BookingState);
        }
        let mut edit = Edit::none(room);
        if wanted.gives_up {
            return Ok(Edit { gives_up: true, ..edit });
        }
        edit.stay = with_dates(room.stay(), wanted.check_in, wanted.check_out);
        let mut children = wanted.children.as_ref().unwrap_or(&room.party.1).clone();
        children.sort_unstable();
        edit.party = (wanted.adults.unwrap_or(room.party.0), children);
        edit.agreed_total = wanted.agreed_total.map(|total| total.0);
        if let Some(moved) = wanted.moves {
            let from = moved.from.map(|night| night.0);
            if from.is_some_and(|from| from < self.today) || edit.stay.end <= self.today {
                return Err(Code::StayInPast);
            }
            if from.is_some_and(|from| !edit.stay.contains(&from)) {
                return Err(Code::Malformed);
            }
            edit.moves.push((from.unwrap_or(0), moved.rate_plan.0));
        }
        Ok(edit)
    }

    fn match_lines(&self, rooms: Vec<Room>, lines: &[HoldLine]) -> Result<Vec<(Room, Edit)>, Code> {
        for line in lines {
            if self.plan(line.rate_plan.0)?.room_type != line.room_type.0 {
                return Err(Code::NotFound);
            }
        }
        let mut left = lines.to_vec();
        let claims = self.claims(&rooms, &mut left);
        let mut edits = Vec::new();
        for (room, claim) in rooms.into_iter().zip(claims) {
            let edit = self.edit_of_claim(&room, claim, lines);
            edits.push((room, edit));
        }
        for line in &left {
            let first = edits.len() as u16 + 1;
            let numbers = first..first + line.quantity;
            edits.extend(numbers.clone().map(|number| self.added(line, number, numbers.clone())));
        }
        Ok(edits)
    }

    /// Rooms claim lines in rounds that accept less and less likeness. In the first two, a room
    /// claims a line for each of its segments or for none.
    fn claims(&self, rooms: &[Room], left: &mut Vec<HoldLine>) -> Vec<Claim> {
        let mut claims: Vec<Claim> =
            rooms.iter().map(|room| vec![None; room.segments().len()]).collect();
        let mut order: Vec<usize> = (0..rooms.len()).filter(|&at| !rooms[at].is_given_up).collect();
        order.sort_by_key(|&at| Reverse(claims[at].len()));
        let rounds = [SAME, OTHER_SPELLING].into_iter().chain(SAME..=OTHER_ROOM_TYPE + 1);
        for (round, most) in rounds.enumerate() {
            for &at in &order {
                let mut claim = claims[at].clone();
                let mut rest = left.clone();
                self.claim_lines(&rooms[at], &mut claim, &mut rest, most);
                if round >= 2 || !claim.contains(&None) {
                    claims[at] = claim;
                    *left = rest;
                }
            }
        }
        claims
    }

    fn claim_lines(
        &self,
        room: &Room,
        claim: &mut [Option<usize>],
        left: &mut [HoldLine],
        most: u8,
    ) {
        for ((stay, night), claimed) in room.segments().into_iter().zip(claim) {
            let most = if stay.end <= self.today && stay.end < self.booking.hold.check_out {
                most.min(OTHER_PARTY)
            } else {
                most
            };
            let best = (0..left.len())
                .filter(|&at| left[at].quantity > 0)
                .map(|at| (self.difference(room, &stay, night, &left[at]), at))
                .min();
            if let Some((difference, at)) = best
                && difference <= most
                && claimed.is_none()
            {
                *claimed = Some(at);
                left[at].quantity -= 1;
            }
        }
    }

    fn difference(&self, room: &Room, stay: &Range<u16>, night: &RoomNight, line: &HoldLine) -> u8 {
        let has_other_party = party(line) != room.party;
        if line.room_type.0 != night.room_type {
            OTHER_ROOM_TYPE + u8::from(has_other_party)
        } else if line.rate_plan.0 != night.rate_plan {
            OTHER_PLAN + u8::from(has_other_party)
        } else if has_other_party {
            OTHER_PARTY
        } else if self.repeats_reply(line, stay) {
            SAME
        } else if dates_of(line).is_none_or(|dates| dates == *stay) {
            OTHER_SPELLING
        } else {
            OTHER_DATES
        }
    }

    /// Replies show the dates of a line only if they differ from the booking's.
    fn repeats_reply(&self, line: &HoldLine, stay: &Range<u16>) -> bool {
        dates_of(line) == (*stay != self.booking.hold.nights()).then(|| stay.clone())
    }

    fn edit_of_claim(&self, room: &Room, claim: Claim, lines: &[HoldLine]) -> Edit {
        let segments = room.segments().into_iter().zip(&claim);
        let claimed: Vec<(Range<u16>, &HoldLine)> =
            segments.filter_map(|((stay, _), at)| Some((stay, &lines[(*at)?]))).collect();
        if claimed.is_empty() {
            return Edit { gives_up: !room.is_given_up, ..Edit::none(room) };
        }
        let is_whole = claimed.len() == claim.len();
        let mut edit = Edit { claim, ..self.follow_dates(room) };
        for (at, (stay, line)) in claimed.iter().enumerate() {
            let named = line.stay.filter(|_| !is_whole || !self.repeats_reply(line, stay));
            let check_in = named.filter(|_| at == 0).map(|dates| dates.check_in);
            let check_out = named.filter(|_| at + 1 == claimed.len()).map(|dates| dates.check_out);
            edit.stay = with_dates(edit.stay, check_in, check_out);
            let from = dates_of(line).map_or(stay.start, |dates| dates.start);
            edit.moves.push((if at == 0 { 0 } else { from }, line.rate_plan.0));
            edit.agreed_total = edit.agreed_total.or(line.agreed_total.map(|total| total.0));
            if party(line) != room.party {
                edit.party = party(line);
            }
        }
        edit
    }

    /// Without dates of its own, a new room has the nights that are not over.
    fn added(&self, line: &HoldLine, number: u16, sold_with: Range<u16>) -> (Room, Edit) {
        let whole = self.wanted_stay();
        let stay = dates_of(line).unwrap_or(whole.start.max(self.today)..whole.end);
        let plan = &self.model.plans[line.rate_plan.at()].draft;
        let room = Room {
            number,
            is_given_up: false,
            fee_floor: 0,
            check_in: stay.start,
            party: party(line),
            policy: plan.policy.as_ref().clone(),
            deposit: plan.deposit,
            date_changes: plan.date_changes,
            sold_with,
            nights: Vec::new(),
        };
        let edit = Edit {
            stay,
            moves: vec![(0, line.rate_plan.0)],
            agreed_total: line.agreed_total.map(|total| total.0),
            ..Edit::none(&room)
        };
        (room, edit)
    }
}
