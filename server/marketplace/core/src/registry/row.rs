//! A row of the registry: its id, and the versions of its layout.
//!
//! ```text
//! | version + 1, u8 | fields |
//! ```
//!
//! **Invariant:** a row is written in a version that every member can read, and all earlier versions
//! stay readable. docs/internals/add-a-field.md is the guide.

use holdfast_api_types::photo::PhotoId;
use holdfast_api_types::receipt::ReceiptId;
use holdfast_api_types::webhook::WebhookId;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{self, Decode, Encode};
use holdfast_engine::ids::{
    ApiKeyId, BookingId, ChangeId, HotelId, ImportId, InvitationId, PartnerId, SessionId, UserId,
};
use holdfast_engine::registry::Key;
use holdfast_engine::{Feature, Rules};

use super::Table;

/// A record of one table.
pub trait Row: Encode + Decode<()> {
    /// `()` for a table with one row; `u128` for a digest, a composed key or ids of several kinds.
    type Id: RowId;
    const TABLE: Table;

    /// The version of the layout. A row that the engine reads or writes must keep the first.
    const VERSION: u8 = 1;

    /// What the log must have before this version is written. Required after the first version.
    const FEATURE: Option<Feature> = None;

    /// Whether old records move to the archive, where reads by id find them. None may be removed.
    const IS_ARCHIVED: bool = false;

    /// Reads an earlier version: calls [`decode_row`] for the version before, and converts that row.
    fn upgrade(_bytes: &[u8]) -> Result<Self, codec::Error> {
        Err(codec::Error::Malformed("a row of an unknown earlier version".to_owned()))
    }

    /// Converts to the version before, and calls [`encode_row`]. `None` if that would lose something.
    fn downgrade(&self, _rules: Rules) -> Option<Vec<u8>> {
        None
    }

    /// The log time from which it no longer exists.
    fn expires_ms(&self) -> Option<LogTimeMs> {
        None
    }

    fn key(id: Self::Id) -> Key {
        Key { table: Self::TABLE as u8, id: id.to_bits() }
    }
}

/// The first version has the bytes of [`codec::encode`], which the engine reads.
const fn first_byte<R: Row>() -> u8 {
    const { assert!(R::VERSION == 1 || R::FEATURE.is_some(), "a new version needs a feature") };
    R::VERSION + 1
}

/// Encodes a row in the newest version that `rules` allow. `None` if that version cannot hold it.
pub fn encode_row<R: Row>(row: &R, rules: Rules) -> Option<Vec<u8>> {
    if R::FEATURE.is_some_and(|feature| !rules.has(feature)) {
        return row.downgrade(rules);
    }
    let mut bytes = codec::encode(row);
    *bytes.first_mut()? = first_byte::<R>();
    Some(bytes)
}

/// Decodes a row of this or an earlier version, from memory or from the archive.
pub fn decode_row<R: Row>(bytes: &[u8]) -> Result<R, codec::Error> {
    match bytes {
        [] => Err(codec::Error::Empty),
        [first, fields @ ..] if *first == first_byte::<R>() => codec::decode_body(fields),
        [first, ..] if *first < first_byte::<R>() => R::upgrade(bytes),
        _ => Err(codec::Error::Malformed("a row of a later build".to_owned())),
    }
}

/// An id by which rows are stored and sorted.
pub trait RowId: Copy {
    fn to_bits(self) -> u128;

    fn from_bits(bits: u128) -> Self;
}

impl RowId for u128 {
    fn to_bits(self) -> u128 {
        self
    }

    fn from_bits(bits: u128) -> Self {
        bits
    }
}

impl RowId for () {
    fn to_bits(self) -> u128 {
        0
    }

    fn from_bits(_bits: u128) -> Self {}
}

macro_rules! row_ids {
    ($($id:ty),+) => {$(
        impl RowId for $id {
            fn to_bits(self) -> u128 {
                self.0
            }

            fn from_bits(bits: u128) -> Self {
                Self(bits)
            }
        }
    )+};
}

row_ids!(ApiKeyId, BookingId, ChangeId, HotelId, ImportId, InvitationId, PartnerId);
row_ids!(PhotoId, ReceiptId, SessionId, UserId, WebhookId);

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Encode, Decode)]
    struct DeskV1 {
        opens_hour: u8,
    }

    impl Row for DeskV1 {
        type Id = HotelId;
        const TABLE: Table = Table::Contacts;
    }

    #[derive(Debug, PartialEq, Encode, Decode)]
    struct Desk {
        opens_minute: u16,
    }

    impl Row for Desk {
        type Id = HotelId;
        const TABLE: Table = Table::Contacts;
        const VERSION: u8 = 2;
        const FEATURE: Option<Feature> = Some(Feature::NightDesk);

        fn upgrade(bytes: &[u8]) -> Result<Self, codec::Error> {
            let before: DeskV1 = decode_row(bytes)?;
            Ok(Self { opens_minute: u16::from(before.opens_hour) * 60 })
        }

        fn downgrade(&self, rules: Rules) -> Option<Vec<u8>> {
            let opens_hour = u8::try_from(self.opens_minute / 60).ok()?;
            let is_exact = u16::from(opens_hour) * 60 == self.opens_minute;
            if is_exact { encode_row(&DeskV1 { opens_hour }, rules) } else { None }
        }
    }

    #[test]
    fn a_first_version_keeps_its_released_key_and_bytes() {
        let row = DeskV1 { opens_hour: 7 };
        assert_eq!(encode_row(&row, Rules::newest()), Some(codec::encode(&row)));
        assert_eq!(DeskV1::key(HotelId(9)), Key { table: 102, id: 9 });
    }

    #[test]
    fn an_earlier_version_is_upgraded_and_an_unknown_one_is_refused() {
        assert_eq!(decode_row::<Desk>(&[2, 2]).unwrap(), Desk { opens_minute: 120 });
        assert_eq!(decode_row::<Desk>(&[3, 90, 0]).unwrap(), Desk { opens_minute: 90 });
        for bytes in [&[4, 90, 0][..], &[1, 2], &[]] {
            assert!(decode_row::<Desk>(bytes).is_err(), "{bytes:?}");
        }
    }

    #[test]
    fn a_new_version_is_written_only_once_the_log_has_its_feature() {
        let written = |opens_minute, rules| encode_row(&Desk { opens_minute }, rules);
        assert_eq!(written(120, Rules::BASE), Some(vec![2, 2]));
        assert_eq!(written(90, Rules::BASE), None);
        assert_eq!(written(90, Rules::newest()), Some(vec![3, 90, 0]));
    }
}
