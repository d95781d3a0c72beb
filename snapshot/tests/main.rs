//! The tests of the file formats, in one binary.

mod backup;
mod cold;
mod feed;
mod format;

#[path = "../../engine/tests"]
mod engine {
    #[allow(dead_code)] // Not all of it is used here.
    pub mod world;
}

use crate::engine::world;
