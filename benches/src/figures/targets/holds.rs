//! Single holds by one guest after the other. All but their keys is ready before a load begins.

use std::io::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::catalogue::Catalogue;
use crate::dice::Dice;
use crate::http_load::Maker;
use crate::peers::Stay;

/// The longest lifetime, for holds that must not expire during a load.
pub const TTL_S: u32 = 900;
/// Different stays; a prime, so that a guest who comes again has another.
const STAYS: usize = 100_003;

const HEAD: &str = "POST /v1/holds HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n\
                    authorization: Bearer ";

/// The requests for one server.
pub struct Holds {
    tokens: Arc<[String]>,
    bodies: Vec<String>,
    /// Also numbers the idempotency keys.
    sent: AtomicUsize,
}

/// How many guests a peak load has. Faster machines mostly have more cores.
pub fn guest_count() -> usize {
    150_000 * std::thread::available_parallelism().map_or(2, |cores| cores.get().clamp(2, 8))
}

/// The bodies of holds for random stays.
pub fn bodies(catalogue: &Catalogue, ttl_s: u32) -> Vec<String> {
    let mut dice = Dice::new(7);
    (0..STAYS).map(|_| catalogue.hold(Stay::draw(&mut dice), ttl_s)).collect()
}

/// Writes a request whose idempotency key is `number`.
pub fn write(out: &mut Vec<u8>, token: &str, number: usize, body: &str) {
    // Writing to memory cannot fail.
    let _ = write!(
        out,
        "{HEAD}{token}\r\nidempotency-key: {number:016}\r\ncontent-length: {}\r\n\r\n{body}",
        body.len(),
    );
}

impl Holds {
    /// Each request has the next token; after the last one they begin again.
    pub fn new(tokens: &Arc<[String]>, bodies: Vec<String>) -> Arc<Self> {
        Arc::new(Self { tokens: Arc::clone(tokens), bodies, sent: AtomicUsize::new(0) })
    }

    pub fn sent(&self) -> usize {
        self.advance(0)
    }

    pub fn makers(self: &Arc<Self>, connections: usize) -> Vec<Maker> {
        let mut makers = Vec::<Maker>::new();
        for _ in 0..connections {
            let holds = Arc::clone(self);
            makers.push(Box::new(move |out, _| holds.write_next(out)));
        }
        makers
    }

    fn write_next(&self, out: &mut Vec<u8>) {
        let number = self.advance(1);
        let token = &self.tokens[number % self.tokens.len()];
        write(out, token, number, &self.bodies[number % self.bodies.len()]);
    }

    fn advance(&self, requests: usize) -> usize {
        // Relaxed: the numbers only need to be unique.
        self.sent.fetch_add(requests, Ordering::Relaxed)
    }
}
