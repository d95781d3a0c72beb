//! Receipts for the money of bookings, and the sellers and buyers that they name (docs/receipts.md).
//!
//! It checks the form of what is sent. What a receipt is for is the documents' decision.

mod parties;

use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

pub use self::parties::{Buyer, HotelSellerView, Seller, SellerBody, SellerView};
use crate::check::Check;
use crate::language::Language;
use crate::money::Money;
use crate::problem::Problem;
use crate::text::Text;
pub use crate::webhook::ids::ReceiptId;

/// A request for a receipt.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReceiptBody {
    /// Who has paid. Default: the booking's guest, by name only.
    pub buyer: Option<Buyer>,
}

/// The end of a receipt.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct VoidBody {
    /// It is printed on the receipt.
    pub reason: Reason,
}

/// Why a receipt is void.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema, Encode, Decode)]
#[serde(rename_all = "snake_case")]
#[schema(as = VoidReason)]
pub enum Reason {
    WrongBuyer,
    WrongSeller,
    AmountChanged,
    IssuedInError,
}

/// What the money was for: the whole stay, a part such as a deposit, or the fee of a cancellation
/// or a no-show.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema, Encode, Decode)]
#[serde(rename_all = "snake_case")]
#[schema(as = ReceiptPurpose)]
pub enum Purpose {
    Stay,
    PartOfStay,
    Cancellation,
    NoShow,
}

/// Whether a receipt counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ReceiptStatus)]
pub enum Status {
    Issued,
    Voided,
}

/// A form of a receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    Json,
    Html,
    Pdf,
}

/// The query of one receipt.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ReadParams {
    /// Takes precedence over `Accept`. Default `json`.
    #[param(inline)]
    pub format: Option<Format>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// The query of a hotel's receipts.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ListParams {
    /// Only receipts with a higher number.
    pub after_number: Option<u32>,
    /// Page size, 1 to 200. Default 50.
    pub limit: Option<usize>,
    /// `next_cursor` of the previous page.
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// A receipt. `net + service_charge + provincial_fee + vat = total`.
#[derive(Debug, Serialize, ToSchema)]
pub struct ReceiptView {
    #[schema(example = "rct_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// Counts the hotel's receipts from 1, without a gap.
    pub number: u32,
    pub status: Status,
    /// Whether it is a tax invoice too: the hotel charges VAT and has named its seller, and the
    /// buyer has an address.
    pub tax_invoice: bool,
    /// When it was issued, in the hotel's time.
    #[schema(format = DateTime)]
    pub issued_at: String,
    pub hotel_id: String,
    /// The hotel's name then.
    pub hotel_name: Text,
    /// The hotel's seller then; `null` if it had named none.
    pub seller: Option<SellerView>,
    /// Who has paid; `null` once the guest is erased.
    pub buyer: Option<Buyer>,
    pub booking_id: String,
    /// The booking's short reference.
    pub booking_reference: String,
    pub check_in: String,
    pub check_out: String,
    /// What the money was for.
    pub purpose: Purpose,
    /// The rooms by line of the booking, and a fee. They add up to `net`.
    #[schema(max_items = 17)]
    pub lines: Vec<ItemView>,
    /// After discounts, before service charge and taxes.
    pub net: Money,
    /// The service charge.
    pub service_charge: Money,
    /// The provincial fee.
    pub provincial_fee: Money,
    /// Value added tax.
    pub vat: Money,
    /// The money that was received.
    pub total: Money,
    /// The total in Thai words; `null` unless it is in baht.
    pub total_in_words: Option<String>,
    /// The numbers of the voided receipts that it replaces.
    #[schema(max_items = 16)]
    pub replaces: Vec<u32>,
    /// `null` while it counts.
    pub voided: Option<VoidView>,
}

/// Rooms of one type, or a fee.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = ReceiptLine)]
pub struct ItemView {
    /// The room type's name then; `null` for a fee.
    pub room_type_name: Option<Text>,
    /// The number of rooms; `null` for a fee.
    pub rooms_booked: Option<u16>,
    /// After discounts, before service charge and taxes.
    pub net: Money,
}

/// How a receipt was voided.
#[derive(Debug, Serialize, ToSchema)]
pub struct VoidView {
    /// When, in the hotel's time.
    #[schema(format = DateTime)]
    pub at: String,
    /// Why.
    pub reason: Reason,
    /// The number of the booking's next receipt; `null` until there is one.
    pub replaced_by: Option<u32>,
}

impl ReceiptBody {
    pub fn check(&self) -> Result<Option<Buyer>, Problem> {
        Check::one(|check| self.buyer.as_ref().map(|buyer| buyer.check(check)))
    }
}

impl Format {
    pub const fn media_type(self) -> &'static str {
        match self {
            Self::Json => "application/json",
            Self::Html => "text/html",
            Self::Pdf => "application/pdf",
        }
    }

    /// Of those that `Accept` names, the first with the highest weight; otherwise JSON.
    pub fn accepted(accept: &str) -> Self {
        let named = accept.split(',').filter_map(|range| {
            let mut parts = range.split(';').map(str::trim);
            let name = parts.next()?;
            let mut all = [Self::Json, Self::Html, Self::Pdf].into_iter();
            let format = all.find(|it| it.media_type().eq_ignore_ascii_case(name))?;
            let weight = parts.find_map(|part| part.strip_prefix("q="));
            Some((format, weight.map_or(Some(1.0f32), |it| it.parse().ok())?))
        });
        named.fold((Self::Json, 0.0), |best, next| if next.1 > best.1 { next } else { best }).0
    }
}

impl Problem {
    /// 409: the booking's receipts state all of its money.
    pub fn nothing_new() -> Self {
        let detail = "No money was received for this booking that its receipts do not state. To \
                      correct a receipt, the hotel voids it first.";
        Self::conflict("receipt.nothing_new", detail)
    }

    /// 409 for a guest whose receipt was voided.
    pub fn replaced_by_hotel() -> Self {
        let detail = "The hotel has voided a receipt of this booking; ask the hotel to replace it.";
        Self::conflict("receipt.voided", detail)
    }

    /// 409 at a bound of one booking's receipts.
    pub fn no_more_receipts() -> Self {
        let detail = "This booking has too many receipts, or is too old for another one.";
        Self::conflict("receipt.limit", detail)
    }

    /// 422: there is no key to encrypt a buyer with.
    pub fn buyer_erased() -> Self {
        Self::field("/buyer", "field.unexpected", "must be left out, because the guest was erased")
    }

    /// 422 for letters that the font of receipts lacks.
    pub fn unprintable(pointer: &str) -> Self {
        let detail = "must be sent in Thai or Latin letters, which a receipt can print";
        Self::field(pointer, "text.forbidden_character", detail)
    }
}
