//! Imports an uploaded file after its sender has reviewed a dry run of it.
//!
//! **Invariant:** a file is imported at most once, and only if, when it is queued, it would change
//! what its dry run has shown.

use std::sync::Arc;
use std::time::Duration;

use futures_util::TryStreamExt;
use holdfast_api_types::ari::format::Choices;
use holdfast_api_types::error::Thing;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::{ColumnMeaning, FileType, UnderstoodColumn};
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::{HotelId, ImportId, UploadId};
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use crate::Error;
use crate::imports::findings::{Circumstances, Findings};
use crate::imports::limits::{IMPORT_WAIT_MS_MAX, JOBS_LOOK_EVERY};
use crate::imports::stored::Json;
use crate::imports::{Content, ImportRequest, Imports, Instructions, Reading, Source};

/// Who imports a file, and for which of the hotels that they manage.
#[derive(Clone)]
pub struct ReviewRequest {
    pub caller: Arc<Principal>,
    pub hotel: Arc<Hotel>,
    pub language: Language,
}

/// A dry run of an upload, and the digest of the hotel's values that it ran against.
pub struct Review {
    pub upload: UploadId,
    pub job: ImportId,
    pub digest: String,
}

pub enum Verdict {
    Queued(ImportId),
    /// The file would now change something else; nothing was queued.
    ReviewAgain(Review),
    /// The dry run has warnings, which the sender has not accepted; nothing was queued.
    Warned,
}

/// What a job of an upload is for.
enum Purpose<'a> {
    /// A dry run against the hotel's values with this digest, perhaps after another one.
    Review { digest: &'a str, after: Option<ImportId> },
    /// The import itself.
    Import { is_all_or_none: bool },
}

impl Imports {
    /// Stores a file as an upload, and begins its dry run. Poll it to its end.
    pub async fn upload_for_review(
        &self,
        request: &ReviewRequest,
        file_type: FileType,
        content: Content<'_>,
        choices: Choices,
    ) -> Result<Review, Error> {
        let upload = Box::pin(self.keep(request.hotel.partner, file_type, content)).await?;
        self.review(request, upload, choices, None).await
    }

    /// Begins another dry run of an upload, with other choices than the dry run `shown`. Their
    /// `columns` are what the sender now says of the columns that `shown` has listed.
    pub async fn review_corrected(
        &self,
        request: &ReviewRequest,
        upload: UploadId,
        shown: ImportId,
        mut choices: Choices,
    ) -> Result<Review, Error> {
        let earlier = self.choices_of(request, shown).await?;
        let findings = self.app.row::<Findings>(shown)?;
        let understood = findings.and_then(|it| it.understood.0).unwrap_or_default();
        choices.sheet.take_if(|name| understood.sheets.iter().all(|sheet| sheet.name != *name));
        let said = std::mem::take(&mut choices.columns);
        // In another encoding, the headings are others too.
        if choices.charset == earlier.charset {
            choices.columns = earlier.columns;
            // What was only left as it is must not be remembered: it would never be asked about.
            let is_choice = |(subject, meaning): &(String, String)| {
                let is_other = |column: &UnderstoodColumn| {
                    column.meaning == ColumnMeaning::Asked
                        || meaning != column.field.as_deref().unwrap_or(Choices::IGNORE)
                };
                understood.questions.iter().any(|it| it.subject == *subject)
                    || understood.columns.iter().any(|it| it.heading == *subject && is_other(it))
            };
            choices.columns.extend(said.into_iter().filter(is_choice));
        }
        self.review(request, upload, choices, Some(shown)).await
    }

    async fn review(
        &self,
        request: &ReviewRequest,
        upload: UploadId,
        choices: Choices,
        after: Option<ImportId>,
    ) -> Result<Review, Error> {
        let digest = self.digest_of_hotel(&request.caller, request.hotel.id).await?;
        let purpose = Purpose::Review { digest: &digest, after };
        let job = self.queue_and_wait(request, upload, choices, purpose).await?;
        Ok(Review { upload, job, digest })
    }

    /// Queues the import, unless it would do something other than the dry run `shown` said.
    pub async fn import_reviewed(
        self: Arc<Self>,
        request: &ReviewRequest,
        shown: Review,
        is_all_or_none: bool,
        accepts_warnings: bool,
    ) -> Result<Verdict, Error> {
        let choices = self.choices_of(request, shown.job).await?;
        // An upload that is gone has been imported by an earlier click, whose job is found below.
        if self.has_upload(request.hotel.partner, shown.upload)?
            && self.has_hotel_changed(request, &shown).await?
        {
            let again =
                self.review(request, shown.upload, choices.clone(), Some(shown.job)).await?;
            let before = Arc::clone(&self).hash_of_report(&request.caller, shown.job).await?;
            let now = Arc::clone(&self).hash_of_report(&request.caller, again.job).await?;
            if now.is_none() || now != before {
                return Ok(Verdict::ReviewAgain(again));
            }
        }
        let tried = self.view(&request.caller, shown.job).await?.counts;
        if tried.warnings_total.is_some() && !accepts_warnings {
            return Ok(Verdict::Warned);
        }
        // Before rules 2, a file whose dry run has rejected nothing is written row by row.
        let is_clean = tried.complete && tried.rejected == 0;
        let is_all_or_none =
            is_all_or_none && (self.app.reader().has(Feature::StagedImports) || !is_clean);
        let purpose = Purpose::Import { is_all_or_none };
        Ok(Verdict::Queued(self.queue_and_wait(request, shown.upload, choices, purpose).await?))
    }

    async fn choices_of(&self, request: &ReviewRequest, id: ImportId) -> Result<Choices, Error> {
        let job = self.own_job(&request.caller, id).await?;
        if job.hotel != request.hotel.id {
            return Err(Error::NotFound(Thing::Import));
        }
        job.choices(&self.app)
    }

    /// In its values, or in what decides the meaning of columns.
    async fn has_hotel_changed(
        &self,
        request: &ReviewRequest,
        shown: &Review,
    ) -> Result<bool, Error> {
        let now = Circumstances::now(&self.app, &request.hotel)?;
        let findings = self.app.row::<Findings>(shown.job)?;
        let reads_alike =
            findings.map_or(now.is_line_by_line, |it| it.circumstances.0.reads_like(&now));
        Ok(!reads_alike
            || self.digest_of_hotel(&request.caller, request.hotel.id).await? != shown.digest)
    }

    pub(super) async fn digest_of_hotel(
        &self,
        caller: &Principal,
        hotel: HotelId,
    ) -> Result<String, Error> {
        let app = self.app.clone();
        let caller = caller.clone();
        let digest = spawn_blocking(move || app.on_behalf_of(&caller).digest_of_hotel(hotel));
        digest.await.map_err(|_| Error::Internal)?
    }

    /// `None` unless the dry run has ended and its report is complete.
    async fn hash_of_report(
        self: Arc<Self>,
        caller: &Principal,
        job: ImportId,
    ) -> Result<Option<blake3::Hash>, Error> {
        let view = self.view(caller, job).await?;
        if view.failure.is_some() || view.report.is_none_or(|report| report.truncated) {
            return Ok(None);
        }
        let (_, mut pieces) = self.report(caller, job).await?;
        let mut hasher = blake3::Hasher::new();
        while let Some(piece) = pieces.try_next().await.map_err(|_| ImportError::Storage)? {
            hasher.update(&piece);
        }
        Ok(Some(hasher.finalize()))
    }

    /// Queues a job, and gives a small one the time to end.
    async fn queue_and_wait(
        &self,
        request: &ReviewRequest,
        upload: UploadId,
        choices: Choices,
        purpose: Purpose<'_>,
    ) -> Result<ImportId, Error> {
        let ReviewRequest { caller, hotel, language } = request;
        let reading = Reading::new("identity", Some(hotel.draft.currency), choices.dates);
        let sealer = self.app.sealer();
        // The key is the file's, not the form's: a second tab finds the job of the first.
        let step = match purpose {
            Purpose::Review { digest, after } => Some((digest, after, Json(choices.clone()))),
            Purpose::Import { .. } => None,
        };
        let of_file = sealer.digest(&encode(&("import", hotel.id, upload, &step)));
        let is_all_or_none = matches!(purpose, Purpose::Import { is_all_or_none: true });
        let key = &|meaning: &[u8]| {
            Idempotency::of(caller.acting(), of_file, sealer.digest(meaning) >> 8)
        };
        let mut instructions = Instructions::new(choices, is_all_or_none);
        // People take days to edit a file, and the dry run shows them what it would change.
        instructions.leaves_out_passed = self.app.reader().has(Feature::StagedImports);
        let import = ImportRequest {
            principal: caller,
            hotel,
            reading: reading.ok_or(ImportError::Encoding)?,
            instructions,
            dry_run: step.is_some(),
            digest: None,
            language: *language,
            key,
        };
        let id = Box::pin(self.accept(import, Source::Uploaded(upload))).await?.made;
        let ended = async {
            while self.view(caller, id).await.is_ok_and(|view| view.ended_at.is_none()) {
                sleep(JOBS_LOOK_EVERY).await;
            }
        };
        // Otherwise its page shows the progress.
        let _ = timeout(Duration::from_millis(IMPORT_WAIT_MS_MAX), ended).await;
        Ok(id)
    }
}
