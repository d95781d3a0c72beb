//! Counts in sentences: "1 room is", "2 rooms are".

use crate::language::Message;
use crate::message;

pub fn nights(count: impl Into<u64>) -> Message {
    match count.into() {
        1 => message!("1 night"),
        count => message!("{count} nights", count),
    }
}

pub fn days(count: impl Into<u64>) -> Message {
    match count.into() {
        1 => message!("1 day"),
        count => message!("{count} days", count),
    }
}

pub fn rooms_are(count: impl Into<u64>) -> Message {
    match count.into() {
        1 => message!("1 room is"),
        count => message!("{count} rooms are", count),
    }
}

/// For rooms that the sentence has named already.
pub fn are(count: impl Into<u64>) -> Message {
    match count.into() {
        1 => message!("1 is"),
        count => message!("{count} are", count),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_is_singular() {
        assert_eq!([0u8, 1, 2].map(|n| nights(n).to_string()), ["0 nights", "1 night", "2 nights"]);
        assert_eq!(
            [0u16, 1, 2].map(|n| rooms_are(n).to_string()),
            ["0 rooms are", "1 room is", "2 rooms are"]
        );
        assert_eq!([1u32, 2].map(|n| are(n).to_string()), ["1 is", "2 are"]);
    }
}
