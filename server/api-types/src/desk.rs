//! Query parameters for the bookings of a hotel, as its front desk needs them.
//!
//! **Invariant:** a cursor is the position of the last booking that was examined, whether or not it
//! was returned.

use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::BookingId;
use holdfast_engine::state::arrivals::{Dates, On};
use jiff::Timestamp;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::booking::BookingStatus;
use super::check::Check;
use super::language::Language;
use super::page;
use super::page::{decode_cursor, encode_cursor};
use super::stay::check_night;
use crate::message;
use crate::problem::Problem;
use crate::sheet::Format;

/// Which bookings of a hotel. Today's arrivals: `on=arrival&from=TODAY&to=TODAY&status=confirmed`;
/// departures: `on=departure…&status=checked_in`; current guests: `on=stay…&status=checked_in`.
#[derive(Debug, Clone, Default, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct DeskParams {
    /// What `from` and `to` refer to: the check-in date (default), the check-out date, or the
    /// nights of the stay.
    #[param(inline)]
    pub on: Option<OnParam>,
    #[param(example = "2027-04-13", format = Date)]
    pub from: Option<String>,
    /// Inclusive.
    #[param(example = "2027-04-13", format = Date)]
    pub to: Option<String>,
    /// One or more statuses, separated by commas.
    #[param(example = "confirmed,checked_in")]
    pub status: Option<String>,
    /// Created or changed at this time or later.
    #[param(example = "2027-04-13T06:00:00Z", format = DateTime)]
    pub changed_since: Option<String>,
    /// Words that must all be in the booking's references, or in its guest's name, e-mail address or
    /// telephone number. A part of a word is enough, and case does not matter.
    #[param(max_length = 254)]
    pub q: Option<String>,
    /// Whether `q` also finds names that sound like it, in Thai or Latin letters.
    pub similar: Option<bool>,
    /// `csv` or `xlsx` gives all pages as one file, with amounts in major units. Default: `json`.
    #[param(inline)]
    pub format: Option<Format>,
    /// Page size, 1 to 200. Default 50. A page may have fewer items although `next_cursor` is set.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// Which bookings of the whole marketplace.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct SupportParams {
    /// A booking's id or reference, a whole e-mail address, or a telephone number or a part of one.
    #[param(max_length = 254, example = "7K2M9Q4TXB")]
    pub q: String,
    pub limit: Option<usize>,
    pub cursor: Option<String>,
}

/// The dates of a stay that a query refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnParam {
    Arrival,
    Departure,
    Stay,
}

/// A validated query.
#[derive(Debug, Clone)]
pub struct DeskQuery {
    pub dates: Dates,
    /// Empty for any status.
    pub statuses: Vec<BookingStatus>,
    pub changed_since_ms: LogTimeMs,
    /// Empty for any booking.
    pub words: String,
    /// Whether names that sound like the words count.
    pub is_similar: bool,
    pub limit: usize,
    pub after: Option<(Night, BookingId)>,
}

impl DeskQuery {
    /// Whether the query selects a booking, leaving its words aside.
    pub fn means(&self, booking: &Booking) -> bool {
        booking.changed_ms >= self.changed_since_ms
            && (self.statuses.is_empty() || self.statuses.contains(&booking.status.into()))
            && self.dates.meet(booking.terms.stay())
    }
}

/// Valid values of `status`.
pub const STATUSES: [(&str, BookingStatus); 5] = [
    ("confirmed", BookingStatus::Confirmed),
    ("checked_in", BookingStatus::CheckedIn),
    ("checked_out", BookingStatus::CheckedOut),
    ("cancelled", BookingStatus::Cancelled),
    ("no_show", BookingStatus::NoShow),
];

impl DeskParams {
    pub fn check(&self) -> Result<DeskQuery, Problem> {
        let mut check = Check::new();
        let mut night = |pointer, text: &Option<String>, other| match text {
            Some(text) => check_night(pointer, text, &mut check),
            None => other,
        };
        let dates = Dates {
            on: match self.on {
                None | Some(OnParam::Arrival) => On::Arrival,
                Some(OnParam::Departure) => On::Departure,
                Some(OnParam::Stay) => On::Stay,
            },
            from: night("?from", &self.from, Dates::ALL.from),
            to: night("?to", &self.to, Dates::ALL.to),
        };
        let statuses = check_statuses(self.status.as_deref(), &mut check);
        let changed_since_ms = self
            .changed_since
            .as_deref()
            .map_or(LogTimeMs(0), |since| check_instant("?changed_since", since, &mut check));
        check.finish()?;
        if dates.to < dates.from {
            return Err(Problem::field("?to", "date.order", "must not be before `from`"));
        }
        let words = page::search_text(self.q.as_deref())?;
        let limit = page::limit(self.limit)?;
        let after = self.cursor.as_deref().map(position_of).transpose()?;
        Ok(DeskQuery {
            dates,
            statuses,
            changed_since_ms,
            words,
            is_similar: self.similar == Some(true),
            limit,
            after,
        })
    }
}

fn check_statuses(text: Option<&str>, check: &mut Check) -> Vec<BookingStatus> {
    let words = text.into_iter().flat_map(|text| text.split(',')).map(str::trim);
    let mut found = Vec::new();
    for word in words {
        match STATUSES.iter().find(|known| known.0 == word) {
            Some(known) => found.push(known.1),
            None => {
                let known = STATUSES.map(|known| known.0).join(", ");
                check.fault(
                    "?status",
                    "field.invalid",
                    message!("must be any of {names}", names = known),
                );
            }
        }
    }
    found
}

pub fn check_instant(pointer: &str, text: &str, check: &mut Check) -> LogTimeMs {
    match text.parse::<Timestamp>() {
        // Nothing changed before 1970, so earlier times count as 0.
        Ok(at) => LogTimeMs(u64::try_from(at.as_millisecond()).unwrap_or(0)),
        Err(_) => {
            let detail =
                "must be like `2027-04-13T06:00:00Z`; encode the `+` of an offset as `%2B`";
            check.fault(pointer, "instant.invalid", detail);
            LogTimeMs(0)
        }
    }
}

/// A booking's position as an opaque text.
pub fn cursor_of(check_in: Night, id: BookingId) -> String {
    let mut key = check_in.0.to_be_bytes().to_vec();
    key.extend(id.0.to_be_bytes());
    encode_cursor(&key)
}

fn position_of(cursor: &str) -> Result<(Night, BookingId), Problem> {
    let [high, low, id @ ..] = decode_cursor::<18>(cursor)?;
    Ok((Night(u16::from_be_bytes([high, low])), BookingId(u128::from_be_bytes(id))))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pointers(params: &DeskParams) -> Vec<String> {
        let problem = params.check().unwrap_err();
        problem.errors.iter().map(|error| error.pointer.clone()).collect()
    }

    #[test]
    fn a_position_survives_its_cursor() {
        let position = (Night(20_850), BookingId(u128::MAX - 7));
        assert_eq!(position_of(&cursor_of(position.0, position.1)).unwrap(), position);
        assert!(position_of("AAAA").is_err());
    }

    #[test]
    fn missing_filters_match_everything_and_every_error_is_reported() {
        let query = DeskParams::default().check().unwrap();
        assert_eq!((query.dates, query.changed_since_ms), (Dates::ALL, LogTimeMs(0)));
        assert!(query.statuses.is_empty() && query.after.is_none());
        let some = |text: &str| Some(text.to_owned());
        let wrong = DeskParams {
            from: some("2027-02-29"),
            to: some("2570-01-01"),
            status: some("confirmed,gone"),
            changed_since: some("yesterday"),
            ..DeskParams::default()
        };
        assert_eq!(pointers(&wrong), ["?from", "?to", "?status", "?changed_since"]);
        let turned = DeskParams {
            from: some("2027-02-02"),
            to: some("2027-02-01"),
            ..DeskParams::default()
        };
        assert_eq!(pointers(&turned), ["?to"]);
    }
}
