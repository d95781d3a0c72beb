//! A booking as replies show it.

use holdfast_api_types::booking::draft::Personal;
use holdfast_api_types::booking::{BalanceView, BookingStatus, BookingView, SettlementView};
use holdfast_api_types::cause::ChangeView;
use holdfast_api_types::hold::Names;
use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_api_types::quote::{PolicyView, QuoteView};
use holdfast_engine::booking::{Booking, Status as EngineStatus};
use holdfast_engine::money::Amount;

use crate::payments::plan;
use crate::payments::transfer::Transfer;
use crate::payments::view::payment_view;

/// `reason` is that of its cancellation, no-show or last change, in plain text.
pub fn booking_view(
    booking: &Booking,
    personal: Option<Personal>,
    reason: Option<String>,
    names: &Names<'_>,
) -> BookingView {
    let terms = &booking.terms;
    let (guest, requests) =
        personal.map_or((None, None), |personal| (Some(personal.guest.into()), personal.requests));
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

/// Turns the view of a transfer's booking into that of one that is not made.
#[must_use]
pub fn unpaid_view(
    mut view: BookingView,
    transfer: &Transfer,
    is_awaited: bool,
    names: &Names<'_>,
) -> BookingView {
    view.payment.expires_at = Some(instant::local(transfer.expires_ms, &names.zone));
    view.version = 0;
    if is_awaited {
        view.payment.show_code(&transfer.code);
        return BookingView { status: BookingStatus::AwaitingPayment, ..view };
    }
    let has_paid = !transfer.payments.is_empty();
    view.payment.status = if has_paid { PaymentStatus::Refunded } else { PaymentStatus::Expired };
    BookingView { status: BookingStatus::Expired, balance: None, ..view }
}

pub fn balance_view(booking: &Booking) -> Option<BalanceView> {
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
