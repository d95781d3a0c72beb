//! Issuers that others have written: moto's Cognito and oidc-provider-mock. Both sign with RS256.

use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::outside::Running;
use serde_json::Value;

use super::{ACCEPTED, ask, open, until};
use crate::api::test_server::{TestServer, key, problem};

fn client(issuer: &Running, app: &TestServer, name: &str) -> Client {
    app.anyone().with_token(&issuer.said[name]).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn access_tokens_of_cognito_open_a_hotel_and_search_hold_book_and_cancel() {
    let cognito = Running::start("cognito");
    let said = &cognito.said;
    let lines = format!(
        "issuer = '{}'\njwks_url = '{}'\naudience = '{}'\naudience_claim = 'client_id'",
        said["issuer"], said["jwks_url"], said["client"],
    );
    let app = open(&lines, |_| {}).await;
    until(&app, &said["guest"], ACCEPTED).await;
    problem(&ask(&app, &said["id_token"]).await, 401, "auth.invalid");
    problem(&ask(&app, &said["of_other_client"]).await, 401, "auth.audience");
    problem(&ask(&app, &said["stranger"]).await, 403, "auth.no_role");
    let [(claims, _), (_, signature)] =
        ["admin", "guest"].map(|it| said[it].rsplit_once('.').unwrap());
    problem(&ask(&app, &format!("{claims}.{signature}")).await, 401, "auth.invalid");

    let [guest, partner, admin] =
        ["guest", "partner", "admin"].map(|it| client(&cognito, &app, it));
    // Its key is known now.
    drop(cognito);
    let hotel = Hotel::open(&partner, &admin, &[2], 3).await;
    problem(&partner.get("/v1/admin/hotels").await.unwrap(), 403, "auth.forbidden");
    let (from, to) = (hotel.night(0), hotel.night(2));
    let search = format!("/v1/search?destination=prv_83&check_in={from}&check_out={to}");
    let found: Value = guest.get(search).await.unwrap().ok().unwrap();
    assert_eq!(found["items"][0]["hotel"]["id"], hotel.id);
    let booking = format!("/v1/bookings/{}", hotel.book(&guest, "a", 0).await);
    assert_eq!(hotel.inventory(&partner).await[&(0, 0)].sold, 1);
    guest.send(&Request::delete(&booking).key(key())).await.unwrap().ok::<Value>().unwrap();
    assert_eq!(guest.get(booking).await.unwrap().field("status").unwrap(), "cancelled");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn tokens_of_a_code_flow_share_hotels_by_their_organisation_claim() {
    let provider = Running::start("code_flow");
    let lines = format!(
        "issuer = '{}'\naudience = '{}'\nrole_claim = 'groups'\n\
         roles = {{ partner = 'hoteliers' }}\norganisation_claim = 'company'",
        provider.said["issuer"], provider.said["client"],
    );
    let app = open(&lines, |_| {}).await;
    until(&app, &provider.said["owner"], ACCEPTED).await;
    let [owner, colleague, rival] =
        ["owner", "colleague", "rival"].map(|it| client(&provider, &app, it));
    let draft = format!("/v1/hotels/{}", app.hotel(&owner).await.id);
    assert_eq!(colleague.get(&draft).await.unwrap().status, 200);
    // Local subjects with the names of the owner and of the company are somebody else.
    for other in [rival, app.partner("owner"), app.partner("andaman")] {
        problem(&other.get(&draft).await.unwrap(), 404, "hotel.not_found");
    }
    app.server.shutdown().await;
}
