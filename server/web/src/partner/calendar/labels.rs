//! The words for rows and for the values of a night, in the calendar and in dry runs.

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
