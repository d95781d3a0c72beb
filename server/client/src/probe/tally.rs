//! The probe's results, in Prometheus's text format or as a line of JSON.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

#[derive(Debug, Default)]
pub struct Tally {
    succeeded: u64,
    failed: u64,
    /// Whether the last round succeeded; `None` before the first has ended.
    success: Option<bool>,
    /// The steps that the last round reached.
    steps: Vec<(&'static str, Duration)>,
}

impl Tally {
    pub fn begin(&mut self) {
        self.steps.clear();
    }

    pub fn step(&mut self, name: &'static str, took: Duration) {
        self.steps.push((name, took));
    }

    pub fn end(&mut self, success: bool) {
        self.success = Some(success);
        self.succeeded += u64::from(success);
        self.failed += u64::from(!success);
    }

    pub fn has_just_succeeded(&self) -> bool {
        self.success == Some(true)
    }

    /// The last round. Its results are numbers, so that a service for logs can make metrics of them.
    pub fn line(&self, error: Option<&anyhow::Error>) -> Value {
        let mut line = json!({"event": "probe", "success": u8::from(error.is_none())});
        for (step, took) in &self.steps {
            line[format!("{step}_ms")] = json!(took.as_micros() as f64 / 1_000.0);
        }
        if let Some(error) = error {
            line["error"] = json!(format!("{error:#}"));
        }
        line
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rounds = head(out, "rounds_total", "counter", "Rounds, by result")?;
        writeln!(out, "{rounds}{{result=\"success\"}} {}", self.succeeded)?;
        writeln!(out, "{rounds}{{result=\"failure\"}} {}", self.failed)?;
        let Some(success) = self.success else { return Ok(()) };
        let name = head(out, "success", "gauge", "1 if the last round succeeded")?;
        writeln!(out, "{name} {}", u8::from(success))?;
        let name = head(out, "step_seconds", "gauge", "Duration of each step of the last round")?;
        self.steps.iter().try_for_each(|(step, took)| {
            writeln!(out, "{name}{{step=\"{step}\"}} {:.6}", took.as_secs_f64())
        })
    }
}

/// Describes a metric and returns its full name.
fn head(
    out: &mut fmt::Formatter<'_>,
    name: &str,
    kind: &str,
    help: &str,
) -> Result<String, fmt::Error> {
    let name = format!("holdfast_probe_{name}");
    writeln!(out, "# HELP {name} {help}\n# TYPE {name} {kind}")?;
    Ok(name)
}
