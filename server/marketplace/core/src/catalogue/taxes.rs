//! The tax table, which admins read and write by province.

use holdfast_api_types::error::Error;
use holdfast_api_types::page::Paging;
use holdfast_api_types::tax::{TaxesBody, TaxesView};
use holdfast_engine::command::SetTaxes;
use holdfast_engine::quote::tax::Scope;
use holdfast_engine::{Command, Verb};

use crate::app::{App, Done, OnBehalfOf};

impl App {
    /// Today's rates, and a page of the entries.
    pub fn read_taxes(&self, scope: Scope, paging: &Paging) -> Result<TaxesView, Error> {
        Ok(TaxesView::of(&self.reader().taxes(), scope, self.today_in_thailand(), paging)?)
    }
}

impl OnBehalfOf<'_> {
    /// Adds an entry; if the caller names a `version`, it must be that of the whole table.
    pub async fn set_taxes(
        self,
        scope: Scope,
        version: Option<u32>,
        body: &TaxesBody,
    ) -> Result<Done<TaxesView>, Error> {
        let (from, rates) = body.check()?;
        let set = SetTaxes { principal: self.acting(), version, scope, from, rates };
        let applied = self.app.submit(Command::plain(Verb::SetTaxes(set)), None).await?;
        let table = applied.of_kind(outcome_of!(Taxes))?;
        let today = self.app.today_in_thailand();
        Ok(table.with(TaxesView::of(&table.made, scope, today, &Paging::default())?))
    }
}
