//! Accounts: registration, sessions, passwords, and the limits on guessing.

use futures_util::future::join_all;
use holdfast_api_types::account::Password;
use holdfast_api_types::limits::{PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use holdfast_marketplace::accounts::limits::{
    FAILURES_PER_NETWORK_MAX, MAILS_PER_HOUR_MAX, SESSION_IDLE_MS_MAX, SESSION_MS_MAX,
    SESSIONS_PER_USER_MAX,
};
use holdfast_server::client::Request;
use http::Method;
use serde_json::json;

use crate::guest::people::PASSWORD;
use crate::guest::test_node::{Answer, TestNode};

const ANN: &str = "ann@example.com";
const NOBODY: &str = "nobody@example.com";

fn count(answers: &[Answer], status: u16) -> usize {
    answers.iter().filter(|answer| answer.status == status).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_address_gets_one_account_however_many_ask_at_once() {
    let app = TestNode::open().await;
    let nobody = app.nobody();
    let register = |email: &str, length| {
        nobody.auth("register", json!({"email": email, "password": "ก".repeat(length)}))
    };
    let forms = [ANN, "Ann@Example.com", " ann@example.com ", ANN];
    let answers = join_all(forms.map(|email| register(email, PASSWORD_CHARS_MIN))).await;
    assert_eq!((count(&answers, 201), count(&answers, 409)), (1, 3));
    register(NOBODY, PASSWORD_CHARS_MIN - 1).await.refuses(422, "text.too_short");
    register(NOBODY, PASSWORD_CHARS_MAX + 1).await.refuses(422, "text.too_long");
    for email in ["a,b@example.com", "a..b@example.com", "ann\u{200b}@example.com"] {
        register(email, PASSWORD_CHARS_MAX).await.refuses(422, "email.invalid");
    }
    register(NOBODY, PASSWORD_CHARS_MAX).await.expect(201);
    app.sign_in(NOBODY, &"ก".repeat(PASSWORD_CHARS_MAX + 1)).await.expect(401);
    let first = app.admin().get("/v1/admin/users?limit=1").await.expect(200).body;
    let next = format!("/v1/admin/users?limit=1&cursor={}", first["next_cursor"].as_str().unwrap());
    let last = app.admin().get(&next).await.body;
    assert_eq!((&last["items"][0]["email"], &last["next_cursor"]), (&json!(NOBODY), &json!(null)));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refresh_token_that_is_used_twice_ends_its_session_and_no_other() {
    let app = TestNode::open().await;
    let (first, other) = (app.register(ANN).await, app.device(app.sign_in(ANN, PASSWORD).await));
    let second = app.device(app.refresh(&first).await);
    let third = app.device(app.refresh(&second).await);
    // Knowing the id of a session is not enough to end it.
    let forged = format!("{}{:032}", &first.refresh_token.as_str().unwrap()[..52], 0);
    app.nobody()
        .auth("refresh", json!({"refresh_token": forged}))
        .await
        .refuses(401, "auth.revoked");
    third.caller.get("/v1/me").await.expect(200);
    app.refresh(&first).await.refuses(401, "auth.refresh_reused");
    app.refresh(&third).await.refuses(401, "auth.revoked");
    third.caller.get("/v1/me").await.refuses(401, "auth.revoked");
    let at_once = join_all((0..8).map(|_| app.refresh(&other))).await;
    assert_eq!((count(&at_once, 200), count(&at_once, 401)), (1, 7));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_end_by_signing_out_by_number_and_by_time() {
    let app = TestNode::open().await;
    let oldest = app.register(ANN).await;
    app.wait(1);
    let mut others = Vec::new();
    for _ in 1..SESSIONS_PER_USER_MAX {
        others.push(app.device(app.sign_in(ANN, PASSWORD).await));
    }
    let listed = oldest.caller.get("/v1/me/sessions").await.expect(200).body;
    assert_eq!(listed["items"].as_array().unwrap().len(), SESSIONS_PER_USER_MAX);
    assert_eq!([&listed["items"][0]["current"], &listed["items"][1]["current"]], [true, false]);
    let mut newest = app.device(app.sign_in(ANN, PASSWORD).await);
    others[0].caller.send(Request::post("/v1/auth/logout")).await.expect(204);
    app.nobody()
        .auth("logout", json!({"refresh_token": others[1].refresh_token}))
        .await
        .expect(204);
    for ended in [&oldest, &others[0], &others[1]] {
        ended.caller.get("/v1/bookings").await.refuses(401, "auth.revoked");
    }
    for round in 0..SESSION_MS_MAX / SESSION_IDLE_MS_MAX {
        app.wait(SESSION_IDLE_MS_MAX / 1_000 - 60);
        newest = app.device(app.refresh(&newest).await);
        if round == 1 {
            app.refresh(&others[2]).await.refuses(401, "auth.revoked");
        }
    }
    app.wait(SESSION_IDLE_MS_MAX / 2_000);
    app.refresh(&newest).await.refuses(401, "auth.revoked");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guessing_is_limited_alike_for_known_and_unknown_addresses_and_locks_nobody_else_out() {
    let app = TestNode::open().await;
    app.register(ANN).await;
    // A right password starts the count again.
    app.sign_in(ANN, "a wrong one").await.refuses(401, "auth.invalid_credentials");
    app.sign_in(ANN, PASSWORD).await.expect(200);
    let mut seen = Vec::new();
    for email in [ANN, NOBODY] {
        let mut answers = join_all((0..16).map(|_| app.sign_in(email, "a wrong one"))).await;
        assert_eq!(count(&answers, 401), FAILURES_PER_NETWORK_MAX);
        answers.push(app.sign_in(email, PASSWORD).await.refuses(429, "auth.locked"));
        answers.sort_by_key(|answer| answer.status);
        answers.iter_mut().for_each(|answer| answer.body["trace_id"] = json!(""));
        seen.push(answers.into_iter().map(|answer| answer.body).collect::<Vec<_>>());
    }
    assert_eq!(seen[0], seen[1]);
    let identity = &app.state.accounts;
    let elsewhere = identity.network([203, 0, 113, 5].into());
    assert!(identity.sign_in(ANN, &Password::new(PASSWORD), None, elsewhere, false).await.is_ok());
    app.wait(899);
    assert_eq!(app.sign_in(ANN, PASSWORD).await.expect(429).header("retry-after"), Some("1"));
    app.wait(1);
    app.sign_in(ANN, PASSWORD).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reset_works_once_within_an_hour_and_ends_sessions_and_the_lock_out() {
    let app = TestNode::open().await;
    let (ann, nobody) = (app.register(ANN).await, app.nobody());
    let forgot = |email| nobody.auth("password/forgot", json!({"email": email}));
    let reset = |token| {
        nobody.auth("password/reset", json!({"token": token, "password": "a new password"}))
    };
    for _ in 0..=MAILS_PER_HOUR_MAX {
        assert_eq!(forgot(ANN).await.expect(202).body, forgot(NOBODY).await.expect(202).body);
    }
    let sent = [ANN, NOBODY].map(|to| app.mails(to).len());
    assert_eq!(sent, [1 + usize::from(MAILS_PER_HOUR_MAX), 0]);
    app.wait(3_600);
    reset(app.mailed(ANN, "hfp_")).await.refuses(422, "token.invalid");
    forgot(ANN).await;
    let change = || ann.caller.auth("password/change", json!({"old": PASSWORD, "new": PASSWORD}));
    change().await.expect(204);
    reset(app.mailed(ANN, "hfp_")).await.refuses(422, "token.invalid");
    // A thief who changes the password again and again does not end the next token.
    forgot(ANN).await;
    change().await.expect(204);
    join_all((0..FAILURES_PER_NETWORK_MAX).map(|_| app.sign_in(ANN, "a wrong one"))).await;
    reset(app.mailed(ANN, "hfp_")).await.expect(204);
    reset(app.mailed(ANN, "hfp_")).await.refuses(422, "token.invalid");
    ann.caller.get("/v1/me").await.refuses(401, "auth.revoked");
    app.sign_in(ANN, PASSWORD).await.expect(401);
    app.sign_in(ANN, "a new password").await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_password_needs_the_old_one_and_ends_the_other_sessions() {
    let app = TestNode::open().await;
    let (here, there) = (app.register(ANN).await, app.device(app.sign_in(ANN, PASSWORD).await));
    // Thai keyboards write the vowel am as one character or as two.
    let change =
        |old| here.caller.auth("password/change", json!({"old": old, "new": "ส้มต\u{e33}ปูม้า"}));
    change("a wrong one").await.refuses(401, "auth.invalid_credentials");
    change(PASSWORD).await.expect(204);
    here.caller.get("/v1/me").await.expect(200);
    app.refresh(&there).await.refuses(401, "auth.revoked");
    app.sign_in(ANN, "ส้มต\u{e4d}\u{e32}ปูม้า").await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_address_is_verified_by_a_mail_in_the_users_language() {
    let app = TestNode::open().await;
    let ann = app.register(ANN).await.caller;
    let before = ann.get("/v1/me").await;
    assert_eq!(before.body["email_verified"], false);
    let change = || {
        let request =
            Request::new(Method::PATCH, "/v1/me").if_match(before.header("etag").unwrap());
        ann.send(request.json(&json!({"language": "th", "name": "แอน"})))
    };
    assert_eq!(change().await.expect(200).body["name"], "แอน");
    change().await.refuses(412, "precondition.failed");
    ann.auth("email/resend", json!({})).await.expect(202);
    assert!(app.mails(ANN)[1].contains("Subject: ยืนยันอีเมล"));
    let token = json!({"token": app.mailed(ANN, "hfv_")});
    app.nobody().auth("email/verify", token.clone()).await.expect(204);
    app.nobody().auth("email/verify", token).await.refuses(422, "token.invalid");
    assert_eq!(ann.get("/v1/me").await.body["email_verified"], true);
    app.close().await;
}
