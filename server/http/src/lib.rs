//! The HTTP transport: listeners, connections, and the envelope around every door.
//!
//! The doors themselves are in `holdfast-api`, except for the busiest ones.
//! **Invariant:** everything passes the envelope, so every reply has
//! `Engine-Index` and `traceparent`, and every error is a problem document.

mod address;
mod admission;
pub mod ari;
pub mod arrival;
pub mod auth;
mod background;
pub mod body;
pub mod browser;
pub mod caching;
mod confirmed;
mod connection;
pub mod direct;
pub mod door_threads;
pub mod envelope;
pub mod etag;
mod export;
pub mod head;
pub mod idempotency;
mod kept;
pub mod lanes;
pub mod language;
pub mod limits;
pub mod listen;
pub mod observed;
pub mod operations;
pub mod ops_thread;
pub mod origin;
mod pace;
pub mod pages;
pub mod query;
mod rate;
pub mod recorder;
pub mod reply;
pub mod routes;
pub mod settings;
pub mod state;
pub mod tls;
pub mod trace;
