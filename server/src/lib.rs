//! The binary `holdfast`: command line, configuration, data directory, and the composition of the
//! other crates.
//!
//! It owns the process. The other crates in this folder own the behaviour; they are re-exported
//! here for the tests and benchmarks.

pub mod allocator;
pub mod cli;
pub mod config;
pub mod data_dir;
mod descriptors;
pub mod limits;
#[cfg_attr(not(target_os = "linux"), path = "memory/absent.rs")]
pub mod memory;
pub mod restore;
pub mod serve;
pub mod telemetry;

pub use holdfast_client as client;
pub use holdfast_demo as demo;
pub use holdfast_demo::replay;
pub use holdfast_http as http;
pub use holdfast_http::{auth, state};
pub use holdfast_images as images;
pub use holdfast_marketplace::{App, clock, payments, random, seal};

/// The backup driver, its places, and restores.
pub mod backup {
    pub use holdfast_backup::*;
    pub use holdfast_blobs as place;

    pub use crate::restore;
}
