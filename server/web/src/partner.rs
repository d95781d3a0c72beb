//! The hotels' portal.

pub mod calendar;
pub mod catalogue;
pub mod desk;
