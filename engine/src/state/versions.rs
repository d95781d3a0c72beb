//! The versions that the log names, and the hotels' time zones by them.
//!
//! Finds the rules of a zone by its name. **Invariant**: from the entry on that names an edition of
//! the tz database, every hotel's zone has the rules of that edition, whatever else this build has.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::{Shared, Writer};
use crate::catalogue::Hotel;
use crate::encoding::Encoding;
use crate::hold::Terms;
use crate::rules::{Feature, Rules};
use crate::sync::{AtomicU32, lock};
use crate::version::{Able, Lacking, Versioned};
use crate::zone::{Edition, Editions, Zone};

/// The versions in force; 0 if the log names none.
#[derive(Debug)]
pub(crate) struct Versions {
    encoding: AtomicU32,
    zones: AtomicU32,
    rules: AtomicU32,
    /// The editions of zone rules that this build has.
    editions: Editions,
}

impl Versions {
    pub(super) fn new(able: &Able) -> Self {
        let editions = able.editions().clone();
        let [encoding, zones, rules] = Versioned::ALL.map(|_| AtomicU32::new(0));
        Self { encoding, zones, rules, editions }
    }

    fn at(&self, of: Versioned) -> &AtomicU32 {
        match of {
            Versioned::Encoding => &self.encoding,
            Versioned::Zones => &self.zones,
            Versioned::Rules => &self.rules,
        }
    }

    pub(crate) fn set(&self, of: Versioned, version: u32) {
        // Release: pairs with the Acquire in `named`.
        self.at(of).store(version, Ordering::Release);
    }

    /// The versions that the log names.
    pub(crate) fn named(&self) -> impl Iterator<Item = (Versioned, u32)> {
        // Acquire: pairs with the Release in `set`.
        let named = |of| (of, self.at(of).load(Ordering::Acquire));
        Versioned::ALL.into_iter().map(named).filter(|(_, version)| *version != 0)
    }
}

impl Shared {
    /// The version in force as of the last applied entry.
    #[must_use]
    pub fn version(&self, of: Versioned) -> u32 {
        // Acquire: as in `named`.
        match self.versions.at(of).load(Ordering::Acquire) {
            0 => of.base(),
            version => version,
        }
    }

    /// A time zone by the rules in force, not cached. `None` if they do not know the name.
    #[must_use]
    pub fn zone(&self, name: &str) -> Option<Zone> {
        Zone::of(&self.versions.editions, name, Edition(self.version(Versioned::Zones)))
    }

    /// The encoding to write commands in: every member can read it.
    #[must_use]
    pub fn encoding(&self) -> Encoding {
        // A version is put in force only if this build has it.
        Encoding::of(self.version(Versioned::Encoding)).unwrap_or(Encoding::BASE)
    }

    /// The rules of apply in force, to be checked wherever two versions of them differ.
    #[must_use]
    pub fn rules(&self) -> Rules {
        // As for the encoding.
        Rules::of(self.version(Versioned::Rules)).unwrap_or(Rules::BASE)
    }

    /// Whether the log has enabled a feature, so that every member knows it.
    #[must_use]
    pub fn has(&self, feature: Feature) -> bool {
        self.rules().has(feature)
    }
}

impl Writer {
    /// The version that the log names and this build lacks, if it has reached one. From that entry
    /// on the state is invalid, and nothing more is applied.
    #[must_use]
    pub const fn lacking(&self) -> Option<Lacking> {
        self.lacking
    }

    /// As [`Shared::zone`], but cached.
    pub(crate) fn zone(&self, name: &str) -> Option<Zone> {
        // In lower case: one entry per zone, however hotels write its name.
        let known = name.to_ascii_lowercase();
        let mut zones = lock(&self.zones);
        if let Some(zone) = zones.get(&known) {
            return Some(zone.written(name));
        }
        let zone = self.shared.zone(name)?;
        zones.insert(known, zone.clone());
        Some(zone)
    }

    /// The zone in which a stay was made, by the rules in force.
    pub(crate) fn zone_of(&self, terms: &Terms, hotel: &Hotel) -> Zone {
        let other = terms.basis.as_ref().filter(|basis| basis.zone != hotel.draft.zone);
        other.and_then(|basis| self.zone(&basis.zone)).unwrap_or_else(|| hotel.zone.clone())
    }

    /// Gives every hotel the zone rules in force, if its zone's have changed. One pass over the
    /// hotels for each release of the tz database.
    pub(crate) fn rebind_zones(&mut self) {
        lock(&self.zones).clear();
        for at in 0..self.shared.hotels.len() {
            let Some(hotel) = self.shared.hotels.get_full(at) else { continue };
            // No edition forgets a name: what it does not define, the one before does.
            let Some(zone) = self.zone(&hotel.draft.zone) else { continue };
            if zone != hotel.zone {
                let changed = Hotel { zone, ..Hotel::clone(&hotel) };
                self.shared.hotels.replace(at, Arc::new(changed));
            }
        }
    }

    /// Puts a version in force that a snapshot names.
    pub(super) fn load_version(&mut self, of: Versioned, version: u32) -> Result<(), Lacking> {
        if !self.able.has(of, version) {
            return Err(Lacking { of, version, newest: self.able.newest(of) });
        }
        self.shared.versions.set(of, version);
        Ok(())
    }
}
