//! Times of day, such as `9:30`, `09:30:00 PM`, `6pm` and `18.30 น.`.

use super::plain;
use super::words::{is_one_of, split_digits};

const MORNING: &[&str] = &["am", "a.m", "a.m.", "ก่อนเที่ยง"];
const AFTERNOON: &[&str] = &["pm", "p.m", "p.m.", "หลังเที่ยง"];
const O_CLOCK: &[&str] = &["h", "hrs", "hrs.", "uhr", "น", "น.", "นาฬิกา"];

/// The hour and the minute. Seconds must be zero.
pub fn time(text: &str) -> Option<(u8, u8)> {
    let text = plain(text);
    if is_one_of(&text, &["midnight", "เที่ยงคืน"]) {
        return Some((0, 0));
    }
    if is_one_of(&text, &["noon", "midday", "เที่ยง", "เที่ยงวัน"]) {
        return Some((12, 0));
    }
    let (clock, unit) = text.split_at(text.rfind(|it: char| it.is_ascii_digit())? + 1);
    let unit = unit.trim_start();
    let (hour, minute) = match split_digits(clock) {
        (digits, "") if digits.len() == 4 => digits.split_at(2),
        (hour, "") if !unit.is_empty() => (hour, "00"),
        // A spreadsheet shows 06:00 as 0.25 days when the cell has lost its format.
        ("0", rest) if unit.is_empty() && rest.starts_with('.') && !is_zero(rest) => return None,
        (hour, rest) => {
            let (minute, seconds) = split_digits(rest.strip_prefix([':', '.', 'h'])?);
            (minute.len() == 2 && is_zero(seconds)).then_some((hour, minute))?
        }
    };
    let hour = match hour.parse::<u8>().ok()? {
        hour @ 0..=23 if unit.is_empty() || is_one_of(unit, O_CLOCK) => hour,
        hour @ 0..=12 if is_one_of(unit, MORNING) => hour % 12,
        hour @ 1..=23 if is_one_of(unit, AFTERNOON) => hour % 12 + 12,
        _ => return None,
    };
    Some((hour, minute.parse::<u8>().ok().filter(|minute| *minute < 60)?))
}

fn is_zero(text: &str) -> bool {
    text.bytes().all(|byte| matches!(byte, b'0' | b':' | b'.' | b','))
}

/// Whether what follows a date is the start of that day, in whichever time zone. Any other time may
/// stand for another day: `17:00Z` is the next midnight in Bangkok.
pub(super) fn is_midnight(text: &str) -> bool {
    let text =
        ["T", "t", "at ", "เวลา"].iter().find_map(|it| text.strip_prefix(it)).unwrap_or(text);
    let zone_at = ["Z", "+", "-", "UTC", "GMT", "ICT"].iter().filter_map(|it| text.find(it)).min();
    let (clock, zone) = text.split_at(zone_at.unwrap_or(text.len()));
    // JavaScript adds the name of the zone in brackets.
    let offset = zone.split(" (").next().unwrap_or_default();
    let offset = offset.trim_start_matches(|it: char| it.is_ascii_uppercase());
    let is_offset = offset.len() <= "+07:00".len()
        && offset.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'+' | b'-' | b':'));
    is_offset && (clock == "000000" || time(clock) == Some((0, 0)))
}
