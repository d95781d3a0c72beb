//! The error codes of webhooks.

const BODY: [&str; 5] =
    ["engine.upgrading", "list.length", "url.forbidden", "url.invalid", "word.unknown"];

pub fn codes(method: &str, path: &str) -> &'static [&'static str] {
    match (method, path) {
        ("post", "/v1/webhooks") | ("patch", "/v1/webhooks/{id}") => &BODY,
        (_, "/v1/webhooks/{id}/test") => &["webhook.busy"],
        (_, "/v1/webhooks/{id}/deliveries/{delivery}/redeliver") => {
            &["delivery.not_found", "webhook.busy"]
        }
        _ => &[],
    }
}
