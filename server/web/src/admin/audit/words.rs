//! The types of changes, and roles, in words. One that has none here is shown by its code.

use holdfast_api_types::cause::Initiator;

use crate::ledger::initiator_name;
use crate::prelude::*;

/// `Hotel: status changed` for `hotel.status_changed`. A record's own `action` says more than its
/// type.
pub fn title(ctx: &PageContext, kind: &str, action: Option<&str>) -> String {
    let (thing, happened) = kind.split_once('.').unwrap_or((kind, ""));
    format!("{}: {}", noun(ctx, thing), verb(ctx, action.unwrap_or(happened)).replace('_', " "))
}

pub fn role(ctx: &PageContext, role: &str) -> &'static str {
    match role {
        "guest" => ctx.t("Guest"),
        "partner" => ctx.t("Partner"),
        "admin" => ctx.t("Admin"),
        "agent" => ctx.t("Agent"),
        "operator" => ctx.t("Operator"),
        _ => ctx.t("Automatic"),
    }
}

/// The fields that say who pays are put in words. Others keep the path that the API gives them.
pub fn value(
    ctx: &PageContext,
    field: String,
    before: String,
    after: String,
) -> (String, String, String) {
    let who = |code: String| match serde_json::from_value::<Initiator>(json!(code)) {
        Ok(initiator) => initiator_name(ctx, initiator).to_owned(),
        Err(_) => code,
    };
    match field.rsplit('.').next() {
        Some("initiator") => (ctx.t("Who asked").to_owned(), who(before), who(after)),
        Some("waived") => (ctx.t("Fee waived").to_owned(), before, after),
        Some("reason") => (ctx.t("Reason").to_owned(), before, after),
        _ => (field, before, after),
    }
}

fn noun<'c>(ctx: &PageContext, code: &'c str) -> &'c str {
    match code {
        "partner" => ctx.t("Partner"),
        "hotel" => ctx.t("Hotel"),
        "room_type" => ctx.t("Room type"),
        "rate_plan" => ctx.t("Rate plan"),
        "promo" => ctx.t("Promotion"),
        "block" => ctx.t("Block of rooms"),
        "taxes" => ctx.t("Taxes"),
        "inventory" => ctx.t("Rooms or prices"),
        "nights" => ctx.t("Past nights"),
        "hold" => ctx.t("Hold on rooms"),
        "payment" => ctx.t("Payment"),
        "booking" => ctx.t("Booking"),
        "waitlist" => ctx.t("Waitlist"),
        "user" => ctx.t("User"),
        "session" => ctx.t("Session"),
        "invitation" => ctx.t("Invitation"),
        "api_key" => ctx.t("API key"),
        "signing_key" => ctx.t("Signing key"),
        "moderation" => ctx.t("Changed listing"),
        "mirror" => ctx.t("Reporting mirror"),
        "fx" => ctx.t("Exchange rates"),
        _ => code,
    }
}

fn verb<'c>(ctx: &PageContext, code: &'c str) -> &'c str {
    match code {
        "added" => ctx.t("added"),
        "changed" => ctx.t("changed"),
        "status_changed" => ctx.t("status changed"),
        "removed" => ctx.t("removed"),
        "released" => ctx.t("released"),
        "oversubscribed" => ctx.t("oversubscribed"),
        "retired" => ctx.t("archived"),
        "created" => ctx.t("created"),
        "extended" => ctx.t("extended"),
        "expired" => ctx.t("expired"),
        "paying" => ctx.t("payment begun"),
        "declined" => ctx.t("payment declined"),
        "lapsed" => ctx.t("lapsed"),
        "confirmed" => ctx.t("confirmed"),
        "cancelled" => ctx.t("cancelled"),
        "checked_in" => ctx.t("checked in"),
        "checked_out" => ctx.t("checked out"),
        "no_show" => ctx.t("no-show"),
        "joined" => ctx.t("joined"),
        "offered" => ctx.t("offered"),
        "used" => ctx.t("used"),
        "left" => ctx.t("left"),
        "closed" => ctx.t("closed"),
        "transferred" => ctx.t("transferred"),
        "resynchronised" => ctx.t("filled anew"),
        "noted" => ctx.t("noted"),
        "approved" => ctx.t("approved"),
        "returned" => ctx.t("returned"),
        "proposed" => ctx.t("proposed"),
        "withdrawn" => ctx.t("withdrawn"),
        "suspended" => ctx.t("suspended"),
        "registered" => ctx.t("registered"),
        "started" => ctx.t("started"),
        "refreshed" => ctx.t("refreshed"),
        "revoked" => ctx.t("revoked"),
        "locked" => ctx.t("locked"),
        "unlocked" => ctx.t("unlocked"),
        "role_changed" => ctx.t("role changed"),
        "replaced" => ctx.t("replaced"),
        _ => code,
    }
}
