//! What an edit of the calendar does that its author may not mean. It is saved only with consent.

use holdfast_api_types::calendar::edit::Field;
use holdfast_api_types::calendar::rows::{Row, Stored};
use holdfast_api_types::error::calendar::{Shortage, Warning};
use holdfast_engine::Reader;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::money::Amount;

use super::steps::Edit;
use crate::limits::CALENDAR_PRICE_FACTOR_MAX;

/// Whether a new limit of a night's rooms causes a shortage, or makes one worse.
pub fn overbooks(cell: Cell, new_limit: u64) -> bool {
    new_limit < u64::from(cell.promised().min(cell.limit()))
}

pub(super) fn of(reader: &Reader, edit: &Edit) -> Vec<Warning> {
    let mut shortages = Vec::new();
    let mut price_jump = None;
    let mut occupancy_prices = None;
    for step in &edit.0 {
        let rooms = step.value(Field::Allotment).and_then(|rooms| u32::try_from(rooms).ok());
        let price = step.value(Field::Price);
        for (night, stored) in step.row.read(reader, step.nights) {
            if let (Some(rooms), Stored::Room(cell, given)) = (rooms, stored) {
                let limit = Given { rooms, ..given }.in_order() + cell.overbook();
                if overbooks(cell, limit.into()) {
                    let promised = cell.promised();
                    shortages.push(Shortage { row: step.row.clone(), night, promised });
                }
            }
            let (Some(new), Row::Plan(_, plan)) = (price, &step.row) else { continue };
            let old = stored.get(Field::Price);
            if old > 0 && old.max(new) > old.min(new).saturating_mul(CALENDAR_PRICE_FACTOR_MAX) {
                price_jump.get_or_insert(Warning::PriceJump {
                    night,
                    old: Amount(old),
                    new: Amount(new),
                });
            }
            if reader.dated_rules(plan.ix, night).occupancy.pairs().next().is_some() {
                occupancy_prices.get_or_insert(Warning::OccupancyPrices(night));
            }
        }
    }
    let overbooked = (!shortages.is_empty()).then_some(Warning::Overbooked(shortages));
    [overbooked, price_jump, occupancy_prices].into_iter().flatten().collect()
}
