//! The transport of requests: TLS and its renewal, compression, cross-origin requests, and headers
//! for browsers.

use std::io::{Read, Write};
use std::path::Path;
use std::sync::Arc;

use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use crate::hostile::node::{Node, PATIENCE, wait_until};
use crate::hostile::wire::{self, Answer, Got};

fn ask(node: &Node, request: &str) -> Answer {
    match wire::exchange(node.http, request.as_bytes(), PATIENCE) {
        Got::Answer(answer) => answer,
        other => panic!("no answer but {other:?}"),
    }
}

fn get(path: &str, lines: &str) -> String {
    format!("GET {path} HTTP/1.1\r\nHost: a.example\r\n{lines}\r\n")
}

#[test]
fn large_json_is_compressed_on_request_and_small_json_never() {
    let node = Node::start();
    let plain = ask(&node, &get("/openapi.json", ""));
    assert_eq!(plain.header("content-encoding"), None);
    for (asked, coding) in [
        ("gzip", Some("gzip")),
        ("br, gzip;q=0.5", Some("gzip")),
        ("gzip, deflate, br, zstd", Some("zstd")),
        ("gzip;q=0", None),
        ("identity", None),
        ("nothing-known", None),
    ] {
        let request =
            get("/openapi.json", &format!("Accept-Encoding: {asked}\r\nConnection: close\r\n"));
        let mut socket = wire::open(node.http, PATIENCE);
        socket.write_all(request.as_bytes()).unwrap();
        let mut bytes = Vec::new();
        socket.read_to_end(&mut bytes).unwrap();
        let end = bytes.windows(4).position(|four| four == b"\r\n\r\n").unwrap();
        let head = String::from_utf8_lossy(&bytes[..end]).to_ascii_lowercase();
        let said = head.lines().find_map(|line| line.strip_prefix("content-encoding: "));
        assert_eq!(said, coding, "{asked}: {head}");
        if coding.is_some() {
            assert!(
                bytes.len() < plain.body.len() / 2 && head.contains("vary: "),
                "{asked}: {head}"
            );
        }
    }
    let small = ask(&node, &get("/.well-known/jwks.json", "Accept-Encoding: gzip\r\n"));
    assert_eq!(small.header("content-encoding"), None);
}

#[test]
fn only_configured_origins_may_send_requests() {
    let node = Node::with_http("cors_origins = [\"https://app.example\"]\n", "");
    let preflight = |origin: &str| {
        let lines = format!(
            "Origin: {origin}\r\nAccess-Control-Request-Method: POST\r\n\
             Access-Control-Request-Headers: authorization,idempotency-key\r\n"
        );
        ask(&node, &get("/v1/holds", &lines).replacen("GET", "OPTIONS", 1))
    };
    let allowed = preflight("https://app.example");
    assert_eq!(allowed.status, 200);
    assert_eq!(allowed.header("access-control-allow-origin"), Some("https://app.example"));
    assert!(allowed.header("access-control-allow-methods").unwrap().contains("POST"));
    let headers = allowed.header("access-control-allow-headers").unwrap();
    assert!(headers.contains("idempotency-key"), "{headers}");
    for other in ["https://evil.example", "http://app.example", "https://app.example.evil", "null"]
    {
        assert_eq!(preflight(other).header("access-control-allow-origin"), None, "{other}");
    }
    let read = ask(&node, &get("/.well-known/jwks.json", "Origin: https://app.example\r\n"));
    assert!(read.header("access-control-expose-headers").unwrap().contains("engine-index"));
    // Without a configuration, no origin is allowed.
    let none = Node::start();
    let read = ask(&none, &get("/.well-known/jwks.json", "Origin: https://app.example\r\n"));
    assert_eq!(read.header("access-control-allow-origin"), None);
}

#[test]
fn every_reply_forbids_sniffing_and_the_page_forbids_frames_and_foreign_scripts() {
    let node = Node::start();
    for path in ["/docs", "/openapi.json", "/.well-known/jwks.json", "/v1/nothing", "/%zz"] {
        let answer = ask(&node, &get(path, ""));
        assert_eq!(answer.header("x-content-type-options"), Some("nosniff"), "{path}");
    }
    let page = ask(&node, &get("/docs", ""));
    let policy = page.header("content-security-policy").unwrap();
    assert!(policy.contains("script-src 'sha256-") && policy.contains("frame-ancestors 'none'"));
    assert!(!policy.contains("unsafe"), "{policy}");
    assert_eq!(page.header("x-frame-options"), Some("DENY"));
    assert_eq!(page.header("referrer-policy"), Some("no-referrer"));
    // The policy allows no other script or style.
    let text = String::from_utf8(page.body).unwrap();
    assert_eq!((text.matches("<script").count(), text.matches("<style").count()), (1, 1));
}

/// Writes a new certificate for `a.example` to the node's files; returns the authority to trust.
fn renew(dir: &Path) -> CertificateDer<'static> {
    let made = rcgen::generate_simple_self_signed(vec!["a.example".to_owned()]).unwrap();
    // If the node reads between the two writes, key and certificate do not match, and it keeps the
    // old ones.
    std::fs::write(dir.join("a.key"), made.signing_key.serialize_pem()).unwrap();
    std::fs::write(dir.join("a.pem"), made.cert.pem()).unwrap();
    CertificateDer::from_pem_slice(made.cert.pem().as_bytes()).unwrap()
}

/// Connects with TLS and trusts `authority`. Returns the agreed protocol and, for HTTP/1.1, the
/// status of a request; `None` if the handshake fails.
fn shake(
    node: &Node,
    authority: &CertificateDer<'static>,
    protocols: &[&str],
) -> Option<(Option<String>, Option<u16>)> {
    let mut roots = RootCertStore::empty();
    roots.add(authority.clone()).unwrap();
    let mut config = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = protocols.iter().map(|it| it.as_bytes().to_vec()).collect();
    let name = ServerName::try_from("a.example").unwrap();
    let client = ClientConnection::new(Arc::new(config), name).unwrap();
    let mut stream = StreamOwned::new(client, wire::open(node.http, PATIENCE));
    while stream.conn.is_handshaking() {
        stream.conn.complete_io(&mut stream.sock).ok()?;
    }
    let agreed = stream.conn.alpn_protocol().map(|it| String::from_utf8(it.to_vec()).unwrap());
    if agreed.as_deref() == Some("h2") {
        return Some((agreed, None));
    }
    stream.write_all(get("/.well-known/jwks.json", "Connection: close\r\n").as_bytes()).ok()?;
    let mut bytes = Vec::new();
    let _ = stream.read_to_end(&mut bytes);
    let status = String::from_utf8_lossy(&bytes).split(' ').nth(1)?.parse().ok();
    Some((agreed, status))
}

#[test]
#[ignore = "ci: takes long"]
fn tls_works_with_both_protocols_and_accepts_only_a_valid_new_certificate() {
    let dir = tempfile::tempdir().unwrap();
    let first = renew(dir.path());
    let path = |name: &str| dir.path().join(name).display().to_string();
    let more = format!(
        "[http.tls]\ncertificate = \"{}\"\nkey = \"{}\"\n[http.timeouts]\nhead_ms = 2000\n",
        path("a.pem"),
        path("a.key")
    );
    let node = Node::with(&more);
    let http1 = Some((Some("http/1.1".to_owned()), Some(200)));
    assert_eq!(shake(&node, &first, &["http/1.1"]), http1);
    assert_eq!(shake(&node, &first, &["h2", "http/1.1"]), Some((Some("h2".to_owned()), None)));
    assert_eq!(shake(&node, &first, &[]), Some((None, Some(200))));
    // Plain HTTP gets no answer, and a connection without a handshake is closed.
    assert!(matches!(
        wire::exchange(node.http, get("/docs", "").as_bytes(), PATIENCE),
        Got::Closed
    ));
    let mut silent = wire::open(node.http, PATIENCE);
    assert!(wire::is_closed(&mut silent));

    let left = || node.metric("holdfast_certificate_expiry_seconds{of=\"http.tls\"}");
    wait_until("the expiry is shown", || left() > Some(86_400.0));
    let second = renew(dir.path());
    wait_until("the new certificate is shown", || shake(&node, &second, &["http/1.1"]) == http1);
    assert_eq!(shake(&node, &first, &["http/1.1"]), None);
    std::fs::write(dir.path().join("a.pem"), "no certificate").unwrap();
    wait_until("the alarm is raised", || node.metric("holdfast_tls_reload_failing") == Some(1.0));
    assert_eq!(shake(&node, &second, &["http/1.1"]), http1);
    let third = renew(dir.path());
    wait_until("the alarm is over", || node.metric("holdfast_tls_reload_failing") == Some(0.0));
    assert_eq!(shake(&node, &third, &["http/1.1"]), http1);
}
