//! A partner's events: the question, the page, and each event (docs/guides/events.md).
//!
//! **Invariant:** an event is made from its change alone, so it is the same on every node, at any
//! time, and however it is delivered.

mod data;
mod payments;
mod stays;

use std::time::Duration;

use holdfast_api_types::check::Check;
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::limits::EVENTS_WAIT_S_MAX;
use holdfast_api_types::principal::Credential;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::{instant, page};
use holdfast_replication::feed::{Change, Kind, Position};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

pub use self::data::EventData;
use crate::events::{self, Access, Selection};

/// Which events to read.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct EventParams {
    /// The `next_after` of the previous reply, or the `position` of an event. Default: start with
    /// the oldest event that is kept.
    after: Option<String>,
    limit: Option<usize>,
    /// If there is no event yet, wait up to this many seconds for one. Default 0.
    wait_s: Option<u32>,
    /// Only these types, separated by commas; `booking.*` means all that begin with `booking.`.
    #[serde(rename = "type")]
    #[param(pattern = r"^[a-z_]+\.([a-z_]+|\*)(,[a-z_]+\.([a-z_]+|\*))*$")]
    kinds: Option<String>,
    /// Only the events of this hotel.
    #[param(pattern = "^htl_[0-9a-z]{26}$")]
    hotel: Option<String>,
}

impl EventParams {
    pub fn check(&self, caller: &Credential) -> Result<Selection, Problem> {
        let mut check = Check::new();
        let kinds = self.kinds(caller, &mut check)?;
        let after = self.after.as_deref().map(|text| check_position("?after", text, &mut check));
        let wait_s = check.range("?wait_s", self.wait_s.unwrap_or(0), 0..=EVENTS_WAIT_S_MAX);
        check.finish()?;
        let hotel = self.hotel.as_deref().map(str::parse).transpose();
        Ok(Selection {
            limit: page::limit(self.limit)?,
            hotel: hotel.map_err(|_| Error::NotFound(Thing::Hotel))?,
            wait: Duration::from_secs(wait_s.into()),
            kinds,
            after,
        })
    }

    /// Those that are named, or else all that the caller may read.
    fn kinds(&self, caller: &Credential, check: &mut Check) -> Result<Vec<Kind>, Problem> {
        let lacking = |kind: Kind| Access::of(kind)?.lacking(caller);
        let Some(names) = &self.kinds else {
            return Ok(partner_kinds().filter(|kind| lacking(*kind).is_none()).collect());
        };
        if !names.split(',').all(|name| partner_kinds().any(|kind| is_named(kind, name))) {
            let detail = "must be a type of change, such as `hold.created`";
            check.fault("?type", "word.unknown", detail);
        }
        let kinds =
            partner_kinds().filter(|kind| names.split(',').any(|name| is_named(*kind, name)));
        match kinds.clone().find_map(lacking) {
            Some(scope) => Err(Problem::lacks(scope)),
            None => Ok(kinds.collect()),
        }
    }
}

fn partner_kinds() -> impl Iterator<Item = Kind> + Clone {
    Kind::ALL.iter().copied().filter(|kind| Access::of(*kind).is_some())
}

fn is_named(kind: Kind, name: &str) -> bool {
    kind.name() == name || kind.name().split('.').next() == name.strip_suffix(".*")
}

pub(crate) fn check_position(pointer: &str, text: &str, check: &mut Check) -> Position {
    text.parse().unwrap_or_else(|_| {
        check.fault(pointer, "field.invalid", "must be the position of an event");
        Position::START
    })
}

/// Something that happened to a partner.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct EventView {
    /// Identifies the event on every node. Positions sort in the order in which things happened.
    pub position: String,
    /// What happened, such as `booking.confirmed`. Ignore types that you do not know.
    #[serde(rename = "type")]
    pub kind: &'static str,
    /// When it happened.
    #[schema(format = DateTime)]
    pub at: String,
    /// The hotel's id; `null` for promotions.
    pub hotel_id: Option<String>,
    /// What it happened to, as it was afterwards.
    pub data: EventData,
}

impl EventView {
    /// `None` if the change is not for partners.
    pub fn of(change: &Change) -> Option<Self> {
        Some(Self {
            data: EventData::of(&change.what)?,
            position: change.position.to_string(),
            kind: change.what.kind().name(),
            at: instant::utc(change.at_ms),
            hotel_id: change.hotel.map(|id| id.to_string()),
        })
    }
}

/// Events, oldest first.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct EventPage {
    pub items: Vec<EventView>,
    /// The `after` of the next request. It may advance although there are no items.
    pub next_after: String,
    /// There may be more events already, even if this page is empty.
    pub has_more: bool,
}

impl From<&events::Page> for EventPage {
    fn from(page: &events::Page) -> Self {
        Self {
            items: page.changes.iter().filter_map(EventView::of).collect(),
            next_after: page.next_after.to_string(),
            has_more: !page.is_newest,
        }
    }
}

/// Whether a webhook may ask for this type, such as `hold.created` or `hold.*`.
pub fn is_event_type(name: &str) -> bool {
    !kinds_of(&[name.to_owned()]).is_empty()
}

/// The kinds of events that these types name.
pub fn kinds_of(types: &[String]) -> Vec<Kind> {
    partner_kinds().filter(|kind| types.iter().any(|name| is_named(*kind, name))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_are_partners_events_or_their_families() {
        assert!(is_event_type("hold.*") && is_event_type("hold.created"));
        for name in ["", "*", "hold", "hold.paying", "user.*", "api_key.changed"] {
            assert!(!is_event_type(name), "{name}");
        }
        assert!(!kinds_of(&["hold.*".to_owned()]).contains(&Kind::HoldDeclined));
    }
}
