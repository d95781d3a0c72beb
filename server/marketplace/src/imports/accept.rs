//! From a request to a job: stores the file, then queues it.
//!
//! **Invariant:** a job exists only once its file is durable, and has a copy of its own, which no
//! later upload can change. A file is deleted here only if certainly no record names it.

use bytes::Bytes;
use futures_util::TryStreamExt;
use futures_util::stream::BoxStream;
use holdfast_api_types::import::{Fault, FileType};
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{ImportId, PartnerId, UploadId};
use holdfast_engine::{Idempotency, codec};
use tokio::time::timeout;

use crate::idempotency::Begun;
use crate::imports::Imports;
use crate::imports::files::{File, Writer, storage_problem};
use crate::imports::inbox::Imported;
use crate::imports::job::{Job, Progress, Reading};
use crate::imports::limits::{INBOX_MS_KEPT, RECEIVE_TIMEOUT};
use crate::imports::queue::{FILES, Queue, Transfer, share_of};
use crate::imports::stored::Json;
use crate::origin::{self, Origin};
use crate::{Applied, Done, Error};

/// What a caller asks for. It manages the hotel, and this node has caught up.
pub struct Order<'a> {
    pub principal: &'a Principal,
    pub hotel: &'a Hotel,
    pub reading: Reading,
    pub dry_run: bool,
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
    pub pieces: BoxStream<'a, Result<Bytes, Problem>>,
    /// At least their length, if that is known.
    pub announced: Option<u64>,
}

/// A durable file that no record names yet.
pub(crate) struct Received {
    pub file: File,
    hash: [u8; 32],
    _transfer: Transfer,
}

impl Order<'_> {
    fn key(&self, source: &impl codec::Encode) -> Idempotency {
        (self.key)(&meaning(source, &self.reading, self.dry_run))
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
        order: Order<'_>,
        source: Source<'_>,
    ) -> Result<Done<ImportId>, Problem> {
        let applied = match source {
            Source::Sent(file_type, content) => {
                self.accept_sent(&order, file_type, content, None).await
            }
            Source::Uploaded(id) => self.accept_uploaded(&order, id).await,
        };
        Ok(applied?.answer()?)
    }

    /// An `object` of the inbox gets only one job.
    pub(crate) async fn accept_sent(
        &self,
        order: &Order<'_>,
        file_type: FileType,
        content: Content<'_>,
        object: Option<u128>,
    ) -> Result<Applied, Problem> {
        let share = share_of(&self.app, order.hotel.partner);
        // Spares the sender a useless upload. A repeated request needs no room.
        if self.app.reader().stored(order.key(&()).key).is_none() {
            Queue::of(&self.app)?.check_room(share, 0)?;
        }
        let received = self.receive(share, content, None).await?;
        let key = order.key(&(Json(file_type), received.hash));
        let queued = match self.app.begin(key) {
            Ok(Begun::First(_claim)) => {
                let job = self.job(order, file_type, received.file);
                self.enqueue(order, key, job, None, object).await
            }
            Ok(Begun::Stored(applied)) => Ok(applied),
            Err(error) => Err(error.into()),
        };
        self.keep_if_recorded(received, queued).await
    }

    async fn accept_uploaded(&self, order: &Order<'_>, id: UploadId) -> Result<Applied, Problem> {
        let key = order.key(&id);
        let _claim = match self.app.begin(key)? {
            Begun::First(claim) => claim,
            Begun::Stored(applied) => return Ok(applied),
        };
        let mut queue = Queue::of(&self.app)?;
        let upload = queue.take_upload(id)?;
        if upload.partner != order.hotel.partner {
            return Err(Fault::UploadUnknown.into());
        }
        let share = share_of(&self.app, upload.partner);
        queue.check_room(share, upload.bytes)?;
        let content = self.uploaded(&upload).await?;
        let received = self.receive(share, content, Some(upload.bytes)).await?;
        let job = self.job(order, upload.file_type.0, received.file);
        // A dry run leaves the upload for the real one.
        let queued = self.enqueue(order, key, job, (!order.dry_run).then_some(id), None).await;
        if queued.is_ok() && !order.dry_run {
            self.discard_upload(&upload).await;
        }
        self.keep_if_recorded(received, queued).await
    }

    fn job(&self, order: &Order<'_>, file_type: FileType, file: File) -> Job {
        Job {
            hotel: order.hotel.id,
            partner: order.hotel.partner,
            share: share_of(&self.app, order.hotel.partner),
            principal: order.principal.acting(),
            // Not sampled: each step would be a span.
            origin: origin::current().map(|origin| Origin { span: 0, ..origin }),
            file,
            file_type: Json(file_type),
            reading: order.reading.clone(),
            dry_run: order.dry_run,
            language: Json(order.language),
            created_ms: self.app.now_ms(),
            step: 0,
            progress: Progress::default(),
            end: None,
        }
    }

    async fn enqueue(
        &self,
        order: &Order<'_>,
        key: Idempotency,
        job: Job,
        used: Option<UploadId>,
        object: Option<u128>,
    ) -> Result<Applied, Problem> {
        let queued = self.app.attempt(Some(key), |transaction| {
            transaction.by_caller(order.principal)?;
            if let Some(object) = object {
                if transaction.get::<Imported>(object)?.is_some() {
                    return Err(Problem::from(Error::VersionMismatch));
                }
                transaction.put(object, &Imported(job.created_ms + INBOX_MS_KEPT));
            }
            transaction.put(job.file.id, &job);
            transaction.answer(&ImportId(job.file.id));
            Queue::change(transaction, &self.app, |queue| {
                used.map(|id| queue.take_upload(id)).transpose()?;
                queue.check_room(job.share, job.file.bytes)?;
                queue.jobs.push((job.share, job.file));
                Ok::<_, Problem>(())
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
    ) -> Result<Received, Problem> {
        let most = exactly.or(content.announced).unwrap_or(u64::MAX).min(IMPORT_BYTES_MAX);
        let wrong_size = exactly.map_or(Fault::TooLarge, |bytes| Fault::UploadSize { bytes });
        let transfer = self.receiving.begin(&FILES, (share, most))?;
        let mut writer = Writer::new(&self.files, self.app.mint(0));
        let mut hash = blake3::Hasher::new();
        let copied = timeout(RECEIVE_TIMEOUT, async {
            while let Some(piece) = content.pieces.try_next().await? {
                if writer.file().bytes + piece.len() as u64 > most {
                    return Err(Problem::from(wrong_size));
                }
                hash.update(&piece);
                writer.write(&piece).await.map_err(storage_problem)?;
            }
            if exactly.is_some_and(|bytes| bytes != writer.file().bytes) {
                return Err(wrong_size.into());
            }
            writer.finish().await.map_err(storage_problem)
        });
        if let Err(problem) = copied.await.unwrap_or_else(|_| Err(Fault::TooSlow.into())) {
            self.files.discard(writer.file().chunks().collect()).await;
            return Err(problem);
        }
        Ok(Received { file: writer.file(), hash: hash.finalize().into(), _transfer: transfer })
    }

    /// Deletes the file unless the transaction has recorded it, or may have.
    pub(crate) async fn keep_if_recorded<T>(
        &self,
        received: Received,
        recorded: Result<Done<T>, Problem>,
    ) -> Result<Done<T>, Problem> {
        let is_unused = match &recorded {
            Ok(done) => done.replayed && !self.app.has_row::<Job>(received.file.id),
            Err(problem) => problem.status.is_client_error(),
        };
        if is_unused {
            self.files.discard(received.file.chunks().collect()).await;
        }
        recorded
    }
}
