//! The test's record of what was sold, and what the laws say that cancelling it costs.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::rooms::{RoomNight, Rooms};
use holdfast_engine::catalogue::Penalty;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::RatePlanIx;
use holdfast_engine::stay::Stay;

use super::hotel::Plan;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Party {
    pub adults: u8,
    pub children: Vec<u8>,
}

impl Party {
    pub fn of(room: &Rooms) -> Self {
        Self { adults: room.adults, children: room.children.clone() }
    }

    pub fn size(&self) -> usize {
        usize::from(self.adults) + self.children.len()
    }
}

/// A room without its money. The default is a room that is given up, or not added yet.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shape {
    pub nights: BTreeMap<Night, RatePlanIx>,
    pub party: Party,
}

impl Shape {
    pub fn new(stay: Stay, plan: &Plan, party: Party) -> Self {
        Self { nights: stay.dates().map(|date| (date, plan.product.rate_plan)).collect(), party }
    }

    pub fn of(room: &Rooms) -> Self {
        if room.is_given_up {
            return Self::default();
        }
        let nights = room.dated_nights().map(|(date, night)| (date, night.rate_plan)).collect();
        Self { nights, party: Party::of(room) }
    }

    pub fn has_dates_beyond(&self, other: &Self) -> bool {
        self.nights.keys().any(|date| !other.nights.contains_key(date))
    }
}

/// A booking as it was last checked, with what the test knows of its history.
#[derive(Clone)]
pub struct Record {
    pub booking: Arc<Booking>,
    /// One room each, in the order of their numbers.
    pub rooms: Vec<Rooms>,
    pub has_promotion: bool,
    /// By index, the plan of that time for each room that is as it was sold at the calendar's price.
    pub plans_as_sold: BTreeMap<usize, Plan>,
    /// The room and its earlier party, if a guest left it without a refund in the last change.
    pub unrefunded: Option<(usize, Party)>,
    pub paid: i64,
    /// Written off since the no-show.
    pub forgiven_fee: i64,
    /// Written off, and not restored by an undo under the old rules.
    pub forgiven_stay: i64,
}

impl Record {
    pub fn shapes(&self) -> Vec<Shape> {
        self.rooms.iter().map(Shape::of).collect()
    }

    /// The old rules kept a fee for the whole booking, and no law says how its rooms share that.
    pub fn has_fees_by_room(&self) -> bool {
        self.booking.fee_floor.0 == 0 || self.booking.terms.stored_rooms().is_some()
    }

    pub fn cancellation_fee(&self, at: LogTimeMs) -> i64 {
        let of_rooms: i64 = self.rooms.iter().map(|room| fee_due(room, at)).sum();
        of_rooms.max(self.booking.fee_floor.0)
    }

    pub fn owed_by_guest(&self) -> i64 {
        (self.booking.price().0 - self.paid - self.forgiven_fee - self.forgiven_stay).max(0)
    }

    pub fn owed_to_guest(&self) -> i64 {
        (self.paid - self.booking.price().0).max(0)
    }

    /// What it costs beyond its total.
    pub fn retained(&self) -> i64 {
        self.booking.price_of_stay().0 - self.booking.terms.total.0
    }

    pub fn describe(&self) -> String {
        let Booking { status, terms, fee_floor, .. } = &*self.booking;
        let head = format!(
            "{status:?}, total {}, retained {}, floor {fee_floor}, paid {}, {:?}, block {}",
            terms.total,
            self.retained(),
            self.paid,
            terms.promo(),
            terms.block().is_some(),
        );
        let lines: Vec<_> = self.rooms.iter().map(describe_room).collect();
        format!("{head}\n{}", lines.join("\n"))
    }
}

fn describe_room(room: &Rooms) -> String {
    let Rooms { numbers, is_given_up, fee_floor, conditions, .. } = room;
    let party = Party::of(room);
    let mut lines = vec![
        format!("  room {}: {party:?}, given up {is_given_up}, floor {fee_floor}", numbers.start),
        format!("    {conditions:?}"),
    ];
    for (date, night) in room.dated_nights() {
        let RoomNight { rate_plan, price, extra, discount, supplements, is_agreed, .. } = night;
        let sum = format!("{price} + {extra} - {discount} -> {}", night.parts.total);
        lines.push(format!("    {date:?} {rate_plan:?} {sum} {supplements:?}, agreed {is_agreed}"));
    }
    lines.join("\n")
}

pub fn single_rooms(booking: &Booking) -> Vec<Rooms> {
    (1..u16::MAX).map_while(|number| booking.terms.room(number)).collect()
}

/// The nights that a room still has.
pub fn nights_of(room: &Rooms) -> BTreeMap<Night, &RoomNight> {
    room.dated_nights().filter(|_| !room.is_given_up).collect()
}

/// What cancelling one room costs: its share of the fee of its line as that was sold.
pub fn fee_due(room: &Rooms, at: LogTimeMs) -> i64 {
    let conditions = &room.conditions;
    if room.is_given_up || conditions.policy.tiers.is_empty() {
        return room.fee_floor.0;
    }
    let rooms = i64::from(conditions.sold_with.end - conditions.sold_with.start);
    let total = rooms * room.total().0;
    let mut tiers = conditions.policy.tiers.iter().zip(&conditions.deadlines);
    let of_line = match tiers.find(|(_, until)| at <= **until).map(|(tier, _)| tier.penalty) {
        None => total,
        Some(Penalty::PercentBp(share)) => (total * i64::from(share) + 5_000) / 10_000,
        Some(Penalty::Fixed(amount)) => amount.0.min(total),
        Some(Penalty::Nights(count)) => {
            let first = room.nights.iter().take(usize::from(count));
            rooms * first.map(|night| night.parts.total.0).sum::<i64>()
        }
    };
    let place = i64::from(room.numbers.start) - i64::from(conditions.sold_with.start);
    (of_line / rooms + i64::from(place < of_line % rooms)).max(room.fee_floor.0)
}
