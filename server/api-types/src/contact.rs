//! How guests find and reach a hotel, and its house rules.

use holdfast_engine::catalogue::{Hotel, Text as StoredText};
use holdfast_engine::codec::{Decode, Encode};

use crate::check::Check;
use crate::hotel::HotelBody;
use crate::limits::STREET_ADDRESS_GRAPHEMES_MAX;
use crate::text::{Text, check_line};
use crate::{email, phone};

/// What is unknown is empty. The layout is stored.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Contact {
    pub address: StoredText,
    pub phone: String,
    pub email: String,
    pub house_rules: StoredText,
}

impl Contact {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// This with the fields of a request. Those that are left out stay, because programs that were
    /// written before these fields replace a hotel without them.
    #[must_use]
    pub fn changed_by(mut self, body: &HotelBody, check: &mut Check) -> Self {
        if let Some(Text { th, en }) = &body.address {
            self.address.th = check_address("/address/th", th, check);
            self.address.en = check_address("/address/en", en, check);
        }
        if let Some(phone) = &body.phone {
            phone.trim().clone_into(&mut self.phone);
            if !self.phone.is_empty() {
                phone::check("/phone", &self.phone, check);
            }
        }
        match body.email.as_deref().map(str::trim) {
            None => {}
            Some("") => self.email.clear(),
            Some(email) => self.email = email::check_new("/email", email, check),
        }
        if let Some(rules) = &body.house_rules {
            self.house_rules = rules.check_description("/house_rules", check);
        }
        self
    }

    /// The body with the fields that are known.
    pub fn put_into(self, body: HotelBody) -> HotelBody {
        let text = |text: &StoredText| Some(Text::from(text)).filter(|it| *it != Text::default());
        HotelBody {
            address: text(&self.address),
            house_rules: text(&self.house_rules),
            phone: Some(self.phone).filter(|it| !it.is_empty()),
            email: Some(self.email).filter(|it| !it.is_empty()),
            ..body
        }
    }

    /// The hotel's name and address in Thai, if it has such an address.
    pub fn for_driver(&self, hotel: &Hotel) -> Option<String> {
        (!self.address.th.is_empty())
            .then(|| format!("{} {}", hotel.draft.name.th, self.address.th))
    }
}

/// An address is often pasted with its line breaks.
fn check_address(pointer: &str, text: &str, check: &mut Check) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    check_line(pointer, &line, 0..=STREET_ADDRESS_GRAPHEMES_MAX, check)
}
