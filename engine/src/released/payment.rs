//! The byte format of a payment with its ledger.

use crate::booking::Payment;
use crate::booking::ledger::Ledger;
use crate::codec::by_hand::{DecodeError, Decoder, EncodeError, Encoder, impl_borrow_decode};
use crate::codec::{Decode, Encode};

/// Set in the length of a payment's method if a ledger follows the payment. Without one, the bytes
/// are those that a payment had before ledgers existed.
const HAS_LEDGER: u64 = 1 << 63;
/// The same if a decision follows the ledger.
const HAS_DECISION: u64 = 1 << 62;

impl Encode for Payment {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let Self { intent, method, provider_reference, amount, ledger } = self;
        let flags = match ledger {
            Some(ledger) if ledger.decision.is_some() => HAS_LEDGER | HAS_DECISION,
            Some(_) => HAS_LEDGER,
            None => 0,
        };
        (intent, method.len() as u64 | flags).encode(encoder)?;
        method.bytes().try_for_each(|byte| byte.encode(encoder))?;
        (provider_reference, amount).encode(encoder)?;
        let Some(ledger) = ledger else { return Ok(()) };
        let Ledger { authorised, balance_days, agreed, revision, steps, decision } = &**ledger;
        (authorised, balance_days, agreed, revision, steps).encode(encoder)?;
        decision.iter().try_for_each(|decision| decision.encode(encoder))
    }
}

impl<C> Decode<C> for Payment {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (intent, length): (u128, u64) = Decode::decode(decoder)?;
        let method = (0..length & !(HAS_LEDGER | HAS_DECISION)).map(|_| u8::decode(decoder));
        let method = String::from_utf8(method.collect::<Result<_, _>>()?);
        let method = method.map_err(|error| DecodeError::Utf8 { inner: error.utf8_error() })?;
        let (provider_reference, amount) = Decode::decode(decoder)?;
        let ledger = if length & HAS_LEDGER == 0 {
            if length & HAS_DECISION != 0 {
                return Err(DecodeError::Other("a decision without a ledger"));
            }
            None
        } else {
            let (authorised, balance_days, agreed, revision, steps) = Decode::decode(decoder)?;
            let decision = (length & HAS_DECISION != 0).then(|| Decode::decode(decoder));
            let decision = decision.transpose()?;
            Some(Box::new(Ledger { authorised, balance_days, agreed, revision, steps, decision }))
        };
        Ok(Self { intent, method, provider_reference, amount, ledger })
    }
}

impl_borrow_decode!(Payment);
