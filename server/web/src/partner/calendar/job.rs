//! The page of one import: its progress, how its file was read, its rejected rows, and what a dry
//! run would change.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::Path;
use holdfast_api_types::import::{CellChange, ImportView, LineError};
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::ImportId;
use holdfast_engine::money::Amount;

use super::changes::Changes;
use super::import::{download, download_workbook};
use super::labels::column_letters;
use super::understood::{Correction, Summary};
use crate::limits::IMPORT_CHANGES_SHOWN_MAX;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/calendar/job.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    job: &'a ImportView,
    /// The file of a dry run, while it can be imported.
    file: Option<String>,
    summary: Option<Summary<'a>>,
    correction: Option<Correction<'a>>,
    changes: Vec<CellChange>,
    /// From 1.
    page: usize,
}

/// A job of a hotel that the caller manages.
pub async fn own_job(
    ctx: &PageContext,
    caller: &Principal,
    hotel: &str,
    job: &str,
) -> Result<(Arc<Hotel>, ImportId, ImportView), Problem> {
    let hotel = hotel.parse().map_err(|_| Problem::not_found("hotel"))?;
    let hotel = ctx.state.on_behalf_of(caller).own_hotel(hotel)?;
    let id = job.parse().map_err(|_| Problem::not_found("import"))?;
    let view = ctx.state.imports.view_at_hotel(caller, &hotel, id).await?;
    Ok((hotel, id, view.in_language(ctx.language)))
}

pub async fn page(ctx: PageContext, Path((hotel, job)): Path<(String, String)>) -> Answer {
    let caller = ctx.may(Operation::GetImport).await?;
    let (hotel, id, mut job) = own_job(&ctx, &caller, &hotel, &job).await?;
    let file = match ctx.param("file").and_then(|file| file.parse().ok()) {
        Some(id) if ctx.state.imports.has_upload(hotel.partner, id)? => Some(id.to_string()),
        _ => None,
    };
    let chosen = ctx.state.imports.choices(&caller, id).await?;
    let total = usize::try_from(job.changes_total.unwrap_or(0)).unwrap_or(0);
    let pages = 1..=total.div_ceil(IMPORT_CHANGES_SHOWN_MAX);
    let page = ctx.param("page").and_then(|it| it.parse().ok()).filter(|it| pages.contains(it));
    let page = page.unwrap_or(1);
    let mut changes = job.changes.take().unwrap_or_default();
    let wanted = (page - 1) * IMPORT_CHANGES_SHOWN_MAX..total.min(page * IMPORT_CHANGES_SHOWN_MAX);
    if wanted != (0..changes.len()) && job.ended_at.is_some() {
        let imports = Arc::clone(&ctx.state.imports);
        let read = async move { imports.changes(&caller, id, wanted).await.map_err(Problem::from) };
        changes = ctx.in_bulk(Box::pin(read)).await?;
    }
    let summary = job.understood.as_ref().map(|understood| Summary { ctx: &ctx, understood });
    let correction = file.as_ref().and_then(|file| Correction::of(&ctx, &job, file, &chosen));
    ctx.render(&Page {
        ctx: &ctx,
        hotel: &hotel,
        job: &job,
        file,
        summary,
        correction,
        changes,
        page,
    })
}

pub async fn report(ctx: PageContext, Path((hotel, job)): Path<(String, String)>) -> Answer {
    let caller = ctx.may(Operation::GetImportReport).await?;
    let (_, id, _) = own_job(&ctx, &caller, &hotel, &job).await?;
    let imports = Arc::clone(&ctx.state.imports);
    if ctx.param("format").is_some_and(|format| format == "xlsx") {
        let made = ctx.state.detached(async move { imports.report_workbook(&caller, id).await });
        return Ok(download_workbook(&format!("report-{id}"), made.await?));
    }
    let (_, pieces) = ctx.state.detached(async move { imports.report(&caller, id).await }).await?;
    Ok(download(&format!("report-{id}"), Body::from_stream(pieces)))
}

impl Page<'_> {
    fn title(&self) -> &'static str {
        if self.job.dry_run {
            self.ctx.t("Check of a file")
        } else {
            self.ctx.t("Import of a file")
        }
    }

    fn total(&self) -> u64 {
        self.job.changes_total.unwrap_or(0)
    }

    /// The positions of the first and the last change on this page, from 1.
    fn shown(&self) -> (usize, usize) {
        let before = (self.page - 1) * IMPORT_CHANGES_SHOWN_MAX;
        (before + 1, before + self.changes.len())
    }

    fn has_next(&self) -> bool {
        self.changes.len() == IMPORT_CHANGES_SHOWN_MAX && (self.shown().1 as u64) < self.total()
    }

    /// As a spreadsheet names it, with the name in its first row.
    fn column(&self, error: &LineError) -> String {
        let letters = column_letters(error.column.unwrap_or(0));
        match (letters.as_str(), error.pointer.trim_start_matches('/')) {
            ("", name) | (name, "") => name.to_owned(),
            (letters, name) => format!("{letters} ({name})"),
        }
    }

    fn table(&self) -> Changes<'_> {
        Changes { ctx: self.ctx, hotel: self.hotel, changes: &self.changes }
    }
}
