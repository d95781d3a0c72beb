//! Reads the range form: which rows, nights and values it asks for, and what its sender has seen.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use holdfast_api_types::calendar::edit::{CalendarEdit, Field, Nights, Precondition, Values};
use holdfast_api_types::limits::UNDO_BYTES_MAX;
use holdfast_api_types::typed;
use holdfast_engine::Night;
use holdfast_engine::catalogue::{Adjustment, Hotel};
use holdfast_engine::civil::Weekdays;
use holdfast_engine::money::Amount;
use holdfast_marketplace::inventory::Row;

use crate::limits::{CALENDAR_ROWS_MAX, UNDO_BYTES_IN_ADDRESS_MAX};
use crate::prelude::*;

pub const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// Whether the calendar's script has sent the form.
pub fn is_scripted(form: &Form) -> bool {
    form.flag("scripted")
}

pub fn read_edit(
    ctx: &PageContext,
    form: &Form,
    hotel: &Arc<Hotel>,
) -> Result<CalendarEdit, Problem> {
    let adjustment = adjustment(form, hotel)?;
    Ok(CalendarEdit {
        rows: row_ids(ctx, form, hotel),
        nights: nights(ctx, form)?,
        values: values(form, hotel, adjustment.is_some())?,
        adjustment,
        precondition: Some(seen(form).ok_or_else(Problem::version_mismatch)?),
        accept_warnings: form.flag("anyway"),
        undo_bytes_max: if is_scripted(form) { UNDO_BYTES_MAX } else { UNDO_BYTES_IN_ADDRESS_MAX },
    })
}

/// A key that names no row becomes the empty id, which names none either.
fn row_ids(ctx: &PageContext, form: &Form, hotel: &Arc<Hotel>) -> HashSet<String> {
    let rows = Row::all(ctx.state.reader(), hotel);
    let rows: HashMap<_, _> = rows.into_iter().map(|row| (row.key(), row)).collect();
    let keys = form.text("rows").split(' ').take(CALENDAR_ROWS_MAX + 1);
    keys.map(|key| rows.get(key).map(Row::id).unwrap_or_default()).collect()
}

fn nights(ctx: &PageContext, form: &Form) -> Result<Nights, Problem> {
    let ticked = form.all("/days");
    let days = DAYS.iter().zip(0..).filter(|(day, _)| ticked.contains(day));
    Ok(Nights {
        from: ctx.read_date("/from", form.text("/from"))?,
        to: ctx.read_date("/to", form.text("/to"))?,
        days: Weekdays(days.fold(0, |set, (_, bit)| set | 1 << bit)),
    })
}

/// What a price with a sign stands for, such as `+500` or `-20%`.
fn adjustment(form: &Form, hotel: &Hotel) -> Result<Option<Adjustment>, Problem> {
    let name = Field::Price.pointer();
    Ok(match form.text(name) {
        text if !typed::is_signed(text) => None,
        text if typed::is_number(text) => {
            form.amount(name, hotel.draft.currency)?.map(|it| Adjustment::Absolute(Amount(it)))
        }
        // So low a share gives no price.
        _ => form.percent(name)?.map(|it| Adjustment::PercentBp(it.try_into().unwrap_or(i32::MIN))),
    })
}

fn values(form: &Form, hotel: &Hotel, is_adjusted: bool) -> Result<Values, Problem> {
    let mut values = Values::new();
    for field in Field::ALL {
        let given = match field {
            Field::Price if is_adjusted => Some(0),
            Field::Price => form.amount(field.pointer(), hotel.draft.currency)?,
            _ => form.number(field.pointer())?,
        };
        values.extend(given.map(|value| (field, value)));
    }
    Ok(values)
}

/// The checksums of rows over some nights, as the sender's page had them.
fn seen(form: &Form) -> Option<Precondition> {
    let mut parts = form.text("seen").split(' ');
    let nights = Nights {
        from: Night(parts.next()?.parse().ok()?),
        to: Night(parts.next()?.parse().ok()?),
        days: Weekdays(parts.next()?.parse().ok()?),
    };
    let marks = parts.filter_map(|pair| pair.split_once(':'));
    let marks = marks.map(|(key, mark)| (key.to_owned(), mark.to_owned())).collect();
    Some(Precondition::Marks { nights, marks })
}
