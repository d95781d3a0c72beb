//! A guest's receipts: asking for one, and reading it as a page or as a PDF file.

use holdfast_app::principal::Principal;
use holdfast_contract::receipt::{ReceiptBody, ReceiptId};
use holdfast_documents::{Receipts, Sheet};
use holdfast_engine::ids::BookingId;
use http::header;

use crate::prelude::*;

/// A receipt is one file with its own style and fonts, and without scripts.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; font-src data:; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

pub async fn issue(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may_as_guest("post /v1/bookings/{id}/receipts").await?;
    let body: ReceiptBody = form.body(json!({"buyer": {
        "name": form.text("/buyer/name"),
        "address": form.optional("/buyer/address"),
        "tax_id": form.optional("/buyer/tax_id"),
        "branch": form.optional("/buyer/branch"),
    }}))?;
    let buyer = body.check()?;
    let key = form.key(&caller, &buyer)?;
    let receipts = Receipts { app: v.state.app(), caller: &caller };
    Box::pin(receipts.issue(id, buyer.as_ref(), key)).await?;
    v.done(format!("/bookings/{id}#receipts"), v.t("Your receipt is ready."))
}

pub async fn html(v: Visit, Id(id): Id<ReceiptId>) -> Answer {
    let caller = v.may_as_guest("get /v1/receipts/{id}").await?;
    let (sheet, _) = sheet(&v, &caller, id)?;
    let html = v.in_bulk(async move { sheet.html() }).await?;
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (header::CONTENT_LANGUAGE, v.lang()),
        (header::CONTENT_SECURITY_POLICY, POLICY),
    ];
    Ok((headers, html).into_response())
}

pub async fn pdf(v: Visit, Id(id): Id<ReceiptId>) -> Answer {
    let caller = v.may_as_guest("get /v1/receipts/{id}").await?;
    pdf_for(&v, &caller, id).await
}

pub async fn pdf_for(v: &Visit, caller: &Principal, id: ReceiptId) -> Answer {
    let (sheet, number) = sheet(v, caller, id)?;
    let file = v.in_bulk(async move { sheet.pdf() }).await?;
    let name = format!("attachment; filename=receipt-{number:06}.pdf");
    let headers =
        [(header::CONTENT_TYPE, "application/pdf"), (header::CONTENT_DISPOSITION, name.as_str())];
    Ok((headers, file).into_response())
}

/// With the receipt's number.
fn sheet(v: &Visit, caller: &Principal, id: ReceiptId) -> Result<(Sheet, u32), Problem> {
    let receipt = Receipts { app: v.state.app(), caller }.read(id)?;
    Ok((Sheet::of(&receipt, v.language), receipt.number))
}
