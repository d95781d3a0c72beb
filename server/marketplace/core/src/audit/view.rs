//! The audit trail as admins, operators and partners read it.
//!
//! **Invariant:** a partner learns who acted only if that was its own organisation.

use std::collections::BTreeMap;

use holdfast_api_types::instant;
use holdfast_api_types::principal::actor_name;
use holdfast_engine::Reader;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{PartnerId, UserId};
use holdfast_replication::feed::{By, Change, Role};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

pub use crate::audit::params::{AuditParams, HistoryParams, RateHistoryParams};
use crate::audit::{ChangePage, params, values};
use crate::origin::{AddressClass, OperationCode};

/// One change: what it was, when, and by whom.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AuditRecord {
    /// Identifies the change. Positions sort in the order in which things happened.
    pub position: String,
    /// What happened: `inventory.changed`, `booking.cancelled`, …
    #[serde(rename = "type")]
    pub kind: String,
    /// When it happened.
    #[schema(format = DateTime)]
    pub at: String,
    pub hotel_id: Option<String>,
    /// The partner that it was about at that time.
    pub partner_id: Option<String>,
    /// `guest`, `partner`, `admin`, `agent`, `operator`, or `system` for what nobody asked for.
    pub role: String,
    /// In whose name it was done: a user, an agent or a partner organisation.
    pub principal: Option<String>,
    /// Who did it: a user or an API key.
    pub actor: Option<String>,
    /// The `operationId` of the request.
    pub door: Option<String>,
    /// The client's network: `loopback`, `private` or `public`.
    pub address_class: Option<String>,
    /// The trace id of the request.
    pub trace_id: Option<String>,
    /// What was changed, where `before` and `after` do not say it.
    pub subject: Value,
    /// The values before, by the type of change; `null` for what is new, holds and waitlists.
    pub before: Value,
    /// The values afterwards.
    pub after: Value,
}

/// One page of the audit trail. It may have few items, or none, although `next_cursor` is set.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AuditPage {
    pub items: Vec<AuditRecord>,
    pub next_cursor: Option<String>,
    /// Changes up to this time may have expired or be lost; `null` if all are kept.
    #[schema(format = DateTime)]
    pub complete_since: Option<String>,
}

/// The names of this build's operations, by their numbers.
pub type DoorNames = BTreeMap<u32, String>;

/// What it takes to show changes.
#[derive(Clone)]
pub struct Viewer {
    pub reader: Reader,
    pub doors: &'static DoorNames,
    /// The organisation that reads; `None` for admins and operators.
    pub partner: Option<PartnerId>,
}

impl Viewer {
    pub fn page(&self, found: &ChangePage) -> AuditPage {
        AuditPage {
            items: found.changes.iter().map(|change| self.record(change)).collect(),
            next_cursor: found.rest.map(params::cursor_of),
            complete_since: found.complete_since_ms.map(|at| instant::utc(LogTimeMs(at))),
        }
    }

    pub fn record(&self, change: &Change) -> AuditRecord {
        let mut values = values::of(&change.what, &self.reader);
        if self.partner.is_some() {
            values.remove("/terms", "owner");
        }
        let values::Values { subject, before, after } = values;
        AuditRecord { subject, before, after, ..self.without_values(change) }
    }

    /// What happened, when and by whom, which is much cheaper to show.
    pub fn without_values(&self, change: &Change) -> AuditRecord {
        let By { role, door, principal, .. } = change.by;
        let is_own = |id: PartnerId| self.partner.is_none_or(|own| own == id);
        let by = if is_own(PartnerId(principal)) { change.by } else { By::SYSTEM };
        let known = |id: u128| Some(id).filter(|id| *id != 0);
        let principal = known(by.principal).map(|id| match role {
            Role::Partner => PartnerId(id).to_string(),
            _ => UserId(id).to_string(),
        });
        // An operation that this build no longer has is shown by its number.
        let operation_name =
            || self.doors.get(&door).cloned().unwrap_or_else(|| format!("{door:08x}"));
        AuditRecord {
            position: change.position.to_string(),
            kind: change.what.kind().name().to_owned(),
            at: instant::utc(change.at_ms),
            hotel_id: change.hotel.map(|id| id.to_string()),
            partner_id: change.partner.filter(|id| is_own(*id)).map(|id| id.to_string()),
            role: if OperationCode(door).is_operator() { "operator" } else { role.name() }
                .to_owned(),
            actor: known(by.actor).map(actor_name).or_else(|| principal.clone()),
            principal,
            door: (door != 0).then(operation_name),
            address_class: AddressClass::of_number(by.address).map(|it| it.name().to_owned()),
            trace_id: known(u128::from_be_bytes(by.trace)).map(|id| format!("{id:032x}")),
            subject: Value::Null,
            before: Value::Null,
            after: Value::Null,
        }
    }
}
