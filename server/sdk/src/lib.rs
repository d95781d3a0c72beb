//! The Rust client of Holdfast's API. Start with [`Client::builder`].
//!
//! A [`Client`] gathers concurrent holds and bookings into batches, retries with the same
//! idempotency key, and reads its own writes on any node. It runs on Tokio.
//!
//! Everything public here is promised to later releases: docs/reference/compatibility.md.

mod batch;
mod builder;
mod client;
mod error;
mod limits;
mod nodes;
mod random;
mod replies;
mod request;
mod requests;
mod retry;
#[cfg(test)]
mod tests;

pub use builder::Builder;
pub use client::Client;
pub use error::{Error, ErrorKind, Problem};
pub use replies::{Availability, Booking, Hold, Money, Offer, PaymentState, Quote};
pub use request::{Request, Response};
pub use requests::{AvailabilityRequest, BookingRequest, Guest, HoldRequest, Line, Payment};
