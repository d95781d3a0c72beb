//! Generates `docs/reference/LIMITS.md`: the limits that `limits.txt` lists, with their values from
//! the `limits.rs` files.
//!
//! Invariants: a listed name is in exactly one `limits.rs`, and every constant in those files has a
//! doc comment, whether it is listed or not.

use std::path::{Path, PathBuf};

/// The limits that users can meet, by topic. The file explains its own format.
pub const LISTED: &str = include_str!("limits.txt");

const OPENING: &str = "# Limits\n\n\
    These are the limits that a guest, a partner, a program or an operator can meet. A value is a\n\
    maximum unless its row says otherwise, and an operator can change a default in the\n\
    [configuration](configuration.md). The last column names the constant in the code.\n\n\
    `./dev fix` writes this page from `xtask/src/tidy/limits.txt` and the `limits.rs` files, which\n\
    also have the internal bounds.\n";

/// Units from the largest to the smallest, each with its size in the smallest.
const TIME_UNITS: [(u64, &str); 5] =
    [(86_400_000, "days"), (3_600_000, "hours"), (60_000, "minutes"), (1_000, "s"), (1, "ms")];
const SIZE_UNITS: [(u64, &str); 4] =
    [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB"), (1, "bytes")];

/// One public constant of a `limits.rs`.
struct Constant<'a> {
    name: &'a str,
    expression: &'a str,
    is_documented: bool,
}

/// The page for a list like [`LISTED`], given every `limits.rs` with its path from the root.
///
/// # Errors
/// One line for each listed name that is not in exactly one file.
pub fn page(listed: &str, files: &[(PathBuf, String)]) -> Result<String, String> {
    let mut page = OPENING.to_owned();
    let mut complaints = Vec::new();
    for line in listed.lines() {
        if line.starts_with("## ") {
            page += &format!("\n{line}\n\n| limit | value | name |\n|---|---|---|\n");
        } else if !line.is_empty() && !line.starts_with('#') {
            match row(line, files) {
                Ok(row) => page += &row,
                Err(complaint) => complaints.push(complaint),
            }
        }
    }
    if complaints.is_empty() { Ok(page) } else { Err(complaints.join("\n")) }
}

/// Complaints about the constants of one file that have no doc comment.
#[must_use]
pub fn undescribed(path: &Path, text: &str) -> Vec<String> {
    let bare = constants(text).into_iter().filter(|constant| !constant.is_documented);
    bare.map(|constant| format!("{}: {} has no description", path.display(), constant.name))
        .collect()
}

fn row(line: &str, files: &[(PathBuf, String)]) -> Result<String, String> {
    let Some((qualified, description)) = line.split_once(' ') else {
        return Err(format!("limits.txt: {line} has no description"));
    };
    let (folder, name) = qualified.split_once("::").unwrap_or(("", qualified));
    let mut values = Vec::new();
    for (_, text) in files.iter().filter(|(path, _)| path.starts_with(folder)) {
        let in_file = constants(text);
        for constant in in_file.iter().filter(|constant| constant.name == name) {
            values.push(display_value(constant, &in_file));
        }
    }
    match values.as_slice() {
        [value] => Ok(format!("| {description} | {value} | `{name}` |\n")),
        _ => Err(format!("limits.txt: {qualified} is defined {} times, not once", values.len())),
    }
}

fn constants(text: &str) -> Vec<Constant<'_>> {
    let mut found = Vec::new();
    let mut is_documented = false;
    for line in text.lines() {
        if let Some((name, expression)) = parse_constant(line) {
            found.push(Constant { name, expression, is_documented });
        }
        is_documented = line.starts_with("///");
    }
    found
}

/// The name and the expression of a public constant.
fn parse_constant(line: &str) -> Option<(&str, &str)> {
    let declaration =
        line.strip_prefix("pub const ").or_else(|| line.strip_prefix("pub(crate) const "))?;
    let (name, rest) = declaration.split_once(':')?;
    let (_, expression) = rest.split_once('=')?;
    Some((name, expression.trim().trim_end_matches(';')))
}

/// A value in readable form, such as `64 MiB`, `15 minutes` or `16,384`. An expression that
/// [`evaluate`] does not understand is shown as it is written.
fn display_value(constant: &Constant<'_>, in_file: &[Constant<'_>]) -> String {
    let Some(value) = evaluate(constant.expression, in_file) else {
        return format!("`{}`", constant.expression);
    };
    let has_word = |word: &str| constant.name.split('_').any(|part| part == word);
    if constant.expression.starts_with("Duration::") || has_word("MS") {
        with_unit(value, &TIME_UNITS)
    } else if constant.name.contains("_PER_S") {
        with_commas(value)
    } else if has_word("S") {
        with_unit(value.saturating_mul(1_000), &TIME_UNITS)
    } else if has_word("BYTES") {
        with_unit(value, &SIZE_UNITS)
    } else {
        with_commas(value)
    }
}

/// Computes a product or a quotient of numbers and of constants in the same file, or a shift. A
/// `Duration` is returned in milliseconds.
fn evaluate(expression: &str, in_file: &[Constant<'_>]) -> Option<u64> {
    if let Some(seconds) = expression.strip_prefix("Duration::from_secs(") {
        return evaluate(seconds.strip_suffix(')')?, in_file)?.checked_mul(1_000);
    }
    if let Some(milliseconds) = expression.strip_prefix("Duration::from_millis(") {
        return evaluate(milliseconds.strip_suffix(')')?, in_file);
    }
    if let Some((number, bits)) = expression.split_once(" << ") {
        return evaluate(number, in_file)?.checked_shl(bits.parse().ok()?);
    }
    if let Some((left, right)) = expression.rsplit_once(" * ")
        && !right.contains(" / ")
    {
        return evaluate(left, in_file)?.checked_mul(evaluate(right, in_file)?);
    }
    if let Some((left, right)) = expression.rsplit_once(" / ") {
        return evaluate(left, in_file)?.checked_div(evaluate(right, in_file)?);
    }
    let operand = expression.trim_end_matches(" as i64").trim_end_matches(".0");
    if operand == "u32::MAX" {
        return Some(u64::from(u32::MAX));
    }
    match in_file.iter().find(|constant| constant.name == operand) {
        Some(constant) => evaluate(constant.expression, in_file),
        None => operand.replace('_', "").parse().ok(),
    }
}

/// Uses the largest unit of which the value is a multiple greater than one: a day is `24 hours`.
fn with_unit(value: u64, units: &[(u64, &str)]) -> String {
    match units.iter().find(|(size, _)| value > *size && value.is_multiple_of(*size)) {
        Some((size, unit)) => format!("{} {unit}", with_commas(value / size)),
        None => with_commas(value),
    }
}

fn with_commas(value: u64) -> String {
    if value < 1_000 {
        return value.to_string();
    }
    format!("{},{:03}", with_commas(value / 1_000), value % 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files() -> Vec<(PathBuf, String)> {
        let engine = "pub const A: u32 = 1;\npub const B: u32 = 2;\npub const C: u32 = 3;\n";
        vec![
            (PathBuf::from("engine/src/limits.rs"), engine.to_owned()),
            (PathBuf::from("server/a/src/b/limits.rs"), "pub const B: u32 = 4;\n".to_owned()),
        ]
    }

    #[test]
    fn values_are_shown_in_a_readers_units() {
        let in_file = constants("pub const OTHER: u32 = 64_000;\n");
        for (name, expression, expected) in [
            ("ROOMS_MAX", "16384", "16,384"),
            ("ROOMS_MAX", "4_095", "4,095"),
            ("ROOMS_MAX", "1 << 20", "1,048,576"),
            ("ROOMS_MAX", "OTHER / 4", "16,000"),
            ("ROOMS_MAX", "3 * OTHER / 4", "48,000"),
            ("PRICE_MAX", "u32::MAX as i64", "4,294,967,295"),
            ("RADIUS_KM_MAX", "500.0", "500"),
            ("BODY_BYTES_MAX", "64 * 1024 * 1024", "64 MiB"),
            ("BODY_BYTES_MAX", "16 * 1_024", "16 KiB"),
            ("BODY_BYTES_MAX", "1_000", "1,000 bytes"),
            ("WAIT_MAX", "Duration::from_millis(250)", "250 ms"),
            ("WAIT_MAX", "Duration::from_secs(10)", "10 s"),
            ("TTL_S_MAX", "15 * 60", "15 minutes"),
            ("KEY_MS_KEPT", "24 * 3_600 * 1_000", "24 hours"),
            ("KEY_MS_KEPT", "7 * 86_400_000", "7 days"),
            ("SAMPLES_PER_S_MAX", "10", "10"),
            ("ROOMS_MAX", "OTHER + 1", "`OTHER + 1`"),
        ] {
            let constant = Constant { name, expression, is_documented: true };
            assert_eq!(display_value(&constant, &in_file), expected);
        }
    }

    #[test]
    fn a_constant_needs_a_doc_comment_of_its_own() {
        let text = "/// One, see\n/// [`B`].\npub const A: u32 = 1;\npub const B: u32 = 2;\n";
        assert_eq!(
            undescribed(Path::new("engine/src/limits.rs"), text),
            ["engine/src/limits.rs: B has no description"]
        );
    }

    #[test]
    fn the_page_has_only_the_listed_limits() {
        let listed = "# A comment\n\n## Holds\nserver::B Rooms\nA Nights\n";
        let table = "\n## Holds\n\n| limit | value | name |\n|---|---|---|\n\
            | Rooms | 4 | `B` |\n| Nights | 1 | `A` |\n";
        assert_eq!(page(listed, &files()), Ok(format!("{OPENING}{table}")));
    }

    #[test]
    fn a_listed_name_must_be_in_exactly_one_file() {
        let complaints = "limits.txt: B is defined 2 times, not once\n\
            limits.txt: D is defined 0 times, not once";
        assert_eq!(page("B Rooms\nD Nights\n", &files()), Err(complaints.to_owned()));
    }
}
