//! Every satang has one place: random sequences of what guests, hotels, admins and a provider do,
//! compared with a model (docs/internals/testing.md).
//!
//! A sequence is ten days of one hotel on a node of its own, and depends only on its seed.

mod actions;
pub mod books;
mod cases;
mod model;
mod provider;
mod run;

use std::collections::BTreeSet;

use holdfast_testkit::postgres::Postgres;

use self::actions::{ACTIONS, ASKERS};
use self::run::Run;

const SEQUENCES_DEFAULT: u64 = 2;
/// Further sequences, while an action or outcome has not been reached.
const SEQUENCES_EXTRA_MAX: u64 = 8;
const ACTIONS_PER_DAY: usize = 10;

const OUTCOMES: [&str; 24] = [
    "card in full",
    "card with a deposit",
    "card with a balance date",
    "PromptPay",
    "balance on its date",
    "cancellation with a fee",
    "change with a fee",
    "listed to refund",
    "listed as due",
    "due after check-out",
    "credit note",
    "Capture Done",
    "Charge Done",
    "Charge Failed",
    "Refund Done",
    "Refund Failed",
    "Dispute Pending",
    "Dispute Done",
    "Dispute Failed",
    "partial dispute",
    "Inquiry Pending",
    "Inquiry Failed",
    "ProviderRefund Pending",
    "ProviderRefund Done",
];

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().expect(name))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs PostgreSQL"]
async fn random_sequences_keep_every_satang_in_one_place() {
    let first = setting("HOLDFAST_MONEY_SEED", 1);
    let least = setting("HOLDFAST_MONEY_SEQUENCES", SEQUENCES_DEFAULT);
    let mut missing = BTreeSet::from(OUTCOMES.map(str::to_owned));
    missing.extend(ACTIONS.map(|action| format!("{action:?}")));
    missing.extend(ASKERS.map(|asker| format!("change by {asker:?}")));
    missing.extend(ASKERS.map(|asker| format!("cancellation by {asker:?}")));
    let postgres = Postgres::start();
    for done in 0..least + SEQUENCES_EXTRA_MAX {
        if done >= least && missing.is_empty() {
            break;
        }
        let reached = Box::pin(sequence(first + done, &postgres)).await;
        missing.retain(|name| !reached.contains(name));
    }
    assert!(missing.is_empty(), "no sequence from seed {first} on has reached {missing:?}");
}

/// Returns the actions and outcomes that it has reached.
async fn sequence(seed: u64, postgres: &Postgres) -> BTreeSet<String> {
    let mut run = Box::pin(Run::start(seed)).await;
    let schema = format!("seed_{seed}");
    let mut mirror = books::start_mirror(&run.app, postgres, &schema);
    for day in 0..10 {
        if day < 6 {
            Box::pin(run.book_at_random()).await;
            Box::pin(run.book_at_random()).await;
        }
        for _ in 0..ACTIONS_PER_DAY {
            Box::pin(run.act()).await;
        }
        Box::pin(run.pass_a_day()).await;
    }
    Box::pin(books::compare_receipts(&mut run)).await;
    Box::pin(books::compare_report(&run)).await;
    books::compare_mails(&run).await;
    books::compare_mirror(&run, postgres, &schema).await;
    mirror.shutdown().await;
    Box::pin(run.app.close()).await;
    run.reached
}
