//! The HTTP transport: connections, TLS, rate limits, and the middleware around every handler.
//!
//! The handlers are in `holdfast-api`, and the pages in `holdfast-web`. **Invariant:** every public
//! request passes the middleware, so every reply has `Engine-Index` and `traceparent`, and every
//! error is a problem document.

mod address;
mod admission;
pub mod arrival;
pub mod auth;
mod background;
pub mod batch;
pub mod body;
pub mod browser;
pub mod bulk_streams;
pub mod caching;
pub mod compression;
mod confirmed;
mod connection;
pub mod etag;
mod export;
pub mod file_body;
pub mod head;
pub mod idempotency;
pub mod lanes;
pub mod language;
pub mod limits;
pub mod listen;
pub mod middleware;
pub mod observed;
pub mod operations;
pub mod ops_thread;
pub mod origin;
mod pace;
pub mod pages;
pub mod prefer;
pub mod query;
pub mod rate;
pub mod readiness;
mod replayable_body;
pub mod reply;
pub mod reply_queue;
pub mod request_threads;
pub mod routes;
pub mod settings;
pub mod state;
pub mod stream_bounds;
pub mod tls;
pub mod trace;
