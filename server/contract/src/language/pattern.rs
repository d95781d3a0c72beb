//! A phrase with gaps: reads what fills them in a text, and writes a text with them filled.
//!
//! It knows no phrases. Texts may quote a request, so reading never backtracks.

/// A text such as `must be between {low} and {high}`.
pub struct Pattern {
    start: &'static str,
    gaps: Vec<Gap>,
}

/// A gap, with the fixed text that follows it.
pub struct Gap {
    pub name: &'static str,
    /// It stands between backticks, so it may contain anything.
    pub is_quoted: bool,
    then: &'static str,
}

impl Gap {
    pub fn is_phrase(&self) -> bool {
        self.name.starts_with('@')
    }
}

impl Pattern {
    pub fn new(text: &'static str) -> Self {
        let mut pieces = text.split('{');
        let start = pieces.next().unwrap_or_default();
        let gaps = pieces.filter_map(|piece| piece.split_once('}'));
        let mut before = start;
        let gaps = gaps.map(|(name, then)| {
            let is_quoted = std::mem::replace(&mut before, then).ends_with('`');
            Gap { name, is_quoted, then }
        });
        Self { start, gaps: gaps.collect() }
    }

    /// The length without the gaps.
    pub fn fixed_bytes(&self) -> usize {
        self.start.len() + self.gaps.iter().map(|gap| gap.then.len()).sum::<usize>()
    }

    /// What fills each gap, if `text` has this pattern.
    pub fn read<'t>(&self, text: &'t str) -> Option<Vec<(&Gap, &'t str)>> {
        let (last, others) = self.gaps.split_last()?;
        let mut rest = text.strip_prefix(self.start)?.strip_suffix(last.then)?;
        let mut found = Vec::new();
        for gap in others {
            let (part, after) = rest.split_once(gap.then)?;
            found.push((gap, part));
            rest = after;
        }
        found.push((last, rest));
        Some(found)
    }

    /// The text with each gap filled by its name; `None` if one cannot be filled.
    pub fn write(&self, fill: impl Fn(&str) -> Option<String>) -> Option<String> {
        let mut text = self.start.to_owned();
        for gap in &self.gaps {
            let part = fill(gap.name)?;
            // Thai has no spaces between its words, but sets off numbers and other scripts.
            if text.ends_with(is_thai) && !part.starts_with(is_thai) {
                text.push(' ');
            }
            text.extend([part.as_str(), gap.then]);
        }
        Some(text)
    }
}

/// Whether a text is the same in every language: a number, a date, a path, a name in backticks, or
/// a list of names. English words are not.
pub fn is_value(text: &str) -> bool {
    let is_word = text.bytes().all(|byte| byte.is_ascii_lowercase());
    !is_word && text.split(", ").all(|item| !item.contains(' '))
}

/// Whether a character is in Unicode's Thai block.
pub fn is_thai(symbol: char) -> bool {
    ('\u{0E00}'..='\u{0E7F}').contains(&symbol)
}
