//! The filters of the audit trail and of histories.
//!
//! **Invariant:** a cursor names the positions that are left to search, so it works at every node.

use holdfast_api_types::check::Check;
use holdfast_api_types::desk::check_instant;
use holdfast_api_types::language::{Language, Message};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::stay::check_night;
use holdfast_api_types::{message, page};
use holdfast_engine::ids::{BookingId, HoldId, HotelId, PartnerId, RatePlanId, RoomTypeId, UserId};
use holdfast_replication::feed::Kind;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::view::DoorNames;
use crate::audit::{Filter, Order, Query, Span};

/// Which changes; they must match every filter.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct AuditParams {
    /// Changes in this hotel.
    #[param(pattern = "^htl_[0-7][0-9a-hjkmnp-tv-z]{25}$")]
    pub hotel: Option<String>,
    /// Changes about this partner, or about a hotel while it was this partner's.
    #[param(pattern = "^ptn_[0-7][0-9a-hjkmnp-tv-z]{25}$")]
    pub partner: Option<String>,
    /// Changes of this booking.
    #[param(pattern = "^bkg_[0-7][0-9a-hjkmnp-tv-z]{25}$")]
    pub booking: Option<String>,
    /// Changes of this hold, and of the booking made from it.
    #[param(pattern = "^hold_[0-7][0-9a-hjkmnp-tv-z]{25}$")]
    pub hold: Option<String>,
    /// Changes of this room type, its rate plans and its nights.
    pub room_type: Option<String>,
    /// Changes of this rate plan and its nights.
    pub rate_plan: Option<String>,
    /// Writes of rooms, prices or restrictions that changed this night.
    pub night: Option<String>,
    /// Changes by this user, organisation or API key, as principal or as actor.
    #[param(pattern = "^[a-z]+_[0-7][0-9a-hjkmnp-tv-z]{25}$")]
    pub principal: Option<String>,
    /// Changes through the operation with this `operationId`.
    #[param(example = "post_ari", max_length = 100)]
    pub door: Option<String>,
    /// Changes of this type.
    #[serde(rename = "type")]
    #[param(max_length = 100)]
    pub kind: Option<String>,
    /// Changes by requests of this trace.
    #[param(pattern = "^[0-9a-f]{32}$")]
    pub trace_id: Option<String>,
    /// Changes at this time or later.
    #[param(format = DateTime)]
    pub since: Option<String>,
    /// Changes at this time or earlier.
    pub until: Option<String>,
    /// Which come first. Default `newest`.
    #[param(inline)]
    pub order: Option<OrderParam>,
    pub limit: Option<usize>,
    pub cursor: Option<String>,
    /// The language of errors.
    #[param(inline)]
    pub lang: Option<Language>,
}

/// Which part of a booking's history.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct HistoryParams {
    /// Which come first. Default `newest`.
    #[param(inline)]
    pub order: Option<OrderParam>,
    pub limit: Option<usize>,
    pub cursor: Option<String>,
    /// The language of errors.
    #[param(inline)]
    pub lang: Option<Language>,
}

/// Which part of a rate plan's history.
#[derive(Debug, Clone, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct RateHistoryParams {
    /// Only writes that changed this night.
    pub night: Option<String>,
    /// Changes at this time or later.
    #[param(format = DateTime)]
    pub since: Option<String>,
    /// Changes at this time or earlier.
    pub until: Option<String>,
    /// Which come first. Default `newest`.
    #[param(inline)]
    pub order: Option<OrderParam>,
    pub limit: Option<usize>,
    pub cursor: Option<String>,
    /// The language of errors.
    #[param(inline)]
    pub lang: Option<Language>,
}

/// The order of changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OrderParam {
    Newest,
    Oldest,
}

impl From<HistoryParams> for AuditParams {
    fn from(HistoryParams { order, limit, cursor, lang }: HistoryParams) -> Self {
        Self { order, limit, cursor, lang, ..Self::default() }
    }
}

impl From<RateHistoryParams> for AuditParams {
    fn from(params: RateHistoryParams) -> Self {
        let RateHistoryParams { night, since, until, order, limit, cursor, lang } = params;
        Self { night, since, until, order, limit, cursor, lang, ..Self::default() }
    }
}

/// The code and the text of a parameter's fault.
type Fault = (&'static str, &'static str);

const NO_PRINCIPAL: Fault = ("field.invalid", "must be the id of a user, partner or API key");
const NO_DOOR: Fault = ("word.unknown", "must be an `operationId`, such as `post_ari`");
const NO_KIND: Fault = ("word.unknown", "must be a type of change, such as `hold.created`");
const NO_TRACE: Fault = ("field.invalid", "must be 32 digits 0-9 a-f");

impl AuditParams {
    /// The names of the parameters.
    #[rustfmt::skip]
    pub const NAMES: &[&str] = &[
        "hotel", "partner", "booking", "hold", "room_type", "rate_plan", "night", "principal",
        "door", "type", "trace_id", "since", "until", "order", "limit", "cursor", "lang",
    ];

    pub fn check(&self, doors: &DoorNames) -> Result<Query, Problem> {
        let mut check = Check::new();
        let filter = self.filter(doors, &mut check);
        check.finish()?;
        if filter.until_ms.is_some() && filter.until_ms < filter.since_ms {
            return Err(Problem::field("?until", "date.order", "must not be before `since`"));
        }
        let order = match self.order {
            None | Some(OrderParam::Newest) => Order::NewestFirst,
            Some(OrderParam::Oldest) => Order::OldestFirst,
        };
        let span = self.cursor.as_deref().map_or(Some(Span::ALL), span_of);
        let span = span.ok_or_else(page::bad_cursor)?;
        Ok(Query { filter, order, span, limit: page::limit(self.limit)? })
    }

    fn filter(&self, doors: &DoorNames, check: &mut Check) -> Filter {
        let [hotel, partner, subjects @ ..] = [
            ("?hotel", &self.hotel, HotelId::PREFIX),
            ("?partner", &self.partner, PartnerId::PREFIX),
            ("?booking", &self.booking, BookingId::PREFIX),
            ("?hold", &self.hold, HoldId::PREFIX),
            ("?room_type", &self.room_type, RoomTypeId::PREFIX),
            ("?rate_plan", &self.rate_plan, RatePlanId::PREFIX),
        ]
        .map(|(pointer, text, prefix)| {
            let id = |text: &str| any_id(text).filter(|_| text.split('_').next() == Some(prefix));
            let detail = message!("must be an id that begins with `{prefix}_`", prefix);
            read(check, pointer, text.as_deref(), id, ("field.invalid", detail))
        });
        let door = |name: &str| doors.iter().find(|door| door.1 == name).map(|door| *door.0);
        Filter {
            hotel,
            partner,
            subjects: subjects.into_iter().flatten().collect(),
            night: self.night.as_ref().map(|text| check_night("?night", text, check)),
            cell: None,
            principal: read(check, "?principal", self.principal.as_deref(), any_id, NO_PRINCIPAL),
            door: read(check, "?door", self.door.as_deref(), door, NO_DOOR),
            kind: read(check, "?type", self.kind.as_deref(), Kind::of_name, NO_KIND),
            trace: read(check, "?trace_id", self.trace_id.as_deref(), trace, NO_TRACE),
            since_ms: self.since.as_ref().map(|text| check_instant("?since", text, check).0),
            until_ms: self.until.as_ref().map(|text| check_instant("?until", text, check).0),
        }
    }
}

fn read<T>(
    check: &mut Check,
    pointer: &str,
    text: Option<&str>,
    parse: impl FnOnce(&str) -> Option<T>,
    fault: (&str, impl Into<Message>),
) -> Option<T> {
    let value = parse(text?);
    if value.is_none() {
        let (code, detail) = fault;
        check.fault(pointer, code, detail);
    }
    value
}

/// The number of an id, whatever its prefix.
fn any_id(text: &str) -> Option<u128> {
    let (prefix, digits) = text.split_once('_')?;
    let id: UserId = format!("{}_{digits}", UserId::PREFIX).parse().ok()?;
    (!prefix.is_empty() && prefix.bytes().all(|byte| byte.is_ascii_lowercase())).then_some(id.0)
}

fn trace(text: &str) -> Option<u128> {
    u128::from_str_radix(text, 16).ok().filter(|id| format!("{id:032x}") == text)
}

pub(super) fn cursor_of(span: Span) -> String {
    page::encode_cursor(span.to_string().as_bytes())
}

fn span_of(cursor: &str) -> Option<Span> {
    page::decode_named::<0>(cursor).and_then(|(_, text)| Span::of_name(&text))
}
