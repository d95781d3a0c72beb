//! Reads a file or standard input line by line, in whichever format and compression it has.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek};
use std::path::PathBuf;

use anyhow::{Context, bail};
use bytes::Bytes;
use holdfast_api_types::ari::DateOrder;
use holdfast_api_types::ari::format::{
    Decoder, Encoding, Format, Numbering, Options, Parsed, Step, Survey, SurveyStep,
};
use holdfast_engine::money::{Currency, iso4217};

/// The first bytes, which show the compression or the format.
const SIGNATURE_BYTES: u64 = 16;

#[derive(Debug, clap::Args)]
pub struct Input {
    /// NDJSON, CSV or a JSON list, plain or compressed with gzip or zstd; `-` for standard input
    file: PathBuf,
    /// The file's format [default: by its first character; if it is compressed, by its name]
    #[arg(long, value_parser = ["ndjson", "csv", "json"])]
    format: Option<String>,
    /// The currency of the prices, for CSV with `price` but without a column `currency`
    #[arg(long, value_name = "CODE", value_parser = currency)]
    currency: Option<Currency>,
    /// How to read dates such as 01/04/2027: dmy or mdy
    #[arg(long, value_name = "ORDER", value_parser = date_order)]
    dates: Option<DateOrder>,
}

fn currency(code: &str) -> Result<Currency, &'static str> {
    iso4217::find(code).ok_or("expected an ISO 4217 code such as THB")
}

fn date_order(name: &str) -> serde_json::Result<DateOrder> {
    serde_json::from_value(name.into())
}

impl Input {
    /// Visits every line that is not blank. A regular file is surveyed first. Blocks.
    pub fn read(&self, visit: impl FnMut(Parsed<'_>) -> anyhow::Result<()>) -> anyhow::Result<()> {
        let read = || {
            if self.file.to_str() == Some("-") {
                let (options, bytes) = self.begin(io::stdin())?;
                return decode(bytes, options, visit);
            }
            let file = File::open(&self.file)?;
            let (options, bytes) = self.begin(&file)?;
            if !file.metadata()?.is_file() {
                return decode(bytes, options, visit);
            }
            let options = survey(bytes, options)?;
            let mut again = &file;
            again.rewind()?;
            decode(again, options, visit)
        };
        read().with_context(|| format!("cannot read {}", self.file.display()))
    }

    /// The options that the first bytes show, and the whole input.
    fn begin(&self, mut bytes: impl Read) -> io::Result<(Options, impl Read)> {
        let mut start = Vec::new();
        bytes.by_ref().take(SIGNATURE_BYTES).read_to_end(&mut start)?;
        let options = self.options(&start);
        Ok((options, io::Cursor::new(start).chain(bytes)))
    }

    fn options(&self, start: &[u8]) -> Options {
        let encoding = match start {
            [0x1F, 0x8B, ..] => Encoding::Gzip,
            [0x28, 0xB5, 0x2F, 0xFD, ..] | [0x50..=0x5F, 0x2A, 0x4D, 0x18, ..] => Encoding::Zstd,
            _ => Encoding::Identity,
        };
        let first = start.iter().find(|byte| byte.is_ascii_graphic());
        let unpacked = self.file.with_extension("");
        let name = match (self.format.as_deref(), encoding, first) {
            (Some(name), ..) => name,
            (None, Encoding::Identity, Some(b'{') | None) => "ndjson",
            (None, Encoding::Identity, Some(b'[')) => "json",
            (None, Encoding::Identity, Some(_)) => "csv",
            (None, ..) => unpacked.extension().and_then(|it| it.to_str()).unwrap_or_default(),
        };
        let format = match name {
            "csv" | "tsv" => Format::Csv,
            "json" => Format::JsonArray,
            _ => Format::Ndjson,
        };
        let currency = self.currency;
        let dates = self.dates;
        let numbering = Numbering::ByCaller;
        Options { format, encoding, currency, dates, numbering, ..Options::default() }
    }
}

/// These bounds protect a server from its clients; here they would only refuse the user's own file.
fn unbounded(mut options: Options) -> Options {
    (options.bounds.stream_bytes, options.bounds.inflate_free) = (u64::MAX / 2, u64::MAX / 2);
    options
}

/// Reads a whole file, and returns the options with which to decode it.
fn survey(bytes: impl Read, options: Options) -> anyhow::Result<Options> {
    let mut survey = Survey::new(unbounded(options));
    let mut bytes = BufReader::new(bytes);
    loop {
        match survey.step() {
            Ok(SurveyStep::Pause) => {}
            Ok(SurveyStep::NeedInput) => {
                let piece = Bytes::copy_from_slice(bytes.fill_buf()?);
                bytes.consume(piece.len());
                if piece.is_empty() { survey.finish() } else { survey.push(piece) }
            }
            Ok(SurveyStep::End(options)) => return Ok(options),
            Err(why) => bail!("{}: {}", why.code, why.detail),
        }
    }
}

/// Visits every line of `bytes`, as soon as it has arrived.
pub fn decode(
    bytes: impl Read,
    options: Options,
    mut visit: impl FnMut(Parsed<'_>) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut decoder = Decoder::new(unbounded(options));
    let mut bytes = BufReader::new(bytes);
    loop {
        match decoder.step() {
            Step::Line(parsed) => visit(parsed)?,
            Step::Pause => {}
            Step::NeedInput => {
                let piece = Bytes::copy_from_slice(bytes.fill_buf()?);
                bytes.consume(piece.len());
                if piece.is_empty() { decoder.finish() } else { decoder.push(piece) }
            }
            Step::End => return Ok(()),
            Step::Broken(why) => bail!("{}: {}", why.code, why.detail),
        }
    }
}
