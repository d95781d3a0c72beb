//! Versions that the log names: of the encoding of its commands, of the zone rules, and of the
//! rules of apply.
//!
//! Owns which versions exist and which of them this build has. The leader raises the version in
//! force by a command, once every member has reported that it has the newer one. **Invariant**:
//! every later build has each version that a log has ever named.

use std::fmt;
use std::ops::RangeInclusive;

use crate::codec::{Decode, Encode};
use crate::encoding::Encoding;
use crate::rules::Rules;
use crate::zone::{Edition, Editions};

/// What has versions. The tags are part of the log's format: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Versioned {
    /// How commands are written: [`Encoding`].
    Encoding,
    /// How civil time is computed: [`Edition`].
    Zones,
    /// How commands are applied: [`Rules`].
    Rules,
}

impl Versioned {
    pub const ALL: [Self; 3] = [Self::Encoding, Self::Zones, Self::Rules];

    /// The version of a log that names none.
    #[must_use]
    pub fn base(self) -> u32 {
        match self {
            Self::Encoding => u32::from(Encoding::BASE.version()),
            Self::Zones => Edition::BASE.0,
            Self::Rules => Rules::BASE.version(),
        }
    }

    /// A version as people write it: `2`, `2026f`.
    #[must_use]
    pub fn text(self, version: u32) -> String {
        match self {
            Self::Encoding | Self::Rules => version.to_string(),
            Self::Zones => Edition(version).to_string(),
        }
    }

    /// The same with what it is a version of: `zone rules 2026f`.
    #[must_use]
    pub fn named(self, version: u32) -> String {
        format!("{self} {}", self.text(version))
    }

    /// One word, for programs.
    #[must_use]
    pub const fn key(self) -> &'static str {
        match self {
            Self::Encoding => "encoding",
            Self::Zones => "zones",
            Self::Rules => "rules",
        }
    }
}

impl fmt::Display for Versioned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Encoding => "command encoding",
            Self::Zones => "zone rules",
            Self::Rules => "rules",
        })
    }
}

/// The versions that a build can write and apply.
#[derive(Debug, Clone)]
pub struct Able {
    encodings: RangeInclusive<u8>,
    editions: Editions,
}

impl Default for Able {
    /// Those of this build.
    fn default() -> Self {
        let encodings = Encoding::BASE.version()..=Encoding::newest().version();
        Self { encodings, editions: Editions::bundled() }
    }
}

impl Able {
    /// With other zone rules: for tests, which have later ones.
    #[must_use]
    pub fn with_editions(self, editions: Editions) -> Self {
        Self { editions, ..self }
    }

    #[must_use]
    pub const fn editions(&self) -> &Editions {
        &self.editions
    }

    /// All versions, the oldest first.
    #[must_use]
    pub fn versions(&self, of: Versioned) -> Vec<u32> {
        match of {
            Versioned::Encoding => self.encodings.clone().map(u32::from).collect(),
            Versioned::Zones => self.editions.all().map(|edition| edition.0).collect(),
            Versioned::Rules => (Rules::BASE.version()..=Rules::newest().version()).collect(),
        }
    }

    #[must_use]
    pub fn has(&self, of: Versioned, version: u32) -> bool {
        match of {
            Versioned::Encoding => {
                u8::try_from(version).is_ok_and(|version| self.encodings.contains(&version))
            }
            Versioned::Zones => self.editions.has(Edition(version)),
            Versioned::Rules => Rules::of(version).is_some(),
        }
    }

    #[must_use]
    pub fn newest(&self, of: Versioned) -> u32 {
        match of {
            Versioned::Encoding => u32::from(*self.encodings.end()),
            Versioned::Zones => self.editions.newest().0,
            Versioned::Rules => Rules::newest().version(),
        }
    }
}

/// The log names a version that this build does not have: it cannot apply the log from there on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "it is written or applied with {} from here on, and this build has them up to {}: start a build that \
     has them",
    .of.named(*.version), .of.named(*.newest)
)]
pub struct Lacking {
    pub of: Versioned,
    pub version: u32,
    /// The newest version that this build has.
    pub newest: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_has_what_logs_of_all_earlier_builds_name() {
        let able = Able::default();
        for of in Versioned::ALL {
            let versions = able.versions(of);
            assert!(versions.is_sorted() && versions.contains(&of.base()), "{of}: {versions:?}");
            assert_eq!(versions.last(), Some(&able.newest(of)));
            assert!(versions.iter().all(|&version| able.has(of, version)));
            assert!(
                !able.has(of, able.newest(of) + 1) && !able.has(of, 0) && !able.has(of, 1 << 8)
            );
        }
        assert_eq!(Versioned::Encoding.base(), 2);
        assert_eq!(Versioned::Zones.base(), 202_606);
        assert_eq!(Versioned::Rules.base(), 1);
    }

    #[test]
    fn the_error_names_the_missing_version() {
        let lacking = Lacking { of: Versioned::Zones, version: 202_702, newest: 202_606 };
        let said = lacking.to_string();
        assert!(said.contains("zone rules 2027b") && said.contains("zone rules 2026f"), "{said}");
    }
}
