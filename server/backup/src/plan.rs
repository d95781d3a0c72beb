//! Chooses the snapshot and log segments that restore the state at a point, or explains why none do.
//!
//! **Invariant**: a point that cannot be restored exactly is refused; the error says what can be
//! restored.

use std::fmt;
use std::str::FromStr;

use anyhow::bail;
use holdfast_api_types::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_snapshot::backup::Manifest;

use super::survey::{Span, Survey};

/// A point in a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum At {
    /// The state after the entry with this index.
    Index(u64),
    /// The state after the last entry at or before this log time, in milliseconds.
    TimeMs(u64),
    /// The last entry in the backup.
    Latest,
}

impl FromStr for At {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "latest" {
            return Ok(Self::Latest);
        }
        if let Ok(index) = text.parse() {
            return Ok(Self::Index(index));
        }
        let time: Result<jiff::Timestamp, _> = text.parse();
        let ms = time.ok().and_then(|time| u64::try_from(time.as_millisecond()).ok());
        ms.map(Self::TimeMs).ok_or_else(|| {
            format!(
                "`{text}` must be `latest`, a log index, or a time such as 2026-11-22T10:00:00Z"
            )
        })
    }
}

impl fmt::Display for At {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Index(index) => write!(out, "entry {index}"),
            Self::TimeMs(ms) => out.write_str(&instant::utc(LogTimeMs(ms))),
            Self::Latest => out.write_str("the latest entry"),
        }
    }
}

/// One way to restore a point.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub base: Manifest,
    /// Segments in order; the first contains the entry after the snapshot. Empty if the snapshot is
    /// the point.
    pub segments: Vec<String>,
    /// The last entry in the segments.
    pub until: u64,
}

/// All ways to restore a point, the shortest first; the next is tried if a snapshot is damaged.
pub fn plans(survey: &Survey, at: At) -> anyhow::Result<Vec<Plan>> {
    let spans = survey.spans();
    let Some(newest) = spans.iter().max_by_key(|span| span.to) else {
        bail!("{}", survey.can_be_restored());
    };
    // A segment beyond it shows that the backup once went further.
    let goes_on = survey.segments.last().is_some_and(|(first, _)| *first > newest.to);
    if at == At::Latest && goes_on {
        bail!(
            "{at} cannot be restored: {}. To accept the loss of all that follows, use `--at {}`",
            why_not(survey, at),
            newest.to
        );
    }
    let reaches = |snapshot: &Manifest| -> Option<u64> {
        let Span { to: last, to_ms, .. } = survey.span_from(snapshot);
        let does = match at {
            At::Index(index) => (snapshot.index..=last).contains(&index),
            At::TimeMs(ms) => (snapshot.log_time_ms..=to_ms).contains(&ms),
            At::Latest => last == newest.to,
        };
        does.then_some(if let At::Index(index) = at { index } else { last })
    };
    let found: Vec<Plan> = survey
        .snapshots
        .iter()
        .rev()
        .filter_map(|base| {
            let until = reaches(base)?;
            Some(Plan { base: base.clone(), segments: segments(survey, base.index, until), until })
        })
        .collect();
    if found.is_empty() {
        bail!("{at} cannot be restored: {}; {}", why_not(survey, at), survey.can_be_restored());
    }
    Ok(found)
}

/// The segments that contain the entries after `after` up to and including `until`.
fn segments(survey: &Survey, after: u64, until: u64) -> Vec<String> {
    if until <= after {
        return Vec::new();
    }
    let begins = survey.segments.iter().rposition(|(first, _)| *first <= after.saturating_add(1));
    let ours = survey.segments.iter().skip(begins.unwrap_or(0));
    ours.take_while(|(first, _)| *first <= until).map(|(_, name)| name.clone()).collect()
}

fn why_not(survey: &Survey, at: At) -> String {
    let spans = survey.spans();
    let first = spans.first();
    // The backup may also contain entries after a gap, which cannot be restored.
    let chains = survey.chains.all().iter().map(|chain| (chain.last, chain.to_ms));
    let (last, to_ms) = chains
        .chain(spans.iter().map(|span| (span.to, span.to_ms)))
        .fold((0, 0), |(last, to_ms), (its_last, its_ms)| (its_last.max(last), its_ms.max(to_ms)));
    let (is_before, is_after) = match at {
        At::Index(index) => (first.is_some_and(|it| index < it.from), index > last),
        At::TimeMs(ms) => (first.is_some_and(|it| ms < it.from_ms), ms > to_ms),
        At::Latest => (false, false),
    };
    if is_before {
        return "it is before the first snapshot".to_owned();
    }
    if is_after {
        return "it is later than what is in the backup".to_owned();
    }
    match survey.wrong.as_slice() {
        [] => "the log in between was never backed up".to_owned(),
        wrong => wrong.join("; "),
    }
}
