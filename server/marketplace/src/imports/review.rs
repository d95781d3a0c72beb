//! Imports an uploaded file after its sender has reviewed a dry run of it.
//!
//! **Invariant:** a file is imported at most once, and only if, when it is queued, it would change
//! what its dry run has shown.

use std::sync::Arc;
use std::time::Duration;

use futures_util::TryStreamExt;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::FileType;
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::{HotelId, ImportId, UploadId};
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use crate::Error;
use crate::imports::limits::{IMPORT_WAIT_MS_MAX, JOBS_LOOK_EVERY};
use crate::imports::{Content, ImportRequest, Imports, Reading, Source};

/// Who imports a file, and for which of the hotels that they manage.
#[derive(Clone)]
pub struct ReviewRequest {
    pub caller: Arc<Principal>,
    pub hotel: Arc<Hotel>,
    pub dates: Option<DateOrder>,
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
}

impl Imports {
    /// Stores a file as an upload, and begins its dry run. Poll it to its end.
    pub async fn upload_for_review(
        &self,
        request: &ReviewRequest,
        file_type: FileType,
        content: Content<'_>,
    ) -> Result<Review, Error> {
        let upload = Box::pin(self.keep(request.hotel.partner, file_type, content)).await?;
        self.review(request, upload).await
    }

    async fn review(&self, request: &ReviewRequest, upload: UploadId) -> Result<Review, Error> {
        let digest = self.digest_of_hotel(&request.caller, request.hotel.id).await?;
        let job = self.queue_and_wait(request, upload, Some(digest.clone())).await?;
        Ok(Review { upload, job, digest })
    }

    /// Queues the import, unless it would do something other than the dry run `shown` said.
    pub async fn import_reviewed(
        self: Arc<Self>,
        request: &ReviewRequest,
        shown: Review,
    ) -> Result<Verdict, Error> {
        // An upload that is gone has been imported by an earlier click, whose job is found below.
        if self.has_upload(request.hotel.partner, shown.upload)?
            && self.digest_of_hotel(&request.caller, request.hotel.id).await? != shown.digest
        {
            let again = self.review(request, shown.upload).await?;
            let before = Arc::clone(&self).hash_of_report(&request.caller, shown.job).await?;
            let now = Arc::clone(&self).hash_of_report(&request.caller, again.job).await?;
            if now.is_none() || now != before {
                return Ok(Verdict::ReviewAgain(again));
            }
        }
        Ok(Verdict::Queued(self.queue_and_wait(request, shown.upload, None).await?))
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

    /// Queues a job, and gives a small one the time to end. With a digest, it is a dry run.
    async fn queue_and_wait(
        &self,
        request: &ReviewRequest,
        upload: UploadId,
        digest: Option<String>,
    ) -> Result<ImportId, Error> {
        let ReviewRequest { caller, hotel, dates, language } = request;
        let reading = Reading::new("identity", Some(hotel.draft.currency), *dates);
        let sealer = self.app.sealer();
        // The key is the file's, not the form's: a second tab finds the job of the first.
        let of_file = sealer.digest(&encode(&("import", hotel.id, upload, &digest)));
        let key = &|meaning: &[u8]| {
            Idempotency::of(caller.acting(), of_file, sealer.digest(meaning) >> 8)
        };
        let import = ImportRequest {
            principal: caller,
            hotel,
            reading: reading.ok_or(ImportError::Encoding)?,
            dry_run: digest.is_some(),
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
