//! A browser's session: its end, its role, and its view of a cluster.

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::nodes::{Nodes, until};
use http::header;
use serde_json::{Value, json};

use super::browser::{Browser, PASSWORD, form};
use crate::api::described;
use crate::api::test_server::{TestServer, key, problem, shown};

pub const EMAIL: &str = "nok@example.com";
const SESSION: &str = "holdfast_session";

/// Signs in to the API; returns a client, and the user's id.
pub async fn api(app: &TestServer) -> (Client, String) {
    let body = json!({"email": EMAIL, "password": PASSWORD});
    let reply = app.anyone().send(&Request::post("/v1/auth/token").json(&body)).await.unwrap();
    let tokens: Value = reply.ok().unwrap();
    let client = app.anyone().with_token(tokens["access_token"].as_str().unwrap()).unwrap();
    (client, tokens["user"]["id"].as_str().unwrap().to_owned())
}

pub async fn as_operator(app: &TestServer, request: Request) {
    let token = std::fs::read_to_string(app.dir.path().join("keys/operator.token")).unwrap();
    let client = described::client(&format!("http://{}", app.server.ops()), Limits::default());
    client.with_token(&token).unwrap().send(&request).await.unwrap().ok::<Value>().unwrap();
}

#[tokio::test]
async fn a_copy_of_the_cookie_is_worthless_once_the_session_has_ended() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    browser.enter("/register", EMAIL).await;
    let (client, user) = api(&app).await;
    for end in ["sign-out", "new password", "lock"] {
        browser.enter("/login", EMAIL).await;
        let mut thief = browser.clone();
        assert!(thief.is_signed_in().await);
        match end {
            "sign-out" => {
                assert_eq!(browser.submit("/logout", &[]).await.status, 303);
                assert!(!browser.cookies.contains_key(SESSION));
            }
            "new password" => {
                let body = json!({"old": PASSWORD, "new": PASSWORD});
                let change = Request::post("/v1/auth/password/change").json(&body);
                assert_eq!(client.send(&change).await.unwrap().status, 204);
            }
            _ => as_operator(&app, Request::post(format!("/v1/ops/users/{user}/lock"))).await,
        }
        assert!(!thief.is_signed_in().await, "{end}");
        assert!(!thief.cookies.contains_key(SESSION), "{end}");
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn the_cookie_is_no_key_to_the_api_and_a_token_none_to_the_pages() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    browser.enter("/register", EMAIL).await;
    // The API has no tokens in forms, so other sites could use it if it took cookies.
    problem(&browser.get("/v1/me").await, 401, "auth.missing");

    let refresh = json!({"refresh_token": browser.cookies[SESSION]});
    let refused = app.anyone().send(&Request::post("/v1/auth/refresh").json(&refresh)).await;
    assert_eq!(refused.unwrap().status, 401);
    assert!(browser.is_signed_in().await);

    let mut forger = browser.clone();
    let session = forger.cookies.get_mut(SESSION).unwrap();
    let last = if session.pop() == Some('0') { '1' } else { '0' };
    session.push(last);
    assert!(!forger.is_signed_in().await);
    let bearer = format!("Bearer {}", app.token(holdfast_server::auth::Role::Admin, "root"));
    let page = forger.send(Request::get("/login").header(header::AUTHORIZATION, bearer)).await;
    assert!(page.status == 200 && !shown(&page).contains("/logout"));
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_page_admits_the_role_that_its_visitor_has_now() {
    const PAGES: [&str; 3] = ["/partner/promotions", "/partner/keys", "/admin/users"];
    async fn statuses(browser: &mut Browser) -> Vec<u16> {
        let mut statuses = Vec::new();
        for page in PAGES {
            statuses.push(browser.get(page).await.status);
        }
        statuses
    }
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    let away = browser.get("/admin/users").await;
    assert_eq!(away.header("location"), Some("/login?next=%2Fadmin%2Fusers"));
    assert_eq!(statuses(&mut browser).await, [303; 3]);
    browser.enter("/register", EMAIL).await;
    assert_eq!(statuses(&mut browser).await, [403; 3]);

    let (client, user) = api(&app).await;
    let founded = client.post("/v1/partner", key(), &json!({"name": "Nok's Inns"})).await.unwrap();
    assert_eq!(statuses(&mut browser).await, [200, 200, 403]);

    let role = |body| Request::put(format!("/v1/ops/users/{user}/role")).json(&body);
    as_operator(&app, role(json!({"role": "staff", "partner_id": founded.field("id")}))).await;
    assert_eq!(statuses(&mut browser).await, [303; 3], "who loses rights is signed out");
    assert_eq!(browser.enter("/login", EMAIL).await.header("location"), Some("/partner"));
    assert_eq!(statuses(&mut browser).await, [200, 403, 403]);

    as_operator(&app, role(json!({"role": "admin"}))).await;
    assert_eq!(browser.enter("/login", EMAIL).await.header("location"), Some("/admin"));
    assert_eq!(browser.get("/admin/users").await.status, 200);
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn every_node_shows_a_browser_what_it_has_done_at_another() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let followers: Vec<u64> = (1..=3).filter(|node| *node != leader).collect();
    let (near, far) = (nodes.url(followers[0]), nodes.url(followers[1]));
    let lagging = &nodes.up[&followers[1]];

    let mut browser = Browser::at(&near);
    for round in 0..3 {
        lagging.signal("STOP");
        browser.enter("/register", &format!("user{round}@example.com")).await;
        lagging.signal("CONT");
        assert!(browser.moved(&far).is_signed_in().await);

        let session = browser.cookies[SESSION].clone();
        let token = browser.moved(&far).token().await;
        lagging.signal("STOP");
        assert_eq!(browser.send(form("/logout", &token, &[])).await.status, 303);
        lagging.signal("CONT");
        // With the old session, only the position of the last write makes the node wait.
        let mut stale = browser.moved(&far);
        stale.cookies.insert(SESSION.into(), session);
        assert!(!stale.is_signed_in().await);
    }
    let mut ahead = browser.moved(&far);
    *ahead.cookies.get_mut("holdfast_written").unwrap() = u64::MAX.to_string();
    assert_eq!(ahead.get("/login").await.status, 503);

    // A node that may have missed a revocation shows only what everybody may see.
    browser.enter("/login", "user0@example.com").await;
    assert!(browser.is_signed_in().await);
    for other in [leader, followers[1]] {
        nodes.up.remove(&other).unwrap().kill();
    }
    until("the session is in doubt", async || browser.get("/login").await.status == 503).await;
    assert!(!Browser::at(&near).is_signed_in().await);
}

#[tokio::test]
async fn the_link_to_a_booking_is_no_dead_end_where_another_account_is_signed_in() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    browser.enter("/register", EMAIL).await;
    let reply = browser.get("/bookings/bkg_0351exvx5nefksqhpm5z71c000").await;
    assert_eq!(reply.status, 404);
    assert!(shown(&reply).contains("/bookings/find?reference="), "{}", shown(&reply));
    assert_eq!(browser.get("/bookings/find").await.status, 200);
    assert!(!shown(&browser.get("/nowhere").await).contains("/bookings/find?"));
    app.server.shutdown().await;
}
