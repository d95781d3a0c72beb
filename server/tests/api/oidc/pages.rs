//! Signing in on the pages: at oidc-provider-mock, and at an issuer that answers as Cognito does.

use std::collections::HashMap;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use holdfast_server::client::{Limits, Reply, Request};
use holdfast_server::config::{Config, Flags};
use holdfast_server::serve;
use holdfast_testkit::described::unchecked_client;
use holdfast_testkit::outside::Running;
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

use super::issuer::{Answer, DISCOVERY, Issuer, KEYS, Key};
use super::{ACCEPTED, SOON, until};
use crate::api::pages::browser::{Browser, between, cookies_of, form};
use crate::api::test_server::{Dir, TestServer, config, shown};

const SITE: &str = "https://hotels.example.com";
const TOKEN: &str = "/oauth2/token";
const REVOKE: &str = "/oauth2/revoke";

fn load(text: &str) -> Result<Config, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    Config::load(Some(file.path()), &Flags::default()).map_err(|error| error.to_string())
}

/// A node with these lines under `[identity]`, which remembers no outage.
async fn open(lines: &str) -> TestServer {
    let text = format!("pages.url = '{SITE}'\n[identity]\nmode = 'oidc'\n{lines}");
    let Config { mut oidc, pages, .. } = load(&text).unwrap();
    oidc.as_mut().unwrap().pause = SOON;
    let dir = Dir::new();
    let server = serve::start(Config { oidc, pages, ..config(&dir) }, None).await.unwrap();
    TestServer { server, dir }
}

fn fields(query: &str) -> HashMap<String, String> {
    form_urlencoded::parse(query.as_bytes()).into_owned().collect()
}

/// The address that a page leaves for, and its parameters.
fn leaves_for(reply: &Reply) -> (String, HashMap<String, String>) {
    assert_eq!(reply.status, 200, "{}", shown(reply));
    let url = reply.header("refresh").unwrap().strip_prefix("0; url=").unwrap();
    (url.to_owned(), fields(url.split_once('?').unwrap().1))
}

#[track_caller]
fn says(reply: &Reply, status: u16, text: &str) {
    let page = shown(reply);
    assert!(reply.status == status && page.contains(text), "{}: {page}", reply.status);
}

async fn form_token(browser: &mut Browser) -> String {
    between(&shown(&browser.get("/partner").await), "name=\"_token\" value=\"", "\"").to_owned()
}

/// Its access tokens have the groups but no `aud`, and only its ID tokens have the person.
struct Cognito {
    issuer: Issuer,
    key: Key,
}

impl Cognito {
    async fn start() -> (Self, TestServer) {
        let key = Key::new("a");
        let issuer = Issuer::start(&[&key]);
        let url = &issuer.url;
        let discovery = json!({
            "issuer": url, "jwks_uri": format!("{url}{KEYS}"),
            "authorization_endpoint": format!("{url}/oauth2/authorize"),
            "token_endpoint": format!("{url}{TOKEN}"),
            "revocation_endpoint": format!("{url}{REVOKE}"),
            "end_session_endpoint": format!("{url}/logout"),
        });
        issuer.answer(DISCOVERY, Answer::Body(200, discovery.to_string()));
        issuer.answer(REVOKE, Answer::Body(200, String::new()));
        let lines = format!("{}\naudience_claim = 'client_id'\nclient_id = 'app'", issuer.lines());
        let app = open(&lines).await;
        let cognito = Self { issuer, key };
        until(&app, &cognito.access_token("guest"), ACCEPTED).await;
        (cognito, app)
    }

    fn access_token(&self, group: &str) -> String {
        let claims = json!({
            "iss": self.issuer.url, "client_id": "app", "token_use": "access", "sub": "ann",
            "exp": u32::MAX, "cognito:groups": [group], "padding": "a".repeat(600),
        });
        self.key.sign(&self.key.header(), &claims)
    }

    fn answer(&self, status: u16, body: &Value) {
        self.issuer.answer(TOKEN, Answer::Body(status, body.to_string()));
    }

    fn grant(&self, group: &str, nonce: &str) {
        let mut claims = self.issuer.claims();
        claims["token_use"] = json!("id");
        claims["nonce"] = json!(nonce);
        claims["email"] = json!("ann@example.com");
        let tokens = json!({
            "access_token": self.access_token(group), "refresh_token": "r".repeat(1_800),
            "id_token": self.key.sign(&self.key.header(), &claims),
        });
        self.answer(200, &tokens);
    }

    /// The reply to the callback.
    async fn sign_in(&self, browser: &mut Browser, start: &str, group: &str) -> Reply {
        let (_, asked) = leaves_for(&browser.get(start).await);
        self.grant(group, &asked["nonce"]);
        browser.get(&format!("/sign-in/callback?code=c&state={}", asked["state"])).await
    }

    /// Ends all tokens, as their expiry would.
    async fn change_key(&mut self, app: &TestServer, id: &str) {
        self.key = Key::new(id);
        self.issuer.publish(&[&self.key]);
        until(app, &self.access_token("guest"), ACCEPTED).await;
    }
}

#[test]
fn a_client_needs_the_address_of_the_pages() {
    let identity =
        "[identity]\nmode = 'oidc'\nissuer = 'https://id.test'\naudience = 'a'\nclient_id = 'a'";
    assert!(load(identity).unwrap_err().contains("needs pages.url"));
    assert!(load(&format!("pages.enabled = false\n{identity}")).is_ok());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_signs_in_at_another_provider_and_comes_back_to_their_page() {
    let provider = Running::start("code_flow");
    let issuer = &provider.said["issuer"];
    let lines = format!(
        "issuer = '{issuer}'\naudience = 'portal'\nclient_id = 'portal'\nclient_secret = 's'\n\
         everyone_is_guest = true"
    );
    let app = open(&lines).await;
    until(&app, &provider.said["owner"], ACCEPTED).await;
    let mut browser = Browser::of(&app);
    let login = browser.get("/profile").await.header("location").unwrap().to_owned();
    let (url, _) = leaves_for(&browser.get(&login).await);
    let person = Request::post(url.strip_prefix(issuer.as_str()).unwrap())
        .bytes("application/x-www-form-urlencoded", "sub=nok%40example.com");
    let back = unchecked_client(issuer, Limits::default()).send(&person).await.unwrap();
    let callback = back.header("location").unwrap().strip_prefix(SITE).unwrap();
    assert_eq!(browser.get(callback).await.header("location"), Some("/profile"));
    says(&browser.get("/profile").await, 200, "nok@example.com");

    let token = form_token(&mut browser).await;
    let (_, asked) = leaves_for(&browser.send(form("/logout", &token, &[])).await);
    assert_eq!(asked["post_logout_redirect_uri"], format!("{SITE}/"));
    assert!(asked.contains_key("id_token_hint"));
    says(&browser.get(callback).await, 400, "has expired");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_code_counts_only_with_the_state_verifier_and_nonce_of_its_own_attempt() {
    let (cognito, app) = Cognito::start().await;
    let mut browser = Browser::of(&app);
    let (_, asked) = leaves_for(&browser.get("/register?next=//evil.example").await);
    let (_, foreign) = leaves_for(&Browser::of(&app).get("/login").await);
    assert_eq!(asked["redirect_uri"], format!("{SITE}/sign-in/callback"));
    cognito.grant("guest", &asked["nonce"]);
    for state in ["", "wrong", foreign["state"].as_str()] {
        let reply = browser.get(&format!("/sign-in/callback?code=c&state={state}")).await;
        says(&reply, 400, "has expired");
    }
    assert_eq!(cognito.issuer.requests(TOKEN), 0);

    let callback = format!("/sign-in/callback?code=c&state={}", asked["state"]);
    says(&browser.get(&format!("{callback}&error=access_denied")).await, 403, "or refused");
    cognito.grant("guest", &foreign["nonce"]);
    says(&browser.get(&callback).await, 400, "has expired");
    cognito.grant("stranger", &asked["nonce"]);
    says(&browser.get(&callback).await, 403, "/logout?client_id=app");
    for (status, error, shown_status, text) in [
        // What an issuer answers to a wrong verifier.
        (400, "invalid_grant", 400, "has expired"),
        (400, "invalid_client", 503, "not set up correctly"),
        (500, "", 503, "does not answer"),
    ] {
        cognito.answer(status, &json!({"error": error}));
        says(&browser.get(&callback).await, shown_status, text);
    }
    assert_eq!(browser.get("/bookings").await.status, 303);

    cognito.grant("guest", &asked["nonce"]);
    let reply = browser.get(&callback).await;
    assert_eq!(reply.header("location"), Some("/"));
    assert!(cookies_of(&reply).all(|line| line.len() < 4_096));
    let sent = fields(&cognito.issuer.last_body(TOKEN));
    let challenge = URL_SAFE_NO_PAD.encode(digest(&SHA256, sent["code_verifier"].as_bytes()));
    assert_eq!((&challenge, sent["client_id"].as_str()), (&asked["code_challenge"], "app"));
    says(&browser.get("/profile").await, 200, "ann@example.com");

    cognito.issuer.answer(DISCOVERY, Answer::Close);
    says(&Browser::of(&app).get("/login?lang=th").await, 503, "ไม่ตอบสนอง");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_is_renewed_outlasts_an_outage_and_ends_at_the_issuer_too() {
    let (mut cognito, app) = Cognito::start().await;
    let mut browser = Browser::of(&app);
    cognito.sign_in(&mut browser, "/login", "guest").await;
    let token = form_token(&mut browser).await;

    cognito.change_key(&app, "b").await;
    cognito.issuer.answer(TOKEN, Answer::Close);
    says(&browser.get("/bookings").await, 503, "does not answer");
    says(&browser.get("/partner").await, 200, "action=\"/logout\"");
    cognito.answer(200, &json!({"access_token": cognito.access_token("guest")}));
    let calls = cognito.issuer.requests(TOKEN);
    for _ in 0..2 {
        says(&browser.get("/profile").await, 200, "ann@example.com");
    }
    assert_eq!(cognito.issuer.requests(TOKEN), calls + 1);

    // A form from before the renewals counts, and a renewal does not undo the sign-out.
    let mut copy = browser.clone();
    cognito.change_key(&app, "c").await;
    let rotated = json!({"access_token": cognito.access_token("guest"), "refresh_token": "next"});
    cognito.answer(200, &rotated);
    let (_, asked) = leaves_for(&browser.send(form("/logout", &token, &[])).await);
    assert_eq!(asked["logout_uri"], format!("{SITE}/"));
    assert_eq!(fields(&cognito.issuer.last_body(TOKEN))["refresh_token"].len(), 1_800);
    assert_eq!(fields(&cognito.issuer.last_body(REVOKE))["token"], "next");

    cognito.answer(400, &json!({"error": "invalid_grant"}));
    for (page, next) in [("/bookings", "%2Fbookings"), ("//evil.example", "")] {
        let reply = copy.clone().send(form("/saved-searches", &token, &[("_page", page)])).await;
        says(&reply, 422, "Sign in again.");
        says(&reply, 422, &format!("href=\"/login?next={next}\""));
    }
    assert_eq!(copy.get("/bookings").await.status, 303);
    for cookies in [&browser.cookies, &copy.cookies] {
        assert!(cookies.keys().all(|name| !name.contains("tokens")), "{cookies:?}");
    }
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_page_that_is_offered_at_a_first_visit_opens() {
    let (cognito, app) = Cognito::start().await;
    let links = regex::Regex::new(r#"<a [^>]*href="(/(?:partner|admin|profile|bookings|waitlist|saved|verify|password|invit)[^"?]*)""#).unwrap();
    for (group, home, wanted) in [
        ("guest", "/", "/profile/export"),
        ("partner", "/partner", "/partner/keys"),
        ("admin", "/admin", "/admin/audit"),
    ] {
        let mut browser = Browser::of(&app);
        let back = cognito.sign_in(&mut browser, "/login", group).await;
        assert_eq!(back.header("location"), Some(home));
        let mut offered = vec![home.to_owned()];
        let mut visited = 0;
        while let Some(path) = offered.get(visited).cloned() {
            let reply = browser.get(&path).await;
            assert!(
                reply.status == 200 || reply.status == 303,
                "{group} at {path}: {}",
                shown(&reply)
            );
            for link in links.captures_iter(&shown(&reply)) {
                if !offered.iter().any(|known| *known == link[1]) {
                    offered.push(link[1].to_owned());
                }
            }
            visited += 1;
        }
        assert!(offered.iter().any(|path| path == wanted), "{offered:?}");
        assert!(!offered.iter().any(|path| path.ends_with("/erase")));
        says(&browser.get("/profile").await, 200, "<code>usr_");
        if group == "guest" {
            says(&browser.get("/partner").await, 200, "Verify your e-mail address at the sign-in");
        } else {
            assert!(offered.iter().any(|path| path.ends_with("/users")), "{offered:?}");
        }
    }

    let mut nobody = Browser::of(&app);
    for path in ["/password/forgot", "/password/reset", "/verify"] {
        assert_eq!(nobody.get(path).await.header("location"), Some("/login"), "{path}");
    }
    let forged = "/unsubscribe?token=forged";
    says(&nobody.get(forged).await, 200, "Unsubscribe");
    says(&nobody.send(form(forged, "", &[])).await, 422, "This link is not valid.");
    app.server.shutdown().await;
}
