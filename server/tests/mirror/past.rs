//! Nights that are over, for as long as the engine remembers them.

use std::time::Duration;

use holdfast_engine::ari::{Change, Line, OnConflict, Target};
use holdfast_engine::command::Allot;
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::{Command, Verb, Weekdays};

use super::reports::compare_with_memory;
use super::rig::Rig;
use crate::world::ADMIN;

const PAST: &str = "night < (SELECT first_night FROM mirror_position)";

/// While the mirror is away, hotels take back all rooms of the next nights, and those nights pass.
async fn with_withdrawn_nights() -> Rig {
    let mut rig = Rig::start(19).await;
    rig.traffic_at_once(1_000).await;
    rig.has_equal_state().await;
    rig.pause().await;
    let (state, today) = (rig.node.reader(), rig.node.now_ms().night());
    for room in (0..).map_while(|at| state.room_type(RoomTypeIx(at))) {
        let line = Line {
            seq: 1,
            target: Target::RoomType(room.ix),
            rate_plan: None,
            from: today,
            to: today.plus(4),
            days: Weekdays::ALL,
            change: Change {
                allotment: Some(0),
                overbook: Some(0),
                out_of_order: Some(0),
                closed: Some(false),
                ..Change::default()
            },
            on_conflict: OnConflict::Accept,
        };
        let partner = state.hotel(room.hotel).unwrap().partner;
        let allot = Allot { principal: ADMIN, partner, source: String::new(), lines: vec![line] };
        rig.send(vec![Command::plain(Verb::Allot(allot))]).await;
    }
    rig.time.advance(Duration::from_secs(4 * 86_400));
    let is_retired = async || state.window().unwrap().0 > today.plus(2);
    holdfast_testkit::nodes::until("three nights are retired", is_retired).await;
    rig
}

async fn has_the_reports_from_memory(mut rig: Rig) {
    rig.resume();
    rig.sees("SELECT schema_version > 0 FROM mirror_position").await;
    compare_with_memory(&rig, 0).await;
    let sold =
        format!("SELECT count(*) > 0 FROM inventory WHERE allotment = 0 AND sold > 0 AND {PAST}");
    assert_eq!(rig.sql(&sold), "t");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_sold_night_without_rooms_keeps_its_row_behind_a_backlog() {
    has_the_reports_from_memory(with_withdrawn_nights().await).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_sold_night_without_rooms_gets_a_row_in_a_new_mirror() {
    let rig = with_withdrawn_nights().await;
    rig.sql("DROP SCHEMA holdfast CASCADE");
    has_the_reports_from_memory(rig).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_resync_takes_back_the_rooms_of_a_night_that_is_over() {
    let rig = with_withdrawn_nights().await;
    rig.sql("UPDATE mirror_position SET resyncs_asked = resyncs_asked + 1");
    has_the_reports_from_memory(rig).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn verify_finds_a_wrong_night_that_is_over_and_a_resync_repairs_it() {
    let mut rig = with_withdrawn_nights().await;
    rig.resume();
    rig.has_equal_state().await;
    let remembered = format!("{PAST} AND night >= '{}'", rig.node.reader().first_reported());
    let invent = "INSERT INTO inventory SELECT id, first_night - 1, hotel_id, 9, 0, 0, 0, 0, false
        FROM room_types, mirror_position ON CONFLICT DO NOTHING";
    for (fault, problem) in [
        (
            format!("UPDATE inventory SET sold = 77 WHERE sold > 0 AND {remembered}"),
            "differs in sold",
        ),
        (format!("DELETE FROM inventory WHERE sold > 0 AND {remembered}"), "missing"),
        (invent.to_owned(), "not in the engine"),
    ] {
        rig.sql(&fault);
        let differences = rig.verified().await.differences;
        assert_eq!(differences.first().map(|it| &it.problem[..]), Some(problem));
        rig.mirror.resync().await.unwrap();
        rig.has_equal_state().await;
    }
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_resync_keeps_the_past_nights_of_a_room_type_that_the_engine_never_had() {
    let mut rig = with_withdrawn_nights().await;
    rig.resume();
    rig.has_equal_state().await;
    rig.sql(
        "INSERT INTO inventory SELECT 'rt_theirs', first_night - back, 'htl_theirs', 9, 0, 0, 0, 0, false
         FROM mirror_position, generate_series(0, 1) back",
    );
    rig.mirror.resync().await.unwrap();
    assert_eq!(
        rig.sql(&format!("SELECT {PAST} FROM inventory WHERE room_type_id = 'rt_theirs'")),
        "t"
    );
    rig.has_equal_state().await;
    rig.stop().await;
}
