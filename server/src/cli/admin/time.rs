//! Times on the command line: an instant, or an age.

use holdfast_backup::plan::At;
use holdfast_marketplace::clock;
use jiff::{Span, SpanRelativeTo, Timestamp};

/// Not before 1970.
pub fn parse(text: &str) -> Result<Timestamp, &'static str> {
    let at = text.parse().or_else(|_| {
        let age = text.parse::<Span>()?.to_duration(SpanRelativeTo::days_are_24_hours())?;
        Timestamp::from_millisecond(clock::wall_clock_ms().cast_signed())?.checked_sub(age.abs())
    });
    let at = at.or(Err("expected a time such as 2027-04-13T14:00:00Z, or an age such as 2h"))?;
    Ok(at.max(Timestamp::UNIX_EPOCH))
}

/// A point to restore.
pub fn point(text: &str) -> Result<At, String> {
    text.parse().or_else(|why| match parse(text) {
        Ok(at) => Ok(At::TimeMs(at.as_millisecond().unsigned_abs())),
        Err(_) => Err(format!("{why}, or an age such as 10m")),
    })
}
