//! Names that are invisible, hide characters, turn text around, pile up marks, or are not text. All
//! are refused, so none is stored.

use crate::hostile::table::Expect::{self, Problem};
use crate::hostile::table::{Row, post, shown};

/// A hotel with this JSON as its English name.
fn named(what: &str, name: &str, expect: Expect) -> Row {
    let body = format!(
        r#"{{"name": {{"th": "โรงแรม", "en": {name}}}, "province": "TH-83", "lat": 7.88, "lon": 98.39,
            "stars": 3}}"#
    );
    post(format!("name: {what} {}", shown(name)), ("partner", "/v1/hotels"), body, expect)
}

/// A name with these characters, which is refused with `code`.
fn text(what: &str, name: &str, code: &'static str) -> Row {
    named(what, &serde_json::to_string(name).unwrap(), Problem(422, code))
}

pub fn rows() -> Vec<Row> {
    let hidden = "text.forbidden_character";
    let mut rows: Vec<Row> = [
        ("a zero-width space alone", "\u{200B}"),
        ("a zero-width space within", "Grand\u{200B}Hotel"),
        ("a word joiner", "\u{2060}"),
        ("a byte order mark", "\u{FEFF}Hotel"),
        ("a soft hyphen", "\u{AD}"),
        ("a filler of Hangul", "\u{3164}"),
        ("a blank of Braille", "\u{2800}"),
        ("a null notehead", "\u{1D159}"),
        ("a blank hieroglyph", "\u{13441}"),
        ("text turned around", "Hotel \u{202E}letoH"),
        ("an isolate left open", "Hotel \u{2067}"),
        ("a mark from right to left", "\u{200F}Hotel"),
        ("tags", "Hotel\u{E0041}\u{E007F}"),
        ("a variation of nothing", "\u{FE0F}"),
        ("a joiner of nothing", "Ho\u{200D}tel"),
        ("a NUL", "Hotel\0"),
        ("an escape", "\u{1B}[2JHotel"),
        ("a line feed", "Hotel\nHotel"),
        ("a line separator", "Hotel\u{2028}Hotel"),
        ("a private character", "\u{E000}"),
        ("no character", "\u{FFFF}"),
        ("a replacement", "\u{FFFC}"),
    ]
    .into_iter()
    .map(|(what, name)| text(what, name, hidden))
    .collect();
    rows.extend([
        text("marks without a letter", "\u{301}\u{302}", "text.invisible"),
        text("nothing", "", "text.too_short"),
        text("blanks", " \u{A0}\u{3000}\t", "text.too_short"),
        text("201 letters", &"a".repeat(201), "text.too_long"),
        text("nine marks on a letter", &format!("a{}", "\u{33D}".repeat(9)), "text.too_many_marks"),
        text("a long family", &["👩"; 20].join("\u{200D}"), "text.too_many_marks"),
        named("a number", "5", Problem(422, "field.invalid")),
        named("none", "null", Problem(422, "field.invalid")),
        named("a list", r#"["Hotel"]"#, Problem(422, "field.invalid")),
        named("half a pair", r#""Hotel \udc00""#, Problem(422, "field.invalid")),
        named("another language", r#""Hotel", "de": "Hotel""#, Problem(422, "field.unknown")),
        named("twice", r#""Hotel", "en": "Inn""#, Problem(422, "field.duplicate")),
    ]);
    rows
}
