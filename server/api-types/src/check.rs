//! Collects field errors: a request is checked to its end, and every invalid field is reported.

use std::fmt::Display;

use crate::language::Message;
use crate::message;
use crate::problem::{FieldError, Problem};

/// Collects errors; [`Check::finish`] turns them into one problem.
#[derive(Debug, Default)]
pub struct Check {
    errors: Vec<FieldError>,
    /// Whether an error depends on the state, which another node may already have and this one not.
    of_state: bool,
}

impl Check {
    pub fn new() -> Self {
        Self::default()
    }

    /// Runs one check to its end.
    pub fn one<T>(run: impl FnOnce(&mut Self) -> T) -> Result<T, Problem> {
        let mut check = Self::new();
        let checked = run(&mut check);
        check.finish().map(|()| checked)
    }

    /// The number of errors so far.
    pub fn faults(&self) -> usize {
        self.errors.len()
    }

    /// Adds an error. Pointers are formatted only here, so a valid request pays for none.
    pub fn fault(
        &mut self,
        pointer: &(impl Display + ?Sized),
        code: &str,
        detail: impl Into<Message>,
    ) {
        self.errors.push(FieldError::new(pointer.to_string(), code, detail));
    }

    /// Adds an error that depends on the state, such as an unknown id.
    pub fn fault_of_state(&mut self, pointer: &str, code: &str, detail: impl Into<Message>) {
        self.of_state = true;
        self.fault(pointer, code, detail);
    }

    /// Returns `value` if it is within `bounds`; otherwise adds an error and returns the lower
    /// bound, so that checking can continue.
    pub fn range<T>(
        &mut self,
        pointer: &(impl Display + ?Sized),
        value: T,
        bounds: std::ops::RangeInclusive<T>,
    ) -> T
    where
        T: PartialOrd + Copy + Display,
    {
        if bounds.contains(&value) {
            return value;
        }
        let (low, high) = bounds.into_inner();
        self.fault(pointer, "field.range", message!("must be between {low} and {high}", low, high));
        low
    }

    /// Converts degrees to millionths.
    pub fn degrees(&mut self, pointer: &str, value: f64, bound: f64) -> i32 {
        if !value.is_finite() || value.abs() > bound {
            self.fault(
                pointer,
                "field.range",
                message!("must be between -{low} and {high}", low = bound, high = bound),
            );
            return 0;
        }
        #[expect(clippy::cast_possible_truncation, reason = "at most 180 million, checked above")]
        let millionths = (value * 1e6).round() as i32;
        millionths
    }

    /// The minutes since midnight of a text such as `14:00`.
    pub fn minute_of_day(&mut self, pointer: &str, text: &str) -> u16 {
        if let Some(minute) = parse_minute(text) {
            return minute;
        }
        self.fault(pointer, "field.time", "must be a time of day such as `14:00`");
        0
    }

    /// A single error gives the problem its code.
    pub fn finish(self) -> Result<(), Problem> {
        if self.errors.is_empty() {
            return Ok(());
        }
        let problem = Problem::invalid(self.errors);
        Err(if self.of_state { problem } else { problem.of_request() })
    }
}

pub fn parse_minute(text: &str) -> Option<u16> {
    let (hour, minute) = text.split_once(':')?;
    let two = |part: &str| {
        (part.len() == 2 && part.bytes().all(|byte| byte.is_ascii_digit()))
            .then(|| part.parse::<u16>().ok())
            .flatten()
    };
    let hour = two(hour)?;
    let minute = two(minute)?;
    (hour < 24 && minute < 60).then_some(hour * 60 + minute)
}

/// A minute of the day as text, such as `14:00`.
pub fn minute_text(minute: u16) -> String {
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_of_day_round_trip_and_others_are_refused() {
        for minute in 0..1_440 {
            assert_eq!(parse_minute(&minute_text(minute)), Some(minute));
        }
        for text in ["24:00", "12:60", "1:00", "12", "12:00:00", "+1:00"] {
            assert_eq!(parse_minute(text), None, "{text}");
        }
    }

    #[test]
    fn one_error_that_depends_on_the_state_marks_the_whole_refusal() {
        let refused = |note: fn(&mut Check)| {
            let mut check = Check::new();
            check.fault("/a", "field.range", "no");
            note(&mut check);
            check.finish().unwrap_err().of_request
        };
        assert!(refused(|_| {}));
        assert!(!refused(|check| check.fault_of_state("/b", "rate_plan.parent_unknown", "no")));
    }

    #[test]
    fn every_error_is_reported() {
        let mut check = Check::new();
        check.range("/stars", 9u8, 0..=5);
        check.degrees("/lat", f64::NAN, 90.0);
        let problem = check.finish().unwrap_err();
        let pointers: Vec<_> = problem.errors.iter().map(|error| &error.pointer).collect();
        assert_eq!(pointers, ["/stars", "/lat"]);
    }
}
