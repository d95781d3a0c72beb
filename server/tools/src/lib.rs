//! Programs that talk to a node from outside: a client, demo data, and the replay of published
//! demand.

pub mod ari;
pub mod client;
pub mod demo;
pub mod health;
pub mod limits;
pub mod probe;
pub mod replay;
mod server;
mod table;
