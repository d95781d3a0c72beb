//! The users and API keys of an organisation.

use futures_util::future::join;
use holdfast_api_types::api_key::ApiKeyDraft;
use holdfast_api_types::organisation::Rank;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;
use holdfast_marketplace::Error;
use holdfast_marketplace::accounts::limits::{API_KEYS_MAX, INVITATION_MS, INVITATIONS_MAX};
use holdfast_marketplace::accounts::users::Affiliation;
use holdfast_marketplace::limits::PENDING_WRITES_MAX;
use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::guest::people::{Device, PASSWORD};
use crate::guest::test_node::{Answer, Caller, TestNode};

const KEYS: &str = "/v1/partner/api-keys";

async fn remove(by: &Device, whom: &Device) -> Answer {
    by.caller.delete(&format!("/v1/partner/users/{}", whom.user["id"].as_str().unwrap())).await
}

/// The addresses of an organisation's open invitations.
async fn invited(owner: &Caller) -> Vec<Value> {
    let open = owner.get("/v1/partner/invitations").await.expect(200).body;
    open["items"].as_array().unwrap().iter().map(|it| it["email"].clone()).collect()
}

/// A key of the partner `chain`, and its id.
async fn api_key(app: &TestNode, scope: &str) -> (Caller, String) {
    let made = app.partner("chain").post(KEYS, scope, &json!({"scopes": [scope]})).await;
    (app.bearer(made.body["key"].as_str().unwrap()), made.id())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_work_on_the_hotels_until_they_are_removed_and_manage_neither_users_nor_keys() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let owner = app.colleague(&app.partner("chain"), "o@example.com", "owner").await;
    let staff = app.colleague(&owner.caller, "s@example.com", "staff").await;
    assert_eq!(staff.caller.get("/v1/hotels").await.body["items"][0]["id"], hotel.id);
    let users = staff.caller.get("/v1/partner/users").await.body;
    assert_eq!([&users["items"][0]["role"], &users["items"][1]["role"]], ["owner", "staff"]);
    for path in [KEYS, "/v1/partner/invitations"] {
        staff.caller.post(path, "k", &json!({})).await.refuses(403, "auth.forbidden");
    }
    remove(&staff, &owner).await.refuses(403, "auth.forbidden");
    let privately = json!({"email": "o@example.com", "password": PASSWORD, "as_guest": true});
    let privately = app.device(app.nobody().auth("token", privately).await);
    app.device(app.refresh(&privately).await).caller.get("/v1/hotels").await.expect(403);
    remove(&owner, &staff).await.expect(204);
    staff.caller.get("/v1/hotels").await.refuses(401, "auth.revoked");
    assert_eq!(app.sign_in("s@example.com", PASSWORD).await.body["user"]["role"], "guest");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_organisation_keeps_an_owner_even_if_two_remove_each_other() {
    let app = TestNode::open().await;
    let (one, partner) = app.founder("one@example.com").await;
    app.admin().post(&format!("/v1/admin/partners/{partner}/approve"), "k", &json!({})).await;
    remove(&one, &one).await.refuses(409, "partner.last_owner");
    let two = app.colleague(&one.caller, "two@example.com", "owner").await;
    join(remove(&one, &two), remove(&two, &one)).await;
    let left = app.admin().get(&format!("/v1/admin/users?partner_id={partner}")).await.body;
    assert_eq!(left["items"].as_array().unwrap().len(), 1);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invitation_does_not_open_an_existing_account() {
    let app = TestNode::open().await;
    let (ann, bob) = (app.register("ann@example.com").await, app.register("bob@example.com").await);
    let endpoint = app.invite(&app.partner("chain"), "ann@example.com", "staff").await;
    let guessed = app.nobody().auth(&endpoint, json!({"password": "a new password"})).await;
    guessed.refuses(401, "auth.invalid_credentials");
    bob.caller.auth(&endpoint, json!({})).await.refuses(422, "field.required");
    let joined = app.device(ann.caller.auth(&endpoint, json!({})).await);
    assert_eq!((&joined.user["id"], &joined.user["role"]), (&ann.user["id"], &json!("partner")));
    ann.caller.auth(&endpoint, json!({})).await.refuses(404, "invitation.not_found");
    let endpoint = app.invite(&app.partner("rival"), "ann@example.com", "owner").await;
    app.nobody().auth(&endpoint, json!({"password": PASSWORD})).await.refuses(409, "user.has_role");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invitation_ends_when_it_is_replaced_or_withdrawn_its_sender_leaves_or_it_expires() {
    let app = TestNode::open().await;
    let (owner, _) = app.founder("one@example.com").await;
    let has_ended = async |endpoint: String| {
        let answer = app.nobody().auth(&endpoint, json!({"password": PASSWORD})).await;
        answer.refuses(404, "invitation.not_found");
    };
    let replaced = app.invite(&owner.caller, "new@example.com", "owner").await;
    let leaving = app.colleague(&owner.caller, "two@example.com", "owner").await;
    let withdrawn = app.invite(&owner.caller, "new@example.com", "staff").await;
    has_ended(replaced).await;
    let open = owner.caller.get("/v1/partner/invitations").await.body;
    let id = open["items"][0]["id"].as_str().unwrap();
    owner.caller.delete(&format!("/v1/partner/invitations/{id}")).await.expect(204);
    has_ended(withdrawn).await;
    let orphaned = app.invite(&leaving.caller, "back@example.com", "owner").await;
    remove(&owner, &leaving).await.expect(204);
    has_ended(orphaned).await;
    let expired = app.invite(&owner.caller, "late@example.com", "staff").await;
    app.wait(INVITATION_MS / 1_000);
    has_ended(expired).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_user_cannot_return_by_an_earlier_invitation() {
    let app = TestNode::open().await;
    let owner = app.partner("chain");
    let staff = app.colleague(&owner, "s@example.com", "staff").await;
    let promotion = app.invite(&owner, "S@example.com", "owner").await;
    staff.caller.auth(&promotion, json!({})).await.refuses(409, "user.has_role");
    let elsewhere = app.invite(&app.partner("rival"), "s@Example.com", "staff").await;
    app.invite(&owner, "other@example.com", "staff").await;
    let id = staff.user["id"].as_str().unwrap();
    owner.delete(&format!("/v1/partner/users/{id}")).await.expect(204);

    let password = json!({"password": PASSWORD});
    app.nobody().auth(&promotion, password.clone()).await.refuses(404, "invitation.not_found");
    assert_eq!(invited(&owner).await, ["other@example.com"]);
    app.nobody().auth(&elsewhere, password).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invitations_do_not_return_with_their_senders_rights() {
    let app = TestNode::open().await;
    let (owner, partner) = app.founder("one@example.com").await;
    let identity = &app.state.accounts;
    let id = owner.user["id"].as_str().unwrap().parse().unwrap();
    let member = |rank| Affiliation::Member(partner.parse().unwrap(), rank);
    let before_demotion = app.invite(&owner.caller, "a@example.com", "owner").await;
    identity.set_role(id, member(Rank::Staff)).await.unwrap();
    identity.set_role(id, member(Rank::Owner)).await.unwrap();
    let password = json!({"password": PASSWORD});
    let accepted = app.nobody().auth(&before_demotion, password.clone()).await;
    accepted.refuses(404, "invitation.not_found");

    let caller = app.device(app.sign_in("one@example.com", PASSWORD).await).caller;
    let before_lock = app.invite(&caller, "b@example.com", "owner").await;
    identity.set_locked(&Principal::operator(), id, true, None).await.unwrap();
    identity.set_locked(&Principal::operator(), id, false, None).await.unwrap();
    app.nobody().auth(&before_lock, password).await.refuses(404, "invitation.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erased_user_cannot_return_even_if_their_address_was_not_verified() {
    let app = TestNode::open().await;
    let (founder, _) = app.founder("one@example.com").await;
    let owner = app.colleague(&founder.caller, "two@example.com", "owner").await.caller;
    let back = app.invite(&owner, "one@example.com", "owner").await;
    app.invite(&founder.caller, "friend@example.com", "owner").await;
    app.invite(&owner, "other@example.com", "staff").await;
    founder.caller.delete("/v1/me").await.expect(204);
    let accepted = app.nobody().auth(&back, json!({"password": PASSWORD})).await;
    accepted.refuses(404, "invitation.not_found");
    assert_eq!(invited(&owner).await, ["other@example.com"]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_api_key_can_do_what_its_scopes_say_and_nothing_else() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let of_hotel = |rest: &str| Request::get(format!("/v1/hotels/{}{rest}", hotel.id));
    let history = format!("/v1/rate-plans/{}/history", hotel.kinds[0].rate_plan);
    let endpoints = [
        ("ari:read", of_hotel("/inventory")),
        ("ari:read", Request::get(history)),
        ("ari:write", Request::post("/v1/ari")),
        ("ari:write", Request::post(format!("/v1/hotels/{}/inventory/import", hotel.id))),
        ("ari:write", Request::post("/v1/imports/uploads")),
        ("bookings:read", of_hotel("/bookings")),
        ("bookings:read", of_hotel("/waitlist")),
        ("bookings:write", Request::post("/v1/holds")),
        ("catalogue:write", Request::post("/v1/hotels")),
        ("any", of_hotel("/room-types")),
        ("none", Request::post(KEYS)),
        ("none", Request::get("/v1/partner/users")),
    ];
    for scope in ["ari:read", "ari:write", "bookings:read", "bookings:write", "catalogue:write"] {
        let (key, _) = api_key(&app, scope).await;
        for (needed, request) in &endpoints {
            let status = key.send(request.clone()).await.status;
            let may = [scope, "any"].contains(needed);
            assert!(
                status != 401 && may == (status != 403),
                "{scope} {}: {status}",
                request.path()
            );
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_api_key_is_shown_for_an_hour_to_retries_alone_and_expires() {
    let app = TestNode::open().await;
    let owner = app.partner("chain");
    let body = json!({"scopes": ["ari:read"], "expires_at": "2027-01-10T12:00:00+07:00"});
    let made = owner.post(KEYS, "k", &body).await.expect(201).body;
    let text = made["key"].as_str().unwrap();
    let wrong = app.bearer(&format!("{}{:032}", &text[..52], 0));
    wrong.get("/v1/hotels").await.refuses(401, "auth.revoked");
    app.wait(3_599);
    assert_eq!(owner.post(KEYS, "k", &body).await.body, made);
    app.wait(1);
    let late = owner.post(KEYS, "k", &body).await.expect(201).body;
    assert_eq!((&late["id"], late.get("key")), (&made["id"], None));
    app.bearer(text).get("/v1/hotels").await.expect(200);
    let listed = &owner.get(KEYS).await.body["items"][0];
    assert_eq!(
        (&listed["last_used_at"], listed.get("key")),
        (&json!("2027-01-10T04:00:00+00:00"), None)
    );
    app.wait(3_600);
    app.bearer(text).get("/v1/hotels").await.refuses(401, "auth.expired");
    owner.post(KEYS, "past", &body).await.refuses(422, "instant.invalid");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn revoking_a_key_ends_its_open_stream() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let (key, id) = api_key(&app, "ari:write").await;
    let stream = Request::post("/v1/ari").content_type("application/x-ndjson");
    let (upload, mut download) = key.slowly(stream).await;
    let mut send = async |seq: u32| {
        let (room_type, night) = (&hotel.kinds[0].room_type, "2027-02-01");
        let line = json!({"seq": seq, "room_type": room_type, "from": night, "to": night, "allotment": seq});
        upload.send(format!("{line}\n")).await.unwrap();
        download.next_json::<Value>().await.unwrap().unwrap()
    };
    assert_eq!(send(1).await["status"], "applied");
    app.partner("chain").delete(&format!("{KEYS}/{id}")).await.expect(204);
    let end = send(2).await;
    assert_eq!(
        (&end["summary"]["code"], &end["summary"]["last_seq"]),
        (&json!("auth.revoked"), &json!(1))
    );
    drop((upload, download));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn keys_and_invitations_are_refused_one_past_their_limits() {
    let app = TestNode::open().await;
    let owner = app.partner("chain");
    for (path, most) in [(KEYS, API_KEYS_MAX), ("/v1/partner/invitations", INVITATIONS_MAX)] {
        for number in 0..=most {
            let body = match path {
                KEYS => json!({"scopes": ["ari:read"]}),
                _ => json!({"email": format!("{number}@example.com"), "role": "staff"}),
            };
            let answer = owner.post(path, &number.to_string(), &body).await;
            answer.expect(if number < most { 201 } else { 409 });
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_began_before_its_owner_was_removed_creates_no_key() {
    let app = TestNode::open().await;
    let (owner, _) = app.founder("one@example.com").await;
    let leaving = app.colleague(&owner.caller, "two@example.com", "owner").await;
    let (identity, tokens) = (&app.state.accounts, app.refresh(&leaving).await.body);
    let admitted = identity.authenticate(tokens["access_token"].as_str().unwrap()).unwrap();
    remove(&owner, &leaving).await.expect(204);
    let draft = ApiKeyDraft { name: String::new(), scopes: Vec::new(), expires_ms: None };
    let late =
        identity.add_api_key(&admitted, &draft, None, Idempotency { key: 1, fingerprint: 1 }).await;
    assert!(matches!(late, Err(Error::Revoked)));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_pending_organisation_can_write_only_so_often() {
    let app = TestNode::open().await;
    let (owner, partner) = app.founder("one@example.com").await;
    let body = json!({"scopes": ["ari:read"]});
    // Each item of a batch counts.
    let batch = || Request::post("/v1/holds/batch").json(&json!({"items": vec![json!({}); 256]}));
    owner.caller.send(batch()).await.expect(200);
    // Of a batch that does not fit, only the request counts.
    owner.caller.send(batch()).await.refuses(403, "partner.pending");
    for _ in 257..PENDING_WRITES_MAX {
        owner.caller.post(KEYS, "k", &body).await.expect(201);
    }
    owner.caller.post(KEYS, "k", &body).await.refuses(403, "partner.pending");
    app.admin().post(&format!("/v1/admin/partners/{partner}/approve"), "k", &json!({})).await;
    owner.caller.post(KEYS, "k", &body).await.expect(201);
    app.close().await;
}
