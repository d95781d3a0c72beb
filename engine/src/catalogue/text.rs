//! Text in the languages of the product.

use bincode::de::Decoder;
use bincode::de::read::Reader;
use bincode::error::DecodeError;

use crate::codec::{Decode, Encode};
use crate::limits::TEXT_BYTES_MAX;

/// The same text in Thai and in English. Either may be empty if the partner gave only one.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode)]
pub struct Text {
    pub th: String,
    pub en: String,
}

impl Text {
    /// Whether both texts are within the size limit.
    #[must_use]
    pub fn fits(&self) -> bool {
        self.th.len() <= TEXT_BYTES_MAX && self.en.len() <= TEXT_BYTES_MAX
    }
}

impl<C> Decode<C> for Text {
    /// As derived, but the standard library checks Thai so slowly that a start would notice.
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        Ok(Self { th: decode_string(decoder)?, en: decode_string(decoder)? })
    }
}

/// Needs a decoder of a slice, as all of [`crate::codec`] are.
fn decode_string(decoder: &mut impl Decoder) -> Result<String, DecodeError> {
    let length = usize::decode(decoder)?;
    decoder.claim_bytes_read(length)?;
    let reader = decoder.reader();
    let Some(bytes) = reader.peek_read(length) else {
        return Err(DecodeError::UnexpectedEnd { additional: length });
    };
    // `simdutf8` leaves less than 64 bytes to the standard library.
    let mut padded = [0; 64];
    let is_short = padded.get_mut(..length).map(|it| it.copy_from_slice(bytes)).is_some();
    let text = simdutf8::basic::from_utf8(if is_short { &padded } else { bytes }).ok();
    let text = text.and_then(|text| text.get(..length)).map(str::to_owned);
    reader.consume(length);
    text.ok_or(DecodeError::Other("not UTF-8"))
}

bincode::impl_borrow_decode!(Text);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{decode, encode};

    #[test]
    fn a_text_of_any_length_is_decoded_unless_it_ends_within_a_letter() {
        let letters = format!("a{}", "ก".repeat(30));
        for length in 0..letters.len() {
            let decoded = decode::<Text>(&encode(&(&letters.as_bytes()[..length], "en")));
            assert_eq!(decoded.ok().map(|text| text.th).as_deref(), letters.get(..length));
        }
    }
}
