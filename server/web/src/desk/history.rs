//! What has happened to a booking, from the audit trail.
//!
//! **Invariant:** a person is named only while they belong to the reader's organisation.

use holdfast_api::doors::audit;
use holdfast_app::instant;
use holdfast_app::principal::Principal;
use holdfast_contract::audit::{AuditRecord, HistoryParams};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{ApiKeyId, BookingId};
use holdfast_replication::feed::What;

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
    v: &Visit,
    caller: &Principal,
    hotel: &Hotel,
    id: BookingId,
) -> Result<Vec<Event>, Problem> {
    let limit = Some(BOOKING_HISTORY_ROWS_MAX);
    let params = HistoryParams { order: None, limit, cursor: None, lang: None };
    let (search, viewer) = audit::booking_search(&v.state, caller, id, params).await?;
    let changes = audit::changes(&v.state, search).await?.changes;
    let events = changes.iter().filter_map(|change| {
        Some(Event {
            what: what(v, &change.what)?,
            at: v.instant(instant::local(change.at_ms, &hotel.zone)),
            by: who(v, caller, &viewer.without_values(change)),
            details: details(v, &change.what),
        })
    });
    Ok(events.collect())
}

/// `None` for a provider's steps, which are shown with the payment.
fn what(v: &Visit, what: &What) -> Option<&'static str> {
    Some(match what {
        What::BookingConfirmed(_) => v.t("Booking made"),
        What::BookingChanged(_) => v.t("Booking changed"),
        What::BookingCancelled(_) => v.t("Booking cancelled"),
        What::BookingCheckedIn(it)
            if it.before.as_ref().is_some_and(|before| before.status == it.after.status) =>
        {
            v.t("Booking changed")
        }
        What::BookingCheckedIn(_) => v.t("Guest checked in"),
        What::BookingCheckedOut(_) => v.t("Guest checked out"),
        What::BookingNoShow(_) => v.t("No-show reported"),
        What::PaymentChanged(paid) if paid.kind.is_correction() => {
            step_name(v, paid.kind.name(), false)
        }
        What::PaymentChanged(paid) if paid.by_hand => v.t("Money recorded by hand"),
        What::PaymentNoted(_) => v.t("Transfer or refund noted"),
        _ => return None,
    })
}

fn details(v: &Visit, what: &What) -> Vec<String> {
    let (first, reason) = match what {
        What::BookingChanged(it) | What::BookingCheckedIn(it) | What::BookingCancelled(it) => {
            let Some(decision) = &it.after.decision else { return Vec::new() };
            let initiator = initiator_name(v, decision.initiator.into());
            (Some(v.t("Asked for by: {0}").with(initiator)), decision.reason.as_ref())
        }
        What::BookingNoShow(it) => {
            (None, it.after.decision.as_ref().and_then(|decision| decision.reason.as_ref()))
        }
        What::PaymentChanged(paid) => {
            (Some(v.amount(paid.amount, paid.currency)), paid.reason.as_ref())
        }
        _ => (None, None),
    };
    first.into_iter().chain(reason.map(|reason| v.t("Reason: {0}").with(reason))).collect()
}

fn who(v: &Visit, caller: &Principal, record: &AuditRecord) -> String {
    let actor = record.actor.as_deref().unwrap_or_default();
    let account = actor.parse().ok().and_then(|id| v.state.identity().account(id).ok());
    let colleague =
        account.filter(|it| caller.org.is_some() && it.user.standing.partner() == caller.org);
    if let Some(account) = colleague {
        return account.profile.name.unwrap_or(account.profile.email);
    }
    let who = match record.role.as_str() {
        "guest" => v.t("The guest"),
        "partner" if actor.parse::<ApiKeyId>().is_ok() => v.t("A system with an API key"),
        "partner" => v.t("The hotel"),
        "admin" | "operator" => v.t("An admin"),
        _ => v.t("Automatic"),
    };
    who.to_owned()
}
