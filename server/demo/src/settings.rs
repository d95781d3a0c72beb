//! The settings that determine a demo. A data directory keeps them in `demo.json`, so that a later
//! start continues with the same.
//!
//! **Invariant**: the file never changes after it was written, and the loaded data always matches it.

use std::io::{self, Write};
use std::path::Path;

use anyhow::{Context, ensure};
use holdfast_snapshot::{MACHINE, SyncedFile};
use jiff::civil::Date;
use serde::{Deserialize, Serialize};

const FILE: &str = "demo.json";
/// The version of the generator; raise it when the same settings give other data.
const VERSION: u32 = 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    pub seed: u64,
    pub hotels: usize,
    /// The first night for sale.
    pub today: Date,
    pub nights: u16,
}

#[derive(Serialize, Deserialize)]
struct Versioned<T> {
    version: u32,
    #[serde(flatten)]
    settings: T,
}

impl Settings {
    /// Returns the settings stored in `data_dir`; stores and returns `self` if there are none.
    pub fn load_or_store(self, data_dir: &Path) -> anyhow::Result<Self> {
        let path = data_dir.join(FILE);
        match std::fs::read(&path) {
            Ok(bytes) => Self::parse(&bytes).with_context(|| path.display().to_string()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let stored = Versioned { version: VERSION, settings: self };
                let mut file = SyncedFile::create(MACHINE, &path)?;
                file.write_all(&serde_json::to_vec_pretty(&stored)?)?;
                file.commit()?;
                Ok(self)
            }
            Err(error) => Err(error.into()),
        }
    }

    fn parse(bytes: &[u8]) -> anyhow::Result<Self> {
        let stored: Versioned<serde_json::Value> = serde_json::from_slice(bytes)?;
        ensure!(
            stored.version == VERSION,
            "created by another version of the demo ({}, this one is {VERSION}); use another data \
             directory, or run `holdfast serve` on this one",
            stored.version
        );
        Ok(serde_json::from_value(stored.settings)?)
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn stored_settings_are_not_overwritten() {
        let dir = std::env::temp_dir().join(format!("holdfast-demo-kept-{}", std::process::id()));
        std::fs::create_dir_all(&dir).unwrap();
        let first = Settings { seed: 1, hotels: 20, today: date(2026, 11, 22), nights: 365 };
        let second = Settings { seed: 2, hotels: 90, today: date(2027, 1, 1), nights: 30 };
        assert_eq!(first.load_or_store(&dir).unwrap(), first);
        assert_eq!(second.load_or_store(&dir).unwrap(), first);
        let stored = std::fs::read_to_string(dir.join(FILE)).unwrap().replace([' ', '\n'], "");
        assert_eq!(
            stored,
            r#"{"version":1,"seed":1,"hotels":20,"today":"2026-11-22","nights":365}"#
        );
        std::fs::write(
            dir.join(FILE),
            br#"{"version":9,"seed":1,"hotels":1,"today":"x","nights":1}"#,
        )
        .unwrap();
        let error = format!("{:#}", second.load_or_store(&dir).unwrap_err());
        assert!(error.contains("another version"), "{error}");
        std::fs::remove_dir_all(&dir).unwrap();
    }
}
