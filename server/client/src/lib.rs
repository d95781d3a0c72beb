//! A client of the API, and the commands that use it: bulk updates, health checks and the probe.

pub mod ari;
pub mod client;
pub mod clock;
pub mod health;
pub mod limits;
pub mod probe;
mod server;
pub mod table;
