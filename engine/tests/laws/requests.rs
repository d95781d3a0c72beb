//! Random changes of a booking by random callers, each with the rooms that it asks for.

use holdfast_engine::booking::cause::{Cause, Initiator};
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::command::HoldLine;
use holdfast_engine::money::Amount;
use holdfast_engine::stay::{Move, RoomChange, Stay, StayRequest};
use holdfast_engine::{Night, Principal};

use super::hotel::{CHILD_AGE, Hotel, INFANT_AGE};
use super::record::{Party, Record, Shape};
use super::rng::Rng;
use crate::world::{ADMIN, OWNER};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    BookingDates,
    OwnLines,
    AnyLines,
    /// More rooms than a guest's quota.
    Hoarding,
    AddRoom,
    RoomDates,
    Move,
    Party,
    AgreedPrice,
    GiveUp,
}

#[derive(Debug)]
pub struct Request {
    pub kind: Kind,
    pub caller: Principal,
    pub cause: Cause,
    /// Whether staff say whose wish it is. The old rules have no field for that.
    pub is_explicit: bool,
    pub first_open: Night,
    pub wanted: StayRequest,
    /// The index of the room, if it is about one.
    pub room: Option<usize>,
    /// All rooms afterwards; `None` if the laws do not say, or if it names nights that are over.
    pub expected: Option<Vec<Shape>>,
}

pub fn any_caller(rng: &mut Rng, record: &Record) -> (Principal, Initiator) {
    match rng.below(10) {
        0..4 => (record.booking.principal, Initiator::Guest),
        4..6 => (rng.pick(&[OWNER, ADMIN]), Initiator::Guest),
        6..9 => (OWNER, Initiator::Hotel),
        _ => (ADMIN, Initiator::Marketplace),
    }
}

pub fn any_party(rng: &mut Rng) -> Party {
    let children = if rng.one_in(3) { vec![CHILD_AGE] } else { Vec::new() };
    Party { adults: rng.pick(&[1, 2, 2, 3]), children }
}

/// One guest more or less.
fn other_party(rng: &mut Rng, mut party: Party) -> Party {
    if !rng.one_in(3) {
        party.adults = if party.adults == 2 { rng.pick(&[1, 3]) } else { 2 };
    } else if party.children.len() > rng.index(2) {
        let leaving = rng.index(party.children.len());
        party.children.remove(leaving);
    } else {
        party.children.push(rng.pick(&[INFANT_AGE, CHILD_AGE]));
        party.children.sort_unstable();
    }
    party
}

/// Another check-in, another check-out, or both. At least one night is left.
fn other_dates(rng: &mut Rng, stay: Stay) -> (Option<Night>, Option<Night>) {
    let days = 1 + rng.below(2);
    let Stay { check_in, check_out } = stay;
    match rng.below(8) {
        0..3 if days < stay.nights() => (None, Some(check_out.minus(days))),
        3 if days < stay.nights() => (Some(check_in.plus(days)), None),
        4 => (Some(check_in.minus(1)), None),
        5 => (Some(check_in.minus(1)), Some(check_out.minus(1))),
        0 | 6 => (Some(check_in.plus(days)), Some(check_out.plus(days))),
        _ => (None, Some(check_out.plus(days))),
    }
}

/// The room on other dates. An added night is on the plan of the nearest night that it had. On wholly
/// other dates, its plans keep their order.
fn with_dates(room: &Rooms, stay: Stay) -> Shape {
    let old = Shape::of(room);
    if room.is_given_up {
        return old;
    }
    let last = room.stay().check_out.minus(1);
    let keeps_nights = stay.within(room.stay()).nights() > 0;
    let first = if keeps_nights { stay.check_in } else { room.check_in };
    let plans = (0..).map(|later| old.nights[&first.plus(later).clamp(room.check_in, last)]);
    Shape { nights: stay.dates().zip(plans).collect(), party: Party::of(room) }
}

/// Lines without dates, each on the plan of its rooms' last night.
fn lines_of(hotel: &Hotel, shapes: &[Shape]) -> Vec<HoldLine> {
    let lines = shapes.chunk_by(|one, next| one == next).filter_map(|equal| {
        let (_, plan) = equal[0].nights.last_key_value()?;
        Some(hotel.plan(*plan).line(&equal[0].party, u16::try_from(equal.len()).unwrap()))
    });
    lines.collect()
}

fn own_lines(hotel: &Hotel, record: &Record, has_dates: bool) -> Vec<HoldLine> {
    let terms = &record.booking.terms;
    let lines = terms.dated_lines().map(|(stay, line)| {
        let party = Party { adults: line.adults, children: line.children.to_vec() };
        let stay = (has_dates && stay != terms.stay()).then_some(stay);
        HoldLine { stay, ..hotel.plan(line.rate_plan).line(&party, line.quantity) }
    });
    lines.collect()
}

/// Whether each room has the booking's dates and one plan, so that lines need no dates.
fn is_uniform(record: &Record) -> bool {
    let mut rooms = record.rooms.iter().filter(|room| !room.is_given_up);
    rooms.all(|room| room.stay() == record.booking.terms.stay() && room.segments().count() == 1)
}

impl Request {
    pub fn random(rng: &mut Rng, hotel: &Hotel, record: &Record) -> Self {
        let (caller, initiator) = any_caller(rng, record);
        let is_new = hotel.has_new_rules;
        let kind = match rng.below(24) {
            _ if record.unrefunded.is_some() && rng.one_in(2) => Kind::Party,
            0..2 => Kind::OwnLines,
            2 => Kind::AnyLines,
            3 if caller.is_guest() => Kind::Hoarding,
            4..6 if record.rooms.len() < 6 => Kind::AddRoom,
            6..9 if is_new => Kind::RoomDates,
            9 if is_new && caller.is_staff() => Kind::AgreedPrice,
            10..14 => Kind::Move,
            14..18 => Kind::Party,
            18..21 => Kind::GiveUp,
            _ => Kind::BookingDates,
        };
        let is_explicit = caller.is_staff() && (initiator == Initiator::Guest || !rng.one_in(3));
        let wanted = StayRequest {
            overrides: is_new && caller.is_staff() && rng.one_in(4),
            names_initiator: is_new && is_explicit,
            ..StayRequest::default()
        };
        let cause = Cause { initiator, ..Cause::default() };
        let first_open = hotel.first_open_night(caller);
        let mut request = Self {
            kind,
            caller,
            cause,
            is_explicit,
            first_open,
            wanted,
            room: None,
            expected: None,
        };
        let expected = match kind {
            Kind::BookingDates => request.name_dates(rng, record),
            Kind::OwnLines | Kind::AnyLines | Kind::Hoarding | Kind::AddRoom => {
                request.name_lines(rng, hotel, record)
            }
            _ => request.name_room(rng, hotel, record),
        };
        request.expected = expected.filter(|shapes| {
            shapes.iter().enumerate().all(|(index, shape)| {
                let old = record.rooms.get(index).map(Shape::of).unwrap_or_default();
                old.nights.range(..first_open).eq(shape.nights.range(..first_open))
            })
        });
        request
    }

    pub fn is_guests_wish(&self) -> bool {
        self.cause.initiator == Initiator::Guest
    }

    fn name_dates(&mut self, rng: &mut Rng, record: &Record) -> Option<Vec<Shape>> {
        let old = record.booking.terms.stay();
        (self.wanted.check_in, self.wanted.check_out) = other_dates(rng, old);
        if record.rooms.iter().any(|room| !room.is_given_up && room.stay() != old) {
            return None;
        }
        let stay = old.with(self.wanted.check_in, self.wanted.check_out);
        Some(record.rooms.iter().map(|room| with_dates(room, stay)).collect())
    }

    fn name_lines(&mut self, rng: &mut Rng, hotel: &Hotel, record: &Record) -> Option<Vec<Shape>> {
        let stay = record.booking.terms.stay();
        let has_dates = rng.one_in(2);
        let lines = self.wanted.lines.insert(own_lines(hotel, record, has_dates));
        let mut shapes = record.shapes();
        let plan = hotel.any_plan(rng);
        let party = any_party(rng);
        match self.kind {
            Kind::OwnLines => Some(shapes),
            Kind::AddRoom => {
                lines.push(plan.line(&party, 1));
                shapes.push(Shape::new(stay, plan, party));
                is_uniform(record).then_some(shapes)
            }
            Kind::Hoarding => {
                lines.push(hotel.plans[0].line(&party, 9));
                None
            }
            _ => {
                let index = rng.index(lines.len());
                lines[index] = plan.line(&party, 1 + rng.below(2));
                let (check_in, check_out) = other_dates(rng, stay);
                if hotel.has_new_rules && has_dates {
                    lines[index].stay = Some(stay.with(check_in, check_out));
                } else if rng.one_in(2) {
                    self.wanted.check_in = check_in;
                    self.wanted.check_out = check_out;
                }
                lines.rotate_left(index);
                None
            }
        }
    }

    /// Asks for a change of one room, by its number or by lines.
    fn name_room(&mut self, rng: &mut Rng, hotel: &Hotel, record: &Record) -> Option<Vec<Shape>> {
        let mut shapes = record.shapes();
        let live: Vec<_> = (0..shapes.len()).filter(|at| !record.rooms[*at].is_given_up).collect();
        let mut index = record.unrefunded.as_ref().map_or_else(|| rng.pick(&live), |left| left.0);
        let fits_lines = matches!(self.kind, Kind::Move | Kind::Party | Kind::GiveUp);
        let by_lines = !hotel.has_new_rules || (fits_lines && is_uniform(record) && rng.one_in(3));
        if by_lines {
            // Of equal rooms, the last one goes.
            index = shapes.iter().rposition(|shape| *shape == shapes[index]).unwrap();
        }
        self.room = Some(index);
        let room = &record.rooms[index];
        let mut change = RoomChange { number: room.numbers.start, ..RoomChange::default() };
        let mut is_clear = room.stay().check_out > self.first_open;
        let shape = &mut shapes[index];
        match self.kind {
            Kind::RoomDates => {
                (change.check_in, change.check_out) = other_dates(rng, room.stay());
                *shape = with_dates(room, room.stay().with(change.check_in, change.check_out));
            }
            Kind::Move => {
                let rate_plan = hotel.any_plan(rng).product.rate_plan;
                let date = room.check_in.plus(rng.below(room.stay().nights()));
                let from = (!by_lines && rng.one_in(2)).then_some(date);
                change.moves = Some(Move { rate_plan, from });
                for (_, plan) in shape.nights.range_mut(from.unwrap_or(self.first_open)..) {
                    *plan = rate_plan;
                }
                is_clear &= from.is_none_or(|from| from >= self.first_open);
            }
            Kind::Party => {
                shape.party = match &record.unrefunded {
                    Some((_, party)) => party.clone(),
                    None => other_party(rng, Party::of(room)),
                };
                let Party { adults, children } = shape.party.clone();
                change.adults = (adults != room.adults).then_some(adults);
                change.children = (children != room.children).then_some(children);
            }
            Kind::AgreedPrice => {
                let past = room.dated_nights().filter(|(date, _)| *date < self.first_open);
                let of_past: i64 = past.map(|(_, night)| night.parts.total.0).sum();
                change.agreed_total = Some(Amount(of_past + rng.price()));
            }
            _ => {
                change.gives_up = true;
                *shape = Shape::default();
            }
        }
        if by_lines {
            self.wanted.lines = Some(lines_of(hotel, &shapes));
        } else {
            self.wanted.room = Some(Box::new(change));
            if self.caller.is_staff() && self.is_guests_wish() && rng.one_in(3) {
                self.cause.fee = Some(Amount(rng.pick(&[0, 10_001, 9_000_000])));
            }
        }
        if self.kind == Kind::GiveUp && room.check_in < self.first_open {
            shapes[index] = Shape::of(room);
            shapes[index].nights.retain(|date, _| *date < self.first_open);
        }
        is_clear.then_some(shapes)
    }
}
