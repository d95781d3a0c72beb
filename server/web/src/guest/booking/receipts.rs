//! A guest's receipts: asking for one, and reading it as a page or as a PDF file.

use holdfast_api_types::principal::Principal;
use holdfast_api_types::receipt::{ReceiptBody, ReceiptId};
use holdfast_engine::ids::BookingId;
use holdfast_marketplace::receipts::{Receipts, Sheet};
use http::header;

use crate::prelude::*;

/// A receipt is one file with its own style and fonts, and without scripts.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; font-src data:; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

pub async fn issue(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may_as_guest(Operation::IssueReceipt).await?;
    let body: ReceiptBody = form.body(json!({"buyer": {
        "name": form.text("/buyer/name"),
        "address": form.optional("/buyer/address"),
        "tax_id": form.optional("/buyer/tax_id"),
        "branch": form.optional("/buyer/branch"),
    }}))?;
    let buyer = body.check()?;
    let key = form.key(&caller, &buyer)?;
    let receipts = Receipts { app: &ctx.state.app, caller: &caller };
    Box::pin(receipts.issue(id, buyer.as_ref(), key)).await?;
    ctx.done(format!("/bookings/{id}#receipts"), ctx.t("Your receipt is ready."))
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
