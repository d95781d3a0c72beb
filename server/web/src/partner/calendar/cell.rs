//! What one cell of the month's table says. `assets/grid-face.js` says the same in the grid.

use holdfast_api_types::calendar::edit::Field;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::money::{Currency, iso4217};
use holdfast_engine::rates::RateWord;
use holdfast_marketplace::inventory::Stored;

use crate::prelude::*;

pub struct Face {
    pub main: String,
    pub note: String,
    /// A class of `grid.css`.
    pub look: &'static str,
}

impl Face {
    fn closed(ctx: &PageContext, note: String) -> Self {
        Self { main: ctx.t("Closed").to_owned(), note, look: "shut" }
    }

    pub fn of_hotel(ctx: &PageContext, is_closed: bool) -> Self {
        if is_closed {
            return Self::closed(ctx, String::new());
        }
        Self { main: ctx.t("On sale").to_owned(), note: String::new(), look: "quiet" }
    }

    pub fn of_room(ctx: &PageContext, cell: Cell, given: Given) -> Self {
        let held = if cell.held() > 0 { format!("+{}", cell.held()) } else { String::new() };
        let note = format!("{}{held}/{}", cell.sold(), given.rooms);
        let (main, look) = match (cell.deficit(), cell.available()) {
            _ if cell.closed() => return Self::closed(ctx, note),
            (0, 0) => ("0".to_owned(), "full"),
            (0, left) => (left.to_string(), ""),
            (lacking, _) => (format!("−{lacking}"), "short"),
        };
        Self { main, note, look }
    }

    /// `word` has the plan's defaults. `is_shut` says that its room type is closed.
    pub fn of_plan(ctx: &PageContext, word: RateWord, currency: Currency, is_shut: bool) -> Self {
        let [min_arrival, max_arrival, min_through, max_through] =
            Field::LIMITS.map(|field| Some(Stored::Plan(word).get(field)).filter(|it| *it > 0));
        let marks = [
            word.closed_to_arrival().then(|| "×→".to_owned()),
            word.closed_to_departure().then(|| "→×".to_owned()),
            min_arrival.max(min_through).filter(|it| *it > 1).map(|it| format!("{it}+")),
            max_arrival.into_iter().chain(max_through).min().map(|it| format!("≤{it}")),
            word.overlaid().then(|| "*".to_owned()),
        ];
        let note = marks.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let price = word.price().map(|price| {
            let text = iso4217::text(price, currency);
            let number = text.split(' ').next().unwrap_or_default();
            let whole = number.split_once('.').filter(|it| it.1.bytes().all(|digit| digit == b'0'));
            whole.map_or(number, |it| it.0).to_owned()
        });
        match price {
            _ if word.closed() => Self::closed(ctx, price.unwrap_or_default()),
            Some(main) => Self { main, note, look: if is_shut { "idle" } else { "" } },
            None => Self { main: ctx.t("No price").to_owned(), note, look: "quiet" },
        }
    }
}
