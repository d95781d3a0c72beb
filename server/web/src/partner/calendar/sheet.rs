//! What a calendar shows: the nights that can be sold, and one page of a hotel's rows.

use std::sync::Arc;

use holdfast_api_types::calendar::edit::Nights;
use holdfast_engine::Night;
use holdfast_engine::catalogue::Hotel;
use holdfast_marketplace::inventory::Row;

use crate::limits::CALENDAR_ROWS_MAX;
use crate::prelude::*;

pub struct Sheet {
    pub hotel: Arc<Hotel>,
    pub nights: Nights,
    /// The hotel's own row is the first of every page.
    pub rows: Vec<Row>,
    /// From 1.
    pub page: usize,
    pub pages: usize,
}

impl Sheet {
    /// The page that the query names. A room type is never divided.
    pub fn of(ctx: &PageContext, hotel: Arc<Hotel>) -> Self {
        let all = Row::all(ctx.state.reader(), &hotel);
        let mut pages = Vec::<Vec<Row>>::new();
        for group in all.chunk_by(|_, next| matches!(next, Row::Plan(..))).skip(1) {
            match pages.last_mut().filter(|page| page.len() + group.len() <= CALENDAR_ROWS_MAX) {
                Some(page) => page.extend_from_slice(group),
                None => pages.push(group.to_vec()),
            }
        }
        let chosen = ctx.param("page").and_then(|page| page.parse().ok());
        let count = pages.len();
        let nights = ctx.state.app.sellable_nights(&hotel);
        let page = chosen.filter(|page| (1..=count).contains(page)).unwrap_or(1);
        let rows =
            all.into_iter().take(1).chain(pages.into_iter().nth(page - 1).unwrap_or_default());
        Self { hotel, nights, rows: rows.collect(), page, pages: count }
    }
}

/// `2027-04`.
pub fn month_of(night: Night) -> String {
    night.date().strftime("%Y-%m").to_string()
}

/// The nights, divided into months.
pub fn months(nights: Nights) -> Vec<Nights> {
    let starts = nights.iter().filter(|night| *night == nights.from || night.date().day() == 1);
    let month = |from: Night| {
        let left = from.date().days_in_month() - from.date().day();
        Nights::all(from, from.plus(left.unsigned_abs().into()).min(nights.to))
    };
    starts.map(month).collect()
}
