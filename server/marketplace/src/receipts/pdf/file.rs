//! The objects of a PDF (ISO 32000): pages of placed glyphs, and subsets of their fonts.
//!
//! Shaping replaces and reorders Thai marks, so each line also carries its text, for readers that
//! copy or search. Nothing here depends on the time or on chance.

use std::collections::BTreeMap;
use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use harfrust::GlyphId;
use pdf_writer::types::{CidFontType, FontFlags, SystemInfo, UnicodeCmap};
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};
use subsetter::GlyphRemapper;

use super::{Position, Style};
use crate::Error;
use crate::receipts::font::{Face, Line, UNITS};

/// A4, in points.
pub const WIDTH: f32 = 595.28;
pub const HEIGHT: f32 = 841.89;

const IDENTITY: SystemInfo<'static> =
    SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };

#[derive(Default)]
pub struct File {
    pages: Vec<Content>,
    /// By face.
    used: [Used; 2],
}

/// The glyphs of one face in a file.
#[derive(Default)]
struct Used {
    glyphs: GlyphRemapper,
    /// The letters of the text, by their usual glyphs.
    letters: BTreeMap<u32, char>,
}

impl File {
    pub fn pages(&self) -> usize {
        self.pages.len()
    }

    /// A line whose baseline is at this position, and which begins at `x`.
    pub(super) fn text(&mut self, (page, y): Position, x: f32, line: &Line<'_>, style: Style) {
        let used = &mut self.used[style.face as usize];
        let shaper = style.face.shaper();
        let usual = |letter: char| Some((shaper.nominal_glyph(letter.into())?.to_u32(), letter));
        used.letters.extend(line.text.chars().filter_map(usual));
        let page = reach(&mut self.pages, page);
        let unit = style.size / UNITS as f32;
        page.set_fill_rgb(if style.is_red { 0.7 } else { 0.0 }, 0.0, 0.0);
        page.begin_text().set_font(Name(style.face.name().as_bytes()), style.size);
        let mut span = page.begin_marked_content_with_properties(Name(b"Span"));
        span.properties().actual_text(TextStr(line.text));
        span.finish();
        for glyph in &line.glyphs {
            let x = x + glyph.x as f32 * unit;
            let y = HEIGHT - y + glyph.y as f32 * unit;
            page.set_text_matrix([1.0, 0.0, 0.0, 1.0, x, y]);
            page.show(Str(&used.glyphs.remap(glyph.id).to_be_bytes()));
        }
        page.end_marked_content().end_text();
    }

    pub fn rule(&mut self, (page, y): Position, left: f32, right: f32) {
        let page = reach(&mut self.pages, page).set_stroke_gray(0.5).set_line_width(0.5);
        page.move_to(left, HEIGHT - y).line_to(right, HEIGHT - y).stroke();
    }

    pub fn finish(self, title: &str, language: &str) -> Result<Vec<u8>, Error> {
        let mut pdf = Pdf::new();
        let mut next = Ref::new(1);
        let tree = next.bump();
        let fonts = Face::ALL.map(|face| (face, next.bump()));
        pdf.catalog(next.bump()).pages(tree).lang(TextStr(language));
        pdf.document_info(next.bump()).title(TextStr(title));
        let mut pages = Vec::new();
        for content in self.pages {
            let id = next.bump();
            let stream = next.bump();
            let mut page = pdf.page(id);
            page.parent(tree).media_box(Rect::new(0.0, 0.0, WIDTH, HEIGHT)).contents(stream);
            page.resources().fonts().pairs(fonts.map(|(it, id)| (Name(it.name().as_bytes()), id)));
            page.finish();
            pdf.stream(stream, &deflated(&content.finish())?).filter(Filter::FlateDecode);
            pages.push(id);
        }
        pdf.pages(tree).count(pages.len() as i32).kids(pages);
        for ((face, id), used) in fonts.into_iter().zip(&self.used) {
            used.embed(&mut pdf, face, id, &mut next)?;
        }
        Ok(pdf.finish())
    }
}

impl Used {
    fn embed(&self, pdf: &mut Pdf, face: Face, id: Ref, next: &mut Ref) -> Result<(), Error> {
        let [glyphs, descriptor, file, letters] = [(); 4].map(|()| next.bump());
        let name = format!("{}+{}", self.tag(), face.name());
        let shaper = face.shaper();
        let name = Name(name.as_bytes());
        pdf.type0_font(id)
            .base_font(name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(glyphs)
            .to_unicode(letters);
        let width = |glyph: u16| shaper.glyph_h_advance(glyph.into()) as f32;
        pdf.cid_font(glyphs)
            .subtype(CidFontType::Type2)
            .base_font(name)
            .system_info(IDENTITY)
            .font_descriptor(descriptor)
            .cid_to_gid_map_predefined(Name(b"Identity"))
            .widths()
            .consecutive(0, self.glyphs.remapped_gids().map(width));
        // Sarabun's own units are those of a PDF.
        let all = shaper.metrics().bounds;
        let [left, low, right, high] =
            [all.x_min, all.y_min, all.x_max, all.y_max].map(|it| it.to_f64() as f32);
        pdf.font_descriptor(descriptor)
            .name(name)
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(left, low, right, high))
            .italic_angle(0.0)
            .ascent(1_068.0)
            .descent(-232.0)
            .cap_height(700.0)
            .stem_v(if face == Face::Bold { 130.0 } else { 80.0 })
            .font_file2(file);
        let subset = subsetter::subset(face.file(), 0, &self.glyphs);
        let subset = subset.map_err(|_| Error::Internal)?;
        pdf.stream(file, &deflated(&subset)?)
            .filter(Filter::FlateDecode)
            .pair(Name(b"Length1"), subset.len() as i32);
        let mut map = UnicodeCmap::new(Name(b"Letters"), IDENTITY);
        for (new, old) in (0u16..).zip(self.glyphs.remapped_gids()) {
            map.pair_with_multiple(new, self.letters_of(face, old));
        }
        pdf.cmap(letters, &map.finish()).name(Name(b"Letters")).system_info(IDENTITY);
        Ok(())
    }

    fn letters_of(&self, face: Face, glyph: u16) -> Vec<char> {
        let usual = self.letters.get(&glyph.into()).map(|letter| vec![*letter]);
        let by_name = || named(face.shaper().glyph_name(GlyphId::from(glyph))?.as_str());
        usual.or_else(by_name).unwrap_or_else(|| vec![char::REPLACEMENT_CHARACTER])
    }

    /// Six capitals that tell this subset from others, as when receipts are joined.
    fn tag(&self) -> String {
        let mix = |sum: u32, glyph: u16| sum.wrapping_mul(31).wrapping_add(glyph.into());
        let sum = self.glyphs.remapped_gids().fold(0, mix);
        (0..6).map(|place| char::from(b'A' + (sum / 26u32.pow(place) % 26) as u8)).collect()
    }
}

/// The letters of a glyph that shaping has chosen, such as `uni0E48.small` or `uni0E4D0E49`.
fn named(glyph: &str) -> Option<Vec<char>> {
    let code = |at: usize| char::from_u32(u32::from_str_radix(glyph.get(at..at + 4)?, 16).ok()?);
    Some(match glyph.split('.').next()? {
        "doChadathai" => vec!['ฎ'],
        "loChulathai" => vec!['ฬ'],
        "thoThanthai" => vec!['ฐ'],
        "toPatakthai" => vec!['ฏ'],
        "yoYingthai" => vec!['ญ'],
        name if name.starts_with("uni") => (3..name.len()).step_by(4).map_while(code).collect(),
        // Ligatures.
        name if name.starts_with('f') => name.chars().filter(|it| *it != '_').collect(),
        _ => return None,
    })
}

/// The page with this number, which may be the next one.
fn reach(pages: &mut Vec<Content>, page: usize) -> &mut Content {
    pages.resize_with(pages.len().max(page + 1), Content::new);
    &mut pages[page]
}

fn deflated(bytes: &[u8]) -> Result<Vec<u8>, Error> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).map_err(|_| Error::Internal)
}
