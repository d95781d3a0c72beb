//! Encodings of commands: how the log stores them, by version.
//!
//! Every encoding that was ever written stays readable. The log names the one that is written, so
//! that no member gets bytes that it cannot read. A field or command that does not fit into an
//! earlier encoding needs a new one here. Stored entries are read through `released/entries.rs`, which knows
//! one older layout. **Invariant**: every encoding begins with its version byte and, for a batch,
//! the time and the number of commands.
//!
//! ```text
//! batch    | version u8 | at_ms u64 | commands u64 | command … |
//! command  | version u8 | command |                     by itself: on its way to the leader
//! ```

use crate::civil::LogTimeMs;
use crate::codec::{self, Error};
use crate::command::{Batch, Command};
use crate::trial;

/// A version of the encoding of commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Encoding(u8);

impl Encoding {
    /// The encoding of a log that names none: a command's fields in bincode's legacy layout.
    pub const BASE: Self = Self(2);
    /// For the upgrade test, as if by a later build: a command's key follows its verb.
    const NEXT: Self = Self(3);

    /// The newest that this build writes and reads.
    #[must_use]
    pub fn newest() -> Self {
        if trial::is_next_format() { Self::NEXT } else { Self::BASE }
    }

    fn is_next(self) -> bool {
        trial::is_next_format() && self == Self::NEXT
    }

    /// `None` if this build does not know the encoding.
    #[must_use]
    pub fn of(version: u32) -> Option<Self> {
        let version = u8::try_from(version).ok().map(Self);
        version.filter(|version| (Self::BASE..=Self::newest()).contains(version))
    }

    #[must_use]
    pub const fn version(self) -> u8 {
        self.0
    }

    /// Writes what comes before the commands of a batch.
    pub fn begin_batch(self, at_ms: LogTimeMs, commands: usize, bytes: &mut Vec<u8>) {
        bytes.push(self.0);
        bytes.extend_from_slice(&at_ms.0.to_le_bytes());
        bytes.extend_from_slice(&u64::try_from(commands).unwrap_or(u64::MAX).to_le_bytes());
    }

    /// A command, without a version byte.
    pub fn put_command(self, command: &Command, bytes: &mut Vec<u8>) {
        if self.is_next() {
            codec::encode_into(&next::Ref(command), bytes);
        } else {
            codec::encode_into(command, bytes);
        }
    }

    /// Encodes a batch for the log.
    #[must_use]
    pub fn write(self, batch: &Batch) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(256);
        self.begin_batch(batch.at_ms, batch.commands.len(), &mut bytes);
        batch.commands.iter().for_each(|command| self.put_command(command, &mut bytes));
        bytes
    }

    /// Reads a batch in any encoding.
    pub fn read(bytes: &[u8]) -> Result<Batch, Error> {
        let (encoding, body) = Self::of_bytes(bytes)?;
        if encoding.is_next() {
            codec::decode_body::<next::Batch>(body).map(Batch::from)
        } else {
            codec::decode_body(body)
        }
    }

    /// Reads a single command, and returns its encoding, too.
    pub fn read_command(bytes: &[u8]) -> Result<(Self, Command), Error> {
        let (encoding, body) = Self::of_bytes(bytes)?;
        let command = if encoding.is_next() {
            codec::decode_body::<next::Command>(body)?.into()
        } else {
            codec::decode_body(body)?
        };
        Ok((encoding, command))
    }

    fn of_bytes(bytes: &[u8]) -> Result<(Self, &[u8]), Error> {
        let (&version, body) = bytes.split_first().ok_or(Error::Empty)?;
        let encoding = Self::of(u32::from(version));
        encoding.map(|encoding| (encoding, body)).ok_or(Error::Encoding { found: version })
    }
}

mod next {
    use bincode::enc::Encoder;
    use bincode::error::EncodeError;

    use crate::civil::LogTimeMs;
    use crate::codec::{Decode, Encode};
    use crate::command::{Idempotency, Origin, Verb};

    pub struct Ref<'a>(pub &'a crate::command::Command);

    impl Encode for Ref<'_> {
        fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
            self.0.verb.encode(encoder)?;
            self.0.idempotency.encode(encoder)?;
            self.0.origin.encode(encoder)
        }
    }

    #[derive(Decode)]
    pub struct Command {
        verb: Verb,
        idempotency: Option<Idempotency>,
        origin: Option<Box<Origin>>,
    }

    impl From<Command> for crate::command::Command {
        fn from(Command { verb, idempotency, origin }: Command) -> Self {
            Self { idempotency, verb, origin }
        }
    }

    #[derive(Decode)]
    pub struct Batch {
        at_ms: LogTimeMs,
        commands: Vec<Command>,
    }

    impl From<Batch> for crate::command::Batch {
        fn from(Batch { at_ms, commands }: Batch) -> Self {
            Self { at_ms, commands: commands.into_iter().map(Into::into).collect() }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Idempotency, Tick, Verb};

    fn batch() -> Batch {
        let keyed = |key| Some(Idempotency { key, fingerprint: 0xCD });
        let commands = [None, keyed(0xAB), keyed(7)]
            .map(|idempotency| Command { idempotency, ..Command::plain(Verb::Tick(Tick)) });
        Batch { at_ms: LogTimeMs(1_795_315_200_000), commands: commands.into() }
    }

    #[test]
    fn every_encoding_reads_back_and_begins_alike() {
        for version in Encoding::BASE.0..=Encoding::newest().0 {
            let encoding = Encoding::of(version.into()).unwrap();
            let bytes = encoding.write(&batch());
            assert_eq!(Encoding::read(&bytes).unwrap(), batch());
            assert_eq!(bytes[0], version);
            assert_eq!(bytes[1..9], batch().at_ms.0.to_le_bytes());
            assert_eq!(bytes[9..17], 3u64.to_le_bytes());
            let command = &batch().commands[1];
            let mut alone = vec![version];
            encoding.put_command(command, &mut alone);
            assert_eq!(Encoding::read_command(&alone).unwrap(), (encoding, command.clone()));
        }
    }

    #[test]
    fn encodings_differ_so_that_an_upgrade_shows_which_is_written() {
        let versions = Encoding::BASE.0..=Encoding::newest().0;
        let bodies = versions.map(|version| Encoding(version).write(&batch())[17..].to_vec());
        let bodies: std::collections::BTreeSet<_> = bodies.collect();
        assert_eq!(bodies.len(), usize::from(Encoding::newest().0 - Encoding::BASE.0) + 1);
    }

    #[test]
    fn the_base_encoding_is_the_codecs_own() {
        assert_eq!(Encoding::BASE.write(&batch()), codec::encode(&batch()));
    }

    #[test]
    fn a_later_encoding_is_refused_in_words() {
        let mut bytes = Encoding::BASE.write(&batch());
        bytes[0] = Encoding::newest().0 + 1;
        let error = Encoding::read(&bytes).unwrap_err();
        assert!(matches!(error, Error::Encoding { found } if found == bytes[0]), "{error}");
        assert!(error.to_string().contains("a later build"), "{error}");
        assert!(Encoding::read(&[]).is_err() && Encoding::read_command(&[1]).is_err());
    }
}
