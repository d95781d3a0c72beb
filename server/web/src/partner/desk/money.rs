//! What hotel staff record about a booking's money, and how they correct it.

use holdfast_api_types::cause::Sum;
use holdfast_api_types::cause::draft::StatedAmount;
use holdfast_api_types::error::PaymentError;
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::{AmountBody, CorrectionBody, ReversalBody};
use holdfast_api_types::principal::Principal;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::Error;
use holdfast_marketplace::bookings::view::current_booking;
use holdfast_marketplace::payments::corrections::Correction;

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/bookings/{id}", get(open))
        .route("/partner/bookings/{id}/transfer", post(transfer))
        .route("/partner/bookings/{id}/reject", post(reject))
        .route("/partner/bookings/{id}/received", post(received))
        .route("/partner/bookings/{id}/refunded", post(refunded))
        .route("/partner/bookings/{id}/goodwill", post(goodwill))
        .route("/partner/bookings/{id}/write-off", post(write_off))
        .route("/partner/bookings/{id}/reverse", post(reverse))
}

/// Where the links in a hotel's mails lead.
async fn open(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let caller = ctx.may(Operation::GetBookingHistory).await?;
    let (view, _) = current_booking(&ctx.state, &caller, id).await?;
    ctx.see(format!("/partner/hotels/{}/bookings/{id}", view.hotel_id))
}

async fn reject(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::RejectClaim).await?;
    Box::pin(ctx.state.on_behalf_of(&caller).reject_claim(id, form.key(&caller, &())?)).await?;
    ctx.done(form.page(), ctx.t("The guest is told that the transfer has not arrived."))
}

async fn transfer(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ConfirmTransfer).await?;
    Box::pin(ctx.state.on_behalf_of(&caller).confirm_transfer(id, form.key(&caller, &())?)).await?;
    let notice = match ctx.state.reader().booking(id) {
        Some(_) => ctx.t("The transfer is recorded, and the booking is made."),
        None => ctx.t("The transfer is recorded, but the rooms are gone. Refund the guest."),
    };
    ctx.done(form.page(), notice)
}

async fn received(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::RecordPayment).await?;
    let amount = AmountBody { amount: typed_amount(&ctx, &caller, id, &form).await? }.check()?;
    let key = form.key(&caller, &amount.meaning())?;
    let done = ctx.state.on_behalf_of(&caller).record_received(id, &amount, key).await;
    done.map_err(|error| in_major_units(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The payment is recorded."))
}

async fn refunded(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::RecordRefund).await?;
    let amount = AmountBody { amount: typed_amount(&ctx, &caller, id, &form).await? }.check()?;
    let key = form.key(&caller, &amount.meaning())?;
    let done = ctx.state.on_behalf_of(&caller).record_refunded(id, &amount, key).await;
    done.map_err(|error| in_major_units(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The refund is recorded."))
}

async fn goodwill(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::GrantRefund).await?;
    let (amount, reason) = typed_correction(typed_amount(&ctx, &caller, id, &form).await?, &form)?;
    let key = form.key(&caller, &(&amount, &reason))?;
    let by = ctx.state.on_behalf_of(&caller);
    let done =
        Box::pin(by.correct(id, Correction::Goodwill(&amount), reason.as_deref(), key)).await;
    done.map_err(|error| in_major_units(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The price is lowered, and the guest gets the amount back."))
}

async fn write_off(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::WriteOff).await?;
    let (amount, reason) = typed_correction(typed_amount(&ctx, &caller, id, &form).await?, &form)?;
    let key = form.key(&caller, &(&amount, &reason))?;
    let by = ctx.state.on_behalf_of(&caller);
    let done =
        Box::pin(by.correct(id, Correction::WriteOff(&amount), reason.as_deref(), key)).await;
    done.map_err(|error| in_major_units(&ctx, error))?;
    ctx.done(form.page(), ctx.t("The amount is written off."))
}

async fn reverse(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ReversePaymentStep).await?;
    let Ok(number) = form.text("step").parse::<u8>() else {
        return Err(ctx.own_fault("step", ctx.t("Choose the entry that is wrong.")));
    };
    let reason = ReversalBody { reason: form.optional("/reason").map(str::to_owned) }.check()?;
    let key = form.key(&caller, &(number, &reason))?;
    let by = ctx.state.on_behalf_of(&caller);
    Box::pin(by.correct(id, Correction::Reversal(number.into()), reason.as_deref(), key)).await?;
    ctx.done(form.page(), ctx.t("The entry is reversed."))
}

/// In the booking's currency.
async fn typed_amount(
    ctx: &PageContext,
    caller: &Principal,
    id: BookingId,
    form: &Form,
) -> Result<Money, Problem> {
    let currency = current_booking(&ctx.state, caller, id).await?.1.terms.currency;
    let typed = form.amount("/amount", currency)?.unwrap_or(0).max(0);
    Ok(Money::new(Amount(typed), currency))
}

/// The amount and its reason.
fn typed_correction(amount: Money, form: &Form) -> Result<(StatedAmount, Option<String>), Problem> {
    let reason = form.optional("/reason").map(str::to_owned);
    CorrectionBody { amount: Sum::Money(amount), reason }.check()
}

/// The API speaks of minor units.
fn in_major_units(ctx: &PageContext, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::NotOpen { most, currency }) => {
            let detail = ctx.t("Enter an amount above zero and up to {0}.");
            ctx.own_fault("/amount", detail.with(ctx.amount(most, currency)))
        }
        other => other.into(),
    }
}
