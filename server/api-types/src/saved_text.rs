//! A published CSV file after a spreadsheet has saved it: its encoding, line ends and separator.
//!
//! This is for whole files with known headings in ASCII. **Invariant:** lines keep their numbers.

/// The text of a file, with line feeds as its line ends.
pub struct SavedText {
    pub text: String,
    pub separator: u8,
}

impl SavedText {
    /// Reads UTF-8 or UTF-16. Other bytes become U+FFFD, which no heading, number or date has.
    pub fn of(file: &[u8]) -> Self {
        let wide = |unit: fn([u8; 2]) -> u16| {
            let units: Vec<u16> = file.as_chunks::<2>().0.iter().copied().map(unit).collect();
            String::from_utf16_lossy(&units)
        };
        let text = match file {
            [0xFF, 0xFE, ..] | [1..=0x7F, 0, ..] => wide(u16::from_le_bytes).into(),
            [0xFE, 0xFF, ..] | [0, 1..=0x7F, ..] => wide(u16::from_be_bytes).into(),
            _ => String::from_utf8_lossy(file),
        };
        let mut text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        if text.contains('\r') {
            text = text.replace('\r', "\n");
        }
        // Excel's hint, such as `sep=;`.
        if text.starts_with("sep=") {
            text.replace_range(..text.find('\n').unwrap_or(text.len()), "");
        }
        let header = text.trim_start().lines().next().unwrap_or_default();
        let separator = header.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
        // A spreadsheet that expects another separator has put each line into one cell.
        let only_cell = header.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        if only_cell.is_some_and(|cell| !cell.contains('"')) {
            text.retain(|symbol| symbol != '"');
        }
        Self { text, separator }
    }
}
