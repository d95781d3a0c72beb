//! `as_of` gives what an export and the inventory gave at the time, whatever has happened since.

use std::time::Duration;

use holdfast_api_types::ari::ExportFormat;
use holdfast_api_types::ari::format::Export;
use holdfast_api_types::instant;
use holdfast_api_types::principal::{Credential, Principal};
use holdfast_api_types::problem::Problem;
use holdfast_engine::Command;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::{DAY_MS, LogTimeMs};
use holdfast_engine::ids::{HotelIx, UserId};
use holdfast_server::auth::Role;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::{from_value, json};

use crate::guest::test_node::{TestNode, merged};
use crate::world::traffic::server::ServerTraffic;
use crate::world::traffic::{Dice, Step};

/// The lines of an export and the cells of the inventory, for three weeks from the day of `at`.
async fn calendar(
    app: &TestNode,
    hotel: &Hotel,
    at: LogTimeMs,
    is_past: bool,
) -> Result<Vec<String>, Problem> {
    let owner = Principal {
        role: Role::Partner,
        user: UserId(1),
        org: Some(hotel.partner),
        subject: String::new(),
        expires_s: u64::MAX,
        credential: Credential::default(),
        assignment: None,
    };
    let [from, to] = [0, 20].map(|nights| hotel.zone.night_at(at).plus(nights).to_string());
    let range = json!({"from": from, "to": to, "as_of": is_past.then(|| instant::utc(at))});
    let params = from_value(merged(&range, &json!({"hotel": hotel.id.to_string()}))).unwrap();
    let mut text = Vec::new();
    let mut export = Export::new(ExportFormat::Csv, false, 0);
    let selection = app.state.calendars_to_export(&owner, &params).await?;
    selection.calendars().for_each(|it| export.write(&it, &mut text));
    let cells = app.state.inventory(&owner, hotel.id, &from_value(range).unwrap()).await?.items;
    let cells = cells.iter().map(|it| merged(&json!(it), &json!({"version": null})).to_string());
    Ok(String::from_utf8(text).unwrap().lines().map(str::to_owned).chain(cells).collect())
}

async fn send(app: &TestNode, commands: Vec<Command>) {
    if !commands.is_empty() {
        app.state.node().submit_many(commands).await.unwrap().await.unwrap();
    }
}

/// Returns how many calendars were compared.
async fn compare_after_traffic(seed: u64) -> usize {
    let app = TestNode::open().await;
    let reader = app.state.reader();
    let mut random = StdRng::seed_from_u64(seed);
    let mut traffic = ServerTraffic::default();
    traffic.base.removes_prices = true;
    send(&app, traffic.founding()).await;
    let end = app.state.now_ms() + 24 * DAY_MS;
    let (mut entry, mut taken) = (Vec::new(), Vec::new());
    for _ in 0..1_500 {
        let mut dice = Dice::new((0..Dice::ROLLS).map(|_| random.random()).collect());
        let now = app.state.now_ms();
        match traffic.step(&mut dice, reader, now) {
            Step::Send(command) => entry.push(*command),
            Step::Pass(ms) if !entry.is_empty() => {
                send(&app, std::mem::take(&mut entry)).await;
                let hotel = reader.hotel(HotelIx(random.random_range(0..3))).unwrap();
                taken.push((now, calendar(&app, &hotel, now, false).await.unwrap(), hotel));
                app.time.advance(Duration::from_millis(if now < end { ms.max(1) } else { 1 }));
            }
            _ => {}
        }
    }
    let mut compared = 0;
    for (at, wanted, then) in taken {
        let hotel = reader.hotel(then.ix).unwrap();
        let zoned = Hotel { partner: hotel.partner, ..Hotel::clone(&then) };
        let found = calendar(&app, &zoned, at, true).await.unwrap();
        for (found, wanted) in found.iter().zip(&wanted) {
            assert_eq!(found, wanted, "seed {seed}, {}", instant::utc(at));
        }
        assert_eq!(found.len(), wanted.len(), "seed {seed}");
        compared += 1;
    }
    app.close().await;
    compared
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_past_moment_equals_the_export_that_was_taken_then() {
    let seeds = std::env::var("PROPTEST_CASES").map_or(4, |it| it.parse().unwrap());
    for seed in 0..seeds {
        assert!(Box::pin(compare_after_traffic(seed)).await > 30, "seed {seed}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_moment_that_the_history_does_not_reach_is_refused() {
    let app = TestNode::open_for_browsers(false).await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let as_of = async |who: &str, time: &str| {
        app.partner(who).get(&format!("/v1/ari?hotel={}&as_of=2027-{time}Z", hotel.id)).await
    };
    app.wait(60);
    app.state.node().raise_versions().await;
    app.wait(60);
    as_of("chain", "01-10T03:00:30").await.refuses(410, "calendar.history_gone");
    assert!(as_of("chain", "01-10T03:01:30").await.expect(200).has("150000"));
    as_of("rival", "01-10T03:01:30").await.expect(404);
    as_of("chain", "01-11T03:00:00").await.expect(422);
    app.close().await;
}
