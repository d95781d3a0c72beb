//! The table: what is sent, and exactly what must come back.
//!
//! Owns the form of the rows and runs them, one kind of attack after the other, with a probe beside
//! each. Afterwards, memory and open descriptors must be back at their earlier values.

use std::collections::BTreeSet;

use crate::hostile::frames::{self, Told};
use crate::hostile::node::{Node, PATIENCE, wait_until};
use crate::hostile::probe::{self, Probes};
use crate::hostile::rows;
use crate::hostile::wire::{self, Got};

/// How often all rows run, after a first time in which the node creates what it creates on first
/// use.
const ROUNDS: usize = 3;
/// How much memory a round may leave behind, in KiB: some hundred bytes per row. A leak grows with
/// each round; memory that the allocator keeps does not.
const LEFT_KIB_MAX: u64 = 1024;

/// The listener that a row is sent to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listener {
    Public,
    Ops,
}

/// How a row is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Way {
    /// The connection stays open.
    Http1,
    /// The client closes its sending side afterwards.
    HalfClosed,
    /// The reply is HTTP/2.
    Http2,
}

/// The expected result of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expect {
    /// A problem document with this code.
    Problem(u16, &'static str),
    /// A successful reply with a body.
    Fine(u16),
    /// A reply of the protocol layer, without a body: there was no request that an endpoint could
    /// answer.
    Bare(u16),
    /// The connection is closed without a reply.
    Closed,
    /// The HTTP/2 connection is ended, for this reason.
    GoAway(u32),
    /// The HTTP/2 stream is reset, for this reason.
    Reset(u32),
}

pub struct Row {
    pub name: String,
    listener: Listener,
    way: Way,
    /// `{guest}`, `{partner}` and `{admin}` are replaced by tokens.
    bytes: Vec<u8>,
    expect: Expect,
}

/// A text for the name of a row; a long one is cut and followed by its length.
pub fn shown(text: &str) -> String {
    let cut: String = text.chars().take(60).collect();
    if cut.len() == text.len() { cut } else { format!("{cut}… of {} bytes", text.len()) }
}

/// Exactly these bytes.
pub fn raw(name: impl Into<String>, bytes: impl Into<Vec<u8>>, expect: Expect) -> Row {
    Row {
        name: name.into(),
        listener: Listener::Public,
        way: Way::Http1,
        bytes: bytes.into(),
        expect,
    }
}

/// A head without a body; `lines` have no line ends.
pub fn head(name: impl Into<String>, lines: &[&str], expect: Expect) -> Row {
    raw(name, format!("{}\r\n\r\n", lines.join("\r\n")), expect)
}

/// A `GET` with a valid host.
pub fn get(target: &str, expect: Expect) -> Row {
    asked(format!("GET {}", shown(target)), target, expect)
}

/// The same with a name.
pub fn asked(name: impl Into<String>, target: &str, expect: Expect) -> Row {
    head(name, &[&format!("GET {target} HTTP/1.1"), "Host: a.example"], expect)
}

/// A `POST` of JSON with an idempotency key, the token of `who` (`guest`, `partner`, `admin`) and
/// the right length.
pub fn post(
    name: impl Into<String>,
    (who, path): (&str, &str),
    body: impl AsRef<[u8]>,
    expect: Expect,
) -> Row {
    let name = name.into();
    let (body, key) = (body.as_ref(), name.replace(|it: char| !it.is_ascii_alphanumeric(), "-"));
    let head = format!(
        "POST {path} HTTP/1.1\r\nHost: a.example\r\nAuthorization: Bearer {{{who}}}\r\n\
         Idempotency-Key: {key}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n",
        body.len()
    );
    raw(name, [head.as_bytes(), body].concat(), expect)
}

impl Row {
    pub fn ops(self) -> Self {
        Self { listener: Listener::Ops, name: format!("operators: {}", self.name), ..self }
    }

    pub fn half_closed(self) -> Self {
        Self { way: Way::HalfClosed, ..self }
    }

    pub fn http2(self) -> Self {
        Self { way: Way::Http2, name: format!("HTTP/2: {}", self.name), ..self }
    }

    /// Sends the row; returns the result in the words of [`Expect`].
    fn run(&self, node: &Node, tokens: &[(&str, String)]) -> String {
        let to = match self.listener {
            Listener::Public => node.http,
            Listener::Ops => node.ops,
        };
        let mut bytes = self.bytes.clone();
        for (who, token) in tokens {
            let mark = format!("{{{who}}}");
            while let Some(at) = find(&bytes, mark.as_bytes()) {
                bytes.splice(at..at + mark.len(), token.bytes());
            }
        }
        match self.way {
            Way::Http1 => told(wire::exchange(to, &bytes, PATIENCE)),
            Way::HalfClosed => told(wire::exchange_and_finish(to, &bytes, PATIENCE)),
            Way::Http2 => match frames::tell(to, &bytes, PATIENCE) {
                Told::Answer(status, Some(code)) => format!("problem {status} {code}"),
                Told::Answer(status @ 200..=399, None) => format!("fine {status}"),
                Told::Answer(status, None) => format!("bare {status}"),
                Told::Reset(reason) => format!("reset {reason}"),
                Told::GoAway(reason) => format!("goaway {reason}"),
                Told::Closed => "closed".to_owned(),
                Told::Nothing => "nothing".to_owned(),
            },
        }
    }
}

fn find(bytes: &[u8], mark: &[u8]) -> Option<usize> {
    bytes.windows(mark.len()).position(|window| window == mark)
}

fn told(got: Got) -> String {
    match got {
        Got::Answer(answer) => match answer.code() {
            Some(code) => {
                let sniffed = answer.header("x-content-type-options") != Some("nosniff");
                format!(
                    "problem {} {code}{}",
                    answer.status,
                    if sniffed { ", sniffed" } else { "" }
                )
            }
            None if answer.body.is_empty() => format!("bare {}", answer.status),
            None if answer.status < 400 => format!("fine {}", answer.status),
            None => format!("{} with {:?}", answer.status, String::from_utf8_lossy(&answer.body)),
        },
        Got::Closed => "closed".to_owned(),
        Got::Nothing => "nothing".to_owned(),
    }
}

impl Expect {
    fn words(self) -> String {
        match self {
            Self::Problem(status, code) => format!("problem {status} {code}"),
            Self::Fine(status) => format!("fine {status}"),
            Self::Bare(status) => format!("bare {status}"),
            Self::Closed => "closed".to_owned(),
            Self::GoAway(reason) => format!("goaway {reason}"),
            Self::Reset(reason) => format!("reset {reason}"),
        }
    }
}

#[test]
#[ignore = "ci: depends on timing"]
fn every_hostile_request_gets_exactly_what_the_table_says() {
    let mut node = Node::returning_memory();
    let tokens = ["guest", "partner", "admin"].map(|who| (who, node.token(who, "hostile")));
    let kinds = rows::all();
    let mut names: Vec<_> = kinds.iter().flat_map(|(_, rows)| rows).map(|row| &row.name).collect();
    names.sort();
    let doubled: Vec<_> = names.windows(2).filter(|two| two[0] == two[1]).collect();
    assert!(doubled.is_empty(), "rows of one name: {doubled:?}");

    let mut probes: Vec<_> = kinds.iter().map(|(kind, _)| Probes::of(kind)).collect();
    let (mut wrong, mut memory, mut descriptors) = (BTreeSet::new(), Vec::new(), None);
    for _ in 0..=ROUNDS {
        for ((_, rows), probes) in kinds.iter().zip(&mut probes) {
            probes.beside(node.http, |_| {
                for row in rows {
                    let (found, expected) = (row.run(&node, &tokens), row.expect.words());
                    if found != expected {
                        wrong.insert(format!("{}: {found}, not {expected}", row.name));
                    }
                }
            });
        }
        wait_until("no connection is left", || open(&node) == Some(0.0));
        memory.push(node.memory_kib());
        descriptors = descriptors.or_else(|| Some(node.descriptors()));
    }
    assert!(node.runs(), "the node has ended:\n{}", node.said());
    let wrong: Vec<_> = wrong.into_iter().collect();
    assert!(wrong.is_empty(), "{} of {} rows:\n{}", wrong.len(), names.len(), wrong.join("\n"));
    probe::judge(&probes);

    println!("{} rows; memory after each round, in KiB: {memory:?}", names.len());
    wait_until("descriptors come back", || Some(node.descriptors()) <= descriptors);
    let left = memory.windows(2).map(|two| two[1].saturating_sub(two[0]));
    let left = left.min().unwrap();
    assert!(left <= LEFT_KIB_MAX, "each round leaves {left} KiB behind, or more: {memory:?}");
}

/// Open connections of the public listener.
fn open(node: &Node) -> Option<f64> {
    node.metric("holdfast_http_connections{listener=\"public\"}")
}
