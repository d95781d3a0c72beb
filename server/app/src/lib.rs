//! The use cases: what guests, partners and admins can do, independent of the interface.
//!
//! It owns the way from a validated request to a command and its outcome: permissions, ids, prices,
//! encryption of personal data, payments, and one answer per idempotency key. It knows neither HTTP
//! nor JSON documents.

pub mod app;
pub mod bookings;
pub mod catalogue;
pub mod clock;
pub mod destinations;
pub mod email;
pub mod erasure;
pub mod error;
pub mod events;
pub mod fx;
pub mod gazetteer;
pub mod holds;
pub mod hotel_names;
pub mod idempotency;
pub mod instant;
pub mod jobs;
pub mod inventory;
pub mod limits;
pub mod offers;
pub mod origin;
pub mod outbound;
pub mod partners;
pub mod payment;
pub mod personal;
pub mod principal;
pub mod random;
pub mod refused;
pub mod registry;
pub mod seal;
pub mod search;
pub mod stages;
mod voters;
pub mod waitlist;
pub mod waits;

pub use app::{App, Applied, Done, OnBehalfOf};
pub use error::Error;
