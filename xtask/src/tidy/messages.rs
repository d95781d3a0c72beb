//! Compares the catalogues (`*.po`) with the texts in sources and templates.
//!
//! Invariant: every text for clients is translated in every catalogue, every entry has its text, and
//! a text, its arguments and its translations have the same gaps.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use super::pages::{arguments, literal};
use super::style;

/// The modules that write for operators or for the API description, in English only.
const ENGLISH_ONLY: &[&str] = &[
    "backup", "cli", "client", "config", "demo", "docs", "mirror", "openapi", "ops", "sdk",
    "testkit", "tools",
];

/// The macros and functions whose arguments are not looked up in a catalogue.
const NOT_TRANSLATED: &[&str] =
    &["debug", "expect", "format", "format_args", "info", "say", "starts_with", "warn", "word"];

/// What the sources and templates say.
#[derive(Default)]
struct Texts {
    /// The texts that need a translation.
    ids: BTreeSet<String>,
    /// The fixed text of every literal.
    written: BTreeSet<String>,
    complaints: Vec<String>,
}

/// Complaints, given the catalogues, sources and templates by their paths from the root.
#[must_use]
pub fn untranslated(files: &[(PathBuf, String)]) -> Vec<String> {
    let is_catalogue = |path: &Path| path.extension().is_some_and(|ending| ending == "po");
    let mut texts = Texts::default();
    for (path, source) in files {
        if !is_catalogue(path) && !path.to_string_lossy().contains("/tests") {
            texts.read_file(path, style::before_tests(source));
        }
    }
    for (path, catalogue) in files.iter().filter(|(path, _)| is_catalogue(path)) {
        let complaints = texts.compare(catalogue).into_iter();
        texts.complaints.extend(complaints.map(|it| format!("{}: {it}", path.display())));
    }
    texts.complaints
}

impl Texts {
    fn read_file(&mut self, path: &Path, source: &str) {
        for id in arguments(source, ".t(") {
            self.written.extend(id.as_deref().map(fixed_text));
            match id {
                Some(id) => drop(self.ids.insert(id)),
                None => self.complaints.push(format!("{}: t needs a literal", path.display())),
            }
        }
        if path.extension().is_some_and(|ending| ending == "rs") {
            let module = path.with_extension("");
            let is_for_clients = path.starts_with("server")
                && !module.iter().any(|part| ENGLISH_ONLY.iter().any(|name| part == *name));
            self.read_tokens(source.parse().unwrap_or_default(), "", is_for_clients);
        }
    }

    /// `call` names the function or macro whose arguments the tokens are.
    fn read_tokens(&mut self, tokens: TokenStream, call: &str, is_for_clients: bool) {
        let mut before = String::new();
        for token in tokens {
            match &token {
                TokenTree::Group(group) => {
                    let is_call = group.delimiter() == Delimiter::Parenthesis;
                    if before == "message" && is_call {
                        self.read_message(group.stream());
                    }
                    let name = if is_call || before == "#" { before.as_str() } else { "" };
                    // `#[error(…)]` may be for clients, and `error!(…)` is for the log.
                    let is_skipped = NOT_TRANSLATED.contains(&name)
                        || before == "codes"
                        || (name == "error" && call != "#")
                        || (name != "error" && call == "#");
                    self.read_tokens(group.stream(), name, is_for_clients && !is_skipped);
                    before.clear();
                }
                TokenTree::Literal(_) => {
                    let Some(text) = literal(&token.to_string()) else { continue };
                    self.written.insert(fixed_text(&text));
                    if is_for_clients && call != "#" && is_detail(&text, call, &before) {
                        self.ids.insert(text);
                    }
                }
                TokenTree::Punct(mark) if "!=".contains(mark.as_char()) => {}
                TokenTree::Punct(_) | TokenTree::Ident(_) => before = token.to_string(),
            }
        }
    }

    /// The arguments of `message!`.
    fn read_message(&mut self, tokens: TokenStream) {
        let tokens: Vec<String> = tokens.into_iter().map(|token| token.to_string()).collect();
        let Some(id) = tokens.first().and_then(|first| literal(first)) else { return };
        let names = tokens.windows(2).filter(|pair| pair[0] == ",").map(|pair| pair[1].clone());
        if names.collect::<BTreeSet<_>>() != gaps(&id.replace("{@", "{")) {
            self.complaints.push(format!("the arguments are not the gaps of: {id}"));
        }
        self.ids.insert(id);
    }

    fn compare(&self, catalogue: &str) -> Vec<String> {
        let mut complaints = Vec::new();
        let mut entries = BTreeSet::new();
        for entry in catalogue.split("\n\n") {
            let field = |keyword: &str| {
                let line = entry.lines().find_map(|line| line.strip_prefix(keyword));
                line.and_then(literal).unwrap_or_default()
            };
            let id = field("msgid ");
            // The header has no id.
            if id.is_empty() {
                continue;
            }
            let translation = field("msgstr ");
            if translation.is_empty() || gaps(&translation) != gaps(&id) {
                complaints.push(format!("no translation with the same gaps for: {id}"));
            }
            if !self.written.contains(&fixed_text(&id)) {
                complaints.push(format!("unused: {id}"));
            }
            if !entries.insert((field("msgctxt "), id.clone())) {
                complaints.push(format!("a second entry for: {id}"));
            }
        }
        let has_entry = |id: &String| entries.contains(&(String::new(), id.clone()));
        let missing = self.ids.iter().filter(|id| !has_entry(id));
        complaints.extend(missing.map(|id| format!("no entry for: {id}")));
        complaints
    }
}

/// Whether a bare literal is the detail of an error: a sentence, or what is wrong with a field.
fn is_detail(text: &str, call: &str, before: &str) -> bool {
    let is_sentence =
        text.starts_with(|it: char| it.is_uppercase() || it == '`') && text.ends_with('.');
    let is_of_field = matches!(call, "fault" | "field") || text.starts_with("must ");
    text.contains(' ') && (is_sentence || is_of_field || before == "detail")
}

fn gaps(text: &str) -> BTreeSet<String> {
    text.split(['{', '}']).skip(1).step_by(2).map(str::to_owned).collect()
}

/// A text without its gaps, which serde and the engine fill by other names. The names of things
/// have underscores in the sources.
fn fixed_text(text: &str) -> String {
    text.split(['{', '}']).step_by(2).collect::<String>().replace('_', " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const ENTRY: &str = "msgid \"at most {most} rooms\"\nmsgstr \"ไม่เกิน {most} ห้อง\"\n";
    const SAID: &str = "message!(\"at most \\\n  {most} rooms\", most = MAX);";

    fn complaints(catalogue: &str, source: &str) -> usize {
        let files = [("server/th.po", catalogue), ("server/http/src/a.rs", source)];
        untranslated(&files.map(|(path, text)| (path.into(), text.to_owned()))).len()
    }

    #[test]
    fn unused_repeated_and_unequal_entries_are_complaints() {
        assert_eq!(complaints(ENTRY, SAID), 0);
        assert_eq!(complaints(ENTRY, ""), 1);
        assert_eq!(complaints(&format!("{ENTRY}\n{ENTRY}"), SAID), 1);
        assert_eq!(complaints(&format!("{ENTRY}\nmsgctxt \"mail\"\n{ENTRY}"), SAID), 0);
        assert_eq!(complaints(&ENTRY.replace("{most} ห้อง", "ห้อง"), SAID), 1);
    }

    #[test]
    fn a_text_for_clients_without_an_entry_is_a_complaint() {
        for (more, count) in [
            (r#"message!("beds");"#, 1),
            (r#"message!("at most {most} rooms", least);"#, 1),
            (r#"v.t("Beds");"#, 1),
            ("v.t(beds);", 1),
            (r#"fault("too many beds");"#, 1),
            (r#"let detail = "too many beds";"#, 1),
            (r#"#[error("The token is odd.")]"#, 1),
            (r#"#[error("cannot listen here")]"#, 0),
            (r#"tracing::error!("The disk is slow.");"#, 0),
            ("/// A comment for readers.\nstruct A;", 0),
        ] {
            assert_eq!(complaints(ENTRY, &format!("{SAID} {more}")), count, "{more}");
        }
    }
}
