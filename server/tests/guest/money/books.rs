//! What is compared at the end of a sequence: receipts, the report, mails and the mirror.

use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_marketplace::audit::view::DoorNames;
use holdfast_mirror::Mirror;
use holdfast_mirror::settings::File;
use holdfast_testkit::nodes::until;
use holdfast_testkit::outbox::mails;
use holdfast_testkit::postgres::Postgres;
use serde_json::json;
use tokio::task::JoinSet;

use super::model::{Entry, Sums};
use super::run::{Run, post, satang, sums_of};
use crate::guest::test_node::TestNode;

static DOORS: LazyLock<DoorNames> = LazyLock::new(DoorNames::new);

pub async fn ask_for_receipt(run: &Run, at: usize) {
    let answer = post(&run.guest(at), &run.path(at, "/receipts"), &json!({})).await;
    if answer.status != 201 {
        answer.refuses(409, "receipt.nothing_new");
    }
}

/// Receipts less credit notes state what the hotel keeps. Money whose dispute or refund has not
/// ended may still be stated.
pub async fn compare_receipts(run: &mut Run) {
    for at in 0..run.stays.len() {
        ask_for_receipt(run, at).await;
        let model = &run.stays[at].model;
        let is_open = |it: &&Entry| it.kind == Kind::Dispute && it.state == State::Pending;
        let disputed: i64 = model.entries.iter().filter(is_open).map(|it| it.amount).sum();
        let least = model.expected().kept() - model.expected().owed_to_guest;
        let most = (model.sums().kept() + disputed).max(0);
        let path = run.path(at, "/receipts");
        let mut totals: Vec<i64> = Vec::new();
        until(&format!("the documents of booking {at} state at most {most}"), async || {
            let page = run.desk().get(&path).await.expect(200).body;
            let documents = page["items"].as_array().unwrap();
            totals = documents.iter().map(|document| satang(&document["total"])).collect();
            totals.iter().sum::<i64>() <= most
        })
        .await;
        let stated: i64 = totals.iter().sum();
        assert!(stated >= least.max(0), "booking {at} keeps {least}, and has {totals:?}");
        run.reach("credit note", totals.iter().any(|total| *total < 0));
    }
}

pub async fn compare_report(run: &Run) {
    let path = format!("/v1/hotels/{}/reports/summary?from=2027-01-10&to=2027-01-31", run.hotel.id);
    let report = run.desk().get(&path).await.expect(200).body;
    let earnings = &report["earnings"];
    let all = |pick: fn(Sums) -> i64| -> i64 {
        run.stays.iter().map(|stay| pick(stay.model.sums())).sum()
    };
    let sums = Sums {
        received: all(|it| it.received),
        refunded: all(|it| it.refunded),
        charged_back: all(|it| it.charged_back),
        goodwill: all(|it| it.goodwill),
        written_off: all(|it| it.written_off),
        owed_to_guest: all(|it| it.owed_to_guest),
        owed_by_guest: all(|it| it.owed_by_guest),
    };
    assert_eq!(sums_of(earnings, "received"), sums);
    assert_eq!(satang(&earnings["earned"]), sums.earned());
    let lines = [
        "room_revenue",
        "service_and_taxes",
        "retained_nights",
        "cancellation_fees",
        "no_show_fees",
    ];
    let stated: i64 = lines.into_iter().map(|line| satang(&earnings[line])).sum();
    let prices: i64 = run.stays.iter().map(|stay| stay.model.price()).sum();
    assert_eq!(stated, prices, "{earnings}");
}

/// The guest is told of all that staff have entered and of each chargeback, and a mail names only
/// sums that the booking has had.
pub async fn compare_mails(run: &Run) {
    for (at, stay) in run.stays.iter().enumerate() {
        let is_told = |entry: &&Entry| {
            let is_lost = entry.kind == Kind::Dispute && entry.state == State::Done;
            is_lost || entry.is_by_staff() && entry.kind != Kind::Capture
        };
        let wanted: Vec<_> =
            stay.model.entries.iter().filter(is_told).map(|it| it.amount).collect();
        let mut text = String::new();
        until(&format!("the mails of booking {at} name {wanted:?}"), async || {
            let all = mails(run.mail_dir.path(), &stay.email);
            text = all.iter().map(String::as_str).map(plain_text).collect();
            let told = amounts(&text, "Amount");
            !all.is_empty() && wanted.iter().all(|amount| told.contains(amount))
        })
        .await;
        let check = |name: &str, pick: fn(&Sums) -> i64| {
            let true_once: Vec<_> = stay.history.iter().map(pick).collect();
            for amount in amounts(&text, name) {
                assert!(true_once.contains(&amount), "booking {at}, {name} {amount}: {text}");
            }
        };
        check("Paid", |it| it.received);
        check("Refunded", |it| it.refunded);
        check("Taken back by the bank", |it| it.charged_back);
    }
}

/// The satang in each row with this name.
fn amounts(text: &str, name: &str) -> Vec<i64> {
    let start = format!("  {name}: ");
    let values = text.lines().filter_map(|line| line.strip_prefix(start.as_str()));
    values
        .map(|value| value.replace(|it: char| !it.is_ascii_digit(), "").parse().unwrap())
        .collect()
}

/// The decoded part `text/plain` of a mail.
fn plain_text(mail: &str) -> String {
    let mut parts = mail.split("\r\n--").filter_map(|part| part.split_once("\r\n\r\n"));
    let (head, body) = parts.find(|(head, _)| head.contains("text/plain")).unwrap();
    let bytes = if head.contains("base64") {
        STANDARD.decode(body.replace("\r\n", "")).unwrap()
    } else if head.contains("quoted-printable") {
        let joined = body.replace("=\r\n", "");
        let mut pieces = joined.split('=');
        let mut bytes = pieces.next().unwrap().as_bytes().to_vec();
        for piece in pieces {
            let (hex, rest) = piece.split_at(2);
            bytes.push(u8::from_str_radix(hex, 16).unwrap());
            bytes.extend_from_slice(rest.as_bytes());
        }
        bytes
    } else {
        body.as_bytes().to_vec()
    };
    String::from_utf8(bytes).unwrap() + "\n"
}

/// It follows the node until the set is shut down.
pub fn start_mirror(app: &TestNode, postgres: &Postgres, schema: &str) -> JoinSet<()> {
    let section =
        File { url: Some(postgres.url()), schema: Some(schema.to_owned()), ..File::default() };
    let settings = section.check(postgres.dir()).unwrap().unwrap();
    let mirror = Mirror::new(app.state.node().clone(), settings, schema, &DOORS);
    let mut running = JoinSet::new();
    running.spawn(mirror.run());
    running
}

pub async fn compare_mirror(run: &Run, postgres: &Postgres, schema: &str) {
    let query = format!(
        "SELECT booking_id, price_minor, captured_minor, refunded_minor, charged_back_minor,
            goodwill_minor, written_off_minor, owed_to_guest_minor, owed_by_guest_minor, earned_minor
         FROM {schema}.payments ORDER BY 1"
    );
    let rows = run.stays.iter().map(|stay| {
        let sums = stay.model.sums();
        let amounts = [
            stay.model.price(),
            sums.received,
            sums.refunded,
            sums.charged_back,
            sums.goodwill,
            sums.written_off,
            sums.owed_to_guest,
            sums.owed_by_guest,
            sums.earned(),
        ];
        format!("{}|{}", stay.id, amounts.map(|amount| amount.to_string()).join("|"))
    });
    let mut rows: Vec<_> = rows.collect();
    rows.sort();
    let rows = rows.join("\n");
    let what = format!("the mirror's payments are\n{rows}");
    until(&what, async || postgres.try_psql(&query).is_ok_and(|found| found == rows)).await;
}
