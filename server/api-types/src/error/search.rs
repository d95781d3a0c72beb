//! Why reference rates cannot be used or set, and the HTTP status of each reason.

use crate::problem::Problem;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SearchError {
    /// A cursor names rates that this node does not have yet.
    RatesNotApplied,
    /// A cursor names rates that are no longer kept.
    RatesExpired,
    /// New rates are of a day that has begun nowhere.
    RatesInFuture,
}

impl From<SearchError> for Problem {
    fn from(error: SearchError) -> Self {
        match error {
            SearchError::RatesNotApplied => Self::behind(),
            SearchError::RatesExpired => {
                let detail = "has expired with its reference rates; start again without a cursor";
                Self::field("?cursor", "cursor.invalid", detail)
            }
            SearchError::RatesInFuture => {
                Self::field("/date", "date.invalid", "must not be in the future")
            }
        }
    }
}
