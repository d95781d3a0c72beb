//! The views equal the reports from memory, and both equal what pandas computes from a demand file.
//!
//! An ignored test checks the published booking demand file, which `HOLDFAST_DEMAND_CSV` names.

use std::ffi::OsString;
use std::process;
use std::time::Duration;

use holdfast_engine::command::Modify;
use holdfast_engine::ids::HotelIx;
use holdfast_engine::report::Report;
use holdfast_engine::state::arrivals::Dates;
use holdfast_engine::stay::StayRequest;
use holdfast_engine::{Command, Verb};
use holdfast_testkit::postgres::{Postgres, installed};
use holdfast_testkit::server::{LOAD, Server, binary};

use super::rig::Rig;
use crate::world::ADMIN;
use crate::world::changes::change;

#[tokio::test(flavor = "multi_thread")]
async fn the_views_equal_the_reports_from_memory_after_random_traffic() {
    let mut rig = Rig::start(15).await;
    let mut unseen = vec![
        "booking_revisions",
        "report_daily WHERE out_of_order > 0",
        "report_daily WHERE night < (SELECT first_night FROM mirror_position)",
        "holds WHERE complimentary AND channel = 'phone'",
    ];
    for round in 0..6 {
        // Nights are retired while the mirror is away, and before it is filled anew.
        rig.pause().await;
        if round == 5 {
            rig.sql("DROP SCHEMA holdfast CASCADE");
        }
        rig.traffic(600).await;
        change_bookings(&rig).await;
        rig.resume();
        rig.sees("SELECT schema_version > 0 FROM mirror_position").await;
        // The node's own ticks may expire holds or archive bookings meanwhile.
        loop {
            let memory = from_memory(&rig);
            rig.has_equal_state().await;
            let views: Vec<_> = memory.iter().map(|(query, _)| rig.sql(query)).collect();
            if from_memory(&rig) == memory {
                for ((query, expected), found) in memory.iter().zip(&views) {
                    assert_eq!(found, expected, "round {round}: {query}");
                }
                break;
            }
        }
        unseen.retain(|rows| rig.sql(&format!("SELECT EXISTS (SELECT FROM {rows})")) == "f");
    }
    assert_eq!(unseen, [""; 0]);
    rig.stop().await;
}

/// Tries to make every booking longer and then shorter, on the next two days.
async fn change_bookings(rig: &Rig) {
    let reader = rig.node.reader();
    for longer in [true, false] {
        rig.time.advance(Duration::from_secs(86_400));
        let hotels = (0..reader.hotels_count()).map(HotelIx);
        let ids = hotels.flat_map(|hotel| reader.bookings_of_hotel(hotel, Dates::ALL, None));
        let commands = ids.filter_map(|(_, id)| reader.booking(id)).map(|booking| {
            let until = booking.terms.check_out;
            let check_out = Some(if longer { until.plus(1) } else { until.minus(1) });
            let wanted = StayRequest { check_out, ..StayRequest::default() };
            Command::plain(Verb::Modify(Modify { principal: ADMIN, ..change(booking.id, wanted) }))
        });
        rig.send(commands.collect()).await;
    }
}

/// Queries of the views, and what they must return.
fn from_memory(rig: &Rig) -> Vec<(String, String)> {
    let (reader, mut all) = (rig.node.reader(), Vec::new());
    let today = rig.node.now_ms().night();
    let (from, to) = (reader.first_reported().max(today.minus(400)), today.plus(400));
    for hotel in (0..).map_while(|at| reader.hotel(HotelIx(at))) {
        let report = Report { reader: reader.clone(), hotel: hotel.clone(), from, to };
        let own = format!("hotel_id = '{}' AND night >= '{from}'", hotel.id);
        let mut daily = Vec::from_iter(report.daily().into_iter().map(|row| {
            let (it, sales) = (row.figures, row.figures.sales);
            let counts = [
                it.rooms,
                it.out_of_order,
                it.blocked,
                it.available,
                sales.sold,
                sales.complimentary,
            ];
            let counts = counts.map(|count| count.to_string()).join("|");
            format!("{}|{}|{counts}|{}", row.room_type.1, row.night, sales.revenue.0)
        }));
        daily.sort();
        let query = format!(
            "SELECT room_type_id, night, rooms, out_of_order, blocked, available, sold,
             complimentary, room_revenue_minor FROM report_daily WHERE {own} ORDER BY 1, 2"
        );
        all.push((query, daily.join("\n")));
        for day in [today.minus(2), today.minus(1), today.plus(1)] {
            let pace = report.pace(hotel.zone.instant(day.plus(1), 0));
            let sold = pace.iter().filter(|(_, [then, _])| then.sold > 0);
            let rows = sold.map(|(night, [it, _])| format!("{night}|{}|{}", it.sold, it.revenue.0));
            let query = format!(
                "SELECT * FROM (SELECT DISTINCT ON (night) night, sold, room_revenue_minor
                 FROM report_pace WHERE {own} AND as_of <= '{day}' ORDER BY night, as_of DESC) last
                 WHERE sold > 0"
            );
            all.push((query, Vec::from_iter(rows).join("\n")));
        }
    }
    all
}

/// Books a demand file, or a generated one, and lets `reports/check.py` compare.
fn compare_with_pandas(file: Option<OsString>) {
    let (dir, postgres) = (tempfile::tempdir().unwrap(), Postgres::start());
    let (config, data) = (dir.path().join("holdfast.toml"), dir.path().join("data"));
    std::fs::write(&config, format!("{LOAD}\n{}", postgres.section())).unwrap();
    let flags = ["--horizon", "1000", "--config", config.to_str().unwrap()];
    let server = Server::try_start(&data, &flags).unwrap();
    let status =
        process::Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/reports/run.sh"))
            .args(["--url", &server.url(), "--postgres", &postgres.url()])
            .args(["--partner", &server.token_for("partner", "resort", 7_200)])
            .args(["--admin", &server.token("admin", "me")])
            .args(["--psql".into(), installed().unwrap().join("psql")])
            .args(["--holdfast".as_ref(), binary(), "--data-dir".as_ref(), &data])
            .args(file)
            .status();
    assert!(status.unwrap().success(), "see its output");
}

#[test]
fn both_equal_pandas_for_five_thousand_generated_stays() {
    compare_with_pandas(None);
}

#[test]
#[ignore = "needs the published demand in HOLDFAST_DEMAND_CSV"]
fn both_equal_pandas_for_the_published_demand() {
    let file = std::env::var_os("HOLDFAST_DEMAND_CSV").expect("HOLDFAST_DEMAND_CSV is set");
    compare_with_pandas(Some(file));
}
