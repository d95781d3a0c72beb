//! Lines of availability, rates and inventory: their way to the log.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_engine::ari::{Line, LineOutcome};
use holdfast_engine::command::Allot;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::{Command, Outcome, Principal, Verb};

use crate::app::{App, Applied, Done};

/// Who writes the lines. `seq` numbers count per source.
#[derive(Debug, Clone)]
pub struct Source {
    pub partner: PartnerId,
    pub principal: Principal,
    /// Empty for lines without numbers.
    pub name: String,
}

impl Source {
    /// A source whose lines have no numbers, so that none of them is stale.
    pub const fn unnumbered(partner: PartnerId, principal: Principal) -> Self {
        Self { partner, principal, name: String::new() }
    }

    /// The command that writes these lines.
    pub fn allot(&self, lines: Vec<Line>) -> Allot {
        Allot { principal: self.principal, partner: self.partner, source: self.name.clone(), lines }
    }
}

/// Writes lines as one command, waiting for room in the log's queue; one outcome for each line.
pub async fn submit(
    app: &App,
    source: &Source,
    lines: Vec<Line>,
) -> Result<Done<Arc<[LineOutcome]>>, Error> {
    line_outcomes(app.submit_bulk(Command::plain(Verb::Allot(source.allot(lines)))).await?)
}

pub(super) fn line_outcomes(applied: Applied) -> Result<Done<Arc<[LineOutcome]>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::Allotted(outcomes) => Ok(outcomes),
        other => Err(other),
    })
}
