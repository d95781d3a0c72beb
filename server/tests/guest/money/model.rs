//! What one booking costs and where its money is, by the rules in docs/guides/payments.md.
//!
//! It shares only the names of steps with the product. Amounts are satang, and dates are days of
//! January 2027. Everything happens at ten in the morning.

use holdfast_engine::booking::ledger::{Kind, State};

/// A movement of money or a correction. One that was reversed counts as failed.
#[derive(Debug, Clone)]
pub struct Entry {
    pub kind: Kind,
    pub state: State,
    pub amount: i64,
    /// Its number in the product's ledger, if staff have entered it or the product has ordered it.
    pub number: usize,
    /// The provider's name for it; empty if staff have entered it.
    pub reference: String,
    /// The reference of the payment that it returns or disputes.
    pub payment: String,
}

impl Entry {
    pub fn by_staff(kind: Kind, amount: i64, number: usize) -> Self {
        let (reference, payment) = Default::default();
        Self { kind, state: State::Done, amount, number, reference, payment }
    }

    pub fn is_by_staff(&self) -> bool {
        self.reference.is_empty()
    }

    pub fn is_payment(&self) -> bool {
        matches!(self.kind, Kind::Capture | Kind::Charge)
    }

    pub fn is_refund(&self) -> bool {
        matches!(self.kind, Kind::Refund | Kind::ProviderRefund)
    }

    /// What it has added to the hotel's money. A bank takes a disputed amount at once.
    pub fn moved(&self) -> i64 {
        match self.state {
            State::Done if self.is_payment() => self.amount,
            State::Done if self.is_refund() => -self.amount,
            State::Done | State::Pending if self.kind == Kind::Dispute => -self.amount,
            _ => 0,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Status {
    #[default]
    Confirmed,
    CheckedIn,
    CheckedOut,
    /// Cancelled or a no-show, with its fee.
    Ended(i64),
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Sums {
    pub received: i64,
    pub refunded: i64,
    pub charged_back: i64,
    pub goodwill: i64,
    pub written_off: i64,
    pub owed_to_guest: i64,
    pub owed_by_guest: i64,
}

impl Sums {
    pub fn kept(&self) -> i64 {
        self.received - self.refunded - self.charged_back
    }

    pub fn earned(&self) -> i64 {
        self.kept() - self.owed_to_guest + self.owed_by_guest
    }
}

#[derive(Debug, Default)]
pub struct Model {
    pub has_card: bool,
    pub nightly: i64,
    pub deposit_percent: i64,
    /// When the rest after the deposit is charged; `None` if it is paid at the hotel.
    pub balance_on: Option<i64>,
    pub check_in: i64,
    pub check_out: i64,
    pub status: Status,
    /// The fee that the guest could no longer avoid at the last change.
    pub unavoidable: i64,
    /// The most that the card pays since staff first changed the stay. Only the guest raises it.
    pub agreed: Option<i64>,
    pub entries: Vec<Entry>,
}

impl Model {
    pub fn total(&self) -> i64 {
        self.nightly * (self.check_out - self.check_in)
    }

    pub fn deposit(&self) -> i64 {
        self.total() * self.deposit_percent / 100
    }

    pub fn price(&self) -> i64 {
        match self.status {
            Status::Ended(fee) => fee,
            _ => self.total().max(self.unavoidable),
        }
    }

    /// Nothing until three days before check-in, half until the day before, and then everything.
    pub fn policy_fee(&self, today: i64) -> i64 {
        let fee = match self.check_in - today {
            3.. => 0,
            1 | 2 => self.total() / 2,
            _ => self.total(),
        };
        fee.max(self.unavoidable)
    }

    /// Moves the check-out, and returns what is then retained beyond the total. Staff may waive
    /// the fee for a guest's wish, and anybody else's wish retains no more than before.
    pub fn change(&mut self, check_out: i64, today: i64, is_guests_wish: bool, waive: bool) -> i64 {
        let retained = self.price() - self.total();
        let fee = self.policy_fee(today);
        self.check_out = check_out;
        self.unavoidable = match (is_guests_wish, waive) {
            (true, false) => fee,
            (true, true) => fee.min(self.total()),
            (false, _) => self.unavoidable.min(self.total() + retained),
        };
        self.price() - self.total()
    }

    /// By the money that has moved.
    pub fn sums(&self) -> Sums {
        self.add_up(|entry| entry.state == State::Done || entry.moved() != 0)
    }

    /// Once the refunds that are under way have arrived.
    pub fn expected(&self) -> Sums {
        self.add_up(|entry| entry.state != State::Failed)
    }

    fn add_up(&self, counts: impl Fn(&Entry) -> bool) -> Sums {
        let mut sums = Sums::default();
        // Goodwill that the guest has not got yet.
        let mut promised = 0;
        // Refunds at the provider that kept no such promise.
        let mut given_away = 0;
        let mut given_up = 0;
        for entry in self.entries.iter().filter(|entry| counts(entry)) {
            match entry.kind {
                Kind::Capture | Kind::Charge => sums.received += entry.amount,
                Kind::Refund | Kind::ProviderRefund => sums.refunded += entry.amount,
                Kind::Dispute => sums.charged_back += entry.amount,
                Kind::Goodwill => {
                    sums.goodwill += entry.amount;
                    promised = sums.kept().clamp(0, promised + entry.amount);
                }
                Kind::WriteOff => given_up += entry.amount,
                Kind::Inquiry | Kind::Reversal => {}
            }
            if entry.kind == Kind::ProviderRefund {
                given_away += (entry.amount - promised).max(0);
            }
            if entry.is_refund() || entry.kind == Kind::Dispute {
                promised = (promised - entry.amount).max(0);
            }
        }
        sums.goodwill = sums.goodwill.min(self.price());
        let surplus = (sums.kept() - promised) - (self.price() - sums.goodwill);
        sums.owed_to_guest = promised + surplus.max(0);
        let mut missing = (-surplus).max(0);
        let mut forgive = |most: i64| {
            let forgiven = missing.min(most);
            missing -= forgiven;
            forgiven
        };
        sums.goodwill += forgive(given_away);
        sums.written_off = forgive(given_up + sums.charged_back);
        sums.owed_by_guest = missing;
        sums
    }

    /// What the guest has to have paid by now, apart from what is paid at the hotel. A refund
    /// comes first.
    pub fn payable(&self, today: i64) -> i64 {
        let sums = self.expected();
        let has_ended = matches!(self.status, Status::Ended(_));
        if sums.owed_to_guest > 0 {
            0
        } else if has_ended
            || self.deposit_percent == 100
            || self.balance_on.is_some_and(|on| on <= today)
        {
            sums.owed_by_guest
        } else {
            (sums.owed_by_guest - (self.price() - self.deposit())).max(0)
        }
    }

    /// Enters what has happened at the provider, and fails if the product should not have ordered it.
    pub fn take(&mut self, entry: Entry, today: i64) {
        let before = self.expected();
        match (entry.kind, self.agreed) {
            (Kind::Capture, _) => assert_eq!(entry.amount, self.deposit(), "the capture"),
            (Kind::Charge, None) => assert_eq!(entry.amount, self.payable(today), "a charge"),
            (Kind::Charge, Some(agreed)) => {
                assert!(entry.amount <= self.payable(today), "not payable: {entry:?}");
                assert!(before.kept() + entry.amount <= agreed, "not agreed to: {entry:?}");
            }
            (Kind::Refund, _) if entry.state == State::Done => {
                assert!(entry.amount <= before.owed_to_guest, "not owed: {entry:?}");
            }
            _ => {}
        }
        self.entries.push(entry);
    }

    fn has_failed(&self, kind: Kind) -> bool {
        let mut ordered = self.entries.iter().filter(|entry| !entry.is_by_staff());
        ordered.any(|entry| entry.kind == kind && entry.state == State::Failed)
    }

    /// Fails unless the hotel is asked for all that is open, and for nothing that the card could do.
    pub fn check_open(&self, to_refund: i64, due: i64, today: i64) {
        let sums = self.expected();
        assert_eq!(to_refund, sums.owed_to_guest, "what is to be refunded by hand");
        let has_cash = self.entries.iter().any(|it| it.is_by_staff() && it.is_payment());
        if !has_cash && !self.has_failed(Kind::Refund) {
            assert_eq!(to_refund, 0, "the card could have been refunded");
        }
        let is_declined = self.has_failed(Kind::Charge);
        if self.has_card && !is_declined && self.agreed.is_none() {
            assert_eq!(self.payable(today), 0, "the card could have been charged");
        }
        let least = match self.status {
            _ if to_refund > 0 => 0,
            Status::Ended(_) | Status::CheckedOut => sums.owed_by_guest,
            // What staff have added to the stay is paid at the hotel, apart from its deposit.
            _ if self.agreed.is_some() => self.payable(0),
            _ => self.payable(today),
        };
        let may_be_all = is_declined && self.balance_on.is_some() && to_refund == 0;
        assert!(due == least || may_be_all && due == sums.owed_by_guest, "{due} due, not {least}");
    }
}
