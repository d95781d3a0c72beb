//! What has happened to a booking, from the audit trail.

use holdfast_api_types::instant;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{ApiKeyId, BookingId};
use holdfast_marketplace::audit::view::{AuditRecord, HistoryParams};
use holdfast_marketplace::payments::claims;
use holdfast_replication::feed::What;
use holdfast_replication::feed::record::BookingStatus::{CheckedIn, CheckedOut, Confirmed, NoShow};

use crate::ledger::{initiator_name, step_name};
use crate::limits::BOOKING_HISTORY_ROWS_MAX;
use crate::prelude::*;

pub struct Event {
    pub at: String,
    pub what: &'static str,
    pub by: String,
    /// Who asked for it, the amount of an entry, and the reason that staff gave.
    pub details: Vec<String>,
}

/// Newest first.
pub async fn of(
    ctx: &PageContext,
    caller: &Principal,
    hotel: &Hotel,
    id: BookingId,
) -> Result<Vec<Event>, Problem> {
    let limit = Some(BOOKING_HISTORY_ROWS_MAX);
    let params = HistoryParams { order: None, limit, cursor: None, lang: None };
    let search = ctx.state.booking_history(caller, id, params).await?;
    let (viewer, found) = search.run(|viewer, found| (viewer, found)).await?;
    let events = found.changes.iter().filter_map(|change| {
        Some(Event {
            what: what(ctx, &change.what)?,
            at: ctx.instant(instant::local(change.at_ms, &hotel.zone)),
            by: who(ctx, caller, &viewer.without_values(change)),
            details: details(ctx, &change.what),
        })
    });
    Ok(events.collect())
}

/// `None` for a provider's steps, which are shown with the payment.
fn what(ctx: &PageContext, what: &What) -> Option<&'static str> {
    Some(match what {
        What::BookingConfirmed(_) => ctx.t("Booking made"),
        What::BookingChanged(it) | What::BookingCheckedIn(it) => {
            match (it.before.as_ref().map(|it| &it.status), &it.after.status) {
                (Some(CheckedIn), Confirmed) => ctx.t("Check-in undone"),
                (Some(CheckedOut(_)), _) => ctx.t("Check-out undone"),
                (Some(NoShow(_)), _) => ctx.t("No-show undone"),
                (Some(Confirmed) | None, CheckedIn) => ctx.t("Guest checked in"),
                _ => ctx.t("Booking changed"),
            }
        }
        What::BookingCancelled(_) => ctx.t("Booking cancelled"),
        What::BookingCheckedOut(_) => ctx.t("Guest checked out"),
        What::BookingNoShow(_) => ctx.t("No-show reported"),
        What::PaymentChanged(paid) if paid.kind.is_correction() => {
            step_name(ctx, paid.kind.name(), false)
        }
        What::PaymentChanged(paid) if paid.by_hand => ctx.t("Money recorded by hand"),
        What::PaymentNoted(it) if it.action == claims::AWAITED => return None,
        What::PaymentNoted(it) if it.action == claims::CLAIMED => {
            ctx.t("The guest says that it is paid")
        }
        What::PaymentNoted(it) if it.action == claims::REJECTED => {
            ctx.t("The transfer has not arrived")
        }
        What::PaymentNoted(_) => ctx.t("Transfer or refund noted"),
        _ => return None,
    })
}

fn details(ctx: &PageContext, what: &What) -> Vec<String> {
    let (first, reason) = match what {
        What::BookingChanged(it) | What::BookingCheckedIn(it) | What::BookingCancelled(it) => {
            let Some(decision) = &it.after.decision else { return Vec::new() };
            let initiator = initiator_name(ctx, decision.initiator.into());
            (Some(ctx.t("Asked for by: {0}").with(initiator)), decision.reason.as_ref())
        }
        What::BookingNoShow(it) => {
            (None, it.after.decision.as_ref().and_then(|decision| decision.reason.as_ref()))
        }
        What::PaymentChanged(paid) => {
            (Some(ctx.amount(paid.amount, paid.currency)), paid.reason.as_ref())
        }
        _ => (None, None),
    };
    first.into_iter().chain(reason.map(|reason| ctx.t("Reason: {0}").with(reason))).collect()
}

fn who(ctx: &PageContext, caller: &Principal, record: &AuditRecord) -> String {
    let actor = record.actor.as_deref().unwrap_or_default();
    if let Some(name) = actor.parse().ok().and_then(|id| ctx.state.colleague_name(caller, id)) {
        return name;
    }
    let who = match record.role.as_str() {
        "guest" => ctx.t("The guest"),
        "agent" => ctx.t("An agent"),
        "partner" if actor.parse::<ApiKeyId>().is_ok() => ctx.t("A system with an API key"),
        "partner" => ctx.t("The hotel"),
        "admin" | "operator" => ctx.t("An admin"),
        _ => ctx.t("Automatic"),
    };
    who.to_owned()
}
