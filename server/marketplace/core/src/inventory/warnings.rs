//! What an edit of the calendar, or an import, does that its author may not mean.

use holdfast_api_types::ari::PriceChange;
use holdfast_api_types::calendar::edit::{CalendarEdit, Field, Precondition};
use holdfast_api_types::calendar::rows::{Row, Stored};
use holdfast_api_types::error::calendar::{Shortage, Warning};
use holdfast_api_types::import::CellChange;
use holdfast_engine::Reader;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::money::Amount;

use super::steps::Edit;

/// Whether a new limit of a night's rooms causes a shortage, or makes one worse.
fn overbooks(cell: Cell, new_limit: u64) -> bool {
    new_limit < u64::from(cell.promised().min(cell.limit()))
}

/// The rooms that are promised on the night of one of a dry run's `changes`, if they leave fewer.
pub fn shortage_after(reader: &Reader, change: &CellChange, changes: &[CellChange]) -> Option<u32> {
    if !["allotment", "overbook"].contains(&change.field.as_str()) {
        return None;
    }
    let night = change.night.parse().ok()?;
    let room = reader.room_type_by_id(change.room_type.parse().ok()?)?;
    let (_, cell) = reader.cells(room.ix, night, night).pop()?;
    // A report's allotment is the cell's: without the rooms that are out of order.
    let after = |field: &str, now: u32| {
        let mut same = changes.iter().filter(|it| it.night == change.night);
        let changed = same.find(|it| it.room_type == change.room_type && it.field == field);
        changed.and_then(|it| it.after.as_u64()).unwrap_or(now.into())
    };
    let limit = after("allotment", cell.allotment()) + after("overbook", cell.overbook());
    overbooks(cell, limit).then(|| cell.promised())
}

pub(super) fn of(
    reader: &Reader,
    request: &CalendarEdit,
    edit: &Edit,
    is_strict: bool,
) -> Vec<Warning> {
    let shown = match request.precondition {
        Some(Precondition::Marks { nights, .. }) => Some(nights),
        _ => None,
    };
    let is_strict = is_strict || shown.is_some();
    let mut first_price = None;
    let mut shortages = Vec::new();
    let mut price_jump = None;
    let mut occupancy_prices = None;
    for step in &edit.0 {
        let rooms = step.value(Field::Allotment).and_then(|rooms| u32::try_from(rooms).ok());
        let price = step.value(Field::Price);
        let mut has_new_night = false;
        for (night, stored) in step.row.read(reader, step.nights) {
            if let (Some(rooms), Stored::Room(cell, given)) = (rooms, stored) {
                let limit = Given { rooms, ..given }.in_order() + cell.overbook();
                if overbooks(cell, limit.into()) {
                    let promised = cell.promised();
                    shortages.push(Shortage { row: step.row.clone(), night, promised });
                }
            }
            let (Some(new), Row::Plan(_, plan)) = (price, &step.row) else { continue };
            let old = Some(Amount(stored.get(Field::Price))).filter(|old| old.is_price());
            let change = match old {
                None if !std::mem::replace(&mut has_new_night, true) => {
                    PriceChange::first(reader, plan.ix, night, Amount(new))
                }
                _ => PriceChange { night, old, new: Amount(new) },
            };
            // Released programs set any first price without consent.
            if change.is_suspect() && (old.is_some() || is_strict) {
                price_jump.get_or_insert(change);
            }
            first_price.get_or_insert(change);
            if reader.dated_rules(plan.ix, night).occupancy.pairs().next().is_some() {
                occupancy_prices.get_or_insert(Warning::OccupancyPrices(night));
            }
        }
    }
    // Otherwise a form that is sent twice would raise the prices twice.
    let is_unseen =
        |it: &PriceChange| shown.is_none_or(|shown| shown.iter().all(|night| night != it.night));
    let unseen = first_price.filter(|it| request.adjustment.is_some() && is_unseen(it));
    let price_jump = price_jump.or(unseen).map(Warning::PriceJump);
    let overbooked = (!shortages.is_empty()).then_some(Warning::Overbooked(shortages));
    [overbooked, price_jump, occupancy_prices].into_iter().flatten().collect()
}
