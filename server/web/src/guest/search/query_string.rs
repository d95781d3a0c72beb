//! The parameters of an address, from which links and the hidden fields of forms are made.
//!
//! **Invariant:** a name appears once, and no value is empty.

use std::fmt::{self, Display, Formatter};

use crate::context::encoded;
use crate::prelude::*;

#[derive(Debug, Clone, Default)]
pub struct QueryString(Vec<(&'static str, String)>);

/// Whether one of our forms has sent this query. The page then redirects to its tidy address.
pub fn is_typed(ctx: &PageContext) -> bool {
    ctx.param("typed").is_some()
}

impl QueryString {
    /// The page's parameters with these names.
    pub fn of(ctx: &PageContext, names: &[&'static str]) -> Self {
        let known = |(name, value): &(String, String)| {
            names.iter().find(|known| *known == name).map(|name| (*name, value.clone()))
        };
        ctx.pairs
            .iter()
            .filter_map(known)
            .fold(Self::default(), |all, (name, it)| all.with(name, it))
    }

    /// Empty if it is missing.
    pub fn get(&self, name: &str) -> &str {
        self.0.iter().find(|pair| pair.0 == name).map_or("", |pair| &pair.1)
    }

    pub fn has(&self, name: &str) -> bool {
        !self.get(name).is_empty()
    }

    pub fn pairs(&self) -> &[(&'static str, String)] {
        &self.0
    }

    /// An empty value removes the parameter.
    pub fn with(mut self, name: &'static str, value: impl Display) -> Self {
        self.0.retain(|pair| pair.0 != name);
        self.0.extend(Some((name, value.to_string())).filter(|pair| !pair.1.is_empty()));
        self
    }

    pub fn and(self, other: &Self) -> Self {
        other.0.iter().fold(self, |all, (name, value)| all.with(name, value))
    }

    pub fn without(mut self, names: &[&str]) -> Self {
        self.0.retain(|pair| !names.contains(&pair.0));
        self
    }

    /// `path` with this query.
    pub fn at(&self, path: impl Display) -> String {
        if self.0.is_empty() { path.to_string() } else { format!("{path}?{self}") }
    }
}

impl Display for QueryString {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.iter().enumerate().try_for_each(|(at, (name, value))| {
            let between = if at == 0 { "" } else { "&" };
            write!(f, "{between}{name}={}", encoded(value).replace("%2C", ","))
        })
    }
}
