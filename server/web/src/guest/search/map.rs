//! The results on a map, as SVG. Every pin and control is a link, so it needs no script.
//!
//! **Invariant:** pins do not overlap: hotels that are too close share one, which leads closer.

use holdfast_api_types::gazetteer::{Gazetteer, Kind};
use holdfast_api_types::search::request::SearchPlace;
use holdfast_engine::search::Area;

use super::labels;
use super::outlines::{Point, View};
use super::query_string::QueryString;
use super::run::{Search, SearchRun, compared};
use crate::limits::{MAP_HOTELS_MAX, MAP_NAMES_MAX};
use crate::prelude::*;

/// Pins have a fixed size, so they are laid out for two widths of the map, in pixels. The style
/// sheet shows the layer that fits.
const LAYERS: [(&str, f64); 2] = [("narrow", 286.0), ("broad", 540.0)];
/// The room that a pin needs, in pixels.
const PIN_HEIGHT: f64 = 38.0;
const LETTER_WIDTH: f64 = 7.5;
const PIN_PADDING: f64 = 16.0;

#[derive(Template)]
#[template(path = "guest/search/map.html")]
pub struct Map {
    ctx: PageContext,
    countries: String,
    provinces: String,
    dots: Vec<Spot>,
    layers: Vec<Layer>,
    /// The address, the sign and the name of each.
    controls: Vec<(String, &'static str, &'static str)>,
    caption: String,
}

impl askama::filters::HtmlSafe for Map {}

/// From the top left corner, where the side is 1.
#[derive(Clone, Copy)]
struct Spot(f64, f64);

struct Layer {
    class: &'static str,
    pins: Vec<Pin>,
    names: Vec<(Spot, &'static str)>,
}

#[derive(Clone)]
struct Pin {
    spot: Spot,
    href: String,
    text: String,
    name: String,
    /// Of its hotels.
    points: Vec<Point>,
}

impl Map {
    /// `None` if there is neither a hotel nor an area to show.
    pub fn of(ctx: &PageContext, search: &Search, rooms: u16) -> Result<Option<Self>, Problem> {
        let found = search.run_for(ctx, rooms, MAP_HOTELS_MAX, "")?;
        let hotels = found.result.items.iter().map(|one| &one.hotel.draft);
        let points: Vec<Point> = hotels.map(|it| degrees(it.lon_e6, it.lat_e6)).collect();
        let view = match found.request.place {
            SearchPlace::Area(Area::Box { west, south, east, north }) => {
                View::around([degrees(west, south), degrees(east, north)], 1.0)
            }
            // One hotel alone is shown with its surroundings.
            _ if points.len() == 1 => View::around(points.clone(), 1.0).map(|it| it.zoomed(20.0)),
            _ => View::around(points.iter().copied(), 1.25),
        };
        let Some(view) = view else { return Ok(None) };
        let singles = singles(ctx, search, &found, view);
        let layers = LAYERS.map(|(class, side)| {
            let pins = gathered(&singles, side).into_iter();
            let pins: Vec<Pin> = pins.map(|pin| pin.finished(ctx, search, view)).collect();
            Layer { class, names: names(ctx, view, &pins, side), pins }
        });
        Ok(Some(Self {
            ctx: ctx.clone(),
            countries: view.path(false),
            provinces: view.path(true),
            dots: singles.iter().map(|pin| pin.spot).collect(),
            layers: layers.into(),
            controls: controls(ctx, search, view),
            caption: caption(ctx, &found, view),
        }))
    }
}

impl Spot {
    fn x(&self) -> String {
        format!("{:.1}%", self.0 * 100.0)
    }

    fn y(&self) -> String {
        format!("{:.1}%", self.1 * 100.0)
    }

    fn is_near(self, other: Self, across: f64, up: f64) -> bool {
        (self.0 - other.0).abs() < across && (self.1 - other.1).abs() < up
    }
}

impl Pin {
    fn width(&self) -> f64 {
        text_width(&self.text) + PIN_PADDING
    }

    /// Makes a pin of several hotels lead closer, or to their list if the map cannot get closer.
    fn finished(self, ctx: &PageContext, search: &Search, view: View) -> Self {
        let closer = View::around(self.points.iter().copied(), 1.4);
        let Some(closer) = closer.filter(|_| self.points.len() > 1) else { return self };
        Self {
            href: address(search, closer, if view.is_closest() { "" } else { "map" }),
            text: self.points.len().to_string(),
            name: ctx.t("{0}: look closer").with(labels::hotels(ctx, self.points.len())),
            ..self
        }
    }
}

/// A pin for each hotel, in the order of the results.
fn singles(ctx: &PageContext, search: &Search, found: &SearchRun, view: View) -> Vec<Pin> {
    let page = found.page(ctx);
    let trip = search.trip.query();
    let pins = found.result.items.iter().zip(&page.items).map(|(one, item)| {
        let point = degrees(one.hotel.draft.lon_e6, one.hotel.draft.lat_e6);
        let (x, y) = view.place(point);
        let total = compared(item);
        let price = labels::rounded(ctx, total);
        Pin {
            spot: Spot(x, y),
            href: trip.at(format_args!("/hotels/{}", one.hotel.id)),
            name: format!("{}, {price}", ctx.name(&one.hotel.draft.name)),
            text: if item.offer.no_rate { price } else { labels::whole(total) },
            points: vec![point],
        }
    });
    pins.collect()
}

fn gathered(singles: &[Pin], side: f64) -> Vec<Pin> {
    let mut pins: Vec<Pin> = Vec::new();
    for single in singles {
        let across = single.width() / 2.0 / side;
        let up = PIN_HEIGHT / 2.0 / side;
        let Spot(x, y) = single.spot;
        let spot = Spot(x.max(across).min(1.0 - across), y.max(up).min(1.0 - up));
        let room = |pin: &Pin| across + (pin.width() / 2.0 + 4.0) / side;
        match pins.iter_mut().find(|pin| pin.spot.is_near(spot, room(pin), 2.0 * up)) {
            Some(pin) => pin.points.extend(&single.points),
            None => pins.push(Pin { spot, ..single.clone() }),
        }
    }
    pins
}

/// The best-known places in the view. A name stands at its place, or else below or above it.
fn names(ctx: &PageContext, view: View, pins: &[Pin], side: f64) -> Vec<(Spot, &'static str)> {
    let is_inside = |(x, y): (f64, f64)| (0.1..0.9).contains(&x) && (0.1..0.9).contains(&y);
    let places = Gazetteer::get().destinations().iter();
    let places = places.filter(|place| matches!(place.kind, Kind::City | Kind::Area));
    let mut places: Vec<_> = places.filter(|it| is_inside(view.place((it.lon, it.lat)))).collect();
    places.sort_by_key(|place| std::cmp::Reverse(place.weight));
    let mut taken: Vec<(Spot, f64)> = pins.iter().map(|pin| (pin.spot, pin.width())).collect();
    let names = places.iter().filter_map(|place| {
        let name = ctx.language.one_of(place.name_th, place.name_en);
        let (x, y) = view.place((place.lon, place.lat));
        let width = text_width(name);
        let is_free = |spot: &Spot| {
            let room = |other: f64| width.midpoint(other) / side;
            !taken.iter().any(|(other, wide)| spot.is_near(*other, room(*wide), 24.0 / side))
        };
        let spot =
            [0.0, 26.0, -26.0].map(|down| Spot(x, y + down / side)).into_iter().find(is_free)?;
        taken.push((spot, width));
        Some((spot, name))
    });
    names.take(MAP_NAMES_MAX).collect()
}

fn controls(
    ctx: &PageContext,
    search: &Search,
    view: View,
) -> Vec<(String, &'static str, &'static str)> {
    let all = [
        (view.zoomed(0.5), "+", ctx.t("Zoom in")),
        (view.zoomed(2.0), "−", ctx.t("Zoom out")),
        (view.moved(-0.5, 0.0), "←", ctx.t("Move west")),
        (view.moved(0.0, 0.5), "↑", ctx.t("Move north")),
        (view.moved(0.0, -0.5), "↓", ctx.t("Move south")),
        (view.moved(0.5, 0.0), "→", ctx.t("Move east")),
    ];
    all.map(|(view, sign, name)| (address(search, view, "map"), sign, name)).into()
}

fn caption(ctx: &PageContext, found: &SearchRun, view: View) -> String {
    let text = ctx.t("Totals in {0}; a circle counts several hotels. The map is {1} km wide, and its coasts are approximate.");
    let currency = found.request.compared_in();
    let text = text.with(currency.code()).with(format_args!("{:.0}", view.side_km()));
    if found.result.total <= MAP_HOTELS_MAX {
        return text;
    }
    format!(
        "{text} {}",
        ctx.t("It shows the first {0} hotels; zoom in for more.").with(MAP_HOTELS_MAX)
    )
}

fn address(search: &Search, view: View, shown_as: &str) -> String {
    let mut there = search.clone();
    there.location.area = QueryString::default().with("bbox", view.bbox());
    there.address_with("view", shown_as) + "#results"
}

fn text_width(text: &str) -> f64 {
    text.chars().map(|_| LETTER_WIDTH).sum()
}

fn degrees(lon_e6: i32, lat_e6: i32) -> Point {
    (f64::from(lon_e6) / 1e6, f64::from(lat_e6) / 1e6)
}
