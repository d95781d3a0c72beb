//! What guests, hotels, admins and the provider do, each to the product and to the model.

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_marketplace::payments::provider_reports::{refund_failed, reported};
use holdfast_server::client::Request;
use http::Method;
use rand::Rng;
use rand::seq::IndexedRandom;
use serde_json::json;

use super::books::ask_for_receipt;
use super::model::{Entry, Status};
use super::provider::report_of;
use super::run::{Run, date, post, satang};
use crate::guest::cards::amount;
use crate::guest::test_node::Caller;

/// A longer ledger would come near the number of steps at which a card is no longer charged.
const STEPS_MAX: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Change,
    Cancel,
    CancelAtWrongFee,
    /// The refund is made at the provider, and no webhook tells of it.
    CancelAfterRefund,
    NoShow,
    CheckIn,
    CheckOut,
    Receive,
    Return,
    Goodwill,
    WriteOff,
    Reverse,
    Receipt,
    Dispute,
    EndDispute,
    Inquire,
    EndInquiry,
    RefundAtProvider,
    EndRefundAtProvider,
    FailRefund,
}

/// Those that are listed twice are drawn twice as often.
pub const ACTIONS: [Action; 22] = [
    Action::Change,
    Action::Change,
    Action::Cancel,
    Action::Cancel,
    Action::CancelAtWrongFee,
    Action::CancelAfterRefund,
    Action::NoShow,
    Action::CheckIn,
    Action::CheckOut,
    Action::Receive,
    Action::Return,
    Action::Goodwill,
    Action::WriteOff,
    Action::Reverse,
    Action::Receipt,
    Action::Dispute,
    Action::EndDispute,
    Action::Inquire,
    Action::EndInquiry,
    Action::RefundAtProvider,
    Action::EndRefundAtProvider,
    Action::FailRefund,
];

/// Who sends a change or a cancellation, and for whom.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Asker {
    Guest,
    HotelForGuest,
    HotelWaiving,
    Hotel,
    Marketplace,
}

pub const ASKERS: [Asker; 5] =
    [Asker::Guest, Asker::HotelForGuest, Asker::HotelWaiving, Asker::Hotel, Asker::Marketplace];

impl Asker {
    fn initiator(self) -> &'static str {
        match self {
            Self::Guest | Self::HotelForGuest | Self::HotelWaiving => "guest",
            Self::Hotel => "hotel",
            Self::Marketplace => "marketplace",
        }
    }

    /// Whether the request has to name its initiator.
    fn relays(self) -> bool {
        matches!(self, Self::HotelForGuest | Self::HotelWaiving)
    }
}

impl Run {
    /// Draws an action that some booking allows, does it, and compares.
    pub async fn act(&mut self) {
        let bookings_for = |action: Action| -> Vec<usize> {
            (0..self.stays.len()).filter(|at| self.allows(*at, action)).collect()
        };
        let mut possible = Vec::from(ACTIONS.map(|action| (action, bookings_for(action))));
        possible.retain(|(_, bookings)| !bookings.is_empty());
        let Some((action, bookings)) = possible.choose(&mut self.rng).cloned() else { return };
        let at = *bookings.choose(&mut self.rng).unwrap();
        let declines_charges = self.rng.random_bool(0.4);
        let fails_refunds = self.rng.random_bool(0.15) && action != Action::CancelAfterRefund;
        self.provider.edit(self.stays[at].id.0, |card| {
            card.declines_charges = declines_charges;
            card.fails_refunds = fails_refunds;
        });
        self.note(at, &format!("{action:?}"));
        self.reach(&format!("{action:?}"), true);
        match action {
            Action::Change => self.change(at).await,
            Action::Cancel => self.cancel(at).await,
            Action::CancelAtWrongFee => self.cancel_at_wrong_fee(at).await,
            Action::CancelAfterRefund => self.cancel_after_refund(at).await,
            Action::NoShow => self.no_show(at).await,
            Action::CheckIn => self.pass_desk(at, "/check-in", Status::CheckedIn).await,
            Action::CheckOut => self.pass_desk(at, "/check-out", Status::CheckedOut).await,
            Action::Receive => self.enter(at, Kind::Charge, "/payment/received").await,
            Action::Return => self.enter(at, Kind::Refund, "/payment/refunded").await,
            Action::Goodwill => self.enter(at, Kind::Goodwill, "/refunds").await,
            Action::WriteOff => self.enter(at, Kind::WriteOff, "/payment/write-off").await,
            Action::Reverse => self.reverse(at).await,
            Action::Receipt => ask_for_receipt(self, at).await,
            _ => self.act_at_provider(at, action).await,
        }
        self.compare_booking(at).await;
        self.compare_lists().await;
    }

    fn allows(&self, at: usize, action: Action) -> bool {
        let model = &self.stays[at].model;
        let is_confirmed = model.status == Status::Confirmed;
        let is_cancellable = is_confirmed && self.today <= model.check_in;
        let is_waiting = model.sums() != model.expected();
        let is_plain = |entry: &Entry| {
            let is_money = entry.is_payment() || entry.kind == Kind::Refund;
            is_money && entry.state == State::Done && !entry.is_by_staff()
        };
        let is_allowed = match action {
            Action::Change => {
                (is_confirmed || model.status == Status::CheckedIn) && self.today < model.check_out
            }
            Action::Cancel | Action::CancelAtWrongFee => is_cancellable,
            Action::CancelAfterRefund => {
                is_cancellable && model.entries.iter().all(is_plain) && model.sums().kept() > 0
            }
            Action::NoShow => {
                is_confirmed && (model.check_in..=model.check_out).contains(&self.today)
            }
            Action::CheckIn => {
                is_confirmed && (model.check_in..model.check_out).contains(&self.today)
            }
            Action::CheckOut => model.status == Status::CheckedIn,
            Action::Receive | Action::WriteOff => !is_waiting && self.most(at, Kind::Charge) > 0,
            Action::Return => self.most(at, Kind::Refund) > 0,
            Action::Goodwill | Action::Receipt => self.most(at, Kind::Goodwill) > 0,
            _ => !self.targets(at, action).is_empty(),
        };
        is_allowed && self.stays[at].steps < STEPS_MAX
    }

    /// The entries that an action can be about.
    fn targets(&self, at: usize, action: Action) -> Vec<Entry> {
        let entries = &self.stays[at].model.entries;
        let card = self.provider.card(self.stays[at].id.0);
        let fits = |entry: &&Entry| {
            let is_paid = entry.is_payment() && entry.state == State::Done && !entry.is_by_staff();
            let is = |kind: Kind, state: State| entry.kind == kind && entry.state == state;
            let questions = |other: &Entry| {
                matches!(other.kind, Kind::Dispute | Kind::Inquiry)
                    && other.payment == entry.reference
            };
            match action {
                Action::Reverse => entry.is_by_staff() && entry.state == State::Done,
                Action::Dispute | Action::Inquire => is_paid && !entries.iter().any(questions),
                Action::RefundAtProvider => is_paid && card.left_of(&entry.reference) > 0,
                Action::EndDispute => is(Kind::Dispute, State::Pending),
                Action::EndInquiry => is(Kind::Inquiry, State::Pending),
                Action::EndRefundAtProvider => is(Kind::ProviderRefund, State::Pending),
                Action::FailRefund => is(Kind::Refund, State::Done) && !entry.is_by_staff(),
                _ => false,
            }
        };
        entries.iter().filter(fits).cloned().collect()
    }

    fn target(&mut self, at: usize, action: Action) -> Entry {
        self.targets(at, action).choose(&mut self.rng).unwrap().clone()
    }

    /// The most that staff may enter.
    fn most(&self, at: usize, kind: Kind) -> i64 {
        let sums = self.stays[at].model.expected();
        match kind {
            Kind::Refund => sums.owed_to_guest,
            Kind::Goodwill => sums.kept() - sums.owed_to_guest,
            _ => sums.owed_by_guest,
        }
    }

    /// All of `most`, or at least a satang of it.
    fn part_of(&mut self, most: i64) -> i64 {
        if most == 0 || self.rng.random_bool(0.35) { most } else { self.rng.random_range(1..=most) }
    }

    /// Those who have not asked for this yet come first.
    fn asker(&mut self, at: usize, what: &str) -> (Asker, Caller) {
        let name = |asker: Asker| format!("{what} by {asker:?}");
        let mut askers = Vec::from(ASKERS);
        askers.retain(|asker| !self.reached.contains(&name(*asker)));
        if askers.is_empty() {
            askers.extend(ASKERS);
        }
        let asker = *askers.choose(&mut self.rng).unwrap();
        self.reach(&name(asker), true);
        let caller = match asker {
            Asker::Guest => self.guest(at),
            Asker::Marketplace => self.app.admin(),
            _ => self.desk(),
        };
        (asker, caller)
    }

    fn staff(&mut self) -> Caller {
        if self.rng.random_bool(0.25) { self.app.admin() } else { self.desk() }
    }

    async fn change(&mut self, at: usize) {
        let (asker, caller) = self.asker(at, "change");
        let model = &mut self.stays[at].model;
        let mut days = Vec::from_iter(self.today.max(model.check_in + 1)..=model.check_in + 4);
        days.retain(|day| *day != model.check_out);
        let check_out = *days.choose(&mut self.rng).unwrap();
        if asker != Asker::Guest && model.agreed.is_none() {
            model.agreed = Some(model.price());
        }
        let waives = asker == Asker::HotelWaiving;
        let price_before = model.price();
        let fee = model.change(check_out, self.today, asker.initiator() == "guest", waives);
        let price = model.price();
        let added = if asker == Asker::Guest { (price - price_before).max(0) } else { 0 };
        model.agreed = model.agreed.map(|agreed| (agreed + added).min(price));
        let mut body = json!({"check_out": date(check_out), "expected_fee": fee});
        if asker.relays() {
            body["initiated_by"] = json!("guest");
        }
        if waives {
            body["fee"] = json!(0);
        }
        self.note(at, &format!("  by {asker:?}: {body}"));
        self.reach("change with a fee", fee > 0);
        let request = Request::new(Method::PATCH, self.path(at, "")).if_match("*").json(&body);
        let changed = caller.send(request).await.expect(200).body;
        assert_eq!(changed["change"]["initiated_by"], asker.initiator());
    }

    async fn cancel(&mut self, at: usize) {
        let (asker, caller) = self.asker(at, "cancellation");
        let of_policy = self.stays[at].model.policy_fee(self.today);
        let (fee, named) = match asker {
            Asker::Guest => (of_policy, String::new()),
            Asker::HotelForGuest => (of_policy, "&initiated_by=guest".to_owned()),
            Asker::HotelWaiving => {
                let fee = of_policy - self.part_of(of_policy);
                (fee, format!("&initiated_by=guest&fee={fee}"))
            }
            Asker::Hotel | Asker::Marketplace => (0, String::new()),
        };
        let query = format!("?expected_fee={fee}{named}");
        self.note(at, &format!("  by {asker:?}: {query}"));
        self.reach("cancellation with a fee", fee > 0);
        let cancelled = caller.delete(&self.path(at, &query)).await.expect(200).body;
        self.stays[at].model.status = Status::Ended(fee);
        let sums = self.stays[at].model.expected();
        let told = &cancelled["cancellation"];
        assert_eq!(told["initiated_by"], asker.initiator());
        assert_eq!(satang(&told["refund"]), sums.owed_to_guest);
        assert_eq!(satang(&told["owed"]), sums.owed_by_guest);
    }

    async fn cancel_at_wrong_fee(&mut self, at: usize) {
        let wrong = self.stays[at].model.policy_fee(self.today) + 1;
        let (caller, query, status) = match self.rng.random_range(0..4u8) {
            0 => (self.guest(at), format!("?expected_fee={wrong}"), 409),
            1 => (self.guest(at), "?fee=0".to_owned(), 403),
            2 => (self.desk(), format!("?initiated_by=guest&fee={wrong}"), 422),
            _ => (self.desk(), "?fee=1".to_owned(), 422),
        };
        self.note(at, &format!("  {query}"));
        caller.delete(&self.path(at, &query)).await.expect(status);
    }

    /// The product has to find the refund, and to return only the rest.
    async fn cancel_after_refund(&mut self, at: usize) {
        let paid = self.targets(at, Action::RefundAtProvider).pop().unwrap();
        let left = self.provider.card(self.stays[at].id.0).left_of(&paid.reference);
        let amount = self.part_of(left);
        let refund = self.about(at, &paid, Kind::ProviderRefund, State::Done, amount);
        self.write_at_provider(at, refund);
        self.desk().delete(&self.path(at, "")).await.expect(200);
        self.stays[at].model.status = Status::Ended(0);
        self.compare_booking(at).await;
        assert_eq!(self.stays[at].model.sums().kept(), 0, "the guest has everything back");
    }

    async fn no_show(&mut self, at: usize) {
        let model = &self.stays[at].model;
        let mut fee = model.policy_fee(model.check_in);
        let mut body = json!({});
        if self.rng.random_bool(0.5) {
            fee -= self.part_of(fee);
            body["fee"] = json!(fee);
        }
        self.note(at, &format!("  {body}"));
        let staff = self.staff();
        post(&staff, &self.path(at, "/no-show"), &body).await.expect(200);
        self.stays[at].model.status = Status::Ended(fee);
    }

    async fn pass_desk(&mut self, at: usize, what: &str, status: Status) {
        post(&self.desk(), &self.path(at, what), &json!({})).await.expect(200);
        self.stays[at].model.status = status;
    }

    async fn enter(&mut self, at: usize, kind: Kind, what: &str) {
        let most = self.most(at, kind);
        let entered = self.part_of(most);
        let staff = self.staff();
        let path = self.path(at, what);
        self.note(at, &format!("  {entered} of {most}"));
        if entered == most {
            post(&staff, &path, &amount(most + 1)).await.refuses(422, "payment.amount");
        }
        self.record(at, &staff, kind, what, entered).await;
    }

    pub async fn record(
        &mut self,
        at: usize,
        staff: &Caller,
        kind: Kind,
        what: &str,
        entered: i64,
    ) {
        post(staff, &self.path(at, what), &amount(entered)).await.expect(200);
        let stay = &mut self.stays[at];
        stay.model.entries.push(Entry::by_staff(kind, entered, stay.steps));
    }

    /// Goodwill that may have been paid out stays, and so does a payment that the hotel has returned.
    async fn reverse(&mut self, at: usize) {
        let wrong = self.target(at, Action::Reverse);
        let entries = &self.stays[at].model.entries;
        let is_it = |entry: &Entry| entry.is_by_staff() && entry.number == wrong.number;
        let position = entries.iter().position(is_it).unwrap();
        let mut later = entries[position + 1..].iter();
        let is_paid_out = later.any(|entry| entry.is_refund() && entry.state != State::Failed);
        let in_hand: i64 = entries.iter().filter(|it| it.is_by_staff()).map(Entry::moved).sum();
        let stays = wrong.kind == Kind::Goodwill || wrong.is_payment() && wrong.amount > in_hand;
        self.note(at, &format!("  {wrong:?}"));
        let staff = self.staff();
        let path = self.path(at, &format!("/payment/steps/{}/reverse", wrong.number));
        if !(is_paid_out && stays) {
            post(&staff, &path, &json!({"reason": "mistyped"})).await.expect(200);
            self.stays[at].model.entries[position].state = State::Failed;
        }
        post(&staff, &path, &json!({})).await.refuses(409, "payment.not_reversible");
    }

    /// A new entry of the provider about a payment.
    pub fn about(&self, at: usize, paid: &Entry, kind: Kind, state: State, amount: i64) -> Entry {
        let reference = format!("own_{}", self.stays[at].model.entries.len());
        Entry { kind, state, amount, number: 0, reference, payment: paid.reference.clone() }
    }

    /// Adds an entry to the provider's books, or changes its state there.
    fn write_at_provider(&mut self, at: usize, entry: Entry) {
        self.provider.edit(self.stays[at].id.0, |card| {
            let is_same = |it: &Entry| it.kind == entry.kind && it.reference == entry.reference;
            match card.entries.iter().position(is_same) {
                Some(known) => card.entries[known] = entry,
                None => card.entries.push(entry),
            }
        });
        self.follow_provider(at);
    }

    async fn act_at_provider(&mut self, at: usize, action: Action) {
        let target = self.target(at, action);
        let is_heads = self.rng.random_bool(0.5);
        let entry = match action {
            Action::Dispute | Action::Inquire => {
                let kind = if action == Action::Dispute { Kind::Dispute } else { Kind::Inquiry };
                let amount = self.part_of(target.amount);
                self.reach("partial dispute", kind == Kind::Dispute && amount < target.amount);
                self.about(at, &target, kind, State::Pending, amount)
            }
            Action::RefundAtProvider => {
                let left = self.provider.card(self.stays[at].id.0).left_of(&target.reference);
                let amount = self.part_of(left);
                let state = if is_heads { State::Done } else { State::Pending };
                self.about(at, &target, Kind::ProviderRefund, state, amount)
            }
            Action::EndInquiry if is_heads => {
                self.write_at_provider(at, Entry { state: State::Failed, ..target.clone() });
                Entry { kind: Kind::Dispute, ..target }
            }
            Action::EndDispute | Action::EndRefundAtProvider if is_heads => {
                Entry { state: State::Done, ..target }
            }
            _ => Entry { state: State::Failed, ..target },
        };
        self.report(at, entry).await;
    }

    /// The provider writes an entry and tells the product of it.
    pub async fn report(&mut self, at: usize, entry: Entry) {
        let id = self.stays[at].id;
        let owed_before = self.stays[at].model.expected().owed_by_guest;
        self.write_at_provider(at, entry.clone());
        let owed = self.stays[at].model.expected().owed_by_guest;
        assert!(entry.state == State::Failed || owed <= owed_before, "it is owed again");
        // A provider may repeat its reports.
        for _ in 0..2 {
            let app = &self.app.state.app;
            if entry.kind == Kind::Refund {
                Box::pin(refund_failed(app, id, entry.number)).await.unwrap();
            } else {
                Box::pin(reported(app, id, entry.kind, &report_of(&entry))).await.unwrap();
            }
            self.wait_until_idle(at).await;
        }
    }
}
