//! Timestamps in the API: RFC 3339 with the offset of the place concerned.

use std::fmt;
use std::io::{self, Write};

use holdfast_engine::civil::{DAY_MS, LogTimeMs, Night};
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

    /// Appends what it displays, without the cost of a formatter.
    pub(crate) fn write_to(self, text: &mut Vec<u8>) -> io::Result<()> {
        let offset_s = self.offset.seconds();
        let local_ms = self.at.0.checked_add_signed(i64::from(offset_s) * 1_000);
        let night = local_ms.and_then(|ms| u16::try_from(ms / DAY_MS).ok());
        let Some((ms, night)) = local_ms.zip(night).filter(|_| offset_s % 60 == 0) else {
            return write!(text, "{self}");
        };
        let digit = |value: u64| b'0' + (value % 10) as u8;
        let part = |before: u8, value: u64| [before, digit(value / 10), digit(value)];
        text.extend(Night(night).ascii());
        text.extend(part(b'T', ms / 3_600_000 % 24));
        text.extend(part(b':', ms / 60_000 % 60));
        text.extend(part(b':', ms / 1_000 % 60));
        if !ms.is_multiple_of(1_000) {
            text.extend([b'.', digit(ms / 100), digit(ms / 10), digit(ms)]);
        }
        let minutes = u64::from(offset_s.unsigned_abs() / 60);
        text.extend(part(if offset_s < 0 { b'-' } else { b'+' }, minutes / 60));
        text.extend(part(b':', minutes % 60));
        Ok(())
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
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn instants_carry_their_offset() {
        let bangkok = Zone::find("Asia/Bangkok").unwrap();
        assert_eq!(local(LogTimeMs(1_000), &bangkok), "1970-01-01T07:00:01+07:00");
        assert_eq!(utc(LogTimeMs(1_500)), "1970-01-01T00:00:01.500+00:00");
    }

    proptest! {
        #[test]
        fn an_instant_is_written_as_it_is_displayed(
            seconds in prop_oneof![0u64..100_000, 0u64..6_000_000_000, Just(u64::MAX / 2_000)],
            ms in prop_oneof![Just(0), 0u64..1_000],
            offset_s in prop_oneof![(-56..=56).prop_map(|quarters| quarters * 900), -50_400..=50_400],
        ) {
            let offset = Offset::from_seconds(offset_s).unwrap();
            let local = Local { at: LogTimeMs(seconds * 1_000 + ms), offset };
            let mut text = Vec::new();
            local.write_to(&mut text).unwrap();
            prop_assert_eq!(String::from_utf8(text).unwrap(), local.to_string());
        }
    }
}
