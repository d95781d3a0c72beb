//! Leaves out the nights that have passed since a hotelier downloaded or wrote a file.
//!
//! **Invariant:** a line that begins long ago stays as it is, and so is rejected. Its date is more
//! likely mistyped, and must not become a range from today on.

use holdfast_api_types::ari::Line;
use holdfast_engine::Night;

use crate::imports::limits::PASSED_NIGHTS_MAX;

/// Returns whether anything is left of the line.
pub fn leave_out(line: &mut Line<'_>, today: Night) -> bool {
    let Ok((from, to, days)) = line.nights() else { return true };
    if to < from || !(today.minus(PASSED_NIGHTS_MAX)..today).contains(&from) {
        return true;
    }
    let has_nights = |first: Night| first.until(to.plus(1)).any(|night| days.contains(night));
    if has_nights(today) {
        line.from = today.to_string().into();
        return true;
    }
    // A line that never had a night is an error.
    !has_nights(from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_nights_that_have_passed_lately_are_left_out() {
        let today = "2027-04-10".parse().unwrap();
        for (from, to, wanted) in [
            ("2027-04-09", "2027-04-10", Some("2027-04-10")),
            ("2027-03-10", "2027-05-01", Some("2027-04-10")),
            ("2027-04-08", "2027-04-09", None),
            ("2027-04-11", "2027-04-12", Some("2027-04-11")),
            ("2027-03-09", "2027-05-01", Some("2027-03-09")),
            ("2027-04-09", "2027-04-08", Some("2027-04-09")),
        ] {
            let mut line = Line { from: from.into(), to: to.into(), ..Line::default() };
            let is_left = leave_out(&mut line, today);
            assert_eq!(is_left.then_some(&*line.from), wanted, "{from} {to}");
        }
    }
}
