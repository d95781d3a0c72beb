//! The numbered files of refusals, what each contains, and when it is deleted.
//!
//! They are not synced: a power cut may lose the last refusals. **Invariant:** a file has refusals
//! of one hour of the clock, and is never continued after a restart or a failed write, so a cut
//! frame hides no later one.

use std::collections::{BTreeMap, VecDeque};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Write};
use std::path::PathBuf;

use super::record::{self, Filter, Record};
use crate::limits::{REFUSAL_BYTES_MAX, REFUSALS_KEPT, REFUSALS_KEPT_MS, REFUSALS_PER_FILE_MAX};

const HOUR_MS: u64 = 3_600 * 1_000;
const SUFFIX: &str = ".hfref";

pub(super) struct Files {
    dir: PathBuf,
    /// The directory is read on first use, so that a start does not wait for it.
    is_loaded: bool,
    /// Oldest first.
    summaries: VecDeque<Summary>,
    /// The newest file, while it may be continued.
    open: Option<File>,
}

/// What one file contains.
#[derive(Clone, Default)]
struct Summary {
    number: u64,
    /// Hours since 1970.
    hour: u64,
    refusals: usize,
    bytes: usize,
    by_code: BTreeMap<String, u64>,
}

/// The beginning of a file, which can be read while the file grows.
pub(super) struct Part {
    path: PathBuf,
    bytes: usize,
}

impl Files {
    pub fn new(dir: PathBuf) -> Self {
        Self { dir, is_loaded: false, summaries: VecDeque::new(), open: None }
    }

    /// After an error, `frames` has those that were not written.
    pub fn append(&mut self, frames: &mut &[u8]) -> io::Result<()> {
        self.load()?;
        while let Some((first, _)) = record::read(frames).next() {
            let last = self.summaries.back().filter(|last| last.takes(&first)).cloned();
            let (mut file, mut summary) = match self.open.take().zip(last) {
                Some(open) => open,
                None => self.create()?,
            };
            let (taken, rest) = frames.split_at(summary.add(frames));
            file.write_all(taken)?;
            self.summaries.pop_back();
            self.summaries.push_back(summary);
            (self.open, *frames) = (Some(file), rest);
        }
        Ok(())
    }

    /// Deletes the files whose refusals are all too old, or not among the newest.
    pub fn purge(&mut self, now_ms: u64) -> io::Result<()> {
        let first_hour = now_ms.saturating_sub(REFUSALS_KEPT_MS) / HOUR_MS;
        let mut newer = 0;
        for at in (0..self.summaries.len()).rev() {
            let Summary { number, hour, refusals, .. } = self.summaries[at];
            if hour >= first_hour && newer < REFUSALS_KEPT {
                newer += refusals;
                continue;
            }
            self.open.take_if(|_| at + 1 == self.summaries.len());
            if_present(fs::remove_file(self.path(number)))?;
            self.summaries.remove(at);
        }
        Ok(())
    }

    /// The files that may have matches, oldest first.
    pub fn parts(&mut self, filter: &Filter) -> io::Result<Vec<Part>> {
        self.load()?;
        let hours = filter.since_ms / HOUR_MS..=filter.until_ms / HOUR_MS;
        let files = self.summaries.iter().filter(|file| {
            hours.contains(&file.hour)
                && filter.code.as_ref().is_none_or(|code| file.by_code.contains_key(code))
        });
        Ok(files.map(|file| Part { path: self.path(file.number), bytes: file.bytes }).collect())
    }

    pub fn by_code(&mut self, since_ms: u64) -> io::Result<BTreeMap<String, u64>> {
        self.load()?;
        let mut counts = BTreeMap::new();
        let files = self.summaries.iter().filter(|file| file.hour >= since_ms / HOUR_MS);
        for (code, count) in files.flat_map(|file| &file.by_code) {
            *counts.entry(code.clone()).or_default() += count;
        }
        Ok(counts)
    }

    fn load(&mut self) -> io::Result<()> {
        if self.is_loaded {
            return Ok(());
        }
        let mut summaries = Vec::new();
        for entry in if_present(fs::read_dir(&self.dir))?.into_iter().flatten() {
            let name = entry?.file_name();
            let number = name.to_str().and_then(|name| name.strip_suffix(SUFFIX)?.parse().ok());
            let Some(number) = number else { continue };
            let bytes = REFUSALS_PER_FILE_MAX * REFUSAL_BYTES_MAX;
            let frames = Part { path: self.path(number), bytes }.read()?;
            let mut summary = Summary { number, ..Summary::default() };
            if summary.add(&frames) < frames.len() {
                tracing::info!(?name, "the end of a file of refusals is damaged, and is ignored");
            }
            summaries.push(summary);
        }
        summaries.sort_unstable_by_key(|file| file.number);
        (self.summaries, self.is_loaded) = (summaries.into(), true);
        Ok(())
    }

    fn create(&mut self) -> io::Result<(File, Summary)> {
        if !self.dir.exists() {
            fs::create_dir(&self.dir)?;
        }
        let number = self.summaries.back().map_or(0, |last| last.number.saturating_add(1));
        let file = File::create(self.path(number))?;
        // If the first write fails, its hour stays 0 and the next purge deletes it.
        let summary = Summary { number, ..Summary::default() };
        self.summaries.push_back(summary.clone());
        Ok((file, summary))
    }

    fn path(&self, number: u64) -> PathBuf {
        self.dir.join(format!("{number:010}{SUFFIX}"))
    }
}

impl Summary {
    fn takes(&self, record: &Record<'_>) -> bool {
        self.refusals == 0
            || (self.refusals < REFUSALS_PER_FILE_MAX && record.at_ms / HOUR_MS == self.hour)
    }

    /// Adds frames as long as they belong in this file, and returns their length.
    fn add(&mut self, frames: &[u8]) -> usize {
        let before = self.bytes;
        for (record, bytes) in record::read(frames) {
            if !self.takes(&record) {
                break;
            }
            self.hour = record.at_ms / HOUR_MS;
            self.refusals += 1;
            self.bytes += bytes;
            match self.by_code.get_mut(record.code) {
                Some(count) => *count += 1,
                None => _ = self.by_code.insert(record.code.to_owned(), 1),
            }
        }
        self.bytes - before
    }
}

impl Part {
    /// Empty if the file was deleted meanwhile.
    pub fn read(&self) -> io::Result<Vec<u8>> {
        let mut frames = Vec::new();
        if let Some(file) = if_present(File::open(&self.path))? {
            file.take(self.bytes as u64).read_to_end(&mut frames)?;
        }
        Ok(frames)
    }
}

fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}
