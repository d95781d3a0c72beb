//! Pages on the demo's data: the search page beside a static asset, and a year's calendar.

mod visitor;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_server::clock::wall_clock_ms;
use holdfast_server::demo::HOTELS_DEFAULT;

use self::visitor::{Visitor, between};
use super::Measured;
use crate::child::Child;
use crate::dice::Dice;
use crate::figures::{Scale, durable};
use crate::http_load::{Maker, Pace};
use crate::report::{Includes, figure, medians, row, title};

const PER_S: f64 = 200.0;
const BROWSERS: u64 = 16;
const ROOM_TYPES: usize = 20;
const NIGHTS: u16 = 365;
/// Stays begin within so many days.
const DAYS_AHEAD: u32 = 120;

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let hotels = scale.of(HOTELS_DEFAULT);
    title("pages", Includes::Http, &format!(
        "`holdfast demo` with {hotels} hotels. GET /search for Phuket in Thai, another stay each time, {PER_S} per second at
         random times; in turn with the static asset that is nearest in size, from the same server. Then the
         calendar page of {ROOM_TYPES} room types and {NIGHTS} nights, one request at a time. All with gzip, and timed to the
         last byte, so the first byte comes no later."
    ));
    let dir = tempfile::tempdir_in(scratch)?;
    let (server, greeting) = Child::demo(dir.path(), hotels)?;
    let first = durable::tomorrow(LogTimeMs(wall_clock_ms()));
    let time = Duration::from_secs(if scale.quick { 2 } else { 10 });
    let mut visitor = Visitor::at(server.address)?;
    searches(&server, &visitor, first, (scale, time))?;

    let account = greeting.lines().find(|line| line.contains("partner@"));
    let account = Vec::from_iter(account.unwrap_or_default().split_whitespace());
    let [_, email, password] = account[..] else { anyhow::bail!("the demo has no partner") };
    visitor.sign_in(email, password)?;
    let path = format!("/partner/hotels/{}/calendar", hotel(&visitor, first)?);
    // The page has one month, and its script fetches all nights.
    let mut both_ms = 0.0;
    for (name, path) in [("calendar page", path.clone()), ("calendar's nights", path + "/nights")] {
        let text = visitor.text(&path)?;
        ensure!(text.contains(&format!("Room {ROOM_TYPES}")), "the {name}: room types are missing");
        let sizes = format!("{} before compression", text.len());
        row(&format!("bytes of the {name}"), &visitor.sent_bytes(&path)?.to_string(), &sizes);
        let request = visitor.request(&path);
        let maker: Maker = Box::new(move |out, _| out.extend(&request));
        both_ms += timed(&server, vec![maker], (Pace::Closed, time), (1, name))?[0];
    }
    figure("calendar page + nights, 20 room types, ms", both_ms);
    Ok(())
}

fn searches(
    server: &Child,
    visitor: &Visitor,
    first: Night,
    (scale, time): (Scale, Duration),
) -> anyhow::Result<()> {
    let sample = search(first, &mut Dice::new(0));
    let (page, bytes) = (visitor.text(&sample)?, visitor.sent_bytes(&sample)?);
    ensure!(page.contains("/hotels/htl_"), "a search without hotels is no measure");
    let mut assets = Vec::new();
    for rest in page.split("\"/assets/").skip(1) {
        let path = format!("/assets/{}", between(rest, "", "\"")?);
        assets.push((visitor.sent_bytes(&path)?, path));
    }
    let nearest = assets.into_iter().min_by_key(|(size, _)| size.abs_diff(bytes));
    let (asset_bytes, asset) = nearest.context("the page names no asset")?;
    let sizes = format!("{} before compression", page.len());
    row("bytes of the search page", &bytes.to_string(), &sizes);
    row("bytes of the asset", &asset_bytes.to_string(), &asset);

    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let searcher = |number| -> Maker {
            let (head, mut dice) = (visitor.head(), Dice::new(u64::from(round) << 32 | number));
            Box::new(move |out, _| {
                out.extend(format!("GET {}{head}", search(first, &mut dice)).bytes());
            })
        };
        let fetcher = |_| -> Maker {
            let request = visitor.request(&asset);
            Box::new(move |out, _| out.extend(&request))
        };
        let pace = (Pace::Open(PER_S), time);
        timed(server, (0..BROWSERS).map(fetcher).collect(), pace, (round, "static asset"))?;
        let makers = (0..BROWSERS).map(searcher).collect();
        rounds.push(timed(server, makers, pace, (round, "search page"))?);
    }
    let [p50, p99] = medians(&rounds);
    figure("search page at 200/s, p50, ms", p50);
    figure("search page at 200/s, p99, ms", p99);
    Ok(())
}

fn search(first: Night, dice: &mut Dice) -> String {
    let mut days = |most| u16::try_from(dice.below(most)).unwrap_or(0);
    let check_in = first.plus(days(DAYS_AHEAD));
    let check_out = check_in.plus(2 + days(3));
    format!("/search?destination=prv_83&check_in={check_in}&check_out={check_out}&adults=2")
}

/// Runs a load and prints its row; returns p50 and p99 in milliseconds.
fn timed(
    server: &Child,
    makers: Vec<Maker>,
    (pace, time): (Pace, Duration),
    (round, name): (u32, &str),
) -> anyhow::Result<[f64; 2]> {
    let measured = Measured::of(server, makers, pace, time)?;
    ensure!(measured.done.failed.is_empty(), "{name}: refused: {:?}", measured.done.failed);
    measured.show(round, name);
    Ok([0.5, 0.99].map(|quantile| measured.done.latencies.at(quantile).as_secs_f64() * 1e3))
}

/// A new hotel of the partner, with one plan for each room type and another price every night.
fn hotel(partner: &Visitor, first: Night) -> anyhow::Result<String> {
    let named =
        |name: &str, rest: &str| format!(r#"{{"name":{{"th":"{name}","en":"{name}"}},{rest}}}"#);
    let place = r#""province":"TH-83","lat":7.88,"lon":98.39,"stars":4"#;
    let hotel = partner.create("/v1/hotels", named("Grid Hotel", place))?;
    let mut lines = Vec::new();
    for number in 1..=ROOM_TYPES {
        let beds = r#""max_adults":2,"max_children":0,"max_occupancy":2"#;
        let body = named(&format!("Room {number}"), beds);
        let room = partner.create(&format!("/v1/hotels/{hotel}/room-types"), body)?;
        let body = named("Standard", r#""tax_inclusive":true"#);
        let plan = partner.create(&format!("/v1/room-types/{room}/rate-plans"), body)?;
        for later in 0..NIGHTS {
            let (seq, night) = (lines.len() + 1, first.plus(later));
            let price = 150_000 + 1_000 * u32::from(later);
            lines.push(format!(
                r#"{{"seq":{seq},"room_type":"{room}","rate_plan":"{plan}","from":"{night}","to":"{night}","allotment":10,"price":{price}}}"#
            ));
        }
    }
    partner.write_nights(lines.join("\n") + "\n")?;
    Ok(hotel)
}
