//! The taxes of the country and of each province: today's rates, their history, and a new entry.

use holdfast_api_types::gazetteer::Province;
use holdfast_api_types::tax::{TaxLine, TaxesBody, TaxesView, scope_named};
use holdfast_engine::Night;
use holdfast_engine::limits::{FEE_BP_MAX, SERVICE_BP_MAX, VAT_BP_MAX};
use holdfast_engine::quote::tax::{Scope, Table};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/taxes.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    table: &'a Table,
    scope: Scope,
    taxes: TaxesView,
    today: Night,
}

pub fn router() -> Router {
    Router::new().route("/admin/taxes", get(page).post(save))
}

async fn page(ctx: PageContext) -> Answer {
    ctx.may(Operation::GetTaxes).await?;
    let scope = ctx.param("province").map_or(Ok(Scope::Country), |it| scope_named(&it))?;
    let taxes = ctx.state.read_taxes(scope, &ctx.query(&["cursor"])?)?;
    let table = ctx.state.reader().taxes();
    ctx.render(&Page {
        ctx: &ctx,
        table: &table,
        scope,
        taxes,
        today: ctx.state.today_in_thailand(),
    })
}

impl Page<'_> {
    fn place(&self) -> &'static str {
        match self.scope {
            Scope::Country => self.ctx.t("The whole country"),
            Scope::Province(code) => self.ctx.province(code),
        }
    }

    /// Codes and names, by name.
    fn provinces(&self, only_with_entries: bool) -> Vec<(String, &'static str)> {
        let has_entries = |it: &Province| {
            self.table.entries().iter().any(|entry| entry.scope == Scope::Province(it.code))
        };
        let all = self.ctx.provinces().into_iter();
        let all = all.filter(|(it, _)| !only_with_entries || has_entries(it));
        all.map(|(it, name)| (it.iso(), name)).collect()
    }

    fn share(&self, bp: impl Into<Option<u16>>) -> String {
        bp.into().map_or_else(|| "–".to_owned(), |bp| format!("{}%", percent(bp)))
    }

    fn lines(&self) -> [(String, &'static str); 3] {
        [
            (self.ctx.code(TaxLine::Room), self.ctx.t("Room price")),
            (self.ctx.code(TaxLine::ServiceCharge), self.ctx.t("Service charge")),
            (self.ctx.code(TaxLine::ProvincialFee), self.ctx.t("Provincial fee")),
        ]
    }

    fn covered(&self, covers: &[TaxLine]) -> String {
        let is_covered = |code: &String| covers.iter().any(|line| self.ctx.code(line) == *code);
        let lines = self.lines().into_iter().filter(|(code, _)| is_covered(code));
        lines.map(|(_, label)| label).collect::<Vec<_>>().join(", ")
    }
}

async fn save(ctx: PageContext, form: Form) -> Answer {
    let caller = ctx.may(Operation::SetTaxes).await?;
    let share = |name, most: u16| match form.percent(name)? {
        Some(bp) if !(0..=i64::from(most)).contains(&bp) => {
            let detail = ctx.t("Enter a number from {0} to {1}.").with(0).with(percent(most));
            Err(ctx.own_fault(name, detail))
        }
        bp => Ok(bp),
    };
    let body: TaxesBody = form.body(json!({
        "from": form.date("/from")?.unwrap_or_default(),
        "service_bp": share("/service_bp", SERVICE_BP_MAX)?,
        "vat_bp": share("/vat_bp", VAT_BP_MAX)?,
        "fee_bp": share("/fee_bp", FEE_BP_MAX)?,
        "vat_covers": Some(form.all("/vat_covers")).filter(|lines| !lines.is_empty()),
    }))?;
    if body.service_bp.or(body.vat_bp).or(body.fee_bp).is_none() && body.vat_covers.is_none() {
        return Err(ctx.own_fault("/service_bp", ctx.t("Enter at least one of the three rates.")));
    }
    let scope = scope_named(form.text("province"))?;
    ctx.state.on_behalf_of(&caller).set_taxes(scope, Some(form.version()?), &body).await?;
    let from = ctx.date(&body.from);
    ctx.done(form.page(), ctx.t("The new rates apply to check-ins from {0}.").with(from))
}
