//! The server's tests, in one binary so that they are compiled and linked once.
//!
//! Under `cargo test` they share one process, and so its metrics. Those that need another program or a
//! process of their own are ignored, and `./dev ci` runs them: docs/internals/testing.md.

mod api;
mod backup;
mod cli;
mod cluster;
mod compatibility;
mod crash;
mod demo;
mod deploy;
mod faults;
mod formats;
mod guest;
mod hostile;
mod imports;
mod linearizable;
mod mirror;
mod replay;
mod writes;

#[path = "../../engine/tests"]
mod engine {
    #[allow(dead_code, reason = "the engine's own tests use the rest of it")]
    pub mod world;
}

use crate::engine::world;
