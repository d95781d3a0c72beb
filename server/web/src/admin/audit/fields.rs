//! The fields of the audit trail in words. One that has no label here is shown by its code.

use crate::prelude::*;

/// Parts of a path that add nothing to a label.
const SILENT: [&str; 7] =
    ["terms", "decision", "cancelled", "no_show", "fixed", "absolute", "percent_bp"];

/// Whether a field matters only to somebody who works with the API or the logs.
pub fn is_technical(path: &str) -> bool {
    let names =
        ["id", "hold", "owner", "version", "tax_version", "intent", "provider_reference", "step"];
    path.split('.').any(|part| names.contains(&part))
}

/// `Payment · Amount` for `payment.amount`.
pub fn label(ctx: &PageContext, path: &str) -> String {
    let parts = path.trim_start_matches("status.").split('.').filter(|it| !SILENT.contains(it));
    let words = parts.map(|part| match part.split_once('/') {
        Some((first, last)) if first == last => ctx.date(first),
        Some((first, last)) => ctx.stay(first, last),
        None => name(ctx, part).replace('_', " "),
    });
    words.collect::<Vec<_>>().join(" · ")
}

fn name<'c>(ctx: &PageContext, code: &'c str) -> &'c str {
    match code {
        "" => ctx.t("Value"),
        "subject" => ctx.t("Applies to"),
        "name" => ctx.t("Name"),
        "description" => ctx.t("Description"),
        "en" => ctx.t("English"),
        "th" => ctx.t("Thai"),
        "status" | "state" => ctx.t("Status"),
        "kind" => ctx.t("Type of change"),
        "created_ms" => ctx.t("Created"),
        "expires_ms" => ctx.t("Held until"),
        "province" => ctx.t("Province"),
        "lat_e6" => ctx.t("Latitude"),
        "lon_e6" => ctx.t("Longitude"),
        "stars" => ctx.t("Stars"),
        "property_type" => ctx.t("Type of property"),
        "amenities" => ctx.t("Amenities"),
        "zone" => ctx.t("Time zone"),
        "currency" => ctx.t("Currency"),
        "max_stay" => ctx.t("Longest stay, in nights"),
        "check_in_minute" => ctx.t("Check-in from"),
        "check_out_minute" => ctx.t("Check-out until"),
        "service_charge" | "service_bp" => ctx.t("Service charge"),
        "vat" | "vat_bp" => ctx.t("VAT"),
        "provincial_fee" | "fee_bp" => ctx.t("Provincial fee"),
        "vat_covers" => ctx.t("VAT is charged on"),
        "room" => ctx.t("Room price"),
        "age_bands" => ctx.t("Prices for children"),
        "up_to_age" => ctx.t("Up to age"),
        "counts" => ctx.t("Counts as a guest"),
        "room_type" | "room_type_id" => ctx.t("Room type"),
        "max_adults" => ctx.t("Most adults"),
        "max_children" => ctx.t("Most children"),
        "max_occupancy" => ctx.t("Most guests in all"),
        "beds" => ctx.t("Beds in each room"),
        "size_m2" => ctx.t("Size in m²"),
        "rate_plan" | "rate_plan_id" | "parent" => ctx.t("Rate plan"),
        "meal_plan" => ctx.t("Meals"),
        "tax_inclusive" => ctx.t("Prices include taxes"),
        "policy" => ctx.t("Cancellation policy"),
        "until_days" => ctx.t("Days before check-in"),
        "until_minute" | "minute" => ctx.t("Until this time"),
        "deposit" => ctx.t("Deposit"),
        "nights" => ctx.t("Nights"),
        "derived_from" => ctx.t("Prices come from"),
        "by" | "changed" => ctx.t("Difference per night"),
        "base_occupancy" => ctx.t("For this many adults"),
        "extra_adult" => ctx.t("Each extra adult"),
        "occupancies" | "occupancy_prices" => ctx.t("Price by number of adults"),
        "price" | "charge" => ctx.t("Price"),
        "price_min" => ctx.t("Lowest price"),
        "price_max" => ctx.t("Highest price"),
        "from" | "first" => ctx.t("First night"),
        "to" => ctx.t("Last night"),
        "days" => ctx.t("Days"),
        "allotment" => ctx.t("Rooms to sell"),
        "overbook" => ctx.t("Overbooking"),
        "out_of_order" => ctx.t("Out of order"),
        "closed" | "room_type_closed" => ctx.t("Closed for sale"),
        "hotel_closed" => ctx.t("Whole hotel closed"),
        "closed_to_arrival" => ctx.t("No check-in"),
        "closed_to_departure" => ctx.t("No check-out"),
        "min_stay_arrival" => ctx.t("Shortest stay, arriving that day"),
        "max_stay_arrival" => ctx.t("Longest stay, arriving that day"),
        "min_stay_through" => ctx.t("Shortest stay that includes the night"),
        "max_stay_through" => ctx.t("Longest stay that includes the night"),
        "min_advance" => ctx.t("Fewest days booked ahead"),
        "max_advance" => ctx.t("Most days booked ahead"),
        "cut_off" => ctx.t("End of sales"),
        "promo" => ctx.t("Promotion"),
        "code" => ctx.t("Promotion code"),
        "discount" | "off" => ctx.t("Discount"),
        "booking_first" => ctx.t("First day to book"),
        "booking_last" => ctx.t("Last day to book"),
        "stay_first" => ctx.t("First night of stays"),
        "stay_last" => ctx.t("Last night of stays"),
        "min_nights" => ctx.t("Minimum nights"),
        "hotels" => ctx.t("Only at these hotels"),
        "uses_max" => ctx.t("Maximum uses"),
        "money_max" => ctx.t("Budget for all discounts"),
        "booking" => ctx.t("Booking"),
        "block" => ctx.t("Block of rooms"),
        "waitlist" => ctx.t("Waitlist"),
        "check_in" => ctx.t("Check-in"),
        "check_out" => ctx.t("Check-out"),
        "checked_out" => ctx.t("Left on"),
        "lines" => ctx.t("Item"),
        "rooms" => ctx.t("Rooms"),
        "adults" => ctx.t("Adults"),
        "children" => ctx.t("Children's ages"),
        "nightly" => ctx.t("Night by night"),
        "total" => ctx.t("Total"),
        "channel" => ctx.t("Channel"),
        "complimentary" => ctx.t("Complimentary"),
        "extensions" => ctx.t("Times extended"),
        "guest_changed" => ctx.t("Guest's details changed"),
        "payment" => ctx.t("Payment"),
        "method" => ctx.t("Paid with"),
        "amount" => ctx.t("Amount"),
        "paid" => ctx.t("Paid so far"),
        "by_hand" => ctx.t("Money recorded by hand"),
        "fee" | "penalty" => ctx.t("Fee"),
        "fee_floor" => ctx.t("Minimum cancellation fee"),
        "refund" => ctx.t("Refund"),
        "owed" => ctx.t("Still to pay"),
        "initiator" => ctx.t("Who asked"),
        "waived" => ctx.t("Fee waived"),
        "reason" => ctx.t("Reason"),
        _ => code,
    }
}
