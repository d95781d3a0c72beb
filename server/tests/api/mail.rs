//! Mail from the real binary: STARTTLS and passwords, and the loss of the node that sends.

use std::process::Command;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use holdfast_server::client::{Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::receiver::Receiver;
use holdfast_testkit::server::{Server, binary};
use holdfast_testkit::smtp::Smtp;
use serde_json::json;

use crate::api::test_server::Dir;
use crate::api::watched::{Watched, scrape};
use crate::api::webhooks::is_in_a_file;

/// A server that requires STARTTLS and this way to sign in, and the file of its certificate.
fn secured(dir: &Dir, mechanism: &str) -> (Smtp, String) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    let [certificate, key] = ["smtp.pem", "smtp.key"].map(|name| dir.path().join(name));
    std::fs::write(&certificate, made.cert.pem()).unwrap();
    std::fs::write(&key, made.signing_key.serialize_pem()).unwrap();
    let certificate = certificate.display().to_string();
    (Smtp::start(&[&certificate, key.to_str().unwrap(), mechanism]), certificate)
}

fn section(smtp: &Smtp) -> String {
    format!(
        "[mail]\nfrom = \"desk@example.com\"\nsmtp = \"smtp://holdfast@localhost:{}\"\n\
         password = \"open-sesame\"\n",
        smtp.port
    )
}

fn register(email: &str) -> Request {
    let body = json!({"email": email, "password": "mango and sticky rice"});
    Request::post("/v1/auth/register").json(&body)
}

async fn cluster(voters: u64, smtp: &Smtp, certificate: &str) -> Nodes {
    let mut nodes = Nodes::new(usize::try_from(voters).unwrap());
    nodes.configure(&section(smtp));
    for node in 1..=voters {
        nodes.environment.insert(node, vec![("SSL_CERT_FILE".into(), certificate.to_owned())]);
        nodes.start(node);
    }
    nodes.all_ready().await;
    nodes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_next_leader_sends_the_mail_that_got_no_answer_and_not_the_earlier_ones() {
    let dir = Dir::new();
    let (mut smtp, certificate) = secured(&dir, "PLAIN");
    let mut nodes = cluster(3, &smtp, &certificate).await;
    let (leader, follower) = (nodes.leader().await, nodes.follower().await);
    let partner = nodes.client(follower, "partner");
    let hotel = Hotel::open(&partner, &nodes.client(follower, "admin"), &[9], 5).await;
    hotel.book(&partner, "one", 0).await;
    assert_eq!(smtp.mail("guest@test.invalid", 1).await["secured"], true);
    let sent = "holdfast_mails_total{result=\"sent\"} 1\n";
    until(sent, async || scrape(&nodes.data(leader)).await.contains(sent)).await;

    assert_eq!(partner.send(&register("slow@example.com")).await.unwrap().status, 201);
    let unanswered = smtp.mail("slow@example.com", 1).await;
    let second = hotel.book(&partner, "two", 0).await;
    nodes.up.remove(&leader).unwrap().kill();
    assert_eq!(smtp.mail("slow@example.com", 2).await["id"], unanswered["id"]);
    let booking = partner.get(format!("/v1/bookings/{second}")).await.unwrap();
    let subject = smtp.mail("guest@test.invalid", 2).await["subject"].to_string();
    assert!(subject.contains(&booking.field("reference").unwrap()), "{subject}");
    for secret in ["slow@example.com", "guest@test.invalid", "hfv_", "open-sesame"] {
        let said = nodes.up.get_mut(&follower).unwrap().said();
        assert!(!is_in_a_file(&nodes.data(follower), secret) && !said.contains(secret), "{secret}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn nothing_is_sent_to_a_server_without_starttls_or_a_trusted_certificate() {
    let dir = Dir::new();
    let (mut untrusted, certificate) = secured(&dir, "LOGIN");
    let mut plain = Smtp::start(&[]);
    for (smtp, why) in [(&mut plain, "does not offer STARTTLS"), (&mut untrusted, "certificate")] {
        let dir = Dir::new();
        let mut node = Watched::start(&dir, &section(smtp));
        assert_eq!(
            node.client("guest").send(&register("a@example.com")).await.unwrap().status,
            201
        );
        until(why, async || node.server.said().contains(why)).await;
        assert!(smtp.with("to", "a@example.com").is_empty());
    }
    let nodes = cluster(1, &untrusted, &certificate).await;
    nodes.client(1, "guest").send(&register("a@example.com")).await.unwrap();
    assert_eq!(untrusted.mail("a@example.com", 1).await["secured"], true);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn mails_lead_to_the_pages_at_their_configured_address() {
    let (dir, mut smtp) = (Dir::new(), Smtp::start(&[]));
    let section = format!(
        "[pages]\nurl = 'https://hotels.example.com'\n\
         [mail]\nfrom = 'desk@example.com'\nsmtp = 'smtp://127.0.0.1:{}'\n",
        smtp.port
    );
    let node = Watched::start(&dir, &section);
    let partner = node.client("partner");
    let booking = Hotel::open(&partner, &node.client("admin"), &[9], 5).await;
    let booking = booking.book(&partner, "one", 0).await;
    partner.send(&register("a@example.com")).await.unwrap();
    for (to, path) in [
        ("a@example.com", "/verify?token=hfv_".to_owned()),
        ("guest@test.invalid", format!("/bookings/{booking}")),
    ] {
        let (mail, link) = (smtp.mail(to, 1).await, format!("https://hotels.example.com{path}"));
        assert!(mail["text"].as_str().unwrap().contains(&link), "{mail}");
        assert!(mail["html"].as_str().unwrap().contains(&format!("href=\"{link}")), "{mail}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ses_gets_the_raw_mail_and_after_throttling_gets_it_again() {
    let dir = Dir::new();
    let mut ses = Receiver::start().await;
    let mut command = Command::new(binary());
    command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]).env_clear().envs([
        ("HOLDFAST_MAIL_FROM", "Desk <desk@example.com>"),
        ("HOLDFAST_MAIL_SES", "true"),
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", "test"),
        ("AWS_REGION", "ap-southeast-1"),
        ("AWS_ENDPOINT_URL_SESV2", ses.url.trim_end_matches("/in")),
    ]);
    let data = dir.path().join("data");
    let mut server = Server::run(command, &data).unwrap();
    let guest = server.client("guest", "guest", Limits::default());
    assert_eq!(guest.send(&register("a@example.com")).await.unwrap().status, 201);

    ses.next().await.answer(429);
    until("the warning", async || server.said().contains("the account cannot send")).await;
    let call = ses.next().await.answer(200);
    assert_eq!(call.target, "/v2/email/outbound-emails");
    assert!(call.headers["authorization"].contains("/ap-southeast-1/ses/aws4_request"));
    let input = call.json();
    assert_eq!(input["Destination"]["ToAddresses"], json!(["a@example.com"]));
    let raw = STANDARD.decode(input["Content"]["Raw"]["Data"].as_str().unwrap()).unwrap();
    assert!(String::from_utf8(raw).unwrap().contains("From: Desk <desk@example.com>\r\n"));
    let sent = "holdfast_mails_total{result=\"sent\"} 1\n";
    until("it is counted", async || scrape(&data).await.contains(sent)).await;
}
