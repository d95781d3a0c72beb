//! Reads a file or standard input line by line, in whichever format and compression it has.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context as _, anyhow, ensure};
use bytes::Bytes;
use holdfast_api_types::ari::format::csv::{BYTE_ORDER_MARK, Header};
use holdfast_api_types::ari::format::{
    Charset, Choices, Context, Decoder, Encoding, Format, Numbering, Options, Parsed, Step, Survey,
    SurveyStep,
};
use holdfast_api_types::ari::{DateOrder, Refusal};
use holdfast_api_types::typed::DecimalMark;
use holdfast_engine::ids::HotelId;
use holdfast_engine::money::{Currency, iso4217};
use holdfast_workbooks::limits::WORKBOOK_BYTES_MAX;
use holdfast_workbooks::{is_workbook, to_text};
use serde::de::DeserializeOwned;

use super::remote::Patience;
use super::{hotels, understood};
use crate::Client;

/// The first bytes, which show the compression or the format.
const SIGNATURE_BYTES: u64 = 16;

#[derive(Debug, clap::Args)]
pub struct Input {
    /// A workbook (.xlsx, .xls, .ods), or else CSV, NDJSON or a JSON list, which may be compressed
    /// with gzip or zstd; `-` for standard input
    file: PathBuf,
    /// The format of text [default: by its first character; if it is compressed, by its name]
    #[arg(long, value_parser = ["ndjson", "csv", "json"])]
    format: Option<String>,
    /// The hotel whose names, codes and currency a table uses [default: yours, if you have few]
    #[arg(long, value_name = "ID", value_parser = hotel)]
    hotel: Option<HotelId>,
    /// The currency of the prices, for a table without a column `currency` [default: the hotel's]
    #[arg(long, value_name = "CODE", value_parser = currency)]
    currency: Option<Currency>,
    /// How to read dates such as 01/04/2027: dmy or mdy
    #[arg(long, value_name = "ORDER", value_parser = word::<DateOrder>)]
    dates: Option<DateOrder>,
    /// The decimal mark of numbers such as 1.500: point or comma
    #[arg(long, value_name = "MARK", value_parser = word::<DecimalMark>)]
    decimal: Option<DecimalMark>,
    /// The encoding of text: utf-8, utf-16, windows-874 or windows-1252
    #[arg(long, value_name = "NAME", value_parser = charset)]
    charset: Option<Charset>,
    /// Read only this sheet of a workbook
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// What a column means, as in 'Net=price' or 'Pax=ignore'; may be repeated
    #[arg(long = "column", value_name = "HEADING=FIELD", value_parser = column)]
    columns: Vec<(String, String)>,
}

fn hotel(id: &str) -> Result<HotelId, &'static str> {
    id.parse().map_err(|_| "expected the id of a hotel, which begins with htl_")
}

fn currency(code: &str) -> Result<Currency, &'static str> {
    iso4217::find(code).ok_or("expected an ISO 4217 code such as THB")
}

fn word<T: DeserializeOwned>(name: &str) -> serde_json::Result<T> {
    serde_json::from_value(name.into())
}

fn charset(name: &str) -> Result<Charset, &'static str> {
    Charset::named(name).ok_or("expected utf-8, utf-16, windows-874 or windows-1252")
}

fn column(choice: &str) -> Result<(String, String), String> {
    let parts = choice.rsplit_once(['=', ':']).filter(|(_, field)| Choices::is_meaning(field));
    parts.map(|(heading, field)| (heading.to_owned(), field.to_owned())).ok_or_else(|| {
        let fields: Vec<_> = Choices::fields().chain([Choices::IGNORE, Choices::SKIP]).collect();
        format!("expected a heading, '=' and one of {}; or days or dates", fields.join(", "))
    })
}

/// An input whose format is known.
pub struct Opened {
    path: PathBuf,
    /// `None` for standard input.
    file: Option<File>,
    /// What was read of it.
    start: Vec<u8>,
    options: Options,
    choices: Choices,
    context: Context,
}

impl Input {
    /// Waits for the first bytes. For a table, it then asks the server about the hotels.
    pub async fn open(self, client: &Client, patience: &mut Patience) -> anyhow::Result<Opened> {
        let (file, start) = self.begin().with_context(|| cannot_read(&self.file))?;
        let options = self.options(&start);
        let mut context = Context::default();
        if options.format == Format::Csv {
            let hotels = hotels::fetch(client, patience, self.hotel).await;
            context.hotels = hotels.context("cannot fetch the names of the room types")?;
        }
        let choices = Choices {
            charset: self.charset,
            dates: self.dates,
            decimal: self.decimal,
            sheet: self.sheet,
            columns: self.columns.into_iter().collect(),
        };
        Ok(Opened { path: self.file, file, start, options, choices, context })
    }

    fn begin(&self) -> io::Result<(Option<File>, Vec<u8>)> {
        let is_stdin = self.file.to_str() == Some("-");
        let file = if is_stdin { None } else { Some(File::open(&self.file)?) };
        let mut start = Vec::new();
        bytes_of(file.as_ref()).take(SIGNATURE_BYTES).read_to_end(&mut start)?;
        Ok((file, start))
    }

    fn options(&self, start: &[u8]) -> Options {
        let encoding = match start {
            [0x1F, 0x8B, ..] => Encoding::Gzip,
            [0x28, 0xB5, 0x2F, 0xFD, ..] | [0x50..=0x5F, 0x2A, 0x4D, 0x18, ..] => Encoding::Zstd,
            _ => Encoding::Identity,
        };
        let is_workbook = is_workbook(start);
        let text = start.strip_prefix(BYTE_ORDER_MARK.as_bytes()).unwrap_or(start);
        let unpacked = self.file.with_extension("");
        let name = match (self.format.as_deref(), encoding, text.trim_ascii_start()) {
            _ if is_workbook => "csv",
            (Some(name), ..) => name,
            (None, Encoding::Identity, [b'{', ..] | []) => "ndjson",
            // A title may begin with a bracket too.
            (None, Encoding::Identity, [b'[', b'A'..=b'Z' | 0x80..=0xFF, ..]) => "csv",
            (None, Encoding::Identity, [b'[', ..]) => "json",
            (None, Encoding::Identity, _) => "csv",
            (None, ..) => unpacked.extension().and_then(|it| it.to_str()).unwrap_or_default(),
        };
        let format = match name.to_ascii_lowercase().as_str() {
            "csv" | "tsv" | "tab" | "txt" | "xlsx" | "xlsm" | "xls" | "ods" => Format::Csv,
            "json" => Format::JsonArray,
            _ => Format::Ndjson,
        };
        let currency = self.currency;
        let numbering = Numbering::ByCaller;
        unbounded(Options {
            format,
            encoding,
            currency,
            is_workbook,
            numbering,
            ..Options::default()
        })
    }
}

fn cannot_read(path: &Path) -> String {
    format!("cannot read {}", path.display())
}

fn bytes_of(file: Option<&File>) -> Box<dyn Read + '_> {
    match file {
        Some(file) => Box::new(file),
        None => Box::new(io::stdin()),
    }
}

impl Opened {
    /// Visits every line that is not blank; there must be one. A workbook or a regular file is
    /// surveyed first. For a workbook, returns what finds the sheet of a line. Blocks.
    pub fn read(
        self,
        mut visit: impl FnMut(Parsed<'_>) -> anyhow::Result<()>,
    ) -> anyhow::Result<Option<Arc<Header>>> {
        let Self { path, file, start, options, choices, context } = self;
        let read = || -> anyhow::Result<_> {
            let mut bytes = io::Cursor::new(start).chain(bytes_of(file.as_ref()));
            let mut has_lines = false;
            let visit = |parsed: Parsed<'_>| {
                has_lines = true;
                visit(parsed)
            };
            let header = if options.is_workbook {
                let mut workbook = Vec::new();
                bytes.take(WORKBOOK_BYTES_MAX as u64 + 1).read_to_end(&mut workbook)?;
                let text = to_text(&workbook).map_err(refused)?;
                let decoder = survey(&text[..], Survey::new(options, &choices, context))?;
                run(&text[..], decoder, visit)?
            } else if let Some(mut file) = file.as_ref().filter(|file| is_regular(file)) {
                let decoder = survey(&mut bytes, Survey::new(options, &choices, context))?;
                file.rewind()?;
                run(file, decoder, visit)?
            } else {
                run(bytes, Decoder::with_context(options, &choices, context), visit)?
            };
            ensure!(has_lines, "csv.empty: The input is empty, or has no rows with values.");
            Ok(header.filter(|_| options.is_workbook))
        };
        read().with_context(|| cannot_read(&path))
    }
}

fn is_regular(file: &File) -> bool {
    file.metadata().is_ok_and(|metadata| metadata.is_file())
}

fn refused(why: Refusal) -> anyhow::Error {
    // It may quote the file, which must not control the terminal.
    anyhow!("{}: {}", why.code, why.detail.replace(char::is_control, " "))
}

/// These bounds protect a server from its clients; here they would only refuse the user's own file.
fn unbounded(mut options: Options) -> Options {
    (options.bounds.stream_bytes, options.bounds.inflate_free) = (u64::MAX / 2, u64::MAX / 2);
    options
}

/// Reads a whole file, says what it made of a table, and returns the decoder for it.
fn survey(bytes: impl Read, mut survey: Survey) -> anyhow::Result<Decoder> {
    let mut bytes = BufReader::new(bytes);
    let surveyed = loop {
        match survey.step() {
            Ok(SurveyStep::Pause) => {}
            Ok(SurveyStep::NeedInput) => {
                let piece = Bytes::copy_from_slice(bytes.fill_buf()?);
                bytes.consume(piece.len());
                if piece.is_empty() { survey.finish() } else { survey.push(piece) }
            }
            Ok(SurveyStep::End(surveyed)) => break Ok(surveyed),
            Err(why) => break Err(why),
        }
    };
    let understood = survey.understood();
    if !(understood.columns.is_empty() && understood.sheets.is_empty()) {
        eprintln!("{}", understood::describe(&understood));
    }
    surveyed.map(Decoder::surveyed).map_err(refused)
}

/// Visits every line of NDJSON that the server has written.
pub fn decode(
    bytes: impl Read,
    visit: impl FnMut(Parsed<'_>) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    run(bytes, Decoder::new(unbounded(Options::default())), visit).map(drop)
}

/// Visits every line of `bytes`, as soon as it has arrived.
fn run(
    bytes: impl Read,
    mut decoder: Decoder,
    mut visit: impl FnMut(Parsed<'_>) -> anyhow::Result<()>,
) -> anyhow::Result<Option<Arc<Header>>> {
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
            Step::End => return Ok(decoder.header().cloned()),
            Step::Broken(why) => return Err(refused(why)),
        }
    }
}
