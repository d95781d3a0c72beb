//! Where: the destination of a search, from an id or from a name as somebody typed it.
//!
//! **Invariant:** a name that may mean several places is asked back, never guessed.

use holdfast_api_types::destination::{DestinationKind, DestinationView, Suggested};
use holdfast_api_types::gazetteer::{Gazetteer, Match};
use holdfast_api_types::language::Language;
use holdfast_http::limits::DESTINATION_QUERY_CHARS_MAX;
use holdfast_marketplace::search::destinations::SuggestRequest;

use super::asked::Asked;
use crate::limits::SUGGESTIONS_MAX;
use crate::prelude::*;

/// An area in these parameters takes the place of the destination's own.
pub const AREA: [&str; 3] = ["bbox", "near", "radius_km"];

#[derive(Debug, Clone, Default)]
pub struct Place {
    pub destination: Option<DestinationView>,
    pub area: Asked,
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
    ctx.may_anyone("get /v1/destinations").await?;
    let (found, _) = matching(&ctx, &ctx.param("q").unwrap_or_default());
    ctx.render(&Suggestions { ctx: &ctx, found })
}

impl Place {
    /// The form's text `q` wins over the hidden fields, unless it still names them.
    pub fn read(&mut self, ctx: &PageContext) -> Result<(), Problem> {
        let (id, typed) = (ctx.param("destination"), ctx.param("q"));
        let known = id.as_deref().and_then(|id| by_id(ctx, id));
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
                self.area = Asked::of(ctx, &AREA);
            }
        }
        if self.destination.is_none() && !self.has_area() {
            return Err(ctx.own_fault("q", ctx.t("Enter a city, a beach or a hotel.")));
        }
        Ok(())
    }

    fn resolve(&mut self, ctx: &PageContext, name: &str) -> Result<(), Problem> {
        let (mut found, is_clear) = matching(ctx, name);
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
        let is_point = |it: &DestinationView| it.kind != DestinationKind::Province;
        self.area.has("near")
            || (!self.has_area() && self.destination.as_ref().is_some_and(is_point))
    }

    /// The id of the hotel, if the destination is one.
    pub fn hotel(&self) -> Option<&str> {
        self.destination.as_ref().filter(|it| it.kind == DestinationKind::Hotel).map(|it| &*it.id)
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

    pub fn asked(&self) -> Asked {
        Asked::default().with("destination", self.id()).and(&self.area)
    }
}

pub fn by_id(ctx: &PageContext, id: &str) -> Option<Suggested> {
    let hotel = || ctx.state.app.visible_hotel(None, id.parse().ok()?).ok();
    let place = Gazetteer::get().destination(id).map(Suggested::Place);
    place.or_else(|| hotel().map(|(hotel, _)| Suggested::Hotel(hotel)))
}

/// The best matches, and whether the first is clearly meant. A province after a comma is ignored.
fn matching(ctx: &PageContext, name: &str) -> (Vec<DestinationView>, bool) {
    let letters = name.chars().take_while(|it| *it != ',').take(DESTINATION_QUERY_CHARS_MAX);
    let text: String = letters.collect();
    let asked = SuggestRequest { text: &text, after: None, most: SUGGESTIONS_MAX };
    let found = ctx.state.app.suggest(asked);
    // A score begins with how well the name matches, and with the standing of its kind.
    let mut standings = found.iter().map(|(([matched, kind, ..], _), _)| (*matched, *kind));
    let is_clear = match (standings.next(), standings.next()) {
        (Some(first), Some(second)) => first.0 == Match::Exact as u8 && first < second,
        (first, _) => first.is_some(),
    };
    let views = found.iter().map(|(_, one)| DestinationView::of(one, ctx.language));
    (views.take(SUGGESTIONS_MAX).collect(), is_clear)
}
