//! All rows, by kind of attack. Add new files of rows here.

mod bodies;
mod dates;
mod framing;
mod heads;
mod hosts;
mod http2;
mod names;
mod numbers;
mod paths;
mod streams;
mod tokens;

use crate::hostile::table::Row;

/// A path that anybody can request.
pub const OPEN: &str = "/.well-known/jwks.json";

/// Each kind of attack with its rows.
pub fn all() -> Vec<(&'static str, Vec<Row>)> {
    vec![
        ("hosts", hosts::rows()),
        ("paths", paths::rows()),
        ("heads", heads::rows()),
        ("framing", framing::rows()),
        ("bodies", bodies::rows()),
        ("dates", dates::rows()),
        ("names", names::rows()),
        ("numbers", numbers::rows()),
        ("HTTP/2", http2::rows()),
        ("tokens", tokens::rows()),
        ("streams", streams::rows()),
    ]
}
