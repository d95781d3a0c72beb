//! The error codes of imports and uploads.

/// For operations that store or send a file.
const FILES: [&str; 3] = ["import.capacity", "import.storage", "import.too_many"];
const UPLOAD: [&str; 2] = ["upload.not_found", "upload.size"];

pub fn codes(path: &str) -> Vec<&'static [&'static str]> {
    match path {
        "/v1/hotels/{id}/inventory/import" => {
            vec![&FILES, &UPLOAD, &["currency.unknown", "upload.missing"]]
        }
        "/v1/imports/{id}/report" => vec![&FILES, &["import.file_lost", "import.running"]],
        "/v1/imports/uploads" => vec![&FILES],
        "/v1/uploads/{token}" => vec![&FILES, &UPLOAD],
        _ => Vec::new(),
    }
}
