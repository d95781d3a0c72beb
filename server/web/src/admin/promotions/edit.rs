//! The form of a promotion: percentages and amounts as people write them, and hotels by name.

use std::collections::BTreeSet;

use axum::extract::Path;
use holdfast_api_types::limits::AMOUNT_MAX;
use holdfast_api_types::promo::{PromoBody, PromoFields};
use holdfast_engine::Night;
use holdfast_engine::ids::HotelIx;
use holdfast_engine::limits::{PRICE_MAX, PROMO_HOTELS_MAX};
use holdfast_engine::money::{Currency, iso4217};
use holdfast_engine::promo::{Promo, PromoCode};
use holdfast_engine::quote::Discount;
use serde::Deserialize;

use super::Owner;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/promotion.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    base: &'a str,
    promo: Option<&'a Promo>,
    values: Values,
    /// Ids and names.
    hotels: Vec<(String, String)>,
    currencies: Vec<(String, String)>,
}

/// What the fields begin with.
#[derive(Default)]
struct Values {
    kind: &'static str,
    discount: String,
    currency: String,
    book_from: String,
    book_until: String,
    stay_from: String,
    stay_until: String,
    min_nights: String,
    hotels: Vec<String>,
    uses_max: String,
    money_max: String,
}

#[derive(Deserialize)]
pub struct InPath {
    code: String,
}

pub async fn blank(ctx: PageContext) -> Answer {
    let owner = Owner::of(&ctx, Operation::ListPromoCodes).await?;
    owner.render(&ctx, ctx.t("New promotion"), &Page::of(&ctx, &owner, None))
}

pub async fn page(ctx: PageContext, Path(path): Path<InPath>) -> Answer {
    let owner = Owner::of(&ctx, Operation::GetPromoCode).await?;
    let promo = path.promo(&ctx, &owner)?;
    let title = ctx.t("Promotion {0}").with(&promo.code);
    owner.render(&ctx, &title, &Page::of(&ctx, &owner, Some(&promo)))
}

impl InPath {
    fn promo(&self, ctx: &PageContext, owner: &Owner) -> Result<Promo, Problem> {
        let code = PromoCode::new(&self.code).map_err(|_| Problem::not_found("promo_code"))?;
        let partner = owner.partner.to_string();
        Ok(ctx.state.on_behalf_of(&owner.caller).own_promo(Some(&partner), &code)?)
    }
}

impl<'a> Page<'a> {
    /// Offers the partner's first hotels, and always those that the promotion has.
    fn of(ctx: &'a PageContext, owner: &'a Owner, promo: Option<&'a Promo>) -> Self {
        let reader = ctx.state.reader();
        let own = reader.hotels_of(owner.partner);
        let chosen = promo.iter().flat_map(|promo| &promo.draft.hotels);
        let offered: BTreeSet<&HotelIx> = own.iter().take(PROMO_HOTELS_MAX).chain(chosen).collect();
        let offered = offered.into_iter().filter_map(|ix| reader.hotel(*ix));
        // One that it has may have gone to another partner.
        let offered: Vec<_> = offered.filter(|hotel| hotel.partner == owner.partner).collect();
        let usual = offered.first().map_or(Currency::THB, |hotel| hotel.draft.currency);
        let values = promo.map_or_else(|| Values::blank(usual), |promo| Values::of(ctx, promo));
        let currencies = offered.iter().map(|hotel| hotel.draft.currency.code());
        let currencies: BTreeSet<&str> = currencies.chain([values.currency.as_str()]).collect();
        let currencies = currencies.into_iter().map(|it| (it.to_owned(), it.to_owned())).collect();
        let hotels =
            offered.iter().map(|it| (it.id.to_string(), ctx.name(&it.draft.name).to_owned()));
        let mut hotels: Vec<_> = hotels.collect();
        hotels.sort_by(|one, other| one.1.cmp(&other.1));
        Self { ctx, base: &owner.base, promo, values, hotels, currencies }
    }

    fn action(&self) -> &str {
        if self.promo.is_some() { self.ctx.path() } else { self.base }
    }
}

impl Values {
    fn blank(currency: Currency) -> Self {
        Self { kind: "percent_bp", currency: currency.code().to_owned(), ..Self::default() }
    }

    fn of(ctx: &PageContext, Promo { draft, .. }: &Promo) -> Self {
        let date = |date: Option<Night>| date.map(|it| it.to_string()).unwrap_or_default();
        let major = |minor: i64| ctx.major(minor, draft.currency);
        let hotels = draft.hotels.iter().filter_map(|ix| ctx.state.reader().hotel(*ix));
        let (kind, discount) = match draft.discount {
            Discount::PercentBp(bp) => ("percent_bp", percent(bp)),
            Discount::Fixed(amount) => ("fixed", major(amount.0)),
        };
        Self {
            kind,
            discount,
            currency: draft.currency.code().to_owned(),
            book_from: date(draft.booking.first),
            book_until: date(draft.booking.last),
            stay_from: date(draft.stay.first),
            stay_until: date(draft.stay.last),
            min_nights: draft.min_nights.to_string(),
            hotels: hotels.map(|hotel| hotel.id.to_string()).collect(),
            uses_max: draft.uses_max.map(|it| it.to_string()).unwrap_or_default(),
            money_max: draft.money_max.map(|it| major(it.0)).unwrap_or_default(),
        }
    }
}

/// The bounds of numbers are checked here too, because the API words them in minor units.
fn fields(ctx: &PageContext, form: &Form) -> Result<PromoFields, Problem> {
    let currency = iso4217::find(form.text("/currency")).unwrap_or(Currency::THB);
    let outside = |name, least: &str, most: &str| {
        ctx.own_fault(name, ctx.t("Enter a number from {0} to {1}.").with(least).with(most))
    };
    let discount = if form.text("kind") == "fixed" {
        let amount = form.amount("/discount", currency)?.filter(|it| (1..=PRICE_MAX).contains(it));
        let fault =
            || outside("/discount", &ctx.major(1, currency), &ctx.major(PRICE_MAX, currency));
        json!({"fixed": amount.ok_or_else(fault)?})
    } else {
        let bp = form.percent("/discount")?.filter(|it| (1..=10_000).contains(it));
        json!({"percent_bp": bp.ok_or_else(|| outside("/discount", "0.01", "100"))?})
    };
    let money_max = form.amount("/money_max", currency)?;
    if money_max.is_some_and(|it| !(0..=AMOUNT_MAX).contains(&it)) {
        return Err(outside("/money_max", "0", &ctx.major(AMOUNT_MAX, currency)));
    }
    let body: PromoBody = form.body(json!({
        "code": form.optional("/code"),
        "discount": discount,
        "currency": form.optional("/currency"),
        "book_from": form.date("/book_from")?,
        "book_until": form.date("/book_until")?,
        "stay_from": form.date("/stay_from")?,
        "stay_until": form.date("/stay_until")?,
        "min_nights": form.number("/min_nights")?,
        "hotel_ids": form.all("/hotel_ids"),
        "uses_max": form.number("/uses_max")?,
        "money_max": money_max.map(|it| json!({"amount": it, "currency": currency.code()})),
    }))?;
    body.check()
}

pub async fn create(ctx: PageContext, form: Form) -> Answer {
    let Owner { caller, partner, base, .. } = Owner::of(&ctx, Operation::CreatePromoCode).await?;
    let fields = fields(&ctx, &form)?;
    if fields.code.is_none() {
        return Err(ctx.own_fault("/code", ctx.t("Enter a code.")));
    }
    let key = form.key(&caller, &(partner, fields.meaning()))?;
    let added = ctx.state.on_behalf_of(&caller).add_promo(partner, &fields, key).await;
    let added = added.map_err(|error| {
        let problem = Problem::from(error);
        if problem.code != "promo.code_taken" {
            return problem;
        }
        ctx.own_fault("/code", ctx.t("Another promotion has this code."))
    })?;
    ctx.done(base, ctx.t("The promotion {0} is created.").with(&added.made.code))
}

pub async fn change(ctx: PageContext, Path(path): Path<InPath>, form: Form) -> Answer {
    let owner = Owner::of(&ctx, Operation::UpdatePromoCode).await?;
    let promo = path.promo(&ctx, &owner)?;
    let fields = fields(&ctx, &form)?;
    let is_own =
        |ix: &HotelIx| ctx.state.reader().hotel(*ix).is_some_and(|it| it.partner == owner.partner);
    // Without a tick it would be for all hotels, which this form has not shown.
    let has_lost_all = !promo.draft.hotels.is_empty() && !promo.draft.hotels.iter().any(is_own);
    if has_lost_all && form.all("/hotel_ids").is_empty() {
        return Err(ctx.own_fault(
            "/hotel_ids",
            ctx.t("Its hotels have another partner now. Choose others."),
        ));
    }
    let caller = ctx.state.on_behalf_of(&owner.caller);
    caller.change_promo(&promo, Some(form.version()?), &fields).await?;
    ctx.done(&owner.base, ctx.t("The promotion {0} is saved.").with(&promo.code))
}

pub async fn remove(ctx: PageContext, Path(path): Path<InPath>, form: Form) -> Answer {
    let owner = Owner::of(&ctx, Operation::DeletePromoCode).await?;
    let promo = path.promo(&ctx, &owner)?;
    ctx.state.on_behalf_of(&owner.caller).remove_promo(&promo, Some(form.version()?)).await?;
    ctx.done(&owner.base, ctx.t("The promotion {0} is removed.").with(&promo.code))
}
