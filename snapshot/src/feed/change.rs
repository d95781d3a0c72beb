//! One change: its position, when it happened, who did it, and what it was.
//!
//! ```text
//! change | length u32 | version u8 = 1 | kind u8 | flags u8 | role u8 | index u64 | ordinal u32 |
//!        | log time ms u64 |
//!        | hotel u128 | partner u128 | principal u128 | door u32, address u8, trace 16 |
//!        | actor u128 | key u128 | record |
//! ```
//!
//! `length` counts the bytes after it. Bits 0 to 5 of `flags` say which parts from `hotel` on
//! are present. **Invariant**: positions rise; no two changes have the same.

use holdfast_engine::Principal;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::event::Position;
use holdfast_engine::ids::{HotelId, PartnerId, RatePlanId, RoomTypeId};

use super::fields::{Field, Value, choices};
use super::{Kind, What};
use crate::Malformed;
use crate::format::Fields;

/// The only version of the format so far.
const VERSION: u8 = 1;
const LENGTH_BYTES: usize = 4;

const HOTEL: u8 = 1;
const PARTNER: u8 = 1 << 1;
const PRINCIPAL: u8 = 1 << 2;
const ORIGIN: u8 = 1 << 3;
const ACTOR: u8 = 1 << 4;
const KEY: u8 = 1 << 5;

impl Field for Position {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        self.index.put(out);
        self.ordinal.put(out);
    }

    #[inline]
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self { index: Field::take(from)?, ordinal: Field::take(from)? })
    }

    fn show(&self) -> Value {
        Value::Text(self.to_string())
    }
}

/// The role in which a principal acts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Role {
    /// The system itself: something expired, or is a consequence of an earlier change.
    System,
    Guest,
    Partner,
    Admin,
    Agent,
}

choices!(Role {
    System = 0, "system";
    Guest = 1, "guest";
    Partner = 2, "partner";
    Admin = 3, "admin";
    Agent = 4, "agent";
});

impl Role {
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::System => "system",
            Self::Guest => "guest",
            Self::Partner => "partner",
            Self::Admin => "admin",
            Self::Agent => "agent",
        }
    }
}

/// The principal to whom something belongs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Owner {
    pub role: Role,
    /// For a guest or an agent, a digest; for a partner or an admin, the id.
    pub id: u128,
}

impl Field for Owner {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        self.role.put(out);
        self.id.put(out);
    }

    #[inline]
    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self { role: Field::take(from)?, id: Field::take(from)? })
    }

    fn show(&self) -> Value {
        Value::Record(vec![("role", self.role.show()), ("id", self.id.show())])
    }
}

impl From<Principal> for Owner {
    fn from(principal: Principal) -> Self {
        let (role, id) = match principal {
            Principal::Guest(id) => (Role::Guest, id),
            Principal::Partner(id) => (Role::Partner, id),
            Principal::Admin(id) => (Role::Admin, id),
            Principal::Agent(id) => (Role::Agent, id),
        };
        Self { role, id }
    }
}

/// Who did it, and from where. 0 means unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct By {
    pub role: Role,
    /// As in [`Owner`]; 0 for the system.
    pub principal: u128,
    /// The person or API key that acted, unless that is the principal itself.
    pub actor: u128,
    /// The number of the door that took the request.
    pub door: u32,
    /// The class of the client's address.
    pub address: u8,
    /// The request's trace id.
    pub trace: [u8; 16],
    /// The digest of the request's idempotency key.
    pub key: u128,
}

impl By {
    pub const SYSTEM: Self = Self {
        role: Role::System,
        principal: 0,
        actor: 0,
        door: 0,
        address: 0,
        trace: [0; 16],
        key: 0,
    };

    fn has_origin(&self) -> bool {
        self.door != 0 || self.address != 0 || u128::from_le_bytes(self.trace) != 0
    }
}

impl From<Principal> for By {
    fn from(principal: Principal) -> Self {
        let Owner { role, id } = principal.into();
        Self { role, principal: id, ..Self::SYSTEM }
    }
}

/// One thing that happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub position: Position,
    /// Log time.
    pub at_ms: LogTimeMs,
    pub by: By,
    /// The hotel it is about.
    pub hotel: Option<HotelId>,
    /// The partner it is about, or whose hotel it is about.
    pub partner: Option<PartnerId>,
    pub what: What,
}

/// Why a change cannot be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    #[error("a change is malformed")]
    Malformed,
    #[error("a change has version {0}, which only a later build can read")]
    Version(u8),
    #[error("a change has kind {0}, which only a later build can read")]
    Kind(u8),
}

impl From<Malformed> for ChangeError {
    fn from(_: Malformed) -> Self {
        Self::Malformed
    }
}

impl Change {
    /// Appends the change's bytes.
    pub fn write(&self, out: &mut Vec<u8>) {
        let begin = out.len();
        out.extend_from_slice(&[0; LENGTH_BYTES]);
        let has_origin = self.by.has_origin();
        let flags = [
            (HOTEL, self.hotel.is_some()),
            (PARTNER, self.partner.is_some()),
            (PRINCIPAL, self.by.principal != 0),
            (ORIGIN, has_origin),
            (ACTOR, self.by.actor != 0),
            (KEY, self.by.key != 0),
        ];
        let flags = flags.iter().filter(|(_, set)| *set).fold(0, |all, (flag, _)| all | flag);
        out.extend_from_slice(&[VERSION, self.what.kind().tag(), flags]);
        self.by.role.put(out);
        self.position.put(out);
        self.at_ms.put(out);
        if let Some(hotel) = self.hotel {
            hotel.put(out);
        }
        if let Some(partner) = self.partner {
            partner.put(out);
        }
        if self.by.principal != 0 {
            self.by.principal.put(out);
        }
        if has_origin {
            self.by.door.put(out);
            self.by.address.put(out);
            out.extend_from_slice(&self.by.trace);
        }
        if self.by.actor != 0 {
            self.by.actor.put(out);
        }
        if self.by.key != 0 {
            self.by.key.put(out);
        }
        self.what.put(out);
        // Less than a MiB, since commands are bounded.
        let length = u32::try_from(out.len() - begin - LENGTH_BYTES).unwrap_or(u32::MAX);
        if let Some(at) = out.get_mut(begin..begin + LENGTH_BYTES) {
            at.copy_from_slice(&length.to_le_bytes());
        }
    }
}

/// A change whose record is not decoded yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Raw<'a> {
    /// The whole change.
    pub bytes: &'a [u8],
    pub position: Position,
    pub at_ms: LogTimeMs,
    pub by: By,
    pub hotel: Option<HotelId>,
    pub partner: Option<PartnerId>,
    kind: u8,
    record: &'a [u8],
}

impl<'a> Raw<'a> {
    /// `None` if a later build has added the kind.
    #[must_use]
    pub const fn kind(&self) -> Option<Kind> {
        Kind::of_tag(self.kind)
    }

    fn read(bytes: &'a [u8]) -> Result<Self, ChangeError> {
        let mut from = Fields(bytes.get(LENGTH_BYTES..).unwrap_or_default());
        let [version, kind, flags] = from.array().map_err(Malformed::from)?;
        if version != VERSION {
            return Err(ChangeError::Version(version));
        }
        // A part that this build does not know would be read as the record.
        if flags >= KEY << 1 {
            return Err(ChangeError::Malformed);
        }
        let has = |flag| flags & flag != 0;
        let role = Role::take(&mut from)?;
        let position = Position::take(&mut from)?;
        let at_ms = LogTimeMs::take(&mut from)?;
        let hotel = if has(HOTEL) { Some(HotelId::take(&mut from)?) } else { None };
        let partner = if has(PARTNER) { Some(PartnerId::take(&mut from)?) } else { None };
        let principal = if has(PRINCIPAL) { u128::take(&mut from)? } else { 0 };
        let mut by = By { role, principal, ..By::SYSTEM };
        if has(ORIGIN) {
            (by.door, by.address) = (Field::take(&mut from)?, Field::take(&mut from)?);
            by.trace = from.array().map_err(Malformed::from)?;
        }
        if has(ACTOR) {
            by.actor = Field::take(&mut from)?;
        }
        if has(KEY) {
            by.key = Field::take(&mut from)?;
        }
        Ok(Self { bytes, position, at_ms, by, hotel, partner, kind, record: from.0 })
    }

    /// The room type and rate plan of an `inventory.changed`, without decoding its values.
    #[must_use]
    pub fn written_calendar(&self) -> Option<(RoomTypeId, Option<RatePlanId>)> {
        self.kind().filter(|kind| *kind == Kind::InventoryChanged)?;
        let mut from = Fields(self.record);
        Some((Field::take(&mut from).ok()?, Field::take(&mut from).ok()?))
    }

    /// Decodes the record.
    pub fn change(&self) -> Result<Change, ChangeError> {
        let kind = self.kind().ok_or(ChangeError::Kind(self.kind))?;
        let mut from = Fields(self.record);
        let what = What::take(kind, &mut from)?;
        if !from.0.is_empty() {
            return Err(ChangeError::Malformed);
        }
        let Self { position, at_ms, by, hotel, partner, .. } = *self;
        Ok(Change { position, at_ms, by, hotel, partner, what })
    }
}

/// Reads changes that are stored one after another. Stops after the first error.
pub fn frames(bytes: &[u8]) -> impl Iterator<Item = Result<Raw<'_>, ChangeError>> {
    let mut rest = bytes;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let Some((first, others)) = split(rest) else {
            rest = &[];
            return Some(Err(ChangeError::Malformed));
        };
        rest = others;
        let read = Raw::read(first);
        if read.is_err() {
            rest = &[];
        }
        Some(read)
    })
}

fn split(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let length = u32::from_le_bytes(*bytes.first_chunk()?);
    bytes.split_at_checked(usize::try_from(length).ok()?.checked_add(LENGTH_BYTES)?)
}

/// The offset of the first change after a position.
pub(super) fn skip(bytes: &[u8], after: Position) -> Result<usize, ChangeError> {
    let mut skipped = 0;
    while let Some(rest) = bytes.get(skipped..).filter(|rest| !rest.is_empty()) {
        let (first, _) = split(rest).ok_or(ChangeError::Malformed)?;
        let mut from = Fields(first.get(LENGTH_BYTES + 4..).ok_or(ChangeError::Malformed)?);
        if Position::take(&mut from)? > after {
            break;
        }
        skipped += first.len();
    }
    Ok(skipped)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::feed::record::Retired;
    use holdfast_engine::Night;

    fn change() -> Change {
        Change {
            position: Position { index: 7, ordinal: 2 },
            at_ms: LogTimeMs(9),
            by: By {
                principal: 5,
                actor: 6,
                key: 8,
                door: 3,
                address: 1,
                trace: [4; 16],
                role: Role::Guest,
            },
            hotel: Some(HotelId(1)),
            partner: Some(PartnerId(2)),
            what: What::NightsRetired(Retired { first: Night(0x0102) }),
        }
    }

    #[test]
    fn parts_that_are_unknown_take_no_bytes() {
        let whole = change();
        let by_nobody = Change { by: By::SYSTEM, hotel: None, ..whole.clone() };
        let nothing = Change { partner: None, ..by_nobody.clone() };
        let mut bytes = Vec::new();
        let all = [whole, by_nobody, nothing];
        all.iter().for_each(|change| change.write(&mut bytes));
        assert_eq!(bytes.len(), 3 * (4 + 4 + 12 + 8 + 2) + 16 * 5 + 5 + 16 + 16);
        let read: Result<Vec<_>, _> = frames(&bytes).map(|raw| raw?.change()).collect();
        assert_eq!(read.as_deref(), Ok(&all[..]));
    }

    #[test]
    fn a_later_version_a_later_kind_and_cut_bytes_give_different_errors() {
        let mut bytes = Vec::new();
        change().write(&mut bytes);
        let first = |bytes: &[u8]| {
            frames(bytes).next().and_then(|raw| raw.and_then(|raw| raw.change()).err())
        };
        for cut in 1..bytes.len() {
            assert_eq!(first(&bytes[..cut]), Some(ChangeError::Malformed), "cut {cut}");
        }
        let with = |at: usize, byte| {
            let mut bytes = bytes.clone();
            bytes[at] = byte;
            first(&bytes)
        };
        assert_eq!(with(4, 2), Some(ChangeError::Version(2)));
        assert_eq!(with(5, 255), Some(ChangeError::Kind(255)));
        assert_eq!(with(6, bytes[6] | KEY << 1), Some(ChangeError::Malformed));
        assert_eq!(with(7, 5), Some(ChangeError::Malformed));
    }

    #[test]
    fn reading_starts_at_the_first_change_after_a_position() {
        let mut bytes = Vec::new();
        let at = |ordinal| Position { index: 7, ordinal };
        for ordinal in [0, 2, 3] {
            Change { position: at(ordinal), ..change() }.write(&mut bytes);
        }
        let one = bytes.len() / 3;
        let skipped = [(at(0), 1), (at(1), 1), (at(2), 2), (at(9), 3), (Position::START, 0)];
        for (after, changes) in skipped {
            assert_eq!(skip(&bytes, after), Ok(changes * one), "{after}");
        }
        assert_eq!(skip(&bytes[..one + 3], at(9)), Err(ChangeError::Malformed));
    }
}
