//! The text of a job's file, piece by piece: its own bytes, or those that a workbook is turned into.

use bytes::Bytes;
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::{Encoding, Format, Options};
use holdfast_workbooks::limits::WORKBOOK_BYTES_MAX;

use crate::imports::conversion;
use crate::imports::files::{Chunk, Error, File, Files};
use crate::imports::limits::CHUNK_BYTES;

/// Cheap to clone.
#[derive(Clone)]
pub struct Text<'a> {
    files: &'a Files,
    file: File,
    /// All the text of a workbook.
    converted: Option<Bytes>,
    /// In the text.
    position: u64,
}

impl<'a> Text<'a> {
    pub fn of(files: &'a Files, file: File) -> Self {
        Self { files, file, converted: None, position: 0 }
    }

    /// If the file is a workbook, turns it into text and says so in `options`.
    pub async fn convert_workbook(
        &mut self,
        options: &mut Options,
    ) -> Result<Result<(), Refusal>, Error> {
        let Some(first) = self.file.chunks().next() else { return Ok(Ok(())) };
        if !holdfast_workbooks::is_workbook(&self.files.read(first).await?) {
            return Ok(Ok(()));
        }
        options.format = Format::Csv;
        options.encoding = Encoding::Identity;
        options.is_workbook = true;
        let whole = read_workbook(self.files, self.file);
        let text = conversion::run(whole, |bytes| holdfast_workbooks::to_text(&bytes)).await?;
        let failed = || Err(Refusal::new("internal.invariant", "", "Internal error."));
        Ok(text.unwrap_or_else(failed).map(|text| self.converted = Some(text.into())))
    }

    pub async fn next_piece(&mut self) -> Result<Option<Bytes>, Error> {
        if self.position >= self.length() {
            return Ok(None);
        }
        let piece = match &self.converted {
            Some(text) => {
                let start = self.position as usize;
                text.slice(start..text.len().min(start + CHUNK_BYTES))
            }
            None => {
                let number = self.position / CHUNK_BYTES as u64;
                self.files.read(Chunk { file: self.file.id, number }).await?
            }
        };
        self.position = self.length().min(self.position + CHUNK_BYTES as u64);
        Ok(Some(piece))
    }

    /// The part of the file that the pieces so far stand for.
    pub fn bytes_read(&self) -> u64 {
        self.file.bytes * self.position / self.length().max(1)
    }

    fn length(&self) -> u64 {
        self.converted.as_ref().map_or(self.file.bytes, |text| text.len() as u64)
    }
}

/// All of it, or enough for it to be refused as too large.
async fn read_workbook(files: &Files, file: File) -> Result<Vec<u8>, Error> {
    let mut bytes = Vec::new();
    for chunk in file.chunks() {
        if bytes.len() > WORKBOOK_BYTES_MAX {
            break;
        }
        bytes.extend_from_slice(&files.read(chunk).await?);
    }
    Ok(bytes)
}
