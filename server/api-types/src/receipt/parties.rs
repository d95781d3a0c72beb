//! The seller and the buyer on a receipt, and the check of Thai tax ids.
//!
//! A buyer is personal data. **Invariant:** no debug text and no error repeats it.

use holdfast_engine::catalogue;
use holdfast_engine::codec::{Decode, Encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::limits::{ADDRESS_GRAPHEMES_MAX, NAME_GRAPHEMES_MAX};
use crate::problem::Problem;
use crate::text::{Name, Text, check_line};

/// The number of a business's main branch.
pub const HEAD_OFFICE: &str = "00000";

/// Who has paid.
// The layout is stored, encrypted.
#[derive(Clone, Serialize, Deserialize, ToSchema, Encode, Decode)]
#[serde(deny_unknown_fields)]
pub struct Buyer {
    /// A person or a company; 1 to 200 visible characters.
    pub name: String,
    /// One line of 1 to 300 visible characters. A tax invoice needs it.
    pub address: Option<String>,
    pub tax_id: Option<String>,
    /// The branch's number for VAT. Default with a tax id: `00000`, the head office.
    pub branch: Option<String>,
}

/// The business that sells a hotel's rooms, as it is registered for tax.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SellerBody {
    #[schema(value_type = Name)]
    pub name: Text,
    /// Its address, in one line.
    #[schema(value_type = Name)]
    pub address: Text,
    pub tax_id: String,
    pub branch: String,
}

/// A checked [`SellerBody`]. The layout is stored.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Seller {
    pub name: catalogue::Text,
    pub address: catalogue::Text,
    pub tax_id: String,
    pub branch: String,
}

/// The business that sells a hotel's rooms.
#[derive(Debug, Serialize, ToSchema)]
pub struct SellerView {
    pub name: Text,
    /// Its address.
    pub address: Text,
    pub tax_id: String,
    pub branch: String,
}

/// Whom a hotel's next receipts name as their seller.
#[derive(Debug, Serialize, ToSchema)]
pub struct HotelSellerView {
    pub hotel_id: String,
    pub version: u32,
    /// `null` until the hotel's organisation has named one.
    pub seller: Option<SellerView>,
}

impl std::fmt::Debug for Buyer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Buyer")
    }
}

impl Buyer {
    pub(super) fn check(&self, check: &mut Check) -> Self {
        if self.branch.is_some() && self.tax_id.is_none() {
            check.fault("/buyer/tax_id", "field.required", "is needed with a branch");
        }
        let address = self.address.as_deref();
        Self {
            name: check_line("/buyer/name", &self.name, 1..=NAME_GRAPHEMES_MAX, check),
            address: address
                .map(|it| check_line("/buyer/address", it, 1..=ADDRESS_GRAPHEMES_MAX, check)),
            tax_id: self.tax_id.as_deref().map(|it| check_tax_id("/buyer/tax_id", it, check)),
            branch: self.branch.as_deref().map(|it| check_branch("/buyer/branch", it, check)),
        }
    }
}

impl SellerBody {
    pub fn check(&self) -> Result<Seller, Problem> {
        Check::one(|check| Seller {
            name: self.name.check_name("/name", check),
            address: self.address.check_name("/address", check),
            tax_id: check_tax_id("/tax_id", &self.tax_id, check),
            branch: check_branch("/branch", &self.branch, check),
        })
    }
}

impl From<&Seller> for SellerView {
    fn from(seller: &Seller) -> Self {
        Self {
            name: Text::from(&seller.name),
            address: Text::from(&seller.address),
            tax_id: seller.tax_id.clone(),
            branch: seller.branch.clone(),
        }
    }
}

/// The last digit is `(11 − Σ (13 − i) · digit[i] mod 11) mod 10`, over the first twelve.
pub(crate) fn is_tax_id(text: &str) -> bool {
    digits::<13>(text).is_some_and(|[first @ .., last]| {
        let sum: u32 = first.iter().zip((2..=13).rev()).map(|(digit, weight)| digit * weight).sum();
        (11 - sum % 11) % 10 == last
    })
}

/// Returns the digits without the spaces and dashes that group them.
fn check_tax_id(pointer: &str, text: &str, check: &mut Check) -> String {
    let text = text.replace([' ', '-'], "");
    if !is_tax_id(&text) {
        let detail = "must be a Thai tax id: 13 digits, of which the last checks the others";
        check.fault(pointer, "field.invalid", detail);
    }
    text
}

fn check_branch(pointer: &str, text: &str, check: &mut Check) -> String {
    if digits::<5>(text).is_none() {
        check.fault(pointer, "field.invalid", "must be 5 digits, `00000` for the head office");
    }
    text.to_owned()
}

fn digits<const N: usize>(text: &str) -> Option<[u32; N]> {
    text.chars().map(|it| it.to_digit(10)).collect::<Option<Vec<_>>>()?.try_into().ok()
}
