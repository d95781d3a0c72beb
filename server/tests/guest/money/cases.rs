//! Short sequences that random ones seldom reach, compared in the same way.

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_server::client::Request;
use http::Method;
use serde_json::json;

use super::run::{Run, date, post};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chargeback_settles_goodwill_whose_refund_has_failed() {
    let mut run = Box::pin(Run::start(0)).await;
    let at = run.book(true, 0, None, 20, 22).await;
    run.provider.edit(run.stays[at].id.0, |card| card.fails_refunds = true);
    let desk = run.desk();
    run.record(at, &desk, Kind::Goodwill, "/refunds", 100_000).await;
    run.compare_booking(at).await;
    assert_eq!(run.stays[at].open, (100_000, 0));
    let paid = &run.stays[at].model.entries[0];
    let dispute = run.about(at, paid, Kind::Dispute, State::Done, 100_000);
    run.report(at, dispute).await;
    run.compare_booking(at).await;
    assert_eq!(run.stays[at].open, (0, 0));
    run.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn goodwill_from_a_reversed_payment_does_not_charge_and_refund_a_card_in_turns() {
    let mut run = Box::pin(Run::start(0)).await;
    let at = run.book(true, 1, Some(2), 13, 15).await;
    let desk = run.desk();
    for (kind, what, amount) in
        [(Kind::Charge, "/payment/received", 300_000), (Kind::Goodwill, "/refunds", 200_000)]
    {
        run.record(at, &desk, kind, what, amount).await;
        run.compare_booking(at).await;
    }
    post(&desk, &run.path(at, "/payment/steps/1/reverse"), &json!({})).await.expect(200);
    run.stays[at].model.entries[1].state = State::Failed;
    run.compare_booking(at).await;
    run.pass_a_day().await;
    let card = run.provider.card(run.stays[at].id.0);
    let moved: Vec<_> = card.entries.iter().map(|entry| (entry.kind, entry.amount)).collect();
    assert_eq!(moved, [(Kind::Capture, 100_000), (Kind::Refund, 100_000), (Kind::Charge, 200_000)]);
    run.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_declined_balance_stays_listed_when_a_longer_stay_raises_the_deposit() {
    let mut run = Box::pin(Run::start(0)).await;
    let at = run.book(true, 1, Some(2), 13, 15).await;
    run.provider.edit(run.stays[at].id.0, |card| card.declines_charges = true);
    run.pass_a_day().await;
    assert_eq!(run.stays[at].open, (0, 300_000));
    let change = Request::new(Method::PATCH, run.path(at, "")).if_match("*");
    run.guest(at).send(change.json(&json!({"check_out": date(16)}))).await.expect(200);
    run.stays[at].model.change(16, 11, true, false);
    run.compare_booking(at).await;
    run.compare_lists().await;
    assert_eq!(run.stays[at].open, (0, 500_000));
    run.app.close().await;
}
