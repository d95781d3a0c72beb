//! A form with a file: its other fields are read first, and the file is passed on as it arrives.
//!
//! **Invariant:** reading stops at [`FORM_BYTES_BEFORE_FILE_MAX`] until the form's token is checked.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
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
}

type Read = (Vec<(String, String)>, Option<Upload>);

/// Fields after the file are not read.
pub async fn read(ctx: &PageContext, request: Request) -> Result<Read, Problem> {
    let unreadable = || ctx.own_problem(ctx.t("The form did not arrive completely. Try again."));
    let kind = request.headers().get(header::CONTENT_TYPE).and_then(|it| it.to_str().ok());
    let boundary = multer::parse_boundary(kind.unwrap_or_default()).map_err(|_| unreadable())?;
    let content = FileBody::of(request)?.content();
    let read = waits::outside(timeout(REQUEST_TIMEOUT, up_to_file(content, boundary))).await;
    read.ok().and_then(Result::ok).ok_or_else(unreadable)
}

async fn up_to_file(mut body: Content<'static>, boundary: String) -> multer::Result<Read> {
    // Relaxed, here and below: one task reads the form.
    let has_begun = Arc::new(AtomicBool::new(false));
    let is_in_file = Arc::clone(&has_begun);
    let mut bytes = 0;
    let pieces = stream::poll_fn(move |context| {
        // The parser reads ahead, so the file may have begun in what it has. If not, it times out.
        if bytes >= FORM_BYTES_BEFORE_FILE_MAX && !is_in_file.load(Ordering::Relaxed) {
            return Poll::Pending;
        }
        let piece = body.pieces.poll_next_unpin(context);
        piece.map_err(|problem| io::Error::other(problem.code.clone())).map_ok(|piece| {
            bytes += piece.len();
            piece
        })
    });
    let mut form = Multipart::new(pieces, boundary);
    let mut fields = Vec::new();
    while let Some(field) = form.next_field().await? {
        match field.file_name().map(str::to_owned) {
            None => fields.push((field.name().unwrap_or_default().to_owned(), field.text().await?)),
            Some(name) if name.is_empty() => {}
            Some(name) => {
                has_begun.store(true, Ordering::Relaxed);
                let pieces = field.map_err(|_| Problem::from(ImportError::Form)).boxed();
                let content = Content { pieces, announced: body.announced };
                return Ok((fields, Some(Upload { name, content })));
            }
        }
    }
    Ok((fields, None))
}
