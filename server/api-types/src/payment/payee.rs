//! Who is paid by PromptPay.

use std::str::FromStr;

use holdfast_engine::codec::{Decode, Encode};

use crate::receipt::is_tax_id;

/// Its name in requests.
pub const PROMPTPAY: &str = "promptpay";
/// The name of PromptPay on Stripe's page, which pays the marketplace's account there.
pub const STRIPE_PROMPTPAY: &str = "stripe_promptpay";

/// A Thai mobile number in E.164, such as `+66812345678`, or a tax id of 13 digits.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Payee(String);

/// The text is neither. Nothing is cleaned or guessed: money would go to somebody else.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct InvalidPayee;

impl FromStr for Payee {
    type Err = InvalidPayee;

    fn from_str(text: &str) -> Result<Self, InvalidPayee> {
        let is_valid = match text.as_bytes() {
            [b'+', b'6', b'6', b'6' | b'8' | b'9', rest @ ..] => {
                rest.len() == 8 && rest.iter().all(u8::is_ascii_digit)
            }
            _ => is_tax_id(text),
        };
        if is_valid { Ok(Self(text.to_owned())) } else { Err(InvalidPayee) }
    }
}

impl Payee {
    /// A number that cannot be given to anybody, so that no bank takes its code. For the demo.
    pub fn nobody() -> Self {
        Self("+66000000000".to_owned())
    }

    /// An id as people type it, in the form that is parsed. A mobile number as it is dialled in
    /// Thailand gets the country's code.
    pub fn normalise(typed: &str) -> String {
        let plain = typed.replace([' ', '-'], "");
        let national = plain.strip_prefix('0').filter(|_| plain.len() == "0812345678".len());
        national.map_or_else(|| plain.clone(), |number| format!("+66{number}"))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}
