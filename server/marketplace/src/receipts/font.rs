//! The font of documents, and text as lines of its glyphs.
//!
//! Sarabun has Thai and Latin letters. Its files are unchanged, from the npm package
//! `@expo-google-fonts/sarabun` 0.4.1, with their licence beside them. HarfRust stacks vowels and
//! tone marks; ICU's dictionary finds the ends of Thai words, which have no spaces between them.

use std::sync::LazyLock;

use deunicode::deunicode_with_tofu;
use harfrust::{Buffer, Font, ShapeOptions, ShaperFont, shape};
use icu_segmenter::LineSegmenter;
use icu_segmenter::options::LineBreakOptions;
use unicode_segmentation::UnicodeSegmentation;

/// Lengths of glyphs are in these parts of the font's size, as in a PDF.
pub const UNITS: i32 = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Face {
    Regular,
    Bold,
}

/// A glyph, and its place from the start of its line, in [`UNITS`].
#[derive(Debug, Clone, Copy)]
pub struct Glyph {
    pub id: u16,
    pub x: i32,
    pub y: i32,
}

/// A shaped text.
#[derive(Debug)]
pub struct Line<'t> {
    pub text: &'t str,
    pub glyphs: Vec<Glyph>,
    /// In [`UNITS`].
    pub width: i32,
}

impl Face {
    pub const ALL: [Self; 2] = [Self::Regular, Self::Bold];

    /// Its PostScript name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Regular => "Sarabun-Regular",
            Self::Bold => "Sarabun-Bold",
        }
    }

    /// TrueType.
    pub const fn file(self) -> &'static [u8] {
        match self {
            Self::Regular => include_bytes!("../../assets/sarabun/Sarabun-Regular.ttf"),
            Self::Bold => include_bytes!("../../assets/sarabun/Sarabun-Bold.ttf"),
        }
    }

    pub fn shaper(self) -> ShaperFont<'static, 'static> {
        static FONTS: LazyLock<[Font; 2]> = LazyLock::new(|| {
            Face::ALL.map(|face| Font::new(face.file(), 0).expect("the embedded file is a font"))
        });
        ShaperFont::new(&FONTS[self as usize]).with_scale(UNITS)
    }

    /// Whether a PDF can print the text as it is.
    pub fn draws(self, text: &str) -> bool {
        self.line(text).glyphs.iter().all(|glyph| glyph.id != 0)
    }

    /// The text with each run of letters that the font lacks as Latin letters in brackets.
    pub fn printable(self, text: &str) -> String {
        let shaper = self.shaper();
        // Shaping is slower, but also composes letters and hides invisible ones.
        let has = |letter: &str| {
            letter.chars().all(|it| shaper.nominal_glyph(it.into()).is_some()) || self.draws(letter)
        };
        let letters: Vec<(&str, bool)> = text.graphemes(true).map(|it| (it, has(it))).collect();
        let mut printable = String::new();
        for run in letters.chunk_by(|one, next| one.1 == next.1) {
            let part: String = run.iter().map(|(letter, _)| *letter).collect();
            if run.iter().all(|(_, is_in_font)| *is_in_font) {
                printable.push_str(&part);
                continue;
            }
            let latin = deunicode_with_tofu(&part, "?").replace(char::is_control, " ");
            printable.push('[');
            printable.push_str(if latin.trim().is_empty() { "?" } else { latin.trim() });
            printable.push(']');
        }
        printable
    }

    /// A letter that the font lacks is glyph 0, a box.
    pub fn line(self, text: &str) -> Line<'_> {
        let shaper = self.shaper();
        let mut line = Line { text, glyphs: Vec::new(), width: 0 };
        let letters: Vec<u32> = text.chars().map(u32::from).collect();
        let is_thai = |letter: &u32| (0x0E00..=0x0E7F).contains(letter);
        // A run is shaped by the rules of its first letter's script.
        for run in letters.chunk_by(|one, next| is_thai(one) == is_thai(next)) {
            let mut buffer = Buffer::new();
            buffer.push_codepoints(run);
            buffer.guess_segment_properties();
            shape(&shaper, &mut buffer, ShapeOptions::new()).expect("it is text with a direction");
            for (glyph, at) in buffer.glyph_infos().iter().zip(buffer.glyph_positions()) {
                let id = u16::try_from(glyph.glyph_id).unwrap_or(0);
                line.glyphs.push(Glyph { id, x: line.width + at.x_offset, y: at.y_offset });
                line.width += at.x_advance;
            }
        }
        line
    }

    /// Lines of at most `width`, in [`UNITS`]. A word is cut only if it is longer than that.
    pub fn lines(self, text: &str, width: i32) -> Vec<Line<'_>> {
        let whole = self.line(text);
        if whole.width <= width {
            return vec![whole];
        }
        let segmenter = LineSegmenter::new_dictionary(LineBreakOptions::default());
        let words: Vec<usize> = segmenter.segment_str(text).collect();
        let mut lines = Vec::new();
        let mut start = 0;
        while start < text.len() {
            let line = |end: usize| self.line(text[start..end].trim_end());
            let last_that_fits = |ends: &[usize]| {
                ends[..ends.partition_point(|end| line(*end).width <= width)].last().copied()
            };
            let later = &words[words.partition_point(|end| *end <= start)..];
            let end = last_that_fits(later).unwrap_or_else(|| {
                let letters = text[start..].grapheme_indices(true);
                let ends: Vec<_> = letters.map(|(at, letter)| start + at + letter.len()).collect();
                last_that_fits(&ends).unwrap_or(ends[0])
            });
            lines.push(line(end));
            start = end;
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use harfrust::GlyphId;

    use super::*;

    /// The lowest and the highest point of each of the last `N` glyphs.
    fn heights<const N: usize>(face: Face, text: &str) -> [(i32, i32); N] {
        let glyphs = face.line(text).glyphs;
        glyphs.last_chunk::<N>().unwrap().map(|glyph| {
            let extents = face.shaper().glyph_extents(GlyphId::from(glyph.id)).unwrap();
            let top = glyph.y + extents.y_bearing;
            (top + extents.height, top)
        })
    }

    #[test]
    fn a_tone_mark_stands_above_its_vowel_also_after_latin_letters() {
        for face in Face::ALL {
            let [letter, vowel, tone] = heights(face, "ที่");
            assert!(letter.1 <= vowel.0 && vowel.0 < tone.0 && vowel.1 < tone.1);
            let [_, alone] = heights(face, "ท่");
            assert!(alone.0 < tone.0);
            // The last letter's ring goes below the tone mark that was typed before it.
            let ids = |text| face.line(text).glyphs.iter().map(|it| it.id).collect::<Vec<_>>();
            assert_eq!(ids("Spa น้ำ"), ids("Spa น\u{E4D}\u{E49}า"));
        }
    }

    #[test]
    fn letters_that_the_font_lacks_are_transliterated_and_marked() {
        for face in Face::ALL {
            assert_eq!(face.printable("น้ำ José Müller × 2"), "น้ำ José Müller × 2");
            assert_eq!(face.printable("Mr Иван Петров"), "Mr [Ivan] [Petrov]");
            assert_eq!(face.printable("王伟"), "[Wang Wei]");
            for name in ["محمد", "김민준", "さくら", "प्रिया", "Ελένη", "\u{10FFFD}"]
            {
                assert!(Face::Regular.draws(&face.printable(name)), "{name}");
            }
        }
    }

    #[test]
    fn lines_end_between_thai_words_and_cut_only_a_word_that_is_too_long() {
        let cut = |text, longest| {
            let lines = Face::Regular.lines(text, Face::Regular.line(longest).width + 1);
            lines.iter().map(|line| line.text).collect::<Vec<_>>()
        };
        assert_eq!(cut("ถนนประเทศทะเล", "ประเทศไ"), ["ถนน", "ประเทศ", "ทะเล"]);
        assert_eq!(cut("a mmmmmmm b", "mmm"), ["a", "mmm", "mmm", "m b"]);
    }
}
