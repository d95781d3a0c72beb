//! The types of changes, and roles, in words. One that has none here is shown by its code.

use holdfast_contract::cause::Initiator;

use crate::ledger::initiator_name;
use crate::prelude::*;

/// `Hotel: status changed` for `hotel.status_changed`. A record's own `action` says more than its
/// type.
pub fn title(v: &Visit, kind: &str, action: Option<&str>) -> String {
    let (thing, happened) = kind.split_once('.').unwrap_or((kind, ""));
    format!("{}: {}", noun(v, thing), verb(v, action.unwrap_or(happened)).replace('_', " "))
}

pub fn role(v: &Visit, role: &str) -> &'static str {
    match role {
        "guest" => v.t("Guest"),
        "partner" => v.t("Partner"),
        "admin" => v.t("Admin"),
        "operator" => v.t("Operator"),
        _ => v.t("Automatic"),
    }
}

/// The fields that say who pays are put in words. Others keep the path that the API gives them.
pub fn value(
    v: &Visit,
    (field, before, after): (String, String, String),
) -> (String, String, String) {
    let who = |code: String| match serde_json::from_value::<Initiator>(json!(code)) {
        Ok(initiator) => initiator_name(v, initiator).to_owned(),
        Err(_) => code,
    };
    match field.rsplit('.').next() {
        Some("initiator") => (v.t("Who asked").to_owned(), who(before), who(after)),
        Some("waived") => (v.t("Fee waived").to_owned(), before, after),
        Some("reason") => (v.t("Reason").to_owned(), before, after),
        _ => (field, before, after),
    }
}

fn noun<'c>(v: &Visit, code: &'c str) -> &'c str {
    match code {
        "partner" => v.t("Partner"),
        "hotel" => v.t("Hotel"),
        "room_type" => v.t("Room type"),
        "rate_plan" => v.t("Rate plan"),
        "promo" => v.t("Promotion"),
        "block" => v.t("Block of rooms"),
        "taxes" => v.t("Taxes"),
        "inventory" => v.t("Rooms or prices"),
        "nights" => v.t("Past nights"),
        "hold" => v.t("Hold on rooms"),
        "payment" => v.t("Payment"),
        "booking" => v.t("Booking"),
        "waitlist" => v.t("Waitlist"),
        "user" => v.t("User"),
        "session" => v.t("Session"),
        "invitation" => v.t("Invitation"),
        "api_key" => v.t("API key"),
        "signing_key" => v.t("Signing key"),
        "moderation" => v.t("Changed listing"),
        "mirror" => v.t("Reporting mirror"),
        "fx" => v.t("Exchange rates"),
        _ => code,
    }
}

fn verb<'c>(v: &Visit, code: &'c str) -> &'c str {
    match code {
        "added" => v.t("added"),
        "changed" => v.t("changed"),
        "status_changed" => v.t("status changed"),
        "removed" => v.t("removed"),
        "released" => v.t("released"),
        "oversubscribed" => v.t("oversubscribed"),
        "retired" => v.t("archived"),
        "created" => v.t("created"),
        "extended" => v.t("extended"),
        "expired" => v.t("expired"),
        "paying" => v.t("payment begun"),
        "declined" => v.t("payment declined"),
        "lapsed" => v.t("lapsed"),
        "confirmed" => v.t("confirmed"),
        "cancelled" => v.t("cancelled"),
        "checked_in" => v.t("checked in"),
        "checked_out" => v.t("checked out"),
        "no_show" => v.t("no-show"),
        "joined" => v.t("joined"),
        "offered" => v.t("offered"),
        "used" => v.t("used"),
        "left" => v.t("left"),
        "closed" => v.t("closed"),
        "transferred" => v.t("transferred"),
        "resynchronised" => v.t("filled anew"),
        "noted" => v.t("noted"),
        "approved" => v.t("approved"),
        "returned" => v.t("returned"),
        "proposed" => v.t("proposed"),
        "withdrawn" => v.t("withdrawn"),
        "suspended" => v.t("suspended"),
        "registered" => v.t("registered"),
        "started" => v.t("started"),
        "refreshed" => v.t("refreshed"),
        "revoked" => v.t("revoked"),
        "locked" => v.t("locked"),
        "unlocked" => v.t("unlocked"),
        "role_changed" => v.t("role changed"),
        "replaced" => v.t("replaced"),
        _ => code,
    }
}
