//! Where: the destination of a search, from an id or from a name as somebody typed it.
//!
//! **Invariant:** a name that may mean several places is asked back, never guessed.

use holdfast_api_types::destination::DestinationView;
use holdfast_api_types::gazetteer::Kind;
use holdfast_api_types::language::Language;

use super::query_string::QueryString;
use crate::limits::SUGGESTIONS_MAX;
use crate::prelude::*;

/// An area in these parameters takes the place of the destination's own.
pub const AREA: [&str; 3] = ["bbox", "near", "radius_km"];

#[derive(Debug, Clone, Default)]
pub struct Location {
    pub destination: Option<DestinationView>,
    pub area: QueryString,
    /// What an unclear name may mean.
    pub choices: Vec<DestinationView>,
}

#[derive(Template)]
#[template(path = "guest/search/suggestions.html")]
struct Suggestions<'a> {
    ctx: &'a PageContext,
    found: Vec<DestinationView>,
}

/// The options of the type-ahead.
pub async fn suggestions(ctx: PageContext) -> Answer {
    ctx.may_anyone(Operation::SuggestDestinations).await?;
    let name = ctx.param("q").unwrap_or_default();
    let (found, _) = ctx.state.match_destination(&name, SUGGESTIONS_MAX, ctx.language);
    ctx.render(&Suggestions { ctx: &ctx, found })
}

impl Location {
    /// The form's text `q` wins over the hidden fields, unless it still names them.
    pub fn read(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        let id = ctx.param("destination");
        let typed = ctx.param("q");
        let known = id.as_deref().and_then(|id| ctx.state.destination(id));
        let name = typed.or(id.filter(|_| known.is_none()));
        let names = |text: &str| match &known {
            Some(known) => [Language::Th, Language::En]
                .iter()
                .any(|language| DestinationView::of(known, *language).display_name == text),
            None => text == ctx.t("Area on the map"),
        };
        match name {
            Some(name) if !names(&name) => self.resolve(ctx, &name)?,
            _ => {
                self.destination = known.map(|known| DestinationView::of(&known, ctx.language));
                self.area = QueryString::of(ctx, &AREA);
            }
        }
        if self.destination.is_none() && !self.has_area() {
            return Err(ctx.own_fault("q", ctx.t("Enter a city, a beach or a hotel.")));
        }
        Ok(())
    }

    fn resolve(&mut self, ctx: &PageContext, name: &str) -> Result<(), Problem> {
        let (mut found, is_clear) =
            ctx.state.match_destination(name, SUGGESTIONS_MAX, ctx.language);
        if is_clear {
            self.destination = found.drain(..).next();
            return Ok(());
        }
        let detail = if found.is_empty() {
            ctx.t("We know no place of this name. Try a city or a province.")
        } else {
            ctx.t("Several places match. Choose one from the list.")
        };
        self.choices = found;
        Err(ctx.own_fault("q", detail))
    }

    pub fn has_area(&self) -> bool {
        self.area.has("bbox") || self.area.has("near")
    }

    /// Whether results have a distance.
    pub fn has_centre(&self) -> bool {
        let is_point = |it: &DestinationView| it.kind != Kind::Province;
        self.area.has("near")
            || (!self.has_area() && self.destination.as_ref().is_some_and(is_point))
    }

    /// The id of the hotel, if the destination is one.
    pub fn hotel(&self) -> Option<&str> {
        self.destination.as_ref().filter(|it| it.kind == Kind::Hotel).map(|it| &*it.id)
    }

    /// The text of the form's field.
    pub fn label<'p>(&'p self, ctx: &PageContext) -> &'p str {
        match &self.destination {
            Some(destination) => &destination.display_name,
            None if self.has_area() => ctx.t("Area on the map"),
            None => "",
        }
    }

    pub fn id(&self) -> &str {
        self.destination.as_ref().map_or("", |it| &it.id)
    }

    pub fn query(&self) -> QueryString {
        QueryString::default().with("destination", self.id()).and(&self.area)
    }
}
