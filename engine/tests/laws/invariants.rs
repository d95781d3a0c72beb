//! What holds after a step of any kind: sums, the ledger, the encoding and the count of rooms.

use std::collections::BTreeMap;

use holdfast_engine::booking::{Booking, Status, fees};
use holdfast_engine::ids::{RatePlanIx, RoomTypeIx};
use holdfast_engine::{Night, codec};

use super::findings::Law;
use super::record::Record;
use super::run::Run;
use crate::world::{HORIZON, night};

impl Run<'_> {
    pub fn check_record(&mut self, index: usize, law: Law, holds: bool, what: &str) {
        let record = &self.records[index];
        self.findings.check(law, holds, || {
            let account = record.booking.account();
            format!("{what}, at {}\n{account:?}\n{}", self.hotel.clock(), record.describe())
        });
    }

    /// Call it whenever a booking has changed.
    pub fn check_sums(&mut self, index: usize) {
        let record = &self.records[index];
        let booking: &Booking = &record.booking;
        let world = &self.hotel.world;
        let account = booking.account();
        let is_balanced = account.adds_up()
            && account.kept().0 == record.paid
            && account.owed_by_guest.0 == record.owed_by_guest()
            && account.owed_to_guest.0 == record.owed_to_guest();
        let decoded = codec::decode::<Booking>(&codec::encode(booking));
        let hotel = world.reader.hotel(booking.terms.hotel).unwrap();
        let fee = fees::cancelling(booking, world.now, &hotel.zone).0;
        let checks = [
            (Law::Ledger, is_balanced, "the account"),
            (Law::Codec, decoded.is_ok_and(|decoded| decoded == *booking), "the decoded booking"),
            (Law::RoomsAddUp, has_lines_of_rooms(record), "the nights of the lines"),
            (Law::RoomsAddUp, has_total_of_rooms(record), "the total or the price"),
            (Law::FeesAddUp, fee == record.cancellation_fee(world.now), "the quoted fee"),
        ];
        for (law, holds, what) in checks {
            self.check_record(index, law, holds, what);
        }
    }

    /// Compares all bookings and cells with the records.
    pub fn check_state(&mut self) {
        let reader = &self.hotel.world.reader;
        let mut sold: BTreeMap<(RoomTypeIx, Night), u32> = BTreeMap::new();
        for record in &self.records {
            let booking = &record.booking;
            let stored = reader.booking(booking.id);
            let detail = || format!("{}\nhas become {stored:?}", record.describe());
            self.findings.check(Law::BookingsStay, stored.as_ref() == Some(booking), detail);
            let until = match booking.status {
                Status::Cancelled(_) => continue,
                Status::NoShow(_) => booking.terms.check_in.plus(1),
                _ => booking.terms.check_out,
            };
            for room in record.rooms.iter().filter(|room| !room.is_given_up) {
                for (date, night) in room.dated_nights().filter(|(date, _)| *date < until) {
                    *sold.entry((night.room_type, date)).or_default() += 1;
                }
            }
        }
        for plan in self.hotel.plans.iter().step_by(2) {
            let room_type = plan.product.room_type;
            let cells = reader.cells(room_type, self.hotel.today().minus(1), night(HORIZON - 1));
            let wrong = cells.into_iter().find_map(|(date, cell)| {
                let rooms = sold.get(&(room_type, date)).copied().unwrap_or(0);
                let is_wrong = cell.sold() != rooms || cell.promised() > cell.limit();
                is_wrong.then(|| format!("{room_type:?} {date:?}: {rooms} are sold, in {cell:?}"))
            });
            self.findings.check(Law::RoomCount, wrong.is_none(), || wrong.unwrap_or_default());
        }
    }
}

fn has_lines_of_rooms(record: &Record) -> bool {
    let mut surplus: BTreeMap<(Night, RoomTypeIx, RatePlanIx), i32> = BTreeMap::new();
    for room in record.rooms.iter().filter(|room| !room.is_given_up) {
        for (date, night) in room.dated_nights() {
            *surplus.entry((date, night.room_type, night.rate_plan)).or_default() += 1;
        }
    }
    for (stay, line) in record.booking.terms.dated_lines() {
        for date in stay.dates() {
            let key = (date, line.room_type, line.rate_plan);
            *surplus.entry(key).or_default() -= i32::from(line.quantity);
        }
    }
    surplus.values().all(|rooms| *rooms == 0)
}

fn has_total_of_rooms(record: &Record) -> bool {
    let terms = &record.booking.terms;
    let of_rooms: i64 = record.rooms.iter().map(|room| room.total().0).sum();
    let of_lines: i64 = terms.lines.iter().map(|line| line.total().0).sum();
    let price: i64 = record.rooms.iter().map(|room| room.total().max(room.fee_floor).0).sum();
    let mut parts =
        record.rooms.iter().flat_map(|room| room.nights.iter()).map(|night| night.parts);
    of_rooms == terms.total.0
        && of_lines == terms.total.0
        && (!record.has_fees_by_room() || price == record.booking.price_of_stay().0)
        && parts.all(|parts| parts.room + parts.service + parts.vat + parts.fee == parts.total)
}
