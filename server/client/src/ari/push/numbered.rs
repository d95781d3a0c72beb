//! Gives each line of the input its `seq` and its text for the stream.
//!
//! **Invariant:** the numbers rise, and depend only on the input and on where they start.

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::Parsed;
use holdfast_api_types::json::push_line;
use holdfast_api_types::language::Message;

/// A line's number in the file, and the line, unless it is invalid.
pub type Read = (u64, Result<Numbered, Refusal>);

pub struct Numbered {
    pub seq: u64,
    /// The user chose the `seq`, so an earlier run may have sent the same line with it.
    pub is_own: bool,
    pub price: Option<i64>,
    /// With its line feed.
    pub text: Vec<u8>,
}

pub struct Numbering {
    start: u64,
    /// The user chose `start`.
    is_own: bool,
    previous: u64,
}

impl Numbering {
    pub fn after(start: u64, is_own: bool) -> Self {
        Self { start, is_own, previous: 0 }
    }

    pub fn line(&mut self, parsed: Parsed<'_>) -> Read {
        let numbered = parsed.line.and_then(|mut line| {
            let is_own = self.is_own || line.seq.is_some();
            let seq = *line.seq.get_or_insert(self.previous.max(self.start).wrapping_add(1));
            // The server would call it stale, which looks like a harmless repeat.
            if seq <= self.previous {
                let detail =
                    Message::untranslated(format!("must be greater than {}", self.previous));
                return Err(Refusal::new("field.range", "/seq", detail));
            }
            self.previous = seq;
            let mut text = Vec::new();
            push_line(&mut text, &line);
            Ok(Numbered { seq, is_own, price: line.price, text })
        });
        (parsed.number, numbered)
    }
}
