//! Stages of a command, and the table that ends it.
//!
//! **Invariant:** what did not run is listed as skipped, never as passed.

use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context, Result};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Passed,
    Failed,
    Skipped,
}

struct Row {
    outcome: Outcome,
    time: Duration,
    name: String,
}

static ROWS: Mutex<Vec<Row>> = Mutex::new(Vec::new());
static FIRST_BEGAN: LazyLock<Instant> = LazyLock::new(now);

fn rows() -> MutexGuard<'static, Vec<Row>> {
    ROWS.lock().unwrap_or_else(PoisonError::into_inner)
}

#[expect(clippy::disallowed_methods, reason = "this is the clock of xtask")]
pub(crate) fn now() -> Instant {
    Instant::now()
}

/// A seed that no earlier run had.
#[expect(clippy::disallowed_methods, reason = "this is the clock of xtask")]
pub(crate) fn new_seed() -> u64 {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs() * 1000
}

pub(crate) fn say(text: &str) {
    eprintln!("==> {text}");
}

/// Runs a stage that later ones depend on.
pub(crate) fn stage<T>(name: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    say(name);
    LazyLock::force(&FIRST_BEGAN);
    let began = now();
    let result = work();
    let outcome = if result.is_ok() { Outcome::Passed } else { Outcome::Failed };
    rows().push(Row { outcome, time: began.elapsed(), name: name.to_owned() });
    result.with_context(|| format!("{name} failed"))
}

/// Runs a stage whose failure fails the command, but stops no other stage.
pub(crate) fn independent_stage(name: &str, work: impl FnOnce() -> Result<()>) {
    if let Err(error) = stage(name, work) {
        say(&format!("{error:#}"));
    }
}

pub(crate) fn skip(name: &str, reason: &str) {
    let name = format!("{name}: {reason}");
    rows().push(Row { outcome: Outcome::Skipped, time: Duration::ZERO, name });
}

/// Prints the table, if there were stages, and returns whether none of them failed.
#[must_use]
pub fn print_table() -> bool {
    let rows = rows();
    if !rows.is_empty() {
        eprintln!("\n{}", table(&rows, FIRST_BEGAN.elapsed()));
    }
    rows.iter().all(|row| row.outcome != Outcome::Failed)
}

fn table(rows: &[Row], total: Duration) -> String {
    let mut table = "seconds  result   stage\n".to_owned();
    for Row { outcome, time, name } in rows {
        let result = match outcome {
            Outcome::Passed => "passed",
            Outcome::Failed => "FAILED",
            Outcome::Skipped => "skipped",
        };
        table += &format!("{:>7}  {result:<7}  {name}\n", time.as_secs());
    }
    let count = |outcome| rows.iter().filter(|row| row.outcome == outcome).count();
    format!(
        "{table}{:>7}           in all; some stages run side by side\n\
         stages: {} passed, {} failed, {} skipped",
        total.as_secs(),
        count(Outcome::Passed),
        count(Outcome::Failed),
        count(Outcome::Skipped),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skipped_stage_is_not_counted_as_passed() {
        let outcomes = [Outcome::Passed, Outcome::Skipped, Outcome::Skipped, Outcome::Failed];
        let rows = outcomes.map(|outcome| Row { outcome, time: Duration::ZERO, name: "a".into() });
        let table = table(&rows, Duration::ZERO);
        assert!(table.ends_with("stages: 1 passed, 1 failed, 2 skipped"), "{table}");
    }
}
