//! The one file of a `multipart/form-data` body.
//!
//! Further parts are refused: ignoring a field such as `dry_run` would do harm. **Invariant:** the
//! parser never has more than [`FORM_OVERHEAD_BYTES_MAX`] that it has not passed on as the file.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::stream::{self, StreamExt, TryStreamExt};
use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::import::FileType;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::imports::{Content, Source};
use multer::Multipart;
use parking_lot::Mutex;

use crate::limits::FORM_OVERHEAD_BYTES_MAX;

/// Carries an error of the body through the parser.
#[derive(Debug, thiserror::Error)]
#[error("{}", .0.code)]
struct Refused(Problem);

pub async fn file(body: Content<'static>, boundary: String) -> Result<Source<'static>, Problem> {
    let Content { pieces, announced } = body;
    // Relaxed, here and below: one task counts.
    let overhead = Arc::new(AtomicU64::new(0));
    let taken = Arc::clone(&overhead);
    let pieces = pieces.fuse().map(move |piece| {
        let piece = piece?;
        let bytes = piece.len() as u64;
        let fits = taken.fetch_add(bytes, Ordering::Relaxed) + bytes <= FORM_OVERHEAD_BYTES_MAX;
        if fits { Ok(piece) } else { Err(Problem::from(ImportError::Form)) }
    });
    // The parser stops at the last boundary, but only the end of the body says that all is well.
    let pieces = Arc::new(Mutex::new(pieces));
    let [parsed, rest] = [Arc::clone(&pieces), pieces]
        .map(|pieces| stream::poll_fn(move |context| pieces.lock().poll_next_unpin(context)));

    let mut form = Multipart::new(parsed.map_err(Refused), boundary);
    let field = form.next_field().await.map_err(to_problem)?.ok_or(ImportError::Form)?;
    let media_type: &str = field.content_type().map_or("text/plain", AsRef::as_ref);
    let file_type = match (FileType::named_by(media_type), field.file_name()) {
        (Some(declared), _) => declared,
        (None, Some(name)) => FileType::of_file_name(name)
            .or_else(|| FileType::of_media_type(media_type))
            .ok_or(ImportError::MediaType)?,
        (None, None) => return Err(ImportError::Form.into()),
    };
    let file = field.map_err(to_problem).inspect_ok(move |piece| {
        overhead.fetch_sub(piece.len() as u64, Ordering::Relaxed);
    });
    let end = stream::once(async move {
        if form.next_field().await.map_err(to_problem)?.is_some() {
            return Err(ImportError::Form.into());
        }
        rest.try_for_each(async |_| Ok(())).await.map(|()| bytes::Bytes::new())
    });
    Ok(Source::Sent(file_type, Content { pieces: file.chain(end).boxed(), announced }))
}

fn to_problem(error: multer::Error) -> Problem {
    let multer::Error::StreamReadFailed(cause) = error else { return ImportError::Form.into() };
    cause.downcast::<Refused>().map_or_else(|_| ImportError::Form.into(), |refused| refused.0)
}
