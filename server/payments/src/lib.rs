//! Payments beyond the request that books: the leader's worker, Stripe, and providers' webhooks.
//!
//! `holdfast_app::payment` decides what is to be done with a booking's money; this crate does it
//! (docs/guides/payments.md). **Invariant:** a provider gets only orders whose intent is in the log.

pub mod inbox;
pub mod limits;
pub mod reports;
pub mod settings;
mod settle;
mod signature;
mod stripe;
mod worker;

pub use settings::Settings;
pub use worker::Worker;
