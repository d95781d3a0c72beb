//! What became of the lines of a file, for people and as JSON.

use std::fmt;

use serde::Serialize;

use crate::ari::faults::Faults;

#[derive(Debug, Default, Serialize)]
pub struct Report {
    /// The whole input was read and answered.
    pub complete: bool,
    /// All that were read.
    pub lines: u64,
    pub applied: u64,
    pub unchanged: u64,
    pub superseded: u64,
    pub stale: u64,
    /// The server has decided them, but the connection broke before it could say how.
    pub result_lost: u64,
    pub retries: u64,
    /// For `--after-seq`.
    pub after_seq: u64,
    /// The lowest and highest `price` of the lines that were not rejected.
    pub price_range_minor: Option<[i64; 2]>,
    /// The first prices that look like mistakes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    #[serde(flatten)]
    pub faults: Faults,
}

impl fmt::Display for Report {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { lines, applied, unchanged, superseded, stale, result_lost, faults, .. } = self;
        write!(out, "{faults}{lines} lines: {applied} applied, {unchanged} unchanged, ")?;
        writeln!(out, "{superseded} superseded, {stale} stale, {} rejected.", faults.rejected)?;
        if let Some([lowest, highest]) = self.price_range_minor {
            writeln!(out, "Prices are from {lowest} to {highest}, in minor units.")?;
        }
        for warning in &self.warnings {
            writeln!(out, "Warning: {warning}")?;
        }
        if *stale > 0 {
            writeln!(out, "Stale lines were skipped: the source was already past their `seq`.")?;
        }
        if *result_lost > 0 {
            writeln!(
                out,
                "{result_lost} more were processed, but their results were lost with a connection. \
                 Check with `holdfast ari diff` that none was rejected."
            )?;
        }
        Ok(())
    }
}
