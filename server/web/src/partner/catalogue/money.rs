//! How a hotel is paid, and the business that its receipts name.

use holdfast_api_types::limits::BALANCE_DAYS_MAX;
use holdfast_api_types::payment::PaymentSettings;
use holdfast_api_types::payment::payee::Payee;
use holdfast_api_types::principal::Role;
use holdfast_api_types::receipt::{HEAD_OFFICE, SellerBody, SellerView};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::Currency;
use holdfast_http::pages::ClientNetwork;
use holdfast_marketplace::receipts::Receipts;

use super::address;
use super::editor::{Editor, Saved};
use super::typed::Typed;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/catalogue/payments.html")]
struct Payments<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    may_set: bool,
    settings: Editor<'a>,
    seller: Editor<'a>,
}

pub fn router() -> Router {
    Router::new()
        .route("/partner/hotels/{id}/payments", get(page).post(set_settings))
        .route("/partner/hotels/{id}/seller", post(set_seller))
}

async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::GetPaymentSettings).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let settings = by.read_payment_settings(id)?;
    let mut saved = Saved::default();
    saved.each("/promptpay", settings.promptpay);
    saved.each("/balance_days", settings.balance_days);
    saved.set("/pay_at_hotel", if settings.pay_at_hotel { "yes" } else { "no" });
    let named = Receipts { app: &ctx.state.app, caller: &caller }.seller(id)?;
    let seller = saved_seller(named.seller);
    ctx.render(&Payments {
        ctx: &ctx,
        hotel: &hotel,
        may_set: ctx.is_owner() || caller.role == Role::Admin,
        settings: Editor::new(&ctx, address(&hotel, "/payments"), saved, Some(settings.version)),
        seller: Editor::new(&ctx, address(&hotel, "/seller"), seller, Some(named.version)),
    })
}

impl Payments<'_> {
    fn desk_choices(&self) -> Vec<(String, String)> {
        let ctx = self.ctx;
        let choices = [
            ("no", ctx.t("A card must guarantee the stay")),
            ("yes", ctx.t("Guests with a verified e-mail address may pay at the hotel")),
        ];
        choices.map(|(value, label)| (value.to_owned(), label.to_owned())).into()
    }
}

fn saved_seller(seller: Option<SellerView>) -> Saved {
    let mut saved = Saved::default();
    saved.set("/branch", seller.as_ref().map_or(HEAD_OFFICE, |seller| &seller.branch));
    if let Some(SellerView { name, address, tax_id, .. }) = seller {
        saved.set("/name/th", name.th);
        saved.set("/name/en", name.en);
        saved.set("/address/th", address.th);
        saved.set("/address/en", address.en);
        saved.set("/tax_id", tax_id);
    }
    saved
}

async fn set_settings(
    ctx: PageContext,
    Id(id): Id<HotelId>,
    ClientNetwork(from): ClientNetwork,
    form: Form,
) -> Answer {
    let caller = ctx.may_with_password(Operation::SetPaymentSettings, &form, from).await?;
    let mut typed = Typed::new(&ctx, &form, Currency::THB);
    let body = json!({
        "promptpay": form.optional("/promptpay").map(Payee::normalise),
        "balance_days": typed.optional("/balance_days", 0..=BALANCE_DAYS_MAX.into()),
        "pay_at_hotel": form.text("/pay_at_hotel") == "yes",
    });
    let draft = typed.finish::<PaymentSettings>((), body)?.check()?;
    let by = ctx.state.on_behalf_of(&caller);
    by.set_payment_settings(id, Some(form.version()?), &draft).await?;
    ctx.done(form.page(), ctx.t("The payment settings are saved."))
}

async fn set_seller(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::SetSeller).await?;
    let typed = Typed::new(&ctx, &form, Currency::THB);
    let body: SellerBody = form.body(json!({
        "name": typed.text("/name"),
        "address": typed.text("/address"),
        "tax_id": form.text("/tax_id"),
        "branch": form.text("/branch"),
    }))?;
    let receipts = Receipts { app: &ctx.state.app, caller: &caller };
    receipts.set_seller(id, Some(form.version()?), &body.check()?).await?;
    ctx.done(form.page(), ctx.t("Your next receipts name this business."))
}
