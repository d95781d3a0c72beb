//! From a request to a job: stores the file, then queues it.
//!
//! **Invariant:** a job exists only once its file is durable, and has a copy of its own, which no
//! later upload can change. A file is deleted here only if certainly no record names it.

use bytes::Bytes;
use futures_util::TryStreamExt;
use futures_util::stream::BoxStream;
use holdfast_api_types::error::Unavailable;
use holdfast_api_types::error::import::{ImportError, is_refusal};
use holdfast_api_types::import::FileType;
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{ImportId, PartnerId, UploadId};
use holdfast_engine::{Feature, Idempotency, codec};
use tokio::time::timeout;

use crate::idempotency::Begun;
use crate::imports::Imports;
use crate::imports::files::{File, Writer, storage_error};
use crate::imports::inbox::Imported;
use crate::imports::instructions::Instructions;
use crate::imports::job::{Job, Progress, Reading};
use crate::imports::limits::{INBOX_MS_KEPT, RECEIVE_TIMEOUT, START_BYTES};
use crate::imports::queue::{FILES, Queue, Transfer, share_of};
use crate::imports::stored::Json;
use crate::origin::{self, Origin};
use crate::{Applied, Done, Error};

/// What a caller asks for. It manages the hotel, and this node has caught up.
pub struct ImportRequest<'a> {
    pub principal: &'a Principal,
    pub hotel: &'a Hotel,
    pub reading: Reading,
    pub instructions: Instructions,
    pub dry_run: bool,
    /// The digest that the hotel's values must still have when the file is queued.
    pub digest: Option<&'a str>,
    pub language: Language,
    /// Binds the caller's idempotency key to the meaning of its request.
    pub key: &'a (dyn Fn(&[u8]) -> Idempotency + Sync),
}

pub enum Source<'a> {
    Sent(FileType, Content<'a>),
    Uploaded(UploadId),
}

/// The bytes of a file, as they arrive.
pub struct Content<'a> {
    /// An error is the reply that the sender gets.
    pub pieces: BoxStream<'a, Result<Bytes, Problem>>,
    /// At least their length, if that is known.
    pub announced: Option<u64>,
}

/// A durable file that no record names yet.
pub(crate) struct Received {
    pub file: File,
    hash: [u8; 32],
    /// Its first bytes.
    start: Vec<u8>,
    _transfer: Transfer,
}

impl ImportRequest<'_> {
    fn key(&self, source: &impl codec::Encode) -> Idempotency {
        let mut meaning = meaning(source, &self.reading, self.dry_run);
        meaning.extend(self.digest.unwrap_or_default().bytes());
        meaning.extend(self.instructions.meaning());
        (self.key)(&meaning)
    }
}

/// What makes two requests for an import the same.
pub fn meaning(source: &impl codec::Encode, reading: &Reading, dry_run: bool) -> Vec<u8> {
    codec::encode(&(source, reading, dry_run))
}

impl Imports {
    /// Queues a job. Poll it to its end, or its file stays until a sweep finds it.
    pub async fn accept(
        &self,
        request: ImportRequest<'_>,
        source: Source<'_>,
    ) -> Result<Done<ImportId>, Error> {
        let applied = match source {
            Source::Sent(file_type, content) => {
                self.accept_sent(&request, file_type, content, None).await
            }
            Source::Uploaded(id) => self.accept_uploaded(&request, id).await,
        };
        applied?.answer()
    }

    /// An `object` of the inbox gets only one job.
    pub(crate) async fn accept_sent(
        &self,
        request: &ImportRequest<'_>,
        file_type: FileType,
        content: Content<'_>,
        object: Option<u128>,
    ) -> Result<Applied, Error> {
        let share = share_of(&self.app, request.hotel.partner);
        // Spares the sender a useless upload. A repeated request needs no room.
        if !self.app.reader().has_answer(request.key(&()).key) {
            Queue::of(&self.app)?.check_room(share, 0)?;
        }
        let received = self.receive(share, content, None).await?;
        let key = request.key(&(Json(file_type), received.hash));
        let queued = match self.app.begin(key) {
            Ok(Begun::First(_claim)) => {
                self.enqueue(request, key, file_type, &received, None, object).await
            }
            Ok(Begun::Stored(applied)) => Ok(applied),
            Err(error) => Err(error),
        };
        self.keep_if_recorded(received, queued).await
    }

    async fn accept_uploaded(
        &self,
        request: &ImportRequest<'_>,
        id: UploadId,
    ) -> Result<Applied, Error> {
        let key = request.key(&id);
        let _claim = match self.app.begin(key)? {
            Begun::First(claim) => claim,
            Begun::Stored(applied) => return Ok(applied),
        };
        let mut queue = Queue::of(&self.app)?;
        let upload = queue.take_upload(id)?;
        if upload.partner != request.hotel.partner {
            return Err(ImportError::UploadUnknown.into());
        }
        let share = share_of(&self.app, upload.partner);
        queue.check_room(share, upload.bytes)?;
        let content = self.uploaded(&upload).await?;
        let received = self.receive(share, content, Some(upload.bytes)).await?;
        // A dry run leaves the upload for the real one.
        let used = (!request.dry_run).then_some(id);
        let queued = self.enqueue(request, key, upload.file_type.0, &received, used, None).await;
        if queued.is_ok() && !request.dry_run {
            self.discard_upload(&upload).await;
        }
        self.keep_if_recorded(received, queued).await
    }

    fn job(&self, request: &ImportRequest<'_>, file_type: FileType, file: File) -> Job {
        Job {
            hotel: request.hotel.id,
            partner: request.hotel.partner,
            share: share_of(&self.app, request.hotel.partner),
            principal: request.principal.acting(),
            // Not sampled: each step would be a span.
            origin: origin::current().map(|origin| Origin { span: 0, ..origin }),
            file,
            file_type: Json(file_type),
            reading: request.reading.clone(),
            dry_run: request.dry_run,
            language: Json(request.language),
            created_ms: self.app.now_ms(),
            step: 0,
            progress: Progress::default(),
            end: None,
        }
    }

    async fn enqueue(
        &self,
        request: &ImportRequest<'_>,
        key: Idempotency,
        file_type: FileType,
        received: &Received,
        used: Option<UploadId>,
        object: Option<u128>,
    ) -> Result<Applied, Error> {
        // An older node would ignore the instructions, and read a workbook as text.
        let has_instructions = !request.instructions.is_default();
        if (has_instructions || holdfast_workbooks::is_workbook(&received.start))
            && !self.app.reader().has(Feature::StagedImports)
        {
            return Err(Error::Unavailable(Unavailable::Upgrading));
        }
        let job = self.job(request, file_type.corrected_by(&received.start), received.file);
        if let Some(expected) = request.digest
            && self.digest_of_hotel(request.principal, request.hotel.id).await? != expected
        {
            return Err(Error::VersionMismatch);
        }
        let queued = self.app.attempt(Some(key), |transaction| {
            transaction.by_caller(request.principal)?;
            if let Some(object) = object {
                if transaction.get::<Imported>(object)?.is_some() {
                    return Err(Error::VersionMismatch);
                }
                transaction.put(object, &Imported(job.created_ms + INBOX_MS_KEPT));
            }
            // First, so that whoever sees the job also sees them.
            if has_instructions {
                transaction.put(ImportId(job.file.id), &request.instructions);
            }
            transaction.put(ImportId(job.file.id), &job);
            transaction.answer(&ImportId(job.file.id));
            Queue::change(transaction, &self.app, |queue| {
                used.map(|id| queue.take_upload(id)).transpose()?;
                queue.check_room(job.share, job.file.bytes)?;
                queue.jobs.push((job.share, job.file));
                Ok(())
            })
        });
        Ok(queued.await?.1)
    }

    /// Stores a file, which must have `exactly` so many bytes if that is given.
    pub(crate) async fn receive(
        &self,
        share: PartnerId,
        mut content: Content<'_>,
        exactly: Option<u64>,
    ) -> Result<Received, Error> {
        let most = exactly.or(content.announced).unwrap_or(u64::MAX).min(IMPORT_BYTES_MAX);
        let wrong_size =
            exactly.map_or(ImportError::TooLarge, |bytes| ImportError::UploadSize { bytes });
        let transfer = self.receiving.begin(&FILES, (share, most))?;
        let mut writer = Writer::new(&self.files, self.app.mint(0));
        let mut hash = blake3::Hasher::new();
        let mut start = Vec::new();
        let copied = timeout(RECEIVE_TIMEOUT, async {
            while let Some(piece) = content.pieces.try_next().await? {
                if writer.file().bytes + piece.len() as u64 > most {
                    return Err(Error::from(wrong_size));
                }
                hash.update(&piece);
                start.extend(piece.iter().take(START_BYTES - start.len()));
                writer.write(&piece).await.map_err(storage_error)?;
            }
            if exactly.is_some_and(|bytes| bytes != writer.file().bytes) {
                return Err(wrong_size.into());
            }
            writer.finish().await.map_err(storage_error)
        });
        if let Err(error) = copied.await.unwrap_or_else(|_| Err(ImportError::TooSlow.into())) {
            self.files.discard(writer.file().chunks().collect()).await;
            return Err(error);
        }
        Ok(Received {
            file: writer.file(),
            hash: hash.finalize().into(),
            start,
            _transfer: transfer,
        })
    }

    /// Deletes the file unless the transaction has recorded it, or may have.
    pub(crate) async fn keep_if_recorded<T>(
        &self,
        received: Received,
        recorded: Result<Done<T>, Error>,
    ) -> Result<Done<T>, Error> {
        let is_unused = match &recorded {
            Ok(done) => done.replayed && !self.app.has_row::<Job>(ImportId(received.file.id)),
            Err(Error::Unavailable(Unavailable::Upgrading)) => true,
            Err(error) => is_refusal(error),
        };
        if is_unused {
            self.files.discard(received.file.chunks().collect()).await;
        }
        recorded
    }
}
