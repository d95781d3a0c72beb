//! What every use case needs: the node, encryption, payment providers, requests in flight.
//!
//! It owns the way by which a single command reaches the log ([`App::submit`]).

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use holdfast_api_types::error::refused::{Decided, Refused};
use holdfast_api_types::error::{Error, Thing, Unavailable};
use holdfast_api_types::principal::Principal;
use holdfast_engine::catalogue::{Hotel, HotelStatus};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::{self, HotelId};
use holdfast_engine::zone::{self, Zone};
use holdfast_engine::{
    Command, Feature, Night, Outcome, Principal as EnginePrincipal, Reader, Ticket,
};
use holdfast_replication::{Node, ReadIndex, SubmitError};
use tokio::time::timeout;

use crate::idempotency::InFlight;
use crate::limits::CONFIRM_WAIT;
use crate::payments::Payments;
use crate::policy::Policy;
use crate::seal::Sealer;
use crate::search::hotel_names::HotelNames;
use crate::stages::{self, Stage};
use crate::{clock, origin, random, waits};

/// The application on one node. Cheap to clone.
#[derive(Clone)]
pub struct App(Arc<Inner>);

struct Inner {
    node: Node,
    sealer: Sealer,
    in_flight: InFlight,
    payments: Payments,
    hotel_names: HotelNames,
    /// `moderation.hold_back` of the configuration; off until it is set.
    holds_back: OnceLock<bool>,
    policy: OnceLock<Policy>,
    /// When the lack of a leader was last logged.
    warned_s: AtomicU64,
}

/// The use cases of one principal. Each module adds its own: `app.on_behalf_of(&guest).hold(…)`.
#[derive(Clone, Copy)]
pub struct OnBehalfOf<'a> {
    pub app: &'a App,
    pub principal: &'a Principal,
}

/// The result of a command.
#[derive(Debug, Clone)]
pub struct Done<T> {
    pub made: T,
    /// Log index of its entry; for a repeated request, this node's position.
    pub index: u64,
    /// Whether this is the stored answer of an earlier request with the same key.
    pub replayed: bool,
}

/// The outcome of a successful command.
pub type Applied = Done<Outcome>;

impl Applied {
    /// Converts the outcome to the expected kind. Another kind is a bug, which is logged.
    pub fn of_kind<T>(
        self,
        kind: impl FnOnce(Outcome) -> Result<T, Outcome>,
    ) -> Result<Done<T>, Error> {
        let Self { made, index, replayed } = self;
        match kind(made) {
            Ok(made) => Ok(Done { made, index, replayed }),
            Err(outcome) => Err(unexpected(&outcome)),
        }
    }
}

/// Logs an outcome of an unexpected kind.
pub(crate) fn unexpected(outcome: &Outcome) -> Error {
    tracing::error!(
        ?outcome,
        "the engine answered a command with the wrong kind of outcome, which is a bug. A guest or \
         partner got 500. Report it"
    );
    Error::Internal
}

impl App {
    /// `deployment_key` encrypts each guest's key.
    pub fn new(node: Node, deployment_key: &[u8; 32], payments: Payments) -> Self {
        let sealer = Sealer::new(deployment_key);
        let in_flight = InFlight::new();
        let hotel_names = HotelNames::default();
        Self(Arc::new(Inner {
            node,
            sealer,
            in_flight,
            payments,
            hotel_names,
            holds_back: OnceLock::new(),
            policy: OnceLock::new(),
            warned_s: 0.into(),
        }))
    }

    /// Says once whether new photos and room types of approved hotels wait for an admin.
    pub fn hold_back_additions(&self, holds_back: bool) {
        let _ = self.0.holds_back.set(holds_back);
    }

    pub(crate) fn holds_back_additions(&self) -> bool {
        self.0.holds_back.get() == Some(&true)
    }

    /// Only the first call counts.
    pub fn set_policy(&self, policy: Policy) {
        let _ = self.0.policy.set(policy);
    }

    pub fn policy(&self) -> &Policy {
        static LENIENT: Policy =
            Policy { is_strict: false, second_factor: Vec::new(), has_no_visitors: false };
        self.0.policy.get().unwrap_or(&LENIENT)
    }

    /// Refuses what needs a feature that some member may still lack.
    pub fn require(&self, feature: Feature) -> Result<(), Error> {
        self.reader().has(feature).then_some(()).ok_or(Error::Unavailable(Unavailable::Upgrading))
    }

    /// What this principal can do.
    pub fn on_behalf_of<'a>(&'a self, principal: &'a Principal) -> OnBehalfOf<'a> {
        OnBehalfOf { app: self, principal }
    }

    pub fn node(&self) -> &Node {
        &self.0.node
    }

    pub fn reader(&self) -> &Reader {
        self.0.node.reader()
    }

    /// Log time, in milliseconds since 1970.
    pub fn now_ms(&self) -> LogTimeMs {
        self.0.node.now_ms()
    }

    /// The time by which files are deleted: a clock that jumps ahead does not make them old.
    pub fn earliest_now_ms(&self) -> u64 {
        clock::wall_clock_ms().min(self.now_ms().0)
    }

    /// The date of log time in Thailand, for what concerns no single hotel.
    pub fn today_in_thailand(&self) -> Night {
        Zone::find(zone::DEFAULT).map_or(Night(0), |zone| zone.night_at(self.now_ms()))
    }

    pub fn sealer(&self) -> &Sealer {
        &self.0.sealer
    }

    pub fn payments(&self) -> &Payments {
        &self.0.payments
    }

    pub fn hotel_names(&self) -> &HotelNames {
        &self.0.hotel_names
    }

    pub(crate) fn in_flight(&self) -> &InFlight {
        &self.0.in_flight
    }

    /// A new id in Raft group `group`; objects use the group of their owner's id.
    pub fn mint(&self, group: u16) -> u128 {
        ids::mint(clock::wall_clock_ms(), group, random::bits())
    }

    /// Writes a command to the log and waits for its outcome.
    pub async fn submit(
        &self,
        mut command: Command,
        ticket: Option<Ticket>,
    ) -> Result<Applied, Error> {
        origin::stamp(&mut command);
        if let Some(hold) = self.reader().cold_hold_of(&command.verb) {
            // Boxed: few commands name a cold hold.
            Box::pin(self.recall(hold)).await?;
        }
        let keyed = command.idempotency.is_some();
        let again = self.node().in_cluster().then(|| command.clone());
        stages::enter(Stage::Log);
        let submitted = match (self.node().submit(command, ticket).await, again) {
            // Leadership was lost before the command was proposed, so it goes to the next leader.
            (Err(SubmitError::NotLeader { .. }), Some(command)) => {
                self.node().resubmit(command).await
            }
            (submitted, _) => submitted,
        };
        let applied = submitted.map_err(|error| not_submitted(&error, keyed))?;
        self.settle(applied.outcome, applied.index)
    }

    /// Writes a bulk command to the log; waits if the queue is full.
    pub async fn submit_bulk(&self, mut command: Command) -> Result<Applied, Error> {
        origin::stamp(&mut command);
        let keyed = command.idempotency.is_some();
        let fail = |error| not_submitted(&error, keyed);
        let again = self.node().in_cluster().then(|| command.clone());
        let many = self.node().submit_many(vec![command]).await.map_err(fail)?;
        match (many.await, again) {
            (Err(SubmitError::NotLeader { .. }), Some(command)) => {
                let applied = self.node().resubmit(command).await.map_err(fail)?;
                self.settle(applied.outcome, applied.index)
            }
            (many, _) => {
                let mut many = many.map_err(fail)?;
                self.settle(many.outcomes.pop().ok_or(Error::Internal)?, many.index)
            }
        }
    }

    /// Converts an outcome for use cases: stored answers are unwrapped and marked, refusals become
    /// errors.
    pub(crate) fn settle(&self, outcome: Outcome, index: u64) -> Result<Applied, Error> {
        let (outcome, replayed) = match outcome {
            Outcome::Cold(met) => return self.settle(self.resolve_cold(*met)?, index),
            Outcome::Replayed(first) => (Outcome::clone(&first), true),
            outcome => (outcome, false),
        };
        let Outcome::Refused(refusal) = outcome else {
            return Ok(Applied { made: outcome, index, replayed });
        };
        let refused = Refused::new(refusal.as_ref().clone(), self.reader());
        let Some(refused) = refused else { return Err(Error::Internal) };
        let decided = Some(Decided { index, replayed });
        Err(Error::Refused(Refused { decided, ..refused }.into()))
    }

    /// Confirms this node's state with the leader and applies up to that index.
    pub async fn confirmed(&self) -> Result<ReadIndex, Error> {
        // Does not occupy a place while it waits for the leader.
        let confirmed = timeout(CONFIRM_WAIT, self.node().freshness().read_index());
        let why = match waits::outside(waits::in_turn(confirmed)).await {
            Ok(Ok(point)) => return Ok(point),
            Ok(Err(error)) => error.to_string(),
            Err(elapsed) => elapsed.to_string(),
        };
        let now_s = clock::wall_clock_s();
        // Relaxed: it publishes nothing, and only keeps the log to a line a second.
        if self.0.warned_s.swap(now_s, Ordering::Relaxed) != now_s {
            tracing::warn!(
                why,
                "no leader confirmed this node's state in time: writes, and requests with a \
                 session or an API key, are answered 503 and change nothing. Guests cannot book \
                 at this node. Check that a majority of the voters is up and connected"
            );
        }
        Err(Error::Unavailable(Unavailable::NotConfirmed))
    }

    /// Waits until this node has everything that was acknowledged before, on any node, so that
    /// nothing is refused or deleted because this node lags.
    pub async fn catch_up(&self) -> Result<(), Error> {
        if self.node().in_cluster() {
            // Boxed: its timers are large.
            Box::pin(self.confirmed()).await?;
        }
        Ok(())
    }

    /// The hotel, and whether the caller manages it. Everyone can see live hotels; their partner
    /// and admins see them in every status.
    pub fn visible_hotel(
        &self,
        principal: Option<&Principal>,
        id: HotelId,
    ) -> Result<(Arc<Hotel>, bool), Error> {
        let hotel = self.reader().hotel_by_id(id).ok_or(Error::NotFound(Thing::Hotel))?;
        let own = principal.is_some_and(|caller| caller.manages(&hotel));
        if own || hotel.status == HotelStatus::Live {
            Ok((hotel, own))
        } else {
            Err(Error::NotFound(Thing::Hotel))
        }
    }

    /// The hotel of a stay in an answer of the log.
    pub fn hotel_of(&self, terms: &Terms) -> Result<Arc<Hotel>, Error> {
        self.reader().hotel(terms.hotel).ok_or(Error::Internal)
    }
}

impl OnBehalfOf<'_> {
    /// The principal in commands.
    pub(crate) fn acting(self) -> EnginePrincipal {
        self.principal.acting()
    }
}

/// Converts the error of a command without an outcome.
pub fn not_submitted(error: &SubmitError, keyed: bool) -> Error {
    Error::Unavailable(match error {
        SubmitError::Busy { retry_after } => Unavailable::Busy {
            retry_after_s: u32::try_from(retry_after.as_secs()).unwrap_or(1).max(1),
        },
        SubmitError::NotLeader { .. } => Unavailable::NoLeader,
        SubmitError::ShuttingDown => Unavailable::Stopping,
        SubmitError::DiskFull => Unavailable::DiskFull,
        SubmitError::TooLarge { .. } => return Error::TooLarge,
        SubmitError::Unknown { cause } => {
            tracing::warn!(
                %cause,
                "the outcome of a write is unknown: the guest or partner was told to retry \
                 with the same key. Check the members with `holdfast admin member list` if \
                 this goes on"
            );
            Unavailable::OutcomeUnknown { keyed }
        }
    })
}
