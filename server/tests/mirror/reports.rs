//! The views equal the reports from memory, and both equal what pandas computes from a demand file.
//!
//! An ignored test checks the published booking demand file, which `HOLDFAST_DEMAND_CSV` names.

use std::ffi::OsString;
use std::process;
use std::time::Duration;

use holdfast_engine::booking::cause::{Cause, Initiator};
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::command::{
    Act, Along, Cancel, CheckIn, CheckOut, Decide, Modify, NoShow, Pay, RecordStep, Transact, Undo,
};
use holdfast_engine::ids::HotelIx;
use holdfast_engine::money::Amount;
use holdfast_engine::report::Report;
use holdfast_engine::state::arrivals::Dates;
use holdfast_engine::stay::{RoomChange, StayRequest};
use holdfast_engine::{Command, Verb};
use holdfast_testkit::postgres::{Postgres, installed};
use holdfast_testkit::server::{LOAD, Server, binary};
use holdfast_testkit::soak::sized;

use super::rig::Rig;
use crate::world::ADMIN;
use crate::world::changes::change;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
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
        compare_with_memory(&rig, round).await;
        unseen.retain(|rows| rig.sql(&format!("SELECT EXISTS (SELECT FROM {rows})")) == "f");
    }
    assert_eq!(unseen, [""; 0]);
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_views_add_up_to_the_ledgers_however_stays_end() {
    let mut rig = Rig::start(19).await;
    rig.traffic_at_once(1_000).await;
    record(&rig, Kind::Capture, |booking| booking.payment.authorised()).await;
    record(&rig, Kind::Goodwill, |_| Amount(1_000)).await;
    record(&rig, Kind::Dispute, |_| Amount(500)).await;
    // What comes too early is refused, and succeeds on a later day.
    for day in 0..6 {
        rig.time.advance(Duration::from_secs(86_400));
        send_for_each(&rig, end_stay).await;
        send_for_each(&rig, end_stay).await;
        if day % 3 == 2 {
            compare_with_memory(&rig, day).await;
        }
    }
    for rows in [
        "report_daily WHERE no_show_nights > 0",
        "report_earnings WHERE retained_nights_minor > 0",
        "report_earnings WHERE goodwill_minor > 0 AND charged_back_minor > 0",
        "bookings WHERE initiated_by = 'hotel' AND fee_minor = 0",
    ] {
        assert_eq!(rig.sql(&format!("SELECT EXISTS (SELECT FROM {rows})")), "t", "{rows}");
    }
    let unbalanced = "SELECT count(*) FROM report_earnings
        WHERE earned_minor <> room_revenue_minor + service_and_taxes_minor + retained_nights_minor
            + cancellation_fees_minor + no_show_fees_minor - goodwill_minor - written_off_minor
        OR earned_minor <> received_minor - refunded_minor - charged_back_minor
            - owed_to_guest_minor + owed_by_guest_minor";
    assert_eq!(rig.sql(unbalanced), "0");
    let misstated = "SELECT count(*) FROM payments JOIN bookings ON id = booking_id
        WHERE status = 'checked_out'
        AND (refund_minor, owed_minor) <> (owed_to_guest_minor, owed_by_guest_minor)";
    assert_eq!(rig.sql(misstated), "0");

    let ended = || {
        ["no_show", "checked_out"].map(|status| {
            rig.sql(&format!("SELECT count(*) FROM bookings WHERE status = '{status}'"))
        })
    };
    let before = ended();
    send_for_each(&rig, |it| Verb::Undo(Undo { booking: it.id, principal: ADMIN, version: None }))
        .await;
    compare_with_memory(&rig, 6).await;
    let after = ended();
    assert!(before[0] != after[0] && before[1] != after[1], "{before:?} became {after:?}");
    assert_eq!(rig.sql(unbalanced), "0");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_views_equal_the_reports_when_rooms_have_dates_of_their_own() {
    let mut rig = Rig::start(21).await;
    rig.traffic_at_once(2_000).await;
    // The first room stays a night longer, and then comes a night later.
    for day in 0..2 {
        send_for_each(&rig, |booking| {
            let room = RoomChange {
                number: 1,
                check_out: (day == 0).then(|| booking.terms.check_out.plus(1)),
                check_in: (day == 1).then(|| booking.terms.check_in.plus(1)),
                ..RoomChange::default()
            };
            let wanted =
                StayRequest { room: Some(room.into()), overrides: true, ..StayRequest::default() };
            Verb::Modify(Modify { principal: ADMIN, ..change(booking.id, wanted) })
        })
        .await;
        compare_with_memory(&rig, day).await;
        rig.time.advance(Duration::from_secs(86_400));
    }
    for day in 2..8 {
        send_for_each(&rig, end_stay).await;
        compare_with_memory(&rig, day).await;
        rig.time.advance(Duration::from_secs(86_400));
    }
    for rows in [
        "booking_revisions WHERE nightly_rooms IS NOT NULL",
        "booking_items i JOIN bookings b ON id = booking_id WHERE i.check_in > b.check_in",
    ] {
        assert_eq!(rig.sql(&format!("SELECT EXISTS (SELECT FROM {rows})")), "t", "{rows}");
    }
    let unequal = "SELECT count(*) FROM bookings b WHERE (b.rooms, b.total_minor) <> (
        SELECT count(*), sum(total_minor) FROM booking_rooms
        WHERE booking_id = b.id AND status <> 'given_up')";
    assert_eq!(rig.sql(unequal), "0");
    rig.stop().await;
}

/// Sends a command for every booking in memory.
async fn send_for_each(rig: &Rig, verb: impl Fn(&Booking) -> Verb) {
    let reader = rig.node.reader();
    let hotels = (0..reader.hotels_count()).map(HotelIx);
    let ids = hotels.flat_map(|hotel| reader.bookings_of_hotel(hotel, Dates::ALL, None));
    let bookings = ids.filter_map(|(_, id)| reader.booking(id));
    let commands = bookings.map(|booking| Command::plain(verb(&booking))).collect();
    rig.send(commands).await;
}

/// Adds a step to every ledger.
async fn record(rig: &Rig, kind: Kind, amount: impl Fn(&Booking) -> Amount) {
    send_for_each(rig, |booking| {
        let record = RecordStep::next(booking, Step::new(kind, State::Done, amount(booking)));
        let along = Some(Along::Pay(Box::new(Pay::Record(record))));
        Verb::Transact(Box::new(Transact { along, ..Transact::default() }))
    })
    .await;
}

/// The next command towards a no-show, a cancellation by the hotel, or a check-out without a night.
fn end_stay(found: &Booking) -> Verb {
    let booking = found.id;
    match (booking.0 % 3, found.status) {
        (_, Status::CheckedIn) => {
            Verb::CheckOut(CheckOut { booking, principal: ADMIN, version: None })
        }
        (0, _) => Verb::CheckIn(CheckIn { booking, principal: ADMIN, version: None }),
        (1, _) => Verb::NoShow(NoShow { booking, principal: ADMIN, version: None }),
        _ => Verb::Decide(Box::new(Decide {
            act: Act::Cancel(Cancel { booking, principal: ADMIN, version: None }),
            cause: Cause { initiator: Initiator::Hotel, ..Cause::default() },
        })),
    }
}

pub async fn compare_with_memory(rig: &Rig, round: u32) {
    // The node's own ticks may expire holds or archive bookings meanwhile.
    loop {
        let memory = from_memory(rig);
        rig.has_equal_state().await;
        let views: Vec<_> = memory.iter().map(|(query, _)| rig.sql(query)).collect();
        if from_memory(rig) == memory {
            for ((query, expected), found) in memory.iter().zip(&views) {
                assert_eq!(found, expected, "round {round}: {query}");
            }
            return;
        }
    }
}

/// Tries to make every booking longer and then shorter, on the next two days.
async fn change_bookings(rig: &Rig) {
    for longer in [true, false] {
        rig.time.advance(Duration::from_secs(86_400));
        send_for_each(rig, |booking| {
            let until = booking.terms.check_out;
            let check_out = Some(if longer { until.plus(1) } else { until.minus(1) });
            let wanted = StayRequest { check_out, ..StayRequest::default() };
            Verb::Modify(Modify { principal: ADMIN, ..change(booking.id, wanted) })
        })
        .await;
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
                sales.no_show_nights,
            ];
            let counts = counts.map(|count| count.to_string()).join("|");
            format!("{}|{}|{counts}|{}", row.room_type.1, row.night, sales.revenue.0)
        }));
        daily.sort();
        let query = format!(
            "SELECT room_type_id, night, rooms, out_of_order, blocked, available, sold,
             complimentary, no_show_nights, room_revenue_minor FROM report_daily
             WHERE {own} ORDER BY 1, 2"
        );
        all.push((query, daily.join("\n")));
        all.push(earnings(&report));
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

/// The query of a report's earnings, and what it must return.
fn earnings(report: &Report) -> (String, String) {
    let Report { hotel, from, .. } = report;
    let earnings = report.earnings();
    let account = earnings.account;
    let lines = [
        ("room_revenue", earnings.room_revenue),
        ("service_and_taxes", earnings.service_and_taxes),
        ("retained_nights", earnings.retained_nights),
        ("cancellation_fees", earnings.cancellation_fees),
        ("no_show_fees", earnings.no_show_fees),
        ("waived_fees", earnings.waived_fees),
        ("goodwill", account.goodwill),
        ("written_off", account.written_off),
        ("earned", account.earned()),
        ("received", account.received),
        ("refunded", account.refunded),
        ("charged_back", account.charged_back),
        ("owed_to_guest", account.owed_to_guest),
        ("owed_by_guest", account.owed_by_guest),
    ];
    let sums = lines.map(|(name, _)| format!("coalesce(sum({name}_minor), 0)")).join(", ");
    let query = format!(
        "SELECT {sums} FROM report_earnings
         WHERE hotel_id = '{}' AND currency = '{}' AND check_in >= '{from}'",
        hotel.id,
        hotel.draft.currency.code(),
    );
    (query, lines.map(|(_, amount)| amount.0.to_string()).join("|"))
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
            .args(["--stays", sized("1500", "5000")])
            .args(file)
            .status();
    assert!(status.unwrap().success(), "see its output");
}

#[test]
#[ignore = "ci: needs PostgreSQL"]
fn both_equal_pandas_for_generated_stays() {
    compare_with_pandas(None);
}

#[test]
#[ignore = "needs the published demand in HOLDFAST_DEMAND_CSV"]
fn both_equal_pandas_for_the_published_demand() {
    let file = std::env::var_os("HOLDFAST_DEMAND_CSV").expect("HOLDFAST_DEMAND_CSV is set");
    compare_with_pandas(Some(file));
}
