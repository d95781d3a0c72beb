//! The body of a request with a file, in small pieces.
//!
//! **Invariant:** it ends without an error only if the whole body has arrived and its sender is
//! still permitted to send it.

mod form;

use std::time::Duration;

use axum::body::{Body, BodyDataStream};
use axum::extract::Request;
use bytes::Bytes;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::{FileType, ObjectBody};
use holdfast_api_types::json;
use holdfast_api_types::limits::IMPORT_BYTES_MAX;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::imports::{Content, Source};
use holdfast_marketplace::{origin, waits};
use http::{HeaderMap, HeaderName, header};
use http_body::Body as _;
use tokio::runtime::Handle;
use tokio::task::yield_now;
use tokio::time::timeout;

use crate::arrival::pace_of;
use crate::auth::extract::OngoingPermission;
use crate::limits::{ARI_DRAIN_TIMEOUT, FILE_PIECE_BYTES, FORM_OVERHEAD_BYTES_MAX};
use crate::state::AppState;

pub struct FileBody {
    headers: HeaderMap,
    /// `None` after its end.
    body: Option<BodyDataStream>,
    announced: Option<u64>,
    /// Received, and not passed on yet.
    unread: Bytes,
    /// The longest wait for a piece.
    patience: Duration,
    permission: Option<(OngoingPermission, AppState)>,
}

impl FileBody {
    pub fn of(request: Request<Body>) -> Result<Self, Problem> {
        let (head, body) = request.into_parts();
        let file = Self {
            patience: pace_of(&head.extensions).body,
            headers: head.headers,
            announced: body.size_hint().exact(),
            body: Some(body.into_data_stream()),
            unread: Bytes::new(),
            permission: None,
        };
        let most = IMPORT_BYTES_MAX + file.boundary().map_or(0, |_| FORM_OVERHEAD_BYTES_MAX);
        if file.announced > Some(most) { Err(ImportError::TooLarge.into()) } else { Ok(file) }
    }

    pub fn while_permitted(mut self, permission: OngoingPermission, state: &AppState) -> Self {
        self.permission = Some((permission, state.clone()));
        self
    }

    pub fn encoding(&self) -> &str {
        self.header(header::CONTENT_ENCODING).unwrap_or("identity")
    }

    pub fn is_compressed(&self) -> bool {
        !self.encoding().eq_ignore_ascii_case("identity")
    }

    /// What an import is to read: the file in a form, the upload that is named, or the body itself.
    pub async fn source(mut self) -> Result<Source<'static>, Problem> {
        match self.boundary() {
            Some(_) if self.is_compressed() => return Err(ImportError::Encoding.into()),
            Some(boundary) => {
                let found = timeout(self.patience, form::file(self.content(), boundary));
                return found.await.map_err(|_| ImportError::TooSlow)?;
            }
            None => {}
        }
        let file_type = self.header(header::CONTENT_TYPE).and_then(FileType::of_media_type);
        let file_type = file_type.ok_or(ImportError::MediaType)?;
        if file_type == FileType::Json && !self.is_compressed() {
            timeout(self.patience, self.look_ahead()).await.map_err(|_| ImportError::TooSlow)??;
            let text = self.unread.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&self.unread);
            if self.body.is_none() && !text.trim_ascii_start().starts_with(b"[") {
                let ObjectBody { object } = json::parse(text)?;
                return Ok(Source::Uploaded(
                    object.parse().map_err(|_| ImportError::UploadUnknown)?,
                ));
            }
        }
        Ok(Source::Sent(file_type, self.content()))
    }

    pub fn content(self) -> Content<'static> {
        let announced = self.announced;
        let pieces = stream::try_unfold(self, |mut body| async move {
            // Also keeps the reader of a form from reading ahead.
            yield_now().await;
            if body.unread.is_empty() {
                let Some(received) = body.receive().await? else { return Ok(None) };
                body.unread = received;
            }
            Ok(Some((body.unread.split_to(body.unread.len().min(FILE_PIECE_BYTES)), body)))
        });
        Content { pieces: pieces.boxed(), announced }
    }

    /// Receives a whole piece, or all of a shorter body.
    async fn look_ahead(&mut self) -> Result<(), Problem> {
        let mut start = Vec::new();
        while start.len() < FILE_PIECE_BYTES {
            let Some(received) = self.receive().await? else { break };
            start.extend_from_slice(&received);
        }
        self.unread = start.into();
        Ok(())
    }

    async fn receive(&mut self) -> Result<Option<Bytes>, Problem> {
        let Some(mut body) = self.body.take() else { return Ok(None) };
        // The first read sends `100 Continue`.
        self.headers.remove(header::EXPECT);
        let received =
            timeout(self.patience, body.try_next()).await.map_err(|_| ImportError::TooSlow)?;
        let cut = |_| Problem::bad_request("request.malformed", "The body is incomplete.");
        let received = received.map_err(cut)?;
        if received.is_some() {
            self.body = Some(body);
        } else if let Some((permission, state)) = &self.permission {
            permission.check(state).await?;
        }
        Ok(received)
    }

    fn boundary(&self) -> Option<String> {
        multer::parse_boundary(self.header(header::CONTENT_TYPE)?).ok()
    }

    fn header(&self, name: HeaderName) -> Option<&str> {
        self.headers.get(name).map(|value| value.to_str().unwrap_or_default())
    }
}

impl AppState {
    /// Does work with files in a task of its own, which ends in order even if the client
    /// disconnects. Meanwhile the request does not count as in flight.
    pub async fn detached<T: Send + 'static, E: Into<Problem> + Send + 'static>(
        &self,
        work: impl Future<Output = Result<T, E>> + Send + 'static,
    ) -> Result<T, Problem> {
        let task = self.shared_runtime.spawn(origin::inherit(Box::pin(work)));
        waits::outside(task).await.map_err(|_| Problem::internal())?.map_err(Into::into)
    }
}

/// Reads a refused file on for a while: most clients see the refusal only after they have sent all.
impl Drop for FileBody {
    fn drop(&mut self) {
        let sent = self.body.take().filter(|_| !self.headers.contains_key(header::EXPECT));
        if let (Some(body), Ok(runtime)) = (sent, Handle::try_current()) {
            runtime.spawn(timeout(ARI_DRAIN_TIMEOUT, body.try_for_each(async |_| Ok(()))));
        }
    }
}
