//! A booking as replies show it.

use std::sync::Arc;

use holdfast_api_types::booking::draft::Personal;
use holdfast_api_types::booking::{BalanceView, BookingStatus, BookingView, SettlementView};
use holdfast_api_types::cause::ChangeView;
use holdfast_api_types::error::Error;
use holdfast_api_types::hold::Names;
use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_api_types::payment::payee::PROMPTPAY;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::quote::{PolicyView, QuoteView};
use holdfast_engine::booking::{Booking, Status as EngineStatus};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::Visible;
use crate::app::App;
use crate::payments::plan;
use crate::payments::transfer::Transfer;
use crate::payments::view::payment_view;

/// A booking with its personal data decrypted.
pub fn show_booking(app: &App, hotel: &Hotel, booking: &Booking) -> BookingView {
    let names = Names::of(app.reader(), hotel, &booking.terms);
    booking_view(booking, app.personal_of(booking), app.reason_of(booking), &names)
}

/// The current state of a booking, or of one that waits or has waited for a transfer, with its
/// record.
pub async fn current_booking(
    app: &App,
    caller: &Principal,
    id: BookingId,
) -> Result<(BookingView, Arc<Booking>), Error> {
    let by = app.on_behalf_of(caller);
    // First: it may be booked between the two reads.
    let transfer = by.visible_transfer(id).map(|it| (app.awaits(&it.0), it));
    let (mut view, booking) = match by.visible_booking(id).await {
        Ok(Visible { booking, hotel, .. }) => (show_booking(app, &hotel, &booking), booking),
        Err(Error::NotFound(_)) => {
            let (is_awaited, (transfer, hotel)) = transfer?;
            (current_transfer(app, &hotel, &transfer, is_awaited), Arc::new(transfer.booking))
        }
        Err(error) => return Err(error),
    };
    if booking.payment.method == PROMPTPAY
        && let Some(open) = app.open_payment(&booking)?
    {
        view.payment.add_unbooked(open.unbooked);
    }
    Ok((view, booking))
}

/// `reason` is that of its cancellation, no-show or last change, in plain text.
pub fn booking_view(
    booking: &Booking,
    personal: Option<Personal>,
    reason: Option<String>,
    names: &Names<'_>,
) -> BookingView {
    let terms = &booking.terms;
    let (guest, requests, extras) =
        personal.map(|it| (Some(it.guest.into()), it.requests, it.extras)).unwrap_or_default();
    let change = ChangeView::of(booking, reason);
    let settled = |ended| Some(SettlementView::of(ended, change.clone(), booking, names));
    let (cancellation, no_show, departed_at) = match booking.status {
        EngineStatus::Cancelled(ended) => (settled(ended), None, None),
        EngineStatus::NoShow(ended) => (None, settled(ended), None),
        EngineStatus::CheckedOut(departure) => {
            (None, None, Some(instant::local(departure.at_ms, &names.zone)))
        }
        EngineStatus::Confirmed | EngineStatus::CheckedIn => (None, None, None),
    };
    BookingView {
        id: booking.id.to_string(),
        reference: booking.id.reference(),
        status: booking.status.into(),
        hotel_id: names.hotel.to_string(),
        hold_id: terms.id.to_string(),
        check_in: terms.check_in.to_string(),
        check_out: terms.check_out.to_string(),
        lines: names.lines_of(terms),
        quote: QuoteView::of((&**terms).into(), &names.zone, &names.lines),
        total: Money::new(terms.total, terms.currency),
        policy: PolicyView::of(booking, &names.zone),
        guest,
        requests,
        room_guests: extras.names_by_lines(terms),
        booker_name: extras.booker_name,
        arrival_time: extras.arrival_time,
        payment: payment_view(booking, &names.zone),
        balance: balance_view(booking),
        dry_run: false,
        cancellation,
        change: change.filter(|_| booking.ended_ms().is_none()),
        no_show,
        departed_at,
        client_reference: terms.client_reference().map(str::to_owned),
        promo_code: terms.promo().map(|taken| taken.code.to_string()),
        block_id: terms.block().map(|block| block.to_string()),
        channel: terms.channel().into(),
        complimentary: terms.is_complimentary(),
        version: booking.version,
        created_at: instant::local(booking.created_ms, &names.zone),
        changed_at: instant::local(booking.changed_ms, &names.zone),
    }
}

/// The booking that a transfer is for, while there is none.
pub fn show_transfer(
    app: &App,
    hotel: &Hotel,
    transfer: &Transfer,
    is_awaited: bool,
) -> BookingView {
    let mut view = show_booking(app, hotel, &transfer.booking);
    let zone = transfer.booking.terms.zone(hotel);
    view.payment.expires_at = Some(instant::local(transfer.expires_ms, &zone));
    view.version = 0;
    if is_awaited {
        view.payment.show_code(&transfer.code);
        return BookingView { status: BookingStatus::AwaitingPayment, ..view };
    }
    let has_paid = !transfer.payments.is_empty();
    view.payment.status = if has_paid { PaymentStatus::Refunded } else { PaymentStatus::Expired };
    BookingView { status: BookingStatus::Expired, balance: None, ..view }
}

/// The same with its claim, which the first answer to the request to book does not have.
pub fn current_transfer(
    app: &App,
    hotel: &Hotel,
    transfer: &Transfer,
    is_awaited: bool,
) -> BookingView {
    let mut view = show_transfer(app, hotel, transfer, is_awaited);
    let zone = transfer.booking.terms.zone(hotel);
    view.payment.expires_at = Some(instant::local(transfer.until_ms(), &zone));
    view.payment.claim = app.claim_view(transfer, &zone);
    view
}

fn balance_view(booking: &Booking) -> Option<BalanceView> {
    let balance = booking.balance();
    match booking.status {
        EngineStatus::Confirmed | EngineStatus::CheckedIn => {}
        EngineStatus::CheckedOut(_) if balance.due.max(balance.refund) > Amount::ZERO => {}
        _ => return None,
    }
    let money = |amount| Money::new(amount, booking.terms.currency);
    let scheduled = plan::scheduled(booking);
    let later = scheduled.map_or(Amount::ZERO, |(_, amount)| amount);
    Some(BalanceView {
        due: money(balance.due),
        refund: money(balance.refund),
        at_hotel: money(balance.at_hotel.saturating_sub(later).max(Amount::ZERO)),
        scheduled: scheduled.map(|_| money(later)),
        scheduled_on: scheduled.map(|(on, _)| on.to_string()),
        retained: money(balance.retained),
    })
}
