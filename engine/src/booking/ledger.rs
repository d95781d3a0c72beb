//! The ledger of a booking: every movement of money after its authorisation.
//!
//! The server decides which steps to take; the engine keeps them and adds them up. **Invariant**:
//! the amount of a [`Payment`] with a ledger is [`Ledger::paid`].

use super::{Booking, Payment, Status};
use crate::civil::{LogTimeMs, Night};
use crate::codec::by_hand::{DecodeError, Decoder, EncodeError, Encoder, impl_borrow_decode};
use crate::codec::{Decode, Encode};
use crate::limits::{PAYMENT_STEPS_MAX, PROVIDER_REFERENCE_BYTES_MAX};
use crate::money::Amount;

/// What a step does. The tags of this and [`State`] are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Kind {
    /// Takes what was authorised at booking, or a part of it.
    Capture,
    /// Takes more: after a change, for a fee, or the balance after a deposit.
    Charge,
    Refund,
    /// The guest's bank takes money back.
    Dispute,
}

/// How far a step is. A dispute is pending while it is open, and has failed if the hotel won it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum State {
    Pending,
    Done,
    Failed,
}

/// One movement of money.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Step {
    pub kind: Kind,
    pub state: State,
    /// Minor units, at least 0.
    pub amount: Amount,
    /// For a refund by the provider: the number of the step whose money it returns.
    pub of: Option<u8>,
    /// The money moved outside any provider, and somebody has said so.
    pub by_hand: bool,
    /// The provider's own reference; empty if there is none yet, or if it is the payment's.
    pub reference: String,
    /// When it was last recorded. Apply sets this and the next two.
    pub at_ms: LogTimeMs,
    /// The version of the booking when it was first recorded.
    pub first_version: u32,
    /// The same when it was last recorded.
    pub last_version: u32,
}

/// The steps of one booking, numbered from 0.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Ledger {
    /// What was authorised at booking, minor units.
    pub authorised: Amount,
    /// The rest of the total is due this many days before check-in; `None`: at the hotel.
    pub balance_days: Option<u16>,
    /// The most that the card may have paid, since somebody else than the guest changed the stay.
    pub agreed: Option<Amount>,
    /// Rises with every change.
    pub revision: u32,
    pub steps: Vec<Step>,
}

impl Kind {
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Capture => "capture",
            Self::Charge => "charge",
            Self::Refund => "refund",
            Self::Dispute => "dispute",
        }
    }

    /// Whether the guest pays.
    #[must_use]
    pub const fn takes(self) -> bool {
        matches!(self, Self::Capture | Self::Charge)
    }
}

impl Step {
    /// A step of the provider, as it is sent to the log.
    #[must_use]
    pub const fn new(kind: Kind, state: State, amount: Amount) -> Self {
        Self {
            kind,
            state,
            amount,
            of: None,
            by_hand: false,
            reference: String::new(),
            at_ms: LogTimeMs(0),
            first_version: 0,
            last_version: 0,
        }
    }

    pub(crate) fn is_valid(&self) -> bool {
        self.amount >= Amount::ZERO && self.reference.len() <= PROVIDER_REFERENCE_BYTES_MAX
    }
}

impl Ledger {
    #[must_use]
    pub const fn new(authorised: Amount, balance_days: Option<u16>) -> Self {
        Self { authorised, balance_days, agreed: None, revision: 0, steps: Vec::new() }
    }

    /// What the guest has paid and not got back, at least 0. Pending steps count, and so does the
    /// authorisation until its capture is recorded: a fee or refund that is calculated meanwhile
    /// must not move the same money again.
    #[must_use]
    pub fn paid(&self) -> Amount {
        let is_captured = self.steps.iter().any(|step| step.kind == Kind::Capture);
        let first = if is_captured { Amount::ZERO } else { self.authorised };
        let counted = self.steps.iter().filter(|step| step.state != State::Failed);
        let add = |sum: Amount, step: &Step| {
            sum.saturating_add(if step.kind.takes() {
                step.amount
            } else {
                step.amount.saturating_neg()
            })
        };
        counted.fold(first, add).max(Amount::ZERO)
    }
}

impl Payment {
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        self.ledger.as_ref().map_or(&[], |ledger| &ledger.steps)
    }

    /// What was authorised at booking.
    #[must_use]
    pub fn authorised(&self) -> Amount {
        self.ledger.as_ref().map_or(self.amount, |ledger| ledger.authorised)
    }

    /// See [`Ledger::revision`].
    #[must_use]
    pub fn revision(&self) -> u32 {
        self.ledger.as_ref().map_or(0, |ledger| ledger.revision)
    }

    /// What the guest has paid by the steps that are done, before refunds.
    #[must_use]
    pub fn captured(&self) -> Amount {
        self.sum(|step| step.kind.takes() && step.state == State::Done)
    }

    /// The sum of the refunds that are done.
    #[must_use]
    pub fn refunded(&self) -> Amount {
        self.sum(|step| step.kind == Kind::Refund && step.state == State::Done)
    }

    /// The sum of the disputes that are open or lost.
    #[must_use]
    pub fn disputed(&self) -> Amount {
        self.sum(|step| step.kind == Kind::Dispute && step.state != State::Failed)
    }

    fn sum(&self, counts: impl Fn(&Step) -> bool) -> Amount {
        let counted = self.steps().iter().filter(|step| counts(step));
        counted.fold(Amount::ZERO, |sum, step| sum.saturating_add(step.amount))
    }

    /// Whether its ledger is within bounds, and adds up to its amount.
    pub(crate) fn has_valid_ledger(&self) -> bool {
        self.ledger.as_ref().is_none_or(|ledger| {
            ledger.steps.len() <= PAYMENT_STEPS_MAX
                && ledger.steps.iter().all(Step::is_valid)
                && ledger.paid() == self.amount
        })
    }
}

impl Booking {
    /// The date at the hotel from which the whole total is due; `None` if the rest is paid there.
    #[must_use]
    pub fn balance_due_on(&self) -> Option<Night> {
        Some(self.terms.check_in.minus(self.payment.ledger.as_ref()?.balance_days?))
    }

    /// What the guest has to pay now or, if negative, gets back. `is_balance_due` says whether
    /// [`Self::balance_due_on`] has come; then all is owed, with what changes have retained.
    #[must_use]
    pub fn owed(&self, is_balance_due: bool) -> Amount {
        if let Status::Cancelled(ended) | Status::NoShow(ended) = self.status {
            return ended.fee.saturating_sub(self.payment.amount);
        }
        let balance = self.balance();
        let all = self.terms.total.max(self.fee_floor).saturating_sub(self.payment.amount);
        if is_balance_due { all } else { balance.due.saturating_sub(balance.refund) }
    }

    /// The booking as the command that made its version returned it: without what has happened to
    /// its payment since.
    #[must_use]
    pub fn as_changed(&self) -> Self {
        let mut booking = self.clone();
        let Some(ledger) = &mut booking.payment.ledger else { return booking };
        ledger.steps.retain(|step| step.first_version < self.version);
        for step in ledger.steps.iter_mut().filter(|step| step.last_version == self.version) {
            (step.state, step.reference) = (State::Pending, String::new());
        }
        booking.payment.amount = ledger.paid();
        booking
    }
}

/// Set in the length of a payment's method if a ledger follows the payment. Without one, the bytes
/// are those that a payment had before ledgers existed.
const HAS_LEDGER: u64 = 1 << 63;

impl Encode for Payment {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        let Self { intent, method, provider_reference, amount, ledger } = self;
        let flag = if ledger.is_some() { HAS_LEDGER } else { 0 };
        (intent, method.len() as u64 | flag).encode(encoder)?;
        method.bytes().try_for_each(|byte| byte.encode(encoder))?;
        (provider_reference, amount).encode(encoder)?;
        ledger.iter().try_for_each(|ledger| ledger.encode(encoder))
    }
}

impl<C> Decode<C> for Payment {
    fn decode<D: Decoder<Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let (intent, length): (u128, u64) = Decode::decode(decoder)?;
        let method = (0..length & !HAS_LEDGER).map(|_| u8::decode(decoder));
        let method = String::from_utf8(method.collect::<Result<_, _>>()?);
        let method = method.map_err(|error| DecodeError::Utf8 { inner: error.utf8_error() })?;
        let (provider_reference, amount) = Decode::decode(decoder)?;
        let ledger = (length & HAS_LEDGER != 0).then(|| Decode::decode(decoder)).transpose()?;
        Ok(Self { intent, method, provider_reference, amount, ledger })
    }
}

impl_borrow_decode!(Payment);
