//! Timestamps in the API: RFC 3339 with the offset of the place concerned.

use std::fmt;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::zone::Zone;
use jiff::Timestamp;
use jiff::fmt::StdFmtWrite;
use jiff::fmt::temporal::DateTimePrinter;
use jiff::tz::Offset;

/// An instant with its offset; displayed as `2027-04-13T14:00:00+07:00`.
#[derive(Debug, Clone, Copy)]
pub struct Local {
    at: LogTimeMs,
    offset: Offset,
}

impl Local {
    pub fn of(at: LogTimeMs, zone: &Zone) -> Self {
        Self { at, offset: Offset::from_seconds(zone.offset_s(at)).unwrap_or(Offset::UTC) }
    }
}

impl fmt::Display for Local {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Whole seconds have no fraction, others exactly three digits: two widths, not four.
        static SECONDS: DateTimePrinter = DateTimePrinter::new().precision(Some(0));
        static MILLIS: DateTimePrinter = DateTimePrinter::new().precision(Some(3));
        let Self { at, offset } = *self;
        let printer = if at.0.is_multiple_of(1_000) { &SECONDS } else { &MILLIS };
        let instant = i64::try_from(at.0).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        let instant = instant.unwrap_or(Timestamp::MAX);
        printer.print_timestamp_with_offset(&instant, offset, StdFmtWrite(f)).or(Err(fmt::Error))
    }
}

/// `2027-04-13T14:00:00+07:00`, in the hotel's zone.
pub fn local(at: LogTimeMs, zone: &Zone) -> String {
    Local::of(at, zone).to_string()
}

/// `2027-04-13T07:00:00+00:00`.
pub fn utc(at: LogTimeMs) -> String {
    Local { at, offset: Offset::UTC }.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instants_carry_their_offset() {
        let bangkok = Zone::find("Asia/Bangkok").unwrap();
        assert_eq!(local(LogTimeMs(1_000), &bangkok), "1970-01-01T07:00:01+07:00");
        assert_eq!(utc(LogTimeMs(1_500)), "1970-01-01T00:00:01.500+00:00");
    }
}
