//! Decompresses input in bounded steps, and limits its size and its compression ratio.
//!
//! **Invariant:** a step reads and writes at most [`TURN_BYTES`], whatever the sender has sent.

use std::collections::VecDeque;
use std::io::{self, BufRead, ErrorKind, Read, Write};

use bytes::{Buf, Bytes};
use flate2::write::MultiGzDecoder;
use zstd::zstd_safe::{DCtx, DParameter, InBuffer, OutBuffer};

use crate::ari::Refusal;
use crate::ari::format::limits::{GZIP_STEP_BYTES, TURN_BYTES, ZSTD_WINDOW_LOG_MAX};
use crate::ari::format::options::Bounds;
use crate::message;

/// How the input is compressed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Encoding {
    #[default]
    Identity,
    /// One member or several.
    Gzip,
    /// One frame or several.
    Zstd,
}

impl Encoding {
    /// By its name in `Content-Encoding`.
    pub fn named(name: &str) -> Option<Self> {
        match name.trim().to_ascii_lowercase().as_str() {
            "identity" => Some(Self::Identity),
            "gzip" | "x-gzip" => Some(Self::Gzip),
            "zstd" => Some(Self::Zstd),
            _ => None,
        }
    }
}

/// What a step has found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Inflated {
    /// It made progress, perhaps without any text.
    Some,
    NeedInput,
    End,
}

/// Converts received bytes to text.
pub struct Inflate {
    codec: Codec,
    bounds: Bounds,
    /// Bytes of text so far.
    written: u64,
    /// The text of one step; a decoder needs initialised memory.
    buffer: Box<[u8]>,
}

enum Codec {
    Identity(Input),
    Gzip(Box<Gzip>),
    Zstd(Zstd),
}

impl Inflate {
    pub fn new(encoding: Encoding, bounds: Bounds) -> Self {
        let codec = match encoding {
            Encoding::Identity => Codec::Identity(Input::default()),
            Encoding::Gzip => Codec::Gzip(Box::new(Gzip::new())),
            Encoding::Zstd => Codec::Zstd(Zstd::new()),
        };
        Self { codec, bounds, written: 0, buffer: vec![0; TURN_BYTES].into() }
    }

    pub fn push(&mut self, bytes: Bytes) {
        let unread = &mut self.input().unread;
        *unread = if unread.is_empty() { bytes } else { [&unread[..], &bytes].concat().into() };
    }

    /// No more input follows.
    pub fn finish(&mut self) {
        self.input().is_complete = true;
    }

    /// Appends the next piece of text.
    pub fn step(&mut self, text: &mut Vec<u8>) -> Result<Inflated, Refusal> {
        self.input().allowed = TURN_BYTES;
        let read = match &mut self.codec {
            Codec::Identity(input) => input.read(&mut self.buffer),
            Codec::Gzip(gzip) => gzip.read(&mut self.buffer),
            Codec::Zstd(zstd) => zstd.read(&mut self.buffer),
        };
        match read {
            Ok(0) => Ok(Inflated::End),
            Ok(bytes) => {
                self.count(bytes)?;
                text.extend_from_slice(&self.buffer[..bytes]);
                Ok(Inflated::Some)
            }
            Err(error) if error.kind() != ErrorKind::WouldBlock => Err(self.damage(&error)),
            Err(_) if self.input().allowed == 0 => Ok(Inflated::Some),
            Err(_) => Ok(Inflated::NeedInput),
        }
    }

    fn input(&mut self) -> &mut Input {
        match &mut self.codec {
            Codec::Identity(input) => input,
            Codec::Gzip(gzip) => &mut gzip.input,
            Codec::Zstd(zstd) => &mut zstd.input,
        }
    }

    fn count(&mut self, bytes: usize) -> Result<(), Refusal> {
        self.written += bytes as u64;
        let Bounds { stream_bytes, inflate_ratio, inflate_free, .. } = self.bounds;
        if self.written > stream_bytes {
            let detail = message!("The stream is longer than {most} bytes.", most = stream_bytes);
            return Err(Refusal::new("request.too_large", "", detail));
        }
        let most = self.input().consumed.saturating_mul(inflate_ratio).saturating_add(inflate_free);
        if self.written > most {
            let detail = message!(
                "The stream inflates to more than {ratio} times what was sent; send it \
                 uncompressed.",
                ratio = inflate_ratio
            );
            return Err(Refusal::new("ari.inflates_too_far", "", detail));
        }
        Ok(())
    }

    fn damage(&self, error: &io::Error) -> Refusal {
        let (code, detail) = match (&self.codec, error.kind() == ErrorKind::UnexpectedEof) {
            (Codec::Zstd(_), true) => ("ari.zstd", "The zstd data ends too early."),
            (Codec::Zstd(_), false) => {
                ("ari.zstd", "The zstd data is damaged, or needs a window of more than 8 MiB.")
            }
            (_, true) => ("ari.gzip", "The gzip data ends too early, or its checksum is wrong."),
            (_, false) => ("ari.gzip", "The gzip data is damaged."),
        };
        Refusal::new(code, "", detail)
    }
}

/// Received bytes as a reader that would block when they, or the step's share, are used up.
#[derive(Default)]
struct Input {
    unread: Bytes,
    is_complete: bool,
    /// Bytes that this step may still read.
    allowed: usize,
    consumed: u64,
}

impl Input {
    fn offered(&self) -> &[u8] {
        &self.unread[..self.allowed.min(self.unread.len())]
    }
}

impl BufRead for Input {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        let has_ended = self.is_complete && self.unread.is_empty();
        match self.offered() {
            [] if !has_ended => Err(ErrorKind::WouldBlock.into()),
            offered => Ok(offered),
        }
    }

    fn consume(&mut self, bytes: usize) {
        self.unread.advance(bytes);
        self.allowed -= bytes;
        self.consumed += bytes as u64;
    }
}

impl Read for Input {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let bytes = self.fill_buf()?.read(into)?;
        self.consume(bytes);
        Ok(bytes)
    }
}

/// On flate2's writer, because its readers keep text back until more input arrives.
struct Gzip {
    input: Input,
    decoder: MultiGzDecoder<VecDeque<u8>>,
}

impl Gzip {
    fn new() -> Self {
        Self { input: Input::default(), decoder: MultiGzDecoder::new(VecDeque::new()) }
    }
}

impl Read for Gzip {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.decoder.get_ref().is_empty() {
            let Some(piece) = self.input.fill_buf()?.chunks(GZIP_STEP_BYTES).next() else {
                self.decoder.try_finish().map_err(|_| ErrorKind::UnexpectedEof)?;
                break;
            };
            let bytes = piece.len();
            self.decoder.write_all(piece).and_then(|()| self.decoder.flush())?;
            self.input.consume(bytes);
        }
        self.decoder.get_mut().read(into)
    }
}

struct Zstd {
    input: Input,
    context: DCtx<'static>,
    is_between_frames: bool,
}

impl Zstd {
    fn new() -> Self {
        let mut context = DCtx::create();
        let limited = context.set_parameter(DParameter::WindowLogMax(ZSTD_WINDOW_LOG_MAX));
        assert!(limited.is_ok(), "the window's limit is within zstd's range");
        Self { input: Input::default(), context, is_between_frames: false }
    }
}

impl Read for Zstd {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        loop {
            // Also without input: the decoder may have text that did not fit before.
            let mut from = InBuffer::around(self.input.offered());
            let mut to = OutBuffer::around(into);
            let wanted = self.context.decompress_stream(&mut to, &mut from);
            let wanted = wanted.map_err(|_| ErrorKind::InvalidData)?;
            let read = from.pos();
            let written = to.pos();
            self.input.consume(read);
            if read > 0 || written > 0 {
                self.is_between_frames = wanted == 0;
            }
            if written > 0 {
                return Ok(written);
            }
            if self.input.fill_buf()?.is_empty() {
                return self.is_between_frames.then_some(0).ok_or(ErrorKind::UnexpectedEof.into());
            }
        }
    }
}
