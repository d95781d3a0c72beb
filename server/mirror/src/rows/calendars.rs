//! The rows of nights: rooms and prices.
//!
//! Their pages stay half empty, so that rewriting a whole calendar need not touch the index.
//! **Invariant:** a night that the engine has forgotten keeps its row.

use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::rates::{Dated, RateWord};
use holdfast_engine::{Night, Reader};

use super::Rows;
use crate::binary::{Fits, Text};
use crate::table::{Action, Table, table};

/// `Database::publish_nights` sets these variables.
const KEPT: &str = "t.night >= (SELECT current_setting('holdfast.first_night')::date)";
/// A retired night whose last booking has gone may keep an empty row. The past of a room type that
/// the engine never had is history.
const REMEMBERED: &str = "t.night >= (SELECT current_setting('holdfast.first_reported')::date)
    AND (t.night >= (SELECT current_setting('holdfast.first_night')::date)
        OR (t.closed OR (t.allotment, t.overbook, t.blocked, t.held, t.sold, t.out_of_order) <> (0, 0, 0, 0, 0, 0))
            AND EXISTS (SELECT FROM stage_room_types r WHERE r.id = t.room_type_id))";

table! {
    INVENTORY { name: "inventory", key: 2, unit: 2, current: REMEMBERED, fillfactor: 45, is_sorted: true }
    fn cell(hotel_id: &str, room_type_id: &str, night: Night, cell: Cell, given: Given), month = night;
    room_type_id: Text = room_type_id,
    night: Date = night,
    hotel_id: Text = hotel_id,
    allotment: Int4 = cell.allotment(),
    overbook: Int4 = cell.overbook(),
    blocked: Int4 = cell.blocked(),
    held: Int4 = cell.held(),
    sold: Int4 = cell.sold(),
    closed: Bool = cell.closed(),
    out_of_order: Int4 = given.withdrawn(),
}

table! {
    PRICES { name: "rate_plan_prices", key: 2, unit: 2, current: KEPT, fillfactor: 45, is_sorted: true }
    fn rate(hotel: &Hotel, rate_plan_id: &str, night: Night, rate: RateWord), month = night;
    rate_plan_id: Text = rate_plan_id,
    night: Date = night,
    price_minor: Int8 = rate.price(),
    currency: Text = hotel.draft.currency,
    closed: Bool = rate.closed(),
    closed_to_arrival: Bool = rate.closed_to_arrival(),
    closed_to_departure: Bool = rate.closed_to_departure(),
    min_stay_arrival: Int4 = limit(rate.min_stay_arrival()),
    max_stay_arrival: Int4 = limit(rate.max_stay_arrival()),
    min_stay_through: Int4 = limit(rate.min_stay_through()),
    max_stay_through: Int4 = limit(rate.max_stay_through()),
}

impl Rows {
    /// The rooms of these nights, both included. Retired ones come without their sold rooms, which
    /// the caller must count.
    pub fn cells(&mut self, state: &Reader, room: &RoomType, from: Night, to: Night) {
        let Some(hotel) = state.hotel(room.hotel) else { return };
        let cells = state.cells_ever(room.ix, from, to);
        let withdrawn = state.out_of_order(room.ix);
        let first = state.first_reported();
        // Once, because writing an id costs more than the rest of a row.
        let (hotel_id, id) = (hotel.id.to_string(), room.id.to_string());
        for (night, cell) in from.until(to.plus(1)).zip(cells).filter(|it| it.0 >= first) {
            match (cell.0, withdrawn.given(night, cell)) {
                (0, Given { rooms: 0, .. }) => self.empty_night(&INVENTORY, &id, night),
                (_, given) => self.cell(Action::Upsert, &hotel_id, &id, night, cell, given),
            }
        }
    }

    /// The prices of these nights, both included.
    pub fn rates(&mut self, state: &Reader, plan: &RatePlan, from: Night, to: Night) {
        let hotel = state.room_type(plan.room_type).and_then(|room| state.hotel(room.hotel));
        let Some(hotel) = hotel else { return };
        let id = plan.id.to_string();
        for (night, rate) in still_kept(state, state.rates(plan.ix, from, to)) {
            match rate.with_overlaid(false).0 {
                0 => self.empty_night(&PRICES, &id, night),
                _ => self.rate(Action::Upsert, &hotel, &id, night, rate),
            }
        }
    }

    fn empty_night(&mut self, table: &'static Table, id: &str, night: Night) {
        if self.is_snapshot {
            return;
        }
        let out = self.begin(table, Action::Delete);
        Fits::<Text>::put(id, out);
        night.put(out);
    }
}

/// Leaves out a night that was retired, and perhaps zeroed, while it was being read.
fn still_kept<T>(state: &Reader, read: Vec<(Night, T)>) -> impl Iterator<Item = (Night, T)> {
    let (first, _) = state.window().unwrap_or_default();
    read.into_iter().filter(move |(night, _)| *night >= first)
}

fn limit(rule: Dated<u8>) -> Option<u8> {
    (!rule.is_unset()).then(|| rule.over(None).unwrap_or(0))
}
