//! A hold as replies show it.

use holdfast_api_types::error::Error;
use holdfast_api_types::hold::{HoldStatus, HoldView, Names};
use holdfast_api_types::shown::Shown;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::{Hold, Status};

use super::Held;
use crate::app::App;

/// A hold as it was when it was made.
pub fn show_new_hold(app: &App, held: &Held) -> Result<HoldView, Error> {
    let Held { terms, expires_ms } = held;
    let hotel = app.hotel_of(terms)?;
    let mut view = HoldView::new(terms, *expires_ms, &Names::of(app.reader(), &hotel, terms));
    view.balance_due_on = app.balance_due_on(&hotel, terms)?.map(Shown);
    Ok(view)
}

/// A hold in this status.
pub fn show_hold(app: &App, hotel: &Hotel, hold: &Hold, status: Status) -> Result<HoldView, Error> {
    let mut view = HoldView::of(hold, status, &Names::of(app.reader(), hotel, &hold.terms));
    view.balance_due_on = app.balance_due_on(hotel, &hold.terms)?.map(Shown);
    if app.awaits_transfer(status) {
        view.status = HoldStatus::AwaitingPayment;
    }
    Ok(view)
}
