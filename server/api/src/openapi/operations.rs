//! What follows from an operation's row: its name, its tag, its roles, and the parameters in its
//! path.
//!
//! **Invariant:** names are unique, and a name changes only with its path.

use holdfast_http::language;
use holdfast_marketplace::permissions::Access;
use serde_json::{Value, json};

use super::{each_operation, has_parameter, parameters_of, words};

/// What an `{id}` in a path stands for.
pub struct Resource {
    pub noun: &'static str,
    pub id_prefix: &'static str,
    /// The error code for an unknown id.
    pub not_found: &'static str,
}

impl Resource {
    /// By the segment before the id; `None` if the path has no `{id}`.
    pub fn of(path: &str) -> Option<Self> {
        let (noun, id_prefix, not_found) = match path.split_once("/{id}")?.0.rsplit('/').next()? {
            "hotels" => ("hotel", "htl", "hotel.not_found"),
            "room-types" => ("room type", "rt", "room_type.not_found"),
            "rate-plans" => ("rate plan", "rp", "rate_plan.not_found"),
            "holds" => ("hold", "hold", "hold.not_found"),
            "bookings" => ("booking", "bkg", "booking.not_found"),
            "receipts" => ("receipt", "rct", "receipt.not_found"),
            "photos" => ("photo", "pho", "photo.not_found"),
            "blocks" => ("block", "blk", "block.not_found"),
            "waitlist" => ("waitlist entry", "wl", "waitlist.not_found"),
            "partners" => ("organisation", "ptn", "partner.not_found"),
            "users" => ("user", "usr", "user.not_found"),
            "sessions" => ("session", "ses", "session.not_found"),
            "saved-searches" => ("saved search", "sav", "saved_search.not_found"),
            "invitations" => ("invitation", "inv", "invitation.not_found"),
            "api-keys" | "agent-keys" => ("API key", "key", "api_key.not_found"),
            "imports" => ("import", "imp", "import.not_found"),
            "webhooks" => ("webhook", "whk", "webhook.not_found"),
            "additions" => ("photo or room type", "(pho|rt)", "addition.not_found"),
            "changes" => ("change", "chg", "change.not_found"),
            other => panic!("add the resource `{other}` here"),
        };
        Some(Self { noun, id_prefix, not_found })
    }
}

/// Completes the annotation of every operation.
pub fn describe(document: &mut Value) {
    each_operation(document, |operation, described| {
        described["operationId"] = json!(operation.id());
        described["tags"] = json!([operation.tag()]);
        described["security"] = security(operation.access());
        declare_path(operation.path(), described);
        // Every operation accepts `lang`, also if only its errors have texts.
        if !has_parameter(described, language::PARAMETER) {
            parameters_of(described).push(json!({"name": language::PARAMETER, "in": "query",
                "required": false, "schema": {"type": "string", "enum": ["th", "en"]}}));
        }
    });
}

/// One alternative for each role. An alternative without a role allows all roles.
fn security(access: Access) -> Value {
    match access {
        Access::Anyone => json!([{}, {"bearer": []}]),
        Access::SignedIn => json!([{"bearer": []}]),
        _ => access.roles().into_iter().flatten().map(|role| json!({"bearer": [role]})).collect(),
    }
}

/// Adds the placeholders that the annotation does not describe itself.
fn declare_path(path: &str, described: &mut Value) {
    let names = path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    for (position, name) in names.enumerate() {
        if has_parameter(described, name) {
            continue;
        }
        let mut parameter =
            json!({"name": name, "in": "path", "required": true, "schema": {"type": "string"}});
        if let Some(resource) = Resource::of(path).filter(|_| name == "id") {
            parameter["description"] = json!(format!("The {}'s id.", resource.noun));
            parameter["schema"]["pattern"] = json!(words::id_pattern(resource.id_prefix));
        }
        parameters_of(described).insert(position, parameter);
    }
}
