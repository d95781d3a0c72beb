//! Reads links and forms from our own pages, whose attributes always have double quotes.

use regex::Regex;

use crate::api::pages::browser::PASSWORD;

/// A form as it is sent by one of its buttons.
pub struct Form {
    pub action: String,
    pub is_post: bool,
    pub fields: Vec<(String, String)>,
}

impl Form {
    /// The first form with a button whose label begins like this, with `typed` entered.
    pub fn with_button(page: &str, label: &str, typed: &[(&str, &str)]) -> Self {
        let has_button =
            |form: &&str| elements(form, "button").iter().any(|it| text(it).starts_with(label));
        let form = elements(page, "form").into_iter().find(has_button);
        let form = form.unwrap_or_else(|| panic!("no button `{label}` in {page}"));
        let mut fields = filled_fields(form);
        for &(name, value) in typed {
            assert!(form.contains(&format!(" name=\"{name}\"")), "no field {name} in {form}");
            fields.retain(|field| field.0 != name);
            fields.push((name.to_owned(), value.to_owned()));
        }
        let action = attribute(form, "action").unwrap();
        let is_post = attribute(form, "method").as_deref() == Some("post");
        Self { action, is_post, fields }
    }
}

/// The target of the first link whose text contains `label`.
pub fn link(page: &str, label: &str) -> String {
    let found = elements(page, "a").into_iter().find(|it| text(it).contains(label));
    attribute(found.unwrap_or_else(|| panic!("no link `{label}` in {page}")), "href").unwrap()
}

/// The value of the first input with this name, even if it is a box that is not ticked.
pub fn input_value(page: &str, name: &str) -> String {
    let has_name = |input: &&str| attribute(input, "name").as_deref() == Some(name);
    let input = tags(page, "input").into_iter().find(has_name);
    value_of(input.unwrap_or_else(|| panic!("no input {name} in {page}")))
}

/// What a browser sends if nothing is typed. Its password manager fills in every password.
fn filled_fields(form: &str) -> Vec<(String, String)> {
    let inputs = tags(form, "input").into_iter().filter_map(filled_input);
    let selects = elements(form, "select").into_iter().filter_map(chosen_option);
    inputs.chain(selects).collect()
}

fn filled_input(input: &str) -> Option<(String, String)> {
    let value = match attribute(input, "type").as_deref() {
        Some("file") => return None,
        Some("radio" | "checkbox") if !has_flag(input, "checked") => return None,
        Some("password") => PASSWORD.to_owned(),
        _ => value_of(input),
    };
    Some((attribute(input, "name")?, value))
}

fn chosen_option(select: &str) -> Option<(String, String)> {
    let options = tags(select, "option");
    let chosen = options.iter().find(|it| has_flag(it, "selected")).or(options.first())?;
    Some((attribute(select, "name")?, value_of(chosen)))
}

fn elements<'a>(html: &'a str, name: &str) -> Vec<&'a str> {
    find_all(html, &format!("(?s)<{name}[ >].*?</{name}>"))
}

/// The opening tags with this name that have attributes.
fn tags<'a>(html: &'a str, name: &str) -> Vec<&'a str> {
    find_all(html, &format!("<{name} [^>]*>"))
}

fn find_all<'a>(html: &'a str, pattern: &str) -> Vec<&'a str> {
    let pattern = Regex::new(pattern).unwrap();
    pattern.find_iter(html).map(|found| &html[found.range()]).collect()
}

/// An attribute of the element's opening tag.
fn attribute(element: &str, name: &str) -> Option<String> {
    let (tag, _) = element.split_once('>')?;
    let (_, rest) = tag.split_once(&format!(" {name}=\""))?;
    let (value, _) = rest.split_once('"')?;
    Some(value.replace("&#34;", "\"").replace("&#38;", "&").replace("&amp;", "&"))
}

fn value_of(tag: &str) -> String {
    attribute(tag, "value").unwrap_or_default()
}

fn has_flag(tag: &str, name: &str) -> bool {
    tag.split([' ', '>']).any(|word| word == name)
}

fn text(element: &str) -> String {
    let pieces = element.split('<').filter_map(|piece| piece.split_once('>'));
    pieces.map(|(_, words)| words).collect::<String>().trim().to_owned()
}
