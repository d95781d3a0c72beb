//! Lists the public items of `holdfast-sdk`, so that a release's list can be compared with today's.
//!
//! It reads tokens, so a release needs no build. **Invariant:** a compatible change only adds lines,
//! unless it spells a type in another way.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

pub const SOURCES: &str = "server/sdk/src";

/// The list of the checkout at `root`.
pub fn of_checkout(root: &Path) -> io::Result<BTreeSet<String>> {
    let files = super::sources(root, &[SOURCES.to_owned()])?;
    let source = String::from_iter(files.into_iter().map(|(_, text)| text));
    Ok(public_items(source.parse().map_err(|error| io::Error::other(format!("{error}")))?))
}

/// An item, a field or a variant.
#[derive(Default)]
struct Item {
    attributes: Vec<String>,
    /// The tokens before the braces.
    head: Vec<String>,
    body: TokenStream,
}

impl Item {
    fn is_public(&self) -> bool {
        matches!(&self.head[..], [first, next, ..] if first == "pub" && !next.starts_with('('))
    }
}

fn public_items(source: TokenStream) -> BTreeSet<String> {
    let items = split(source, ';');
    let mut exported = BTreeSet::new();
    for item in items.iter().filter(|item| item.is_public() && item.head[1] == "use") {
        let paths = split(item.body.clone(), ',');
        let names = paths.iter().chain([item]).filter_map(|path| path.head.last());
        exported.extend(names.filter(|name| *name != ":").cloned());
    }
    let mut lines = BTreeSet::new();
    for item in items.iter().filter(|item| item.head.iter().any(|it| exported.contains(it))) {
        let head = item.head.join(" ");
        if item.head[0] == "impl" && head.contains(" for ") {
            lines.insert(head);
        } else if item.head[0] == "impl" {
            let methods = split(item.body.clone(), ';').into_iter().filter(Item::is_public);
            lines.extend(methods.map(|method| format!("{head}: {}", method.head.join(" "))));
        } else if item.is_public() && item.head[1] != "use" && exported.contains(&item.head[2]) {
            lines.extend(definition(item));
        }
    }
    lines.iter().map(|line| without_spare_spaces(line)).collect()
}

fn definition(item: &Item) -> Vec<String> {
    let kind = &item.head[1];
    if kind != "struct" && kind != "enum" {
        return vec![item.head.join(" ")];
    }
    let name = &item.head[2];
    let mut lines = vec![format!("pub {kind} {name}")];
    let derived = item.attributes.iter().filter_map(|it| it.strip_prefix("[derive ("));
    let traits = derived.flat_map(|list| list.trim_end_matches(")]").split(','));
    lines.extend(traits.map(|derived| format!("impl {} for {name}", derived.trim())));
    let members = split(item.body.clone(), ',');
    let public = Vec::from_iter(members.iter().filter(|it| kind == "enum" || it.is_public()));
    lines.extend(public.iter().map(|it| format!("{name}: {} {}", it.head.join(" "), it.body)));
    // Programs can construct or match such a type, so that another member would break them.
    let is_open = item.attributes.iter().any(|it| it == "[non_exhaustive]");
    if !is_open && !members.is_empty() && public.len() == members.len() {
        lines.push(format!("{name} has exactly {} members", members.len()));
    }
    lines
}

/// An item ends with its braces, or at a `separator` outside angle brackets.
fn split(tokens: TokenStream, separator: char) -> Vec<Item> {
    let mut items = Vec::new();
    let mut item = Item::default();
    let mut depth = 0_usize;
    let mut tokens = tokens.into_iter();
    while let Some(token) = tokens.next() {
        match token {
            TokenTree::Punct(mark) if mark.as_char() == '#' => {
                let brackets = tokens.find(|token| matches!(token, TokenTree::Group(_)));
                item.attributes.extend(brackets.map(|it| it.to_string()));
            }
            TokenTree::Punct(mark) if mark.as_char() == separator && depth == 0 => {
                items.push(std::mem::take(&mut item));
            }
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                item.body = group.stream();
                items.push(std::mem::take(&mut item));
            }
            token => {
                let text = token.to_string();
                depth += usize::from(separator == ',' && text == "<");
                depth = depth.saturating_sub(usize::from(text == ">"));
                item.head.push(text);
            }
        }
    }
    items.push(item);
    items.retain(|item| !item.head.is_empty());
    items
}

fn without_spare_spaces(line: &str) -> String {
    let joined = [(" : : ", "::"), (" :", ":"), (" ,", ","), (",)", ")"), (" (", "("), ("& ", "&")];
    let more = [(" < ", "<"), (" >", ">"), ("(mut ", "(")];
    let replacements = joined.into_iter().chain(more);
    replacements.fold(line.trim().to_owned(), |line, (from, to)| line.replace(from, to))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "pub use a::{Kind, Open};
        #[derive(Clone, Debug)] #[non_exhaustive] pub struct Open { pub all: Map<u8, u16>, own: u8 }
        pub enum Kind { One }
        impl Open { pub fn get(&self, id: &str) -> u32 { 1 } pub(crate) fn inner() {} }";

    fn breaks(from: &str, to: &str) -> bool {
        let list = |source: &str| public_items(source.parse().unwrap());
        assert!(SOURCE.contains(from));
        !list(SOURCE).is_subset(&list(&SOURCE.replace(from, to)))
    }

    #[test]
    fn only_a_change_that_breaks_programs_loses_a_line() {
        assert!(breaks("Kind, ", ""));
        assert!(breaks("Clone, ", ""));
        assert!(breaks("u16", "u64"));
        assert!(breaks("One", "One, Two"));
        assert!(breaks("&str", "String"));
        assert!(breaks("pub fn", "fn"));
        assert!(!breaks("own: u8", "pub more: u8"));
        assert!(!breaks("pub(crate) fn inner", "pub fn added"));
        assert!(!breaks("{ 1 }", "{ 2 }"));
    }
}
