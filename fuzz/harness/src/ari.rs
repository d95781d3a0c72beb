//! What the targets for ARI input share: a hotel, a way to drive the decoder, and the round trip
//! through the engine and its exports.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock};

use holdfast_api_types::ari::format::{
    Bounds, Choices, Context, Decoder, Export, Format, Hotels, Names, Options, Selection, Step,
    Survey, SurveyStep,
};
use holdfast_api_types::ari::{ExportFormat, Refusal};
use holdfast_api_types::import::Understood;
use holdfast_api_types::position::position_text;
use holdfast_api_types::problem::codes;
use holdfast_engine::Reader;
use holdfast_engine::ari::{Line, LineOutcome};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelIx, RatePlanIx, RoomTypeIx};

use crate::input::pieces;
use crate::world::{HORIZON, PARTNER, World, night};

/// Small enough for a mutation to pass each of them.
pub const BOUNDS: Bounds = Bounds {
    line_bytes: 1_024,
    blank_lines: 8,
    no_line_bytes: 2_048,
    stream_bytes: 256 * 1_024,
    inflate_ratio: 20,
    inflate_free: 64 * 1_024,
};

/// Every [`world`] has the same ids.
static CATALOGUE: LazyLock<Reader> = LazyLock::new(|| world().reader);

fn world() -> World {
    World::open(5).0
}

/// Replaces placeholders with the ids and the version of the hotel.
pub fn with_ids(text: &str) -> String {
    let reader = &*CATALOGUE;
    text.replace("HOTEL", &reader.hotel(HotelIx(0)).expect("added").id.to_string())
        .replace("ROOM_TYPE", &reader.room_type(RoomTypeIx(0)).expect("added").id.to_string())
        .replace("RATE_PLAN", &reader.rate_plan(RatePlanIx(0)).expect("added").id.to_string())
        .replace("VERSION", &position_text(reader.applied_index()))
}

/// The paragraphs of a file with real ids, each also as Windows would save it.
pub fn seeds(file: &str) -> Vec<Vec<u8>> {
    let both = |text: &str| [text.to_owned(), format!("\u{feff}{text}\n").replace('\n', "\r\n")];
    with_ids(file).split("\n\n").flat_map(both).map(Vec::from).collect()
}

/// All that the decoder made of an input.
#[derive(Debug, Default, PartialEq)]
pub struct Decoded {
    pub rows: Vec<Row>,
    pub broken: Option<Refusal>,
}

#[derive(Debug, PartialEq)]
pub struct Row {
    pub number: usize,
    pub seq: Option<u64>,
    /// The line before its ids are resolved, as JSON.
    pub parsed: Result<String, Refusal>,
    pub resolved: Result<Line, Refusal>,
}

impl Decoded {
    pub fn lines(&self) -> Vec<Line> {
        self.rows.iter().filter_map(|row| row.resolved.clone().ok()).collect()
    }

    /// Whether it has lines, and all of them can go to the log.
    pub fn is_accepted(&self) -> bool {
        self.broken.is_none() && self.lines().len() == self.rows.len().max(1)
    }
}

/// Decodes an input whole and in pieces, which must give the same.
pub fn decode(options: Options, input: &[u8]) -> Decoded {
    let whole = decode_pieces(options, [input]);
    assert_eq!(decode_pieces(options, pieces(input)), whole, "the cuts matter");
    // The lines of a grid share the number of their row.
    let step = usize::from(options.format != Format::Csv);
    assert!(whole.rows.is_sorted_by(|one, next| one.number + step <= next.number));
    check_codes(&whole);
    whole
}

/// Surveys and decodes a file of the hotel, whole and in pieces, which must give the same.
pub fn import(options: Options, input: &[u8]) -> Decoded {
    let whole = import_pieces(options, &[input]);
    let cut: Vec<_> = pieces(input).collect();
    assert_eq!(import_pieces(options, &cut), whole, "the cuts matter");
    check_codes(&whole.0);
    whole.0
}

fn import_pieces(options: Options, pieces: &[&[u8]]) -> (Decoded, Understood) {
    let codes = |hotel: &Hotel| {
        let room_type = CATALOGUE.room_type(hotel.room_types[0]).expect("added");
        HashMap::from([(room_type.id.to_string(), "DLX".to_owned())])
    };
    let hotel = CATALOGUE.hotel(HotelIx(0)).map(|hotel| hotel.id);
    let hotels = Hotels::of(CATALOGUE.clone(), PARTNER, hotel, Arc::new(codes));
    let context = Context { hotels, is_unsold: true, ..Context::default() };
    let mut survey = Survey::new(options, &Choices::default(), context);
    let mut unread = pieces.iter();
    let decoded = loop {
        match survey.step() {
            Ok(SurveyStep::Pause) => {}
            Ok(SurveyStep::NeedInput) => match unread.next() {
                Some(piece) => survey.push(piece.to_vec().into()),
                None => survey.finish(),
            },
            Ok(SurveyStep::End(surveyed)) => {
                break drive(Decoder::surveyed(surveyed), pieces.iter().copied());
            }
            Err(why) => break Decoded { rows: Vec::new(), broken: Some(why) },
        }
    };
    (decoded, survey.understood())
}

fn check_codes(decoded: &Decoded) {
    let refusals = decoded.rows.iter().filter_map(|row| row.resolved.as_ref().err());
    for Refusal { code, .. } in refusals.chain(&decoded.broken) {
        let known = codes::find(codes::LINES, code).or_else(|| codes::problem(code));
        assert!(known.is_some(), "undocumented: {code}");
    }
}

pub fn decode_pieces<'a>(options: Options, pieces: impl IntoIterator<Item = &'a [u8]>) -> Decoded {
    drive(Decoder::new(options), pieces)
}

fn drive<'a>(mut decoder: Decoder, pieces: impl IntoIterator<Item = &'a [u8]>) -> Decoded {
    let mut pieces = pieces.into_iter();
    let mut rows = Vec::new();
    let mut names = Names::new(CATALOGUE.clone(), PARTNER, None);
    let mut is_finished = false;
    loop {
        match decoder.step() {
            Step::Line(parsed) => rows.push(Row {
                number: parsed.number as usize,
                seq: parsed.seq,
                resolved: names.row(&parsed).line.map(|resolved| resolved.line),
                parsed: parsed.line.map(|line| serde_json::to_string(&line).expect("written")),
            }),
            Step::Pause => {}
            Step::NeedInput if is_finished => panic!("waits for input after its end"),
            Step::NeedInput => match pieces.next() {
                Some(piece) => decoder.push(piece.to_vec().into()),
                None => {
                    decoder.finish();
                    is_finished = true;
                }
            },
            Step::End => return Decoded { rows, broken: None },
            Step::Broken(why) => return Decoded { rows, broken: Some(why) },
        }
    }
}

pub fn without_byte_order_mark(text: &[u8]) -> &[u8] {
    text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text)
}

/// The lines of a text, as an editor shows them.
pub fn text_lines(text: &[u8]) -> Vec<&[u8]> {
    without_byte_order_mark(text).split(|byte| *byte == b'\n').collect()
}

/// Applies lines. Then every format exports the same lines, which change nothing here and give
/// another hotel the same values.
pub fn check_round_trip(lines: &[Line]) {
    if lines.is_empty() {
        return;
    }
    let (mut first, mut second) = (world(), world());
    first.allot(lines);
    let exported = export(&first, ExportFormat::Ndjson);
    assert_eq!(export(&first, ExportFormat::Csv), exported);
    assert_eq!(export(&first, ExportFormat::Spreadsheet), exported);
    for (outcome, line) in first.allot(&exported).into_iter().zip(&exported) {
        assert_eq!(outcome, LineOutcome::Unchanged, "{line:?}");
    }
    second.allot(&exported);
    assert_eq!(export(&second, ExportFormat::Ndjson), exported);
}

/// The whole hotel, exported and decoded again, without the numbers of its lines.
fn export(world: &World, format: ExportFormat) -> Vec<Line> {
    let reader = world.reader.clone();
    let hotels = Vec::from_iter(reader.hotel(HotelIx(0)));
    let all = Selection {
        past: None,
        reader,
        hotels,
        room_type: None,
        from: night(0),
        to: night(HORIZON - 1),
    };
    let mut export = Export::new(format, false, 0);
    let mut text = export.head();
    all.calendars().for_each(|calendar| export.write(&calendar, &mut text));
    let format = if format == ExportFormat::Ndjson { Format::Ndjson } else { Format::Csv };
    let decoded = decode_pieces(Options { format, ..Options::default() }, [&text[..]]);
    assert!(decoded.is_accepted(), "an export is refused: {decoded:?}");
    decoded.lines().into_iter().map(|line| Line { seq: 0, ..line }).collect()
}
