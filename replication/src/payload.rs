//! The commands of one log entry, decoded and as bytes. A leader has both from the start, so it
//! never decodes what it proposed. An entry from disk has only bytes, and decodes them once, on
//! first use.
//!
//! **Invariant**: the bytes are the batch in the encoding that their first byte names. A leader
//! uses the encoding that the log names.

use std::fmt;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Batch, Command, Encoding, StoredBatch, codec};

/// Bytes before the first command of an encoded batch, in any encoding: version, `at_ms`, number of
/// commands.
const HEAD_BYTES: usize = 1 + 8 + 8;

/// Room for most encoded commands, in bytes.
const COMMAND_BYTES: usize = 512;

#[derive(Clone)]
pub(crate) struct Payload(Arc<Forms>);

struct Forms {
    batch: OnceLock<StoredBatch>,
    bytes: Bytes,
}

/// One command in both forms, encoded by the thread that submitted it.
pub(crate) struct Part {
    pub command: Command,
    pub encoded: Vec<u8>,
    encoding: Encoding,
}

impl Part {
    /// `encoding` is the one that the log names.
    pub fn new(command: Command, encoding: Encoding) -> Self {
        let mut encoded = Vec::with_capacity(COMMAND_BYTES);
        encoding.put_command(&command, &mut encoded);
        Self { command, encoded, encoding }
    }

    /// Reads a command that begins with the version of its encoding.
    pub fn from_versioned(versioned: &[u8]) -> Result<Self, codec::Error> {
        let (encoding, command) = Encoding::read_command(versioned)?;
        let encoded = versioned.get(1..).unwrap_or_default().to_vec();
        Ok(Self { command, encoded, encoding })
    }

    /// The encoded command, after the version of its encoding.
    pub fn versioned(&self) -> Vec<u8> {
        [&[self.encoding.version()], self.encoded.as_slice()].concat()
    }

    /// Appends the command in this encoding. Encodes it again if it has another, as happens around
    /// a switch.
    fn put(&self, encoding: Encoding, bytes: &mut Vec<u8>) {
        if self.encoding == encoding {
            bytes.extend_from_slice(&self.encoded);
        } else {
            encoding.put_command(&self.command, bytes);
        }
    }
}

impl Payload {
    /// Joins encoded commands into an entry. Encodes only those again that are in another encoding.
    pub fn assemble(at_ms: u64, encoding: Encoding, parts: Vec<Part>) -> Self {
        let encoded: usize = parts.iter().map(|part| part.encoded.len()).sum();
        let mut bytes = Vec::with_capacity(HEAD_BYTES + encoded);
        let mut commands = Vec::with_capacity(parts.len());
        let at_ms = LogTimeMs(at_ms);
        encoding.begin_batch(at_ms, parts.len(), &mut bytes);
        for part in parts {
            part.put(encoding, &mut bytes);
            commands.push(part.command);
        }
        let batch =
            OnceLock::from(StoredBatch { batch: Batch { at_ms, commands }, is_legacy: false });
        Self(Arc::new(Forms { batch, bytes: bytes.into() }))
    }

    pub fn from_bytes(bytes: Bytes) -> Self {
        Self(Arc::new(Forms { batch: OnceLock::new(), bytes }))
    }

    /// The same entry without decoded commands. The log keeps this after its first reader took
    /// them.
    pub fn bytes_only(&self) -> Self {
        Self::from_bytes(self.0.bytes.clone())
    }

    /// The commands; the first call decodes them if necessary.
    pub fn batch(&self) -> Result<&Batch, codec::Error> {
        self.stored().map(|stored| &stored.batch)
    }

    /// Like [`Self::batch`], with what apply needs to know about the release that wrote the entry.
    pub fn stored(&self) -> Result<&StoredBatch, codec::Error> {
        if let Some(batch) = self.0.batch.get() {
            return Ok(batch);
        }
        let decoded = StoredBatch::read(&self.0.bytes)?;
        Ok(self.0.batch.get_or_init(|| decoded))
    }

    /// The log time of the entry, read without decoding the commands.
    pub fn at_ms(&self) -> Option<u64> {
        let stamp = self.0.bytes.get(1..)?.first_chunk()?;
        Some(u64::from_le_bytes(*stamp))
    }

    #[cfg(test)]
    pub fn is_decoded(&self) -> bool {
        self.0.batch.get().is_some()
    }

    pub fn bytes(&self) -> &Bytes {
        &self.0.bytes
    }
}

impl fmt::Debug for Payload {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Commands contain encrypted personal data and may be long, so logs show only their size.
        write!(out, "Payload({} bytes)", self.0.bytes.len())
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, out)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::Versioned;

    use super::*;
    use crate::fixture::{add_partner, small_hotel};

    /// Around a switch, followers may forward commands in the old or in the new encoding.
    #[test]
    fn an_entry_has_one_encoding_whatever_its_commands_had() {
        let able = holdfast_engine::Able::default().versions(Versioned::Encoding);
        let encodings: Vec<_> = able.into_iter().filter_map(Encoding::of).collect();
        let commands: Vec<_> = small_hotel().into_iter().chain([add_partner(7)]).collect();
        for (&from, &to) in
            encodings.iter().flat_map(|from| encodings.iter().map(move |to| (from, to)))
        {
            let sent = commands.iter().map(|command| Part::new(command.clone(), from).versioned());
            let parts: Vec<_> =
                sent.map(|bytes| Part::from_versioned(&bytes).expect("readable")).collect();
            let payload = Payload::assemble(7, to, parts);
            let batch = Batch { at_ms: LogTimeMs(7), commands: commands.clone() };
            assert_eq!(payload.bytes().as_ref(), to.write(&batch));
            assert_eq!(payload.at_ms(), Some(7));
            let read = Payload::from_bytes(payload.bytes().clone());
            assert_eq!(read.batch().expect("readable"), &batch);
        }
    }
}
