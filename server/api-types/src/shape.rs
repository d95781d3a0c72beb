//! Error texts for requests with the wrong structure.
//!
//! It sits between serde and its input (JSON, a query string), so that a client reads "must be a
//! whole number from 0 to 255" and never the name of a Rust type. **Invariant:** an object must be
//! written as an object: serde alone would also accept a list of its values in the order of the
//! fields.

mod access;
mod kind;
mod reader;
mod visit;

pub use self::kind::Kind;
pub use self::reader::Shaped;

/// What precedes the expected names in a serde message.
const EXPECTED: &str = ", expected ";

/// The error text for people, if `message` is from serde or from this module.
///
/// A serde message may quote input from the client, but always before the last `EXPECTED`.
pub fn worded(message: &str) -> Option<String> {
    let known = || message.rsplit_once(EXPECTED).map(|(_, known)| known);
    if message.starts_with("unknown field `") {
        return Some(known().map_or_else(
            || "is unknown".to_owned(),
            |known| format!("is unknown; expected {known}"),
        ));
    }
    if message.starts_with("missing field `") {
        return Some("is missing".to_owned());
    }
    if message.starts_with("duplicate field `") {
        return Some("is given twice".to_owned());
    }
    let by_serde = ["invalid type: ", "invalid value: ", "invalid length ", "unknown variant `"];
    if by_serde.iter().any(|start| message.starts_with(start)) {
        return known().map(|known| format!("must be {known}"));
    }
    message.starts_with("must ").then(|| message.to_owned())
}

/// For input that the parser itself cannot handle, such as a number with a thousand digits.
pub const UNREADABLE: &str = "cannot be read as what belongs here; `/docs` shows it";

#[cfg(test)]
mod tests;
