//! The rows of a change itself: its line in the audit log, and its idempotency key.

use holdfast_marketplace::audit::view::{AuditRecord, Viewer};
use holdfast_replication::feed::{Change, Kind, Value, What};
use serde::{Serialize, Serializer};

use super::Rows;
use crate::table::{Action, table};

table! {
    AUDIT_LOG { name: "audit_log" }
    fn audit(change: &Change, shown: &AuditRecord, subject: Option<&str>), month = change.at_ms.night();
    position: Text = shown.position,
    at: Timestamptz = change.at_ms,
    type: Text = shown.kind,
    subject_id: Text = subject,
    hotel_id: Text = shown.hotel_id,
    partner_id: Text = shown.partner_id,
    role: Text = shown.role,
    principal: Text = shown.principal,
    actor: Text = shown.actor,
    door: Text = shown.door,
    trace_id: Text = shown.trace_id,
    details: Json = details(change),
}

table! {
    KEYS { name: "idempotency_keys" }
    fn key(change: &Change, shown: &AuditRecord), month = change.at_ms.night();
    key_digest: Text = format!("{:032x}", change.by.key),
    position: Text = shown.position,
    created_at: Timestamptz = change.at_ms,
}

impl Rows {
    pub fn change(&mut self, viewer: &Viewer, mut change: Change, subject: Option<&str>) {
        holdfast_marketplace::audit::redact(&mut change.what);
        // Whoever reads a code can redeem it.
        if let What::PromoAdded(it) | What::PromoChanged(it) | What::PromoRemoved(it) =
            &mut change.what
        {
            it.before.iter_mut().chain([&mut it.after]).for_each(|promo| promo.code.clear());
        }
        let shown = viewer.without_values(&change);
        self.audit(Action::Insert, &change, &shown, subject);
        if change.by.key != 0 {
            self.key(Action::Insert, &change, &shown);
        }
    }
}

/// The most frequent changes have none: their values are in their own tables.
fn details(change: &Change) -> Option<Vec<u8>> {
    let kind = change.what.kind();
    if kind == Kind::BookingConfirmed || kind.name().starts_with("hold.") {
        return None;
    }
    serde_json::to_vec(&AsJson(&change.what.show())).ok()
}

/// Writes a record without building a tree of JSON values first, which takes several times longer.
struct AsJson<'a>(&'a Value);

impl Serialize for AsJson<'_> {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Nothing => out.serialize_none(),
            Value::Flag(flag) => flag.serialize(out),
            Value::Count(count) => count.serialize(out),
            Value::Amount(amount) => amount.serialize(out),
            Value::Text(text) => text.serialize(out),
            Value::List(items) => out.collect_seq(items.iter().map(AsJson)),
            Value::Record(all) => out.collect_map(all.iter().map(|(name, it)| (name, AsJson(it)))),
        }
    }
}
