//! What keeps the pages safe, seen over HTTP. `server/tests/browser` uses them as people do.

pub mod browser;
mod cards;
mod imports;
mod money;
mod sessions;
mod typing;

use std::io::Read;

use holdfast_server::client::{Reply, Request};
use holdfast_server::config::{Config, Flags};
use holdfast_server::serve;
use http::{HeaderName, header};
use regex::Regex;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use self::browser::{Browser, PASSWORD, between, cookies_of, form};
use crate::api::test_server::{Dir, TestServer, config, problem, shown};

const NOK: [(&str, &str); 2] = [("/email", "nok@example.com"), ("/password", PASSWORD)];

/// A server with these lines under `[pages]`.
async fn house_with(section: &str) -> TestServer {
    let (dir, file) = (Dir::new(), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, format!("[pages]\n{section}\n")).unwrap();
    let pages = Config::load(Some(file.path()), &Flags::default()).unwrap().pages;
    TestServer { server: serve::start(Config { pages, ..config(&dir) }, None).await.unwrap(), dir }
}

/// Everything that a reply leads to or loads.
fn addresses(reply: &Reply) -> Vec<String> {
    let (page, pattern) = (shown(reply), Regex::new(r#" (?:href|src|action)="([^"]*)""#).unwrap());
    let within = pattern.captures_iter(&page).map(|found| found[1].to_owned());
    within.chain(reply.header("location").map(str::to_owned)).collect()
}

#[tokio::test]
async fn a_form_counts_only_with_a_token_of_its_own_browser_and_site() {
    let app = TestServer::open().await;
    let (mut victim, mut attacker) = (Browser::of(&app), Browser::of(&app));
    let (own, foreign) = (victim.token().await, attacker.token().await);
    let other_key = format!("{:032x}{}", 1, &own[32..]);
    let from = |site| {
        form("/register", &own, &NOK).header(HeaderName::from_static("sec-fetch-site"), site)
    };
    let tokens = ["", &foreign, &other_key, &own[..63], "ก".repeat(22).as_str()].map(str::to_owned);
    let forged = tokens.iter().map(|token| form("/register", token, &NOK));
    for request in forged.chain([from("cross-site"), from("same-site")]) {
        let reply = victim.send(request).await;
        assert_eq!(reply.status, 422);
        assert!(shown(&reply).contains("has expired") && !shown(&reply).contains("nok@"));
    }
    let without_cookies = Browser::of(&app).send(form("/register", &own, &NOK)).await;
    assert_eq!(without_cookies.status, 422);
    // None of them has taken the address.
    assert_eq!(victim.send(from("same-origin")).await.status, 303);

    // Somebody who has planted the browser's cookie knows tokens from before the sign-in.
    assert_eq!(victim.send(form("/logout", &own, &[])).await.status, 422);
    assert_eq!(victim.get("/logout").await.status, 405);
    assert!(victim.is_signed_in().await);
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_user_has_their_own_rate_limit_on_the_pages_too() {
    let dir = Dir::new();
    let mut config = config(&dir);
    config.limits.per_principal = 1;
    let app = TestServer { server: serve::start(config, None).await.unwrap(), dir };
    let (mut user, mut nobody) = (Browser::of(&app), Browser::of(&app));
    user.enter("/register", NOK[0].1).await;
    let mut statuses = Vec::new();
    for _ in 0..200 {
        statuses.push(user.get("/login").await.status);
    }
    assert!(statuses[0] == 200 && statuses.contains(&429), "{statuses:?}");
    assert_eq!(nobody.get("/login").await.status, 200);
    app.server.shutdown().await;
}

#[tokio::test]
async fn cookies_are_hidden_from_scripts_and_with_https_bound_to_it() {
    for (section, is_secure) in [("", false), ("url = 'https://hotels.example.com'", true)] {
        let app = house_with(section).await;
        let mut browser = Browser::of(&app);
        let replies =
            [browser.get("/login?lang=th").await, browser.enter("/register", "a@b.c").await];
        let lines: Vec<_> = replies.iter().flat_map(cookies_of).collect();
        assert_eq!(lines.len(), 4, "browser, language, notice and session: {lines:?}");
        for line in lines {
            assert!(line.contains("; Path=/; HttpOnly; SameSite=Lax"), "{line}");
            assert_eq!([line.starts_with("__Host-"), line.ends_with("; Secure")], [is_secure; 2]);
        }
        // A neighbouring host can set a cookie only without the prefix.
        let bare = |(name, value): (String, _)| (name.replace("__Host-", ""), value);
        browser.cookies = browser.cookies.into_iter().map(bare).collect();
        assert_eq!(browser.is_signed_in().await, !is_secure);
        app.server.shutdown().await;
    }
}

#[tokio::test]
async fn every_page_has_the_policy_is_private_and_escapes_what_was_sent() {
    const ATTACK: &str = "\"><script>alert(1)</script>";
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    let typed = [("_page", "/register"), ("/name", ATTACK), ("/email", ATTACK), NOK[1]];
    let refused = browser.submit("/register", &typed).await;
    assert!(shown(&refused).contains("alert(1)") && !shown(&refused).contains(PASSWORD));
    let notice = format!("{:032x}.Q2FsbCB1cyBub3c", 0);
    browser.cookies.insert("holdfast_notice".into(), notice);
    for (status, reply) in [
        (422, refused),
        (200, browser.get("/login?next=/%22%3E%3Cscript%3Ealert(1)%3C/script%3E").await),
        (404, browser.get("/%3Cscript%3E").await),
        (405, browser.get("/logout").await),
        (422, browser.send(form("/login", "", &[("_page", &format!("/{ATTACK}"))])).await),
    ] {
        let (page, policy) = (shown(&reply), reply.header("content-security-policy").unwrap());
        assert_eq!(reply.status, status, "{page}");
        for part in ["default-src 'self';", "form-action 'self'", "frame-ancestors 'none'"] {
            assert!(policy.contains(part) && !policy.contains("unsafe"), "{policy}");
        }
        assert_eq!(reply.header("content-type"), Some("text/html; charset=utf-8"));
        assert_eq!(reply.header("cache-control"), Some("private, no-cache"));
        assert_eq!(reply.header("x-content-type-options"), Some("nosniff"));
        assert!(!page.contains("<script>") && !page.contains("Call us now"), "{page}");
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn no_redirect_and_no_link_leads_to_another_site() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    browser.enter("/register", NOK[0].1).await;
    let back = browser.submit("/login", &[NOK[0], NOK[1], ("next", "/bookings?limit=2")]).await;
    assert_eq!(back.header("location"), Some("/bookings?limit=2"));

    let mut replies = vec![browser.get("//evil.example/a").await];
    for away in ["https://evil.example", "//evil.example", "/\\evil.example", "/\t/evil.example"] {
        let query: String = form_urlencoded::byte_serialize(away.as_bytes()).collect();
        replies.extend([
            browser.get(&format!("/login?next={query}")).await,
            browser.submit("/login", &[NOK[0], NOK[1], ("next", away)]).await,
            browser.submit("/login", &[("_page", away)]).await,
            browser.send(form("/login", "", &[("_page", away)])).await,
        ]);
    }
    let local = Regex::new(r"^(#|/$|/[a-z?])").unwrap();
    for reply in replies {
        let all = addresses(&reply);
        assert!(!all.is_empty() && all.iter().all(|it| local.is_match(it)), "{all:?}");
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn assets_are_kept_for_ever_and_only_under_their_hash() {
    let app = TestServer::open().await;
    let mut browser = Browser::of(&app);
    let mut assets = addresses(&browser.get("/login?lang=th").await);
    assets.retain(|address| address.starts_with("/assets/"));
    assert!(assets.len() >= 4, "{assets:?}");
    for address in &assets {
        let reply = Browser::of(&app).get(address).await;
        assert_eq!(reply.header("cache-control"), Some("public, max-age=31536000, immutable"));
        assert_eq!((reply.status, cookies_of(&reply).count()), (200, 0));
        let stale = address.replace(between(address, ".", "."), "000000000000");
        let missing = browser.get(&stale).await;
        assert_eq!(missing.status, 404);
        assert!(!missing.header("cache-control").unwrap().contains("public"));
    }

    let style = assets.iter().find(|address| address.ends_with(".css")).unwrap();
    let packed = browser.send(Request::get(style).header(header::ACCEPT_ENCODING, "gzip")).await;
    assert_eq!(packed.header("vary"), Some("accept-encoding"));
    let mut unpacked = String::new();
    flate2::read::GzDecoder::new(&packed.body[..]).read_to_string(&mut unpacked).unwrap();
    assert_eq!(unpacked, shown(&browser.get(style).await));

    // The client would resolve the dots.
    let outside = "GET /assets/../Cargo.toml HTTP/1.1\r\nhost: a\r\naccept: text/html\r\n\r\n";
    let mut socket = TcpStream::connect(app.server.http()).await.unwrap();
    socket.write_all(outside.as_bytes()).await.unwrap();
    let mut status = [0; 12];
    socket.read_exact(&mut status).await.unwrap();
    assert_eq!(&status, b"HTTP/1.1 404");
    drop(socket);
    app.server.shutdown().await;
}

#[tokio::test]
async fn without_pages_only_the_api_answers() {
    let with = TestServer::open().await;
    let mut browser = Browser::of(&with);
    let icon = between(&shown(&browser.get("/login").await), "icon\" href=\"", "\"").to_owned();
    problem(&browser.get("/v1/nothing").await, 404, "route.not_found");
    with.server.shutdown().await;

    let app = house_with("enabled = false").await;
    let mut browser = Browser::of(&app);
    for path in ["/", "/login", "/admin", &icon] {
        problem(&browser.get(path).await, 404, "route.not_found");
    }
    problem(&browser.send(form("/register", "", &NOK)).await, 404, "route.not_found");
    assert_eq!(browser.get("/v1/destinations?q=phuket").await.status, 200);
    assert!(browser.cookies.is_empty());
    app.server.shutdown().await;
}

#[tokio::test]
async fn pages_link_to_the_contact_and_the_terms_of_the_marketplace() {
    let section = "contact_email = 'help@example.com'\ncontact_phone = '+6621234567'\n\
        terms_url = 'https://example.com/terms'\nprivacy_url = 'https://example.com/privacy'";
    let app = house_with(section).await;
    let links = addresses(&Browser::of(&app).get("/login").await);
    for end in ["mailto:help@example.com", "tel:+6621234567", ".com/terms", ".com/privacy"] {
        assert!(links.iter().any(|link| link.ends_with(end)), "no {end} in {links:?}");
    }
    app.server.shutdown().await;
}
