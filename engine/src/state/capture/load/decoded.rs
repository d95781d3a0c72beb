//! The part of a load that any thread can do.

use std::sync::Arc;

use bincode::Decode;

use super::bookings::Prepared;
use super::{LoadError, Part};
use crate::catalogue::{Hotel, RatePlan, RoomType};
use crate::codec::{self, decode_first};
use crate::hold::Hold;
use crate::prefetch::prefetch_lines;
use crate::state::capture::part::decode_page;
use crate::state::keys::{Answer, Key};
use crate::state::{Sales, Shared, cooling, guest_keys};
use crate::version::Versioned;

/// Successive records of one part, decoded as far as possible without the state. So parts with
/// millions of records can be decoded on another thread.
#[derive(Debug)]
pub struct Decoded {
    pub(super) part: Part,
    pub(super) form: Form,
}

#[derive(Debug)]
pub(super) enum Form {
    Hotels(Vec<Arc<Hotel>>),
    RoomTypes(Vec<(Arc<RoomType>, u64)>),
    RatePlans(Vec<(Arc<RatePlan>, u64)>),
    /// Pages of calendars that are not stored yet.
    Pages(Vec<u8>),
    Holds(Vec<Hold>),
    Cold(Vec<cooling::Record>),
    Keys(Vec<(Key, Answer)>),
    Bookings(Vec<Prepared>),
    GuestKeys(Vec<guest_keys::Prepared>),
    /// Decoded when they are added: they are few or cheap.
    Bytes(Vec<u8>),
}

impl Decoded {
    pub fn of(part: Part, bytes: Vec<u8>) -> Result<Self, LoadError> {
        let form = match part {
            Part::Hotels => Form::Hotels(read_all(part, &bytes)?),
            Part::RoomTypes => Form::RoomTypes(read_all(part, &bytes)?),
            Part::RatePlans => Form::RatePlans(read_all(part, &bytes)?),
            Part::Cells | Part::Rates => Form::Pages(bytes),
            Part::Holds => Form::Holds(read_all(part, &bytes)?),
            Part::Keys => Form::Keys(read_each(part, &bytes, Answer::decode)?),
            Part::Bookings | Part::Sales => {
                let records = match part {
                    Part::Sales => read_each(part, &bytes, codec::decode_compact)?,
                    _ => vec![Sales::of(&read_all(part, &bytes)?)],
                };
                let prepared = records.into_iter().map(Prepared::of).collect::<Result<_, _>>();
                Form::Bookings(prepared.map_err(|error| LoadError::Malformed { part, error })?)
            }
            Part::GuestKeys => {
                Form::GuestKeys(read_each(part, &bytes, guest_keys::Prepared::decode)?)
            }
            Part::Cold => Form::Cold(read_all(part, &bytes)?),
            _ => Form::Bytes(bytes),
        };
        Ok(Self { part, form })
    }

    /// The same, with what any thread can do for the state that is being loaded.
    pub fn for_state(part: Part, bytes: Vec<u8>, state: &Shared) -> Result<Self, LoadError> {
        // If the state lacks their rows so far, `Loading::put` stores them.
        let is_stored =
            matches!(part, Part::Cells | Part::Rates) && store_pages(state, part, &bytes);
        Self::of(part, if is_stored { Vec::new() } else { bytes })
    }

    /// Decodes records of [`Part::Versions`] alone.
    pub fn versions(bytes: &[u8]) -> Result<Vec<(Versioned, u32)>, LoadError> {
        read_all(Part::Versions, bytes)
    }
}

impl Form {
    /// Prefetches the buckets that get these records: only one thread can add them.
    pub(super) fn prefetch(&self, state: &Shared) {
        match self {
            Self::RoomTypes(list) => {
                list.iter().for_each(|it| state.room_type_ids.prefetch(&it.0.id));
            }
            Self::RatePlans(list) => {
                list.iter().for_each(|it| state.rate_plan_ids.prefetch(&it.0.id));
            }
            Self::Holds(list) => list.iter().for_each(|it| state.holds.prefetch(&it.terms.id)),
            Self::Keys(list) => list.iter().for_each(|it| state.keys.prefetch(&it.0)),
            Self::Hotels(_)
            | Self::Bookings(_)
            | Self::GuestKeys(_)
            | Self::Cold(_)
            | Self::Pages(_)
            | Self::Bytes(_) => {}
        }
    }
}

/// Returns whether all pages fit.
pub(super) fn store_pages(state: &Shared, part: Part, mut bytes: &[u8]) -> bool {
    let mut pages = Vec::new();
    while let Some((page, read)) = decode_page(bytes) {
        // Another processor has read the block, and each head says where the next one is.
        prefetch_lines::<[u8; 768], 12>(bytes.as_ptr().wrapping_add(4_096).cast());
        pages.push(page);
        bytes = bytes.get(read..).unwrap_or_default();
    }
    bytes.is_empty()
        && if part == Part::Cells {
            state.cells.restore(&pages)
        } else {
            state.rates.restore(&pages)
        }
}

fn read_all<T: Decode<()>>(part: Part, bytes: &[u8]) -> Result<Vec<T>, LoadError> {
    read_each(part, bytes, decode_first)
}

fn read_each<T>(
    part: Part,
    mut bytes: &[u8],
    decode: impl Fn(&[u8]) -> Result<(T, usize), codec::Error>,
) -> Result<Vec<T>, LoadError> {
    let mut records = Vec::new();
    while !bytes.is_empty() {
        let (record, read) = decode(bytes).map_err(|error| LoadError::Malformed { part, error })?;
        records.push(record);
        bytes = bytes.get(read..).unwrap_or_default();
    }
    Ok(records)
}
