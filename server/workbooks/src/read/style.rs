//! What the format of a cell says about its value.

use holdfast_api_types::typed::{currency, is_currency};

/// A price that is shown with one of these is not that of a room for a night.
const UNITS: [&str; 7] = ["per person", "/person", "/pax", "week", "month", "ต่อท่าน", "/ท่าน"];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Style {
    pub meaning: Meaning,
    /// Zero is shown as a dash, as a word or as nothing.
    pub hides_zero: bool,
    pub is_struck: bool,
}

/// What a format says about a number, beyond the dates that calamine recognises.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Meaning {
    #[default]
    Plain,
    /// It is shown with a plus, as a supplement is.
    Signed,
    Percent,
    /// A currency, or what else the number is for.
    Unit(String),
    Date,
    /// A date that is shown without its day.
    Month,
}

impl Style {
    /// Of a number format; built-in ones have no code. Those from 41 to 44 are for accounting, and
    /// those from 59 to 81 are Thai Excel's.
    pub fn of_format(id: u32, code: &str) -> Self {
        if code.is_empty() || code == "General" {
            let meaning = match id {
                9 | 10 | 67 | 68 => Meaning::Percent,
                17 | 74 => Meaning::Month,
                71..=81 => Meaning::Date,
                _ => Meaning::Plain,
            };
            return Self { meaning, hides_zero: matches!(id, 41..=44), is_struck: false };
        }
        let (symbols, words) = split(code);
        // These built-in formats show the currency of whichever computer opens the file. Libraries
        // write them with a dollar, and Excel with what its user saw.
        let is_local = matches!(id, 5..=8 | 42 | 44);
        let meaning = if symbols.contains('%') {
            Meaning::Percent
        } else if symbols.contains('m') && symbols.contains(['y', 'b']) && !symbols.contains('d') {
            Meaning::Month
        } else if words.trim_start().starts_with('+') {
            Meaning::Signed
        } else if let Some(unit) = UNITS.iter().find(|it| words.to_lowercase().contains(**it)) {
            Meaning::Unit((*unit).to_owned())
        } else {
            let sign = currency_in(&words).filter(|sign| !(is_local && *sign == "$"));
            sign.map_or(Meaning::Plain, |sign| Meaning::Unit(sign.to_owned()))
        };
        let mut sections = symbols.split(';');
        let first = sections.next().unwrap_or_default();
        let of_zero = sections.nth(1).unwrap_or(first);
        let hides_zero = !of_zero.contains(['0', '@']) && !of_zero.contains("general");
        Self { meaning, hides_zero, is_struck: false }
    }
}

/// The currency in the text around a number. That of `USD $` is not just some dollar.
pub fn currency_in(text: &str) -> Option<&str> {
    let words = || text.split(|it: char| it.is_whitespace() || "0123456789#?.,;/()+-".contains(it));
    words().find(|word| currency(word).is_some()).or_else(|| words().find(|it| is_currency(it)))
}

/// A format's code twice: in lower case without its literal text, and as that text is shown.
fn split(code: &str) -> (String, String) {
    let (mut symbols, mut words) = (String::new(), String::new());
    let mut characters = code.chars();
    while let Some(character) = characters.next() {
        match character {
            '"' => words.extend(characters.by_ref().take_while(|it| *it != '"')),
            '\\' => words.extend(characters.next()),
            '_' | '*' => words.extend(characters.next().map(|_| ' ')),
            // `[$€-407]` is a currency, `[$-409]` only a locale, and `[Red]` a colour.
            '[' => {
                let inner: String = characters.by_ref().take_while(|it| *it != ']').collect();
                words.extend(inner.strip_prefix('$').and_then(|it| it.split('-').next()));
                words.push(' ');
            }
            _ => {
                symbols.push(character.to_ascii_lowercase());
                words.push(character);
            }
        }
    }
    (symbols, words)
}
