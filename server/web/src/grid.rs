//! A hotel's rooms and prices by night: the calendar, and imports of files.

use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
}
