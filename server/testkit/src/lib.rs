//! What the server's tests share: nodes as processes and in clusters, clients that check every
//! reply against the API description, a hotel to book, and a linearizability checker for histories.
//!
//! A separate crate, so that it is built once for all tests, and optimised.

pub mod beat;
pub mod described;
pub mod history;
pub mod hotel;
pub mod nodes;
pub mod outbox;
pub mod outside;
pub mod receiver;
mod remembered;
pub mod server;
pub mod smtp;
pub mod soak;
pub mod spec;
pub mod stripe;

pub use holdfast_postgres as postgres;
