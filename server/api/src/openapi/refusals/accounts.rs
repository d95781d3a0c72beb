//! The error codes that come from accounts, organisations and API keys.

use holdfast_http::auth::permission::Needs;
use serde_json::{Value, json};

use super::TEXT;

/// For operations that check a password.
const PASSWORD: [&str; 3] = ["auth.disabled", "auth.invalid_credentials", "auth.locked"];

/// Those of one operation, which has these alternatives of `security`.
pub fn codes(method: &str, path: &str, security: &[Value]) -> Vec<&'static [&'static str]> {
    let needs = Needs::of(&method.to_ascii_uppercase().parse().unwrap_or_default(), path);
    let mut groups = own(method, path);
    if !security.is_empty() {
        groups.push(&["auth.forbidden", "auth.revoked"]);
    }
    let is_for_partners =
        |it: &Value| it["bearer"] == json!([]) || it["bearer"] == json!(["partner"]);
    if needs.good_standing && security.iter().any(is_for_partners) {
        groups.push(&["partner.pending", "partner.suspended"]);
    }
    if needs.own_accounts {
        groups.push(&["auth.external"]);
    }
    groups
}

fn own(method: &str, path: &str) -> Vec<&'static [&'static str]> {
    match (method, path) {
        (_, "/v1/auth/register") => {
            vec![&TEXT, &["auth.email_taken", "auth.too_often", "email.invalid"]]
        }
        (_, "/v1/auth/token") => vec![&PASSWORD, &["email.invalid"]],
        (_, "/v1/auth/refresh") => vec![&["auth.refresh_reused", "auth.revoked", "auth.too_often"]],
        (_, "/v1/auth/logout") => vec![&["session.not_found"]],
        (_, "/v1/auth/password/change") => vec![&PASSWORD, &TEXT, &["user.not_found"]],
        (_, "/v1/auth/password/forgot") => vec![&["email.invalid"]],
        (_, "/v1/auth/password/reset") => vec![&TEXT, &["auth.disabled", "token.invalid"]],
        (_, "/v1/auth/email/verify") => vec![&["auth.disabled", "token.invalid"]],
        (_, "/v1/auth/email/unsubscribe") => vec![&["token.invalid"]],
        (_, "/v1/auth/email/resend") => vec![&["auth.too_often", "user.not_found"]],
        (_, "/v1/auth/invitations/{token}/accept") => vec![
            &PASSWORD,
            &TEXT,
            &["auth.email_taken", "field.required", "invitation.not_found", "user.has_role"],
        ],
        ("get", "/v1/me" | "/v1/me/sessions") => vec![&["user.not_found"]],
        ("patch", "/v1/me") => vec![&TEXT, &["user.not_found"]],
        ("delete", "/v1/me") => {
            vec![&[
                "partner.last_owner",
                "user.has_bookings",
                "user.has_open_money",
                "user.not_found",
                "user.unverified",
            ]]
        }
        ("post", "/v1/partner") => vec![&TEXT, &["user.has_role", "user.not_found"]],
        ("get", "/v1/partner") => vec![&["partner.not_found"]],
        ("post", "/v1/partner/invitations") => vec![&["email.invalid", "auth.too_often"]],
        ("post", "/v1/partner/api-keys") => vec![&TEXT, &["instant.invalid", "list.length"]],
        (_, "/v1/partner/users/{id}") => vec![&["partner.last_owner"]],
        (_, "/v1/admin/users") => vec![&["email.invalid", "partner.not_found"]],
        (_, "/v1/admin/hotels/{id}/approve") => vec![&["partner.state", "precondition.failed"]],
        (_, "/v1/admin/hotels/{id}/transfer") => vec![&["partner.not_found", "partner.state"]],
        (_, "/v1/admin/changes/{id}/return") => vec![&TEXT],
        _ => Vec::new(),
    }
}
