//! The settings that a data directory's demo was generated from, so that a later start continues
//! with the same.
//!
//! It owns one small file, `demo.json`. **Invariant**: the file never changes after it was written,
//! and the loaded data always matches it.

use std::io::{self, Write};
use std::path::Path;

use holdfast_snapshot::{MACHINE, SyncedFile};
use serde::{Deserialize, Serialize};

use super::Settings;

const FILE: &str = "demo.json";

#[derive(Debug, Serialize, Deserialize)]
struct Kept {
    version: u32,
    seed: u64,
    hotels: usize,
    today: String,
    nights: u16,
}

/// The version of the generator; raise it when the same settings give other data.
const VERSION: u32 = 1;

impl Settings {
    /// Returns the settings stored in `data_dir`; stores and returns `self` if there are none.
    pub fn keep(self, data_dir: &Path) -> io::Result<Self> {
        let path = data_dir.join(FILE);
        match std::fs::read(&path) {
            Ok(bytes) => Self::kept(&bytes)
                .map_err(|why| io::Error::other(format!("{}: {why}", path.display()))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                self.write(data_dir)?;
                Ok(self)
            }
            Err(error) => Err(error),
        }
    }

    fn kept(bytes: &[u8]) -> Result<Self, String> {
        let kept: Kept = serde_json::from_slice(bytes).map_err(|error| error.to_string())?;
        if kept.version != VERSION {
            return Err(format!(
                "created by another version of the demo ({}, this one is {VERSION}); \
                 use another data directory, or run `holdfast serve` on this one",
                kept.version
            ));
        }
        let today = kept.today.parse().map_err(|error: jiff::Error| error.to_string())?;
        let Kept { seed, hotels, nights, .. } = kept;
        Ok(Self { seed, hotels, today, nights })
    }

    /// Writes the file as a whole: it is complete or absent.
    fn write(self, data_dir: &Path) -> io::Result<()> {
        let Self { seed, hotels, today, nights } = self;
        let kept = Kept { version: VERSION, seed, hotels, today: today.to_string(), nights };
        let mut file = SyncedFile::create(MACHINE, &data_dir.join(FILE))?;
        file.write_all(&serde_json::to_vec_pretty(&kept)?)?;
        file.commit()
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
        assert_eq!(first.keep(&dir).unwrap(), first);
        assert_eq!(second.keep(&dir).unwrap(), first);
        std::fs::write(
            dir.join(FILE),
            br#"{"version":9,"seed":1,"hotels":1,"today":"x","nights":1}"#,
        )
        .unwrap();
        let error = second.keep(&dir).unwrap_err().to_string();
        assert!(error.contains("another version"), "{error}");
        std::fs::remove_dir_all(&dir).unwrap();
    }
}
