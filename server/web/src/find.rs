//! Finding a hotel: the home page, search results, and a hotel with its offers.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
