//! Generates `docs/reference/errors.md` from the server's table of codes, and checks that every code has a
//! row there.
//!
//! Parses the table as text: the rows of `codes!` are literals in a fixed order. Invariant: every
//! code in the sources of the server or of the engine's refusals has a row.

/// One row of the table.
#[derive(Debug, PartialEq, Eq)]
pub struct Row {
    pub code: String,
    /// As written: `409`, or `400, 422`.
    pub statuses: String,
    pub title: String,
    pub cause: String,
    pub cure: String,
}

/// The parts of the page: the name of a table's constant, its heading, and a description.
const PARTS: [(&str, &str, &str); 12] = [
    (
        "REQUESTS",
        "Requests",
        "Errors of the request itself: format, authentication, preconditions.",
    ),
    ("ENGINE", "The node", "Errors of a node that cannot process the request at the moment."),
    ("THINGS", "Holds, bookings and what they need", "Business refusals."),
    ("ACCOUNTS", "Accounts and organisations", "Signing in, teams, API keys, moderation."),
    ("IMPORTS", "Imports", "Files, their jobs, and presigned uploads."),
    ("RECEIPTS", "Receipts", "Receipts and tax invoices of bookings."),
    ("PHOTOS", "Photos", "Photos of hotels and room types, and their files."),
    (
        "SEARCHES",
        "Reference rates and saved searches",
        "Exchange rates, and the searches of a user.",
    ),
    ("WEBHOOKS", "Webhooks", "Endpoints of partners, and what is sent to them."),
    (
        "FIELDS",
        "Fields",
        "One invalid field, in `errors`. A problem with a single invalid field has that field's \
         code.",
    ),
    ("BLOCKERS", "Blockers", "Why a stay cannot be booked, in `blockers`: night by night."),
    (
        "LINES",
        "Lines of the bulk stream",
        "Why a line of `POST /v1/ari` was rejected, or why the stream ended.",
    ),
];

const OPENING: &str = "# Errors\n\n\
    Every error reply is `application/problem+json` (RFC 9457) with a stable `code`. This page says\n\
    what each code means and what to do about it. The API description (`/openapi.json`) lists the\n\
    codes of each operation. `./dev fix` generates this page from `server/api-types/src/problem/codes/`;\n\
    a test fails if they differ.\n";

/// The page, from the texts of the table's files.
#[must_use]
pub fn page(files: &[String]) -> String {
    let mut page = OPENING.to_owned();
    for (name, heading, what) in PARTS {
        page += &format!("\n## {heading}\n\n{what}\n\n");
        let rows = files.iter().flat_map(|text| rows(text, name));
        let (mut lines, mut with_status) = (String::new(), false);
        for Row { code, statuses, title, cause, cure } in rows {
            with_status |= !statuses.is_empty();
            let statuses =
                if statuses.is_empty() { String::new() } else { format!(" {statuses} |") };
            lines += &format!("| `{code}` |{statuses} {title}. {cause} | {cure} |\n");
        }
        page += if with_status {
            "| code | status | what happened | what to do |\n|---|---|---|---|\n"
        } else {
            "| code | what happened | what to do |\n|---|---|---|\n"
        };
        page += &lines;
    }
    page
}

/// The rows of one constant in a file, in order.
#[must_use]
pub fn rows(text: &str, name: &str) -> Vec<Row> {
    let Some((_, table)) = text.split_once(&format!("\n    {name}:\n")) else { return Vec::new() };
    let table = table.split_once("\n}").map_or(table, |(table, _)| table);
    table.split(";\n").filter_map(row).collect()
}

fn row(text: &str) -> Option<Row> {
    let (head, rest) = text.trim().strip_prefix('[')?.split_once(']')?;
    let (code, statuses) = head.split_once(',').unwrap_or((head, ""));
    let mut texts = rest.split('"').skip(1).step_by(2).map(str::to_owned);
    Some(Row {
        code: code.trim().trim_matches('"').to_owned(),
        statuses: statuses.trim().to_owned(),
        title: texts.next()?,
        cause: texts.next()?,
        cure: texts.next()?,
    })
}

/// Statuses of codes that "What a reply means" on the page of guarantees does not explain.
#[must_use]
pub fn unexplained(guarantees: &str, files: &[String]) -> Vec<String> {
    let table = guarantees.split("\n## ").find(|part| part.starts_with("What a reply means"));
    let replies = table.unwrap_or_default().lines().filter_map(|line| line.strip_prefix("| "));
    let replies: Vec<&str> = replies.filter_map(|row| row.split(" | ").next()).collect();
    let rows = PARTS.iter().flat_map(|part| files.iter().flat_map(|text| rows(text, part.0)));
    let statuses = rows.flat_map(|row| {
        let statuses = row.statuses.split(", ").map(str::to_owned).collect::<Vec<_>>();
        statuses.into_iter().map(move |status| (status, row.code.clone()))
    });
    let missing = statuses
        .filter(|(status, _)| !replies.iter().any(|reply| reply.contains(status.as_str())))
        .map(|(status, code)| {
            format!("docs/reference/GUARANTEES.md: no reply is {status}, as `{code}` is")
        });
    missing.collect()
}

/// Codes in a source without a row. A code is a lower-case literal with one dot, whose first word
/// is the first word of some row.
#[must_use]
pub fn unknown(place: &str, source: &str, files: &[String]) -> Vec<String> {
    let rows: Vec<Row> =
        PARTS.iter().flat_map(|part| files.iter().flat_map(|text| rows(text, part.0))).collect();
    let family = |code: &str| code.split('.').next().unwrap_or_default().to_owned();
    let tests = source.find("#[cfg(test)]").unwrap_or(source.len());
    let code = source.get(..tests).unwrap_or(source);
    let literals = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let literals = literals.flat_map(|line| line.split('"').skip(1).step_by(2));
    let looks_like_one = |text: &str| {
        text.split('.').count() == 2
            && text.split('.').all(|part| {
                !part.is_empty() && part.bytes().all(|b| b.is_ascii_lowercase() || b == b'_')
            })
            && rows.iter().any(|row| family(&row.code) == family(text) && row.code.contains('.'))
    };
    let missing = literals
        .filter(|text| looks_like_one(text) && !rows.iter().any(|row| row.code == *text))
        .map(|text| format!("{place}: `{text}` has no row in server/api-types/src/problem/codes"));
    missing.collect()
}
