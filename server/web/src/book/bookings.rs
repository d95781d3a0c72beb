//! A guest's bookings: the list, one booking, and the code of a PromptPay transfer that is awaited.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_api::doors::bookings::{current, view};
use holdfast_app::payment::promptpay::Payee;
use holdfast_contract::booking::{BookingStatus, BookingView};
use holdfast_contract::cause::Initiator;
use holdfast_contract::money::Money;
use holdfast_contract::payment::PaymentStatus;
use holdfast_contract::receipt::ReceiptView;
use holdfast_documents::Receipts;
use holdfast_engine::ids::BookingId;

use super::pay::payee;
use super::summary::{Countdown, Facts, Summary, is_active, policy, time_of};
use crate::ledger::{self, Entry};
use crate::limits::OWN_BOOKINGS_PER_PAGE;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/bookings.html")]
struct List<'a> {
    v: &'a Visit,
    items: Vec<(BookingView, Summary<'a>)>,
    older: Option<usize>,
}

#[derive(Template)]
#[template(path = "book/booking.html")]
struct Page<'a> {
    v: &'a Visit,
    booking: &'a BookingView,
    summary: Summary<'a>,
    receipts: Vec<ReceiptView>,
    policy: Vec<String>,
    /// Whether the guest has just booked it.
    is_new: bool,
    may_change: bool,
    may_cancel: bool,
}

#[derive(Template)]
#[template(path = "book/transfer.html")]
struct TransferPage<'a> {
    v: &'a Visit,
    booking: &'a BookingView,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    until: &'a str,
    /// The QR code as a `data:` address, while it can be paid.
    code: Option<String>,
    pays_nobody: bool,
}

pub async fn list(v: Visit) -> Answer {
    let caller = v.may_as_guest("get /v1/bookings").await?;
    let (reader, before) = (v.state.reader(), v.param("before").and_then(|it| it.parse().ok()));
    let found = reader.bookings_of(caller.acting(), before, OWN_BOOKINGS_PER_PAGE);
    let mut items = Vec::new();
    for booking in found.bookings.iter().filter_map(|id| reader.booking(*id)) {
        let booking = view(&v.state, &*v.state.app().hotel_of(&booking.terms)?, &booking);
        let summary = Summary::of_booking(&v, &booking)?;
        items.push((booking, summary));
    }
    v.render(&List { v: &v, items, older: found.next })
}

pub async fn page(v: Visit, Id(id): Id<BookingId>) -> Answer {
    let caller = v.may_as_guest("get /v1/bookings/{id}").await?;
    let (booking, _) = &current(&v.state, &caller, id).await?;
    let summary = Summary::of_booking(&v, booking)?;
    if matches!(booking.status, BookingStatus::AwaitingPayment | BookingStatus::Expired) {
        let until = booking.payment.expires_at.as_deref().unwrap_or_default();
        let svg = booking.payment.qr_svg.as_ref();
        return v.render(&TransferPage {
            v: &v,
            booking,
            countdown: Countdown::to(&v, time_of(until)),
            until,
            code: svg.map(|svg| format!("data:image/svg+xml;base64,{}", STANDARD.encode(svg))),
            pays_nobody: payee(&v, &summary.hotel)? == Some(Payee::nobody()),
            summary,
        });
    }
    let (app, found) = (v.state.app(), v.state.on_behalf_of(&caller).visible_booking(id).await?);
    let costs = ledger::cancellation_costs(&v, &caller, &found, Initiator::Guest);
    v.render(&Page {
        v: &v,
        booking,
        summary,
        receipts: Receipts { app, caller: &caller }.readable_of(id)?,
        policy: policy(&v, &booking.policy),
        is_new: v.param("new").is_some() && booking.status == BookingStatus::Confirmed,
        may_change: !found.archived && is_active(booking),
        may_cancel: !found.archived && matches!(costs, Ok(Some(_))),
    })
}

/// The class of a status's badge.
fn tone(booking: &BookingView) -> &'static str {
    match booking.status {
        BookingStatus::Confirmed | BookingStatus::CheckedIn => "good",
        BookingStatus::Cancelled | BookingStatus::NoShow => "bad",
        _ => "",
    }
}

impl Page<'_> {
    fn action(&self, verb: &str) -> String {
        format!("/bookings/{}/{verb}", self.booking.id)
    }

    /// Whether a provider is being asked, so that the state changes by itself.
    fn is_settling(&self) -> bool {
        matches!(self.booking.payment.status, PaymentStatus::Authorised | PaymentStatus::Pending)
    }

    fn cause(&self) -> Vec<String> {
        ledger::cause(self.v, self.booking)
    }

    fn payment_status(&self) -> String {
        ledger::payment_status(self.v, &self.booking.payment)
    }

    fn entries(&self) -> Vec<Entry> {
        ledger::entries(self.v, &self.booking.payment)
    }

    fn document_title(&self, document: &ReceiptView) -> String {
        ledger::document_title(self.v, document)
    }

    fn money(&self) -> Facts {
        let (v, booking) = (self.v, self.booking);
        let mut facts = Facts::default();
        if let Some(ended) = booking.cancellation.as_ref().or(booking.no_show.as_ref()) {
            let amount = ended.fee.amount.saturating_sub(booking.total.amount).max(0);
            let earlier = Money { amount, ..ended.fee.clone() };
            facts = facts.row(v.t("Cancellation fee"), v.money(&ended.fee));
            facts = facts.unless_zero(v, v.t("Of that, from an earlier change"), &earlier);
        }
        let payment = &booking.payment;
        let by_hand = payment.to_refund.as_ref().map_or(0, |open| open.amount);
        let amount = payment.owed_to_guest.amount.saturating_sub(by_hand).max(0);
        let on_its_way = Money { amount, ..payment.owed_to_guest.clone() };
        facts = facts
            .unless_zero(v, v.t("Goodwill"), &payment.goodwill)
            .unless_zero(v, v.t("Written off"), &payment.written_off)
            .row(v.t("Paid so far"), v.money(&payment.captured))
            .unless_zero(v, v.t("Refunded to you"), &payment.refunded)
            .unless_zero(v, v.t("Taken back by the bank"), &payment.charged_back)
            .unless_zero(v, v.t("Refund in progress"), &on_its_way);
        if let Some(open) = &payment.to_refund {
            facts = facts.row(v.t("The hotel will refund"), v.money(open));
        }
        let Some(balance) = &booking.balance else {
            return facts.unless_zero(v, v.t("Still to pay"), &payment.owed_by_guest);
        };
        if let (Some(amount), Some(on)) = (&balance.scheduled, &balance.scheduled_on) {
            facts = facts.row(v.t("Charged to the card on {0}").with(v.date(on)), v.money(amount));
        }
        facts
            .unless_zero(v, v.t("Not refunded, by the cancellation policy"), &balance.retained)
            .unless_zero(v, v.t("To pay now"), &balance.due)
            .unless_zero(v, v.t("To pay at the hotel"), &balance.at_hotel)
    }

    /// What the guest has to know or do about the payment.
    fn advice(&self) -> Option<&'static str> {
        match self.booking.payment.status {
            PaymentStatus::Due => Some(self.v.t("Please pay what is due to the hotel.")),
            PaymentStatus::Failed => {
                Some(self.v.t("A part could not be charged. Please pay it to the hotel."))
            }
            PaymentStatus::Disputed => {
                Some(self.v.t("Your bank has disputed the payment. Please contact the hotel."))
            }
            _ => None,
        }
    }

    /// Whether the guest may have paid more than the valid receipts state. Credit notes are negative.
    fn may_ask_for_receipt(&self) -> bool {
        let valid = self.receipts.iter().filter(|receipt| receipt.voided.is_none());
        let stated = valid.fold(0_i64, |sum, receipt| sum.saturating_add(receipt.total.amount));
        let payment = &self.booking.payment;
        let paid = match payment.status {
            PaymentStatus::Authorised => payment.amount.amount,
            _ => {
                let returned = payment.refunded.amount.saturating_add(payment.charged_back.amount);
                payment.captured.amount.saturating_sub(returned)
            }
        };
        paid > stated
    }
}
