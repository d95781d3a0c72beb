//! Differences from a release's files that stay, each with its reason.
//!
//! An exception holds for one file of one release, so the later releases still guard the same thing.

pub struct Exception {
    /// Below `released/`.
    pub file: &'static str,
    /// A regular expression for the breaks that it excuses.
    pub pattern: &'static str,
    pub reason: &'static str,
}

pub const EXCEPTIONS: &[Exception] = &[
    Exception {
        file: "8da6aff/errors.txt",
        pattern: r"^`version\.mismatch( 412)?` ",
        reason: "a stale If-Match had two codes; e0886f9d promises `precondition.failed` alone",
    },
    Exception {
        file: "8da6aff/errors.txt",
        pattern: r"^`currency\.invalid` ",
        reason: "an unknown currency had two codes; e0886f9d promises `currency.unknown` alone",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r": operationId ",
        reason: "the ids were not unique, so the document was not valid OpenAPI",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r": no longer open to every role$",
        reason: "the document named no roles; the node refused the same ones with 403",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r": reply (default|[45]\d\d application/json) is gone$",
        reason: "errors are now described by status, with the media type that they always had",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r" has a new \w+: | changed its minimum from 0 to 1$",
        reason: "the document left out most bounds, formats and word lists that the node enforced",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r#"(header parameter \S+|json body) is no longer of type "null"$"#,
        reason: "optional headers and bodies were described as nullable; they are still optional",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r"body\.name\.(th|en) is newly required$",
        reason: "the node refused a name that lacked a language",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r"^post /v1/promo-codes: request \S+ body\.code is (newly required|no longer)",
        reason: "the node refused a new promotion without a code",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r"^post /v1/waitlist: request \S+ body\.block_id is gone$",
        reason: "the node refused a block in a waitlist entry",
    },
    Exception {
        file: "8da6aff/openapi.json",
        pattern: r"^get /v1/hotels/\S+ .* body\.(created_at|partner_id|version) may now be absent$",
        reason: "only a hotel's partner and admins ever got these fields",
    },
    Exception {
        file: "e0886f9d/openapi.json",
        pattern: r": request .*\.tax_id changed its pattern ",
        reason: "the new pattern accepts all that the old one did, and also spaces and dashes",
    },
];
