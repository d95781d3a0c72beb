//! One refusal: what is kept of it, its bytes, and which searches find it.
//!
//! ```text
//! frame | length u16 | sum u32 | record: length bytes |
//! ```
//!
//! Little-endian. `sum` is the low half of XXH3-64 over the record, which is in bincode's standard
//! format. **Invariant:** a problem's details and pointers are not kept: they may quote the
//! request.

use bincode::config::{Config, standard};
use bincode::{BorrowDecode, Encode};
use holdfast_api_types::inspect::{BlockerView, CallerView, LineView, RefusalView, RequestView};
use holdfast_api_types::instant;
use holdfast_api_types::principal::{Principal, actor_name};
use holdfast_api_types::problem::Problem;
use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{HoldId, HotelId, PartnerId, RatePlanId, RoomTypeId};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::ids;
use crate::limits::{REFUSAL_BLOCKERS_MAX, REFUSAL_BYTES_MAX};

const HEAD_BYTES: usize = 2 + 4;

/// A refused request, as its handler knows it.
pub struct Refused<'a> {
    pub at_ms: u64,
    pub trace: u128,
    pub caller: Option<Caller<'a>>,
    pub method: &'a str,
    /// From [`ids::safe_path`].
    pub path: &'a str,
    pub problem: &'a Problem,
}

/// A principal without the token's subject, which may be a name.
#[derive(Debug, Clone, Copy, Encode, BorrowDecode)]
pub struct Caller<'a> {
    role: &'a str,
    user: u128,
    partner: Option<u128>,
}

impl From<&Principal> for Caller<'_> {
    fn from(who: &Principal) -> Self {
        Self { role: who.role.name(), user: who.user.0, partner: who.org.map(|org| org.0) }
    }
}

/// Which refusals to find.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Filter {
    /// A trace id, or the bits of any id in the refusal.
    pub id: Option<u128>,
    pub code: Option<String>,
    /// Inclusive, as is `until_ms`.
    pub since_ms: u64,
    pub until_ms: u64,
    pub limit: usize,
}

impl Filter {
    pub(super) fn matches(&self, record: &Record<'_>) -> bool {
        (self.since_ms..=self.until_ms).contains(&record.at_ms)
            && self.code.as_ref().is_none_or(|code| code == record.code)
            && self.id.is_none_or(|id| record.names(id))
    }
}

/// The stored form. Append only: a reader ignores bytes after the fields that it knows.
#[derive(Debug, Encode, BorrowDecode)]
pub(super) struct Record<'a> {
    pub at_ms: u64,
    pub code: &'a str,
    status: u16,
    trace: u128,
    caller: Option<Caller<'a>>,
    method: &'a str,
    path: &'a str,
    hotel: Option<u128>,
    hold: Option<u128>,
    /// Check-in and check-out.
    stay: Option<(u16, u16)>,
    /// Room type, rate plan, rooms.
    lines: Vec<(u128, u128, u16)>,
    /// Code, night, layer.
    blockers: Vec<(&'a str, Option<&'a str>, &'a str)>,
    more_blockers: u32,
}

impl<'a> Record<'a> {
    pub fn of(refused: &Refused<'a>) -> Self {
        let Refused { at_ms, trace, caller, method, path, problem } = *refused;
        let sought = &problem.sought;
        let blockers = problem.blockers.iter().take(REFUSAL_BLOCKERS_MAX);
        Self {
            at_ms,
            code: &problem.code,
            status: problem.status.as_u16(),
            trace,
            caller,
            method,
            path,
            hotel: sought.hotel.map(|id| id.0),
            hold: sought.hold.map(|id| id.0),
            stay: sought.stay.map(|stay| (stay.check_in.0, stay.check_out.0)),
            lines: sought
                .lines
                .iter()
                .map(|&(kind, plan, rooms)| (kind.0, plan.0, rooms))
                .collect(),
            blockers: blockers.map(|it| (&*it.code, it.night.as_deref(), &*it.layer)).collect(),
            more_blockers: problem.blockers.len().saturating_sub(REFUSAL_BLOCKERS_MAX) as u32,
        }
    }

    /// `None` if it does not fit.
    pub fn frame<'b>(&self, buffer: &'b mut [u8; REFUSAL_BYTES_MAX]) -> Option<&'b [u8]> {
        let (head, body) = buffer.split_at_mut(HEAD_BYTES);
        let length = bincode::encode_into_slice(self, body, format()).ok()?;
        head[..2].copy_from_slice(&(length as u16).to_le_bytes());
        head[2..].copy_from_slice(&sum(&body[..length]));
        Some(&buffer[..HEAD_BYTES + length])
    }

    fn names(&self, id: u128) -> bool {
        [Some(self.trace), self.hotel, self.hold].contains(&Some(id))
            || self.caller.is_some_and(|who| who.user == id || who.partner == Some(id))
            || self.lines.iter().any(|&(kind, plan, _)| kind == id || plan == id)
            || self.path.split('/').any(|part| ids::bits(part) == Some(id))
    }

    pub fn view(&self, node: u64) -> RefusalView {
        let lines = self.lines.iter().map(|&(kind, plan, quantity)| LineView {
            room_type_id: RoomTypeId(kind).to_string(),
            rate_plan_id: RatePlanId(plan).to_string(),
            quantity,
        });
        let blockers = self.blockers.iter().map(|&(code, night, layer)| BlockerView {
            code: code.to_owned(),
            night: night.map(str::to_owned),
            layer: layer.to_owned(),
        });
        RefusalView {
            at: instant::utc(LogTimeMs(self.at_ms)),
            node,
            trace_id: format!("{:032x}", self.trace),
            principal: self.caller.map(|who| CallerView {
                role: who.role.to_owned(),
                id: actor_name(who.user),
                partner_id: who.partner.map(|id| PartnerId(id).to_string()),
            }),
            request: RequestView {
                method: self.method.to_owned(),
                path: self.path.to_owned(),
                hotel_id: self.hotel.map(|id| HotelId(id).to_string()),
                hold_id: self.hold.map(|id| HoldId(id).to_string()),
                check_in: self.stay.map(|(night, _)| Night(night).to_string()),
                check_out: self.stay.map(|(_, night)| Night(night).to_string()),
                lines: lines.collect(),
            },
            status: self.status,
            code: self.code.to_owned(),
            blockers: blockers.collect(),
            more_blockers: self.more_blockers,
        }
    }
}

/// The records up to the first frame that is cut or damaged, each with the length of its frame.
pub(super) fn read(mut frames: &[u8]) -> impl Iterator<Item = (Record<'_>, usize)> {
    std::iter::from_fn(move || {
        let (&[low, high, expected @ ..], rest) = frames.split_first_chunk::<HEAD_BYTES>()?;
        let (body, rest) = rest.split_at_checked(u16::from_le_bytes([low, high]).into())?;
        if sum(body) != expected {
            return None;
        }
        let (record, _) = bincode::borrow_decode_from_slice(body, format()).ok()?;
        frames = rest;
        Some((record, HEAD_BYTES + body.len()))
    })
}

/// bincode's limit counts decoded bytes, which are more than those on disk.
fn format() -> impl Config {
    standard().with_limit::<{ 4 * REFUSAL_BYTES_MAX }>()
}

fn sum(body: &[u8]) -> [u8; 4] {
    (xxh3_64(body) as u32).to_le_bytes()
}
