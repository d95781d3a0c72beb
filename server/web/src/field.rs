//! Forms as they are shown: their hidden fields, and labelled controls with hints and errors.
//!
//! **Invariant:** a form that was refused is shown again with what was typed, except passwords, and
//! with the version that those values were typed over. So sending it again overwrites nothing unseen.

use std::fmt::Display;

use askama::filters::{HtmlSafe, Safe};
use holdfast_api_types::typed;
use holdfast_marketplace::random;

use crate::form::token;
use crate::input::{clock_time, whole};
use crate::prelude::*;

/// One form of a page. It displays as the form's hidden fields.
#[derive(Template)]
#[template(path = "form.html")]
pub struct Fields<'v> {
    ctx: &'v PageContext,
    pub action: String,
    name: String,
    is_query: bool,
    /// Whether it shows what was typed even after a conflict.
    lists_conflicts: bool,
}

/// A control with its label. Its methods return it changed.
#[derive(Template)]
#[template(path = "field.html")]
#[must_use]
pub struct Field {
    /// `select`, `textarea`, `radios`, `checkboxes`, or the type of an `input`.
    kind: &'static str,
    id: String,
    name: String,
    label: String,
    hint: String,
    error: String,
    values: Vec<String>,
    is_typed: bool,
    options: Vec<(String, String)>,
    attributes: Vec<(&'static str, String)>,
}

impl HtmlSafe for Fields<'_> {}
impl HtmlSafe for Field {}

impl PageContext {
    /// A form that is posted to `action`, a path.
    pub fn form(&self, action: impl Display) -> Fields<'_> {
        let action = action.to_string();
        Fields { ctx: self, action, name: String::new(), is_query: false, lists_conflicts: false }
    }

    /// A form that is sent as a query. Its fields show this page's parameters.
    pub fn query_form(&self, action: impl Display) -> Fields<'_> {
        Fields { is_query: true, ..self.form(action) }
    }
}

impl Fields<'_> {
    /// Tells it from the page's other forms with the same action.
    #[must_use]
    pub fn named(self, name: impl Display) -> Self {
        Self { name: name.to_string(), ..self }
    }

    /// For a form that lists how the saved values differ after a conflict, and so may keep the typed
    /// ones. Any other then shows the saved values.
    #[must_use]
    pub fn listing_conflicts(self) -> Self {
        Self { lists_conflicts: true, ..self }
    }

    /// The attributes of its `form` element.
    pub fn attributes(&self) -> Safe<String> {
        let action = askama::filters::escape(&self.action, askama::filters::Html);
        let action = action.map(|it| it.to_string()).unwrap_or_default();
        let method = if self.is_query { "get" } else { "post" };
        let takes_file = holdfast_http::pages::takes_file(&self.action);
        let encoding = if takes_file { " enctype=\"multipart/form-data\"" } else { "" };
        Safe(format!("method=\"{method}\" action=\"{action}\"{encoding}"))
    }

    /// What was posted, if this is the form that was refused.
    pub fn refused(&self) -> Option<&Form> {
        let action = self.action.split(['?', '#']).next();
        self.ctx
            .refused_form()
            .filter(|it| Some(it.action()) == action && it.raw("_form") == self.name)
    }

    /// What was posted, if it was refused because its record has changed.
    pub fn conflict(&self) -> Option<&Form> {
        self.refused()
            .filter(|_| self.ctx.problem().is_some_and(|it| it.code == "precondition.failed"))
    }

    /// The hidden field that [`Form::version`] reads, given the version that is saved now.
    pub fn version(&self, saved: impl Display) -> Safe<String> {
        let seen = self.refused().filter(|_| self.conflict().is_none()).map(Form::version);
        let version = seen.and_then(Result::ok).map_or(saved.to_string(), |it| it.to_string());
        Safe(format!("<input type=\"hidden\" name=\"version\" value=\"{version}\">"))
    }

    /// After an error whose outcome is unknown, the form keeps its key.
    fn token(&self) -> String {
        let is_open =
            |it: &Problem| it.status.is_server_error() || it.code == "idempotency.in_progress";
        let kept = self.refused().filter(|_| self.ctx.problem().is_some_and(is_open));
        token(self.ctx, kept.map_or_else(random::bits, Form::nonce))
    }

    /// A field for text; [`Field::kind`] makes it another.
    pub fn input(&self, name: impl Display, label: impl Display) -> Field {
        let name = name.to_string();
        let label = label.to_string();
        let hash = blake3::hash(format!("{} {} {name}", self.action, self.name).as_bytes());
        let id = format!("f{:.8}", hash.to_hex());
        let typed: Option<Vec<String>> = if self.is_query {
            let values = self.ctx.pairs.iter().filter(|it| it.0 == name).map(|it| it.1.clone());
            Some(values.collect::<Vec<_>>()).filter(|values| !values.is_empty())
        } else {
            let kept = self.refused().filter(|_| self.lists_conflicts || self.conflict().is_none());
            kept.map(|form| form.all(&name).into_iter().map(str::to_owned).collect())
        };
        Field {
            kind: "text",
            error: self.error(&name, &id, &label).unwrap_or_default(),
            id,
            name,
            label,
            hint: String::new(),
            is_typed: typed.is_some(),
            values: typed.unwrap_or_default(),
            options: Vec::new(),
            attributes: Vec::new(),
        }
    }

    pub fn select(&self, name: impl Display, label: impl Display) -> Field {
        self.input(name, label).kind("select")
    }

    /// One box, which sends `true`; see [`Field::checked`].
    pub fn checkbox(&self, name: impl Display, label: impl Display) -> Field {
        self.input(name, label).kind("checkbox")
    }

    /// The first error at `name` or below it.
    fn error(&self, name: &str, id: &str, label: &str) -> Option<String> {
        let failure = self.ctx.failure.as_ref()?;
        let is_ours = if self.is_query { failure.form.is_none() } else { self.refused().is_some() };
        let mut errors = failure.problem.errors.iter().enumerate().filter(|_| is_ours);
        let (number, error) = errors.find(|(_, error)| {
            let rest = error.pointer.trim_start_matches('?').strip_prefix(name);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        })?;
        failure.shown.lock().push((number, id.to_owned(), label.to_owned()));
        Some(error.detail.clone())
    }
}

impl Field {
    /// `textarea`, `radios`, `checkboxes`, or the type of an `input`.
    pub fn kind(mut self, kind: &'static str) -> Self {
        // A browser empties these controls unless the value is in its standard form.
        let standard = |text: &str| match kind {
            "date" => typed::date(text, None).ok().map(|night| night.to_string()),
            "time" => clock_time(text),
            "number" => whole::<i64>(text).map(|number| number.to_string()),
            _ => None,
        };
        for value in &mut self.values {
            if let Some(text) = standard(value) {
                *value = text;
            }
        }
        Self { kind, ..self }
    }

    /// Its value unless another was typed; for `checkboxes`, one more that is ticked.
    pub fn value(mut self, value: impl Display) -> Self {
        if !self.is_typed {
            self.values.push(value.to_string());
        }
        self
    }

    pub fn values<T: Display>(self, values: impl IntoIterator<Item = T>) -> Self {
        values.into_iter().fold(self, Self::value)
    }

    pub fn checked(self, is_checked: impl std::borrow::Borrow<bool>) -> Self {
        if *is_checked.borrow() { self.value("true") } else { self }
    }

    pub fn option(mut self, value: impl Display, label: impl Display) -> Self {
        self.options.push((value.to_string(), label.to_string()));
        self
    }

    /// Pairs of a value and its label.
    pub fn options<V: Display, L: Display>(self, options: impl AsRef<[(V, L)]>) -> Self {
        options.as_ref().iter().fold(self, |field, (value, label)| field.option(value, label))
    }

    pub fn hint(self, hint: impl Display) -> Self {
        Self { hint: hint.to_string(), ..self }
    }

    /// Any attribute of the control, such as `min` or `autocomplete`.
    pub fn attr(mut self, name: &'static str, value: impl Display) -> Self {
        self.attributes.push((name, value.to_string()));
        self
    }

    pub fn required(self) -> Self {
        self.attr("required", "")
    }

    fn text(&self) -> &str {
        let is_shown = !matches!(self.kind, "password" | "file");
        self.values.first().filter(|_| is_shown).map_or("", String::as_str)
    }

    fn has(&self, value: &str) -> bool {
        self.values.iter().any(|it| it == value)
    }

    /// The ids of its hint and its error.
    fn described_by(&self) -> String {
        let parts = [("hint", &self.hint), ("error", &self.error)].into_iter();
        let ids =
            parts.filter(|(_, text)| !text.is_empty()).map(|(it, _)| format!("{}-{it}", self.id));
        ids.collect::<Vec<_>>().join(" ")
    }
}
