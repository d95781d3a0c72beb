//! Legacy entries: the log entries that the release `8da6aff` wrote. They are read, never written.
//!
//! They have the version byte of encoding 2, but two layouts differ from it:
//!
//! ```text
//!            encoding 2                                      legacy
//! command    | key | verb | origin |                         | key | verb |
//! SetTaxes   | principal | version | scope | from | rates |  | principal | scope | from | rates |
//! ```
//!
//! That release also had other rules. Apply uses them wherever it checks `Writer::is_legacy`.
//! ADR 0054 lists them, and explains how the layouts are told apart.
//!
//! **Invariant**: an entry's bytes alone decide how it is read and applied, and an entry that a
//! later release wrote is never taken for a legacy entry.

use crate::civil::{LogTimeMs, Night};
use crate::codec::{self, Decode};
use crate::command::{Batch, Command, SetTaxes, Verb};
use crate::encoding::Encoding;

/// The version byte of a legacy entry.
const VERSION: u8 = 2;
/// The number of verbs that a legacy entry can hold.
const VERBS: u32 = 35;
/// The tag of [`Verb::SetTaxes`].
const SET_TAXES: u32 = 22;

/// The commands of a log entry, whichever release wrote it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredBatch {
    pub batch: Batch,
    /// Whether the release `8da6aff` wrote it, so that the rules of that release apply.
    pub is_legacy: bool,
}

impl StoredBatch {
    /// Reads an entry in any encoding, or else as a legacy entry. The caller has verified its
    /// checksum: an entry that lost its last byte can be a valid legacy entry.
    pub fn read(bytes: &[u8]) -> Result<Self, codec::Error> {
        let current = Encoding::read(bytes);
        let is_current = current.as_ref().is_ok_and(|batch| !batch.commands.iter().any(is_misread));
        if !is_current && let Some(batch) = read_batch(bytes) {
            return Ok(Self { batch, is_legacy: true });
        }
        current.map(|batch| Self { batch, is_legacy: false })
    }
}

/// Whether this is a legacy `SetTaxes` for the whole country that was read in encoding 2. Its
/// fields are then shifted by one byte, which puts its date before June 1971. A real `SetTaxes` in
/// encoding 2 has the origin of its request.
fn is_misread(command: &Command) -> bool {
    command.origin.is_none()
        && matches!(
            command.verb,
            Verb::SetTaxes(SetTaxes { version: None, from: Night(..512), .. })
        )
}

fn read_batch(bytes: &[u8]) -> Option<Batch> {
    let mut rest = bytes.strip_prefix(&[VERSION])?;
    let at_ms: LogTimeMs = take(&mut rest)?;
    let count: u64 = take(&mut rest)?;
    let commands = (0..count).map(|_| read_command(&mut rest)).collect::<Option<_>>()?;
    rest.is_empty().then_some(Batch { at_ms, commands })
}

fn read_command(rest: &mut &[u8]) -> Option<Command> {
    let idempotency = take(rest)?;
    let tag = u32::from_le_bytes(*rest.first_chunk()?);
    let verb = if tag == SET_TAXES {
        let (_, principal, scope, from, rates): (u32, _, _, _, _) = take(rest)?;
        Verb::SetTaxes(SetTaxes { principal, version: None, scope, from, rates })
    } else if tag < VERBS {
        take(rest)?
    } else {
        return None;
    };
    Some(Command { idempotency, verb, origin: None })
}

/// Reads the first value of `rest` and moves past it.
fn take<T: Decode<()>>(rest: &mut &[u8]) -> Option<T> {
    let bytes = *rest;
    let (value, length) = codec::decode_first(bytes).ok()?;
    *rest = bytes.get(length..)?;
    Some(value)
}
