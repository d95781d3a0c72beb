//! Log positions in the API: an opaque text per log index.

/// Formats a log index as an opaque text. Clients may order such texts by length, then by bytes.
pub fn position_text(index: u64) -> String {
    // The leading 0 is the Raft group.
    ["0.", itoa::Buffer::new().format(index)].concat()
}

pub fn parse_position(text: &str) -> Option<u64> {
    let (group, index) = text.split_once('.')?;
    (group == "0").then(|| digits(index)).flatten()
}

/// Reads a whole number in the documented format: only digits, and no more than the largest number
/// has.
pub fn digits(text: &str) -> Option<u64> {
    let plain = text.len() <= 20 && text.bytes().all(|byte| byte.is_ascii_digit());
    plain.then(|| text.parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_are_ordered_by_length_and_then_by_text() {
        let texts = [0, 9, 10, 11, 99, 100, u64::MAX].map(position_text);
        assert!(texts.map(|text| (text.len(), text)).is_sorted());
    }

    #[test]
    fn positions_round_trip_and_other_texts_do_not() {
        assert_eq!(parse_position(&position_text(42)), Some(42));
        for text in ["", "42", "1.42", "0.", "0.-1", "0.+1", "0.x", "0.000000000000000000042"] {
            assert_eq!(parse_position(text), None, "{text}");
        }
    }
}
