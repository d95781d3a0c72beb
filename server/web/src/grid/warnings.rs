//! What a change of the calendar does that its author may not mean. It is saved only with consent.

use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::inventory::Given;
use holdfast_engine::money::Amount;

use super::edit::Edit;
use super::rows::{Field, Row, Stored};
use crate::limits::{CALENDAR_NIGHTS_NAMED_MAX, CALENDAR_PRICE_FACTOR_MAX};
use crate::prelude::*;

pub fn of(v: &Visit, hotel: &Hotel, edit: &Edit) -> impl Iterator<Item = String> + use<> {
    [shortage(v, edit), leap(v, hotel, edit), overridden(v, edit)].into_iter().flatten()
}

/// Names the nights on which the edit leaves fewer rooms than are promised.
fn shortage(v: &Visit, edit: &Edit) -> Option<String> {
    let mut short = Vec::new();
    for step in &edit.0 {
        let rooms = step.value(Field::Allotment).and_then(|rooms| u32::try_from(rooms).ok());
        let Some(rooms) = rooms else { continue };
        for (night, stored) in step.row.read(v.state.reader(), step.nights) {
            if let Stored::Room(cell, given) = stored
                && (Given { rooms, ..given }).in_order() + cell.overbook()
                    < cell.promised().min(cell.limit())
            {
                short.push((&step.row, night, cell.promised()));
            }
        }
    }
    let named = short.iter().take(CALENDAR_NIGHTS_NAMED_MAX).map(|(row, night, promised)| {
        format!("{}, {}: {}", row.name(v), v.day(night), v.rooms(promised))
    });
    let more = if short.len() > CALENDAR_NIGHTS_NAMED_MAX { "; …" } else { "" };
    let detail = v.t(
        "More rooms than that are already sold, held or blocked ({0}). If you save, those guests keep their rooms and you are overbooked.",
    );
    (!short.is_empty()).then(|| detail.with(named.collect::<Vec<_>>().join("; ") + more))
}

/// The nights whose price the edit sets: the row, what it has now, and the new price.
fn priced<'e>(v: &'e Visit, edit: &'e Edit) -> impl Iterator<Item = (&'e Row, Night, Stored, i64)> {
    let steps = edit.0.iter().filter_map(|step| Some((step, step.value(Field::Price)?)));
    steps.flat_map(|(step, price)| {
        let nights = step.row.read(v.state.reader(), step.nights).into_iter();
        nights.map(move |(night, stored)| (&step.row, night, stored, price))
    })
}

/// Names a price so far from the present one that a digit may be missing, or one too many.
fn leap(v: &Visit, hotel: &Hotel, edit: &Edit) -> Option<String> {
    let prices = priced(v, edit).map(|(_, night, it, new)| (night, it.get(Field::Price), new));
    let (night, old, new) = prices.filter(|(_, old, _)| *old > 0).find(|(_, old, new)| {
        *old.max(new) > old.min(new).saturating_mul(CALENDAR_PRICE_FACTOR_MAX)
    })?;
    let [old, new] = [old, new].map(|minor| v.amount(Amount(minor), hotel.draft.currency));
    Some(v.t("The price for {0} would go from {1} to {2}.").with(v.day(night)).with(old).with(new))
}

/// Names a night on which prices by occupancy take the place of the one that is set.
fn overridden(v: &Visit, edit: &Edit) -> Option<String> {
    let (_, night, ..) = priced(v, edit).find(|(row, night, ..)| {
        let Row::Plan(_, plan) = row else { return false };
        v.state.reader().dated_rules(plan.ix, *night).occupancy.pairs().next().is_some()
    })?;
    let detail = v.t(
        "{0} also has prices by number of adults, from a file or the API. They stay, and those guests pay them instead.",
    );
    Some(detail.with(v.day(night)))
}
