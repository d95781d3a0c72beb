//! Tracks the frames of an HTTP/2 client.
//!
//! Implements just enough of RFC 9113 to know whether a request's head has started and not ended,
//! which hyper does not report. It does not validate: hyper ends malformed connections.

/// Bytes before the first frame.
const PREFACE_BYTES: usize = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".len();
/// Length, type, flags and stream.
const FRAME_HEAD_BYTES: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const CONTINUATION: u8 = 9;
const END_HEADERS: u8 = 4;

pub(super) struct Frames {
    /// The header of the next frame, as far as it has arrived.
    head: [u8; FRAME_HEAD_BYTES],
    got: usize,
    /// Remaining bytes of the preface or of the current frame.
    left: usize,
    /// Whether they belong to a body, which has its own timeout.
    of_body: bool,
    /// Whether a request's head continues in further frames.
    goes_on: bool,
}

impl Frames {
    /// The state of a new connection.
    pub fn new() -> Self {
        let head = [0; FRAME_HEAD_BYTES];
        let got = 0;
        Self { head, got, left: PREFACE_BYTES, of_body: false, goes_on: false }
    }

    /// Processes the next bytes; returns whether they leave something open that is not a body: a
    /// request's head, or a frame that could start one.
    pub fn take(&mut self, mut bytes: &[u8]) -> bool {
        while !bytes.is_empty() {
            let past = self.left.min(bytes.len());
            self.left -= past;
            let (_, rest) = bytes.split_at(past);
            let free = self.head.iter_mut().skip(self.got);
            let new = free.zip(rest).map(|(to, from)| *to = *from).count();
            self.got += new;
            bytes = rest.get(new..).unwrap_or_default();
            if self.got == FRAME_HEAD_BYTES {
                self.begin();
            }
        }
        self.goes_on || self.got > 0 || (self.left > 0 && !self.of_body)
    }

    /// A frame's header is complete.
    fn begin(&mut self) {
        let [high, middle, low, kind, flags, ..] = self.head;
        self.got = 0;
        self.left = u32::from_be_bytes([0, high, middle, low]) as usize;
        self.of_body = kind == DATA;
        if matches!(kind, HEADERS | CONTINUATION) {
            self.goes_on = flags & END_HEADERS == 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    const PING: u8 = 6;

    fn frame(kind: u8, flags: u8, payload: &[u8]) -> Vec<u8> {
        let length = u8::try_from(payload.len()).unwrap();
        [&[0, 0, length, kind, flags, 0, 0, 0, 1], payload].concat()
    }

    /// Whether something is open after these bytes, however they are split.
    fn open(parts: &[&[u8]]) -> bool {
        let bytes = parts.concat();
        let found = [1, 7, 1_000].map(|size| {
            let mut frames = Frames::new();
            bytes.chunks(size).fold(false, |_, piece| frames.take(piece))
        });
        assert!(found.iter().all(|open| *open == found[0]), "{found:?}");
        found[0]
    }

    #[test]
    fn a_head_counts_as_incomplete_until_its_last_byte_and_a_body_does_not() {
        let whole = frame(HEADERS, END_HEADERS, b"abc");
        let ping = frame(PING, 0, &[0; 8]);
        assert!(!open(&[PREFACE]));
        assert!(!open(&[PREFACE, &frame(4, 0, &[]), &whole, &ping]));
        for part in [1, 8, 9, 11] {
            assert!(open(&[PREFACE, &ping, &whole[..part]]), "{part}");
        }
        let begun = frame(HEADERS, 0, b"abc");
        let more = frame(CONTINUATION, 0, &[]);
        assert!(open(&[PREFACE, &begun]));
        assert!(open(&[PREFACE, &begun, &more]));
        assert!(!open(&[PREFACE, &begun, &more, &frame(CONTINUATION, END_HEADERS, b"d")]));
        let body = frame(DATA, 0, b"abc");
        assert!(!open(&[PREFACE, &whole, &body[..10]]));
        assert!(!open(&[PREFACE, &whole, &body, &ping]));
    }
}
