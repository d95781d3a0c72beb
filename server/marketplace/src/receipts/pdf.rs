//! A receipt as a PDF: where each text stands on pages of A4.
//!
//! Lengths are points. **Invariant:** no text leaves its column or its page, and the same sheet
//! gives the same bytes.

mod file;

use self::file::{File, HEIGHT, WIDTH};
use crate::Error;
use crate::receipts::Sheet;
use crate::receipts::font::{Face, UNITS};
use crate::receipts::sheet::Pair;

const MARGIN: f32 = 51.0;
const RIGHT: f32 = WIDTH - MARGIN;
/// Where the facts begin, their values, and the amounts.
const FACTS: f32 = 360.0;
const VALUES: f32 = 440.0;
const AMOUNTS: f32 = 440.0;
const GAP: f32 = 12.0;
/// The height of a line, and of its part above the baseline, in sizes of the font. Thai needs room
/// for two marks above a letter.
const LEADING: f32 = 1.6;
const ASCENT: f32 = 1.15;

/// How a text is set.
#[derive(Clone, Copy)]
struct Style {
    face: Face,
    size: f32,
    is_red: bool,
    /// The edges of its column.
    between: (f32, f32),
    is_flush_right: bool,
}

const PLAIN: Style = Style {
    face: Face::Regular,
    size: 10.5,
    is_red: false,
    between: (MARGIN, RIGHT),
    is_flush_right: false,
};
const BOLD: Style = Style { face: Face::Bold, ..PLAIN };

/// A page from 0, and a distance from its top.
type Position = (usize, f32);

/// Fills pages from the top.
struct Pen {
    file: File,
    at: Position,
    /// Whether a text had letters that the font lacks.
    has_transliterated: bool,
}

impl Sheet {
    /// With the glyphs that it uses embedded, and with text that can be copied.
    pub fn pdf(&self) -> Result<Vec<u8>, Error> {
        let mut pen = Pen { file: File::default(), at: (0, MARGIN), has_transliterated: false };
        pen.text(self.title, Style { size: 18.0, ..BOLD });
        pen.at.1 += GAP / 2.0;
        if let Some(warning) = &self.warning {
            pen.text(warning, Style { size: 13.0, is_red: true, ..BOLD });
            pen.at.1 += GAP / 2.0;
        }
        pen.text(&self.seller.0, Style { size: 13.0, ..BOLD });
        self.seller.1.iter().for_each(|line| pen.text(line, PLAIN));
        pen.at.1 += GAP;
        pen.beside(|pen| self.set_buyer(pen), |pen| self.set_facts(pen));
        pen.at.1 += GAP;
        self.set_amounts(&mut pen);
        pen.at.1 += 2.0 * GAP;
        if pen.has_transliterated {
            pen.text(self.legend, Style { size: 9.0, ..PLAIN });
        }
        pen.text(self.closing, Style { size: 9.0, ..PLAIN });
        let pages = pen.file.pages();
        for page in (0..pages).filter(|_| pages > 1) {
            let foot = format!("{} ({}/{pages})", self.number, page + 1);
            pen.file.text((page, HEIGHT - MARGIN / 2.0), MARGIN, &Face::Regular.line(&foot), PLAIN);
        }
        pen.file.finish(&format!("{} {}", self.title, self.number), self.language)
    }

    fn set_buyer(&self, pen: &mut Pen) {
        let between = (MARGIN, FACTS - 2.0 * GAP);
        pen.text(&self.buyer.0, Style { between, ..BOLD });
        self.buyer.1.iter().for_each(|line| pen.text(line, Style { between, ..PLAIN }));
    }

    fn set_facts(&self, pen: &mut Pen) {
        for fact in &self.facts {
            pen.pair(fact, Style { between: (FACTS, VALUES), ..PLAIN });
        }
    }

    fn set_amounts(&self, pen: &mut Pen) {
        let between = (MARGIN, AMOUNTS);
        for (rows, style) in [
            (std::slice::from_ref(&self.columns), Style { between, ..BOLD }),
            (&self.items[..], Style { between, ..PLAIN }),
            (&self.sums[..], Style { between, is_flush_right: true, ..PLAIN }),
            (std::slice::from_ref(&self.total), Style { between, is_flush_right: true, ..BOLD }),
        ] {
            pen.make_room(GAP + LEADING * style.size);
            pen.file.rule(pen.at, MARGIN, RIGHT);
            for row in rows {
                pen.at.1 += GAP / 4.0;
                pen.pair(row, style);
                pen.at.1 += GAP / 4.0;
            }
        }
        for line in self.words.iter().chain(&self.remarks) {
            pen.text(line, Style { is_flush_right: true, ..PLAIN });
        }
    }
}

impl Pen {
    fn text(&mut self, text: &str, style: Style) {
        let (left, right) = style.between;
        let unit = style.size / UNITS as f32;
        let printable = style.face.printable(text);
        self.has_transliterated |= printable != text;
        for line in style.face.lines(&printable, ((right - left) / unit) as i32) {
            self.make_room(LEADING * style.size);
            let x = if style.is_flush_right { right - line.width as f32 * unit } else { left };
            self.file.text((self.at.0, self.at.1 + ASCENT * style.size), x, &line, style);
            self.at.1 += LEADING * style.size;
        }
    }

    /// The label in `style`, and its value at the right margin.
    fn pair(&mut self, (label, value): &Pair, style: Style) {
        let rest = Style { between: (style.between.1 + GAP, RIGHT), is_flush_right: true, ..style };
        self.beside(|pen| pen.text(label, style), |pen| pen.text(value, rest));
    }

    /// Both begin here, and what follows begins below the longer one.
    fn beside(&mut self, one: impl FnOnce(&mut Self), other: impl FnOnce(&mut Self)) {
        let start = self.at;
        one(self);
        let end = std::mem::replace(&mut self.at, start);
        other(self);
        if self.at < end {
            self.at = end;
        }
    }

    fn make_room(&mut self, height: f32) {
        if self.at.1 + height > HEIGHT - MARGIN {
            self.at = (self.at.0 + 1, MARGIN);
        }
    }
}
