//! Typed records in the engine's registry, and transactions on them.
//!
//! A use case reads and decides on this node; the log writes the result only if nothing that was
//! read has changed, and otherwise the use case decides again (ADR 0030). **Invariant:** successful
//! transactions are serializable in log order, however far this node lags.

mod archived;
mod row;

use holdfast_api_types::assignment::Assignment;
use holdfast_api_types::error::{Error, Unavailable};
use holdfast_api_types::principal::Credential;
use holdfast_engine::codec::{self, Decode, Encode};
use holdfast_engine::command::{Along, Transact};
use holdfast_engine::ids::UserId;
use holdfast_engine::registry::{Key, Note, Record, Value};
use holdfast_engine::{Code, Command, Idempotency, Outcome, Principal, Reader, Verb};

pub use self::row::{Row, RowId, decode_row, encode_row};
use crate::app::{App, Applied, Done, OnBehalfOf};
use crate::idempotency::Begun;
use crate::limits::{REGISTRY_IDS_AT_ONCE, TRANSACTION_ATTEMPTS_MAX};
use crate::origin::{self, Origin};

/// The tables. Their numbers are stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Table {
    Applications = 1,
    Suspensions = 2,
    Changes = 3,
    ChangesWaiting = 4,
    CatalogueCodes = 90,
    Users = 5,
    Addresses = 6,
    Sessions = 7,
    Failures = 8,
    Tallies = 9,
    Teams = 10,
    Invitations = 11,
    ApiKeys = 12,
    ApiKeySeeds = 13,
    SigningKeys = 14,
    AgentQuota = 66,
    AgentKeys = 67,
    Imports = 15,
    ImportOutcomes = 16,
    ImportErrors = 17,
    ImportQueue = 18,
    ImportLines = 91,
    ImportsWritten = 92,
    ImportedObjects = 61,
    ImportInstructions = 80,
    ImportFindings = 81,
    RememberedColumns = 82,
    Webhooks = 19,
    WebhookLists = 20,
    WebhookProgress = 21,
    WebhookAttempts = 22,
    WebhookFloor = 23,
    Letters = 24,
    DeadLetters = 25,
    LettersFollowed = 26,
    PaymentSettings = 27,
    Transfers = 28,
    OpenPayments = 29,
    TransfersAsked = 30,
    Erasures = 32,
    FxRates = 36,
    SavedSearches = 37,
    PriceWatches = 38,
    PriceMailPauses = 39,
    Receipts = 42,
    ReceiptLists = 43,
    ReceiptNumbers = 44,
    Sellers = 45,
    Letterheads = 46,
    ReceiptSupplements = 58,
    ArrivalsMailed = 47,
    Albums = 48,
    PhotoHotels = 49,
    PhotosAwaited = 50,
    PhotoFiles = 51,
    PhotoMarks = 52,
    Checkouts = 63,
    Withheld = 100,
    Additions = 101,
    Contacts = 102,
    ReturnedHotels = 103,
    Assignments = 104,
    SecondFactors = 105,
    Capacities = 106,
    ArchiveCounts = 107,
    KeyFingerprint = 108,
    Forks = 109,
    SkippedReceiptNumbers = 110,
    Ownerships = 111,
    BookingKeys = 112,
    Grants = 113,
    GrantSalts = 114,
    AddressChanges = 115,
    EndedVisits = 116,
    AddressesGivenUp = 117,
    Slips = 118,
    RejectedClaimants = 119,
    FirstAdmin = 120,
    Enrolments = 121,
    LateSteps = 122,
    LiveAccount = 123,
    CardsToDelete = 124,
    Comparison = 125,
    Differences = 126,
    Admins = 127,
    Revocations = 128,
}

/// Stored by the id of its user, API key or invitation.
impl Row for Assignment {
    type Id = u128;
    const TABLE: Table = Table::Assignments;
}

/// The ids of a table after an id, in order.
pub fn ids_of<R: Row>(state: &Reader, after: Option<R::Id>) -> impl Iterator<Item = R::Id> {
    let ids = |after| state.registry().ids(R::TABLE as u8, after, REGISTRY_IDS_AT_ONCE);
    let first = ids(after.map(RowId::to_bits));
    std::iter::successors(Some(first), move |some| Some(ids(Some(*some.last()?))))
        .flatten()
        .map(R::Id::from_bits)
}

/// What one attempt has read and wants to write. Reads do not see its own writes.
pub struct Transaction<'a> {
    app: &'a App,
    command: Transact,
    actor: Option<UserId>,
    /// A row was put that some member could not read yet.
    needs_upgrade: bool,
}

impl Transaction<'_> {
    pub fn get<R: Row>(&mut self, id: R::Id) -> Result<Option<R>, Error> {
        if R::IS_ARCHIVED {
            let count = R::key(id).archive_count();
            self.command.expected.push((count, self.app.reader().registry().version(count)));
        }
        let record = self.app.reader().registry().get(R::key(id));
        self.command.expected.push((R::key(id), record.as_ref().map(|record| record.version)));
        self.app.decoded(self.app.or_archived::<R>(id, record)?.as_deref())
    }

    /// If [`encode_row`] has no version for the row, the whole transaction is refused.
    pub fn put<R: Row>(&mut self, id: R::Id, row: &R) {
        let Some(bytes) = encode_row(row, self.app.reader().rules()) else {
            self.needs_upgrade = true;
            return;
        };
        let value = Value { bytes, expires_ms: row.expires_ms() };
        self.command.writes.push((R::key(id), Some(value)));
    }

    pub fn remove<R: Row>(&mut self, id: R::Id) {
        self.command.writes.push((R::key(id), None));
    }

    /// Tells the change feed, and so the audit, what was done.
    pub fn note(&mut self, note: Note) {
        self.command.notes.push(note);
    }

    /// Changes the catalogue or the inventory in the same step.
    pub fn along(&mut self, along: Along) {
        self.command.along = Some(along);
    }

    /// Names who acts, once that is known.
    pub fn by(&mut self, principal: Principal, actor: UserId) {
        self.actor = Some(actor);
        self.command.principal = Some(principal);
    }

    /// Names the caller, whose session or rights must last until the transaction is applied: a request can be
    /// kept waiting on purpose.
    pub fn by_caller(
        &mut self,
        caller: &holdfast_api_types::principal::Principal,
    ) -> Result<(), Error> {
        self.by(caller.acting(), UserId(caller.actor()));
        if let Credential::Issuer { account, as_of, .. } = caller.credential {
            let key = Key { table: Table::Revocations as u8, id: account.0 };
            let version = self.app.reader().registry().version(key);
            self.command.expected.push((key, version));
            return if version.is_some_and(|it| it.index > as_of) {
                Err(Error::Revoked)
            } else {
                Ok(())
            };
        }
        let Some(session) = caller.session() else { return Ok(()) };
        let key = Key { table: Table::Sessions as u8, id: session.0 };
        let version = self.app.reader().registry().version(key).ok_or(Error::Revoked)?;
        self.command.expected.push((key, Some(version)));
        Ok(())
    }

    /// Refuses if a table has `most` records. Concurrent transactions can exceed that a little.
    pub fn check_room<R: Row>(&self, most: usize) -> Result<(), Error> {
        let reader = self.app.reader();
        let has_room = reader.registry().count(R::TABLE as u8) < most;
        has_room.then_some(()).ok_or_else(|| Error::judged(Code::CapacityReached.into(), reader))
    }

    /// The same for a table that has a capacity.
    pub fn check_capacity<R: Row>(&self) -> Result<(), Error> {
        self.check_room::<R>(self.app.capacity_of(R::TABLE))
    }

    /// Sets what [`Applied::answer`] returns. It is stored in the log: no secrets, no personal data.
    pub fn answer(&mut self, answer: &impl Encode) {
        self.command.answer = codec::encode(answer);
    }
}

impl Applied {
    /// What the transaction, or the first one with the same key, has answered.
    pub fn answer<T: Decode<()>>(self) -> Result<Done<T>, Error> {
        self.of_kind(|outcome| match &outcome {
            Outcome::Answered(bytes) => codec::decode(bytes).or(Err(outcome)),
            _ => Err(outcome),
        })
    }
}

impl<T> Done<T> {
    /// Another result of the same command.
    pub fn with<U>(&self, made: U) -> Done<U> {
        Done { made, index: self.index, replayed: self.replayed }
    }
}

impl App {
    /// A record in this node's state.
    pub fn row<R: Row>(&self, id: R::Id) -> Result<Option<R>, Error> {
        let record = self.reader().registry().get(R::key(id));
        self.decoded(self.or_archived::<R>(id, record)?.as_deref())
    }

    /// Whether the record is in memory, without reading it: one that has just expired may still be.
    pub fn has_row<R: Row>(&self, id: R::Id) -> bool {
        self.reader().registry().version(R::key(id)).is_some()
    }

    /// The records of a table after an id, by id.
    pub fn rows<R: Row>(&self, after: Option<R::Id>) -> impl Iterator<Item = (R::Id, R)> {
        ids_of::<R>(self.reader(), after).filter_map(|id| Some((id, self.row::<R>(id).ok()??)))
    }

    fn decoded<R: Row>(&self, record: Option<&Record>) -> Result<Option<R>, Error> {
        let is_live = |it: &&Record| it.value.expires_ms.is_none_or(|at| self.now_ms() < at);
        let row = record.filter(is_live).map(|record| decode_row(&record.value.bytes));
        row.transpose().map_err(|error| {
            let table = R::TABLE;
            tracing::error!(
                %error, ?table,
                "a record cannot be read, which is a bug. A guest's request that needs it fails. \
                 Report it"
            );
            Error::Internal
        })
    }

    /// Writes a record, whatever it was before.
    pub async fn put_row<R: Row>(&self, id: R::Id, row: &R) -> Result<(), Error> {
        let put = self.transact(|transaction| {
            transaction.put(id, row);
            Ok::<_, Error>(())
        });
        put.await.map(drop)
    }

    pub async fn remove_row<R: Row>(&self, id: R::Id) -> Result<(), Error> {
        let removed = self.transact(|transaction| {
            transaction.remove::<R>(id);
            Ok::<_, Error>(())
        });
        removed.await.map(drop)
    }

    /// Calls `decide` until the log accepts what it wrote, and returns its last result. If it fails,
    /// nothing is written; the error rests on this node's state.
    pub async fn transact<T, E: From<Error>>(
        &self,
        decide: impl FnMut(&mut Transaction<'_>) -> Result<T, E>,
    ) -> Result<Done<T>, E> {
        let (made, applied) = self.attempt(None, decide).await?;
        Ok(applied.with(made))
    }

    /// The same with a key that the caller has claimed; also returns the outcome.
    pub async fn attempt<T, E: From<Error>>(
        &self,
        idempotency: Option<Idempotency>,
        mut decide: impl FnMut(&mut Transaction<'_>) -> Result<T, E>,
    ) -> Result<(T, Applied), E> {
        for _ in 0..TRANSACTION_ATTEMPTS_MAX {
            let mut transaction = Transaction {
                app: self,
                command: Transact::default(),
                actor: None,
                needs_upgrade: false,
            };
            let made = match decide(&mut transaction) {
                Ok(made) => made,
                Err(error)
                    if self.reader().registry().has_versions(&transaction.command.expected) =>
                {
                    return Err(error);
                }
                // It may have seen half of another transaction.
                Err(_) => continue,
            };
            if transaction.needs_upgrade {
                return Err(Error::Unavailable(Unavailable::Upgrading).into());
            }
            let is_bulk = matches!(
                transaction.command.along,
                Some(Along::Allot { .. } | Along::AllotIfUnchanged { .. } | Along::AllotStaged(_))
            );
            let verb = Verb::Transact(Box::new(transaction.command));
            // A user who signs in is not known when the request arrives.
            let origin = origin::current().zip(transaction.actor);
            let origin =
                origin.map(|(origin, actor)| Box::new(Origin { actor: actor.0, ..origin }));
            let command = Command { idempotency, verb, origin };
            // When the outcome arrives, this node has applied what made the attempt outdated.
            let applied = if is_bulk {
                Box::pin(self.submit_bulk(command)).await?
            } else {
                Box::pin(self.submit(command, None)).await?
            };
            if !matches!(applied.made, Outcome::Outdated) {
                return Ok((made, applied));
            }
        }
        Err(Error::Unavailable(Unavailable::Busy { retry_after_s: 1 }).into())
    }
}

impl OnBehalfOf<'_> {
    /// As [`App::transact`]. If `key` has a stored outcome, that is returned and nothing is decided.
    pub async fn transact<E: From<Error>>(
        self,
        key: Option<Idempotency>,
        mut decide: impl FnMut(&mut Transaction<'_>) -> Result<(), E>,
    ) -> Result<Applied, E> {
        let begun = key.map(|key| self.begin(key)).transpose()?;
        if let Some(Begun::Stored(applied)) = begun {
            return Ok(applied);
        }
        let attempt = self.app.attempt(key, |transaction| {
            transaction.by_caller(self.principal)?;
            decide(transaction)
        });
        Ok(attempt.await?.1)
    }
}
