//! The pages for guests.

pub mod booking;
pub mod search;
