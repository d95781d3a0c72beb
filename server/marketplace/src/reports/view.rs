//! The daily report, the pace report and the summary as replies show them.

use std::collections::BTreeMap;

use holdfast_api_types::instant;
use holdfast_api_types::page::Page;
use holdfast_api_types::report::{
    Basis, BookingCohort, ChannelSales, DailyReport, DailyView, EarningsView, FiguresView, Pace,
    PaceNight, PaceReport, SalesView, SummaryReport,
};
use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::report::{Cohort, Daily, Sales};

use super::{Reports, best_channels, total};
use crate::Error;

impl Reports {
    /// `cut` takes one page of all rows.
    pub fn daily(
        self,
        from: Night,
        to: Night,
        cut: impl FnOnce(Vec<Daily>) -> Page<Daily>,
    ) -> Result<DailyReport, Error> {
        self.read(from, to, |report| {
            let basis = Basis::of(report);
            let Page { items, next_cursor } = cut(report.daily()).map(|row| DailyView {
                room_type_id: row.room_type.1.to_string(),
                night: row.night.to_string(),
                figures: FiguresView::of(row.figures, report.hotel.draft.currency),
            });
            DailyReport { basis, items, next_cursor }
        })
    }

    /// `until` is the first instant that no longer counts as earlier.
    pub fn pace(self, from: Night, to: Night, until: LogTimeMs) -> Result<PaceReport, Error> {
        self.read(from, to, |report| {
            let basis = Basis::of(report);
            let currency = report.hotel.draft.currency;
            let mut all_earlier = Sales::default();
            let mut all_now = Sales::default();
            let mut items = Vec::new();
            for (night, [earlier, now]) in report.pace(until) {
                all_earlier += earlier;
                all_now += now;
                items.push(PaceNight {
                    night: night.to_string(),
                    pace: Pace::of(earlier, now, currency),
                });
            }
            let as_of = instant::local(LogTimeMs(until.0.saturating_sub(1)), &report.hotel.zone);
            PaceReport { basis, as_of, total: Pace::of(all_earlier, all_now, currency), items }
        })
    }

    pub fn summary(self, from: Night, to: Night) -> Result<SummaryReport, Error> {
        self.read(from, to, |report| {
            let basis = Basis::of(report);
            let currency = report.hotel.draft.currency;
            let figures = FiguresView::of(total(report), currency);
            let channels = best_channels(report).into_iter().map(|(channel, sales)| ChannelSales {
                channel,
                sales: SalesView::of(sales, currency),
            });
            let mut all = Cohort::default();
            let mut months = BTreeMap::<_, Cohort>::new();
            for (day, cohort) in report.arrivals() {
                all += cohort;
                *months.entry(day.date().first_of_month()).or_default() += cohort;
            }
            let cohorts = months.into_iter().map(|(month, it)| BookingCohort {
                booked_in: month.to_string(),
                arrivals: it.into(),
            });
            SummaryReport {
                basis,
                figures,
                channels: channels.collect(),
                arrivals: all.into(),
                cohorts: cohorts.collect(),
                earnings: EarningsView::of(&report.earnings(), currency),
            }
        })
    }
}
