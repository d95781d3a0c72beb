//! Makes a workbook that was sent as a stream ready for decoding.
//!
//! **Invariant:** a node holds few of them at once, and works on none on an async thread.

use axum::body::Bytes;
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::{Choices, Context, Decoder, Options, Survey, SurveyStep};
use holdfast_api_types::problem::Problem;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::spawn_blocking;

use crate::limits::ARI_WORKBOOKS_MAX;

static PLACES: Semaphore = Semaphore::const_new(ARI_WORKBOOKS_MAX);

/// How to read the body of a stream.
pub struct Reading {
    pub options: Options,
    pub choices: Choices,
    pub context: Context,
}

/// A place for a workbook, or its text, in memory.
pub async fn place() -> Option<SemaphorePermit<'static>> {
    // The semaphore is never closed.
    PLACES.acquire().await.ok()
}

/// The text of a workbook, and a decoder that knows what holds for all of it.
pub async fn survey(bytes: Vec<u8>, reading: Reading) -> Result<(Bytes, Decoder), Refusal> {
    let work = spawn_blocking(move || {
        let text = Bytes::from(holdfast_workbooks::to_text(&bytes)?);
        drop(bytes);
        // The content type's charset is that of text; a workbook has its own.
        let options = Options { is_workbook: true, charset: None, ..reading.options };
        let mut survey = Survey::new(options, &reading.choices, reading.context);
        let mut unread = Some(text.clone());
        loop {
            match survey.step()? {
                SurveyStep::Pause => {}
                SurveyStep::NeedInput => match unread.take() {
                    Some(text) => survey.push(text),
                    None => survey.finish(),
                },
                SurveyStep::End(surveyed) => return Ok((text, Decoder::surveyed(surveyed))),
            }
        }
    });
    work.await.unwrap_or_else(|_panic| Err(Refusal::from(&Problem::internal())))
}
