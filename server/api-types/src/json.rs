//! The one strict reader of JSON, for bodies and for lines of the bulk stream.
//!
//! Invalid JSON is a 400. JSON of the wrong structure is a 422 with a pointer; that includes
//! unknown fields, and a list instead of an object.

use serde::Serialize;
use serde::de::{Deserialize, DeserializeOwned, IgnoredAny};
use serde_path_to_error::Segment;

use crate::language::Message;
use crate::message;
use crate::problem::Problem;
use crate::shape::{Shaped, UNREADABLE, worded};

/// What is being read, for error texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Read {
    Body,
    /// A line of a bulk stream; its result has the line number.
    Line,
}

/// Parses a complete body as `T`.
pub fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Problem> {
    // Checking all of it at once is faster than string by string.
    let text = str::from_utf8(bytes)
        .map_err(|_| Problem::bad_request("request.malformed", "The body is not UTF-8."))?;
    parse_text(text, Read::Body)
}

/// Parses `text` as `T`. Objects must be objects, not lists of their values.
pub fn parse_text<'a, T: Deserialize<'a>>(text: &'a str, what: Read) -> Result<T, Problem> {
    let mut reader = serde_json::Deserializer::from_str(text);
    if let Ok(value) = T::deserialize(Shaped(&mut reader))
        && reader.end().is_ok()
    {
        return Ok(value);
    }
    // Once more, to find out where the error is.
    let mut reader = serde_json::Deserializer::from_str(text);
    let value = serde_path_to_error::deserialize(Shaped(&mut reader))
        .map_err(|error| shape(&error, text.as_bytes(), what))?;
    reader.end().map_err(|error| malformed(&error, what))?;
    Ok(value)
}

/// Appends a line of NDJSON.
pub fn push_line(text: &mut Vec<u8>, value: &impl Serialize) {
    // Serializing our own types cannot fail.
    if serde_json::to_writer(&mut *text, value).is_ok() {
        text.push(b'\n');
    }
}

fn malformed(error: &serde_json::Error, what: Read) -> Problem {
    let line = error.line();
    let column = error.column();
    let detail = match what {
        Read::Body if error.is_eof() => message!("The body is not valid JSON: it ends too early."),
        Read::Body => message!(
            "The body is not valid JSON from line {line}, column {column} on.",
            line,
            column
        ),
        Read::Line if error.is_eof() => message!("The line is not valid JSON: it ends too early."),
        Read::Line => message!("The line is not valid JSON from column {column} on.", column),
    };
    Problem::bad_request("request.malformed", detail)
}

fn shape(
    error: &serde_path_to_error::Error<serde_json::Error>,
    bytes: &[u8],
    what: Read,
) -> Problem {
    // A wrong type for one of several variants is reported like a syntax error, so check the syntax
    // itself.
    if let Err(syntax) = serde_json::from_slice::<IgnoredAny>(bytes) {
        return malformed(&syntax, what);
    }
    let message = error.inner().to_string();
    let message = message.split(" at line ").next().unwrap_or_default();
    let mut pointer = pointer(error.path());
    let code = if let Some(name) = quoted(message, "unknown field `") {
        if !pointer.ends_with(&format!("/{}", escape(name))) {
            pointer = format!("{pointer}/{}", escape(name));
        }
        "field.unknown"
    } else if let Some(name) = quoted(message, "missing field `") {
        pointer = format!("{pointer}/{}", escape(name));
        "field.missing"
    } else if let Some(name) = quoted(message, "duplicate field `") {
        if !pointer.ends_with(&format!("/{}", escape(name))) {
            pointer = format!("{pointer}/{}", escape(name));
        }
        "field.duplicate"
    } else {
        "field.invalid"
    };
    let fault = worded(message).map_or_else(|| UNREADABLE.into(), Message::rendered);
    let mut problem = Problem::field(&pointer, code, fault.clone()).of_request();
    if pointer.is_empty() {
        problem.set_detail(match what {
            Read::Body => message!("The body {@fault}.", fault),
            Read::Line => message!("The line {@fault}.", fault),
        });
    }
    problem
}

fn quoted<'m>(message: &'m str, before: &str) -> Option<&'m str> {
    message.strip_prefix(before)?.split('`').next()
}

/// RFC 6901.
fn pointer(path: &serde_path_to_error::Path) -> String {
    path.iter().fold(String::new(), |pointer, segment| match segment {
        Segment::Seq { index } => format!("{pointer}/{index}"),
        Segment::Map { key } => format!("{pointer}/{}", escape(key)),
        Segment::Enum { variant } => format!("{pointer}/{}", escape(variant)),
        Segment::Unknown => pointer,
    })
}

/// A key as part of a JSON pointer.
pub fn escape(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code)]
    struct Outer {
        lines: Vec<Inner>,
        #[serde(default)]
        way: Option<Way>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(rename_all = "snake_case")]
    #[allow(dead_code)]
    enum Way {
        One(u8),
        Other(u8),
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code)]
    struct Inner {
        quantity: u16,
    }

    #[test]
    fn each_type_error_has_its_pointer() {
        let cases: [(&str, u16, &str, &str); 15] = [
            (
                r#"{"lines":[{"quantity":1},{"quantity":"x"}]}"#,
                422,
                "/lines/1/quantity",
                "field.invalid",
            ),
            (r#"{"lines":[{"quantity":70000}]}"#, 422, "/lines/0/quantity", "field.invalid"),
            (r#"{"lines":[{"qty":1}]}"#, 422, "/lines/0/qty", "field.unknown"),
            (r#"{"lines":[{}]}"#, 422, "/lines/0/quantity", "field.missing"),
            (r#"{"a/b~":1}"#, 422, "/a~1b~0", "field.unknown"),
            (r#"{"lines":[],"way":{}}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"way":{"one":1,"other":2}}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"way":7}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"lines":[]}"#, 422, "/lines", "field.duplicate"),
            (r#"[[{"quantity":1}]]"#, 422, "", "field.invalid"),
            (r#"{"lines":[[1]]}"#, 422, "/lines/0", "field.invalid"),
            (r#"{"lines":7,"#, 400, "", "request.malformed"),
            (r#"{"lines":["#, 400, "", "request.malformed"),
            (r#"{"lines":[]} x"#, 400, "", "request.malformed"),
            ("", 400, "", "request.malformed"),
        ];
        for (text, status, pointer, code) in cases {
            let problem = parse::<Outer>(text.as_bytes()).unwrap_err();
            assert_eq!(problem.status.as_u16(), status, "{text}");
            assert_eq!(problem.code, code, "{text}");
            let found = problem.errors.first().map_or("", |error| error.pointer.as_str());
            assert_eq!(found, pointer, "{text}");
        }
    }
}
