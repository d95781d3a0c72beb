//! The words for rows and for the values of a night, in the calendar and in imports.

use holdfast_api_types::typed;
use holdfast_marketplace::inventory::Row;

use crate::prelude::*;

/// The label of a value, by its name in lines and reports.
pub fn label<'n>(ctx: &PageContext, name: &'n str) -> &'n str {
    match name {
        "allotment" => ctx.t("Rooms to sell"),
        "available" => ctx.t("Rooms left"),
        "sold" => ctx.t("Rooms sold"),
        "held" => ctx.t("Rooms held"),
        "blocked" => ctx.t("Rooms in blocks"),
        "overbook" => ctx.t("Overbooking"),
        "out_of_order" => ctx.t("Out of order"),
        "closed" | "room_type_closed" => ctx.t("Closed for sale"),
        "hotel_closed" => ctx.t("Whole hotel closed"),
        "price" | "price_minor" => ctx.t("Price per night"),
        "min_stay_arrival" => ctx.t("Shortest stay, arriving that day"),
        "max_stay_arrival" => ctx.t("Longest stay, arriving that day"),
        "min_stay_through" => ctx.t("Shortest stay that includes the night"),
        "max_stay_through" => ctx.t("Longest stay that includes the night"),
        "closed_to_arrival" => ctx.t("No check-in"),
        "closed_to_departure" => ctx.t("No check-out"),
        "min_advance" => ctx.t("Fewest days booked ahead"),
        "max_advance" => ctx.t("Most days booked ahead"),
        "release" => ctx.t("End of sales"),
        "occupancy_prices" => ctx.t("Prices by number of adults"),
        "overlaid" => ctx.t("Further rules from a file or the API"),
        _ => name,
    }
}

/// The label of what a column of a file can mean, by the name of its field.
pub fn meaning_label(ctx: &PageContext, name: &str) -> String {
    if let Some(days) = typed::weekdays(name) {
        let days: Vec<_> = days.into_iter().map(|day| ctx.weekday(day as i8 + 1)).collect();
        return ctx.t("Day of the week: {0}").with(days.join(", "));
    }
    let words = match name {
        "seq" => ctx.t("Number of the row"),
        "hotel" => ctx.t("Hotel"),
        "room_type" => ctx.t("Room type"),
        "rate_plan" => ctx.t("Rate plan"),
        "hotel_name" => ctx.t("Name of the hotel, beside its id"),
        "room_type_name" => ctx.t("Name of the room type, beside its id or code"),
        "rate_plan_name" => ctx.t("Name of the rate plan, beside its id or code"),
        "date" => ctx.t("The night, or a range of nights"),
        "from" => ctx.t("First night"),
        "to" => ctx.t("Last night"),
        "days" => ctx.t("Days of the week"),
        "allotment" => ctx.t("Rooms to sell, including those already sold"),
        "available" => ctx.t("Rooms left, without those already sold"),
        "allotment_delta" => ctx.t("Rooms to add or take away"),
        "as_of_version" => ctx.t("Version at which the rooms left were counted"),
        "price_minor" => ctx.t("Price per night in minor units, such as satang"),
        "occupancy_prices_minor" => ctx.t("Prices by number of adults in minor units"),
        "currency" => ctx.t("Currency"),
        "open" => ctx.t("Open for sale"),
        "release_days" => ctx.t("End of sales: days before"),
        "release_time" => ctx.t("End of sales: time of day"),
        "clear" => ctx.t("Rules to reset to the rate plan"),
        "on_conflict" => ctx.t("What to do if more rooms are promised"),
        "adults" => ctx.t("Number of adults"),
        "label" => ctx.t("Apply what it says"),
        "kind" => ctx.t("Which value the row of a grid holds"),
        "grid" => ctx.t("Values of a grid"),
        _ => label(ctx, name),
    };
    words.to_owned()
}

/// As a spreadsheet names the column with this number: `A` for 1, and nothing for 0.
pub fn column_letters(mut number: usize) -> String {
    let mut letters = String::new();
    while number > 0 {
        letters.insert(0, char::from(b'A' + ((number - 1) % 26) as u8));
        number = (number - 1) / 26;
    }
    letters
}

pub trait RowWords {
    fn name(&self, ctx: &PageContext) -> &str;
    /// A rate plan with its room type.
    fn full_name(&self, ctx: &PageContext) -> String;
    /// What the numbers in its cells are.
    fn note(&self, ctx: &PageContext, currency: &str) -> String;
}

impl RowWords for Row {
    fn name(&self, ctx: &PageContext) -> &str {
        match self {
            Self::Hotel(_) => ctx.t("Whole hotel"),
            Self::Room(room) => ctx.name(&room.draft.name),
            Self::Plan(_, plan) => ctx.name(&plan.draft.name),
        }
    }

    fn full_name(&self, ctx: &PageContext) -> String {
        match self {
            Self::Plan(room, _) => format!("{} – {}", ctx.name(&room.draft.name), self.name(ctx)),
            _ => self.name(ctx).to_owned(),
        }
    }

    fn note(&self, ctx: &PageContext, currency: &str) -> String {
        match self {
            Self::Hotel(_) => String::new(),
            Self::Room(_) => ctx.t("Rooms left, and sold/all").to_owned(),
            Self::Plan(..) if self.is_derived() => ctx.t("Derived price, {0}").with(currency),
            Self::Plan(..) => ctx.t("Price, {0}").with(currency),
        }
    }
}
