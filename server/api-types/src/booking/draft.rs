//! A request to book after its validation, with the personal data that a booking stores.

use std::borrow::Cow;

use holdfast_engine::codec::{Appended, Encode, Widened};
use holdfast_engine::ids::HoldId;
use serde::{Deserialize, Serialize};

use super::extras::Extras;
use crate::error::Error;
use crate::hold::draft::HoldDraft;
use crate::limits::PERSONAL_BYTES_MAX;
use crate::money::Expected;

/// In the short form of personal data, each is one byte: its position. JSON has no such bytes. Stored: append only.
const ABBREVIATED: [&str; 7] = [
    r#"{"name":""#,
    r#"","email":""#,
    r#"","phone":""#,
    r#"","phone_e164":""#,
    r#"","requests":""#,
    r#"","reads_thai":true"#,
    r#""}"#,
];

/// The guest.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuestData {
    pub name: String,
    /// Empty if the hotel has booked without one.
    pub email: String,
    /// As entered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// In E.164 format without extension, if a numbering plan knows the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone_e164: Option<String>,
}

/// All encrypted data of a booking.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Personal {
    #[serde(flatten)]
    pub guest: GuestData,
    /// Free-text requests to the hotel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requests: Option<String>,
    /// The language of mails, which is that of the request that booked.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reads_thai: bool,
    #[serde(default, skip_serializing_if = "Extras::is_empty")]
    pub extras: Extras,
}

impl std::fmt::Debug for GuestData {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("GuestData")
    }
}

impl std::fmt::Debug for Personal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Personal")
    }
}

impl GuestData {
    /// The meaning, independent of the form; the number's second format adds nothing.
    pub fn meaning(&self) -> impl Encode + use<> {
        (self.name.clone(), self.email.clone(), self.phone.clone())
    }
}

impl Personal {
    /// Checks the limit per booking.
    pub fn check_size(&self) -> Result<(), Error> {
        if self.to_bytes().len() <= PERSONAL_BYTES_MAX {
            Ok(())
        } else {
            Err(Error::PersonalTooLong)
        }
    }

    /// The bytes to encrypt.
    pub fn to_bytes(&self) -> Vec<u8> {
        // Serializing strings cannot fail; an empty text would read as erased.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// The same without most names of fields. Releases before 0.3.0 cannot read it.
    pub fn to_short_bytes(&self) -> Vec<u8> {
        let json = self.to_bytes();
        let mut short = Vec::with_capacity(json.len());
        let mut rest = json.as_slice();
        while let Some((&first, after)) = rest.split_first() {
            let mut all = (0..).zip(ABBREVIATED).take_while(|_| matches!(first, b'{' | b'"'));
            let found =
                all.find_map(|(byte, text)| Some((byte, rest.strip_prefix(text.as_bytes())?)));
            let (byte, after) = found.unwrap_or((first, after));
            short.push(byte);
            rest = after;
        }
        short
    }

    /// Reads both forms.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let mut json = Vec::with_capacity(2 * bytes.len());
        for &byte in bytes {
            match ABBREVIATED.get(usize::from(byte)) {
                Some(text) => json.extend_from_slice(text.as_bytes()),
                None => json.push(byte),
            }
        }
        serde_json::from_slice(&json).ok()
    }
}

/// The data of a request to book.
#[derive(Debug)]
pub struct BookingDraft {
    /// `None` with a `stay`, or if the text is not a valid id.
    pub hold: Option<HoldId>,
    /// The rooms to hold first. It has the expected total.
    pub stay: Option<Box<HoldDraft>>,
    pub personal: Personal,
    pub expected_total: Option<Expected>,
    /// Revive an expired hold at today's price, up to `expected_total`.
    pub revive: bool,
    pub payment: PaymentMeans,
}

/// The payment method.
#[derive(Debug, Clone)]
pub struct PaymentMeans {
    pub method: String,
    /// The provider's token; empty for PromptPay, and for a card that is entered at the provider.
    pub token: String,
    /// Where the provider sends the guest back to, who has then agreed to later charges.
    pub return_url: Option<String>,
}

impl BookingDraft {
    /// What its booking keeps: the names are in the order of the rooms' numbers.
    pub fn personal_by_rooms(&self) -> Cow<'_, Personal> {
        let mut personal = Cow::Borrowed(&self.personal);
        if let Some(stay) = self.stay.as_ref().filter(|_| personal.extras.room_guests.is_some()) {
            personal.to_mut().extras.follow_joined_lines(&stay.lines);
        }
        personal
    }

    /// The meaning of the request; equal if and only if two requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        // A retry may ask for its reply in another language.
        let Personal { guest, requests, extras, reads_thai: _ } = &self.personal;
        // An empty text counts as none.
        let requests = requests.clone().filter(|text| !text.is_empty());
        let total = self.expected_total.as_ref().map(Expected::meaning);
        // Without a return URL, the meaning must stay what releases have stored.
        let PaymentMeans { method, token, return_url } = &self.payment;
        let token =
            return_url.as_ref().map_or_else(|| token.clone(), |url| format!("{token}\n{url}"));
        let payment = (method.clone(), token);
        let rooms = Widened(self.hold, self.stay.as_deref().map(HoldDraft::meaning));
        let released = (rooms, GuestData::meaning(guest), requests, total, self.revive, payment);
        Appended(released, extras.meaning())
    }
}
