//! The ledger of a booking: every movement of money after its authorisation.
//!
//! The server decides which steps to take; the engine keeps them and adds them up. **Invariant**:
//! the amount of a [`Payment`] with a ledger is [`Ledger::paid`].

use super::cause::Decision;
use super::{Booking, Payment};
use crate::civil::{LogTimeMs, Night};

use crate::codec::{Decode, Encode};
use crate::limits::{PAYMENT_STEPS_MAX, PROVIDER_REFERENCE_BYTES_MAX, REASON_BYTES_MAX};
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
    /// The guest's bank asks about a payment, and takes nothing. This and the later kinds need
    /// [`crate::Feature::FullLedger`].
    Inquiry,
    /// A refund that somebody has made at the provider.
    ProviderRefund,
    /// Lowers the price by an amount that is then refunded.
    Goodwill,
    /// Gives up what the guest owes.
    WriteOff,
    /// Takes back an earlier step that was entered by mistake.
    Reversal,
}

/// How far a step is. A dispute is pending while it is open, and has failed if the hotel won it.
/// An inquiry has failed once it is closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum State {
    Pending,
    Done,
    Failed,
}

/// One movement of money, or a correction of the books.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Step {
    pub kind: Kind,
    pub state: State,
    /// Minor units, at least 0.
    pub amount: Amount,
    /// The number of the step whose money the provider returns, or that is reversed.
    pub of: Option<u8>,
    /// The money moved outside any provider, and somebody has said so.
    pub by_hand: bool,
    /// The provider's own reference; empty if there is none yet, or if it is the payment's. A
    /// correction has its reason here.
    pub reference: String,
    /// When it was last recorded. Apply sets this and the next two.
    pub at_ms: LogTimeMs,
    /// The version of the booking when it was first recorded.
    pub first_version: u32,
    /// The same when it was last recorded.
    pub last_version: u32,
}

/// The steps of one booking, numbered from 0.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    /// Read it with [`Booking::decision`].
    pub decision: Option<Box<Decision>>,
}

impl Kind {
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Capture => "capture",
            Self::Charge => "charge",
            Self::Refund | Self::ProviderRefund => "refund",
            Self::Dispute => "dispute",
            Self::Inquiry => "inquiry",
            Self::Goodwill => "goodwill",
            Self::WriteOff => "write_off",
            Self::Reversal => "reversal",
        }
    }

    /// Whether the guest pays.
    #[must_use]
    pub const fn takes(self) -> bool {
        matches!(self, Self::Capture | Self::Charge)
    }

    /// Whether the hotel or the marketplace returns money.
    #[must_use]
    pub const fn refunds(self) -> bool {
        matches!(self, Self::Refund | Self::ProviderRefund)
    }

    /// Whether staff enter it to put the books right. No money moves.
    #[must_use]
    pub const fn is_correction(self) -> bool {
        matches!(self, Self::Goodwill | Self::WriteOff | Self::Reversal)
    }

    /// Whether the first rules have it.
    pub(crate) const fn is_of_first_rules(self) -> bool {
        matches!(self, Self::Capture | Self::Charge | Self::Refund | Self::Dispute)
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

    /// Why a correction was made, if its author said so.
    #[must_use]
    pub fn reason(&self) -> Option<&str> {
        Some(self.reference.as_str()).filter(|text| self.kind.is_correction() && !text.is_empty())
    }

    /// What it adds to what the guest has paid.
    #[must_use]
    pub const fn movement(&self) -> Amount {
        match self.kind {
            Kind::Capture | Kind::Charge => self.amount,
            Kind::Refund | Kind::ProviderRefund | Kind::Dispute => self.amount.saturating_neg(),
            Kind::Inquiry | Kind::Goodwill | Kind::WriteOff | Kind::Reversal => Amount::ZERO,
        }
    }

    pub(crate) fn is_valid(&self) -> bool {
        let is_correction = self.kind.is_correction();
        let most = if is_correction { REASON_BYTES_MAX } else { PROVIDER_REFERENCE_BYTES_MAX };
        self.amount >= Amount::ZERO
            && self.reference.len() <= most
            && (!is_correction || self.state == State::Done)
    }
}

/// The steps that count, with their numbers.
fn entries(steps: &[Step]) -> impl Iterator<Item = (usize, &Step)> {
    let reversals = steps.iter().filter(|step| step.kind == Kind::Reversal);
    let reversed: Vec<_> = reversals.filter_map(|step| step.of).map(usize::from).collect();
    steps.iter().enumerate().filter(move |(number, step)| {
        step.state != State::Failed && step.kind != Kind::Reversal && !reversed.contains(number)
    })
}

impl Ledger {
    #[must_use]
    pub const fn new(authorised: Amount, balance_days: Option<u16>) -> Self {
        let steps = Vec::new();
        Self { authorised, balance_days, agreed: None, revision: 0, steps, decision: None }
    }

    /// What the guest has paid and not got back, at least 0. Pending steps count, and so does the
    /// authorisation until its capture is recorded: a fee or refund that is calculated meanwhile
    /// must not move the same money again.
    #[must_use]
    pub fn paid(&self) -> Amount {
        let is_captured = self.steps.iter().any(|step| step.kind == Kind::Capture);
        let first = if is_captured { Amount::ZERO } else { self.authorised };
        let movements = entries(&self.steps).map(|(_, step)| step.movement());
        movements.fold(first, Amount::saturating_add).max(Amount::ZERO)
    }
}

impl Payment {
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        self.ledger.as_ref().map_or(&[], |ledger| &ledger.steps)
    }

    /// The steps that count, with their numbers: not those that have failed or were reversed, and
    /// no reversals.
    pub fn entries(&self) -> impl Iterator<Item = (usize, &Step)> {
        entries(self.steps())
    }

    /// The step with this number, if a person has entered it and it still counts.
    #[must_use]
    pub fn reversible(&self, number: usize) -> Option<&Step> {
        let (_, step) = self.entries().find(|(at, _)| *at == number)?;
        (step.by_hand || step.kind.is_correction()).then_some(step)
    }

    /// Whether the end of its capture is recorded, whatever that was.
    #[must_use]
    pub fn is_captured(&self) -> bool {
        self.steps().iter().any(|step| step.kind == Kind::Capture)
    }

    /// The ledger, which is begun if there is none yet.
    pub fn ledger_mut(&mut self) -> &mut Ledger {
        self.ledger.get_or_insert_with(|| Ledger::new(self.amount, None).into())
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
        self.sum(|step| step.kind.refunds() && step.state == State::Done)
    }

    /// The sum of the disputes that are open or lost.
    #[must_use]
    pub fn disputed(&self) -> Amount {
        self.sum(|step| step.kind == Kind::Dispute)
    }

    fn sum(&self, counts: impl Fn(&Step) -> bool) -> Amount {
        let counted = self.entries().map(|(_, step)| step).filter(|step| counts(step));
        counted.fold(Amount::ZERO, |sum, step| sum.saturating_add(step.amount))
    }

    /// Whether a booking may begin with its ledger: it is within bounds, adds up to its amount, and
    /// has nothing that the first rules lack.
    pub(crate) fn has_valid_ledger(&self) -> bool {
        self.ledger.as_ref().is_none_or(|ledger| {
            ledger.steps.len() <= PAYMENT_STEPS_MAX
                && ledger.steps.iter().all(|step| step.is_valid() && step.kind.is_of_first_rules())
                && ledger.decision.is_none()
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
