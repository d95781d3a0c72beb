//! Commands: everything that can change the state. Each has its own file below this module.
//!
//! A command was validated at a door, stamped by the leader and replicated. Its file defines its
//! fields, its outcome and its steps (`steps.rs`): `validate`, which only reads, then `apply`,
//! which must succeed. The first refusal in the documented order is the answer.

mod allot;
mod archive;
mod block;
mod cancel;
mod catalogue;
mod check_in;
mod check_out;
mod cold;
mod confirm;
mod confirm_feed;
mod decide;
mod extend;
pub mod genesis;
mod hold;
mod modify;
mod no_show;
mod pay;
mod payment;
mod promo;
mod release;
mod remove;
mod revive;
mod set_version;
mod steps;
mod sweep;
mod taxes;
mod tick;
mod transact;
mod undo;
mod waitlist;

pub use allot::Allot;
pub use archive::Archive;
pub use block::{AddBlock, ChangeBlock, ReleaseBlock};
pub use cancel::Cancel;
pub use catalogue::{
    AddHotel, AddPartner, AddRatePlan, AddRoomType, ChangeHotel, ChangeRatePlan, ChangeRoomType,
    SetHotelStatus,
};
pub use check_in::CheckIn;
pub use check_out::CheckOut;
pub use cold::{Cold, Recall};
pub use confirm::Confirm;
pub use confirm_feed::ConfirmFeed;
pub use decide::{Act, Decide};
pub use extend::Extend;
pub use genesis::Genesis;
pub use hold::{Hold, HoldLine};
pub use modify::Modify;
pub use no_show::NoShow;
pub use pay::{AwaitTransfer, Pay, RecordStep};
pub use payment::{BeginPayment, DeclinePayment};
pub use promo::{AddPromo, ChangePromo, RemovePromo};
pub use release::Release;
pub use remove::{RemoveRatePlan, RemoveRoomType};
pub use set_version::SetVersion;
pub(crate) use steps::{Due, Steps, Stop};
pub use sweep::Sweep;
pub use taxes::SetTaxes;
pub use tick::Tick;
pub use transact::{AllotStaged, Along, LineCounts, Transact, Withhold};
pub use undo::Undo;
pub use waitlist::{JoinWaitlist, LeaveWaitlist};

use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode};
use crate::ids::{HoldId, PartnerId};
use crate::visitor;

/// Who makes a request. The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Principal {
    Guest(u128),
    /// A partner organisation.
    Partner(u128),
    Admin(u128),
    /// A front end or reseller, with the powers of a guest. Only in logs with the second rules.
    Agent(u128),
}

impl Principal {
    /// Whether the quotas for guests apply.
    #[must_use]
    pub const fn is_guest(self) -> bool {
        matches!(self, Self::Guest(_))
    }

    /// Whether it acts for hotels, as opposed to buying from them.
    #[must_use]
    pub const fn is_staff(self) -> bool {
        matches!(self, Self::Partner(_) | Self::Admin(_))
    }

    /// Whether this principal may read and change what `owner` made in a hotel of `partner`.
    #[must_use]
    pub fn may_touch(self, owner: Self, partner: PartnerId) -> bool {
        self == owner || self.acts_for(partner)
    }

    /// Whether this principal may act for a partner's hotels.
    #[must_use]
    pub fn acts_for(self, partner: PartnerId) -> bool {
        match self {
            Self::Guest(_) | Self::Agent(_) => false,
            Self::Partner(id) => id == partner.0,
            Self::Admin(_) => true,
        }
    }
}

impl Principal {
    /// The value by which limits count this principal.
    #[must_use]
    pub fn owner(self) -> Owner {
        let (seed, kind, id) = match self {
            Self::Guest(id) => (0, Owner::GUEST, visitor::quota_holder(id)),
            Self::Partner(id) => (1, 0, id),
            Self::Admin(id) => (2, 0, id),
            Self::Agent(id) => (3, 0, id),
        };
        let digest = xxhash_rust::xxh3::xxh3_64_with_seed(&id.to_be_bytes(), seed);
        Owner(Owner::NAMED | kind | (digest & (Owner::GUEST - 1)))
    }
}

/// A principal as limits count it: 40 bits. The first is always set, the second marks a guest, and
/// the rest is a digest. Principals with equal bits have one share in common.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Owner(u64);

impl Owner {
    const BITS: u32 = 40;
    const NAMED: u64 = 1 << (Self::BITS - 1);
    const GUEST: u64 = 1 << (Self::BITS - 2);

    /// Whether it is a guest, as opposed to an organisation or an agent. Their shares differ.
    #[must_use]
    pub const fn is_guest(self) -> bool {
        self.0 & Self::GUEST != 0
    }

    /// Its lowest `LOW` bits, and all the others.
    #[allow(clippy::cast_possible_truncation)] // Both fit, as the compiler checks.
    pub(crate) const fn split<const LOW: u32>(self) -> (usize, u32) {
        const { assert!(LOW < u32::BITS && Self::BITS - LOW <= u32::BITS) };
        (self.0 as usize & ((1 << LOW) - 1), (self.0 >> LOW) as u32)
    }
}

/// Identifies a repeated request. Both digests are computed at the door.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Idempotency {
    /// Of principal, method, path and the client's key. Begins with the bits of the principal's
    /// [`Owner`].
    pub key: u128,
    /// Of the parsed request. The first byte is the version of the form in which requests are
    /// hashed.
    pub fingerprint: u128,
}

impl Idempotency {
    /// The fingerprint of a request whose key alone decides.
    pub const ANY_REQUEST: u128 = u128::MAX;

    /// The key for a request of `principal`, made from the digest of that request.
    #[must_use]
    pub fn of(principal: Principal, digest: u128, fingerprint: u128) -> Self {
        let owner = u128::from(principal.owner().0) << (u128::BITS - Owner::BITS);
        Self { key: owner | (digest >> Owner::BITS), fingerprint }
    }

    /// Whether this may repeat the request that had the same key and the fingerprint `before`.
    /// Fingerprints of different versions, as after an upgrade, cannot be compared; then the key
    /// decides.
    #[must_use]
    pub const fn repeats(self, before: u128) -> bool {
        const WAY: u32 = u128::BITS - 8;
        self.fingerprint == before
            || self.fingerprint == Self::ANY_REQUEST
            || self.fingerprint >> WAY != before >> WAY
    }

    /// The owner named in a key; `None` if it names none.
    #[must_use]
    pub const fn owner_of(key: u128) -> Option<Owner> {
        let bits = (key >> (u128::BITS - Owner::BITS)) as u64;
        if bits & Owner::NAMED == 0 { None } else { Some(Owner(bits)) }
    }
}

/// Where a request came from, for the change feed; apply does not read it. 0 means unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Origin {
    /// The number of the door that took the request.
    pub door: u32,
    /// The class of the client's address.
    pub address: u8,
    /// The request's trace id, most significant byte first.
    pub trace: [u8; 16],
    /// The request's span id, if it is sampled.
    pub span: u64,
    /// The person or API key that acted; for a partner, the principal is only the organisation.
    pub actor: u128,
}

/// One command, with the idempotency key under which its outcome is stored.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Command {
    pub idempotency: Option<Idempotency>,
    pub verb: Verb,
    pub origin: Option<Box<Origin>>,
}

impl Command {
    /// A command whose outcome is not stored.
    #[must_use]
    pub const fn plain(verb: Verb) -> Self {
        Self { idempotency: None, verb, origin: None }
    }

    /// A command whose outcome is stored under a key.
    #[must_use]
    pub const fn keyed(idempotency: Idempotency, verb: Verb) -> Self {
        Self { idempotency: Some(idempotency), verb, origin: None }
    }
}

/// What a command does. The tags are part of the log's format: append only.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Verb {
    Genesis(Genesis),
    Tick(Tick),
    Sweep(Sweep),
    AddPartner(AddPartner),
    AddHotel(AddHotel),
    ChangeHotel(ChangeHotel),
    SetHotelStatus(SetHotelStatus),
    AddRoomType(AddRoomType),
    ChangeRoomType(ChangeRoomType),
    AddRatePlan(AddRatePlan),
    ChangeRatePlan(ChangeRatePlan),
    Allot(Allot),
    Hold(Hold),
    Extend(Extend),
    Release(Release),
    BeginPayment(BeginPayment),
    DeclinePayment(DeclinePayment),
    Confirm(Confirm),
    Cancel(Cancel),
    CheckIn(CheckIn),
    CheckOut(CheckOut),
    NoShow(NoShow),
    SetTaxes(SetTaxes),
    AddBlock(AddBlock),
    ChangeBlock(ChangeBlock),
    ReleaseBlock(ReleaseBlock),
    Modify(Modify),
    JoinWaitlist(JoinWaitlist),
    LeaveWaitlist(LeaveWaitlist),
    RemoveRoomType(RemoveRoomType),
    RemoveRatePlan(RemoveRatePlan),
    Archive(Archive),
    AddPromo(AddPromo),
    ChangePromo(ChangePromo),
    RemovePromo(RemovePromo),
    SetVersion(SetVersion),
    ConfirmFeed(ConfirmFeed),
    Transact(Box<Transact>),
    Decide(Box<Decide>),
    Cold(Cold),
    Undo(Undo),
}

impl Verb {
    /// The existing hold that it is about.
    #[must_use]
    pub fn hold(&self) -> Option<HoldId> {
        match self {
            Self::Extend(extend) => Some(extend.hold),
            Self::Release(release) => Some(release.hold),
            Self::BeginPayment(payment) => Some(payment.hold),
            Self::DeclinePayment(payment) => Some(payment.hold),
            Self::Confirm(confirm) => Some(confirm.hold),
            Self::Transact(transact) => match &transact.along {
                Some(Along::Pay(pay)) => pay.hold(),
                _ => None,
            },
            _ => None,
        }
    }

    /// Who requests it; `None` for commands of the log itself or of the deployment.
    #[must_use]
    pub const fn principal(&self) -> Option<Principal> {
        Some(match self {
            Self::Genesis(_)
            | Self::Tick(_)
            | Self::Sweep(_)
            | Self::AddPartner(_)
            | Self::Archive(_)
            | Self::Cold(_)
            | Self::SetVersion(_)
            | Self::ConfirmFeed(_) => return None,
            Self::Transact(verb) => return verb.principal,
            Self::Decide(verb) => verb.act.principal(),
            Self::AddHotel(verb) => Principal::Partner(verb.partner.0),
            Self::ChangeHotel(verb) => verb.principal,
            Self::SetHotelStatus(verb) => verb.principal,
            Self::AddRoomType(verb) => verb.principal,
            Self::ChangeRoomType(verb) => verb.principal,
            Self::AddRatePlan(verb) => verb.principal,
            Self::ChangeRatePlan(verb) => verb.principal,
            Self::Allot(verb) => verb.principal,
            Self::Hold(verb) => verb.principal,
            Self::Extend(verb) => verb.principal,
            Self::Release(verb) => verb.principal,
            Self::BeginPayment(verb) => verb.principal,
            Self::DeclinePayment(verb) => verb.principal,
            Self::Confirm(verb) => verb.principal,
            Self::Cancel(verb) => verb.principal,
            Self::CheckIn(verb) => verb.principal,
            Self::CheckOut(verb) => verb.principal,
            Self::NoShow(verb) => verb.principal,
            Self::Undo(verb) => verb.principal,
            Self::SetTaxes(verb) => verb.principal,
            Self::AddBlock(verb) => verb.principal,
            Self::ChangeBlock(verb) => verb.principal,
            Self::ReleaseBlock(verb) => verb.principal,
            Self::Modify(verb) => verb.principal,
            Self::JoinWaitlist(verb) => verb.wish.principal,
            Self::LeaveWaitlist(verb) => verb.principal,
            Self::RemoveRoomType(verb) => verb.principal,
            Self::RemoveRatePlan(verb) => verb.principal,
            Self::AddPromo(verb) => verb.principal,
            Self::ChangePromo(verb) => verb.principal,
            Self::RemovePromo(verb) => verb.principal,
        })
    }
}

/// The content of one log entry: commands of many connections, stamped once.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Batch {
    /// Log time. If it is below that of the previous entry, the previous one counts.
    pub at_ms: LogTimeMs,
    pub commands: Vec<Command>,
}
