//! A client of the API, and the commands that use it: bulk updates and the probe.

pub mod ari;
mod client;
pub mod clock;
pub mod limits;
pub mod probe;
mod server;
pub mod terminal;

pub use self::client::{
    Client, Download, Error, IDEMPOTENCY_KEY, Limits, Observer, Reply, Request, Settled, Upload,
};
