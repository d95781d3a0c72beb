//! A hotel's reports, from memory (docs/guides/reports.md).
//!
//! They read all of a hotel's bookings, so callers run them on the low-priority threads.
//! **Invariant:** a report that would lack archived bookings is refused, not answered with less.

pub mod dashboard;
pub mod sheets;
mod view;

use std::cmp::Reverse;
use std::sync::Arc;

use holdfast_api_types::limits::REPORT_CHANNELS_MAX;
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::report::{Figures, Report, Sales};
use holdfast_engine::{Night, Reader};

use crate::{App, Error};

/// The reports of one hotel. Each module adds its use cases, for the nights `from..=to`.
pub struct Reports {
    reader: Reader,
    pub hotel: Arc<Hotel>,
}

impl Reports {
    /// For those who manage the hotel.
    pub fn of_hotel(app: &App, caller: &Principal, id: HotelId) -> Result<Self, Error> {
        Ok(Self { reader: app.reader().clone(), hotel: app.on_behalf_of(caller).own_hotel(id)? })
    }

    fn read<T>(self, from: Night, to: Night, make: impl FnOnce(&Report) -> T) -> Result<T, Error> {
        let report = Report { reader: self.reader, hotel: self.hotel, from, to };
        let made = make(&report);
        // Afterwards, because bookings may be archived meanwhile.
        let first = report.reader.first_reported();
        if from < first { Err(Error::NightsArchived { first }) } else { Ok(made) }
    }
}

/// All room types and nights together.
fn total(report: &Report) -> Figures {
    let mut total = Figures::default();
    report.daily().into_iter().for_each(|row| total += row.figures);
    total
}

/// The channels that have sold most, in that order.
fn best_channels(report: &Report) -> Vec<(String, Sales)> {
    let mut channels = Vec::from_iter(report.channels());
    channels.sort_by_key(|(_, sales)| Reverse(sales.sold));
    channels.truncate(REPORT_CHANNELS_MAX);
    channels
}
