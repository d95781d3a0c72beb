//! The records of receipts in the registry. Their layouts are stored.
//!
//! **Invariant:** nothing about a buyer is here unless it is encrypted with the guest's key.

use bincode::{Decode, Encode};
use holdfast_api_types::receipt::{CreditReason, Purpose, Reason, ReceiptId, Seller};
use holdfast_engine::Principal;
use holdfast_engine::booking::Sealed;
use holdfast_engine::catalogue::Text;
use holdfast_engine::civil::{LogTimeMs, Night};
use holdfast_engine::ids::{BookingId, HotelId, HotelIx, PartnerId};
use holdfast_engine::money::{Amount, Currency};

use crate::receipts::limits::RECEIPT_MS_KEPT;
use crate::registry::{Row, Table};

/// Rooms, service charge, VAT and provincial fee, in minor units.
pub type Parts = [Amount; 4];

/// A receipt or, with a [`Credit`], a credit note. Its amounts are at least 0. Stored by its id, which
/// [`id_of`] makes.
#[derive(Debug, Clone)]
pub struct Receipt {
    pub id: u128,
    pub booking: BookingId,
    /// Who made the booking, and so may read this.
    pub owner: Principal,
    pub issued_ms: LogTimeMs,
    /// When the last of its money came. Needs [`holdfast_engine::Feature::PaymentClaims`].
    pub paid_ms: Option<LogTimeMs>,
    /// The id of a [`Letterhead`].
    pub letterhead: u128,
    /// A [`holdfast_api_types::receipt::Buyer`]; `None` if the guest was erased before.
    pub buyer: Option<Sealed>,
    pub is_tax_invoice: bool,
    pub purpose: Purpose,
    pub nights: (Night, Night),
    pub currency: Currency,
    /// They add up to the first of `parts`.
    pub items: Vec<Item>,
    pub parts: Parts,
    /// Numbers of voided receipts.
    pub replaces: Vec<u32>,
    pub voided: Option<Voided>,
}

holdfast_engine::stored!(Receipt { id, booking, owner, issued_ms, letterhead } tagged { 1 => paid_ms }
    { buyer, is_tax_invoice, purpose, nights, currency, items, parts, replaces, voided });

/// Rooms of one type; without them, a fee.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// `None` if the rooms have all nights of the receipt.
    pub nights: Option<u16>,
    /// Their number, and the name of their type.
    pub rooms: Option<(u16, Text)>,
    pub amount: Amount,
}

holdfast_engine::stored!(Item {} tagged { 1 => nights } { rooms, amount });

#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Voided {
    pub at_ms: LogTimeMs,
    pub reason: Reason,
    /// The number of the booking's next receipt.
    pub replaced_by: Option<u32>,
}

/// What only some documents say. Stored by the id of its [`Receipt`], from rules 2 on.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Supplement {
    pub credit: Option<Credit>,
    pub baht: Option<Baht>,
    pub until_ms: Option<LogTimeMs>,
}

/// What a credit note says about the receipt that it corrects.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct Credit {
    pub receipt: u128,
    pub receipt_issued_ms: LogTimeMs,
    /// The receipt's parts, less its earlier credit notes.
    pub before: Parts,
    pub reason: CreditReason,
}

/// A document's amounts in satang, and their reference rate.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Baht {
    pub total: Amount,
    pub vat: Amount,
    /// Baht for one major unit, as a decimal.
    pub rate: String,
    pub date: Night,
    pub source: String,
}

/// The ids of a booking's receipts and credit notes, oldest first. Stored by the booking's id.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct OfBooking {
    pub ids: Vec<u128>,
    pub until_ms: Option<LogTimeMs>,
}

/// The number of a hotel's last receipt. Stored by the hotel's id, for ever.
#[derive(Debug, Clone, Copy, Default, Encode, Decode)]
pub struct LastNumber(pub u32);

/// What a hotel has said about its seller. Stored by the hotel's id.
#[derive(Debug, Clone, Encode, Decode)]
pub struct OfHotel {
    pub version: u32,
    /// The organisation that had the hotel then.
    pub partner: PartnerId,
    pub seller: Seller,
}

/// What many receipts of a hotel say alike. Stored by a digest of `head`, so it never changes.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Letterhead {
    pub head: Head,
    pub until_ms: LogTimeMs,
}

#[derive(Debug, Clone, Encode, Decode)]
pub struct Head {
    pub hotel: Text,
    /// IANA name.
    pub zone: String,
    pub seller: Option<Seller>,
}

/// Ids sort by hotel, then by number. `tail` is 48 random bits and the Raft group.
pub fn id_of(hotel: HotelIx, number: u32, tail: u64) -> u128 {
    u128::from(hotel.0) << 96 | u128::from(number) << 64 | u128::from(tail)
}

pub const fn hotel_of(id: u128) -> HotelIx {
    HotelIx((id >> 96) as u32)
}

pub const fn number_of(id: u128) -> u32 {
    (id >> 64) as u32
}

impl Row for Receipt {
    type Id = ReceiptId;
    const TABLE: Table = Table::Receipts;
    const IS_ARCHIVED: bool = true;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.issued_ms + RECEIPT_MS_KEPT)
    }
}

impl Row for Supplement {
    type Id = ReceiptId;
    const TABLE: Table = Table::ReceiptSupplements;
    const IS_ARCHIVED: bool = true;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        self.until_ms
    }
}

impl Row for OfBooking {
    type Id = BookingId;
    const TABLE: Table = Table::ReceiptLists;
    const IS_ARCHIVED: bool = true;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        self.until_ms
    }
}

impl Row for LastNumber {
    type Id = HotelId;
    const TABLE: Table = Table::ReceiptNumbers;
}

impl Row for OfHotel {
    type Id = HotelId;
    const TABLE: Table = Table::Sellers;
}

impl Row for Letterhead {
    type Id = u128;
    const TABLE: Table = Table::Letterheads;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.until_ms)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::receipt::Buyer;
    use holdfast_engine::codec::{decode, encode};

    use super::*;

    #[test]
    fn stored_receipts_stay_readable() {
        let tables = [
            Receipt::TABLE,
            OfBooking::TABLE,
            LastNumber::TABLE,
            OfHotel::TABLE,
            Letterhead::TABLE,
        ];
        assert_eq!(tables.map(|it| it as u8), [42, 43, 44, 45, 46]);
        let sealed = Some((5u128, 6u128, vec![7u8]));
        let first = (1u128, 2u128, Principal::Guest(9), 3u64, 4u128, sealed, true, 2u32);
        let items = vec![(Some((2u16, "ก", "a")), Amount(10))];
        let parts = [10, 11, 12, 13].map(Amount);
        let voided = Some((14u64, 1u32, Some(15u32)));
        let rest = ((Night(1), Night(2)), Currency::THB, items, parts, vec![8u32], voided);
        let receipt: Receipt = decode(&encode(&(first, rest))).unwrap();
        assert_eq!((receipt.id, receipt.issued_ms.0, receipt.letterhead), (1, 3, 4));
        assert_eq!((receipt.purpose, receipt.parts), (Purpose::Cancellation, parts));
        assert_eq!(receipt.voided.unwrap().reason, Reason::WrongSeller);

        let seller = (("ก", "name"), ("ข", "address"), "tax", "branch");
        let kept: Letterhead = decode(&encode(&(("ค", "c"), "zone", Some(seller), 1u64))).unwrap();
        let Seller { name, address, tax_id, .. } = kept.head.seller.unwrap();
        assert_eq!([name.en, address.en, tax_id], ["name", "address", "tax"]);
        assert_eq!(decode::<OfHotel>(&encode(&(3u32, 4u128, seller))).unwrap().version, 3);
        assert_eq!(decode::<OfBooking>(&encode(&(vec![1u128], Some(2u64)))).unwrap().ids, [1]);
        let buyer: Buyer = decode(&encode(&("n", Some("a"), Some("t"), None::<String>))).unwrap();
        assert_eq!([buyer.address.unwrap(), buyer.tax_id.unwrap()], ["a", "t"]);
    }

    #[test]
    fn stored_credit_notes_stay_readable() {
        assert_eq!(Supplement::TABLE as u8, 58);
        let credit = Some((1u128, 2u64, [3, 4, 5, 6].map(Amount), 1u32));
        let baht = Some((Amount(7), Amount(8), "33.5", Night(9), "ECB"));
        let stored: Supplement = decode(&encode(&(credit, baht, Some(10u64)))).unwrap();
        let credit = stored.credit.unwrap();
        assert_eq!((credit.receipt, credit.reason), (1, CreditReason::Chargeback));
        let baht = stored.baht.unwrap();
        assert_eq!((baht.total, baht.vat, baht.rate.as_str()), (Amount(7), Amount(8), "33.5"));
    }
}
