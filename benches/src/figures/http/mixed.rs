//! Holds over HTTP that are released or booked, all in the same cells, or refused.

use std::path::Path;

use super::{Door, Load, reserve_mib};
use crate::aims;
use crate::figures::Scale;
use crate::guests::{Then, What};
use crate::plot::{self, Bar};
use crate::report::{Includes, medians, title};

const LOADS: [(&str, What, Then); 4] = [
    ("hold and release, any room type", What::Any, Then::Release),
    ("the same, one room type and week", What::Hot, Then::Release),
    ("hold and book", What::Any, Then::Book),
    ("refused: too few rooms", What::TooMuch, Then::Keep),
];

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title(
        "http-mixed",
        Includes::Http,
        "Requests per second on 64 connections. A booking takes two log entries: the payment's intent, then
         the confirmation. A refusal names every short night and looks for the nearest stays that would work.",
    );
    let door = Door::open(scratch, reserve_mib(scale))?;
    let (bare, bare_place) = door.floor()?;
    let holds = Load::holds(scale);
    let holds = Load { time: holds.time / 2, ..holds };
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let mut rates = [0.0; LOADS.len() + 1];
        for (rate, (name, what, then)) in rates.iter_mut().zip(LOADS) {
            let load = Load { what, then, ..holds };
            *rate = load.run(&door.server, &door.place())?.show(round, name);
        }
        rates[LOADS.len()] = holds.run(&bare, &bare_place)?.show(round, "  empty handler");
        rounds.push(rates);
    }
    let rates @ [spread, hot, booked, _, floor] = medians(&rounds);
    aims::HOT.measured(hot / spread);
    aims::BOOKED.measured(booked / floor);
    let bars = LOADS.iter().zip(rates).map(|((name, ..), rate)| Bar::ours(name, rate));
    let bars: Vec<_> = bars.chain([Bar::other("empty handler", floor)]).collect();
    Ok(plot::bars("mixed", "Other writes over HTTP", "requests per second, 64 connections", &bars)?)
}
