//! The error codes of receipts.

use super::TEXT;

pub fn codes(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        ("post", "/v1/bookings/{id}/receipts") => vec![
            &TEXT,
            &["field.required", "field.unexpected"],
            &["receipt.limit", "receipt.no_rate", "receipt.nothing_new", "receipt.voided"],
            &["engine.upgrading"],
        ],
        ("post", "/v1/receipts/{id}/void") => vec![&["receipt.limit"]],
        ("put", "/v1/hotels/{id}/seller") => vec![&TEXT],
        _ => Vec::new(),
    }
}
