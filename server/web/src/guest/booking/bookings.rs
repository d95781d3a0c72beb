//! A guest's bookings: the list, one booking, and the code of a PromptPay transfer that is awaited.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_api_types::booking::{BookingStatus, BookingView};
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_api_types::payment::payee::Payee;
use holdfast_api_types::receipt::ReceiptView;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::view::current_booking;
use holdfast_marketplace::receipts::Receipts;

use super::receipts::ReceiptForm;
use super::rooms::RoomList;
use super::summary::{Countdown, Facts, Summary, policy, time_of};
use crate::ledger;
use crate::limits::OWN_BOOKINGS_PER_PAGE;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/bookings.html")]
struct List<'a> {
    ctx: &'a PageContext,
    /// Each with its price.
    items: Vec<(BookingView, Summary<'a>, String)>,
    older: Option<usize>,
}

#[derive(Template)]
#[template(path = "guest/booking/booking.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    booking: &'a BookingView,
    summary: Summary<'a>,
    receipts: Vec<ReceiptView>,
    receipt_form: Option<ReceiptForm<'a>>,
    rooms: RoomList<'a>,
    /// What earlier changes have retained.
    retained: Amount,
    policy: Vec<String>,
    /// Whether the guest has just booked it.
    is_new: bool,
    /// If not, a link has opened the booking of an account, a hotel or an agent.
    is_own: bool,
    may_change: bool,
    may_change_stay: bool,
    may_cancel: bool,
}

#[derive(Template)]
#[template(path = "guest/booking/transfer.html")]
struct TransferPage<'a> {
    ctx: &'a PageContext,
    booking: &'a BookingView,
    summary: Summary<'a>,
    countdown: Countdown<'a>,
    until: &'a str,
    /// The QR code as a `data:` address, while it can be paid.
    code: Option<String>,
    pays_nobody: bool,
    may_claim: bool,
    needs_slip: bool,
}

pub async fn list(ctx: PageContext) -> Answer {
    let caller = ctx.may_as_guest(Operation::ListBookings).await?;
    let before = ctx.param("before").and_then(|it| it.parse().ok());
    let (mut bookings, older) =
        ctx.state.on_behalf_of(&caller).own_bookings(before, OWN_BOOKINGS_PER_PAGE);
    for other in ctx.guests().skip(1).filter(|_| before.is_none()) {
        let (mut more, _) =
            ctx.state.on_behalf_of(&other).own_bookings(None, OWN_BOOKINGS_PER_PAGE);
        more.retain(|it| bookings.iter().all(|known| known.id != it.id));
        bookings.splice(..0, more);
    }
    let mut items = Vec::new();
    for booking in bookings {
        let stored = booking.id.parse().ok().and_then(|id| ctx.state.reader().booking(id));
        let Some(stored) = stored else { continue };
        let summary = Summary::of(&ctx, &ctx.state.hotel_of(&stored.terms)?, &stored.terms);
        items.push((booking, summary, ctx.amount(stored.price_of_stay(), stored.terms.currency)));
    }
    ctx.render(&List { ctx: &ctx, items, older })
}

pub async fn page(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::GetBooking).await?;
    let (booking, stored) = &current_booking(&ctx.state.app, &caller, id).await?;
    let summary = Summary::of(&ctx, &ctx.state.hotel_of(&stored.terms)?, &stored.terms);
    let by = ctx.state.on_behalf_of(&caller);
    if matches!(booking.status, BookingStatus::AwaitingPayment | BookingStatus::Expired) {
        let until = booking.payment.expires_at.as_deref().unwrap_or_default();
        let svg = booking.payment.qr_svg.as_ref();
        return ctx.render(&TransferPage {
            ctx: &ctx,
            booking,
            countdown: Countdown::to(&ctx, time_of(until)),
            until,
            code: svg.map(|svg| format!("data:image/svg+xml;base64,{}", STANDARD.encode(svg))),
            pays_nobody: ctx.state.promptpay_payee(&summary.hotel)? == Some(Payee::nobody()),
            summary,
            may_claim: by.may_claim(id)
                && Operation::ClaimTransfer.check(&ctx.state, Some(&caller), false).is_ok(),
            needs_slip: !by.has_verified_address()?,
        });
    }
    let found = by.visible_booking(id).await?;
    let is_own = ctx.state.on_behalf_of(&caller).may_change(&found.booking, &found.hotel);
    let costs = ledger::cancellation_costs(&ctx, &caller, &found, Initiator::Guest);
    let receipts = Receipts { app: &ctx.state.app, caller: &caller }.readable_of(id)?;
    ctx.render(&Page {
        ctx: &ctx,
        booking,
        summary,
        receipt_form: ReceiptForm::issuing(&ctx, booking, &receipts).filter(|_| is_own),
        receipts,
        rooms: RoomList::of(&ctx, &caller, stored, Some(&found)),
        retained: stored.balance().retained,
        policy: policy(&ctx, booking),
        is_new: ctx.param("new").is_some() && booking.status == BookingStatus::Confirmed,
        is_own,
        may_change: is_own && found.is_active(),
        may_change_stay: by.change_options(&found, None).is_some(),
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

impl TransferPage<'_> {
    fn is_claimed(&self) -> bool {
        self.booking.payment.claim.as_ref().is_some_and(|claim| !claim.rejected)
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

    fn money(&self) -> Facts {
        let ctx = self.ctx;
        let booking = self.booking;
        let mut facts = Facts::default();
        if let Some(ended) = booking.cancellation.as_ref().or(booking.no_show.as_ref()) {
            let amount = ended.fee.amount.min(self.retained.0);
            let earlier = Money { amount, ..ended.fee.clone() };
            facts = facts.row(ctx.t("Cancellation fee"), ctx.money(&ended.fee));
            facts = facts.unless_zero(ctx, ctx.t("Of that, the fee for changes"), &earlier);
        }
        let payment = &booking.payment;
        let by_hand = payment.to_refund.as_ref().map_or(0, |open| open.amount);
        let amount = payment.owed_to_guest.amount.saturating_sub(by_hand).max(0);
        let on_its_way = Money { amount, ..payment.owed_to_guest.clone() };
        facts = facts
            .unless_zero(ctx, ctx.t("Goodwill"), &payment.goodwill)
            .unless_zero(ctx, ctx.t("Written off"), &payment.written_off)
            .row(ctx.t("Paid so far"), ctx.money(&payment.captured))
            .unless_zero(ctx, ctx.t("Refunded to you"), &payment.refunded)
            .unless_zero(ctx, ctx.t("Taken back by the bank"), &payment.charged_back)
            .unless_zero(ctx, ctx.t("Refund in progress"), &on_its_way);
        if let Some(open) = &payment.to_refund {
            facts = facts.row(ctx.t("The hotel will refund"), ctx.money(open));
        }
        let Some(balance) = &booking.balance else {
            return facts.unless_zero(ctx, ctx.t("Still to pay"), &payment.owed_by_guest);
        };
        facts
            .scheduled(ctx, balance)
            .unless_zero(ctx, ctx.t("Fee for changes"), &balance.retained)
            .unless_zero(ctx, ctx.t("To pay now"), &balance.due)
            .unless_zero(ctx, ctx.t("To pay at the hotel"), &balance.at_hotel)
    }

    /// What the guest has to know or do about the payment.
    fn advice(&self) -> Option<&'static str> {
        match self.booking.payment.status {
            PaymentStatus::Due => Some(self.ctx.t("Please pay what is due to the hotel.")),
            PaymentStatus::Failed => {
                Some(self.ctx.t("A part could not be charged. Please pay it to the hotel."))
            }
            PaymentStatus::Disputed => {
                Some(self.ctx.t("Your bank has disputed the payment. Please contact the hotel."))
            }
            _ => None,
        }
    }
}
