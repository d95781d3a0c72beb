//! All nights of a calendar as numbers, for its script, which draws only those in sight.

use std::collections::BTreeMap;

use axum::Json;
use holdfast_api_types::calendar::edit::Field;
use holdfast_engine::ids::HotelId;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::money::iso4217;
use holdfast_marketplace::inventory::{Row, Stored};
use serde::Serialize;

use super::labels::{RowWords, label};
use super::sheet::Sheet;
use crate::prelude::*;

type Counter = fn(Cell, Given) -> u32;

/// What the calendar shows of a room type and does not write.
const COUNTERS: [(&str, Counter); 5] = [
    ("sold", |cell, _| cell.sold()),
    ("held", |cell, _| cell.held()),
    ("blocked", |cell, _| cell.blocked()),
    ("overbook", |cell, _| cell.overbook()),
    ("out_of_order", |_, given| given.out_of_order),
];

#[derive(Serialize)]
struct Calendar {
    /// In days since 1970.
    first: u16,
    nights: usize,
    /// The decimals of the currency.
    decimals: u8,
    words: BTreeMap<&'static str, &'static str>,
    rows: Vec<RowView>,
}

#[derive(Serialize)]
struct RowView {
    key: String,
    kind: &'static str,
    name: String,
    full_name: String,
    note: String,
    is_derived: bool,
    /// The fields of its checksum, in order.
    written: Vec<&'static str>,
    /// Those of a rate plan, for nights without limits of their own.
    defaults: BTreeMap<&'static str, i64>,
    /// For each field: a number of nights, their value, the next number, and so on.
    runs: BTreeMap<&'static str, Vec<i64>>,
}

pub async fn read(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::GetInventory).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let outer = ctx.clone();
    let read = async move {
        let sheet = Sheet::of(&ctx, hotel);
        let calendar = Calendar {
            first: sheet.nights.from.0,
            nights: sheet.nights.iter().count(),
            decimals: iso4217::exponent(sheet.hotel.draft.currency).unwrap_or(0),
            words: words(&ctx),
            rows: sheet.rows.iter().map(|row| view(&ctx, &sheet, row)).collect(),
        };
        Ok(Json(calendar).into_response())
    };
    outer.in_bulk(read).await
}

fn words(ctx: &PageContext) -> BTreeMap<&'static str, &'static str> {
    let names = Field::ALL.map(Field::name).into_iter().chain(COUNTERS.map(|(name, _)| name));
    let labels = names.chain(["available", "overlaid"]).map(|name| (name, label(ctx, name)));
    let others = [
        ("open", ctx.t("On sale")),
        ("shut", ctx.t("Closed")),
        ("no_price", ctx.t("No price")),
        ("short", ctx.t("Overbooked")),
        ("changed", ctx.t("Changed by somebody else")),
        ("pending", ctx.t("Saving…")),
        ("rows", ctx.t("Selected rows: {0}")),
    ];
    labels.chain(others).collect()
}

fn view(ctx: &PageContext, sheet: &Sheet, row: &Row) -> RowView {
    let stored = row.read(ctx.state.reader(), sheet.nights);
    let of = |value: &dyn Fn(Stored) -> i64| {
        let values: Vec<_> = stored.iter().map(|(_, it)| value(*it)).collect();
        values.chunk_by(i64::eq).flat_map(|run| [run.len() as i64, run[0]]).collect::<Vec<_>>()
    };
    let written = row.fields().iter().map(|field| (field.name(), of(&|it| it.get(*field))));
    let (mut runs, mut defaults) = (written.collect::<BTreeMap<_, _>>(), BTreeMap::new());
    match row {
        Row::Hotel(_) => {}
        Row::Room(_) => runs.extend(COUNTERS.map(|(name, count)| {
            (
                name,
                of(&|it| {
                    if let Stored::Room(cell, given) = it { count(cell, given).into() } else { 0 }
                }),
            )
        })),
        Row::Plan(_, plan) => {
            runs.insert(
                "overlaid",
                of(&|it| matches!(it, Stored::Plan(word) if word.overlaid()).into()),
            );
            let limits = Stored::Plan(plan.draft.rules.limits());
            defaults.extend(Field::LIMITS.map(|field| (field.name(), limits.get(field))));
        }
    }
    RowView {
        key: row.key(),
        kind: row.kind(),
        name: row.name(ctx).to_owned(),
        full_name: row.full_name(ctx),
        note: row.note(ctx, sheet.hotel.draft.currency.code()),
        is_derived: row.is_derived(),
        written: row.fields().iter().map(|field| field.name()).collect(),
        defaults,
        runs,
    }
}
