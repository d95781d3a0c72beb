//! The reference rates: as they are, and replaced by the ECB's file or by hand.

use futures_util::TryStreamExt;
use holdfast_api_types::error::search::SearchError;
use holdfast_api_types::fx::{FxBody, FxRate, FxView, RATE_DECIMALS, ecb, typed_rate};
use holdfast_engine::Night;
use holdfast_engine::money::fx::Rates;
use holdfast_http::limits::BODY_BYTES_MAX;
use holdfast_marketplace::{Error, waits};

use crate::input::mark_of_pages;
use crate::limits::FX_NEW_ROWS;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/fx.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    fx: FxView,
    today: Night,
}

pub fn router() -> Router {
    Router::new().route("/admin/fx", get(page).post(save)).route("/admin/fx/upload", post(upload))
}

async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::GetFxRates).await?;
    ctx.render(&Page {
        ctx: &ctx,
        fx: FxView::of(&ctx.state.app.fx_rates()?),
        today: ctx.state.today_in_thailand(),
    })
}

impl Page<'_> {
    /// That of the rates in the form, so that old ones do not pass for today's.
    fn date(&self) -> String {
        self.fx.date.clone().unwrap_or_else(|| self.today.to_string())
    }
}

async fn save(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::SetFxRates).await?;
    let (fields, rates): (Vec<_>, Vec<_>) = rows(&form).into_iter().unzip();
    let body = FxBody {
        date: form.date("/date")?.unwrap_or_default(),
        source: form.text("/source").to_owned(),
        base: form.text("/base").to_uppercase(),
        rates,
    };
    let rates = body.check().map_err(|problem| at_fields(problem, &fields))?;
    ctx.state.on_behalf_of(&caller).set_fx_rates(&rates, Some(form.version()?)).await?;
    confirm(&ctx, &form, &rates)
}

/// The rows that are filled in, each with the names of its fields for the currency and the rate.
fn rows(form: &Form) -> Vec<([String; 2], FxRate)> {
    let kept = form.fields().filter_map(|(name, rate)| {
        let currency = name.strip_prefix("/kept/").filter(|_| !rate.trim().is_empty())?.to_owned();
        Some(([name, name].map(str::to_owned), FxRate { currency, rate: standard(rate) }))
    });
    let added = (0..FX_NEW_ROWS).filter_map(|row| {
        let names = ["currency", "rate"].map(|it| format!("/new/{row}/{it}"));
        let [currency, rate] = names.each_ref().map(|name| form.text(name).to_uppercase());
        (!currency.is_empty() || !rate.is_empty())
            .then(|| (names, FxRate { currency, rate: standard(&rate) }))
    });
    kept.chain(added).collect()
}

/// A rate as the API takes it. Any other text stays, for the API's check.
fn standard(text: &str) -> String {
    let rate = typed_rate(text, mark_of_pages(text, RATE_DECIMALS));
    rate.map_or_else(|| text.trim().to_owned(), |rate| rate.to_string())
}

/// Empty rows are not in the body, so its errors have other numbers than the form's rows.
fn at_fields(mut problem: Problem, fields: &[[String; 2]]) -> Problem {
    for error in &mut problem.errors {
        let field = error.pointer.strip_prefix("/rates/").and_then(|rest| {
            let (row, part) = rest.split_once('/')?;
            let [currency, rate] = fields.get(row.parse::<usize>().ok()?)?;
            Some(if part == "rate" { rate } else { currency })
        });
        if let Some(field) = field {
            error.pointer.clone_from(field);
        }
    }
    problem
}

async fn upload(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::SetFxRates).await?;
    let mut pieces = form.file()?.content.pieces;
    let mut file = Vec::new();
    while let Some(piece) = waits::outside(pieces.try_next()).await? {
        if file.len() + piece.len() > BODY_BYTES_MAX {
            let detail = ctx.t("This file is too large. Choose eurofxref.csv, which has one day.");
            return Err(ctx.own_fault("file", detail));
        }
        file.extend_from_slice(&piece);
    }
    let rates = ecb::read(&file).map_err(|problem| {
        ctx.own_fault("file", problem.in_language(ctx.language).detail.replace('`', ""))
    })?;
    match ctx.state.on_behalf_of(&caller).set_fx_rates(&rates, Some(form.version()?)).await {
        Ok(_) => confirm(&ctx, &form, &rates),
        Err(Error::Search(SearchError::RatesInFuture)) => {
            Err(ctx.own_fault("file", ctx.t("The date in this file is in the future.")))
        }
        Err(error) => Err(error.into()),
    }
}

fn confirm(ctx: &PageContext, form: &Form, rates: &Rates) -> Answer {
    ctx.done(form.page(), ctx.t("Searches now use the rates of {0}.").with(ctx.date(rates.date)))
}
