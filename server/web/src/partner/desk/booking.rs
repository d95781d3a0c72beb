//! One booking as its hotel sees it: guest, rooms, money and history.
//!
//! **Invariant:** a step that costs money or frees rooms is shown with its effect before it is taken.

mod payment;

use std::sync::Arc;

use axum::extract::Path;
use holdfast_api_types::booking::{BookingStatus, BookingView};
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::receipt::{ReceiptId, ReceiptView};
use holdfast_engine::booking::{Booking, Settlement};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::Visible;
use holdfast_marketplace::bookings::desk::{Steps, no_show_fee};
use holdfast_marketplace::bookings::list::booked_nights;
use holdfast_marketplace::bookings::view::current_booking;
use holdfast_marketplace::receipts::Receipts;

use super::history::{self, Event};
use super::stays::{channel, tone};
use super::{in_hotel, no_page};
use crate::guest::booking::receipts::{ReceiptForm, pdf_for};
use crate::guest::booking::rooms::RoomList;
use crate::ledger;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/booking.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    booking: Arc<Booking>,
    view: BookingView,
    steps: Steps,
    /// It is made and not archived, and the user may act on it.
    is_open: bool,
    may_change_stay: bool,
    rooms: RoomList<'a>,
    /// What cancelling costs now, by who wants it; empty if it is not possible.
    cancelling: Vec<(Initiator, Settlement)>,
    /// What a no-show costs, if one can be reported.
    no_show: Option<Settlement>,
    /// Receipts and credit notes, oldest first.
    documents: Vec<ReceiptView>,
    receipt_forms: Vec<ReceiptForm<'a>>,
    /// `None` if the audit trail cannot be read now.
    history: Option<Vec<Event>>,
    /// As a `data:` address.
    slip: Option<String>,
}

/// A step that is confirmed first, with what it does.
#[derive(Default)]
struct Question {
    /// The end of its action's path.
    step: &'static str,
    label: &'static str,
    effect: &'static str,
    /// What it costs, if there is nothing to choose.
    costs: Option<Settlement>,
    /// Who may want it, each with what it then costs.
    choices: Vec<(String, String)>,
    /// What the policy costs, if the step has a fee.
    fee: Option<Amount>,
}

pub async fn page(ctx: PageContext, ids: Path<(String, String)>) -> Answer {
    let caller = ctx.may(Operation::GetBookingHistory).await?;
    let (hotel, id) = in_hotel(&ctx, &caller, ids)?;
    let (view, booking) = current_booking(&ctx.state.app, &caller, id).await?;
    if booking.terms.hotel != hotel.ix {
        return Err(no_page());
    }
    let by = ctx.state.on_behalf_of(&caller);
    let made = by.visible_booking(id).await.ok();
    let history = match made {
        Some(_) => Box::pin(history::of(&ctx, &caller, &hotel, id)).await.ok(),
        None => Some(Vec::new()),
    };
    let rooms = RoomList::of(&ctx, &caller, &booking, made.as_ref());
    let open = made.as_ref().filter(|it| !it.archived && ctx.can(Operation::CheckIn));
    let steps = open.map(|_| Steps::of(&ctx.state.app, &hotel, &booking)).unwrap_or_default();
    let cancelling = open.map(|it| cancelling(&ctx, &caller, it)).unwrap_or_default();
    let missed = open.filter(|_| steps.can_be_no_show);
    let no_show = missed.map(|it| it.booking.settle(no_show_fee(it), ctx.state.now_ms()));
    let documents = Receipts { app: &ctx.state.app, caller: &caller }.readable_of(id)?;
    let mut receipt_forms = Vec::new();
    if made.is_some() && ctx.can(Operation::IssueReceipt) {
        receipt_forms.extend(ReceiptForm::issuing(&ctx, &view, &documents));
    }
    if ctx.can(Operation::VoidReceipt) {
        receipt_forms.extend(ReceiptForm::replacing(&ctx, &view, &documents));
    }
    ctx.render(&Page {
        ctx: &ctx,
        hotel: &hotel,
        booking,
        view,
        steps,
        is_open: open.is_some(),
        may_change_stay: open.is_some_and(|it| by.change_options(it, None).is_some()),
        rooms,
        cancelling,
        no_show,
        documents,
        receipt_forms,
        history,
        slip: by.slip(id).ok().filter(|_| ctx.can(Operation::GetSlip)).map(|slip| slip.image),
    })
}

pub async fn receipt(ctx: PageContext, Id(id): Id<ReceiptId>) -> Answer {
    let caller = ctx.may(Operation::GetReceipt).await?;
    pdf_for(&ctx, &caller, id).await
}

fn cancelling(
    ctx: &PageContext,
    caller: &Principal,
    found: &Visible,
) -> Vec<(Initiator, Settlement)> {
    let with_costs = |initiator: Initiator| {
        let costs = ledger::cancellation_costs(ctx, caller, found, initiator).ok().flatten();
        costs.map(|costs| (initiator, costs))
    };
    ledger::initiators(caller).into_iter().filter_map(with_costs).collect()
}

impl Page<'_> {
    fn action(&self, step: &str) -> String {
        format!("/partner/bookings/{}/{step}", self.booking.id)
    }

    fn title(&self) -> &str {
        let ctx = self.ctx;
        self.view.guest.as_ref().map_or(ctx.t("Erased guest"), |guest| &guest.name)
    }

    fn nights(&self) -> String {
        self.ctx.nights(booked_nights(&self.booking.terms))
    }

    fn tone(&self) -> &'static str {
        tone(self.view.status)
    }

    fn may_resend(&self) -> bool {
        self.ctx.can(Operation::ResendConfirmation)
            && self.view.guest.as_ref().is_some_and(|guest| !guest.email.is_empty())
    }

    fn amount(&self, amount: impl std::borrow::Borrow<Amount>) -> String {
        self.ctx.amount(amount, self.booking.terms.currency)
    }

    /// The value and the label of a choice of who wants to cancel.
    fn choice(&self, initiator: Initiator, costs: Settlement) -> (String, String) {
        let ctx = self.ctx;
        let (label, rest) = match costs.owed {
            Amount::ZERO => {
                (ctx.t("{0}: the fee is {1}, and the guest gets back {2}"), costs.refund)
            }
            _ => (ctx.t("{0}: the fee is {1}, and the guest still pays {2}"), costs.owed),
        };
        let label = label.with(ledger::initiator_name(ctx, initiator));
        (ctx.code(initiator), label.with(self.amount(costs.fee)).with(self.amount(rest)))
    }

    fn questions(&self) -> Vec<Question> {
        let ctx = self.ctx;
        let is_early = self.is_open
            && self.view.status == BookingStatus::CheckedIn
            && !self.steps.is_leaving
            && !self.steps.awaits_room;
        let early = is_early.then(|| Question {
            step: "check-out",
            label: ctx.t("Check out early"),
            effect: ctx.t("The remaining nights go back on sale. The price stays the same."),
            costs: None,
            choices: Vec::new(),
            fee: None,
        });
        let no_show = self.no_show.map(|costs| Question {
            step: "no-show",
            label: ctx.t("Report a no-show"),
            effect: ctx.t("The first night stays sold. Later nights go back on sale."),
            costs: Some(costs),
            choices: Vec::new(),
            fee: Some(costs.fee),
        });
        let by_guest = self.cancelling.iter().find(|(who, _)| *who == Initiator::Guest);
        let cancel = by_guest.map(|(_, by_policy)| Question {
            step: "cancel",
            label: ctx.t("Cancel this booking"),
            effect: ctx.t("The rooms go back on sale. Only a guest's own wish costs a fee."),
            costs: None,
            choices: self.cancelling.iter().map(|(who, costs)| self.choice(*who, *costs)).collect(),
            fee: Some(by_policy.fee),
        });
        [early, no_show, self.undo(), cancel, self.erasure()].into_iter().flatten().collect()
    }

    fn undo(&self) -> Option<Question> {
        let ctx = self.ctx;
        let (label, effect) = match self.view.status {
_ if !self.steps.can_undo || self.view.guest.is_none() => return None,
BookingStatus::CheckedIn => (ctx.t("Undo the check-in"), ctx.t("The guest is expected again.")),
BookingStatus::CheckedOut => (ctx.t("Undo the check-out"), ctx.t("The guest is in house again, if the rooms are still free.")),
BookingStatus::NoShow => (ctx.t("Undo the no-show"), ctx.t("The booking holds again, if the rooms are still free. The guest owes the stay instead of the fee, and a card is charged what is due.")),
_ => return None, };
        Some(Question { step: "undo", label, effect, ..Question::default() })
    }

    fn erasure(&self) -> Option<Question> {
        let ctx = self.ctx;
        let has_own_key = self.view.guest.as_ref().is_some_and(|it| it.email.is_empty());
        let is_over = self.booking.ended_ms().is_some()
            || self.booking.terms.check_out < self.hotel.zone.night_at(ctx.state.now_ms());
        (has_own_key && is_over && ctx.can(Operation::EraseGuest)).then(|| Question {
            step: "erase",
            label: ctx.t("Erase the guest's data"),
            effect: ctx.t("Names, phone and requests are erased. Dates, rooms and amounts stay."),
            ..Question::default()
        })
    }

    fn is_asked(&self, question: &Question) -> bool {
        self.ctx.param("ask").is_some_and(|step| step == question.step)
            || self.ctx.form(self.action(question.step)).refused().is_some()
    }
}
