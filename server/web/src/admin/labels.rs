//! How the console writes names, numbers and durations.

use std::fmt::Display;

use holdfast_engine::ids::PartnerId;
use serde::Serialize;

use crate::prelude::*;

/// The class of a badge for the status of a hotel or partner.
pub fn tone(ctx: &PageContext, status: impl Serialize) -> &'static str {
    match ctx.code(status).as_str() {
        "live" | "approved" => "good",
        "pending" => "warn",
        "suspended" => "bad",
        _ => "",
    }
}

pub fn partner_name(ctx: &PageContext, id: PartnerId) -> String {
    ctx.state.reader().partner(id).map_or_else(|| id.to_string(), |it| it.name.clone())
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

/// In the largest unit of which it has at least two.
pub fn duration(ctx: &PageContext, seconds: u64) -> String {
    match seconds {
        ..120 => ctx.t("{0} s").with(seconds),
        120..7_200 => ctx.t("{0} min").with(seconds / 60),
        7_200..172_800 => ctx.t("{0} h").with(seconds / 3_600),
        _ => ctx.t("{0} days").with(seconds / 86_400),
    }
}
