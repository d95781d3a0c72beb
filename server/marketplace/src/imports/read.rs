//! A job and its report, as any node shows them.
//!
//! **Invariant:** another partner's job looks like none.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream, StreamExt, TryStreamExt};
use holdfast_api_types::ari::format::Choices;
use holdfast_api_types::error::Thing;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::{CellChange, ImportSummary, ImportView, ProgressView, ReportView};
use holdfast_api_types::instant;
use holdfast_api_types::page::{self, Paging};
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::ImportId;
use tokio::task::yield_now;

use crate::Error;
use crate::imports::findings::Findings;
use crate::imports::job::{Job, Page};
use crate::imports::limits::{ENDED_MS_KEPT, REPORTS_SENT_MAX, REPORTS_SENT_PER_PARTNER_MAX};
use crate::imports::queue::Quota;
use crate::imports::{Imports, conversion, files, report};

const SENT: Quota =
    Quota { per_partner: REPORTS_SENT_PER_PARTNER_MAX, all: REPORTS_SENT_MAX, bytes: 0 };

impl Job {
    pub fn into_summary(self, id: ImportId) -> ImportSummary {
        ImportSummary {
            id: id.to_string(),
            status: self.status(),
            dry_run: self.dry_run,
            created_at: instant::utc(self.created_ms),
            counts: self.progress.counts.0,
        }
    }
}

impl Imports {
    /// With English texts.
    pub async fn view(&self, caller: &Principal, id: ImportId) -> Result<ImportView, Error> {
        let mut job = self.own_job(caller, id).await?;
        let page: Page = self.app.row(Page::id(id.0, 0))?.unwrap_or_default();
        let findings: Option<Findings> = self.app.row(id)?;
        let mut understood = findings.and_then(|findings| findings.understood.0);
        let counts = &mut job.progress.counts.0;
        let mut warnings = std::mem::take(&mut counts.warnings);
        for warning in understood.iter_mut().flat_map(|it| it.warnings.drain(..)) {
            *counts.warnings_total.get_or_insert(0) += 1;
            warnings.push(warning);
        }
        let end = job.end.as_ref();
        let bytes_read = job.progress.bytes_read;
        Ok(ImportView {
            id: id.to_string(),
            hotel_id: job.hotel.to_string(),
            status: job.status(),
            dry_run: job.dry_run,
            all_or_none: job.is_all_or_none(&self.app)?,
            understood,
            warnings,
            created_at: instant::utc(job.created_ms),
            ended_at: end.map(|end| instant::utc(end.at_ms)),
            progress: ProgressView { bytes: job.file.bytes, bytes_read },
            counts: job.progress.counts.0,
            errors: page.errors.0,
            failure: end.and_then(|end| end.failure.0.clone()),
            changes_total: end.filter(|_| job.dry_run).map(|end| end.report.changes),
            changes: job.dry_run.then_some(page.changes.0),
            report: end.map(|end| ReportView {
                url: format!("/v1/imports/{id}/report"),
                truncated: end.report.is_truncated,
                expires_at: instant::utc(end.at_ms + ENDED_MS_KEPT),
            }),
        })
    }

    /// The same, but a job of another hotel is not found either.
    pub async fn view_at_hotel(
        &self,
        caller: &Principal,
        hotel: &Hotel,
        id: ImportId,
    ) -> Result<ImportView, Error> {
        let view = self.view(caller, id).await?;
        let is_its_own = view.hotel_id == hotel.id.to_string();
        is_its_own.then_some(view).ok_or(Error::NotFound(Thing::Import))
    }

    /// The length of the report, and its bytes.
    pub async fn report(
        self: Arc<Self>,
        caller: &Principal,
        id: ImportId,
    ) -> Result<(u64, BoxStream<'static, std::io::Result<Bytes>>), Error> {
        let mut job = self.own_job(caller, id).await?;
        if job.end.is_none() {
            self.app.catch_up().await?;
            job = self.own_job(caller, id).await?;
        }
        let file = job.end.ok_or(ImportError::NotEnded)?.report.file;
        let transfer = self.sending.begin(&SENT, (job.share, 0))?;
        let mut chunks = file.chunks();
        let mut start = vec![Bytes::from(report::HEADER)];
        // Before the reply begins, so that a missing report gets a status.
        if let Some(first) = chunks.next() {
            start.push(match self.files.read(first).await {
                Err(files::Error::Lost) => return Err(ImportError::FileLost.into()),
                read => read.map_err(files::storage_error)?,
            });
        }
        let rest = stream::iter(chunks).then(move |chunk| {
            let imports = Arc::clone(&self);
            let _until_the_end = &transfer;
            async move { imports.files.read(chunk).await.map_err(std::io::Error::other) }
        });
        let bytes = report::HEADER.len() as u64 + file.bytes;
        Ok((bytes, stream::iter(start).map(Ok).chain(rest).boxed()))
    }

    /// The report as `.xlsx`.
    pub async fn report_workbook(
        self: Arc<Self>,
        caller: &Principal,
        id: ImportId,
    ) -> Result<Vec<u8>, Error> {
        let (_, mut pieces) = self.report(caller, id).await?;
        let whole = async {
            let mut text = Vec::new();
            while let Some(piece) = pieces.try_next().await.map_err(|_| ImportError::Storage)? {
                text.extend_from_slice(&piece);
            }
            Ok::<_, Error>(text)
        };
        let made = conversion::run(whole, |text| holdfast_workbooks::report(&text)).await?;
        Ok(made.ok_or(Error::Internal)??)
    }

    /// A page of the jobs of a hotel that the caller manages, newest first. It reads all jobs, so run
    /// it as bulk work.
    pub fn of_hotel(
        &self,
        hotel: &Hotel,
        paging: &Paging,
    ) -> Result<page::Page<(ImportId, Job)>, Error> {
        let is_own = |job: &Job| job.hotel == hotel.id && job.partner == hotel.partner;
        let own = self.app.rows::<Job>(None).filter(|(_, job)| is_own(job));
        let own = own.map(|(id, job)| (page::newest_first(job.created_ms, id.0), (id, job)));
        Ok(page::of_ids(paging, own)?)
    }

    /// Some of the changes in the report of a dry run, by their position.
    pub async fn changes(
        self: Arc<Self>,
        caller: &Principal,
        id: ImportId,
        wanted: Range<usize>,
    ) -> Result<Vec<CellChange>, Error> {
        let (_, mut pieces) = self.report(caller, id).await?;
        let mut changes = report::Changes::new(wanted);
        while !changes.is_complete()
            && let Some(piece) = pieces.try_next().await.map_err(|_| ImportError::Storage)?
        {
            changes.read(&piece);
            yield_now().await;
        }
        Ok(changes.found)
    }

    /// What the sender of a job has declared about its file.
    pub async fn choices(&self, caller: &Principal, id: ImportId) -> Result<Choices, Error> {
        self.own_job(caller, id).await?.choices(&self.app)
    }

    pub(crate) async fn own_job(&self, caller: &Principal, id: ImportId) -> Result<Job, Error> {
        let is_own = |job: &Job| caller.acting().acts_for(job.partner);
        if let Some(job) = self.app.row(id)?.filter(is_own) {
            return Ok(job);
        }
        // Another node may have just accepted it.
        self.app.catch_up().await?;
        self.app.row(id)?.filter(is_own).ok_or(Error::NotFound(Thing::Import))
    }
}
