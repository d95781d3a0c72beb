//! How the console writes names, numbers and times. Its clock is Thailand's.

use std::fmt::Display;

use holdfast_app::gazetteer::{Gazetteer, fold};
use holdfast_app::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::zone::{self, Zone};
use jiff::Timestamp;
use serde::Serialize;

use crate::prelude::*;

/// The class of a badge for the status of a hotel or partner.
pub fn tone(v: &Visit, status: impl Serialize) -> &'static str {
    match v.code(status).as_str() {
        "live" | "approved" => "good",
        "pending" => "warn",
        "suspended" => "bad",
        _ => "",
    }
}

pub fn province(v: &Visit, code: u8) -> &'static str {
    Gazetteer::get().province(code).map_or("", |it| v.language.one_of(it.name_th, it.name_en))
}

pub fn partner_name(v: &Visit, id: PartnerId) -> String {
    v.state.reader().partner(id).map_or_else(|| id.to_string(), |it| it.name.clone())
}

/// Tells whether a name contains `typed`, whatever the case and the spaces.
pub fn containing(typed: Option<&str>) -> impl Fn(&str) -> bool + use<> {
    let plain = |text: &str| fold(text).replace(' ', "");
    let typed = typed.map(plain);
    move |name| typed.as_ref().is_none_or(|typed| plain(name).contains(typed))
}

/// `12,345`.
pub fn count(number: impl Display) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.char_indices() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// `7.5` for 750 basis points.
pub fn percent(bp: u16) -> String {
    let text = format!("{}.{:02}", bp / 100, bp % 100);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// In the largest unit of which it has at least two.
pub fn duration(v: &Visit, seconds: u64) -> String {
    match seconds {
        ..120 => v.t("{0} s").with(seconds),
        120..7_200 => v.t("{0} min").with(seconds / 60),
        7_200..172_800 => v.t("{0} h").with(seconds / 3_600),
        _ => v.t("{0} days").with(seconds / 86_400),
    }
}

/// RFC 3339, in Thailand.
pub fn local(at: LogTimeMs) -> String {
    Zone::find(zone::DEFAULT).map_or_else(|| instant::utc(at), |zone| instant::local(at, &zone))
}

/// A date and time in Thailand, from RFC 3339 with any offset.
pub fn moment(v: &Visit, text: &str) -> String {
    let at = text.parse::<Timestamp>().ok().and_then(|it| it.as_millisecond().try_into().ok());
    at.map_or_else(|| text.to_owned(), |at| v.instant(local(LogTimeMs(at))))
}
