//! Receipts, for guests and the front desk: issuing, replacing and reading them.

use askama::filters::HtmlSafe;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::payment::{PaymentStatus, PaymentView};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::receipt::{Buyer, Reason, ReceiptBody, ReceiptId, ReceiptView, VoidBody};
use holdfast_engine::ids::BookingId;
use holdfast_marketplace::receipts::{Receipts, Sheet};
use http::header;

use crate::prelude::*;

/// A receipt is one file with its own style and fonts, and without scripts.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; font-src data:; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// The folded form that asks for a receipt's buyer.
#[derive(Template)]
#[template(path = "guest/booking/receipt_form.html")]
pub struct ReceiptForm<'a> {
    ctx: &'a PageContext,
    action: String,
    label: String,
    buyer: Buyer,
    replaces: bool,
}

impl HtmlSafe for ReceiptForm<'_> {}

impl<'a> ReceiptForm<'a> {
    /// `None` unless the guest may have paid more than the valid documents state.
    pub fn issuing(
        ctx: &'a PageContext,
        booking: &BookingView,
        documents: &[ReceiptView],
    ) -> Option<Self> {
        let name = booking.guest.as_ref()?.name.clone();
        let last_buyer = documents.iter().rev().find_map(|it| it.buyer.clone());
        // Credit notes are negative.
        let valid = documents.iter().filter(|it| it.voided.is_none());
        let stated = valid.fold(0_i64, |sum, it| sum.saturating_add(it.total.amount));
        let (side, label) = if ctx.is_portal() {
            ("/partner", ctx.t("Issue a receipt or tax invoice"))
        } else {
            ("", ctx.t("Get a receipt"))
        };
        (paid(&booking.payment) > stated).then(|| Self {
            ctx,
            action: format!("{side}/bookings/{}/receipts", booking.id),
            label: label.to_owned(),
            buyer: last_buyer.unwrap_or(Buyer { name, address: None, tax_id: None, branch: None }),
            replaces: false,
        })
    }

    /// One for each valid receipt that a new one would have money to state for.
    pub fn replacing(
        ctx: &'a PageContext,
        booking: &BookingView,
        documents: &[ReceiptView],
    ) -> Vec<Self> {
        let valid = || documents.iter().filter(|it| it.voided.is_none());
        let forms = valid().filter(|it| !it.is_credit_note()).filter_map(|receipt| {
            let buyer = receipt.buyer.clone()?;
            let others = valid().filter(|it| {
                it.corrects.as_ref().map_or(it.number, |of| of.number) != receipt.number
            });
            let stated = others.fold(0_i64, |sum, it| sum.saturating_add(it.total.amount));
            (booking.guest.is_some() && paid(&booking.payment) > stated).then(|| Self {
                ctx,
                action: format!("/partner/receipts/{}/replace", receipt.id),
                label: ctx.t("Replace receipt no. {0}").with(receipt.number),
                buyer,
                replaces: true,
            })
        });
        forms.collect()
    }

    fn reasons(&self) -> [(String, &'static str); 3] {
        let ctx = self.ctx;
        [
            (ctx.code(Reason::WrongBuyer), ctx.t("The buyer's details are wrong")),
            (ctx.code(Reason::WrongSeller), ctx.t("The seller's details are wrong")),
            (ctx.code(Reason::AmountChanged), ctx.t("The amount has changed")),
        ]
    }
}

fn paid(payment: &PaymentView) -> i64 {
    if payment.status == PaymentStatus::Authorised {
        return payment.amount.amount;
    }
    let returned = payment.refunded.amount.saturating_add(payment.charged_back.amount);
    payment.captured.amount.saturating_sub(returned)
}

pub async fn issue(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may_as_guest(Operation::IssueReceipt).await?;
    issue_for(&ctx, &caller, id, &form).await?;
    ctx.done(format!("/bookings/{id}#receipts"), ctx.t("Your receipt is ready."))
}

pub async fn issue_at_desk(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::IssueReceipt).await?;
    issue_for(&ctx, &caller, id, &form).await?;
    ctx.done(form.page(), ctx.t("The receipt is issued."))
}

/// Voids a receipt, and issues another. If only the first step works, the page offers the second.
pub async fn replace(ctx: PageContext, Id(id): Id<ReceiptId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::VoidReceipt).await?;
    let VoidBody { reason } = form.body(json!({"reason": form.text("/reason")}))?;
    // A typing error must not leave the guest without a valid receipt.
    buyer(&form)?;
    let receipts = Receipts { app: &ctx.state.app, caller: &caller };
    let key = form.key(&caller, &(id.0, reason))?;
    let voided = Box::pin(receipts.void(id, reason, key)).await?.made;
    let booking: BookingId = voided.booking_id.parse().ok().ok_or_else(Problem::internal)?;
    issue_at_desk(ctx, Id(booking), form).await
}

async fn issue_for(
    ctx: &PageContext,
    caller: &Principal,
    id: BookingId,
    form: &Form,
) -> Result<(), Problem> {
    let buyer = buyer(form)?;
    let key = form.key(caller, &buyer)?;
    Box::pin(Receipts { app: &ctx.state.app, caller }.issue(id, buyer.as_ref(), key)).await?;
    Ok(())
}

fn buyer(form: &Form) -> Result<Option<Buyer>, Problem> {
    let body: ReceiptBody = form.body(json!({"buyer": {
        "name": form.text("/buyer/name"),
        "address": form.optional("/buyer/address"),
        "tax_id": form.optional("/buyer/tax_id"),
        "branch": form.optional("/buyer/branch"),
    }}))?;
    body.check()
}

pub async fn html(ctx: PageContext, Id(id): Id<ReceiptId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::GetReceipt).await?;
    let (sheet, _) = sheet(&ctx, &caller, id)?;
    let html = ctx.in_bulk(async move { Ok(sheet.html()?) }).await?;
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (header::CONTENT_LANGUAGE, ctx.lang()),
        (header::CONTENT_SECURITY_POLICY, POLICY),
    ];
    Ok((headers, html).into_response())
}

pub async fn pdf(ctx: PageContext, Id(id): Id<ReceiptId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::GetReceipt).await?;
    pdf_for(&ctx, &caller, id).await
}

pub async fn pdf_for(ctx: &PageContext, caller: &Principal, id: ReceiptId) -> Answer {
    let (sheet, number) = sheet(ctx, caller, id)?;
    let file = ctx.in_bulk(async move { Ok(sheet.pdf()?) }).await?;
    let name = format!("attachment; filename=receipt-{number:06}.pdf");
    let headers =
        [(header::CONTENT_TYPE, "application/pdf"), (header::CONTENT_DISPOSITION, name.as_str())];
    Ok((headers, file).into_response())
}

/// With the receipt's number.
fn sheet(ctx: &PageContext, caller: &Principal, id: ReceiptId) -> Result<(Sheet, u32), Problem> {
    let receipt = Receipts { app: &ctx.state.app, caller }.read(id)?;
    Ok((Sheet::of(&receipt, ctx.language), receipt.number))
}
