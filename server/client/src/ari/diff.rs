//! `holdfast ari diff`: compares what a file sets with an export, value by value.
//!
//! It keeps the file's values in memory, and reads the export line by line. **Invariant:** only
//! what the file sets is compared, and a later line of the file overrides an earlier one.

mod report;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use anyhow::anyhow;
use holdfast_api_types::ari::{Line, Refusal};
use holdfast_engine::Night;
use serde_json::Value;

use self::report::Report;
use self::values::{Key, Written};
use super::input::{Input, decode};
use super::pull::export;
use super::remote::Remote;
use crate::limits::DIFF_HOTELS_NAMED_MAX;

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    input: Input,
    /// List at most this many differences; all are counted
    #[arg(long, value_name = "N", default_value_t = 1_000)]
    limit: usize,
    /// Print one JSON object instead of a table
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    remote: Remote,
}

pub async fn run(args: Args) -> anyhow::Result<bool> {
    let mut diff = Diff { report: Report::listing(args.limit), ..Diff::default() };
    let client = args.remote.server.client()?;
    let input = args.input.open(&client, &mut args.remote.patience()).await?;
    let header = input.read(|parsed| {
        if let Err(refusal) = parsed.line.and_then(|line| diff.expect(parsed.number, &line)) {
            diff.report.faults.add(parsed.number, refusal);
        }
        Ok(())
    })?;
    if let Some(query) = diff.query() {
        decode(export(&args.remote, &query).await?, |parsed| {
            let compared = parsed.line.and_then(|line| diff.compare(&line));
            compared.map_err(|why| anyhow!("cannot read the server's export: {}", why.detail))
        })?;
    }
    let mut report = diff.finish();
    if let Some(header) = header {
        report.locate(&header);
    }
    super::print(&report, args.json)?;
    Ok(report.is_same())
}

/// A value of the file, and the number of the line that sets it.
type Expected = (Value, u64);

#[derive(Default)]
struct Diff {
    /// What has not been compared yet.
    expected: BTreeMap<Key, BTreeMap<Night, Rc<Expected>>>,
    /// `None` stands for lines that do not name theirs.
    hotels: BTreeSet<Option<String>>,
    /// The first night of the export.
    first: Option<Night>,
    report: Report,
}

impl Diff {
    fn expect(&mut self, number: u64, line: &Line<'_>) -> Result<(), Refusal> {
        let Written { nights, values } = Written::by(line)?;
        self.hotels.insert(line.hotel.as_deref().map(str::to_owned));
        for (key, value) in values {
            let expected = self.expected.entry(key).or_default();
            if let Some(value) = value.map(|value| Rc::new((value, number))) {
                expected.extend(nights.iter().map(|night| (*night, Rc::clone(&value))));
            } else {
                self.report.relative_lines += 1;
                nights.iter().for_each(|night| drop(expected.remove(night)));
            }
        }
        Ok(())
    }

    /// The export that covers the file; `None` if there is nothing to compare.
    fn query(&self) -> Option<[(&'static str, Option<String>); 3]> {
        let nights = || self.expected.values().flat_map(BTreeMap::keys);
        let hotels: Option<Vec<_>> = self.hotels.iter().cloned().collect();
        let hotels = hotels.filter(|ids| ids.len() <= DIFF_HOTELS_NAMED_MAX);
        Some([
            ("hotel", hotels.map(|ids| ids.join(","))),
            ("from", Some(nights().min()?.to_string())),
            ("to", Some(nights().max()?.to_string())),
        ])
    }

    fn compare(&mut self, stored: &Line<'_>) -> Result<(), Refusal> {
        let Written { nights, values } = Written::by(stored)?;
        self.first = self.first.iter().chain(nights.first()).min().copied();
        for (key, value) in values {
            let Some((expected, value)) = self.expected.get_mut(&key).zip(value) else { continue };
            for (night, expected) in nights.iter().filter_map(|it| expected.remove_entry(it)) {
                self.report.compare(&key, night, &expected, &value);
            }
        }
        Ok(())
    }

    /// Compares what the export did not have.
    fn finish(mut self) -> Report {
        for (key, nights) in &self.expected {
            // Of a hotel, an export has only the closed nights.
            let stored = if key.id.starts_with("htl_") { false.into() } else { Value::Null };
            for (night, expected) in nights {
                if self.first.is_some_and(|first| *night < first) {
                    self.report.past += 1;
                } else {
                    self.report.compare(key, *night, expected, &stored);
                }
            }
        }
        self.report
    }
}
