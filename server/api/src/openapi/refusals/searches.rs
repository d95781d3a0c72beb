//! The error codes of reference rates and saved searches.

use super::TEXT;

const FX: [&str; 6] =
    ["currency.unknown", "date.invalid", "fx.file", "fx.rate", "list.duplicate", "list.too_long"];

pub fn codes(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        ("put", "/v1/admin/fx") => vec![&FX, &TEXT],
        ("post", "/v1/me/saved-searches") => {
            [super::own("get", "/v1/search"), vec![&TEXT[..]]].concat()
        }
        _ => Vec::new(),
    }
}
