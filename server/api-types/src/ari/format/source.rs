//! Turns received bytes into lines of text: it decompresses, converts UTF-16, and splits.
//!
//! **Invariant:** a line that may have been cut short is never passed on as a line.

use crate::ari::Refusal;
use crate::ari::format::charset::Charset;
use crate::ari::format::inflate::{Inflate, Inflated};
use crate::ari::format::options::{Format, Options};
use crate::ari::format::split::{Piece, Splitter};
use crate::message;

/// How zip, Microsoft's compound files, gzip and zstd begin. A plain workbook never gets here.
const PACKED: [&[u8]; 4] = [b"PK\x03\x04", b"\xD0\xCF\x11\xE0", b"\x1F\x8B", b"\x28\xB5\x2F\xFD"];

pub struct Source {
    pub inflate: Inflate,
    pub splitter: Splitter,
    /// The charset that was declared, or that the first bytes show.
    pub charset: Option<Charset>,
    line_bytes: usize,
    /// Whether the first bytes were looked at.
    has_begun: bool,
    /// Bytes that the splitter cannot take as they are.
    raw: Vec<u8>,
    utf16: Option<encoding_rs::Decoder>,
    state: State,
}

enum State {
    Reading,
    /// No more text follows, but a last line without a line end may be left.
    Ending(Result<(), Refusal>),
    Ended(Result<(), Refusal>),
}

/// What a step has found. After `End`, every step finds it again.
pub enum Flow<T> {
    Found(T),
    Pause,
    NeedInput,
    End(Result<(), Refusal>),
}

/// What follows a line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    LineEnd,
    /// The input is complete.
    InputEnd,
    Cut,
}

impl Source {
    pub fn new(options: &Options) -> Self {
        let is_text_file = options.format == Format::Csv && !options.is_workbook;
        Self {
            inflate: Inflate::new(options.encoding, options.bounds),
            splitter: Splitter::new(options),
            charset: if is_text_file { options.charset } else { Some(Charset::Utf8) },
            line_bytes: options.bounds.line_bytes,
            has_begun: !is_text_file,
            raw: Vec::new(),
            utf16: None,
            state: State::Reading,
        }
    }

    /// The input was cut off.
    pub fn cut(&mut self, why: Refusal) {
        self.state = State::Ending(Err(why));
    }

    pub fn step(&mut self) -> Flow<(Piece, Ending)> {
        match &self.state {
            State::Reading => {}
            State::Ending(end) => {
                let ending = if end.is_ok() { Ending::InputEnd } else { Ending::Cut };
                self.state = State::Ended(end.clone());
                return self.splitter.rest().map_or(Flow::Pause, |it| Flow::Found((it, ending)));
            }
            State::Ended(end) => return Flow::End(end.clone()),
        }
        match self.splitter.next_line() {
            Ok(Some(piece)) => return Flow::Found((piece, Ending::LineEnd)),
            Ok(None) => match self.fill() {
                Ok(Inflated::Some) => {}
                Ok(Inflated::NeedInput) => return Flow::NeedInput,
                Ok(Inflated::End) => self.state = State::Ending(self.splitter.check_end()),
                Err(why) => self.state = State::Ended(Err(why)),
            },
            Err(why) => self.state = State::Ended(Err(why)),
        }
        Flow::Pause
    }

    /// The bytes of the last line, without its line end.
    pub fn bytes(&self, piece: Piece) -> Result<&[u8], Refusal> {
        let Piece::Text(at) = piece else {
            let detail = message!("A line has at most {most} bytes.", most = self.line_bytes);
            return Err(Refusal::new("ari.line_too_long", "", detail));
        };
        let bytes = self.splitter.text(at);
        Ok(bytes.strip_suffix(b"\r").unwrap_or(bytes))
    }

    fn fill(&mut self) -> Result<Inflated, Refusal> {
        if self.has_begun && self.utf16.is_none() {
            return self.inflate.step(self.splitter.buffer());
        }
        let inflated = self.inflate.step(&mut self.raw)?;
        let is_last = inflated == Inflated::End;
        if !self.has_begun {
            let may_be_packed = PACKED.iter().any(|start| start.starts_with(&self.raw));
            if (self.raw.len() < 2 || may_be_packed) && !is_last {
                return Ok(inflated);
            }
            self.begin()?;
        }
        let text = self.splitter.buffer();
        let Some(decoder) = &mut self.utf16 else {
            text.append(&mut self.raw);
            return Ok(inflated);
        };
        let bytes = decoder.max_utf8_buffer_length(self.raw.len()).unwrap_or_default();
        let mut decoded = String::with_capacity(bytes);
        // All of it fits. What is malformed becomes U+FFFD, which no value has.
        let _ = decoder.decode_to_string(&self.raw, &mut decoded, is_last);
        text.extend_from_slice(decoded.as_bytes());
        self.raw.clear();
        self.utf16.take_if(|_| is_last);
        Ok(inflated)
    }

    fn begin(&mut self) -> Result<(), Refusal> {
        self.has_begun = true;
        if PACKED.iter().any(|start| self.raw.starts_with(start)) {
            let detail = "The file is compressed. Unpack it, and send the workbook or text itself.";
            return Err(Refusal::new("workbook.unsupported", "", detail));
        }
        match (Charset::of_start(&self.raw), self.charset) {
            (Some((shown, _)), Some(declared)) if shown != declared => Err(declared.contradicted()),
            (None, Some(Charset::Utf16)) => Err(Charset::Utf16.contradicted()),
            (None, _) => Ok(()),
            (Some((shown, encoding)), _) => {
                self.charset = Some(shown);
                let is_utf16 = shown == Charset::Utf16;
                self.utf16 = is_utf16.then(|| encoding.new_decoder_without_bom_handling());
                Ok(())
            }
        }
    }
}

pub fn partial_line() -> Refusal {
    Refusal::new("ari.partial_line", "", "The line was cut short; it was not applied.")
}
