//! Payments of real processes that are killed at each step, before and after the provider has acted.

use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::stripe::Stripe;
use http::Method;
use serde_json::{Value, json};

/// One night with service charge and VAT, in satang.
const NIGHT: i64 = 176_550;

struct Rig {
    nodes: Nodes,
    stripe: Stripe,
    hotel: Hotel,
    /// By node.
    guests: Vec<Client>,
}

impl Rig {
    async fn open(voters: u64) -> Self {
        let (stripe, mut nodes) = (Stripe::start(), Nodes::new(usize::try_from(voters).unwrap()));
        let section = toml::to_string(&stripe.section()).unwrap();
        nodes.configure(&format!(
            "[payments]\nproviders = [\"stripe\"]\n[payments.stripe]\n{section}"
        ));
        (1..=voters).for_each(|node| nodes.start(node));
        nodes.all_ready().await;
        let (partner, admin) = (nodes.client(1, "partner"), nodes.client(1, "admin"));
        let hotel = Hotel::open(&partner, &admin, &[9], 9).await;
        let guests = (1..=voters).map(|node| nodes.client(node, "guest")).collect();
        Self { nodes, stripe, hotel, guests }
    }

    /// Repeats a request until it succeeds, as a client does.
    async fn send(guest: &Client, request: &Request) -> Value {
        let mut body = None;
        until(request.path(), async || {
            body = guest.send(request).await.ok().and_then(|reply| reply.ok().ok());
            body.is_some()
        })
        .await;
        body.unwrap()
    }

    /// Sends a request, and kills the leader while the provider has the next operation `on`.
    async fn killed_in(&mut self, (on, when): (&str, &str), request: Request) -> Value {
        let leader = self.nodes.leader().await;
        let guest = self.guests[usize::try_from(leader - 1).unwrap()].clone();
        self.stripe.fault(on, when, "hang").await;
        let kill = async {
            self.stripe.until_one_hangs().await;
            self.nodes.up.remove(&leader).unwrap().kill();
            self.stripe.control("release", json!({})).await;
            if on != "authorise" {
                self.stripe.control("forget", json!({})).await;
            }
            if !self.nodes.up.is_empty() {
                self.nodes.leader().await;
            }
            self.nodes.start(leader);
        };
        tokio::join!(Self::send(&guest, &request), kill).0
    }

    /// Waits for the status; then the provider's sums must be the booking's.
    async fn settled(&self, booking: &Value, status: &str, nights: [i64; 2]) {
        let read = Request::get(format!("/v1/bookings/{}", booking["id"].as_str().unwrap()));
        let mut now = Value::Null;
        until(status, async || {
            now = Self::send(&self.guests[0], &read).await;
            now["version"] == booking["version"] && now["payment"]["status"] == status
        })
        .await;
        let ours =
            ["captured", "refunded"].map(|it| now["payment"][it]["amount"].as_i64().unwrap());
        assert_eq!(ours, nights.map(|nights| nights * NIGHT));
        assert_eq!(self.stripe.books(&now["payment"]["intent"]).await, [0, ours[0], ours[1]]);
    }

    async fn purchase(&self, key: &str) -> Request {
        let hold = Request::post("/v1/holds").key(key).json(&self.hotel.stay(0));
        Request::post("/v1/bookings").key(key).json(&json!({
            "hold_id": Self::send(&self.guests[0], &hold).await["id"],
            "guest": {"name": "Ann", "email": "ann@example.com"},
            "payment": {"method": "stripe", "token": "pm_card_visa"},
        }))
    }

    /// Books, stays a night longer, and cancels; each with a kill.
    async fn stay(&mut self, first: &str, when: &str) {
        let purchase = self.purchase(&format!("{first} {when}")).await;
        let booked = self.killed_in((first, when), purchase).await;
        self.settled(&booked, "captured", [2, 0]).await;
        if first == "authorise" {
            return;
        }
        let path = format!("/v1/bookings/{}", booked["id"].as_str().unwrap());
        let longer = json!({"check_out": self.hotel.night(3)});
        let change = Request::new(Method::PATCH, &path).key("longer").if_match("*").json(&longer);
        let changed = self.killed_in(("charge", when), change).await;
        self.settled(&changed, "captured", [3, 0]).await;
        let cancelled = self.killed_in(("refund", when), Request::delete(&path)).await;
        self.settled(&cancelled, "refunded", [3, 3]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_node_that_is_killed_at_each_step_moves_every_amount_once() {
    let mut rig = Rig::open(1).await;
    for when in ["before", "after"] {
        rig.stay("authorise", when).await;
        rig.stay("capture", when).await;
    }
    assert_eq!(rig.stripe.books(&Value::Null).await, [0, 10 * NIGHT, 6 * NIGHT]);
    rig.nodes.call(1, &["verify"]).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_next_leader_finishes_the_step_whose_answer_the_killed_one_never_got() {
    let mut rig = Rig::open(3).await;
    rig.stay("capture", "after").await;
    assert_eq!(rig.stripe.books(&Value::Null).await, [0, 3 * NIGHT, 3 * NIGHT]);
    rig.nodes.digests_agree().await;
}
