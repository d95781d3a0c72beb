//! Moves the dates of the examples from the month they are written for to an upcoming one.

use holdfast_engine::Night;
use serde_json::{Map, Value};

/// 2027-04-01: the month in which the examples are written.
const WRITTEN_FOR: Night = Night(20_909);

/// The month used in examples on a given day: the one after next, by its first day. It changes once
/// a month, and is neither in the past nor beyond the horizon.
pub fn month_for(today: Night) -> Night {
    let first =
        |night: Night| night.minus(u16::from(night.date().day().unsigned_abs()).saturating_sub(1));
    first(first(first(today).plus(31)).plus(31))
}

/// Moves the dates of all examples to a month.
pub fn move_to(document: &mut Value, month: Night) {
    let by = i32::from(month.0) - i32::from(WRITTEN_FOR.0);
    each_object(document, &mut |object| {
        for name in ["example", "examples"] {
            if let Some(example) = object.get_mut(name) {
                move_dates(example, by);
            }
        }
    });
}

fn move_dates(example: &mut Value, by: i32) {
    match example {
        Value::String(text) => {
            // The text may be CSV.
            let cell = |cell: &str| moved(cell, by).unwrap_or_else(|| cell.to_owned());
            *text = text.split(',').map(cell).collect::<Vec<_>>().join(",");
        }
        Value::Array(items) => items.iter_mut().for_each(|item| move_dates(item, by)),
        Value::Object(fields) => fields.values_mut().for_each(|field| move_dates(field, by)),
        _ => {}
    }
}

/// A date or timestamp, moved by a number of days.
fn moved(text: &str, by: i32) -> Option<String> {
    let (date, time) = text.split_at_checked(10)?;
    let night: Night = date.parse().ok().filter(|_| time.is_empty() || time.starts_with('T'))?;
    let night = Night(u16::try_from(i32::from(night.0) + by).ok()?);
    Some(format!("{night}{time}"))
}

/// Calls `with` for every object, outer ones first.
pub fn each_object(value: &mut Value, with: &mut impl FnMut(&mut Map<String, Value>)) {
    match value {
        Value::Object(fields) => {
            with(fields);
            fields.values_mut().for_each(|value| each_object(value, with));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| each_object(item, with)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn night(text: &str) -> Night {
        text.parse().unwrap()
    }

    #[test]
    fn examples_use_the_month_after_next() {
        assert_eq!(WRITTEN_FOR, night("2027-04-01"));
        for (today, month) in [
            ("2027-01-01", "2027-03-01"),
            ("2027-01-31", "2027-03-01"),
            ("2027-02-28", "2027-04-01"),
            ("2027-12-31", "2028-02-01"),
            ("2028-02-29", "2028-04-01"),
        ] {
            assert_eq!(month_for(night(today)), night(month), "{today}");
        }
    }

    #[test]
    fn only_dates_and_times_of_examples_are_moved() {
        let mut document = json!({
            "description": "2027-04-01",
            "example": {"from": "2027-04-13", "deep": [{"at": "2027-04-01T06:00:00Z"}]},
            "schema": {"examples": ["2027-04-30", "2027-04-XX", "20270401", 5]},
        });
        move_to(&mut document, night("2027-03-01"));
        let wanted = json!({
            "description": "2027-04-01",
            "example": {"from": "2027-03-13", "deep": [{"at": "2027-03-01T06:00:00Z"}]},
            "schema": {"examples": ["2027-03-30", "2027-04-XX", "20270401", 5]},
        });
        assert_eq!(document, wanted);
    }
}
