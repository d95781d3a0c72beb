//! The accounts of an issuer's people: teams, roles, locks, and guests without an account.

use holdfast_server::client::{Client, Reply, Request};
use http::Method;
use serde_json::{Value, json};

use super::issuer::{Issuer, Key};
use super::{ACCEPTED, open, until};
use crate::api::test_server::{TestServer, key, problem};
use crate::guest::test_node::merged;

struct Site {
    app: TestServer,
    issuer: Issuer,
    key: Key,
}

impl Site {
    async fn open(lines: &str) -> Self {
        let key = Key::new("a");
        let issuer = Issuer::start(&[&key]);
        let app = open(&format!("{}\n{lines}", issuer.lines()), |_| {}).await;
        until(&app, &issuer.token(&key), ACCEPTED).await;
        Self { app, issuer, key }
    }

    /// Their address is verified, unless `more` says otherwise.
    fn person(&self, name: &str, more: &Value) -> Client {
        let own =
            json!({"sub": name, "email": format!("{name}@example.com"), "email_verified": true});
        let claims = merged(&merged(&self.issuer.claims(), &own), more);
        self.app.anyone().with_token(&self.key.sign(&self.key.header(), &claims)).unwrap()
    }

    /// Returns the path that accepts the invitation.
    async fn invite(&self, owner: &Client, body: &Value) -> String {
        assert_eq!(post(owner, "/v1/partner/invitations", body).await.status, 201);
        let files = std::fs::read_dir(self.app.dir.path().join("outbox")).unwrap();
        let newest = files.map(|file| file.unwrap().path()).max().unwrap();
        let mail = std::fs::read_to_string(newest).unwrap();
        let token = mail.split_whitespace().find(|word| word.starts_with("hfi_")).unwrap();
        format!("/v1/auth/invitations/{token}/accept")
    }
}

async fn post(by: &Client, path: &str, body: &Value) -> Reply {
    by.post(path, &key(), body).await.unwrap()
}

async fn me(by: &Client) -> Value {
    by.get("/v1/me").await.unwrap().ok().unwrap()
}

fn patch(path: &str, body: &Value) -> Request {
    Request::new(Method::PATCH, path).json(body)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_founds_an_organisation_and_its_team_has_roles_removals_and_locks_at_once() {
    let site = Site::open("").await;
    let [ann, bo, eve] = ["ann", "bo", "eve"].map(|name| site.person(name, &json!({})));
    let org = post(&ann, "/v1/partner", &json!({"name": "Sea Group"})).await.field("id").unwrap();
    let admin = site.person("pim", &json!({"cognito:groups": ["admin"]}));
    assert_eq!(
        post(&admin, &format!("/v1/admin/partners/{org}/approve"), &json!({})).await.status,
        200
    );
    let [own, other] = [site.app.hotel(&ann).await.id, site.app.hotel(&ann).await.id];

    let clerk = json!({"email": "bo@example.com", "role": "front_desk", "hotels": [own]});
    let accept = site.invite(&ann, &clerk).await;
    let unverified =
        site.person("mallory", &json!({"email": "bo@example.com", "email_verified": false}));
    for stranger in [&eve, &unverified, &site.app.anyone()] {
        let password = json!({"password": "a long and rare password"});
        problem(&post(stranger, &accept, &password).await, 403, "auth.forbidden");
    }
    assert_eq!(post(&bo, &accept, &json!({})).await.status, 204);
    let bookings =
        async |hotel: &str| bo.get(format!("/v1/hotels/{hotel}/bookings")).await.unwrap().status;
    assert_eq!([bookings(&own).await, bookings(&other).await], [200, 404]);

    let id = me(&bo).await["id"].as_str().unwrap().to_owned();
    let member = format!("/v1/partner/users/{id}");
    assert_eq!(ann.send(&patch(&member, &json!({"role": "staff"}))).await.unwrap().status, 200);
    assert_eq!(bookings(&other).await, 200);
    let invitation = json!({"email": "eve@example.com", "role": "owner"});
    problem(&post(&bo, "/v1/partner/invitations", &invitation).await, 403, "auth.forbidden");
    for (action, status) in [("lock", 401), ("unlock", 200)] {
        assert_eq!(
            post(&admin, &format!("/v1/admin/users/{id}/{action}"), &json!({})).await.status,
            200
        );
        assert_eq!(bo.get("/v1/bookings").await.unwrap().status == 401, status == 401);
        assert_eq!(bookings(&own).await, status);
    }
    assert_eq!(ann.send(&Request::delete(&member)).await.unwrap().status, 204);
    assert_eq!(bookings(&own).await, 403);
    site.app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_role_from_the_claims_ends_with_them_and_an_older_token_changes_nothing_back() {
    let site = Site::open("organisation_claim = 'org'").await;
    let as_partner = json!({"cognito:groups": ["partner"], "org": "sea", "exp": u32::MAX - 1});
    let [ann, bo] = ["ann", "bo"].map(|name| site.person(name, &as_partner));
    let hotel = site.app.hotel(&ann).await.id;
    let listed = me(&bo).await;
    assert_eq!(listed["partner_role"], "owner");
    let member = format!("/v1/partner/users/{}", listed["id"].as_str().unwrap());
    problem(
        &ann.send(&patch(&member, &json!({"role": "staff"}))).await.unwrap(),
        403,
        "auth.forbidden",
    );

    // A token without an address, as Cognito's access tokens are.
    let former = site.person("bo", &json!({"email": null}));
    assert_eq!(former.get(format!("/v1/hotels/{hotel}/bookings")).await.unwrap().status, 403);
    assert_eq!(me(&former).await["role"], "guest");
    assert_eq!(me(&bo).await["role"], "guest");
    let members: Value = ann.get("/v1/partner/users").await.unwrap().ok().unwrap();
    assert_eq!(members["items"].as_array().unwrap().len(), 1);

    assert_eq!(
        me(&site.person("bo", &json!({"email": "new@example.com"}))).await["email"],
        "new@example.com"
    );
    let namesake = site.person("other", &json!({"email": "new@example.com"}));
    problem(&namesake.get("/v1/me").await.unwrap(), 404, "user.not_found");
    site.app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guests_book_without_an_account_only_if_everybody_is_a_guest_and_find_that_booking_later() {
    let closed = Site::open("").await;
    problem(&post(&closed.app.anyone(), "/v1/auth/guest", &json!({})).await, 403, "auth.external");
    closed.app.server.shutdown().await;

    let site = Site::open("everyone_is_guest = true").await;
    let hotel = holdfast_testkit::hotel::Hotel::open(
        &site.app.partner("chain"),
        &site.app.admin(),
        &[9],
        9,
    )
    .await;
    let token = post(&site.app.anyone(), "/v1/auth/guest", &json!({})).await.field("access_token");
    let visitor = site.app.anyone().with_token(&token.unwrap()).unwrap();
    let hold = post(&visitor, "/v1/holds", &hotel.stay(0)).await.field("id").unwrap();
    let order = json!({
        "hold_id": hold, "guest": {"name": "Ann", "email": "ann@example.com"},
        "payment": {"method": "mock", "token": "tok_ok"},
    });
    let booking = post(&visitor, "/v1/bookings", &order).await.field("id").unwrap();
    for (name, status) in [("ann", 200), ("bo", 404)] {
        let person = site.person(name, &json!({}));
        me(&person).await;
        assert_eq!(person.get(format!("/v1/bookings/{booking}")).await.unwrap().status, status);
    }
    site.app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_is_kept_waiting_does_not_outlast_its_users_lock() {
    let site = Site::open("").await;
    let (ann, state) = (site.person("ann", &json!({})), site.app.server.state());
    post(&ann, "/v1/partner", &json!({"name": "Sea Group"})).await;
    let token = site.issuer.token(&site.key);
    let person = state.outside_issuer.as_ref().unwrap().verify(&token).unwrap().unwrap();
    let waiting = state.accounts.principal_of(&person).unwrap();
    let write = || state.app.transact(|transaction| transaction.by_caller(&waiting));
    write().await.unwrap();
    post(&site.app.admin(), &format!("/v1/admin/users/{}/lock", person.account), &json!({})).await;
    assert!(write().await.is_err());
    site.app.server.shutdown().await;
}
