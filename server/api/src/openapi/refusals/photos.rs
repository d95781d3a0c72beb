//! The error codes of photos.

use super::TEXT;

pub fn codes(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        ("post", "/v1/hotels/{id}/photos") => {
            vec![&TEXT, &["import.storage", "photo.limit", "room_type.not_found"]]
        }
        ("patch", "/v1/photos/{id}") => vec![&TEXT, &["room_type.not_found"]],
        _ => Vec::new(),
    }
}
