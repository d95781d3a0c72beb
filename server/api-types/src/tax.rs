//! Taxes of a province or of the country, from a given night on.

use holdfast_engine::Night;
use holdfast_engine::limits::{FEE_BP_MAX, SERVICE_BP_MAX, VAT_BP_MAX};
use holdfast_engine::quote::tax::{Entry, Rates, Scope, Table, Taxes, VatOn};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::Check;
use super::page;
use super::page::{Page, Paging};
use super::stay::check_night;
use crate::gazetteer::Gazetteer;
use crate::problem::Problem;

/// New tax rates; rates that are left out stay as they are, or as in the whole country.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TaxesBody {
    /// The first check-in date to which the rates apply.
    #[schema(example = "2027-01-01", format = Date)]
    pub from: String,
    /// Basis points of the room, 0 to 3,000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_bp: Option<u16>,
    /// Basis points of the components that VAT covers, 0 to 3,000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_bp: Option<u16>,
    /// Basis points of the room, 0 to 300.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = 100)]
    pub fee_bp: Option<u16>,
    /// Components of the price that VAT covers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_covers: Option<Vec<TaxLine>>,
}

/// A component of a price that VAT may cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TaxLine {
    Room,
    ServiceCharge,
    ProvincialFee,
}

const LINES: [(TaxLine, VatOn); 3] = [
    (TaxLine::Room, VatOn::ROOM),
    (TaxLine::ServiceCharge, VatOn::SERVICE),
    (TaxLine::ProvincialFee, VatOn::FEE),
];

/// An entry of the tax table, with the version that added it.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct TaxEntryView {
    pub version: u32,
    /// `country` or `province`.
    pub scope: &'static str,
    #[serde(flatten)]
    pub body: TaxesBody,
}

/// The taxes for a check-in today.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct TaxesView {
    /// `country`, or a province's ISO 3166-2 code.
    #[schema(example = "TH-83")]
    pub province: String,
    /// Version of the whole table.
    pub version: u32,
    pub service_bp: u16,
    pub vat_bp: u16,
    pub fee_bp: u16,
    pub vat_covers: Vec<TaxLine>,
    /// All entries for the province and the country, newest first.
    pub entries: Vec<TaxEntryView>,
    /// `null` on the last page.
    pub next_cursor: Option<String>,
}

/// `country`, or a province by its code or name.
pub fn scope_named(text: &str) -> Result<Scope, Problem> {
    if text == "country" {
        return Ok(Scope::Country);
    }
    let province = Gazetteer::get().province_named(text);
    province.map(|it| Scope::Province(it.code)).ok_or_else(|| Problem::not_found("province"))
}

fn lines(vat_on: VatOn) -> Vec<TaxLine> {
    LINES.iter().filter(|line| vat_on.covers(line.1)).map(|line| line.0).collect()
}

impl TaxesBody {
    pub fn check(&self) -> Result<(Night, Rates), Problem> {
        let mut check = Check::new();
        let from = check_night("/from", &self.from, &mut check);
        let bounds = [
            ("/service_bp", self.service_bp, SERVICE_BP_MAX),
            ("/vat_bp", self.vat_bp, VAT_BP_MAX),
            ("/fee_bp", self.fee_bp, FEE_BP_MAX),
        ];
        for (pointer, share, most) in bounds {
            check.range(pointer, share.unwrap_or(0), 0..=most);
        }
        let covers = |covered: &Vec<TaxLine>| {
            let bits = LINES.iter().filter(|line| covered.contains(&line.0)).map(|line| line.1.0);
            VatOn(bits.fold(0, |all, bit| all | bit))
        };
        let rates = Rates {
            service_bp: self.service_bp,
            vat_bp: self.vat_bp,
            fee_bp: self.fee_bp,
            vat_on: self.vat_covers.as_ref().map(covers),
        };
        if rates == Rates::default() {
            check.fault("", "taxes.empty", "requires at least one rate");
        }
        check.finish()?;
        Ok((from, rates))
    }

    fn of(entry: &Entry) -> Self {
        Self {
            from: entry.from.to_string(),
            service_bp: entry.rates.service_bp,
            vat_bp: entry.rates.vat_bp,
            fee_bp: entry.rates.fee_bp,
            vat_covers: entry.rates.vat_on.map(lines),
        }
    }
}

impl TaxesView {
    /// Includes a page of entries.
    pub fn of(table: &Table, scope: Scope, today: Night, paging: &Paging) -> Result<Self, Problem> {
        let (province, now) = match scope {
            // Codes without a province see only the country's entries.
            Scope::Country => ("country".to_owned(), table.country(today)),
            Scope::Province(code) => (format!("TH-{code:02}"), table.now(code, today)),
        };
        let Taxes { service_bp, vat_bp, fee_bp, vat_on } = now;
        let page = entries(table, scope, paging)?;
        Ok(Self {
            province,
            version: table.version(),
            service_bp,
            vat_bp,
            fee_bp,
            vat_covers: lines(vat_on),
            entries: page.items,
            next_cursor: page.next_cursor,
        })
    }
}

fn entries(table: &Table, scope: Scope, paging: &Paging) -> Result<Page<TaxEntryView>, Problem> {
    let most = page::limit(paging.limit)?;
    let last = paging.cursor.as_deref().map(page::decode_cursor::<4>).transpose()?;
    let last = last.map(u32::from_be_bytes);
    let is_mine = |entry: &&Entry| entry.scope == scope || entry.scope == Scope::Country;
    let rest = table.entries().iter().rev().filter(is_mine);
    let rest = rest.filter(|entry| last.is_none_or(|last| entry.version < last));
    let view = |entry: &Entry| TaxEntryView {
        version: entry.version,
        scope: if entry.scope == Scope::Country { "country" } else { "province" },
        body: TaxesBody::of(entry),
    };
    Ok(page::cut(most, rest.map(|entry| (entry.version.to_be_bytes(), view(entry)))))
}
