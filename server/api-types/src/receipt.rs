//! Receipts for the money of bookings, and the sellers and buyers that they name (docs/guides/receipts.md).
//!
//! It checks the form of what is sent. The service layer decides what a receipt is for.

mod parties;

use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

pub(crate) use self::parties::is_tax_id;
pub use self::parties::{Buyer, HEAD_OFFICE, HotelSellerView, Seller, SellerBody, SellerView};
use crate::check::Check;
use crate::fx::FxUsed;
use crate::language::Language;
use crate::money::Money;
use crate::problem::Problem;
use crate::text::Text;
pub use crate::webhook::ids::ReceiptId;

/// A request for a receipt.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReceiptBody {
    /// Who has paid. Default: the buyer of the receipt that it replaces, or else the booking's guest,
    /// by name only.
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

/// A receipt states money that was received, and a credit note takes some of that back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ReceiptKind)]
pub enum Kind {
    Receipt,
    CreditNote,
}

/// Why the hotel no longer has the money: it was refunded, the guest's bank has taken it back, or it
/// never arrived.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema, Encode, Decode)]
#[serde(rename_all = "snake_case")]
pub enum CreditReason {
    Refund,
    Chargeback,
    NotReceived,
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

/// A receipt or a credit note. `net + service_charge + provincial_fee + vat = total`. A credit
/// note's amounts are negative, so the documents that are not void can simply be added up.
#[derive(Debug, Serialize, ToSchema)]
pub struct ReceiptView {
    #[schema(example = "rct_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// Counts the hotel's receipts and credit notes together from 1. Only a restore leaves a gap.
    pub number: u32,
    pub kind: Kind,
    pub status: Status,
    /// Whether it is a tax invoice too: the hotel charges VAT and has named its seller, and the
    /// buyer has an address. For a credit note, whether it corrects a tax invoice.
    pub tax_invoice: bool,
    /// When it was issued, in the hotel's time.
    #[schema(format = DateTime)]
    pub issued_at: String,
    /// When the last of its money came. Credit notes and receipts of earlier releases lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = DateTime, nullable = false)]
    pub paid_at: Option<String>,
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
    /// The money that was received or, if negative, is credited.
    pub total: Money,
    /// The total in Thai words; `null` unless it is in baht.
    pub total_in_words: Option<String>,
    pub in_baht: Option<BahtView>,
    pub corrects: Option<CorrectedView>,
    /// The numbers of the voided documents that it replaces.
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
    /// The nights of the stay; `null` for a fee.
    pub nights: Option<u16>,
    pub unit_price: Option<Money>,
    /// After discounts, before service charge and taxes.
    pub net: Money,
}

/// What a document in another currency is worth in baht.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = ReceiptBaht)]
pub struct BahtView {
    /// Baht for one major unit, as when the tax invoice was issued.
    pub fx: FxUsed,
    /// Value added tax.
    pub vat: Money,
    /// With VAT.
    pub total: Money,
}

/// The receipt that a credit note corrects.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = CorrectedReceipt)]
pub struct CorrectedView {
    /// The receipt's id.
    #[schema(example = "rct_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The receipt's number.
    pub number: u32,
    /// When the receipt was issued, in the hotel's time.
    #[schema(format = DateTime)]
    pub issued_at: String,
    /// Why it is corrected.
    pub reason: CreditReason,
    /// What the receipt stated without VAT, less its earlier credit notes.
    pub value_before: Money,
    /// The same after this credit note.
    pub value_after: Money,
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

impl ReceiptView {
    pub fn is_credit_note(&self) -> bool {
        self.kind == Kind::CreditNote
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
