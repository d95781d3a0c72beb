//! A node with an external issuer: rotation, storms and outages, on an issuer of the test's own.

mod accounts;
pub mod issuer;
mod others;
mod pages;

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_marketplace::accounts::oidc::Settings;
use holdfast_marketplace::accounts::oidc::limits::{DOCUMENT_BYTES_MAX, KEYS_TRIED_MAX};
use holdfast_marketplace::accounts::oidc::settings::Algorithm;
use holdfast_server::auth::Role;
use holdfast_server::client::{Reply, Request};
use holdfast_server::config::{Config, Flags};
use holdfast_server::{clock, serve};
use serde_json::json;
use tokio::time::{interval, timeout};

use self::issuer::{Answer, DISCOVERY, Issuer, KEYS, Key};
use crate::api::test_server::{Dir, TestServer, config, problem};

const SOON: Duration = Duration::from_millis(20);
const NEVER: Duration = Duration::from_secs(3_600);
/// How long a test waits for something that must happen.
const PATIENCE: Duration = Duration::from_secs(120);
const ACCEPTED: &str = "http.200";

/// A node with these lines under `[identity]`.
async fn open(lines: &str, change: impl FnOnce(&mut Settings)) -> TestServer {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, format!("[identity]\nmode = 'oidc'\n{lines}")).unwrap();
    let mut oidc = Config::load(Some(file.path()), &Flags::default()).unwrap().oidc;
    change(oidc.as_mut().unwrap());
    let dir = Dir::new();
    let server = serve::start(Config { oidc, ..config(&dir) }, None).await.unwrap();
    TestServer { server, dir }
}

/// One request that needs a token.
async fn ask(app: &TestServer, token: &str) -> Reply {
    let client = app.anyone().with_token(token).unwrap();
    loop {
        let reply = client.send(&Request::get("/v1/bookings")).await.unwrap();
        // A busy machine makes the node shed reads.
        if reply.code() != "engine.busy" {
            return reply;
        }
    }
}

/// Asks until the reply has this code.
async fn until(app: &TestServer, token: &str, code: &str) {
    let mut turns = interval(SOON);
    let asking = async {
        while ask(app, token).await.code() != code {
            turns.tick().await;
        }
    };
    timeout(PATIENCE, asking).await.expect(code);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_key_counts_at_once_and_a_storm_of_unknown_keys_causes_one_fetch() {
    let (old, new) = (Key::new("old"), Key::new("new"));
    let issuer = Issuer::start(&[&old]);
    let app = open(&issuer.lines(), |it| (it.pause, it.refresh) = (NEVER, NEVER)).await;
    assert_eq!(ask(&app, &issuer.token(&old)).await.code(), ACCEPTED);
    assert_eq!(issuer.requests(KEYS), 1);

    issuer.publish(&[&old, &new]);
    let (house_ref, issuer, new) = (&app, &issuer, &new);
    for _ in 0..3 {
        join_all((0..40).map(|at| async move {
            let (token, code) = match at % 2 {
                0 => (issuer.token(new), ACCEPTED),
                _ => (issuer.token(&Key::new(&at.to_string())), "auth.unknown_key"),
            };
            assert_eq!(ask(house_ref, &token).await.code(), code);
        }))
        .await;
    }
    assert_eq!(ask(&app, &issuer.token(&old)).await.code(), ACCEPTED);
    assert_eq!(issuer.requests(KEYS), 2);
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cached_token_ends_with_its_time_or_with_its_key() {
    let key = Key::new("a");
    let issuer = Issuer::start(&[&key]);
    let app = open(&issuer.lines(), |it| (it.refresh, it.leeway_s) = (SOON, 0)).await;
    let token = issuer.token(&key);
    until(&app, &token, ACCEPTED).await;
    let mut claims = issuer.claims();
    claims["exp"] = json!(clock::wall_clock_s() + 2);
    until(&app, &key.sign(&key.header(), &claims), "auth.expired").await;
    // No token asks for this fetch.
    issuer.publish(&[&Key::new("b")]);
    until(&app, &token, "auth.unknown_key").await;
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn while_the_issuer_is_down_known_keys_go_on_and_new_ones_get_503() {
    let known = Key::new("known");
    let issuer = Issuer::start(&[&known]);
    let app = open(&issuer.lines(), |it| it.pause = SOON).await;
    until(&app, &issuer.token(&known), ACCEPTED).await;
    let padded =
        |text: String, bytes: usize| Answer::Body(200, " ".repeat(bytes - text.len()) + &text);
    let outages = [
        Answer::Close,
        Answer::Silence,
        Answer::Body(500, Key::set(&[])),
        Answer::Body(200, "<html>".to_owned()),
        padded(Key::set(&[]), DOCUMENT_BYTES_MAX + 1),
    ];
    for (at, outage) in outages.into_iter().enumerate() {
        let new = Key::new(&at.to_string());
        issuer.answer(KEYS, outage);
        until(&app, &issuer.token(&new), "auth.issuer_unavailable").await;
        // Every signature differs, so this token is not cached.
        assert_eq!(ask(&app, &issuer.token(&known)).await.code(), ACCEPTED, "{at}");
        issuer.answer(KEYS, padded(Key::set(&[&known, &new]), DOCUMENT_BYTES_MAX));
        until(&app, &issuer.token(&new), ACCEPTED).await;
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_starts_without_a_usable_issuer_and_accepts_its_own_tokens() {
    let key = Key::new("a");
    let issuer = Issuer::start(&[&key]);
    let of_another = json!({"issuer": "https://other.test", "jwks_uri": issuer.url.clone() + KEYS});
    issuer.answer(DISCOVERY, Answer::Body(200, of_another.to_string()));
    let app = open(&issuer.lines(), |it| it.pause = NEVER).await;
    for _ in 0..10 {
        let reply = ask(&app, &issuer.token(&key)).await;
        problem(&reply, 503, "auth.issuer_unavailable");
        assert_eq!(reply.retry_after_s(), Some(5));
    }
    assert_eq!((issuer.requests(DISCOVERY), issuer.requests(KEYS)), (1, 0));
    assert_eq!(ask(&app, &app.token(Role::Guest, "local")).await.code(), ACCEPTED);
    assert_eq!(ask(&app, "hfk_unknown").await.status, 401);
    let body = json!({"scopes": ["bookings:read"]});
    let made = app.partner("chain").post("/v1/partner/api-keys", "k", &body).await.unwrap();
    assert_eq!(ask(&app, &made.field("key").unwrap()).await.code(), ACCEPTED);
    problem(
        &app.anyone().post("/v1/auth/register", "k", &body).await.unwrap(),
        403,
        "auth.external",
    );
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_published_key_with_an_allowed_algorithm_counts() {
    let keys: Vec<_> = (0..=KEYS_TRIED_MAX).map(|at| Key::new(&at.to_string())).collect();
    let issuer = Issuer::start(&keys.iter().collect::<Vec<_>>());
    let app = open(&issuer.lines(), |_| {}).await;
    let (first, last) = (&keys[0], &keys[KEYS_TRIED_MAX]);
    until(&app, &issuer.token(last), ACCEPTED).await;
    for (key, header, code) in [
        (last, first.header(), "auth.invalid"),
        (first, json!({"alg": "none", "kid": "0"}), "auth.invalid"),
        (first, json!({"alg": "HS256", "kid": "0"}), "auth.invalid"),
        (first, json!({"alg": "RS256", "kid": "0"}), "auth.unknown_key"),
        (first, json!({"alg": "ES256", "kid": "0", "crit": ["x"]}), "auth.critical"),
        (&keys[KEYS_TRIED_MAX - 1], json!({"alg": "ES256"}), ACCEPTED),
        (last, json!({"alg": "ES256"}), "auth.unknown_key"),
    ] {
        assert_eq!(ask(&app, &key.sign(&header, &issuer.claims())).await.code(), code, "{header}");
    }
    app.server.shutdown().await;

    let app = open(&issuer.lines(), |it| it.algorithms = vec![Algorithm::Rs256]).await;
    problem(&ask(&app, &issuer.token(first)).await, 401, "auth.invalid");
    app.server.shutdown().await;
}
