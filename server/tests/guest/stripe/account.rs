//! The marketplace's account at Stripe: live keys, the daily comparison, and whose money it holds.

use holdfast_engine::registry::Key;
use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_server::config::Config;
use holdfast_server::serve;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use holdfast_testkit::stripe::Stripe;
use serde_json::{Value, json};

use super::{paid_booking, until_steps};
use crate::api::test_server::{Dir, TestServer, config, key};
use crate::guest::cards::{Till, steps};

const DAY_S: u64 = 24 * 3_600;
const DIFFERENCES: &str = "/v1/admin/payments/differences";

/// Lets a day pass, and returns the kind and both amounts of each difference.
async fn compared(till: &Till) -> Vec<String> {
    let read = async || till.app.admin().get(DIFFERENCES).await.expect(200).body;
    let before = read().await["compared_at"].take();
    till.app.wait(DAY_S + 1);
    until("the comparison", async || read().await["compared_at"] != before).await;
    let amounts = |it: &Value| {
        ["at_provider", "in_ledger"].map(|side| it[side]["amount"].to_string()).join(" ")
    };
    let all = read().await;
    let all = all["items"].as_array().unwrap().iter();
    let mut all =
        Vec::from_iter(all.map(|it| format!("{} {}", it["kind"].as_str().unwrap(), amounts(it))));
    all.sort();
    all
}

async fn open() -> (Till, Stripe) {
    let (till, stripe) = Till::with_stripe().await;
    let registry = till.app.state.reader().registry();
    until("the first day begins", async || registry.count(Table::Comparison as u8) == 1).await;
    stripe.control("clock", json!({"now_s": till.app.state.now_ms().0 / 1_000})).await;
    (till, stripe)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_comparison_records_what_webhooks_missed_and_lists_the_rest_until_it_is_mended() {
    let (till, stripe) = open().await;
    let mut booked = Vec::new();
    for _ in 0..5 {
        booked.push(paid_booking(&till).await);
    }
    let [disputed, refunded, bounced, lost, _right] = &booked[..] else { unreachable!() };
    stripe.control("change", json!({"name": disputed.1, "status": "lost"})).await;
    stripe.control("refund", json!({"name": refunded.1, "amount": 1_000})).await;
    till.cancel(&bounced.0).await;
    let refund = till.when(&bounced.0, "refunded").await["payment"]["steps"][1]["reference"].take();
    stripe.control("change", json!({"name": refund, "status": "failed"})).await;
    stripe.control("lose", json!({"name": lost.1})).await;
    let intent = format!("pay_{:032x}", 7);
    let stray = stripe.control("plant", json!({"intent": intent, "amount": 5_000})).await;

    assert_eq!(compared(&till).await, ["payment 5000 null", "payment null 300000"]);
    for (id, later) in [
        (disputed, "dispute lost 300000"),
        (refunded, "refund done 1000"),
        (bounced, "refund failed 300000"),
    ] {
        assert_eq!(steps(&till.read(&id.0).await), format!("capture done 300000, {later}"));
    }
    stripe.control("refund", json!({"name": stray, "amount": 5_000})).await;
    assert_eq!(compared(&till).await, ["payment null 300000"]);
    till.app.partner("chain").get(DIFFERENCES).await.expect(403);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn an_admin_ends_a_refund_only_if_the_key_cannot_see_its_payment() {
    let (till, stripe) = open().await;
    let (id, payment) = paid_booking(&till).await;
    stripe.control("lack_funds", json!({"lacks": true})).await;
    till.cancel(&id).await;
    until_steps(&till, &id, "capture done 300000, refund pending 300000").await;
    let path = format!("/v1/admin/bookings/{id}/payment/end");
    till.app.admin().post_once(&path, &json!({})).await.refuses(409, "booking.state");

    stripe.control("lose", json!({"name": payment})).await;
    till.app.wait(2 * 3_600);
    let listed = till.app.admin().get(DIFFERENCES).await.body["items"][0].take();
    assert_eq!([&listed["kind"], &listed["booking_id"]], ["step", &id]);
    till.app.partner("chain").post_once(&path, &json!({})).await.expect(403);
    for _ in 0..2 {
        let ended = till.app.admin().post(&path, "end", &json!({})).await.expect(200);
        assert_eq!(ended.body["payment"]["status"], "to_refund");
    }
    // The first answer is repeated without asking Stripe.
    drop(stripe);
    till.app.admin().post(&path, "end", &json!({})).await.expect(200);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_holdings_add_up_to_stripes_books_and_leave_out_what_the_desk_took() {
    let (till, stripe) = open().await;
    let (cancelled, _) = paid_booking(&till).await;
    till.cancel(&cancelled).await;
    till.when(&cancelled, "refunded").await;
    till.set_deposit(5_000).await;
    let (id, _) = paid_booking(&till).await;
    till.report(&id, "payment/received", &crate::guest::cards::amount(150_000)).await.expect(200);
    assert_eq!(stripe.books(&Value::Null).await, [0, 450_000, 300_000]);
    let sums = async || {
        let report = till.app.admin().get("/v1/admin/payments/holdings").await;
        let names = ["received", "refunded", "held", "held_for_future_stays"];
        names.map(|name| report.body["items"][0][name]["amount"].as_i64().unwrap())
    };
    assert_eq!(sums().await, [450_000, 300_000, 150_000, 150_000]);
    till.app.wait(14 * DAY_S);
    assert_eq!(sums().await, [450_000, 300_000, 150_000, 0]);
    till.app.close().await;
}

/// Starts a node with these keys under `[payments.stripe]`.
async fn start(stripe: &Stripe, dir: Dir, keys: Value) -> TestServer {
    let section = crate::guest::test_node::merged(&stripe.section(), &keys);
    let section = json!({"providers": ["stripe"], "stripe": section});
    let section: holdfast_marketplace::payments::settings::File =
        serde_json::from_value(section).unwrap();
    let config = Config { payments: section.check().unwrap(), ..config(&dir) };
    TestServer { server: serve::start(config, None).await.unwrap(), dir }
}

async fn code_of_booking(app: &TestServer, hotel: &Hotel) -> String {
    let order = json!({
        "stay": hotel.stay(0), "guest": {"name": "Ann", "email": "ann@example.com"},
        "payment": {"method": "stripe", "token": "pm_card_visa"},
    });
    let request = Request::post("/v1/bookings").key(key()).json(&order);
    app.guest(&key()).send(&request).await.unwrap().code()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn after_a_live_key_neither_a_test_key_nor_another_account_takes_payments_unless_it_is_named()
{
    let stripe = Stripe::start();
    let live = json!({"live": true, "secret_key": "sk_live_double"});
    let moved = json!({"live": true, "secret_key": "sk_live_double", "account": "acct_new"});
    stripe.control("account", json!({"name": "acct_old"})).await;
    let mut app = start(&stripe, Dir::new(), json!({})).await;
    let hotel = Hotel::open(&app.partner("chain"), &app.admin(), &[200], 9).await;
    let holdings = async |app: &TestServer| {
        let report: Value =
            app.admin().get("/v1/admin/payments/holdings").await.unwrap().ok().unwrap();
        report["items"][0]["held"]["amount"].as_i64()
    };
    assert_eq!(code_of_booking(&app, &hotel).await, "http.201");
    until("the test money is captured", async || holdings(&app).await.is_some()).await;
    app.server.shutdown().await;
    app = start(&stripe, app.dir, live.clone()).await;
    until("it no longer counts", async || holdings(&app).await.is_none()).await;
    let names = |app: &TestServer, account: &str| {
        let stored = app
            .server
            .state()
            .reader()
            .registry()
            .get(Key { table: Table::LiveAccount as u8, id: 0 });
        stored.is_some_and(|it| String::from_utf8_lossy(&it.value.bytes).contains(account))
    };
    for (account, keys, is_stored, code) in [
        ("acct_old", live.clone(), true, "http.201"),
        ("acct_old", json!({}), false, "payment.unavailable"),
        ("acct_new", live.clone(), false, "payment.unavailable"),
        ("acct_new", moved, true, "http.201"),
        ("acct_old", live, false, "payment.unavailable"),
    ] {
        app.server.shutdown().await;
        stripe.control("account", json!({"name": account})).await;
        app = start(&stripe, app.dir, keys).await;
        until("the log names the account", async || !is_stored || names(&app, account)).await;
        until(code, async || code_of_booking(&app, &hotel).await == code).await;
    }
    app.server.shutdown().await;
}

#[test]
#[ignore = "ci: needs Python and Node.js"]
fn an_operator_pays_captures_and_refunds_in_a_sandbox_but_never_with_a_live_key() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let stripe = runtime.block_on(async { Stripe::start() });
    let run = |keys: &str| {
        let file = tempfile::NamedTempFile::new().unwrap();
        let text = format!(
            "[payments]\nproviders = ['stripe', 'stripe_promptpay']\n[payments.stripe]\n\
             webhook_secret = 'whsec_a'\napi_base = {}\n{keys}",
            stripe.section()["api_base"]
        );
        std::fs::write(&file, text).unwrap();
        let mut command = std::process::Command::new(holdfast_testkit::server::binary());
        let output = command.args(["config", "try-stripe"]).arg(file.path()).output().unwrap();
        (
            output.status.success(),
            String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
        )
    };
    let (has_passed, said) = run("secret_key = 'sk_test_wrong'");
    assert!(!has_passed && said.contains("status 401") && said.contains("request req_"), "{said}");
    let (has_passed, said) = run("secret_key = 'sk_live_double'\nlive = true");
    assert!(!has_passed && said.contains("test mode"), "{said}");
    let (has_passed, said) = run("secret_key = 'sk_test_double'");
    assert!(has_passed && said.matches("is refunded").count() == 2, "{said}");
    assert_eq!(runtime.block_on(stripe.books(&Value::Null)), [0, 4_000, 4_000]);
}
