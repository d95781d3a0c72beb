//! The mirror follows every kind of change, at once or weeks later, and `verify` can tell.

use std::collections::BTreeSet;

use holdfast_replication::feed::{Kind, Position, What};

use super::rig::Rig;

/// Nights, past ones included, whose sold rooms are not those of their bookings.
const MISCOUNTED: &str = "SELECT count(*) FROM inventory t WHERE sold <> (
    SELECT coalesce(sum(rooms), 0) FROM booking_items
    WHERE room_type_id = t.room_type_id AND check_in <= night AND night < sold_until)";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_mirror_equals_the_engine_after_random_traffic() {
    let mut rig = Rig::start(1).await;
    rig.traffic.has_agent = true;
    for round in 0..9 {
        let is_away = round % 3 == 2;
        if is_away {
            rig.pause().await;
        }
        rig.traffic(if is_away { 1_500 } else { 300 }).await;
        if is_away {
            rig.resume();
        }
        rig.is_equal().await;
        assert_eq!(rig.sql(MISCOUNTED), "0");
    }
    assert_eq!(rig.resyncs().await, "empty");
    assert_eq!(rig.sql("SELECT count(*) > 0 FROM bookings WHERE channel = 'agent'"), "t");
    assert_eq!(
        rig.sql("SELECT min(night) < min(first_night) FROM inventory, mirror_position"),
        "t"
    );

    let changes = rig.changes_after(Position::START);
    let kinds: BTreeSet<_> = changes.iter().map(|it| it.what.kind()).collect();
    for kind in
        [Kind::BookingChanged, Kind::BookingCancelled, Kind::BlockReleased, Kind::HoldExpired]
    {
        assert!(kinds.contains(&kind), "no {kind:?}");
    }
    let is_archived = |what: &What| matches!(what, What::BookingConfirmed(it) if rig.node.reader().booking(it.after.id).is_none());
    assert!(changes.iter().any(|it| is_archived(&it.what)));
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn verify_skips_rows_that_change_meanwhile() {
    let mut rig = Rig::start(2).await;
    let mut skipped = 0;
    while skipped == 0 {
        let mirror = rig.mirror.clone();
        let verifying = tokio::spawn(async move { mirror.verify().await });
        while !verifying.is_finished() {
            rig.traffic_at_once(1).await;
        }
        let verified = verifying.await.unwrap().unwrap();
        assert!(verified.ok, "{:#?}", verified.differences);
        skipped = verified.tables.iter().map(|it| it.skipped).sum();
    }
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_lag_is_counted_in_changes_and_seconds() {
    let mut rig = Rig::start(3).await;
    rig.pause().await;
    rig.traffic(1_500).await;
    // The node's own ticks may add changes at any time.
    let position = rig.mirror.status().await.unwrap().position.parse().unwrap();
    let before = rig.changes_after(position);
    let status = rig.mirror.status().await.unwrap();
    let missing = before.len()..=rig.changes_after(position).len();
    assert!(missing.contains(&(status.lag_changes as usize)), "{missing:?}: {status:?}");
    let age_ms = rig.node.now_ms().0 - before[0].at_ms.0;
    assert_eq!((status.lag_seconds * 1e3).round() as u64, age_ms);
    rig.stop().await;
}
