//! The PostgreSQL mirror: a copy of the state for reporting tools.
//!
//! It follows the change feed. No request of a guest waits for it.
