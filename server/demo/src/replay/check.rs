//! Compares the server's inventory with the books, night by night.
//!
//! It reads only `GET /v1/hotels/{id}/inventory`. Invariant: a night that is missing from the reply
//! counts as a difference.

use std::collections::HashMap;

use anyhow::{Context, bail};
use holdfast_client::Client;
use jiff::civil::Date;
use serde::{Deserialize, Serialize};

use super::books::Books;
use super::hotel::Listing;
use super::plan::Plan;

/// Cells per request: the most in one reply, less a margin.
const CELLS_PER_CALL: usize = 1_000;
/// Most pages per request, far above what its nights can fill.
const PAGES_MAX: usize = 1_000;

/// One cell, as the server reports it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Cell {
    room_type_id: String,
    night: Date,
    allotment: u32,
    blocked: u32,
    held: u32,
    sold: u32,
    overbook: u32,
}

#[derive(Debug, Deserialize)]
struct Page {
    items: Vec<Cell>,
    #[serde(default)]
    next_cursor: Option<String>,
}

#[derive(Debug, Default, Serialize)]
pub struct Verdict {
    /// Room-type-nights compared.
    pub cells: u64,
    pub room_nights_sold: u64,
    /// Differing cells; the first is described as text.
    pub differing: u64,
    pub first_difference: Option<String>,
    /// Description of a booking beyond the available rooms; a later cancellation may have hidden it
    /// from the cells.
    pub oversold: Option<String>,
    /// Description of a refusal that should not have happened.
    #[serde(rename = "unjust_refusal")]
    pub unjust: Option<String>,
}

impl Verdict {
    pub fn adds_up(&self) -> bool {
        self.first_difference.is_none() && self.oversold.is_none() && self.unjust.is_none()
    }

    fn enter(&mut self, own: u32, difference: Option<String>, cell: impl Fn() -> String) {
        self.cells += 1;
        self.room_nights_sold += u64::from(own);
        if let Some(what) = difference {
            self.differing += 1;
            self.first_difference.get_or_insert_with(|| format!("night {}: {what}", cell()));
        }
    }
}

/// Compares every night of `plan`. `room_for_all`: every refusal is an error.
pub async fn compare(
    plan: &Plan,
    listing: &Listing,
    books: &Books,
    client: &Client,
    room_for_all: bool,
) -> anyhow::Result<Verdict> {
    let mut verdict = Verdict {
        oversold: oversold(plan, books),
        unjust: unjust(plan, books, room_for_all),
        ..Verdict::default()
    };
    for (hotel, id) in listing.hotels.iter().enumerate() {
        let mut kinds: Vec<_> = plan.room_types.iter().enumerate().collect();
        kinds.retain(|(_, kind)| kind.hotel == hotel);
        let nights_per_call = (CELLS_PER_CALL / kinds.len().max(1)).max(1);
        for from in (0..plan.nights).step_by(nights_per_call) {
            let to = (from + nights_per_call).min(plan.nights);
            let cells = read(client, id, listing.night(from), listing.night(to - 1)).await?;
            for night in from..to {
                for &(at, kind) in &kinds {
                    let key = (listing.room_types[at].room_type.clone(), listing.night(night));
                    let own = books.sold.on(at, night);
                    let cell = || format!("{}, room type {} ({})", key.1, kind.code, key.0);
                    verdict.enter(own, difference(cells.get(&key), own, kind.rooms), cell);
                }
            }
        }
    }
    Ok(verdict)
}

/// Describes what is wrong with `cell`, if anything; this program counts `own` of `rooms` rooms as
/// sold.
fn difference(cell: Option<&Cell>, own: u32, rooms: u32) -> Option<String> {
    let Some(cell) = cell else {
        return Some("it is missing from the server's inventory".to_owned());
    };
    let taken = cell.held + cell.sold + cell.blocked;
    if cell.sold != own {
        Some(format!("the server has {} sold, the replies add up to {own}", cell.sold))
    } else if cell.held != 0 {
        Some(format!("{} rooms are held although every hold has ended", cell.held))
    } else if taken > cell.allotment + cell.overbook {
        Some(format!(
            "{taken} rooms are taken of {} (allotment {}, overbook {})",
            cell.allotment + cell.overbook,
            cell.allotment,
            cell.overbook
        ))
    } else if cell.allotment != rooms {
        Some(format!("the allotment is {}, but was set to {rooms}", cell.allotment))
    } else {
        None
    }
}

fn oversold(plan: &Plan, books: &Books) -> Option<String> {
    let stay = &plan.stays[books.oversold?];
    let kind = &plan.room_types[stay.room_type];
    Some(format!(
        "line {} of the file: booked although the {} rooms of type {} were sold on one of its \
         nights",
        stay.line, kind.rooms, kind.code
    ))
}

fn unjust(plan: &Plan, books: &Books, room_for_all: bool) -> Option<String> {
    let (refusal, why) = match (&books.unjust, &books.first_refusal) {
        (Some(refusal), _) => (refusal, "although rooms were available on every night"),
        (None, Some(refusal)) if room_for_all => {
            (refusal, "although there is a room for every row")
        }
        _ => return None,
    };
    Some(format!(
        "line {} of the file: {} refused with {} {} {why}. {}",
        plan.stays[refusal.stay].line,
        refusal.step.name(),
        refusal.status,
        refusal.code,
        refusal.detail
    ))
}

async fn read(
    client: &Client,
    hotel: &str,
    from: Date,
    to: Date,
) -> anyhow::Result<HashMap<(String, Date), Cell>> {
    let mut cells = HashMap::new();
    let first = format!("/v1/hotels/{hotel}/inventory?from={from}&to={to}");
    let mut path = first.clone();
    for _ in 0..PAGES_MAX {
        let page = client.get(path).await.and_then(|reply| reply.ok::<Page>());
        let page = page.with_context(|| format!("reading the inventory of {from} to {to}"))?;
        for cell in page.items {
            let key = (cell.room_type_id.clone(), cell.night);
            if let Some(other) = cells.insert(key, cell.clone())
                && other != cell
            {
                bail!(
                    "the inventory contains different values for the same night: {other:?}, \
                     {cell:?}"
                );
            }
        }
        match page.next_cursor {
            Some(cursor) => path = format!("{first}&cursor={cursor}"),
            None => return Ok(cells),
        }
    }
    bail!("the inventory of {from} to {to} has more than {PAGES_MAX} pages")
}

#[cfg(test)]
mod tests;
