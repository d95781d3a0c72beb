//! When the feed cannot help, a snapshot repairs the mirror while its readers go on.

use std::time::Duration;

use holdfast_engine::ari::{Change, Line, OnConflict, Target};
use holdfast_engine::command::{AddRatePlan, AddRoomType, Allot, Transact};
use holdfast_engine::ids::{HotelIx, RatePlanId, RoomTypeId};
use holdfast_engine::limits::{RATE_PLANS_PER_ROOM_TYPE_MAX, TEXT_BYTES_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Command, Verb, Weekdays};
use holdfast_replication::feed::Position;

use super::rig::{DISCONNECT, Rig};
use crate::world::{ADMIN, PARTNER, drafts, night};

/// A digest of what readers see.
const SEEN: &str = "SELECT md5(string_agg(row, '' ORDER BY row)) FROM (
    SELECT t::text AS row FROM bookings t UNION ALL SELECT t::text FROM inventory t
    UNION ALL SELECT t::text FROM holds t UNION ALL SELECT t::text FROM hotels t) rows";

/// Fills the feed until it has dropped every change so far.
async fn drop_changes(rig: &Rig) {
    let notes = vec![Note::new(Topic::Session, &"x".repeat(TEXT_BYTES_MAX), "filled"); 16];
    let filler = Command::plain(Verb::Transact(Transact { notes, ..Transact::default() }.into()));
    let newest = Position::after_entry(rig.node.reader().applied_index());
    while rig.node.change_feed().status().oldest <= newest {
        rig.send(vec![filler.clone()]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn after_a_gap_the_history_that_the_feed_still_has_is_written() {
    let mut rig = Rig::start(16).await;
    rig.pause().await;
    drop_changes(&rig).await;
    rig.time.advance(Duration::from_secs(2 * 86_400));
    rig.resume();
    rig.has_equal_state().await;
    let gap = "SELECT details->>'after' FROM audit_log WHERE details->>'action' = 'feed_gone'";
    assert_eq!(rig.resyncs().await, "empty feed_gone");
    assert_eq!(rig.sql(gap), rig.node.change_feed().status().oldest.to_string());
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_resync_behind_a_backlog_loses_no_hold_that_the_engine_has_forgotten() {
    let mut rig = Rig::start(17).await;
    rig.pause().await;
    rig.traffic(1_500).await;
    rig.sql("UPDATE mirror_position SET resyncs_asked = resyncs_asked + 1");
    rig.resume();
    rig.is_equal().await;
    let made =
        rig.sql("SELECT DISTINCT subject_id FROM audit_log WHERE type = 'hold.created' ORDER BY 1");
    assert!(made.lines().any(|id| rig.node.reader().hold(id.parse().unwrap()).is_none()));
    assert_eq!(rig.sql("SELECT id FROM holds ORDER BY 1"), made);
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn past_the_bound_of_the_feed_readers_see_the_old_tables_and_then_the_new() {
    let mut rig = Rig::start(8).await;
    rig.pause().await;
    rig.sql(DISCONNECT);
    let (old, position) = (rig.sql(SEEN), rig.sql("SELECT position FROM mirror_position"));
    rig.traffic(1_000).await;
    drop_changes(&rig).await;
    rig.stall();
    rig.resume();
    rig.is_stalled().await;
    assert_eq!(rig.mirror.status().await.unwrap().state, "resynchronising");
    rig.traffic(200).await;
    assert_eq!(rig.sql(SEEN), old);
    rig.open_gate();
    rig.has_equal_state().await;
    assert_ne!(rig.sql(SEEN), old);
    assert_eq!(rig.resyncs().await, "empty feed_gone");
    let gap = "SELECT details->>'before' FROM audit_log WHERE details->>'action' = 'feed_gone'";
    assert_eq!(rig.sql(gap), position);
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn verify_names_differing_rows_and_a_resync_repairs_them() {
    let rig = Rig::start(9).await;
    let cell = rig.sql(
        "UPDATE inventory SET sold = sold + 1, closed = NOT closed WHERE (room_type_id, night) =
         (SELECT room_type_id, night FROM inventory LIMIT 1) RETURNING room_type_id || ' ' || night",
    );
    let booking = rig.sql("SELECT min(id) FROM bookings");
    rig.sql(&format!("UPDATE payments SET booking_id = 'bkg_x' WHERE booking_id = '{booking}'"));
    let verified = rig.verified().await;
    let named =
        verified.differences.iter().map(|it| format!("{} {}: {}", it.table, it.key, it.problem));
    let expected = [
        format!("inventory {cell}: differs in sold, closed"),
        format!("payments {booking}: missing"),
        "payments bkg_x: not in the engine".to_owned(),
    ];
    assert_eq!((verified.ok, named.collect::<Vec<_>>()), (false, expected.into()));
    rig.mirror.resync().await.unwrap();
    rig.is_equal().await;
    assert_eq!(rig.resyncs().await, "empty requested");
    rig.stop().await;
}

/// Adds a room type with the most plans, and 38 prices for each. Later ones get lower ids.
async fn add_priced_room_type(rig: &Rig, number: u128) {
    let (state, principal) = (rig.node.reader(), ADMIN);
    let id = RoomTypeId((1_000 - number) << 100);
    let add = AddRoomType { id, hotel: HotelIx(0), principal, draft: drafts::room_type() };
    rig.send(vec![Command::plain(Verb::AddRoomType(add))]).await;
    let room_type = state.room_type_by_id(id).unwrap().ix;
    let plans = (0..RATE_PLANS_PER_ROOM_TYPE_MAX as u128).map(|plan| RatePlanId(id.0 - plan));
    let add = |id| AddRatePlan { id, room_type, principal, draft: drafts::rate_plan() };
    rig.send(plans.clone().map(|id| Command::plain(Verb::AddRatePlan(add(id)))).collect()).await;
    let lines = plans.zip(1..).map(|(id, seq)| Line {
        seq,
        target: Target::RoomType(room_type),
        rate_plan: Some(state.rate_plan_by_id(id).unwrap().ix),
        from: night(1),
        to: night(38),
        days: Weekdays::ALL,
        change: Change { price: Some(Amount(100_000)), ..Change::default() },
        on_conflict: OnConflict::Accept,
    });
    let allot =
        Allot { principal, partner: PARTNER, source: id.to_string(), lines: lines.collect() };
    rig.send(vec![Command::plain(Verb::Allot(allot))]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn a_resync_of_more_prices_than_one_chunk_has_writes_exactly_those_that_differ() {
    let mut rig = Rig::empty(18).await;
    rig.found().await;
    for number in 0..24 {
        add_priced_room_type(&rig, number).await;
    }
    rig.resume();
    rig.is_equal().await;
    let [wrong, missing, foreign] = [2, 3, 4].map(night);
    let others = format!(
        "SELECT count(*), string_agg(DISTINCT xmin::text, ' ') FROM rate_plan_prices
         WHERE price_minor = 100000 AND night NOT IN ('{wrong}', '{missing}')"
    );
    // Rows that the engine lacks lie after every plan, and before and after all of them.
    rig.sql(&format!(
        "UPDATE rate_plan_prices SET price_minor = 1 WHERE night = '{wrong}';
         DELETE FROM rate_plan_prices WHERE night = '{missing}';
         INSERT INTO rate_plan_prices (rate_plan_id, night, currency, closed, closed_to_arrival, closed_to_departure)
         SELECT id, '{foreign}', 'THB', true, true, true
         FROM (SELECT id || 'x' FROM rate_plans UNION VALUES (''), ('ก')) ids (id)"
    ));
    let before = rig.sql(&others);
    assert!(
        before.starts_with(&format!("{}|", 24 * RATE_PLANS_PER_ROOM_TYPE_MAX * 36)),
        "{before}"
    );
    rig.mirror.resync().await.unwrap();
    rig.is_equal().await;
    assert_eq!(rig.sql(&others), before);
    assert_eq!(rig.resyncs().await, "empty requested");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn changes_that_the_engine_has_lost_leave_the_tables() {
    let mut rig = Rig::start(10).await;
    // The restored log is shorter than the lost one, and then longer.
    for (steps, resyncs) in [(0, "empty diverged"), (800, "empty diverged diverged")] {
        rig.restart_after("cp -a node saved").await;
        rig.resume();
        rig.traffic_at_once(300).await;
        rig.has_equal_state().await;
        rig.restart_after("rm -r node; mv saved node").await;
        rig.traffic_at_once(steps).await;
        rig.resume();
        rig.sees(&format!(
            "SELECT resyncs_done = {} FROM mirror_position",
            resyncs.split(' ').count()
        ))
        .await;
        rig.has_equal_state().await;
        assert_eq!(rig.resyncs().await, resyncs);
        assert_eq!(rig.sql("SELECT count(*) - count(DISTINCT (at, position)) FROM audit_log"), "0");
    }
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn another_deployment_takes_the_schema_only_on_request() {
    let mut rig = Rig::start(11).await;
    rig.pause().await;
    rig.resume_as("theirs");
    rig.traffic(100).await;
    rig.fails_with("another deployment (ours)").await;
    rig.mirror.resync().await.unwrap();
    rig.is_equal().await;
    rig.stop().await;
}
