//! Paying for a hold: the methods that a page can offer, and the request to book.
//!
//! No page takes a card's number: the guest enters it on the provider's own page (ADR 0056).

use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::error::PaymentError;
use holdfast_api_types::payment::payee::{PROMPTPAY, STRIPE_PROMPTPAY};
use holdfast_api_types::payment::{Acceptance, PaymentOption};
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::ids::BookingId;
use holdfast_marketplace::Error;
use holdfast_marketplace::bookings::purchase::{Purchase, PurchaseOutcome};

use super::guest_fields::with_guest;
use super::hold::refused;
use super::stay_fields::StayFields;
use crate::prelude::*;

const MOCK: &str = "mock";

/// How one stay can be paid.
pub struct PaymentMethods {
    /// The methods that work here, with their labels.
    pub offered: Vec<(&'static str, &'static str)>,
    /// Why each of the deployment's other methods does not.
    pub notes: Vec<&'static str>,
    /// Whether an account with a verified address could pay at the hotel.
    pub needs_account: bool,
}

impl PaymentMethods {
    pub fn of(ctx: &PageContext, options: Vec<PaymentOption>) -> Self {
        let mut offered = Vec::new();
        let mut notes = Vec::new();
        let mut needs_account = false;
        let has_desk = options.iter().any(|option| option.method == AT_HOTEL);
        let has_stripes_code = options.iter().any(|option| option.method == STRIPE_PROMPTPAY);
        for PaymentOption { method, acceptance, has_card_page } in options {
            match method {
                // One code is enough, and Stripe's needs nobody to confirm it.
                PROMPTPAY if has_stripes_code => {}
                AT_HOTEL if acceptance == Acceptance::Accepted => {
                    offered.push((method, ctx.t("At the hotel")));
                }
                AT_HOTEL => needs_account = true,
                PROMPTPAY | STRIPE_PROMPTPAY if has_desk && acceptance == Acceptance::NeedsCard => {}
                MOCK => offered.push((method, ctx.t("Test card"))),
                PROMPTPAY | STRIPE_PROMPTPAY => match acceptance {
                    Acceptance::Accepted => offered.push((method, ctx.t("PromptPay (scan a QR code)"))),
                    Acceptance::NeedsCard => notes.push(ctx.t(
                        "PromptPay is not offered: nothing is due now, so a card guarantees the stay.",
                    )),
                    Acceptance::NotTaken => notes.push(ctx.t("This hotel does not take PromptPay.")),
                },
                _ if has_card_page => {
                    offered.push((method, ctx.t("Credit or debit card")));
                }
                _ => notes.push(ctx.t("This stay cannot be paid for by card.")),
            }
        }
        Self { offered, notes, needs_account }
    }

    pub fn has_mock(&self) -> bool {
        self.offered.iter().any(|(method, _)| *method == MOCK)
    }

    pub fn has_card(&self) -> bool {
        self.offered.iter().any(|(method, _)| is_card(method))
    }

    /// The mock provider's tokens, with what they do.
    pub fn outcomes(ctx: &PageContext) -> [(&'static str, &'static str); 7] {
        [
            ("tok_ok", ctx.t("The payment succeeds")),
            ("tok_declined", ctx.t("The card is declined")),
            ("tok_slow", ctx.t("The bank answers slowly")),
            ("tok_lost", ctx.t("The bank's first answer is lost")),
            ("tok_timeout", ctx.t("The bank never answers")),
            ("tok_partial", ctx.t("Only half is paid")),
            ("tok_dispute", ctx.t("The payment is disputed later")),
        ]
    }
}

/// Whether the method is a provider of real cards.
fn is_card(method: &str) -> bool {
    ![MOCK, PROMPTPAY, STRIPE_PROMPTPAY, AT_HOTEL].contains(&method)
}

pub async fn book(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may_as_guest_of(form.text("/hold_id"), Operation::CreateBooking).await?;
    let method = form.text("/payment/method");
    let token = form.optional("/payment/token").filter(|_| method == MOCK);
    let return_url = (is_card(method) || method == STRIPE_PROMPTPAY)
        .then(|| format!("{}/holds/{}", ctx.origin, form.text("/hold_id")));
    let body = json!({
        "hold_id": form.text("/hold_id"),
        "requests": form.optional("/requests"),
        "payment": {
            "method": method,
            "token": token,
            "return_url": return_url,
            "later_charges_agreed": form.flag("/payment/later_charges_agreed"),
        },
        "expected_total": StayFields::of_form(&form).total(&ctx)?,
    });
    let mut draft = form.body::<BookingBody>(with_guest(&ctx, &form, body))?.check()?;
    draft.personal.reads_thai = ctx.is_thai();
    let hold = draft.hold.ok_or_else(|| Problem::not_found("hold"))?;
    if let Some(user) = ctx.user.as_ref().filter(|user| user.principal.user != caller.user) {
        ctx.state.on_behalf_of(&caller).give_hold_to(hold, user.principal.own_id()).await?;
    }
    let idempotency = form.key(&caller, &draft.meaning())?;
    let purchase = Purchase { by: ctx.state.on_behalf_of(&caller), draft: &draft, idempotency };
    let id = match Box::pin(purchase.run()).await.map(|done| done.made) {
        Ok(PurchaseOutcome::Booked(booking)) => booking.id,
        Ok(PurchaseOutcome::Awaited(transfer)) => transfer.booking.id,
        // Browsers apply `form-action 'self'` to redirects too, so the hold's page leads on.
        Err(Error::Payment(PaymentError::RequiresAction { .. })) => {
            return ctx.see(format!("/holds/{hold}?pay=1"));
        }
        Err(error) => return refused(&ctx, hold, error),
    };
    ctx.see(format!("/bookings/{id}?new=1"))
}

/// Stops waiting for a transfer or a card. If the money came first, the hold's page leads to the
/// booking.
pub async fn abandon(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::AbandonPayment).await?;
    let hold = Box::pin(ctx.state.on_behalf_of(&caller).abandon_payment(id)).await?;
    ctx.see(format!("/holds/{hold}"))
}
