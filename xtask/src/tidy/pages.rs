//! Compares the pages with their Thai catalogue and their assets.
//!
//! It reads sources and templates as text. Invariant: every text on a page has one row, every row has
//! its text, and every asset that is named exists.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Complaints, given every text file below `server/web` by its path from there, and whether an asset
/// exists.
#[must_use]
pub fn incomplete(files: &[(PathBuf, String)], has_asset: &dyn Fn(&str) -> bool) -> Vec<String> {
    let (mut complaints, mut texts, mut rows) = (Vec::new(), BTreeSet::new(), BTreeMap::new());
    for (path, source) in files {
        let place = path.display();
        if path.starts_with("thai") {
            for row in source.lines().filter(|row| !row.is_empty() && !row.starts_with('#')) {
                let (english, thai) = row.split_once('\t').unwrap_or((row, ""));
                if thai.is_empty() || gaps(english) != gaps(thai) {
                    complaints.push(format!("{place}: no Thai with the same gaps for: {english}"));
                }
                if rows.insert(english, path).is_some() {
                    complaints.push(format!("{place}: a second row for: {english}"));
                }
            }
        } else if path.starts_with("src") || path.starts_with("templates") {
            for text in arguments(source, ".t(") {
                match text {
                    Some(text) => drop(texts.insert(text)),
                    None => complaints.push(format!("{place}: the argument of t is not a literal")),
                }
            }
            let named = [".asset(", ".script(", ".style("].map(|call| arguments(source, call));
            let missing = named.into_iter().flatten().flatten().filter(|name| !has_asset(name));
            complaints.extend(missing.map(|name| format!("{place}: there is no asset {name}")));
        }
    }
    let untranslated = texts.iter().filter(|text| !rows.contains_key(text.as_str()));
    complaints.extend(untranslated.map(|text| format!("thai/: no row for: {text}")));
    let unused = rows.iter().filter(|(text, _)| !texts.contains(**text));
    complaints
        .extend(unused.map(|(text, path)| format!("{}: unused: {text}", Path::display(path))));
    complaints
}

/// The first argument of each call; `None` if it is not a literal.
fn arguments(source: &str, call: &str) -> Vec<Option<String>> {
    source.split(call).skip(1).map(|rest| literal(rest.trim_start().strip_prefix('"')?)).collect()
}

fn literal(source: &str) -> Option<String> {
    let (mut text, mut rest) = (String::new(), source);
    loop {
        let at = rest.find(['"', '\\'])?;
        text.push_str(&rest[..at]);
        let Some(escaped) = rest[at..].strip_prefix('\\') else { return Some(text) };
        let mut letters = escaped.chars();
        rest = match letters.next()? {
            '\n' => letters.as_str().trim_start(),
            letter => {
                text.push(letter);
                letters.as_str()
            }
        };
    }
}

fn gaps(text: &str) -> Vec<bool> {
    (0..10).map(|number| text.contains(&format!("{{{number}}}"))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_unused_repeated_and_unequal_rows_are_complaints() {
        let source = "v.t(\"A \\\n  b\") v.t(\n \"C\") v.t(d) v.t(\"{0} e\") v.script(\"f.js\")";
        let files = [("src/a.rs", source), ("thai/a.tsv", "# g\nA b\tก\n{0} e\tข\nH\tค\nH\tง\n")];
        assert_eq!(
            incomplete(&files.map(|(path, text)| (path.into(), text.to_owned())), &|_| false),
            [
                "src/a.rs: the argument of t is not a literal",
                "src/a.rs: there is no asset f.js",
                "thai/a.tsv: no Thai with the same gaps for: {0} e",
                "thai/a.tsv: a second row for: H",
                "thai/: no row for: C",
                "thai/a.tsv: unused: H",
            ]
        );
    }
}
