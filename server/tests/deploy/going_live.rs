//! The guide to going live: one node as `holdfast init` sets it up, behind nginx with TLS.
//!
//! **Invariant:** a person opens only the home page and the links of their own mails and pages,
//! and sends only the forms of those pages. With an external issuer, only signing in differs.

mod accounts;
mod html;
mod journey;
mod person;
mod site;

use holdfast_client::Request;
use serde_json::json;

use self::accounts::{Accounts, Cognito};
use self::site::Site;
use crate::deploy::plain;

const ADMIN: &str = "pim@example.com";
const OWNER: &str = "owner@example.com";
const DESK: &str = "desk@example.com";
const GUEST: &str = "ann@example.com";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs a proxy and Python"]
async fn from_init_to_a_guest_who_has_paid_by_promptpay_and_is_refunded() {
    let mut site = Box::pin(Site::start(Accounts::Local)).await;
    Box::pin(journey::from_sign_up_to_refund(&mut site)).await;

    let mut site = site.restarted();
    let node = plain(site.server.url().replace("http://", ""));
    let forgot = Request::post("/v1/auth/password/forgot").json(&json!({"email": ADMIN}));
    assert_eq!(node.send(&forgot).await.unwrap().status, 202);
    site.link(ADMIN, "Reset").await;
    assert!(!site.server.said().contains("first admin"), "a used link is not mailed again");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs a proxy and Python"]
async fn the_same_journey_passes_with_an_issuer_and_the_settings_that_terraform_makes() {
    let accounts = Accounts::External(Box::new(Cognito::start()));
    let mut site = Box::pin(Site::start(accounts)).await;
    Box::pin(journey::from_sign_up_to_refund(&mut site)).await;
}
