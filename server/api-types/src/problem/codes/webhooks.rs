//! Codes of webhooks.

super::codes! {
    /// Webhooks.
    WEBHOOKS:
    ["delivery.not_found", 404] "Delivery not found"
        "The webhook's delivery log has no message with this id."
        "The log keeps only the newest attempts; read older events with `GET /v1/events`.";
    ["webhook.busy", 429] "Too many messages are waiting"
        "The webhook has reached its limit of tests and redeliveries that are not sent yet."
        "Wait for the time in `Retry-After`.";
    ["webhook.not_found", 404] "Webhook not found"
        "Your organisation has no webhook with this id."
        "Check the id with `GET /v1/webhooks`.";
}
