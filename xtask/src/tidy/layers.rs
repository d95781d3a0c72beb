//! Handlers and pages parse, call a use case and present its result (ADR 0063).
//!
//! No test can tell a business rule from other code, so this one forbids the means by which rules
//! are made. The opposite direction is checked too: the service layer knows no HTTP status.

use std::path::Path;

/// What only the service layer may name: commands, the way to the log, records of the registry, and
/// the decisions about money.
const OF_THE_SERVICE_LAYER: [&str; 10] = [
    "Command",
    "Verb::",
    "app.submit",
    "submit_bulk",
    "node().submit",
    "transact",
    ".row::<",
    ".rows::<",
    "plan::",
    "promptpay::",
];

/// Complaints about one source file, given by its path from the root.
#[must_use]
pub fn file(path: &Path, text: &str) -> Vec<String> {
    // The operators' handlers work on the node itself: its log, its members and its snapshots.
    let is_for_operators = path.to_string_lossy().starts_with("server/api/src/ops");
    let is_presentation = path.starts_with("server/api") || path.starts_with("server/web");
    let forbidden: &[&str] = if is_presentation && !is_for_operators {
        &OF_THE_SERVICE_LAYER
    } else if path.starts_with("server/marketplace") {
        &[
            "axum",
            "Problem::new(",
            "Problem::conflict(",
            "Problem::not_found(",
            "Problem::unavailable(",
        ]
    } else {
        &[]
    };
    let mut complaints = Vec::new();
    for (at, line) in text.lines().enumerate() {
        let code = line.split("//").next().unwrap_or_default();
        for name in forbidden.iter().filter(|name| names(code, name)) {
            complaints.push(format!(
                "{}:{}: `{name}` belongs to another layer",
                path.display(),
                at + 1
            ));
        }
    }
    complaints
}

/// Whether `code` has `name`, and not only as the end of a longer word.
fn names(code: &str, name: &str) -> bool {
    let is_in_word = |symbol: char| symbol.is_alphanumeric() || symbol == '_';
    code.match_indices(name)
        .any(|(at, _)| name.starts_with('.') || !code[..at].ends_with(is_in_word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_service_layer_builds_commands_and_it_chooses_no_status() {
        let count = |path: &str, text| file(Path::new(path), text).len();
        let command = "state.app.submit(Command::new(verb), None)";
        assert_eq!(count("server/web/src/admin/taxes.rs", command), 2);
        assert_eq!(count("server/api/hot/src/holds.rs", "plan::due(&booking)"), 1);
        assert_eq!(count("server/api/src/handlers.rs", "rate_plan::read() // Command"), 0);
        assert_eq!(count("server/marketplace/core/src/holds.rs", command), 0);
        assert_eq!(count("server/marketplace/src/photos.rs", "Problem::conflict(code)"), 1);
    }
}
