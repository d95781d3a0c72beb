//! A short way for the lines that systems send by the million: ids, dates, numbers and flags.
//!
//! It refuses nothing: any other line goes to serde. **Invariant:** what it reads, serde reads as
//! the same line.

use crate::ari::{Line, Word};

/// More digits might not fit into an `i64`.
const DIGITS_MAX: usize = 18;

/// Fills an empty line; `None` if the text is not that plain.
pub fn read<'a>(text: &'a str, line: &mut Line<'a>) -> Option<()> {
    // Without escapes and control characters, a string ends at the next quote.
    if text.bytes().fold(false, |found, byte| found | (byte == b'\\') | (byte < b' ')) {
        return None;
    }
    let mut rest = Rest(text);
    let mut from = None;
    let mut to = None;
    rest.mark('{')?;
    loop {
        let name = rest.string()?;
        rest.mark(':')?;
        match name {
            "seq" => once(&mut line.seq, rest.number()?.cast_unsigned()),
            "hotel" => once(&mut line.hotel, rest.word()?),
            "room_type" => once(&mut line.room_type, rest.word()?),
            "rate_plan" => once(&mut line.rate_plan, rest.word()?),
            "from" => once(&mut from, rest.word()?),
            "to" => once(&mut to, rest.word()?),
            "allotment" => once(&mut line.allotment, rest.number()?),
            "overbook" => once(&mut line.overbook, rest.number()?),
            "out_of_order" => once(&mut line.out_of_order, rest.number()?),
            "price" => once(&mut line.price, rest.number()?),
            "currency" => once(&mut line.currency, rest.word()?),
            "min_stay_arrival" => once(&mut line.min_stay_arrival, rest.number()?),
            "max_stay_arrival" => once(&mut line.max_stay_arrival, rest.number()?),
            "min_stay_through" => once(&mut line.min_stay_through, rest.number()?),
            "max_stay_through" => once(&mut line.max_stay_through, rest.number()?),
            "closed" => once(&mut line.closed, rest.flag()?),
            "closed_to_arrival" => once(&mut line.closed_to_arrival, rest.flag()?),
            "closed_to_departure" => once(&mut line.closed_to_departure, rest.flag()?),
            _ => None,
        }?;
        if rest.mark(',').is_none() {
            (line.from, line.to) = (from?, to?);
            return (rest.0 == "}").then_some(());
        }
    }
}

#[inline]
fn once<T>(field: &mut Option<T>, value: T) -> Option<()> {
    field.replace(value).is_none().then_some(())
}

/// The unread part of a line.
struct Rest<'a>(&'a str);

impl<'a> Rest<'a> {
    /// Skips a mark, and the space that many libraries write after it.
    #[inline]
    fn mark(&mut self, mark: char) -> Option<()> {
        let rest = self.0.strip_prefix(mark)?;
        self.0 = rest.strip_prefix(' ').unwrap_or(rest);
        Some(())
    }

    #[inline]
    fn string(&mut self) -> Option<&'a str> {
        let text = self.0.strip_prefix('"')?;
        let end = memchr::memchr(b'"', text.as_bytes())?;
        self.0 = &text[end + 1..];
        Some(&text[..end])
    }

    #[inline]
    fn word(&mut self) -> Option<Word<'a>> {
        self.string().map(Word::from)
    }

    /// Without a sign.
    #[inline]
    fn number(&mut self) -> Option<i64> {
        let length = self.0.bytes().take(DIGITS_MAX).take_while(u8::is_ascii_digit).count();
        let (digits, rest) = self.0.split_at(length);
        self.0 = rest;
        let is_json = !matches!(digits.as_bytes(), [] | [b'0', _, ..]);
        is_json.then(|| digits.bytes().fold(0, |sum, digit| sum * 10 + i64::from(digit - b'0')))
    }

    fn flag(&mut self) -> Option<bool> {
        let is_set = self.0.starts_with('t');
        self.0 = self.0.strip_prefix(if is_set { "true" } else { "false" })?;
        Some(is_set)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINE: &str = concat!(
        r#"{"seq": 1, "hotel":"a","room_type":"b","rate_plan":"c","from":"d","to":"e","allotment":0,"#,
        r#""overbook":2,"price":999999999999999999,"currency":"f","min_stay_arrival":3,"#,
        r#""max_stay_arrival":4,"min_stay_through":5,"max_stay_through":6,"closed":true,"#,
        r#""closed_to_arrival":false,"closed_to_departure":true,"out_of_order":1}"#
    );

    fn is_plain(text: &str) -> bool {
        let mut line = Line::default();
        let is_plain = read(text, &mut line).is_some();
        assert!(!is_plain || serde_json::from_str(text).ok() == Some(line), "{text}");
        is_plain
    }

    #[test]
    fn it_agrees_with_serde_on_a_line_with_any_part_removed_repeated_or_added() {
        assert!(is_plain(LINE));
        for at in 0..=LINE.len() {
            for other in 0..=LINE.len() {
                is_plain(&[&LINE[..at], &LINE[other..]].concat());
            }
            for added in ('\0'..='\u{7f}').chain(['ก']) {
                is_plain(&format!("{}{added}{}", &LINE[..at], &LINE[at..]));
            }
        }
    }
}
