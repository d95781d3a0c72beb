//! The ids of webhooks, of their messages, of receipts and of photos. The engine knows none of
//! them; they have the form of its ids.

use std::fmt;
use std::str::FromStr;

use holdfast_engine::ids::{Error, HoldId};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u128);

        impl fmt::Display for $name {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                out.write_str(&HoldId(self.0).to_string().replacen(HoldId::PREFIX, $prefix, 1))
            }
        }

        impl FromStr for $name {
            type Err = Error;

            fn from_str(text: &str) -> Result<Self, Error> {
                let rest = text.strip_prefix($prefix).ok_or(Error::Prefix($prefix))?;
                let id = [HoldId::PREFIX, rest].concat().parse::<HoldId>();
                id.map(|id| Self(id.0)).or(Err(Error::Digits))
            }
        }
    };
}

id!(/// A photo.
    PhotoId, "pho");
id!(/// A receipt.
    ReceiptId, "rct");
id!(/// A webhook.
    WebhookId, "whk");
id!(/// A message to a webhook, in all its attempts.
    DeliveryId, "dlv");
