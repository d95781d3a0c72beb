//! Bookings under rules 3 in the model: a plain list of single rooms, each with a list of nights.

mod blockers;
mod change;
mod edits;
mod layout;
mod prices;

use std::ops::Range;

use holdfast_engine::catalogue::{DateChanges, Deposit, MealPlan, Policy};
use holdfast_engine::stay::Occupant;

pub use self::change::ChangeFee;
use super::money::{self, Shares};
use super::{Booking, Hold, Line};
use crate::world::answer::{BookedNight, BookedRoom};

/// What guests add to the price of a night. A guest with 0 has left, and returns for nothing.
pub type Supplements = Vec<(Occupant, i64)>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Room {
    number: u16,
    is_given_up: bool,
    fee_floor: i64,
    check_in: u16,
    /// Adults, and the sorted ages of children.
    party: (u8, Vec<u8>),
    policy: Policy,
    deposit: Deposit,
    date_changes: DateChanges,
    /// The numbers of the rooms that share a fee or a deposit.
    sold_with: Range<u16>,
    nights: Vec<RoomNight>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct RoomNight {
    date: u16,
    room_type: u32,
    rate_plan: u32,
    meals: Option<MealPlan>,
    is_moved_by_hotel: bool,
    /// As listed for the adults.
    price: i64,
    /// What the children add.
    extra: i64,
    discount: i64,
    inclusive: bool,
    shares: Shares,
    /// Without service charge and taxes.
    room_part: i64,
    total: i64,
    supplements: Supplements,
    is_agreed: bool,
}

/// The first parts get the remainder.
fn evenly(amount: i64, parts: usize) -> Vec<i64> {
    money::by_night(amount, &vec![1; parts])
}

impl RoomNight {
    fn unpriced(date: u16, room_type: u32, rate_plan: u32, shares: Shares) -> Self {
        Self {
            date,
            room_type,
            rate_plan,
            meals: None,
            is_moved_by_hotel: false,
            price: 0,
            extra: 0,
            discount: 0,
            inclusive: true,
            shares,
            room_part: 0,
            total: 0,
            supplements: Vec::new(),
            is_agreed: false,
        }
    }

    fn of_line(line: &Line, check_in: u16, at: usize) -> Self {
        let price = &line.price;
        let room_part = price.nightly_room()[at];
        let total = price.nightly[at];
        let discounted = if price.inclusive { total } else { room_part };
        Self {
            date: check_in + at as u16,
            room_type: line.room_type,
            rate_plan: line.rate_plan,
            meals: line.meals,
            is_moved_by_hotel: false,
            price: price.listed[at] - line.extras[at],
            extra: line.extras[at],
            discount: price.listed[at] - discounted,
            inclusive: price.inclusive,
            shares: price.shares[at],
            room_part,
            total,
            supplements: line.supplements.get(at).cloned().unwrap_or_default(),
            is_agreed: line.is_agreed,
        }
    }

    fn listed(&self) -> i64 {
        self.price + self.extra
    }
}

impl Room {
    fn stay(&self) -> Range<u16> {
        self.check_in..self.check_in + self.nights.len() as u16
    }

    /// Its runs of nights on one plan, each with its dates and its first night.
    fn segments(&self) -> Vec<(Range<u16>, &RoomNight)> {
        let runs = self
            .nights
            .chunk_by(|one, next| (one.rate_plan, one.meals) == (next.rate_plan, next.meals));
        runs.map(|run| (run[0].date..run[0].date + run.len() as u16, &run[0])).collect()
    }

    fn sold_nights(&self) -> &[RoomNight] {
        if self.is_given_up { &[] } else { &self.nights }
    }

    pub fn occupies(&self, room_type: u32, date: u16) -> bool {
        self.sold_nights().iter().any(|night| night.room_type == room_type && night.date == date)
    }

    fn total(&self) -> i64 {
        self.sold_nights().iter().map(|night| night.total).sum()
    }

    fn retained(&self) -> i64 {
        (self.fee_floor - self.total()).max(0)
    }

    /// Its share of what its line would owe for these nights, if all rooms were like it.
    fn share_of_line(&self, owed: impl Fn(&[i64]) -> i64) -> i64 {
        let rooms = self.sold_with.len();
        let nightly: Vec<i64> =
            self.sold_nights().iter().map(|night| night.total * rooms as i64).collect();
        evenly(owed(&nightly), rooms)[usize::from(self.number - self.sold_with.start)]
    }

    /// What giving it up costs at an instant, in a zone that is so many hours ahead of UTC.
    pub fn cancelling(&self, at: u64, hours: i64) -> i64 {
        let fee = self.share_of_line(|nightly| {
            money::fee(&self.policy, (self.check_in, hours), at, (nightly.iter().sum(), nightly))
        });
        fee.max(self.fee_floor)
    }

    pub fn answer(&self) -> BookedRoom {
        let nights = self.nights.iter().map(|night| BookedNight {
            room_type: night.room_type,
            rate_plan: night.rate_plan,
            discount: night.discount,
            room_part: night.room_part,
            total: night.total,
            supplements: night.supplements.clone(),
            meals: night.meals,
            is_agreed: night.is_agreed,
        });
        BookedRoom {
            number: self.number,
            is_given_up: self.is_given_up,
            fee_floor: self.fee_floor,
            check_in: self.check_in,
            party: self.party.clone(),

            date_changes: self.date_changes,
            sold_with: self.sold_with.clone(),
            nights: nights.collect(),
        }
    }
}

impl Hold {
    /// All rooms by number, also those that were given up.
    pub fn numbered_rooms(&self) -> Vec<Room> {
        let mut rooms = self.rooms.clone();
        for line in &self.lines {
            let first = rooms.len() as u16 + 1;
            let numbers = first..first + line.rooms as u16;
            let nights: Vec<_> = (0..self.nights().len())
                .map(|at| RoomNight::of_line(line, self.check_in, at))
                .collect();
            rooms.extend(numbers.clone().map(|number| Room {
                number,
                is_given_up: false,
                fee_floor: 0,
                check_in: self.check_in,
                party: line.party.clone(),
                policy: line.policy.clone(),
                deposit: line.deposit,

                date_changes: line.date_changes,
                sold_with: numbers.clone(),
                nights: nights.clone(),
            }));
        }
        rooms
    }

    pub fn room_count(&self) -> usize {
        self.numbered_rooms().iter().filter(|room| !room.is_given_up).count()
    }

    /// The rate plan of each night of each room that is not given up.
    pub fn nightly_plans(&self) -> Vec<u32> {
        let rooms = self.numbered_rooms();
        rooms.iter().flat_map(Room::sold_nights).map(|night| night.rate_plan).collect()
    }

    pub fn fees_of_given_up_rooms(&self) -> i64 {
        self.rooms.iter().filter(|room| room.is_given_up).map(Room::retained).sum()
    }

    pub fn has_arrival_after(&self, date: u16) -> bool {
        self.rooms.iter().any(|room| !room.is_given_up && room.check_in > date)
    }

    /// The deposit, and what the rooms retain that are given up or paid in full in advance.
    pub fn due_before_stay(&self) -> i64 {
        let prepaid = self.rooms.iter().filter(|room| {
            room.is_given_up || matches!(room.deposit, Deposit::Whole | Deposit::PercentBp(10_000))
        });
        self.deposit() + prepaid.map(Room::retained).sum::<i64>()
    }

    pub fn deposit(&self) -> i64 {
        let of_room =
            |room: &Room| room.share_of_line(|nightly| money::deposit_of(room.deposit, nightly));
        self.lines.iter().map(money::deposit).chain(self.rooms.iter().map(of_room)).sum()
    }
}

impl Booking {
    /// The total with what changes have retained.
    pub fn price_of_stay(&self) -> i64 {
        if self.hold.rooms.is_empty() {
            return self.hold.total.max(self.fee_floor);
        }
        self.hold.rooms.iter().map(|room| room.total().max(room.fee_floor)).sum()
    }
}
