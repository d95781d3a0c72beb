//! The lines that wait for their result, and what each result means for the report.

use std::collections::VecDeque;

use anyhow::{Context, bail};
use holdfast_api_types::ari::{LineStatus, Refusal};

use super::numbered::{Numbered, Read};
use super::report::Report;
use crate::limits::PUSH_UNANSWERED_BYTES_MAX;

pub struct Ledger {
    /// With their numbers in the file.
    unanswered: VecDeque<(u64, Numbered)>,
    bytes: usize,
    /// The source's last `seq` before this run.
    seq_before: u64,
    /// The last `seq` that a broken connection may have delivered.
    seq_in_doubt: u64,
    pub report: Report,
}

impl Ledger {
    pub fn new(seq_before: u64, after_seq: u64) -> Self {
        let report = Report { after_seq, ..Report::default() };
        Self { unanswered: VecDeque::new(), bytes: 0, seq_before, seq_in_doubt: 0, report }
    }

    pub fn is_empty(&self) -> bool {
        self.unanswered.is_empty()
    }

    pub fn is_full(&self) -> bool {
        self.bytes >= PUSH_UNANSWERED_BYTES_MAX
    }

    /// Takes lines of the input; returns the text to send.
    pub fn add(&mut self, lines: impl IntoIterator<Item = Read>) -> Vec<u8> {
        let mut text = Vec::new();
        for (number, line) in lines {
            self.report.lines += 1;
            match line {
                Ok(line) => {
                    text.extend_from_slice(&line.text);
                    self.unanswered.push_back((number, line));
                }
                Err(refusal) => self.report.faults.add(number, refusal),
            }
        }
        self.bytes += text.len();
        text
    }

    /// The text with which a new request begins.
    pub fn unanswered(&self) -> Vec<u8> {
        self.unanswered.iter().map(|(_, line)| &line.text[..]).collect::<Vec<_>>().concat()
    }

    /// Notes a request that ended before all of its results had come.
    pub fn interrupted(&mut self) {
        self.seq_in_doubt = self.unanswered.back().map_or(0, |(_, line)| line.seq);
        self.report.retries += 1;
    }

    /// Takes the result of the oldest line; `why` it was rejected, if it was.
    pub fn answer(&mut self, status: LineStatus, why: Refusal) -> anyhow::Result<()> {
        let (number, line) = self.unanswered.pop_front().context("got a result for no line")?;
        self.bytes -= line.text.len();
        let report = &mut self.report;
        match status {
            LineStatus::Applied => report.applied += 1,
            LineStatus::Unchanged => report.unchanged += 1,
            LineStatus::Superseded => report.superseded += 1,
            LineStatus::Rejected => report.faults.add(number, why),
            LineStatus::Stale if line.seq <= self.seq_before => report.stale += 1,
            LineStatus::Stale if line.seq <= self.seq_in_doubt => report.result_lost += 1,
            LineStatus::Stale if line.is_own => report.stale += 1,
            LineStatus::Stale => {
                bail!("line {number} was not applied: another sender is using this source")
            }
        }
        if let Some(price) = line.price.filter(|_| status != LineStatus::Rejected) {
            let [lowest, highest] = report.price_range_minor.unwrap_or([price; 2]);
            report.price_range_minor = Some([lowest.min(price), highest.max(price)]);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(seq: u64, bytes: usize) -> Read {
        (seq, Ok(Numbered { seq, is_own: false, price: None, text: vec![0; bytes] }))
    }

    fn stale(ledger: &mut Ledger) -> anyhow::Result<()> {
        ledger.answer(LineStatus::Stale, Refusal::new("", "", ""))
    }

    #[test]
    fn a_stale_line_is_from_an_earlier_run_a_broken_connection_or_another_sender() {
        let mut ledger = Ledger::new(1, 0);
        ledger.add([line(1, 1), line(2, 1)]);
        ledger.interrupted();
        ledger.add([line(3, 1)]);
        assert_eq!([(); 3].map(|()| stale(&mut ledger).is_ok()), [true, true, false]);
        assert_eq!((ledger.report.stale, ledger.report.result_lost), (1, 1));
    }

    #[test]
    fn it_is_full_at_its_bound_until_a_line_is_answered() {
        let mut ledger = Ledger::new(2, 0);
        ledger.add([line(1, PUSH_UNANSWERED_BYTES_MAX - 1)]);
        assert!(!ledger.is_full());
        ledger.add([line(2, 1)]);
        assert!(ledger.is_full());
        stale(&mut ledger).unwrap();
        assert!(!ledger.is_full());
    }
}
