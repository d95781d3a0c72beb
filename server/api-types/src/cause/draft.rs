//! Who ends or changes a booking, and for which fee, after validation.

use bincode::enc::Encoder;
use bincode::error::EncodeError;
use holdfast_engine::booking::cause::Initiator;
use holdfast_engine::codec::Encode;
use holdfast_engine::money::{Amount, Currency};

/// Minor units. Without a currency, they are of the booking's.
#[derive(Debug, Clone, PartialEq, Eq, Encode)]
pub struct StatedAmount {
    pub amount: Amount,
    pub currency: Option<String>,
}

impl StatedAmount {
    pub fn meaning(&self) -> (Amount, String) {
        (self.amount, self.currency.clone().unwrap_or_default())
    }

    /// `None` if it is in another currency.
    pub fn of(&self, currency: Currency) -> Option<Amount> {
        self.currency.as_deref().is_none_or(|code| code == currency.code()).then_some(self.amount)
    }
}

impl From<Amount> for StatedAmount {
    fn from(amount: Amount) -> Self {
        Self { amount, currency: None }
    }
}

/// What a request says about who pays.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CauseDraft {
    /// `None`: the guest if the caller made the booking, and otherwise the caller's side.
    pub initiator: Option<Initiator>,
    pub fee: Option<StatedAmount>,
    pub expected_fee: Option<StatedAmount>,
    pub reason: Option<String>,
    /// The request gives up the last room. No such request has a key, so this is in no meaning.
    pub is_for_last_room: bool,
}

/// Its part of a request's meaning. An empty draft adds nothing, so that the meaning of a request
/// without these fields is that which earlier builds have stored.
impl Encode for CauseDraft {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        if *self == Self::default() {
            return Ok(());
        }
        (&self.initiator, &self.fee, &self.expected_fee, &self.reason).encode(encoder)
    }
}
