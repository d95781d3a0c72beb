//! Time-based one-time passwords: their set-up, and that no way into an account goes around them.

use data_encoding::BASE32_NOPAD;
use holdfast_marketplace::accounts::limits::{TOTP_CODES_PER_HOUR_MAX, TOTP_SETUP_MS};
use holdfast_marketplace::registry::Table;
use holdfast_testkit::nodes::until;
use ring::hmac;
use serde_json::{Value, json};

use crate::guest::people::PASSWORD;
use crate::guest::test_node::{Answer, Caller, TestNode, merged};

const ANN: &str = "ann@example.com";
const ENABLE: &str = "/v1/me/totp/enable";
const DISABLE: &str = "/v1/me/totp/disable";

/// A body with the code that an authenticator shows now.
pub fn code(app: &TestNode, secret: &str) -> Value {
    let key = BASE32_NOPAD.decode(secret.as_bytes()).unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &key);
    let tag = hmac::sign(&key, &(app.state.now_ms().0 / 30_000).to_be_bytes());
    let at = usize::from(tag.as_ref()[19] & 0xF);
    let word = u32::from_be_bytes(tag.as_ref()[at..at + 4].try_into().unwrap());
    json!({"totp": format!("{:06}", (word & 0x7FFF_FFFF) % 1_000_000)})
}

/// Seven digits, so that it is never right by chance.
fn wrong() -> Value {
    json!({"totp": "1000000"})
}

async fn begin(caller: &Caller, password: &str) -> Answer {
    caller.post_once("/v1/me/totp", &json!({"password": password})).await
}

/// A user with a second factor whose current code is unused, and its secret.
async fn protected(app: &TestNode) -> (Caller, String) {
    let ann = app.register(ANN).await.caller;
    app.verify(ANN).await;
    let secret = begin(&ann, PASSWORD).await.expect(200).text("totp_secret").to_owned();
    ann.post_once(ENABLE, &code(app, &secret)).await.expect(204);
    app.wait(30);
    (ann, secret)
}

async fn sign_in(app: &TestNode, code: &Value) -> Answer {
    app.nobody().auth("token", merged(&json!({"email": ANN, "password": PASSWORD}), code)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_set_up_needs_a_verified_address_the_password_and_a_timely_code_from_its_session() {
    let app = TestNode::open().await;
    let ann = app.register(ANN).await.caller;
    begin(&ann, PASSWORD).await.refuses(409, "user.unverified");
    app.verify(ANN).await;
    begin(&ann, "green papaya salad").await.refuses(401, "auth.invalid_credentials");
    let late = begin(&ann, PASSWORD).await.expect(200);
    app.wait(TOTP_SETUP_MS / 1_000 + 1);
    ann.post_once(ENABLE, &code(&app, late.text("totp_secret")))
        .await
        .refuses(409, "auth.totp_state");

    let begun = begin(&ann, PASSWORD).await.expect(200);
    assert!(begun.text("uri").contains(begun.text("totp_secret")));
    let right = code(&app, begun.text("totp_secret"));
    let other = app.device(app.sign_in(ANN, PASSWORD).await).caller;
    other.post_once(ENABLE, &right).await.refuses(409, "auth.totp_state");
    ann.post_once(ENABLE, &wrong()).await.refuses(422, "auth.totp_invalid");
    ann.post_once(ENABLE, &right).await.expect(204);
    other.get("/v1/me").await.refuses(401, "auth.revoked");
    begin(&ann, PASSWORD).await.refuses(409, "auth.totp_state");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sign_in_needs_a_recent_unused_code_until_the_factor_is_turned_off() {
    let app = TestNode::open().await;
    let (ann, secret) = protected(&app).await;
    app.sign_in(ANN, "green papaya salad").await.refuses(401, "auth.invalid_credentials");
    app.sign_in(ANN, PASSWORD).await.refuses(401, "auth.totp_required");
    sign_in(&app, &json!({"as_guest": true})).await.refuses(401, "auth.totp_required");
    let stale = code(&app, &secret);
    app.wait(30);
    let recent = code(&app, &secret);
    app.wait(30);
    sign_in(&app, &stale).await.refuses(422, "auth.totp_invalid");
    sign_in(&app, &recent).await.expect(200);
    sign_in(&app, &recent).await.refuses(422, "auth.totp_invalid");
    ann.post_once(DISABLE, &recent).await.refuses(422, "auth.totp_invalid");
    ann.post_once(DISABLE, &code(&app, &secret)).await.expect(204);
    app.sign_in(ANN, PASSWORD).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_password_reset_ends_neither_the_factor_nor_the_limit_on_guesses() {
    let app = TestNode::open().await;
    let (ann, secret) = protected(&app).await;
    for _ in 1..TOTP_CODES_PER_HOUR_MAX {
        ann.post_once(DISABLE, &wrong()).await.refuses(422, "auth.totp_invalid");
    }
    sign_in(&app, &wrong()).await.refuses(422, "auth.totp_invalid");
    app.nobody().auth("password/forgot", json!({"email": ANN})).await.expect(202);
    until("the token is mailed", async || app.mails(ANN).concat().contains("hfp_")).await;
    let reset = json!({"token": app.mailed(ANN, "hfp_"), "password": PASSWORD});
    app.nobody().auth("password/reset", reset).await.expect(204);
    app.sign_in(ANN, PASSWORD).await.refuses(401, "auth.totp_required");
    sign_in(&app, &code(&app, &secret)).await.refuses(429, "auth.too_often");
    app.wait(3_601);
    sign_in(&app, &code(&app, &secret)).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invitation_and_the_password_do_not_sign_in_without_the_factor() {
    let app = TestNode::open().await;
    let (ann, _) = protected(&app).await;
    let endpoint = app.invite(&app.partner("chain"), ANN, "staff").await;
    let accepted = app.nobody().auth(&endpoint, json!({"password": PASSWORD})).await;
    accepted.refuses(401, "auth.totp_required");
    ann.auth(&endpoint, json!({})).await.expect(200);
    app.sign_in(ANN, PASSWORD).await.refuses(401, "auth.totp_required");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_factor_is_exported_without_its_secret_and_erased_with_its_account() {
    let app = TestNode::open().await;
    let (ann, secret) = protected(&app).await;
    let export = ann.get("/v1/me/export").await.expect(200);
    assert_eq!(export.body["totp_enabled"], true);
    assert!(!export.has(&secret));
    let stored = || app.state.reader().registry().count(Table::SecondFactors as u8);
    assert_eq!(stored(), 1);
    ann.delete("/v1/me").await.expect(204);
    assert_eq!(stored(), 0);
    app.close().await;
}
