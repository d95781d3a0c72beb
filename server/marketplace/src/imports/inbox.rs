//! Starts an import for each file that a partner puts into the bucket, as S3 reports it to a queue
//! (ADR 0061).
//!
//! **Invariant:** a message is deleted only when each of its files has a job in the log, or is in
//! a new message. One that cannot work stays, so that the queue moves it to its dead letters.

mod name;
mod notification;

use std::sync::Arc;

use bincode::{Decode, Encode};
use futures_util::{StreamExt, TryStreamExt};
use holdfast_api_types::error::import::{ImportError, is_temporary};
use holdfast_api_types::import::Failure;
use holdfast_api_types::language::Language;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_api_types::organisation::Status;
use holdfast_api_types::principal::{Credential, Principal, Role, user_of};
use holdfast_api_types::problem::Problem;
use holdfast_blobs::aws::Client;
use holdfast_blobs::{Store, StoreError};
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{ImportId, PartnerId};
use serde_json::{Value, json};
use tokio::time::sleep;

use self::name::Name;
use self::notification::{Notification, Object};
use crate::imports::files::{self, in_time};
use crate::imports::limits::{
    INBOX_CALL_TIMEOUT, INBOX_DELAY_S, INBOX_DELAYS_MAX, INBOX_PAUSE_FIRST_MS, INBOX_PAUSE_MAX_MS,
    INBOX_POLL_S, JOBS_LOOK_EVERY,
};
use crate::imports::queue::{Queue, share_of};
use crate::imports::{Content, ImportRequest, Imports};
use crate::jobs::{Backoff, Job, OnLoss};
use crate::outbound::Service;
use crate::registry::{Row, Table};
use crate::{App, Error, random};

const FOLDER: &str = "inbox";
const SQS: Service = Service { name: "imports_queue", timeout: INBOX_CALL_TIMEOUT };

pub struct Inbox {
    client: Client,
    queue: String,
    /// `s3://bucket/prefix/inbox/`
    url: String,
    place: Store,
}

/// A version of an object has got its job. Stored by [`Object::id`], and until this time.
#[derive(Encode, Decode)]
pub(crate) struct Imported(pub LogTimeMs);

impl Row for Imported {
    type Id = u128;
    const TABLE: Table = Table::ImportedObjects;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.0)
    }
}

/// Why a file has no job.
enum Setback {
    /// Waiting may help.
    Passing(String),
    Lasting(String),
}

impl From<Error> for Setback {
    fn from(error: Error) -> Self {
        let Failure { code, detail } = error.clone().into();
        let cause = format!("{code}: {detail}");
        if is_temporary(&error) { Self::Passing(cause) } else { Self::Lasting(cause) }
    }
}

impl Inbox {
    /// `store` is the URL of `place`, which has the folder of the inbox.
    pub fn new(client: Client, queue: String, store: &str, place: &Store) -> Self {
        let url = format!("{}/{FOLDER}/", store.trim_end_matches('/'));
        Self { client, queue, url, place: place.within(FOLDER) }
    }

    /// Takes messages while this node leads.
    pub fn job(self, imports: Arc<Imports>) -> Job {
        let inbox = Arc::new(self);
        let term = move || inbox.clone().keep_polling(imports.clone());
        Job::on_leader("imports_inbox", JOBS_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    async fn keep_polling(self: Arc<Self>, imports: Arc<Imports>) {
        let mut backoff = Backoff::new(INBOX_PAUSE_FIRST_MS, INBOX_PAUSE_MAX_MS);
        while imports.app.node().leads() {
            let Err(error) = Box::pin(self.poll(&imports)).await else {
                if backoff.record_success() {
                    tracing::info!("the queue of imports can be used again");
                }
                continue;
            };
            if !backoff.is_failing() {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "the queue of imports cannot be used: files in the inbox wait, and guests see \
                     the earlier prices. Check imports.queue and the node's permissions; the node \
                     keeps trying"
                );
            }
            sleep(backoff.record_failure(imports.app.now_ms())).await;
        }
    }

    /// Takes one message at a time, so that none times out behind a large file.
    async fn poll(&self, imports: &Imports) -> anyhow::Result<()> {
        let input = json!({"MaxNumberOfMessages": 1, "WaitTimeSeconds": INBOX_POLL_S});
        let output = self.call("ReceiveMessage", input).await?;
        let message = &output["Messages"][0];
        let Some(body) = message["Body"].as_str() else {
            // A server that does not wait must not be asked without a pause.
            sleep(JOBS_LOOK_EVERY).await;
            return Ok(());
        };
        let Some(notification) = Notification::parse(body) else {
            refuse(message, "", "it is not a notification from S3");
            return Ok(());
        };
        let mut delayed = Vec::new();
        let mut is_refused = false;
        for (record, object) in notification.created() {
            let result = match Box::pin(self.import(imports, &object)).await {
                Ok(None) => "repeated",
                Ok(Some(id)) => {
                    tracing::info!(%id, file = ?object.url, "a file in the inbox is being imported");
                    "started"
                }
                Err(Setback::Passing(cause)) if notification.delays < INBOX_DELAYS_MAX => {
                    if notification.delays == 0 {
                        tracing::info!(file = ?object.url, %cause, "a file in the inbox waits");
                    }
                    delayed.push(record);
                    "delayed"
                }
                Err(Setback::Passing(cause) | Setback::Lasting(cause)) => {
                    refuse(message, &object.url, &cause);
                    is_refused = true;
                    continue;
                }
            };
            count(result);
        }
        if !delayed.is_empty() {
            // Each receipt of the same message would bring it nearer to the dead letters.
            let body = notification.again(&delayed);
            let input = json!({"MessageBody": body, "DelaySeconds": INBOX_DELAY_S});
            self.call("SendMessage", input).await?;
        }
        if !is_refused {
            self.call("DeleteMessage", json!({"ReceiptHandle": message["ReceiptHandle"]})).await?;
        }
        Ok(())
    }

    async fn call(&self, action: &str, mut input: Value) -> anyhow::Result<Value> {
        input["QueueUrl"] = json!(self.queue);
        let call = async { self.client.call(action, &input).await.map_err(anyhow::Error::from) };
        SQS.call(Box::pin(call)).await
    }

    /// `None` if this version has got its job before.
    async fn import(
        &self,
        imports: &Imports,
        object: &Object,
    ) -> Result<Option<ImportId>, Setback> {
        let app = &imports.app;
        let outside = || Setback::Lasting(format!("it is not in {}", self.url));
        let path = object.url.strip_prefix(&self.url).ok_or_else(outside)?;
        let name = Name::parse(path).map_err(|fault| Setback::Lasting(fault.to_owned()))?;
        app.catch_up().await?;
        if app.has_row::<Imported>(object.id) {
            return Ok(None);
        }
        let principal = principal_of(name.partner);
        let hotel = admit(app, &principal, &name).await?;
        let content = self.content(path, object).await?;
        // The record of the object recognises a repeated message, for longer than a key is kept.
        let key = Idempotency::of(principal.acting(), random::bits(), 0);
        let request = ImportRequest {
            principal: &principal,
            hotel: &hotel,
            reading: name.reading,
            instructions: name.instructions,
            dry_run: name.dry_run,
            digest: None,
            language: Language::En,
            key: &|_: &[u8]| key,
        };
        let accepted = imports.accept_sent(&request, name.file_type, content, Some(object.id));
        match Box::pin(accepted).await {
            Ok(applied) => Ok(Some(applied.answer::<ImportId>()?.made)),
            Err(_) if app.has_row::<Imported>(object.id) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    async fn content(&self, path: &str, object: &Object) -> Result<Content<'static>, Setback> {
        let opening = async {
            let version = object.version.as_deref();
            match self.place.stream_version(path, version, object.e_tag.as_deref()).await {
                Ok(found) => Ok(Ok(found)),
                Err(StoreError::NotFound { .. }) => Ok(Err("it has been deleted")),
                Err(StoreError::Precondition { .. }) => Ok(Err("it has been overwritten")),
                Err(StoreError::InvalidPath { .. }) => Ok(Err("its name has a control character")),
                Err(error) => Err(error),
            }
        };
        let opened = in_time(opening).await.map_err(files::storage_error)?;
        let (bytes, pieces) = opened.map_err(|fault| Setback::Lasting(fault.to_owned()))?;
        if bytes > IMPORT_BYTES_MAX {
            return Err(Error::from(ImportError::TooLarge).into());
        }
        let pieces = pieces.map_err(|error| Problem::from(files::storage_error(error.into())));
        Ok(Content { pieces: pieces.boxed(), announced: Some(bytes) })
    }
}

/// Whoever may write to a partner's folder acts for that partner.
fn principal_of(partner: PartnerId) -> Principal {
    Principal {
        role: Role::Partner,
        user: user_of(Role::Partner, FOLDER),
        org: Some(partner),
        subject: FOLDER.to_owned(),
        expires_s: u64::MAX,
        credential: Credential::Token,
        assignment: None,
    }
}

/// Checks what the API checks of a caller, and finds the hotel.
async fn admit(app: &App, principal: &Principal, name: &Name) -> Result<Arc<Hotel>, Setback> {
    let status = app.organisation(name.partner)?.status;
    if status == Status::Suspended {
        return Err(Error::from(ImportError::Suspended).into());
    }
    let only_hotel = || match app.reader().hotels_of(name.partner).as_slice() {
        [only] => app.reader().hotel(*only).map(|hotel| hotel.id),
        _ => None,
    };
    let unnamed = || Setback::Lasting("it must be in the folder of a hotel".to_owned());
    let id = name.hotel.or_else(only_hotel).ok_or_else(unnamed)?;
    let hotel = app.on_behalf_of(principal).own_hotel(id)?;
    // Before a write is counted and the object is opened, because a file may wait many times.
    let queue = Queue::of(app)?;
    queue.check_room(share_of(app, name.partner), 0).map_err(Error::from)?;
    if status == Status::Pending {
        Box::pin(app.count_pending_write(name.partner)).await?;
    }
    Ok(hotel)
}

fn refuse(message: &Value, file: &str, cause: &str) {
    count("refused");
    let message_id = message["MessageId"].as_str().unwrap_or_default();
    tracing::warn!(
        message_id,
        ?file,
        cause,
        "a message in the queue of imports starts nothing, and is left for the dead-letter queue: \
         guests see the earlier prices. Tell the partner, or remove the cause and redrive it"
    );
}

fn count(result: &'static str) {
    metrics::counter!("holdfast_inbox_files_total", "result" => result).increment(1);
}
