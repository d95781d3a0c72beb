//! The public API of a real node, over real sockets.
//!
//! One file per part of the contract. Nothing here looks inside the server.

mod ari;
mod audit;
mod audit_copies;
mod auth;
mod batches;
mod catalogue;
mod collector;
mod demo;
mod erasure;
mod events;
mod flash_sale;
mod languages;
mod mail;
mod metrics;
mod names;
pub mod oidc;
mod onboarding;
mod operators;
mod order;
pub mod pages;
mod payments;
pub mod photos;
mod pricing;
mod privacy;
mod problems;
mod promos;
mod queues;
mod read_back;
mod receipts;
mod refusals;
mod rules;
mod saved_searches;
mod sdk;
mod shapes;
pub mod test_server;
mod tools;
mod traces;
pub mod watched;
mod webhooks;

use holdfast_testkit::described;
