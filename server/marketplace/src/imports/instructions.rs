//! What a sender asks of a job beyond what the job's released record can hold.
//!
//! **Invariant:** instructions exist only under rules 2, so no node that ignores them runs the job.

use bincode::{Decode, Encode};
use holdfast_api_types::ari::format::Choices;
use holdfast_engine::codec::encode;
use holdfast_engine::ids::ImportId;

use crate::imports::job::Job;
use crate::imports::stored::Json;
use crate::registry::{Row, Table};
use crate::{App, Error};

/// Has the id of its job, and is stored only if it is not the default.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Instructions {
    /// Without the order of dates, which the job's `Reading` has.
    choices: Json<Choices>,
    is_all_or_none: bool,
    /// Nights that have passed lately are left out instead of rejected.
    pub(crate) leaves_out_passed: bool,
}

impl Row for Instructions {
    type Id = ImportId;
    const TABLE: Table = Table::ImportInstructions;
}

impl Instructions {
    pub fn new(choices: Choices, is_all_or_none: bool) -> Self {
        Self {
            choices: Json(Choices { dates: None, ..choices }),
            is_all_or_none,
            leaves_out_passed: false,
        }
    }

    pub(crate) fn is_default(&self) -> bool {
        !self.is_all_or_none && !self.leaves_out_passed && self.choices.0 == Choices::default()
    }

    /// What they add to the meaning of a request: nothing to one that a released build takes.
    pub(crate) fn meaning(&self) -> Vec<u8> {
        if self.is_default() {
            return Vec::new();
        }
        let Choices { charset, decimal, sheet, columns, .. } = &self.choices.0;
        let flags = [self.is_all_or_none, self.leaves_out_passed];
        encode(&(Json(charset), Json(decimal), sheet, Json(columns), flags))
    }
}

impl Job {
    /// Whether it writes nothing unless it can write every row.
    pub fn is_all_or_none(&self, app: &App) -> Result<bool, Error> {
        Ok(self.instructions(app)?.is_all_or_none)
    }

    pub(crate) fn leaves_out_passed(&self, app: &App) -> Result<bool, Error> {
        Ok(self.instructions(app)?.leaves_out_passed)
    }

    /// All that its sender has declared about the file.
    pub fn choices(&self, app: &App) -> Result<Choices, Error> {
        Ok(Choices { dates: self.options().dates, ..self.instructions(app)?.choices.0 })
    }

    fn instructions(&self, app: &App) -> Result<Instructions, Error> {
        Ok(app.row(ImportId(self.file.id))?.unwrap_or_default())
    }
}
