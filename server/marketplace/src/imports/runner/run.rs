//! One run of a job: claim it, send its lines step by step, write its report.
//!
//! Each step is a transaction that requires the job as this run last wrote it. **Invariant:** of
//! two runs, such as an old and a new leader's, only the one that claimed last can write.

mod all_or_none;

use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::error::{Thing, Unavailable};
use holdfast_api_types::import::Failure;
use holdfast_api_types::limits::IMPORT_LISTED_MAX;
use holdfast_api_types::organisation::Status;
use holdfast_engine::ari::Line;
use holdfast_engine::command::{Allot, Along};
use holdfast_engine::dry_run::DryRun;
use holdfast_engine::ids::{HotelIx, ImportId, UserId};
use holdfast_engine::{Feature, Outcome};
use tokio::sync::Mutex;
use tokio::task::{spawn_blocking, yield_now};

use self::all_or_none::{Trial, remove_staged};
use super::lines::Lines;
use super::results::Results;
use crate::catalogue::partners::read_status;
use crate::imports::job::{End, Job, Outcomes, Page, Progress};
use crate::imports::limits::{JOB_PATIENCE_MS, REPORT_ERRORS_MAX};
use crate::imports::queue::Queue;
use crate::imports::report::Reporter;
use crate::imports::stored::Json;
use crate::imports::{Imports, files};
use crate::inventory::Source;
use crate::registry::{Row, Transaction};
use crate::{Error, origin};

const PAGES: usize = REPORT_ERRORS_MAX.div_ceil(IMPORT_LISTED_MAX);

pub struct Run<'a> {
    imports: &'a Imports,
    job: Job,
    results: Results,
    /// How many errors the registry has.
    errors_saved: usize,
    copy: Option<Box<DryRun>>,
    /// Of a job that writes all rows or none, until it has written them.
    trial: Option<Trial>,
}

impl<'a> Run<'a> {
    /// Takes a job over. A dry run or a trial starts again, because its copy of the hotel is gone.
    pub async fn claim(imports: &'a Imports, id: ImportId) -> Result<Self, Error> {
        let claimed = imports.app.transact(|transaction| {
            let job = transaction.get::<Job>(id)?.filter(|job| job.end.is_none());
            let mut job = job.ok_or(Error::VersionMismatch)?;
            let may_warn = imports.app.reader().has(Feature::CalendarHistory);
            let mut results = Results { may_warn, ..Results::default() };
            let trial = Trial::of(&job, &imports.app)?;
            if job.dry_run || job.step == 0 || trial.is_some() {
                job.progress = Progress::default();
                remove_staged(transaction, &imports.app, id.0);
                transaction.put(id, &Outcomes::default());
            } else {
                results.outcomes = transaction.get::<Outcomes>(id)?.unwrap_or_default().0;
                for number in 0..PAGES {
                    let Some(page) = transaction.get::<Page>(Page::id(id.0, number))? else {
                        break;
                    };
                    results.errors.extend(page.errors.0);
                }
            }
            job.step += 1;
            transaction.put(id, &job);
            Ok::<_, Error>((job, results, trial))
        });
        let (job, results, trial) = claimed.await?.made;
        Ok(Self { imports, job, errors_saved: results.errors.len(), results, copy: None, trial })
    }

    /// Runs the job to its end. Holds `turn` while lines are on their way to the log.
    pub async fn complete(mut self, turn: &Mutex<()>) -> Result<(), Error> {
        let failure = match self.job.origin {
            Some(origin) => origin::scope(origin, self.write_file(turn)).await?,
            None => self.write_file(turn).await?,
        };
        self.end(failure).await
    }

    /// Reads the file from the job's position to its end, or to a failure.
    async fn send_all(&mut self, turn: &Mutex<()>) -> Result<Option<Failure>, Error> {
        let mut file = Lines::of(self.imports, &self.job)?;
        while file.end.is_none() {
            if !self.imports.app.node().leads() {
                return Err(Error::Unavailable(Unavailable::NoLeader));
            }
            let rows = file.batch().await;
            self.results.header = file.header();
            let (rows, hotel) = match (rows, self.hotel()) {
                (Ok(rows), Ok(hotel)) => (rows, hotel),
                (_, Err(error)) => return Ok(Some(error.into())),
                (Err(files::Error::Lost), _) => return Ok(Some(ImportError::FileLost.into())),
                (Err(_), _) if self.is_overdue() => return Ok(Some(ImportError::Storage.into())),
                (Err(error), _) => return Err(files::storage_error(error)),
            };
            file.record_survey().await?;
            let progress = &mut self.job.progress;
            let is_next_chunk = progress.bytes_read < file.bytes_read;
            progress.bytes_read = file.bytes_read;
            self.results.settle(progress);
            let mut lines = self.results.note(rows, progress);
            if self.trial.is_some() {
                if !self.try_and_stage(hotel, lines, is_next_chunk, turn).await? {
                    return Ok(Some(ImportError::TooManyRows.into()));
                }
                continue;
            }
            if self.job.dry_run {
                self.try_out(hotel, std::mem::take(&mut lines)).await?;
            }
            // The errors of several batches would not fit in one command.
            let has_errors = self.errors_saved < self.results.errors.len();
            if is_next_chunk || has_errors || !lines.is_empty() {
                let _turn = turn.lock().await;
                self.step(lines).await?;
            }
            yield_now().await;
        }
        let broken = file.end.and_then(Result::err);
        Ok(broken.map(|why| Failure { code: why.code, detail: why.detail }))
    }

    /// The hotel, while the job may write to it.
    fn hotel(&self) -> Result<HotelIx, Error> {
        let app = &self.imports.app;
        if app.partner_status(self.job.partner) == Status::Suspended {
            return Err(ImportError::Suspended.into());
        }
        let hotel = app.reader().hotel_by_id(self.job.hotel);
        let own = hotel.filter(|hotel| hotel.partner == self.job.partner);
        own.map(|hotel| hotel.ix).ok_or(Error::NotFound(Thing::Hotel))
    }

    fn is_overdue(&self) -> bool {
        self.imports.app.now_ms().since(self.job.created_ms) > JOB_PATIENCE_MS
    }

    fn allot(&self, lines: Vec<Line>) -> Allot {
        Source::unnumbered(self.job.partner, self.job.principal).allot(lines)
    }

    /// Applies lines to the copy of the hotel, which the first call makes.
    async fn try_out(&mut self, hotel: HotelIx, lines: Vec<Line>) -> Result<(), Error> {
        let app = self.imports.app.clone();
        let copy = self.copy.take();
        let allot = self.allot(lines);
        let tried = spawn_blocking(move || {
            let new = || DryRun::of(app.reader(), hotel, app.now_ms()).map(Box::new);
            copy.or_else(new).map(|mut copy| (copy.apply(allot), copy))
        });
        match tried.await {
            Ok(Some((Outcome::Allotted(outcomes), copy))) => {
                (self.results.outcomes, self.copy) = (outcomes.to_vec(), Some(copy));
                Ok(())
            }
            _ => Err(Error::Internal),
        }
    }

    /// Writes lines, the progress that covers them, and the errors so far.
    async fn step(&mut self, lines: Vec<Line>) -> Result<(), Error> {
        self.job.step += 1;
        let job = &self.job;
        let errors = &self.results.errors;
        let written = self.imports.app.attempt(None, |transaction| {
            check_not_suspended(transaction, job)?;
            for (number, errors) in errors.chunks(IMPORT_LISTED_MAX).enumerate() {
                if number * IMPORT_LISTED_MAX + errors.len() > self.errors_saved {
                    let page = Page { errors: Json(errors.to_vec()), ..Page::default() };
                    transaction.put(Page::id(job.file.id, number), &page);
                }
            }
            if !lines.is_empty() {
                let allot = self.allot(lines.clone());
                let outcomes = Outcomes::key(ImportId(job.file.id));
                transaction.along(Along::Allot { allot, outcomes });
            }
            self.put_job(transaction)
        });
        if let Outcome::Allotted(outcomes) = written.await?.1.made {
            self.results.outcomes = outcomes.to_vec();
        }
        self.errors_saved = errors.len();
        Ok(())
    }

    /// The last write of a transaction: whoever sees the job also sees its errors.
    fn put_job(&self, transaction: &mut Transaction<'_>) -> Result<(), Error> {
        let job = &self.job;
        let stored = transaction.get::<Job>(ImportId(job.file.id))?;
        if stored.is_none_or(|stored| stored.step + 1 != job.step) {
            return Err(Error::VersionMismatch);
        }
        transaction.by(job.principal, UserId(job.origin.map_or(0, |origin| origin.actor)));
        transaction.put(ImportId(job.file.id), job);
        Ok(())
    }

    /// Stores the report, ends the job, and deletes its file.
    pub async fn end(mut self, failure: Option<Failure>) -> Result<(), Error> {
        let Imports { app, files, .. } = self.imports;
        self.results.settle(&mut self.job.progress);
        let failure = self.count_written(failure)?;
        let errors = &self.results.errors;
        let language = self.job.language.0;
        let lacks_errors = self.job.progress.counts.0.rejected > errors.len() as u64;
        let mut reporter = Reporter::new(files::Writer::new(files, app.mint(0)), lacks_errors);
        let worded = errors.clone().into_iter().map(|error| error.in_language(language));
        let copy = self.copy.as_deref().filter(|_| self.job.dry_run);
        if let Err(error) = reporter.write(worded, copy).await {
            files.discard(reporter.report().file.chunks().collect()).await;
            if !self.is_overdue() {
                return Err(files::storage_error(error));
            }
        }
        let id = self.job.file.id;
        let report = reporter.report();
        let errors = Json(errors.iter().take(IMPORT_LISTED_MAX).cloned().collect());
        let first = Page { errors, changes: Json(reporter.listed) };
        let result = if failure.is_some() { "failed" } else { "done" };
        self.job.progress.counts.0.complete = failure.is_none();
        self.job.end = Some(End { at_ms: app.now_ms(), failure: Json(failure), report });
        self.job.step += 1;
        let ended = app.transact(|transaction| {
            transaction.put(Page::id(id, 0), &first);
            (1..PAGES).for_each(|number| transaction.remove::<Page>(Page::id(id, number)));
            transaction.remove::<Outcomes>(ImportId(id));
            remove_staged(transaction, app, id);
            Queue::change(transaction, app, |queue| {
                queue.jobs.retain(|(_, file)| file.id != id);
                Ok(())
            })?;
            self.put_job(transaction)
        });
        ended.await?;
        metrics::counter!("holdfast_imports_total", "result" => result).increment(1);
        // With a backup, a sweep deletes it later.
        if self.imports.backup_grace_ms.get().is_none() {
            files.discard(self.job.file.chunks().collect()).await;
        }
        Ok(())
    }
}

/// The error interrupts the job, and its next run ends it.
fn check_not_suspended(transaction: &mut Transaction<'_>, job: &Job) -> Result<(), Error> {
    if read_status(transaction, job.partner)? == Status::Suspended {
        return Err(Error::PartnerStatus(Status::Suspended));
    }
    Ok(())
}
