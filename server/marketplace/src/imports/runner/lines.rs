//! Reads the file of a job in batches, after a survey of all of it.
//!
//! **Invariant:** the same file gives the same lines in the same order on every node, so their
//! count is a position.

mod passed;
mod text;

use std::sync::Arc;

use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::Header;
use holdfast_api_types::ari::format::{
    Choices, Context, Decoder, Format, Names, Options, Row, Step, Survey, SurveyStep,
};
use holdfast_api_types::import::Understood;
use holdfast_engine::Feature;
use holdfast_engine::Night;
use holdfast_engine::ids::ImportId;
use tokio::task::yield_now;

use self::text::Text;
use crate::imports::Imports;
use crate::imports::files::Error;
use crate::imports::findings::{Circumstances, Findings};
use crate::imports::job::Job;
use crate::imports::limits::{STEP_LINES_MAX, STEP_NIGHTS_MAX};
use crate::imports::stored::Json;
use crate::inventory::columns;

pub struct Lines<'a> {
    imports: &'a Imports,
    /// As this run has claimed it.
    job: Job,
    choices: Choices,
    /// The hotel's day, if the nights before it are left out.
    today: Option<Night>,
    text: Text<'a>,
    /// Until the survey.
    context: Option<Context>,
    findings: Findings,
    /// Whether the registry has the findings of an earlier run, or of this one.
    is_recorded: bool,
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
        let app = &imports.app;
        let to_skip = job.progress.counts.0.lines + job.progress.unsettled.len() as u64;
        let recorded = app.row::<Findings>(ImportId(job.file.id))?;
        let is_recorded = recorded.is_some();
        let findings = match recorded {
            Some(findings) => findings,
            None => {
                let hotel = app.reader().hotel_by_id(job.hotel).ok_or(crate::Error::Internal)?;
                let mut circumstances = Circumstances::now(app, &hotel)?;
                // Lines without findings were counted before rules 2.
                circumstances.is_line_by_line |= to_skip > 0;
                Findings { circumstances: Json(circumstances), understood: Json(None) }
            }
        };
        Ok(Self {
            imports,
            job: job.clone(),
            choices: job.choices(app)?,
            today: job.leaves_out_passed(app)?.then_some(Night(findings.circumstances.0.today)),
            text: Text::of(&imports.files, job.file),
            context: Some(findings.circumstances.0.context(app, job)),
            findings,
            is_recorded,
            decoder: Decoder::new(job.options()),
            names: Names::new(app.reader().clone(), job.partner, Some(job.hotel)),
            to_skip,
            bytes_read: 0,
            end: None,
        })
    }

    pub fn header(&self) -> Option<Arc<Header>> {
        self.decoder.header().cloned()
    }

    /// The lines of one command.
    pub async fn batch(&mut self) -> Result<Vec<Row>, Error> {
        if let Some(context) = self.context.take() {
            match Box::pin(self.survey(context)).await? {
                Ok(decoder) => self.decoder = decoder,
                Err(why) => self.end = Some(Err(why)),
            }
        }
        let mut rows = Vec::new();
        let mut nights = 0;
        while self.end.is_none() && rows.len() < STEP_LINES_MAX && nights < STEP_NIGHTS_MAX {
            match self.decoder.step() {
                Step::Line(mut parsed) => {
                    if let (Some(today), Ok(line)) = (self.today, &mut parsed.line)
                        && !passed::leave_out(line, today)
                    {
                        continue;
                    }
                    if self.to_skip > 0 {
                        self.to_skip -= 1;
                        continue;
                    }
                    // Their order in the file counts.
                    parsed.seq = None;
                    let row = self.names.row(&parsed);
                    nights += row.line.as_ref().map_or(0, |line| line.nights);
                    rows.push(row);
                }
                Step::Pause => yield_now().await,
                Step::NeedInput => match self.text.next_piece().await? {
                    Some(bytes) => {
                        self.bytes_read = self.text.bytes_read();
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

    /// Stores what the survey has found, and remembers the columns of a file that is imported. Call
    /// it after a batch has succeeded, before any of its lines is sent.
    pub async fn record_survey(&mut self) -> Result<(), crate::Error> {
        let app = &self.imports.app;
        if self.is_recorded || !app.reader().has(Feature::StagedImports) {
            return Ok(());
        }
        let Self { job, findings, .. } = &*self;
        let is_imported = !job.dry_run && !matches!(self.end, Some(Err(_)));
        let chosen = if is_imported { findings.to_remember(&self.choices) } else { Vec::new() };
        let recorded = app.transact(|transaction| {
            let is_claimed =
                transaction.get::<Job>(ImportId(job.file.id))?.is_some_and(|it| it.end.is_none());
            // The next run reads what the other one has found.
            if !is_claimed || transaction.get::<Findings>(ImportId(job.file.id))?.is_some() {
                return Err(crate::Error::VersionMismatch);
            }
            transaction.put(ImportId(job.file.id), findings);
            columns::remember(transaction, job.hotel, job.partner, &chosen)
        });
        Box::pin(recorded).await?;
        self.is_recorded = true;
        Ok(())
    }

    /// The decoder of the file, or why none of it may be applied.
    async fn survey(&mut self, context: Context) -> Result<Result<Decoder, Refusal>, Error> {
        let mut options = Options {
            is_line_by_line: self.findings.circumstances.0.is_line_by_line,
            ..self.job.options()
        };
        if let Err(why) = self.text.convert_workbook(&mut options).await? {
            return Ok(Err(why));
        }
        let mut survey = Survey::new(options, &self.choices, context);
        let mut text = self.text.clone();
        let surveyed = loop {
            match survey.step() {
                Ok(SurveyStep::Pause) => yield_now().await,
                Ok(SurveyStep::NeedInput) => match text.next_piece().await? {
                    Some(bytes) => survey.push(bytes),
                    None => survey.finish(),
                },
                Ok(SurveyStep::End(surveyed)) => break Ok(Decoder::surveyed(surveyed)),
                Err(why) => break Err(why),
            }
        };
        let understood = (options.format == Format::Csv).then(|| survey.understood());
        Ok(self.keep(understood).and(surveyed))
    }

    /// The names of rooms can decide what a table's rows and columns are, and are not recorded.
    fn keep(&mut self, mut understood: Option<Understood>) -> Result<(), Refusal> {
        let both = self.findings.understood.0.as_ref().zip(understood.as_ref());
        if self.is_recorded && both.is_some_and(|(then, now)| !now.has_layout_of(then)) {
            let detail = "The hotel's room types or rate plans changed while the file was being \
                          read. Import the rest again.";
            return Err(Refusal::new("import.hotel_changed", "", detail));
        }
        // Released builds count a line for each zero of a grid that the workbook does not show.
        let is_taken_over = self.to_skip > 0 && self.findings.circumstances.0.at_ms.is_none();
        if is_taken_over && both.is_some_and(|(_, now)| now.is_grid && !now.sheets.is_empty()) {
            let detail = "The server was upgraded while the file was being read. Import it again.";
            return Err(Refusal::new("import.hotel_changed", "", detail));
        }
        if let Some(understood) = understood.as_mut().filter(|_| !self.job.dry_run) {
            understood.preview.clear();
        }
        self.findings.understood = Json(understood);
        Ok(())
    }
}
