//! The head of a snapshot file: whose state it is, and as of which entry.

use crate::ArchiveSegment;
use crate::format::{Cut, Fields, VERSION, VERSION_NEXT, VERSION_OLDEST};

/// What the trial format adds to the head.
const NEXT_FIELD: u64 = u64::MAX;

/// The head of a file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Meta {
    /// The cluster whose state it is.
    pub cluster: u128,
    /// The Raft group.
    pub group: u16,
    /// Index of the last entry in it.
    pub index: u64,
    /// The id of that entry, as the log writes it. Opaque here.
    pub log_id: Vec<u8>,
    /// The membership as of that entry, as the log writes it. Opaque here.
    pub membership: Vec<u8>,
    /// Log time at that entry, in milliseconds.
    pub log_time_ms: u64,
    /// The segments with the oldest archived bookings, in order, and then the files of cold records.
    pub segments: Vec<ArchiveSegment>,
    /// Whether the log had put the trial format in force at that entry.
    pub is_next_format: bool,
}

impl Meta {
    /// The oldest format that can hold this head, so that older builds read what they can.
    pub(crate) fn version(&self) -> u16 {
        if self.is_next_format {
            VERSION_NEXT
        } else if self.segments.is_empty() {
            VERSION_OLDEST
        } else {
            VERSION
        }
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(64 + self.log_id.len() + self.membership.len());
        bytes.extend_from_slice(&self.cluster.to_le_bytes());
        bytes.extend_from_slice(&self.group.to_le_bytes());
        bytes.extend_from_slice(&self.index.to_le_bytes());
        bytes.extend_from_slice(&self.log_time_ms.to_le_bytes());
        for opaque in [&self.log_id, &self.membership] {
            let length = u32::try_from(opaque.len()).unwrap_or(u32::MAX);
            bytes.extend_from_slice(&length.to_le_bytes());
            bytes.extend_from_slice(opaque);
        }
        if self.version() > VERSION_OLDEST {
            ArchiveSegment::write_list(&self.segments, &mut bytes);
        }
        if self.version() == VERSION_NEXT {
            bytes.extend_from_slice(&NEXT_FIELD.to_le_bytes());
        }
        bytes
    }

    pub(crate) fn decode(version: u16, bytes: &[u8]) -> Result<Self, Cut> {
        let mut fields = Fields(bytes);
        let cluster = u128::from_le_bytes(fields.array()?);
        let group = u16::from_le_bytes(fields.array()?);
        let index = u64::from_le_bytes(fields.array()?);
        let log_time_ms = u64::from_le_bytes(fields.array()?);
        let mut opaque = || {
            let length = u32::from_le_bytes(fields.array()?);
            fields.take(usize::try_from(length).map_err(|_| Cut)?).map(<[u8]>::to_vec)
        };
        let (log_id, membership) = (opaque()?, opaque()?);
        let segments = match version {
            VERSION_OLDEST => Vec::new(),
            _ => ArchiveSegment::read_list(&mut fields)?,
        };
        fields.take(later_bytes(version))?;
        if !fields.0.is_empty() {
            return Err(Cut);
        }
        let is_next_format = version == VERSION_NEXT;
        Ok(Self {
            cluster,
            group,
            index,
            log_id,
            membership,
            log_time_ms,
            segments,
            is_next_format,
        })
    }
}

/// Bytes that a later format adds after the known fields.
const fn later_bytes(version: u16) -> usize {
    match version {
        VERSION_NEXT => size_of::<u64>(),
        _ => 0,
    }
}
