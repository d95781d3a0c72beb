//! The PostgreSQL mirror against a real server: whatever fails, it equals the engine afterwards.

mod analysts;
mod connecting;
mod failures;
mod following;
mod operating;
mod past;
mod pooler;
mod reports;
mod resync;
mod rig;
mod schema;
