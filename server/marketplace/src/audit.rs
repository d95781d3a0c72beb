//! The audit trail, which is kept by `core/`, and who may search it for what.

mod search;

pub use holdfast_marketplace_core::audit::*;

pub(crate) use self::search::search_error;
pub use self::search::{AuditSearch, DOORS};
