//! A waitlist entry as replies show it.

use holdfast_api_types::error::Error;
use holdfast_api_types::error::refused::product_ids;
use holdfast_api_types::instant;
use holdfast_api_types::shown::Shown;
use holdfast_api_types::waitlist::{WaitlistLine, WaitlistView};
use holdfast_engine::waitlist::{Entry, Status};

use crate::app::App;

/// An entry with its public ids.
pub fn show_entry(app: &App, entry: &Entry) -> Result<WaitlistView, Error> {
    let wanted = &entry.wish;
    let hotel = app.reader().hotel(wanted.hotel).ok_or(Error::Internal)?;
    let (hold, booking) = match entry.status {
        Status::Offered(hold) => (Some(hold), None),
        Status::Used(booking) => (Some(wanted.id), Some(booking)),
        Status::Lapsed => (Some(wanted.id), None),
        Status::Waiting | Status::Cancelled | Status::Closed => (None, None),
    };
    let lines = wanted.lines.iter().map(|line| {
        let ids = product_ids(app.reader(), line.room_type, line.rate_plan);
        WaitlistLine {
            room_type_id: ids.room_type.map(Shown),
            rate_plan_id: ids.rate_plan.map(Shown),
            quantity: line.quantity,
            adults: line.adults,
            children_ages: line.children.clone(),
        }
    });
    Ok(WaitlistView {
        id: entry.id.to_string(),
        status: entry.status.into(),
        hold_id: hold.map(|hold| hold.to_string()),
        booking_id: booking.map(|booking| booking.to_string()),
        hotel_id: hotel.id.to_string(),
        check_in: wanted.stay.check_in.to_string(),
        check_out: wanted.stay.check_out.to_string(),
        lines: lines.collect(),
        ttl_s: wanted.ttl_s,
        client_reference: wanted.client_reference.clone(),
        created_at: instant::local(entry.created_ms, &hotel.zone),
    })
}
