//! The sums behind a hotel's dashboard, from the engine's reports (docs/guides/reports.md).
//!
//! **Invariant:** nights whose bookings are not all in memory are left out, never shown with less.

use std::collections::BTreeMap;

use holdfast_api_types::limits::PACE_DAYS_DEFAULT;
use holdfast_engine::Night;
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::report::{Cohort, Earnings, Figures, Report, Sales};

use super::{Reports, best_channels, total};
use crate::Error;

/// 52 weeks, so that weekdays are compared with the same weekdays.
const YEAR_DAYS: u16 = 364;
/// The first day of each class of lead times.
pub const LEAD_DAYS: [u16; 8] = [0, 1, 4, 8, 15, 31, 61, 91];

#[derive(Default)]
pub struct Sums {
    pub total: Figures,
    /// Every night of the report.
    pub nights: BTreeMap<Night, Figures>,
    pub room_types: BTreeMap<RoomTypeIx, Figures>,
    /// Those that have sold most first.
    pub channels: Vec<(String, Sales)>,
    /// For each night, what was on the books a week ago, and what is now.
    pub pace: Vec<(Night, [Sales; 2])>,
    /// What was on the books a year ago for the nights a year earlier, if that is known.
    pub last_year: Option<Vec<Sales>>,
    pub arrivals: Cohort,
    /// The arrivals that are not cancelled, by the classes of [`LEAD_DAYS`].
    pub lead: [u64; LEAD_DAYS.len()],
    /// Of the arrivals, with all their nights.
    pub earnings: Earnings,
    /// From last month on.
    pub months: Vec<Month>,
}

pub struct Month {
    /// 0 for this month.
    pub ahead: i8,
    /// Its first night that reports cover, and its last.
    pub nights: (Night, Night),
    pub figures: Figures,
}

/// The first and last night of the month of `night`.
pub fn month_of(night: Night) -> (Night, Night) {
    let days = |days: i8| u16::from(days.unsigned_abs());
    let first = night.minus(days(night.date().day() - 1));
    (first, first.plus(days(night.date().days_in_month() - 1)))
}

impl Reports {
    /// `today` is the date at the hotel.
    pub fn dashboard(self, from: Night, to: Night, today: Night) -> Result<Sums, Error> {
        self.read(from, to, |report| Sums::of(report, today))
    }
}

impl Sums {
    fn of(report: &Report, today: Night) -> Self {
        let mut sums = Self { last_year: last_year(report, today), ..Self::default() };
        for night in report.from.until(report.to.plus(1)) {
            sums.nights.insert(night, Figures::default());
            sums.add_arrivals(&Report { from: night, to: night, ..report.clone() });
        }
        for row in report.daily() {
            sums.total += row.figures;
            *sums.nights.entry(row.night).or_default() += row.figures;
            *sums.room_types.entry(row.room_type.0).or_default() += row.figures;
        }
        sums.channels = best_channels(report);
        sums.pace = pace_after(report, today.minus(PACE_DAYS_DEFAULT));
        sums.earnings = report.earnings();
        sums.months = months(report, today);
        sums
    }

    /// `day` covers one date.
    fn add_arrivals(&mut self, day: &Report) {
        for (booked_on, cohort) in day.arrivals() {
            self.arrivals += cohort;
            let days = day.from.0.saturating_sub(booked_on.0);
            let classes = self.lead.iter_mut().zip(LEAD_DAYS);
            if let Some((count, _)) = classes.rev().find(|(_, first)| *first <= days) {
                *count += cohort.bookings - cohort.cancelled;
            }
        }
    }
}

fn pace_after(report: &Report, day: Night) -> Vec<(Night, [Sales; 2])> {
    report.pace(report.hotel.zone.instant(day.plus(1), 0))
}

fn last_year(report: &Report, today: Night) -> Option<Vec<Sales>> {
    let [from, to, then] = [report.from, report.to, today].map(|night| night.minus(YEAR_DAYS));
    let is_known = || {
        report.hotel.zone.night_at(report.hotel.created_ms) <= then
            && report.reader.first_reported() <= from
    };
    let pace = is_known().then(|| pace_after(&Report { from, to, ..report.clone() }, then));
    // Asked again, because bookings may be archived meanwhile.
    Some(pace.filter(|_| is_known())?.into_iter().map(|(_, [earlier, _])| earlier).collect())
}

fn months(report: &Report, today: Night) -> Vec<Month> {
    let mut next = month_of(today).0.minus(1);
    let month = |ahead| {
        let (first, to) = month_of(next);
        next = to.plus(1);
        let from = first.max(report.reader.first_reported());
        if ahead < 0 && from > first {
            return None;
        }
        let figures = total(&Report { from, to, ..report.clone() });
        let is_shown = from >= report.reader.first_reported() && (ahead >= 0 || figures.rooms > 0);
        is_shown.then_some(Month { ahead, nights: (from, to), figures })
    };
    (-1..=2).filter_map(month).collect()
}
