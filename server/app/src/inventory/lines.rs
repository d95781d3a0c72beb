//! Lines of availability, rates and inventory: their way to the log.

use std::sync::Arc;

use holdfast_engine::ari::{Line, LineOutcome};
use holdfast_engine::command::Allot;
use holdfast_engine::ids::PartnerId;
use holdfast_engine::{Command, Outcome, Principal, Verb};

use crate::app::{App, Done};
use crate::error::Error;

/// Who writes the lines. `seq` numbers count per source.
#[derive(Debug, Clone)]
pub struct Source {
    pub partner: PartnerId,
    pub principal: Principal,
    /// Empty for lines without numbers.
    pub name: String,
}

/// Writes lines as one command, waiting for room in the log's queue; one outcome for each line.
pub async fn submit(
    app: &App,
    source: &Source,
    lines: Vec<Line>,
) -> Result<Done<Arc<[LineOutcome]>>, Error> {
    let Source { partner, principal, ref name } = *source;
    let allot = Allot { principal, partner, source: name.clone(), lines };
    let applied = app.submit_bulk(Command::plain(Verb::Allot(allot))).await?;
    applied.of_kind(|outcome| match outcome {
        Outcome::Allotted(outcomes) => Ok(outcomes),
        other => Err(other),
    })
}
