//! The public API of a real node, over real sockets.
//!
//! One file per part of the contract. Nothing here looks inside the server.

#[path = "doors/ari.rs"]
mod ari;
#[path = "doors/audit.rs"]
mod audit;
#[path = "doors/audit_copies.rs"]
mod audit_copies;
#[path = "doors/auth.rs"]
mod auth;
#[path = "doors/catalogue.rs"]
mod catalogue;
#[path = "doors/collector.rs"]
mod collector;
#[path = "doors/demo.rs"]
mod demo;
#[path = "doors/erasure.rs"]
mod erasure;
#[path = "doors/events.rs"]
mod events;
#[path = "doors/house.rs"]
mod house;
#[path = "doors/languages.rs"]
mod languages;
#[path = "doors/mail.rs"]
mod mail;
#[path = "doors/metrics.rs"]
mod metrics;
#[path = "doors/names.rs"]
mod names;
#[path = "doors/oidc.rs"]
mod oidc;
#[path = "doors/onboarding.rs"]
mod onboarding;
#[path = "doors/operators.rs"]
mod operators;
#[path = "doors/order.rs"]
mod order;
#[path = "doors/pages.rs"]
mod pages;
#[path = "doors/payments.rs"]
mod payments;
#[path = "doors/photos.rs"]
mod photos;
#[path = "doors/pricing.rs"]
mod pricing;
#[path = "doors/privacy.rs"]
mod privacy;
#[path = "doors/problems.rs"]
mod problems;
#[path = "doors/promos.rs"]
mod promos;
#[path = "doors/read_back.rs"]
mod read_back;
#[path = "doors/receipts.rs"]
mod receipts;
#[path = "doors/refusals.rs"]
mod refusals;
#[path = "doors/rules.rs"]
mod rules;
#[path = "doors/saved_searches.rs"]
mod saved_searches;
#[path = "doors/shapes.rs"]
mod shapes;
#[path = "doors/tools.rs"]
mod tools;
#[path = "doors/traces.rs"]
mod traces;
#[path = "doors/watched.rs"]
mod watched;
#[path = "doors/webhooks.rs"]
mod webhooks;

use holdfast_testkit::described;
