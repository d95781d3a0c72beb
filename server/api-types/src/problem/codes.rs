//! Every error code that a client can receive, in one table: its statuses, title, cause and cure.
//!
//! The API description, the titles of problems, the statuses of the engine's refusals and
//! `docs/reference/errors.md` come from this table. **Invariant:** every code in a reply has a row here, with
//! the status it came with.

mod accounts;
mod engine;
mod fields;
mod imports;
mod lines;
mod photos;
mod receipts;
mod requests;
mod searches;
mod things;
mod webhooks;

use std::collections::HashMap;
use std::sync::LazyLock;

use holdfast_engine::Code;
use http::StatusCode;

/// The meaning of a code for a client.
#[derive(Debug, Clone, Copy)]
pub struct Known {
    /// Stable code.
    pub code: &'static str,
    /// The statuses it is sent with, that of the engine's refusal first; empty if it appears only
    /// inside replies.
    pub statuses: &'static [u16],
    /// The same for every problem with this code.
    pub title: &'static str,
    /// What happened.
    pub cause: &'static str,
    /// What the client can do about it.
    pub cure: &'static str,
}

/// Rows of a table. `./dev fix` reads the same text for `docs/reference/errors.md`.
macro_rules! codes {
    ($(#[$about:meta])* $name:ident:
     $([$code:literal $(, $status:literal)*] $title:literal $cause:literal $cure:literal;)*) => {
        $(#[$about])*
        pub const $name: &[super::Known] = &[
            $(super::Known {
                code: $code,
                statuses: &[$($status),*],
                title: $title,
                cause: $cause,
                cure: $cure,
            }),*
        ];
    };
}
use codes;

/// Codes of problems.
pub const PROBLEMS: [&[Known]; 9] = [
    requests::REQUESTS,
    engine::ENGINE,
    things::THINGS,
    accounts::ACCOUNTS,
    imports::IMPORTS,
    photos::PHOTOS,
    receipts::RECEIPTS,
    searches::SEARCHES,
    webhooks::WEBHOOKS,
];
/// Codes of one invalid field; a problem with a single invalid field has the field's code.
pub const FIELDS: &[Known] = fields::FIELDS;
/// Codes of blockers: why a stay cannot be booked.
pub const BLOCKERS: &[Known] = things::BLOCKERS;
/// Codes of lines of the bulk stream, and of why the stream ended.
pub const LINES: &[Known] = lines::LINES;

/// The row of a problem's code.
pub fn problem(code: &str) -> Option<&'static Known> {
    static BY_CODE: LazyLock<HashMap<&str, &Known>> = LazyLock::new(|| {
        let rows = PROBLEMS.into_iter().chain([FIELDS]).flatten();
        rows.map(|known| (known.code, known)).collect()
    });
    BY_CODE.get(code).copied()
}

/// The HTTP status of an engine refusal. Replicas do not depend on it.
pub fn status(code: Code) -> StatusCode {
    let first = problem(code.name()).and_then(|known| known.statuses.first());
    let status = first.and_then(|status| StatusCode::from_u16(*status).ok());
    status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
}

/// The row of a code in one of the tables.
pub fn find(table: &'static [Known], code: &str) -> Option<&'static Known> {
    table.iter().find(|known| known.code == code)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use holdfast_engine::codec;

    use super::*;

    /// All codes of the engine, enumerated by number so that none is missed.
    fn codes_of_the_engine() -> Vec<Code> {
        (0u32..).map_while(|number| codec::decode_body(&number.to_le_bytes()).ok()).collect()
    }

    #[test]
    fn every_code_of_the_engine_has_a_row_with_its_status() {
        let codes = codes_of_the_engine();
        assert_eq!(codes.first(), Some(&Code::NotConfigured));
        assert!(codes.contains(&Code::ShareReached), "the newest code is included too");
        for code in codes {
            let known = problem(code.name()).unwrap_or_else(|| panic!("no row for {code:?}"));
            assert_eq!(known.statuses.first(), Some(&status(code).as_u16()), "{code:?}");
            assert!((400..=503).contains(&status(code).as_u16()), "{code:?}");
        }
    }

    #[test]
    fn a_full_deployment_is_503_and_a_callers_own_limit_is_4xx() {
        for (code, expected) in [
            (Code::KeysFull, 503),
            (Code::CapacityReached, 503),
            (Code::KeysShare, 429),
            (Code::ReferenceLimit, 409),
            (Code::ShareReached, 409),
            // Also the code of several invalid fields, which are 422.
            (Code::Malformed, 400),
        ] {
            assert_eq!(status(code).as_u16(), expected, "{code:?}");
        }
    }

    #[test]
    fn each_code_has_one_row_with_a_cure() {
        let problems: Vec<&Known> = PROBLEMS.iter().copied().chain([FIELDS]).flatten().collect();
        for table in [problems, BLOCKERS.iter().collect(), LINES.iter().collect()] {
            let codes: BTreeSet<_> = table.iter().map(|known| known.code).collect();
            assert_eq!(codes.len(), table.len(), "a code appears twice in a table");
            for known in table {
                assert!(!known.title.ends_with('.'), "{}", known.code);
                assert!(known.cause.ends_with('.') && known.cure.ends_with('.'), "{}", known.code);
            }
        }
    }
}
