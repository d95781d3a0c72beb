//! The HTTP interface: listeners, the envelope around every door, and the doors by resource.
//!
//! A door parses the request, checks permissions, reads the state or submits one command, and
//! formats the reply. **Invariant:** everything passes the envelope, so every reply has
//! `Engine-Index` and `traceparent`, and every error is a problem document.

mod address;
mod admission;
pub mod api;
mod ari;
mod arrival;
pub mod auth;
mod background;
mod body;
mod browser;
mod caching;
mod confirmed;
mod connection;
mod describe;
mod direct;
mod docs;
pub mod door_threads;
pub mod doors;
mod envelope;
mod etag;
mod head;
mod idempotency;
mod identity;
pub mod inspection;
mod kept;
pub mod lanes;
mod language;
pub mod limits;
pub mod listen;
mod observed;
mod operations;
pub mod ops;
pub mod ops_thread;
mod origin;
mod pace;
pub mod pages;
mod query;
mod rate;
pub mod recorder;
mod reply;
pub mod settings;
pub mod state;
pub mod tls;
mod trace;
