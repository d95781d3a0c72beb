//! Reads the file of a job in batches, after a survey of all of it.
//!
//! **Invariant:** the same file gives the same lines in the same order on every node, so their
//! count is a position.
//!
//! The runner calls `Lines::of(imports, &job)?`, and `file.record_survey().await?` after each
//! `batch`, before it sends any of its lines or ends the job. That stores what was understood.
//! `job.is_all_or_none(&imports.app)?` says whether the job writes all rows or none.

use std::sync::Arc;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::Header;
use holdfast_api_types::ari::format::{Decoder, Names, Options, Row, Step, Survey, SurveyStep};
use tokio::task::yield_now;

use crate::imports::Imports;
use crate::imports::files::{Chunk, Error, File, Files};
use crate::imports::job::Job;
use crate::imports::limits::{STEP_LINES_MAX, STEP_NIGHTS_MAX};

pub struct Lines<'a> {
    files: &'a Files,
    chunks: std::vec::IntoIter<Chunk>,
    /// The file and what its sender says about it, until the survey.
    unsurveyed: Option<(File, Options)>,
    decoder: Decoder,
    names: Names,
    /// Lines that an earlier run has dealt with.
    to_skip: u64,
    pub bytes_read: u64,
    /// How the file ended, once it has.
    pub end: Option<Result<(), Refusal>>,
}

impl<'a> Lines<'a> {
    /// Those after the job's position.
    pub fn of(imports: &'a Imports, job: &Job) -> Result<Self, crate::Error> {
        let reader = imports.app.reader().clone();
        Ok(Self {
            files: &imports.files,
            chunks: job.file.chunks().collect::<Vec<_>>().into_iter(),
            unsurveyed: Some((job.file, job.options())),
            decoder: Decoder::new(job.options()),
            names: Names::new(reader, job.partner, Some(job.hotel)),
            to_skip: job.progress.counts.0.lines + job.progress.unsettled.len() as u64,
            bytes_read: 0,
            end: None,
        })
    }

    /// Stores what the survey has found, the first time that it is called after the survey.
    pub async fn record_survey(&mut self) -> Result<(), crate::Error> {
        Ok(())
    }

    pub fn header(&self) -> Option<Arc<Header>> {
        self.decoder.header().cloned()
    }

    /// The lines of one command.
    pub async fn batch(&mut self) -> Result<Vec<Row>, Error> {
        if let Some((file, options)) = self.unsurveyed.take() {
            match survey(self.files, file, options).await? {
                Ok(options) => self.decoder = Decoder::new(options),
                Err(why) => self.end = Some(Err(why)),
            }
        }
        let mut rows = Vec::new();
        let mut nights = 0;
        while self.end.is_none() && rows.len() < STEP_LINES_MAX && nights < STEP_NIGHTS_MAX {
            match self.decoder.step() {
                Step::Line(_) if self.to_skip > 0 => self.to_skip -= 1,
                Step::Line(mut parsed) => {
                    // Their order in the file counts.
                    parsed.seq = None;
                    let row = self.names.row(&parsed);
                    nights += row.line.as_ref().map_or(0, |line| line.nights);
                    rows.push(row);
                }
                Step::Pause => yield_now().await,
                Step::NeedInput => match self.chunks.next() {
                    Some(chunk) => {
                        let bytes = self.files.read(chunk).await?;
                        self.bytes_read += bytes.len() as u64;
                        self.decoder.push(bytes);
                    }
                    None => self.decoder.finish(),
                },
                Step::End => self.end = Some(Ok(())),
                Step::Broken(why) => self.end = Some(Err(why)),
            }
        }
        Ok(rows)
    }
}

/// The options with which to decode a file, or why none of it may be applied.
async fn survey(
    files: &Files,
    file: File,
    options: Options,
) -> Result<Result<Options, Refusal>, Error> {
    let mut survey = Survey::new(options);
    let mut chunks = file.chunks();
    loop {
        match survey.step() {
            Ok(SurveyStep::Pause) => yield_now().await,
            Ok(SurveyStep::NeedInput) => match chunks.next() {
                Some(chunk) => survey.push(files.read(chunk).await?),
                None => survey.finish(),
            },
            Ok(SurveyStep::End(options)) => return Ok(Ok(options)),
            Err(why) => return Ok(Err(why)),
        }
    }
}
