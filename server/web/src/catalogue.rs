//! The Thai of every text on the pages, from the files in `thai/`.
//!
//! A row is the English, a tab, and the Thai. **Invariant:** every text has one row and every row its
//! text; `xtask/src/tidy/pages.rs` checks that.

use std::collections::HashMap;
use std::sync::LazyLock;

const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/thai.rs"));

static THAI: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| {
    let files = FILES.iter().filter_map(|(_, bytes)| str::from_utf8(bytes).ok());
    files.flat_map(str::lines).filter_map(|row| row.split_once('\t')).collect()
});

pub fn thai(english: &'static str) -> &'static str {
    THAI.get(english).copied().unwrap_or(english)
}
