//! The PostgreSQL mirror against a real server: whatever fails, it equals the engine afterwards.

#[path = "../../engine/tests"]
mod engine {
    #[allow(dead_code)] // Not all of it is used here.
    pub mod world;
}

mod mirror {
    mod failures;
    mod following;
    mod operating;
    mod reports;
    mod resync;
    mod rig;
    mod schema;
}

use crate::engine::world;
