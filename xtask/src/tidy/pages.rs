//! Compares the pages with their assets.
//!
//! It reads sources and templates as text. Invariant: every asset that is named exists.

use std::path::PathBuf;

/// Complaints, given the sources and templates of the pages, and whether an asset exists.
#[must_use]
pub fn incomplete(files: &[(PathBuf, String)], has_asset: &dyn Fn(&str) -> bool) -> Vec<String> {
    let mut complaints = Vec::new();
    for (path, source) in files {
        let place = path.display();
        let named = [".asset(", ".script(", ".style("].map(|call| arguments(source, call));
        let missing = named.into_iter().flatten().flatten().filter(|name| !has_asset(name));
        complaints.extend(missing.map(|name| format!("{place}: there is no asset {name}")));
    }
    complaints
}

/// The first argument of each call; `None` if it is not a literal.
pub(super) fn arguments(source: &str, call: &str) -> Vec<Option<String>> {
    source.split(call).skip(1).map(|rest| literal(rest.trim_start())).collect()
}

/// The value of the string literal with which `source` begins.
pub(super) fn literal(source: &str) -> Option<String> {
    let mut rest = source.strip_prefix('"')?;
    let mut text = String::new();
    loop {
        let at = rest.find(['"', '\\'])?;
        text.push_str(&rest[..at]);
        let Some(escaped) = rest[at..].strip_prefix('\\') else { return Some(text) };
        let mut letters = escaped.chars();
        rest = match letters.next()? {
            '\n' => letters.as_str().trim_start(),
            letter => {
                text.push(if letter == 'n' { '\n' } else { letter });
                letters.as_str()
            }
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_asset_is_a_complaint() {
        let files = [("src/a.rs".into(), "v.style(\n \"e.css\") v.script(\"f.js\")".to_owned())];
        assert_eq!(
            incomplete(&files, &|name| name == "e.css"),
            ["src/a.rs: there is no asset f.js"]
        );
    }
}
