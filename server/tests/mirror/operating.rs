//! Real nodes: the rows beside the API's answers, TLS, and takeovers in a cluster.

use std::os::unix::fs::PermissionsExt;

use holdfast_client::Request;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::postgres::Postgres;
use serde_json::{Value, json};

async fn cluster(voters: u64, section: &str) -> (Nodes, Hotel) {
    let mut nodes = Nodes::new(voters as usize);
    nodes.configure(section);
    (1..=voters).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let hotel = Hotel::open(&nodes.client(1, "partner"), &nodes.client(1, "admin"), &[50], 5).await;
    (nodes, hotel)
}

fn status(nodes: &Nodes, at: u64) -> Value {
    nodes.call(at, &["mirror", "status"]).unwrap_or_default()
}

fn verify(nodes: &Nodes, at: u64) {
    assert_eq!(nodes.call(at, &["mirror", "verify"]).unwrap()["ok"], true);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn the_rows_say_what_the_api_says_and_name_no_guest() {
    let postgres = Postgres::start();
    let (nodes, hotel) = cluster(1, &postgres.section()).await;
    verify(&nodes, 1);
    let (partner, room) = (nodes.client(1, "partner"), &hotel.room_types[0].id);
    let id = hotel.book(&partner, "one", 1).await;
    assert_eq!(hotel.book(&partner, "one", 1).await, id);
    let user = json!({"email": "pim@example.com", "password": "green papaya salad"});
    partner.post("/v1/auth/register", "pim", &user).await.unwrap();
    let line =
        json!({"room_type": room, "from": hotel.night(4), "to": hotel.night(4), "allotment": 0});
    let import = Request::post(format!("/v1/hotels/{}/inventory/import", hotel.id)).key("file");
    partner.send(&import.json(&json!([line]))).await.unwrap().ok::<Value>().unwrap();
    let imported = async || postgres.psql("SELECT status, applied FROM imports") == "done|1";
    until("the import is done", imported).await;
    verify(&nodes, 1);

    let booking: Value = partner.get(format!("/v1/bookings/{id}")).await.unwrap().ok().unwrap();
    for name in ["id", "hotel_id", "reference", "status", "check_in", "check_out", "created_at"] {
        let value = booking[name].as_str().unwrap();
        assert_eq!(
            postgres.psql(&format!("SELECT {name} = '{value}' FROM bookings")),
            "t",
            "{name}"
        );
    }
    for (query, rows) in [
        ("name_th, province, lat, status FROM hotels", "โรงแรมทดสอบ|TH-83|7.88|live"),
        ("allotment, sold FROM inventory ORDER BY night", "50|0\n50|1\n50|1\n50|0"),
        ("count(*), min(price_minor), min(currency) FROM rate_plan_prices", "5|150000|THB"),
        ("nightly_room_minor, service_minor FROM booking_items", "{150000,150000}|30000"),
        (
            "status, total_minor = amount_minor FROM holds JOIN payments USING (booking_id)",
            "confirmed|t",
        ),
        ("role, length(profile_sealed) > 0 FROM users", "guest|t"),
        (
            "subject_id FROM audit_log JOIN idempotency_keys USING (position) WHERE type ~ '^book'",
            &id,
        ),
    ] {
        assert_eq!(postgres.psql(&format!("SELECT {query}")), rows, "{query}");
    }
    postgres.administer("ALTER DATABASE holdfast SET bytea_output = escape");
    let dump = postgres.run("pg_dump", &["holdfast"]).unwrap();
    assert!(["Test Guest", "guest@test", "pim@"].iter().all(|it| !dump.contains(it)));

    postgres.psql("DELETE FROM users");
    assert!(nodes.call(1, &["mirror", "verify"]).is_err());
    nodes.call(1, &["mirror", "resync"]).unwrap();
    verify(&nodes, 1);
    let audit = nodes.client(1, "admin").get("/v1/admin/audit?type=mirror.resynchronised").await;
    assert!(audit.unwrap().ok::<Value>().unwrap().to_string().contains("requested"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn another_node_takes_over_from_a_runner_that_is_frozen_or_killed() {
    let postgres = Postgres::start();
    let (mut nodes, hotel) = cluster(3, &postgres.section()).await;
    for signal in ["STOP", "KILL"] {
        let mut runner = 0;
        until("a node runs the mirror", async || {
            runner = status(&nodes, 1)["runner"].as_u64().unwrap_or(0);
            runner > 0
        })
        .await;
        let other = runner % 3 + 1;
        let partner = nodes.client(other, "partner");
        hotel.book(&partner, &format!("before-{signal}"), 0).await;
        nodes.up[&runner].signal(signal);
        let is_replaced = |by: Option<u64>| by.is_some_and(|node| node != runner);
        until("another node takes over", async || {
            is_replaced(status(&nodes, other)["runner"].as_u64())
                && is_replaced(nodes.leader_of(other))
        })
        .await;
        hotel.book(&partner, &format!("after-{signal}"), 1).await;
        verify(&nodes, other);
        if signal == "STOP" {
            nodes.up[&runner].signal("CONT");
        } else {
            nodes.up.remove(&runner);
            nodes.start(runner);
        }
        nodes.all_ready().await;
    }
    assert_eq!(
        postgres.psql("SELECT count(*) FROM audit_log WHERE type = 'booking.confirmed'"),
        "4"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: needs PostgreSQL"]
async fn tls_needs_a_certificate_that_the_node_trusts() {
    let postgres = Postgres::start();
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let file = |name| postgres.dir().join("data").join(name);
    for (name, pem) in
        [("server.crt", made.cert.pem()), ("server.key", made.signing_key.serialize_pem())]
    {
        std::fs::write(file(name), pem).unwrap();
        std::fs::set_permissions(file(name), PermissionsExt::from_mode(0o600)).unwrap();
        postgres.own(&file(name));
    }
    let only_tls = "local all all trust\nhostssl all all all scram-sha-256\n";
    std::fs::write(file("pg_hba.conf"), only_tls).unwrap();
    postgres.administer("ALTER ROLE holdfast PASSWORD 'papaya'");
    postgres.administer("ALTER SYSTEM SET ssl = on");
    postgres.crash();
    postgres.resume();
    let url = postgres.url().replace('@', ":papaya@");
    let section = format!("\n[mirror]\nurl = \"{url}?sslmode=require\"\nschema = \"user\"\n");
    let (mut nodes, _) = cluster(1, &section).await;
    let refused = status(&nodes, 1).to_string();
    assert!(refused.contains("certificate"), "{refused}");
    assert!(!(refused + &nodes.up.remove(&1).unwrap().said()).contains("papaya"));
    let trusted = ("SSL_CERT_FILE".to_owned(), file("server.crt").display().to_string());
    nodes.environment.insert(1, vec![trusted]);
    nodes.start(1);
    nodes.all_ready().await;
    verify(&nodes, 1);
}
