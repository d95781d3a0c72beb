//! Why a receipt or its seller is refused, and the problem that says so.

use crate::problem::Problem;

/// Nothing was changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReceiptError {
    /// The booking's receipts state all of its money.
    NothingNew,
    /// A guest asks for a receipt, and an earlier one was voided.
    ReplacedByHotel,
    /// A bound of one booking's receipts is reached.
    Limit,
    /// A tax invoice could not show baht.
    NoBahtRate,
    /// There is no key to encrypt a buyer with.
    BuyerErased,
    /// This field of a seller has letters that the font of receipts lacks.
    Unprintable { pointer: String },
}

impl From<ReceiptError> for Problem {
    fn from(error: ReceiptError) -> Self {
        match error {
            ReceiptError::NothingNew => Self::conflict(
                "receipt.nothing_new",
                "No money was received for this booking that its receipts do not state. To \
                 correct a receipt, the hotel voids it first.",
            ),
            ReceiptError::ReplacedByHotel => Self::conflict(
                "receipt.voided",
                "The hotel has voided a receipt of this booking; ask the hotel to replace it.",
            ),
            ReceiptError::Limit => Self::conflict(
                "receipt.limit",
                "This booking has too many receipts, or is too old for another one.",
            ),
            ReceiptError::NoBahtRate => Self::conflict(
                "receipt.no_rate",
                "A tax invoice must show baht, and there is no exchange rate for this currency. \
                 Ask the marketplace to set one, or leave out the address for a plain receipt.",
            ),
            ReceiptError::BuyerErased => {
                let detail = "must be left out, because the guest was erased";
                Self::field("/buyer", "field.unexpected", detail)
            }
            ReceiptError::Unprintable { pointer } => {
                let detail = "must be sent in Thai or Latin letters, which a receipt can print";
                Self::field(&pointer, "text.forbidden_character", detail).of_request()
            }
        }
    }
}
