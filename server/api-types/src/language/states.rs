//! Labels for the values of `status` and `state`, which themselves are never translated.
//!
//! **Invariant:** every such value in the API description has a row here.

use serde::Serialize;
use utoipa::ToSchema;

use super::Language;

/// What has the state, its value, and its label.
const STATES: &[(&str, &str, &str)] = &[
    ("offer", "available", "Available"),
    ("offer", "held_out", "All rooms on hold"),
    ("offer", "sold_out", "Sold out"),
    ("offer", "closed", "Closed"),
    ("hold", "active", "On hold"),
    ("hold", "confirming", "Payment in progress"),
    ("hold", "awaiting_payment", "Awaiting payment"),
    ("hold", "confirmed", "Booked"),
    ("hold", "released", "Released"),
    ("hold", "expired", "Expired"),
    ("booking", "confirmed", "Confirmed"),
    ("booking", "checked_in", "Checked in"),
    ("booking", "checked_out", "Checked out"),
    ("booking", "cancelled", "Cancelled"),
    ("booking", "no_show", "No-show"),
    ("booking", "awaiting_payment", "Awaiting payment"),
    ("booking", "expired", "Not paid in time"),
    ("payment", "not_required", "Nothing to pay now"),
    ("payment", "awaiting_payment", "Awaiting payment"),
    ("payment", "expired", "Not paid in time"),
    ("payment", "authorised", "Authorised"),
    ("payment", "pending", "In progress"),
    ("payment", "captured", "Paid"),
    ("payment", "partly_refunded", "Partly refunded"),
    ("payment", "refunded", "Refunded"),
    ("payment", "due", "Payment due"),
    ("payment", "failed", "Payment failed"),
    ("payment", "to_refund", "To be refunded"),
    ("payment", "disputed", "Disputed"),
    ("waitlist", "waiting", "Waiting"),
    ("waitlist", "offered", "Rooms offered"),
    ("waitlist", "used", "Booked"),
    ("waitlist", "lapsed", "Offer expired"),
    ("waitlist", "cancelled", "Cancelled"),
    ("waitlist", "closed", "Sales ended"),
    ("hotel", "draft", "Draft"),
    ("hotel", "pending", "Awaiting approval"),
    ("hotel", "live", "On sale"),
    ("hotel", "suspended", "Suspended"),
    ("partner", "pending", "Awaiting approval"),
    ("partner", "approved", "Approved"),
    ("partner", "suspended", "Suspended"),
    ("change", "pending", "Awaiting approval"),
    ("change", "approved", "Approved"),
    ("change", "returned", "Returned"),
    ("block", "tentative", "Tentative"),
    ("block", "definite", "Definite"),
    ("block", "released", "Released"),
    ("promo_code", "active", "Active"),
    ("promo_code", "removed", "Removed"),
    ("import", "pending", "Waiting"),
    ("import", "running", "Running"),
    ("import", "done", "Done"),
    ("import", "failed", "Failed"),
    ("photo", "pending", "Awaiting its file"),
    ("photo", "ready", "Ready"),
    ("photo", "refused", "Refused"),
    ("photo", "expired", "Upload expired"),
    ("receipt", "issued", "Issued"),
    ("receipt", "voided", "Void"),
    ("webhook", "active", "Active"),
    ("webhook", "disabled", "Disabled"),
    ("delivery", "delivered", "Delivered"),
    ("delivery", "failed", "Failed"),
    ("ari_line", "applied", "Applied"),
    ("ari_line", "unchanged", "Unchanged"),
    ("ari_line", "superseded", "Superseded"),
    ("ari_line", "stale", "Stale"),
    ("ari_line", "rejected", "Rejected"),
];

/// The labels of all states.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct StatesView {
    /// Grouped by `kind`.
    #[schema(max_items = 200)]
    pub items: Vec<StateView>,
}

/// One state with its label.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct StateView {
    /// What has this state.
    #[schema(example = "booking")]
    pub kind: &'static str,
    /// The value of its `status` or `state`.
    #[schema(example = "checked_in")]
    pub value: &'static str,
    /// For people, in the requested language.
    pub label: &'static str,
}

impl StatesView {
    pub fn of(language: Language) -> Self {
        let items = STATES.iter().map(|&(kind, value, english)| StateView {
            kind,
            value,
            label: language.text_in(kind, english),
        });
        Self { items: items.collect() }
    }
}

/// The label of one state.
pub fn label<'v>(language: Language, kind: &str, value: &'v str) -> &'v str {
    let found = STATES.iter().find(|state| state.0 == kind && state.1 == value);
    found.map_or(value, |state| language.text_in(kind, state.2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_label_is_translated_for_its_kind() {
        for state in StatesView::of(Language::Th).items {
            assert!(!state.label.is_ascii(), "{state:?}");
        }
        assert_eq!(label(Language::Th, "waitlist", "waiting"), "รอห้องว่าง");
        assert_eq!(label(Language::Th, "import", "pending"), "รอดำเนินการ");
    }
}
