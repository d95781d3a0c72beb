//! Time zones of hotels: which date it is there, and which instant a local time is.
//!
//! A zone has the rules of one edition of the tz database, chosen by whoever looks it up. Apply
//! uses the edition that the log names, never the newest one of this build, and never the
//! machine's.

mod edition;

use std::collections::BTreeMap;
use std::sync::{LazyLock, PoisonError, RwLock};

use jiff::Timestamp;
use jiff::tz::{AmbiguousTimestamp, TimeZone};

pub use edition::{Edition, Editions, NoEdition, TRIAL};

use crate::civil::{DAY_MS, LogTimeMs, Night};
use crate::codec::encoded_as;

/// The zone of hotels that name none.
pub const DEFAULT: &str = "Asia/Bangkok";

/// An IANA zone with its rules.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone {
    name: String,
    rules: TimeZone,
    /// Seconds east of UTC from [`STEADY_FROM`] on, if they never change after that.
    steady_s: Option<i32>,
}

/// 2020-01-01T00:00:00Z. Most zones, Bangkok's among them, have not changed their offset since.
const STEADY_FROM: LogTimeMs = LogTimeMs(1_577_836_800_000);

/// Zones that were looked up outside a state, by their names in lower case.
static FOUND: LazyLock<RwLock<BTreeMap<String, Zone>>> = LazyLock::new(RwLock::default);

// Encoded as its name. The state that the record belongs to gives it the rules in force.
encoded_as!(Zone, String, |zone| zone.name.clone(), |name| Self::find(&name));

impl Zone {
    /// Looks up a zone by the newest rules of this build, for texts and for data on its way to the
    /// log. Apply looks zones up in the state instead. `None` for a name that this build does not
    /// know.
    #[must_use]
    pub fn find(name: &str) -> Option<Self> {
        let known = name.to_ascii_lowercase();
        let found = FOUND.read().unwrap_or_else(PoisonError::into_inner).get(&known).cloned();
        let zone = found.or_else(|| {
            let editions = Editions::bundled();
            let zone = Self::of(&editions, name, editions.newest())?;
            let mut all = FOUND.write().unwrap_or_else(PoisonError::into_inner);
            Some(all.entry(known).or_insert(zone).clone())
        })?;
        Some(zone.written(name))
    }

    /// The name as the tz database writes it, for a name in any case. `None` for one that this
    /// build does not know.
    #[must_use]
    pub fn spelling(name: &str) -> Option<&'static str> {
        let editions = Editions::bundled();
        editions.spelling(name, editions.newest())
    }

    /// The same zone, with its name in another case.
    #[must_use]
    pub(crate) fn written(&self, name: &str) -> Self {
        Self { name: name.to_owned(), ..self.clone() }
    }

    /// By the rules of an edition. `None` for a name that it does not know.
    #[must_use]
    pub fn of(editions: &Editions, name: &str, edition: Edition) -> Option<Self> {
        let rules = editions.rules(name, edition)?;
        let from = timestamp(STEADY_FROM);
        let is_steady = rules.following(from).next().is_none();
        let steady_s = is_steady.then(|| rules.to_offset(from).seconds());
        Some(Self { name: name.to_owned(), rules, steady_s })
    }

    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Seconds east of UTC at an instant.
    #[must_use]
    #[inline]
    pub fn offset_s(&self, at: LogTimeMs) -> i32 {
        match self.steady_s {
            Some(steady_s) if at >= STEADY_FROM => steady_s,
            _ => self.rules.to_offset(timestamp(at)).seconds(),
        }
    }

    /// The local date at an instant.
    #[must_use]
    #[inline]
    pub fn night_at(&self, at: LogTimeMs) -> Night {
        let shift_ms = i64::from(self.offset_s(at)) * 1_000;
        // The instant at which the UTC clock shows what the local one shows now.
        LogTimeMs(at.0.saturating_add_signed(shift_ms)).night()
    }

    /// The last instant at which the local clock shows `minute_of_day` (0–1,439) on that date. If
    /// clocks show it twice, this is the later one; if they skip it, it is later by the length of
    /// the gap.
    #[must_use]
    #[inline]
    pub fn last_instant(&self, night: Night, minute_of_day: u16) -> LogTimeMs {
        self.steady_instant(night, minute_of_day)
            .unwrap_or_else(|| self.resolve(night, minute_of_day, AmbiguousTimestamp::later))
    }

    /// The instant at which the local clock shows `minute_of_day` (0–1,439) on that date. If clocks
    /// skip it, it is later by the length of the gap; if they show it twice, this is the earlier
    /// one.
    #[must_use]
    pub fn instant(&self, night: Night, minute_of_day: u16) -> LogTimeMs {
        self.steady_instant(night, minute_of_day)
            .unwrap_or_else(|| self.resolve(night, minute_of_day, AmbiguousTimestamp::compatible))
    }

    /// The instant of a local time, if the zone's offset no longer changes by then.
    #[inline]
    fn steady_instant(&self, night: Night, minute_of_day: u16) -> Option<LogTimeMs> {
        let local_ms = u64::from(night.0) * DAY_MS + u64::from(minute_of_day.min(1_439)) * 60_000;
        let at = LogTimeMs(local_ms.saturating_add_signed(-i64::from(self.steady_s?) * 1_000));
        (at >= STEADY_FROM).then_some(at)
    }

    fn resolve(
        &self,
        night: Night,
        minute_of_day: u16,
        which: impl Fn(AmbiguousTimestamp) -> Result<Timestamp, jiff::Error>,
    ) -> LogTimeMs {
        let minute = minute_of_day.min(1_439);
        // Both are below 60.
        let [hour, minute] = [minute / 60, minute % 60].map(|part| i8::try_from(part).unwrap_or(0));
        let local = night.date().at(hour, minute, 0, 0);
        let instant =
            which(self.rules.to_ambiguous_timestamp(local)).map(Timestamp::as_millisecond);
        LogTimeMs(instant.ok().and_then(|ms| u64::try_from(ms).ok()).unwrap_or(0))
    }
}

fn timestamp(at: LogTimeMs) -> Timestamp {
    i64::try_from(at.0)
        .ok()
        .and_then(|ms| Timestamp::from_millisecond(ms).ok())
        .unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn night(text: &str) -> Night {
        text.parse().unwrap()
    }

    #[test]
    fn today_in_bangkok_begins_at_seventeen_utc() {
        let zone = Zone::find(DEFAULT).unwrap();
        let midnight = zone.instant(night("2026-11-22"), 0);
        assert_eq!(midnight.0 % DAY_MS, 17 * 3_600_000);
        assert_eq!(zone.night_at(midnight), night("2026-11-22"));
        assert_eq!(zone.night_at(midnight - 1), night("2026-11-21"));
        assert_eq!(zone.offset_s(midnight), 7 * 3_600);
    }

    #[test]
    fn a_zone_with_summer_time_keeps_civil_days() {
        let zone = Zone::find("Europe/Lisbon").unwrap();
        let spring = night("2027-03-28");
        let length = zone.instant(spring.plus(1), 0) - zone.instant(spring, 0);
        assert_eq!(length, 23 * 3_600_000);
        // 01:30 does not exist that day: the clocks go from 01:00 to 02:00.
        assert_eq!(zone.night_at(zone.instant(spring, 90)), spring);
    }

    #[test]
    fn the_last_instant_in_a_repeated_hour_is_the_later_one() {
        let zone = Zone::find("Europe/Lisbon").unwrap();
        // The clocks go from 02:00 back to 01:00.
        let (autumn, spring) = (night("2027-10-31"), night("2027-03-28"));
        assert_eq!(zone.last_instant(autumn, 90) - zone.instant(autumn, 90), 3_600_000);
        assert_eq!(zone.last_instant(autumn, 121), zone.instant(autumn, 121));
        assert_eq!(zone.last_instant(spring, 90), zone.instant(spring, 90), "a gap has one end");
        for name in [DEFAULT, "Asia/Tokyo"] {
            let zone = Zone::find(name).unwrap();
            for minute in [0, 1_080, 1_439, u16::MAX] {
                assert_eq!(zone.last_instant(autumn, minute), zone.instant(autumn, minute));
            }
            assert_eq!(zone.last_instant(Night(0), 0), zone.instant(Night(0), 0));
        }
    }

    #[test]
    fn steady_clocks_show_what_the_rules_say() {
        for (name, is_steady) in
            [(DEFAULT, true), ("Asia/Tokyo", true), ("Europe/Lisbon", false), ("Asia/Gaza", false)]
        {
            let zone = Zone::find(name).unwrap();
            assert_eq!(zone.steady_s.is_some(), is_steady, "{name}");
            for week in 0..52 * 80 {
                let at = LogTimeMs(week * 7 * DAY_MS + 1);
                assert_eq!(zone.offset_s(at), zone.rules.to_offset(timestamp(at)).seconds());
            }
        }
    }

    /// How the library interprets the rules is part of them. If data or code changes one of these
    /// instants, the meaning of a log changes.
    #[test]
    fn what_local_time_is_in_every_zone_never_changes_under_an_edition() {
        let editions = Editions::bundled();
        let mut hash = xxhash_rust::xxh3::Xxh3::new();
        for name in editions.names(Edition::BASE) {
            let zone = Zone::of(&editions, name, Edition::BASE).unwrap();
            // Until 2149, every ten days and four hours.
            for step in 0..6_500u64 {
                let at = LogTimeMs(step * (10 * DAY_MS + 4 * 3_600_000));
                let night = zone.night_at(at);
                hash.update(&zone.offset_s(at).to_le_bytes());
                hash.update(&night.0.to_le_bytes());
            }
            // Every half hour in the weeks in which clocks change, in past and future years.
            for year in [1971, 1999, 2019, 2026, 2027, 2100] {
                for (month, day) in [(3, 26), (10, 25)] {
                    let first = Night::from_ymd(year, month, day).unwrap();
                    for night in first.until(first.plus(8)) {
                        for half in 0..48 {
                            hash.update(&zone.instant(night, half * 30).0.to_le_bytes());
                        }
                    }
                }
            }
        }
        assert_eq!(hash.digest(), 2_818_426_062_458_052_929);
    }

    const WITHOUT_THE_MACHINES: &str = "HOLDFAST_TEST_ZONES_OF_A_MACHINE";

    /// Runs this test again as if on a machine with wrong zone files.
    #[test]
    fn the_machines_zone_files_are_never_looked_at() {
        if std::env::var_os(WITHOUT_THE_MACHINES).is_some() {
            today_in_bangkok_begins_at_seventeen_utc();
            return;
        }
        let dir = std::env::temp_dir().join(format!("holdfast-zones-{}", std::process::id()));
        std::fs::create_dir_all(dir.join("Asia")).unwrap();
        let utc = Editions::bundled().data("UTC", Edition::BASE).unwrap();
        std::fs::write(dir.join("Asia/Bangkok"), utc).unwrap();
        let ended = std::process::Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "zone::tests::the_machines_zone_files_are_never_looked_at"])
            .envs([("TZDIR", dir.as_os_str()), ("TZ", "Asia/Bangkok".as_ref())])
            .env(WITHOUT_THE_MACHINES, "1")
            .output()
            .unwrap();
        std::fs::remove_dir_all(&dir).unwrap();
        let said = String::from_utf8_lossy(&ended.stdout);
        assert!(ended.status.success() && said.contains("1 passed"), "{said}");
    }

    #[test]
    fn a_zone_of_another_edition_has_other_rules_from_when_they_differ() {
        let later = Edition(209_902);
        let editions = Editions::bundled().with(later, TRIAL).unwrap();
        let of = |name, edition| Zone::of(&editions, name, edition).unwrap();
        let (old, new) = (of("Europe/Lisbon", Edition::BASE), of("Europe/Lisbon", later));
        let (before, after) = (night("2026-07-01"), night("2027-12-01"));
        assert_eq!(old.instant(before, 0), new.instant(before, 0));
        assert_eq!(old.instant(after, 0) - 3_600_000, new.instant(after, 0));
        assert!(of("Asia/Tokyo", Edition::BASE).steady_s.is_some());
        assert!(of("Asia/Tokyo", later).steady_s.is_none());
    }

    #[test]
    fn unknown_names_are_refused() {
        assert!(Zone::find("Asia/Atlantis").is_none());
    }
}
