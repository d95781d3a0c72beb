//! The taxes of the country and of each province: today's rates, their history, and a new entry.

use holdfast_api::doors::taxes::{scope_of, today};
use holdfast_app::catalogue::set_taxes;
use holdfast_app::gazetteer::Province;
use holdfast_contract::tax::{TaxLine, TaxesBody, TaxesView};
use holdfast_engine::Night;
use holdfast_engine::command::SetTaxes;
use holdfast_engine::limits::{FEE_BP_MAX, SERVICE_BP_MAX, VAT_BP_MAX};
use holdfast_engine::quote::tax::{Scope, Table};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "admin/taxes.html")]
struct Page<'a> {
    v: &'a Visit,
    table: &'a Table,
    scope: Scope,
    taxes: TaxesView,
    today: Night,
}

pub fn router() -> Router {
    Router::new().route("/admin/taxes", get(page).post(save))
}

async fn page(v: Visit) -> Answer {
    v.may("get /v1/admin/taxes/{province}").await?;
    let scope = v.param("province").map_or(Ok(Scope::Country), |it| scope_of(&it))?;
    let (table, today) = (v.state.reader().taxes(), today(&v.state));
    let taxes = TaxesView::of(&table, scope, today, &v.query(&["cursor"])?)?;
    v.render(&Page { v: &v, table: &table, scope, taxes, today })
}

impl Page<'_> {
    fn place(&self) -> &'static str {
        match self.scope {
            Scope::Country => self.v.t("The whole country"),
            Scope::Province(code) => self.v.province(code),
        }
    }

    /// Codes and names, by name.
    fn provinces(&self, only_with_entries: bool) -> Vec<(String, &'static str)> {
        let has_entries = |it: &Province| {
            self.table.entries().iter().any(|entry| entry.scope == Scope::Province(it.code))
        };
        let all = self.v.provinces().into_iter();
        let all = all.filter(|(it, _)| !only_with_entries || has_entries(it));
        all.map(|(it, name)| (it.iso(), name)).collect()
    }

    fn share(&self, bp: impl Into<Option<u16>>) -> String {
        bp.into().map_or_else(|| "–".to_owned(), |bp| format!("{}%", percent(bp)))
    }

    fn lines(&self) -> [(String, &'static str); 3] {
        [
            (self.v.code(TaxLine::Room), self.v.t("Room price")),
            (self.v.code(TaxLine::ServiceCharge), self.v.t("Service charge")),
            (self.v.code(TaxLine::ProvincialFee), self.v.t("Provincial fee")),
        ]
    }

    fn covered(&self, covers: &[TaxLine]) -> String {
        let is_covered = |code: &String| covers.iter().any(|line| self.v.code(line) == *code);
        let lines = self.lines().into_iter().filter(|(code, _)| is_covered(code));
        lines.map(|(_, label)| label).collect::<Vec<_>>().join(", ")
    }
}

async fn save(v: Visit, form: Form) -> Answer {
    let caller = v.may("put /v1/admin/taxes/{province}").await?;
    let share = |name, most: u16| match form.decimal(name, 2)? {
        Some(bp) if !(0..=i64::from(most)).contains(&bp) => {
            let detail = v.t("Enter a number from {0} to {1}.").with(0).with(percent(most));
            Err(v.own_fault(name, detail))
        }
        bp => Ok(bp),
    };
    let body: TaxesBody = form.body(json!({
        "from": form.text("/from"),
        "service_bp": share("/service_bp", SERVICE_BP_MAX)?,
        "vat_bp": share("/vat_bp", VAT_BP_MAX)?,
        "fee_bp": share("/fee_bp", FEE_BP_MAX)?,
        "vat_covers": Some(form.all("/vat_covers")).filter(|lines| !lines.is_empty()),
    }))?;
    if body.service_bp.or(body.vat_bp).or(body.fee_bp).is_none() && body.vat_covers.is_none() {
        return Err(v.own_fault("/service_bp", v.t("Enter at least one of the three rates.")));
    }
    let (scope, (from, rates)) = (scope_of(form.text("province"))?, body.check()?);
    let taxes =
        SetTaxes { principal: caller.acting(), version: Some(form.version()?), scope, from, rates };
    set_taxes(v.state.app(), taxes).await?;
    v.done(form.page(), v.t("The new rates apply to check-ins from {0}.").with(v.date(from)))
}
