//! Lines as JSON: reads one, and finds where the items of a list end.

mod plain;

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::ari::{Line, Refusal};
use crate::json::{self, Read};

/// Fills an empty line. A line is too large to be returned from call to call.
pub fn read<'a>(text: &'a str, line: &mut Line<'a>) -> Result<(), Refusal> {
    if plain::read(text, line).is_none() {
        *line = json::parse_text(text, Read::Line).map_err(|problem| Refusal::from(&problem))?;
    }
    Ok(())
}

/// The `seq` of a line that is otherwise invalid.
pub fn seq_of(text: &str) -> Option<u64> {
    #[derive(Deserialize)]
    struct Numbered {
        seq: u64,
    }
    json::parse_text::<Numbered>(text, Read::Line).ok().map(|line| line.seq)
}

pub fn is_complete(text: &[u8]) -> bool {
    serde_json::from_slice::<IgnoredAny>(text).is_ok()
}

/// A position in a JSON list. It follows only brackets and strings; [`read`] checks each item.
#[derive(Default)]
pub struct List {
    phase: Phase,
    /// Open brackets and braces of the current item.
    depth: u32,
    in_string: bool,
    is_escaped: bool,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum Phase {
    #[default]
    Before,
    FirstItem,
    LaterItem,
    After,
}

impl List {
    /// Reads up to the next byte that belongs to no item.
    pub fn find_delimiter(&mut self, text: &[u8]) -> Option<usize> {
        if matches!(self.phase, Phase::Before | Phase::After) {
            return text.iter().position(|byte| !byte.is_ascii_whitespace());
        }
        text.iter().position(|byte| {
            match byte {
                _ if self.is_escaped => self.is_escaped = false,
                b'"' => self.in_string = !self.in_string,
                _ if self.in_string => self.is_escaped = *byte == b'\\',
                b',' | b']' | b'}' if self.depth == 0 => return true,
                b'[' | b'{' => self.depth += 1,
                b']' | b'}' => self.depth -= 1,
                _ => {}
            }
            false
        })
    }

    /// Moves past a delimiter, if it may stand here.
    pub fn pass(&mut self, delimiter: u8, follows_item: bool) -> Result<(), Refusal> {
        self.phase = match (self.phase, follows_item, delimiter) {
            (Phase::Before, false, b'[') => Phase::FirstItem,
            (Phase::FirstItem | Phase::LaterItem, true, b',') => Phase::LaterItem,
            (Phase::FirstItem, _, b']') | (Phase::LaterItem, true, b']') => Phase::After,
            _ => return Err(no_list()),
        };
        Ok(())
    }

    pub fn check_end(&self) -> Result<(), Refusal> {
        if self.phase == Phase::After { Ok(()) } else { Err(no_list()) }
    }
}

fn no_list() -> Refusal {
    Refusal::new("request.malformed", "", "The file is not one complete JSON list of lines.")
}
