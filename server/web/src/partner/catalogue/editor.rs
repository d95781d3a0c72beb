//! A form that edits a versioned record, and what it shows after a conflict.
//!
//! **Invariant:** a refused form keeps the version that it was opened with, until its user has been
//! shown how the record differs from what they typed.

use std::cell::RefCell;
use std::fmt::Display;

use askama::filters::HtmlSafe;
use holdfast_engine::catalogue::Text;

use super::labels::Options;
use crate::field::{Field, Fields};
use crate::prelude::*;

/// A record as the values of its form's fields.
#[derive(Default)]
pub struct Saved(Vec<(String, String)>);

impl Saved {
    pub fn set(&mut self, name: impl Display, value: impl Display) {
        self.0.push((name.to_string(), value.to_string()));
    }

    /// For a value that may be missing, and for ticked boxes.
    pub fn each(&mut self, name: &str, values: impl IntoIterator<Item: Display>) {
        for value in values {
            self.set(name, value);
        }
    }

    pub fn text(&mut self, name: &str, text: &Text) {
        self.set(format_args!("{name}/th"), &text.th);
        self.set(format_args!("{name}/en"), &text.en);
    }

    /// A choice and its number, as `Typed::charge` reads them.
    pub fn charge(&mut self, at: &str, kind: &str, value: String) {
        self.set(format_args!("{at}/kind"), kind);
        self.set(format_args!("{at}/value"), value);
    }

    fn all(&self, name: &str) -> Vec<&str> {
        let named = self.0.iter().filter(|(key, value)| key == name && !value.is_empty());
        named.map(|(_, value)| value.as_str()).collect()
    }
}

/// Makes the fields. It displays as the hidden fields and the conflict, so it comes after them.
#[derive(Template)]
#[template(path = "partner/catalogue/editor.html")]
pub struct Editor<'v> {
    ctx: &'v PageContext,
    pub form: Fields<'v>,
    saved: Saved,
    /// `None` for a new record.
    version: Option<u32>,
    /// After a conflict: the label and saved value of each field that was typed otherwise.
    differences: RefCell<Vec<(String, String)>>,
}

impl HtmlSafe for Editor<'_> {}

impl<'v> Editor<'v> {
    pub fn new(
        ctx: &'v PageContext,
        action: impl Display,
        saved: Saved,
        version: Option<u32>,
    ) -> Self {
        Self {
            ctx,
            form: ctx.form(action).listing_conflicts(),
            saved,
            version,
            differences: RefCell::default(),
        }
    }

    pub fn input(&self, name: impl Display, label: impl Display) -> Field {
        self.field(name, label, &[])
    }

    pub fn whole(&self, name: impl Display, label: impl Display) -> Field {
        self.input(name, label).attr("inputmode", "numeric").attr("autocomplete", "off")
    }

    pub fn decimal(&self, name: impl Display, label: impl Display) -> Field {
        self.input(name, label).attr("inputmode", "decimal").attr("autocomplete", "off")
    }

    pub fn select(&self, name: impl Display, label: impl Display, options: Options) -> Field {
        self.field(name, label, &options).kind("select")
    }

    /// Whether a folded part is shown open: a field with one of these prefixes has a value.
    pub fn uses(&self, prefixes: &str) -> bool {
        let is_used = |(name, value): (&str, &str)| {
            !value.is_empty() && prefixes.split(' ').any(|prefix| name.starts_with(prefix))
        };
        match self.form.refused() {
            Some(form) => form.fields().any(is_used),
            None => self.saved.0.iter().any(|(name, value)| is_used((name, value))),
        }
    }

    fn field(
        &self,
        name: impl Display,
        label: impl Display,
        options: &[(String, String)],
    ) -> Field {
        let name = name.to_string();
        let saved = self.saved.all(&name);
        if let Some(form) = self.form.conflict() {
            let typed = form.all(&name).into_iter().filter(|value| !value.is_empty());
            if !typed.eq(saved.iter().copied()) {
                self.differences.borrow_mut().push((label.to_string(), words(&saved, options)));
            }
        }
        self.form.input(name, label).values(saved).options(options)
    }

    fn differences(&self) -> Vec<(String, String)> {
        self.differences.take()
    }
}

fn words(values: &[&str], options: &[(String, String)]) -> String {
    let values = if values.is_empty() { &[""] } else { values };
    let word = |value: &&str| {
        options.iter().find(|it| it.0 == *value).map_or((*value).to_owned(), |it| it.1.clone())
    };
    values.iter().map(word).collect::<Vec<_>>().join(", ")
}
