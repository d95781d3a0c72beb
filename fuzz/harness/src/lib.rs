//! The fuzz targets: for each reader of outside bytes, what must hold whatever the bytes are.
//!
//! libFuzzer and the property tests call the same functions (docs/internals/testing.md).
//! **Invariant**: a target's result depends on its input alone, so that every failure repeats.

mod ari;
pub mod bodies;
pub mod cold;
pub mod command_codec;
pub mod commands;
pub mod compressed;
pub mod csv;
pub mod feed;
mod input;
pub mod model;
pub mod ndjson;
pub mod peer_frames;
pub mod peer_messages;
mod seed_traffic;
pub mod snapshot;
mod target;
pub mod typed;
pub mod webp;
pub mod workbook;

/// The engine's own test world and oracles.
#[path = "../../../engine/tests"]
#[allow(dead_code)] // Not all of it is used here.
mod engine {
    pub mod world;
    pub mod hostile {
        pub mod besieged;
    }
    pub mod model {
        pub mod both;
        mod naive;
    }
}

use engine::world;
pub use target::{Target, WORDS, folder};
