//! A changed listing beside the current one, as its partner and the admin both see it.

use holdfast_marketplace::catalogue::moderation::{Change, Listing};

use crate::prelude::*;

/// One part of a listing, now and as proposed.
pub struct Compared {
    pub label: &'static str,
    pub lang: &'static str,
    pub current: String,
    pub proposed: String,
}

impl PageContext {
    /// The parts that differ.
    pub fn compared(&self, change: &Change) -> Vec<Compared> {
        let ctx = self;
        let row = |label, lang, part: &dyn Fn(&Listing) -> String| Compared {
            label,
            lang,
            current: part(&change.current),
            proposed: part(&change.proposed),
        };
        let rows = [
            row(ctx.t("Name in Thai"), "th", &|it| it.name.th.clone()),
            row(ctx.t("Name in English"), "en", &|it| it.name.en.clone()),
            row(ctx.t("Description in Thai"), "th", &|it| it.description.th.clone()),
            row(ctx.t("Description in English"), "en", &|it| it.description.en.clone()),
            row(ctx.t("Province"), ctx.lang(), &|it| ctx.province(it.province).to_owned()),
            row(ctx.t("Coordinates"), ctx.lang(), &|it| point(it.lat_e6, it.lon_e6)),
        ];
        rows.into_iter().filter(|row| row.current != row.proposed).collect()
    }
}

pub fn point(lat_e6: i32, lon_e6: i32) -> String {
    format!("{}, {}", f64::from(lat_e6) / 1e6, f64::from(lon_e6) / 1e6)
}
