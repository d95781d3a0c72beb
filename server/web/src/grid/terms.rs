//! The words for rows and for the values of a night, in the calendar and in dry runs.

use holdfast_app::inventory::Row;

use crate::prelude::*;

/// The label of a value, by its name in lines and reports.
pub fn label<'n>(v: &Visit, name: &'n str) -> &'n str {
    match name {
        "allotment" => v.t("Rooms to sell"),
        "available" => v.t("Rooms left"),
        "sold" => v.t("Rooms sold"),
        "held" => v.t("Rooms held"),
        "blocked" => v.t("Rooms in blocks"),
        "overbook" => v.t("Overbooking"),
        "out_of_order" => v.t("Out of order"),
        "closed" | "room_type_closed" => v.t("Closed for sale"),
        "hotel_closed" => v.t("Whole hotel closed"),
        "price" | "price_minor" => v.t("Price per night"),
        "min_stay_arrival" => v.t("Shortest stay, arriving that day"),
        "max_stay_arrival" => v.t("Longest stay, arriving that day"),
        "min_stay_through" => v.t("Shortest stay that includes the night"),
        "max_stay_through" => v.t("Longest stay that includes the night"),
        "closed_to_arrival" => v.t("No check-in"),
        "closed_to_departure" => v.t("No check-out"),
        "min_advance" => v.t("Fewest days booked ahead"),
        "max_advance" => v.t("Most days booked ahead"),
        "release" => v.t("End of sales"),
        "occupancy_prices" => v.t("Prices by number of adults"),
        "overlaid" => v.t("Further rules from a file or the API"),
        _ => name,
    }
}

pub trait RowWords {
    fn name(&self, v: &Visit) -> &str;
    /// A rate plan with its room type.
    fn full_name(&self, v: &Visit) -> String;
    /// What the numbers in its cells are.
    fn note(&self, v: &Visit, currency: &str) -> String;
}

impl RowWords for Row {
    fn name(&self, v: &Visit) -> &str {
        match self {
            Self::Hotel(_) => v.t("Whole hotel"),
            Self::Room(room) => v.name(&room.draft.name),
            Self::Plan(_, plan) => v.name(&plan.draft.name),
        }
    }

    fn full_name(&self, v: &Visit) -> String {
        match self {
            Self::Plan(room, _) => format!("{} – {}", v.name(&room.draft.name), self.name(v)),
            _ => self.name(v).to_owned(),
        }
    }

    fn note(&self, v: &Visit, currency: &str) -> String {
        match self {
            Self::Hotel(_) => String::new(),
            Self::Room(_) => v.t("Rooms left, and sold/all").to_owned(),
            Self::Plan(..) if self.is_derived() => v.t("Derived price, {0}").with(currency),
            Self::Plan(..) => v.t("Price, {0}").with(currency),
        }
    }
}
