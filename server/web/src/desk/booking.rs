//! One booking as its hotel sees it: guest, rooms, money and history.
//!
//! **Invariant:** a step that costs money or frees rooms is shown with its effect before it is taken.

use std::sync::Arc;

use axum::extract::Path;
use holdfast_api::doors::bookings;
use holdfast_app::bookings::cancel::settlement;
use holdfast_app::payment::promptpay;
use holdfast_contract::booking::{BookingStatus, BookingView, SettlementView};
use holdfast_contract::money::Money;
use holdfast_contract::payment::{PaymentStatus, PaymentStep};
use holdfast_engine::booking::{Booking, Settlement, fees};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::hold::Line;
use holdfast_engine::money::Amount;

use super::history::{self, Event};
use super::stays::{Steps, channel, party, room_name, tone};
use super::{in_hotel, no_page};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "desk/booking.html")]
struct Page<'a> {
    v: &'a Visit,
    hotel: &'a Hotel,
    booking: Arc<Booking>,
    view: BookingView,
    steps: Steps,
    /// It is made, and not archived.
    is_open: bool,
    /// What cancelling costs now, if it is possible.
    cancelling: Option<Settlement>,
    /// `None` if the audit trail cannot be read now.
    history: Option<Vec<Event>>,
}

/// A step that cannot be undone, with what it does.
struct Question {
    /// The end of its action's path.
    step: &'static str,
    label: &'static str,
    effect: &'static str,
    costs: Option<Settlement>,
}

pub async fn page(v: Visit, ids: Path<(String, String)>) -> Answer {
    let caller = v.may("get /v1/bookings/{id}/history").await?;
    let (hotel, id) = in_hotel(&v, &caller, ids)?;
    let (view, booking) = bookings::current(&v.state, &caller, id).await?;
    if booking.terms.hotel != hotel.ix {
        return Err(no_page());
    }
    let made = v.state.on_behalf_of(&caller).visible_booking(id).await.ok();
    let history = match made {
        Some(_) => Box::pin(history::of(&v, &caller, &hotel, id)).await.ok(),
        None => Some(Vec::new()),
    };
    let open = made.filter(|it| !it.archived);
    let steps = open.as_ref().map(|_| Steps::of(&v, &hotel, &booking)).unwrap_or_default();
    let cancelling = open.as_ref().and_then(|it| settlement(v.state.app(), it).ok()?);
    let is_open = open.is_some();
    v.render(&Page { v: &v, hotel: &hotel, booking, view, steps, is_open, cancelling, history })
}

impl Page<'_> {
    fn action(&self, step: &str) -> String {
        format!("/partner/bookings/{}/{step}", self.booking.id)
    }

    fn title(&self) -> &str {
        let v = self.v;
        self.view.guest.as_ref().map_or(v.t("Erased guest"), |guest| &guest.name)
    }

    fn tone(&self) -> &'static str {
        tone(self.view.status)
    }

    fn channel(&self) -> String {
        channel(self.v, &self.view.channel)
    }

    fn room(&self, line: &Line) -> String {
        format!("{} × {}", line.quantity, room_name(self.v, line.room_type))
    }

    fn terms(&self, line: &Line) -> String {
        let plan = self.v.state.reader().rate_plan(line.rate_plan);
        let plan = plan.as_ref().map_or("", |plan| self.v.name(&plan.draft.name));
        format!("{plan} · {}", party(self.v, line.adults, &line.children))
    }

    fn amount(&self, amount: impl std::borrow::Borrow<Amount>) -> String {
        self.v.amount(amount, self.booking.terms.currency)
    }

    /// The parts of the total that are not zero.
    fn price(&self) -> Vec<(&'static str, &Money)> {
        let (v, amounts) = (self.v, &self.view.quote.amounts);
        let parts = [
            (v.t("Room charge"), &amounts.room),
            (v.t("Service charge"), &amounts.service_charge),
            (v.t("VAT"), &amounts.vat),
            (v.t("Provincial fee"), &amounts.provincial_fee),
        ];
        parts.into_iter().filter(|(_, money)| money.amount != 0).collect()
    }

    fn ended(&self) -> Option<&SettlementView> {
        self.view.cancellation.as_ref().or(self.view.no_show.as_ref())
    }

    fn method(&self) -> &str {
        let v = self.v;
        match self.view.payment.method.as_str() {
            promptpay::METHOD => v.t("PromptPay"),
            "mock" => v.t("Test card"),
            _ => v.t("Card"),
        }
    }

    fn movement(&self, step: &PaymentStep) -> String {
        let v = self.v;
        let kind = match (step.kind, step.by_hand) {
            ("refund", true) => v.t("Refunded by the hotel"),
            ("refund", false) => v.t("Refund"),
            ("dispute", _) => v.t("Dispute"),
            (_, true) => v.t("Paid to the hotel"),
            (_, false) => v.t("Payment"),
        };
        let result = match step.result {
            "done" => return kind.to_owned(),
            "failed" => v.t("failed"),
            "lost" => v.t("lost"),
            "won" => v.t("won"),
            _ => v.t("in progress"),
        };
        format!("{kind} ({result})")
    }

    fn unpaid(&self) -> Option<Money> {
        let owed = Money::new(self.booking.owed(true), self.booking.terms.currency);
        (self.is_open && owed.amount > 0).then_some(owed)
    }

    /// A deposit alone is not shown as paid.
    fn standing(&self) -> String {
        let (v, status) = (self.v, self.view.payment.status);
        if status == PaymentStatus::Captured && self.unpaid().is_some() {
            return v.t("Partly paid").to_owned();
        }
        v.status("payment", status)
    }

    /// While a provider is being asked, nothing can be recorded.
    fn receivable(&self) -> Option<String> {
        let is_busy =
            matches!(self.view.payment.status, PaymentStatus::Authorised | PaymentStatus::Pending);
        self.unpaid()
            .filter(|_| !is_busy)
            .map(|it| self.v.major(it.amount, self.booking.terms.currency))
    }

    fn refundable(&self) -> Option<String> {
        let open = self.view.payment.to_refund.as_ref()?;
        Some(self.v.major(open.amount, self.booking.terms.currency))
    }

    fn awaits_transfer(&self) -> bool {
        match self.view.status {
            BookingStatus::AwaitingPayment => true,
            _ => self.view.payment.status == PaymentStatus::Expired,
        }
    }

    fn questions(&self) -> Vec<Question> {
        let (v, booking) = (self.v, &self.booking);
        let is_early =
            self.is_open && self.view.status == BookingStatus::CheckedIn && !self.steps.is_leaving;
        let early = is_early.then(|| Question {
            step: "check-out",
            label: v.t("Check out early"),
            effect: v.t("The remaining nights go back on sale. The price stays the same."),
            costs: None,
        });
        let no_show = self.steps.can_be_no_show.then(|| {
            let (terms, zone) = (&booking.terms, booking.terms.zone(self.hotel));
            let due = zone.instant(terms.check_in, terms.check_in_minute(self.hotel));
            Question {
                step: "no-show",
                label: v.t("Report a no-show"),
                effect: v.t("The first night stays sold. Later nights go back on sale."),
                costs: Some(booking.settle(fees::cancelling(booking, due, &zone), due)),
            }
        });
        let cancel = self.cancelling.map(|costs| Question {
            step: "cancel",
            label: v.t("Cancel this booking"),
            effect: v.t(
                "The rooms go back on sale. The booking's own cancellation policy sets the fee.",
            ),
            costs: Some(costs),
        });
        [early, no_show, cancel].into_iter().flatten().collect()
    }

    fn is_asked(&self, question: &Question) -> bool {
        self.v.param("ask").is_some_and(|step| step == question.step)
            || self.v.form(self.action(question.step)).refused().is_some()
    }
}
