//! A form with files: its other fields are read first, and each file is passed on as it arrives.
//!
//! **Invariant:** reading stops at [`FORM_BYTES_BEFORE_FILE_MAX`] until the form's token is checked,
//! and as much may come between two files.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::Poll;

use axum::extract::Request;
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_api_types::error::import::ImportError;
use holdfast_http::file_body::FileBody;
use holdfast_http::limits::REQUEST_TIMEOUT;
use holdfast_marketplace::imports::Content;
use holdfast_marketplace::waits;
use http::header;
use multer::Multipart;
use tokio::time::timeout;

use crate::limits::FORM_BYTES_BEFORE_FILE_MAX;
use crate::prelude::*;

/// A file that is still arriving. Read it within `waits::outside`, and with a limit.
pub struct Upload {
    /// As the browser has it; never use it as a path.
    pub name: String,
    pub content: Content<'static>,
    rest: Parts,
}

/// The parts of a form that are not read yet.
struct Parts {
    form: Multipart<'static>,
    /// The bytes that the parser may still get; without a bound while it is in a file.
    allowance: Arc<AtomicUsize>,
    announced: Option<u64>,
}

type Read = (Vec<(String, String)>, Option<Upload>);

/// Fields after the first file are ignored.
pub async fn read(ctx: &PageContext, request: Request) -> Result<Read, Problem> {
    let unreadable = || ctx.own_problem(ctx.t("The form did not arrive completely. Try again."));
    let kind = request.headers().get(header::CONTENT_TYPE).and_then(|it| it.to_str().ok());
    let boundary = multer::parse_boundary(kind.unwrap_or_default()).map_err(|_| unreadable())?;
    let content = FileBody::of(request)?.content();
    let read =
        waits::outside(timeout(REQUEST_TIMEOUT, Parts::of(content, boundary).up_to_file())).await;
    read.ok().and_then(Result::ok).ok_or_else(unreadable)
}

impl Upload {
    /// Skips what is left of this file, and returns the form's next one.
    pub async fn next_file(self) -> Result<Option<Self>, Problem> {
        let Self { mut content, rest, .. } = self;
        while content.pieces.try_next().await?.is_some() {}
        // The parser goes on only when its last field is gone.
        drop(content);
        let read = timeout(REQUEST_TIMEOUT, rest.up_to_file()).await;
        let (_, next) = read.ok().and_then(Result::ok).ok_or(ImportError::Form)?;
        Ok(next)
    }
}

impl Parts {
    fn of(body: Content<'static>, boundary: String) -> Self {
        let Content { mut pieces, announced } = body;
        // Relaxed, here and below: one task reads the form.
        let allowance = Arc::new(AtomicUsize::new(0));
        let left = Arc::clone(&allowance);
        let allowed = stream::poll_fn(move |context| {
            // The parser reads ahead, so a file may have begun in what it has. If not, it times out.
            let bytes = left.load(Ordering::Relaxed);
            if bytes == 0 {
                return Poll::Pending;
            }
            let piece = pieces.poll_next_unpin(context);
            piece.map_err(|problem| io::Error::other(problem.code.clone())).map_ok(|piece| {
                left.store(bytes.saturating_sub(piece.len()), Ordering::Relaxed);
                piece
            })
        });
        Self { form: Multipart::new(allowed, boundary), allowance, announced }
    }

    async fn up_to_file(mut self) -> multer::Result<Read> {
        self.allowance.store(FORM_BYTES_BEFORE_FILE_MAX, Ordering::Relaxed);
        let mut fields = Vec::new();
        loop {
            let Some(field) = self.form.next_field().await? else { return Ok((fields, None)) };
            match field.file_name().map(str::to_owned) {
                None => {
                    fields.push((field.name().unwrap_or_default().to_owned(), field.text().await?));
                }
                Some(name) if name.is_empty() => {}
                Some(name) => {
                    self.allowance.store(usize::MAX, Ordering::Relaxed);
                    let pieces = field.map_err(|_| Problem::from(ImportError::Form)).boxed();
                    let content = Content { pieces, announced: self.announced };
                    return Ok((fields, Some(Upload { name, content, rest: self })));
                }
            }
        }
    }
}
