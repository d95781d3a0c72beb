//! The hotel's own code for a room type or a rate plan, in a request.

use holdfast_engine::codec::Appended;

use crate::check::Check;
use crate::limits::CODE_GRAPHEMES_MAX;
use crate::text::check_line;

pub(crate) fn check_code(code: Option<&str>, check: &mut Check) {
    check_line("/code", code.unwrap_or_default(), 0..=CODE_GRAPHEMES_MAX, check);
}

/// The meaning of a request that may have a code. Without one, it has the bytes that it has in
/// releases that know no codes.
pub(crate) fn with_code<T>(rest: T, code: Option<&str>) -> Appended<T, String> {
    Appended(rest, code.map(str::trim).filter(|code| !code.is_empty()).map(str::to_owned))
}
