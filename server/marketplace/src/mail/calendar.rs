//! A stay as an iCalendar file (RFC 5545), which is published and cancelled as RFC 5546 says.
//!
//! It has dates and no times, so no reader can move it to another day. **Invariant:** its end is
//! the day of departure, which is not part of it: it has one day for each night.

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::BookingId;
use jiff::Timestamp;

/// Without the line break (RFC 5545, 3.1).
const LINE_BYTES: usize = 75;

pub struct Stay<'a> {
    pub id: BookingId,
    /// A later version replaces an earlier one in the guest's calendar.
    pub version: u32,
    pub changed_ms: LogTimeMs,
    /// Check-in and check-out.
    pub nights: (Night, Night),
    pub zone: &'a str,
    pub hotel: &'a str,
    /// Empty if it is unknown.
    pub address: &'a str,
    /// Names with their values, for its description.
    pub details: &'a [(String, String)],
    /// The sender's address.
    pub organizer: &'a str,
    pub is_cancelled: bool,
}

pub struct Calendar {
    /// The content type must repeat it (RFC 6047, 2.4).
    pub method: &'static str,
    pub text: String,
}

impl Stay<'_> {
    pub fn file(&self) -> Calendar {
        let method = if self.is_cancelled { "CANCEL" } else { "PUBLISH" };
        let date = |night: Night| night.date().strftime("%Y%m%d").to_string();
        let changed = Timestamp::from_millisecond(self.changed_ms.0.cast_signed());
        let hotel = escaped(self.hotel);
        let place = escaped(format!("{}, {}", self.hotel, self.address).trim_end_matches(", "));
        let details = self.details.iter().map(|(name, value)| escaped(&format!("{name}: {value}")));
        let details = details.collect::<Vec<_>>().join("\\n");
        let lines = [
            "BEGIN:VCALENDAR",
            "VERSION:2.0",
            "PRODID:-//Holdfast//Bookings//EN",
            &format!("METHOD:{method}"),
            &format!("X-WR-TIMEZONE:{}", self.zone),
            "BEGIN:VEVENT",
            &format!("UID:{}", self.id),
            &format!("ORGANIZER:mailto:{}", self.organizer),
            &format!("SEQUENCE:{}", self.version),
            &format!("DTSTAMP:{}", changed.unwrap_or_default().strftime("%Y%m%dT%H%M%SZ")),
            &format!("DTSTART;VALUE=DATE:{}", date(self.nights.0)),
            &format!("DTEND;VALUE=DATE:{}", date(self.nights.1)),
            &format!("SUMMARY:{hotel} ({})", self.id.reference()),
            &format!("LOCATION:{place}"),
            &format!("DESCRIPTION:{details}"),
            if self.is_cancelled { "STATUS:CANCELLED" } else { "STATUS:CONFIRMED" },
            "TRANSP:TRANSPARENT",
            "END:VEVENT",
            "END:VCALENDAR",
        ];
        let lines = lines.into_iter().filter(|line| *line != "DESCRIPTION:");
        Calendar { method, text: lines.map(folded).collect() }
    }
}

/// RFC 5545, 3.3.11.
fn escaped(text: &str) -> String {
    text.replace('\\', "\\\\")
        .replace(';', "\\;")
        .replace(',', "\\,")
        .replace(char::is_control, " ")
}

/// Breaks a long line between characters.
fn folded(line: &str) -> String {
    let mut folded = String::new();
    let mut bytes = 0;
    for symbol in line.chars() {
        if bytes + symbol.len_utf8() > LINE_BYTES {
            folded.push_str("\r\n ");
            bytes = 1;
        }
        folded.push(symbol);
        bytes += symbol.len_utf8();
    }
    folded + "\r\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_folded_at_their_bound_and_lose_nothing() {
        assert_eq!(folded(&"a".repeat(LINE_BYTES)).lines().count(), 1);
        for line in ["a".repeat(LINE_BYTES + 1), format!("a{}", "ก".repeat(60))] {
            let folded = folded(&line);
            assert!(folded.lines().all(|line| line.len() <= LINE_BYTES), "{folded}");
            assert_eq!(folded.replace("\r\n ", "").trim_end(), line);
        }
    }
}
