//! The PostgreSQL mirror against a real server: whatever fails, it equals the engine afterwards.

mod failures;
mod following;
mod operating;
mod reports;
mod resync;
mod rig;
mod schema;
