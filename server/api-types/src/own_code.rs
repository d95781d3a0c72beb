//! The hotel's own code for a room type or a rate plan, in a request.

use bincode::enc::Encoder;
use bincode::error::EncodeError;
use holdfast_engine::codec::Encode;

use crate::check::Check;
use crate::limits::CODE_GRAPHEMES_MAX;
use crate::text::check_line;

pub(crate) fn check_code(code: Option<&str>, check: &mut Check) {
    check_line("/code", code.unwrap_or_default(), 0..=CODE_GRAPHEMES_MAX, check);
}

/// The meaning of a request that may have a code. Without one, it has the bytes that it has in
/// releases that know no codes.
pub(crate) struct WithCode<T> {
    rest: T,
    code: String,
}

impl<T> WithCode<T> {
    pub(crate) fn new(rest: T, code: Option<&str>) -> Self {
        Self { rest, code: code.unwrap_or_default().trim().to_owned() }
    }
}

impl<T: Encode> Encode for WithCode<T> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        self.rest.encode(encoder)?;
        if self.code.is_empty() { Ok(()) } else { self.code.encode(encoder) }
    }
}
