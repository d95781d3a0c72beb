//! What the survey of a job's file knew of the hotel, and what it made of the file.
//!
//! **Invariant:** they are stored before the job's first line, and every later run surveys the file
//! under the same circumstances. Before rules 2 nothing is stored, and each row is one line.

use std::collections::BTreeMap;

use bincode::{Decode, Encode};
use holdfast_api_types::ari::format::{Choices, Context, Format, Options, Survey, SurveyStep};
use holdfast_api_types::import::Understood;
use holdfast_api_types::position::position_text;
use holdfast_api_types::typed::{folded, is_date};
use holdfast_engine::Feature;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::ImportId;
use serde::{Deserialize, Serialize};

use crate::imports::job::Job;
use crate::imports::stored::Json;
use crate::registry::{Row, Table};
use crate::{App, Error};

/// Has the id of its job.
#[derive(Encode, Decode)]
pub struct Findings {
    pub circumstances: Json<Circumstances>,
    /// `None` for JSON, and for a workbook that cannot be opened.
    pub understood: Json<Option<Understood>>,
}

impl Row for Findings {
    type Id = ImportId;
    const TABLE: Table = Table::ImportFindings;
}

impl Findings {
    /// The columns that were chosen for the file, each with its meaning if that holds for later
    /// files too.
    pub fn to_remember(&self, choices: &Choices) -> Vec<(String, Option<String>)> {
        let Some(Understood { columns, questions, .. }) = &self.understood.0 else {
            return Vec::new();
        };
        let mut subjects: Vec<_> = columns.iter().map(|it| &it.heading).collect();
        subjects.extend(
            questions
                .iter()
                .map(|it| &it.subject)
                .filter(|it| columns.iter().all(|column| column.heading != **it)),
        );
        let chosen = subjects.into_iter().filter_map(|subject| {
            let (_, meaning) =
                choices.columns.iter().find(|(it, _)| folded(it) == folded(subject))?;
            Some((subject.clone(), self.is_lasting(subject, meaning).then(|| meaning.clone())))
        });
        chosen.collect()
    }

    fn is_lasting(&self, heading: &str, meaning: &str) -> bool {
        // Programs and exports rely on the names of fields, and positions and dates are of one file.
        let is_reserved = Choices::fields().any(|it| it == folded(heading) && it != "adults")
            || heading.starts_with('#')
            || is_date(heading);
        // While nothing is sold, this choice does not say which of the two the hotel means.
        let answers_nothing =
            self.circumstances.0.is_unsold && meaning == "allotment" && may_be_rooms_left(heading);
        // Next year, a season has other dates, and `Sheet2` other contents.
        let mut sheets = self.understood.0.iter().flat_map(|it| &it.sheets);
        let is_of_file = Choices::is_period(meaning)
            || meaning == Choices::SKIP && sheets.any(|it| it.name == heading);
        // A title such as "All rates in US Dollars" may be true of the next file.
        let mut columns = self.understood.0.iter().flat_map(|it| &it.columns);
        let is_overruled = meaning == Choices::IGNORE && columns.all(|it| it.heading != heading);
        !is_reserved && !answers_nothing && !is_of_file && !is_overruled
    }
}

/// Whether the reader asks about this heading as it does about "Available Rooms".
fn may_be_rooms_left(heading: &str) -> bool {
    let options = Options { format: Format::Csv, ..Options::default() };
    let mut survey = Survey::new(options, &Choices::default(), Context::default());
    let table = format!("room_type,date,\"{}\"\nx,2000-01-01,1\n", heading.replace('"', "\"\""));
    survey.push(table.into());
    loop {
        match survey.step() {
            Ok(SurveyStep::Pause) => {}
            Ok(SurveyStep::NeedInput) => survey.finish(),
            Ok(SurveyStep::End(_)) | Err(_) => break,
        }
    }
    survey.understood().columns.iter().any(|it| it.candidates == ["allotment", "available"])
}

/// What the reading of a file depends on, and may change while a job runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Circumstances {
    /// A released build has begun the job, or may take it over.
    pub is_line_by_line: bool,
    /// The number of the hotel's current night.
    pub today: u16,
    is_unsold: bool,
    /// The position in the log that a column of the rooms left refers to.
    pub index: u64,
    /// Its log time, unless a released build has begun the job.
    pub at_ms: Option<u64>,
    is_strict: bool,
    remembered_columns: BTreeMap<String, String>,
}

impl Circumstances {
    pub fn now(app: &App, hotel: &Hotel) -> Result<Self, Error> {
        let reader = app.reader();
        let index = reader.applied_index();
        let (_, end) = reader.window().unwrap_or_default();
        let today = hotel.zone.night_at(app.now_ms());
        let mut cells = hotel.room_types.iter().flat_map(|ix| reader.cells(*ix, today, end));
        Ok(Self {
            is_line_by_line: !reader.has(Feature::StagedImports),
            today: today.0,
            is_unsold: cells.all(|(_, cell)| cell.promised() == 0),
            index,
            at_ms: Some(reader.log_time_ms().0),
            is_strict: app.policy().is_strict,
            remembered_columns: app.remembered_columns(hotel)?,
        })
    }

    /// Whether a file's columns mean the same under both.
    pub fn reads_like(&self, other: &Self) -> bool {
        self.is_unsold == other.is_unsold && self.remembered_columns == other.remembered_columns
    }

    pub fn context(&self, app: &App, job: &Job) -> Context {
        Context {
            hotels: app.hotels_in_files(job.partner, Some(job.hotel)),
            is_unsold: self.is_unsold,
            is_strict: self.is_strict,
            version: Some(position_text(self.index)),
            remembered_columns: self.remembered_columns.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_choice_is_remembered_only_if_it_says_something_about_later_files() {
        for (heading, meaning, is_unsold, lasts) in [
            ("Bucket", "allotment", true, true),
            ("Available Rooms", "allotment", true, false),
            ("Available Rooms", "allotment", false, true),
            ("Available Rooms", "available", true, true),
            ("Price", "ignore", false, false),
            ("#3", "price", false, false),
            ("2027-08-03", "allotment", false, false),
        ] {
            let circumstances = Json(Circumstances { is_unsold, ..Circumstances::default() });
            let findings = Findings { circumstances, understood: Json(None) };
            assert_eq!(findings.is_lasting(heading, meaning), lasts, "{heading} {is_unsold}");
        }
    }
}
