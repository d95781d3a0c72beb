//! A partner's catalogue: the organisation, its hotels, room types, rate plans and photos.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
