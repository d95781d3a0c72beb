//! The marketplace's console: approvals, taxes, rates, users, audit and health.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
