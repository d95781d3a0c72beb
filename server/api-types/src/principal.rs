//! Principals, their roles and their organisations.
//!
//! Ids of subjects are derived, never looked up, so a token created while the node is down has the
//! same meaning after it starts.

use std::str::FromStr;

use holdfast_engine::Principal as EnginePrincipal;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{ApiKeyId, BookingId, PartnerId, SessionId, UserId};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use utoipa::ToSchema;

use crate::assignment::Assignment;

/// The role of a caller.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = UserRole)]
pub enum Role {
    Guest,
    Partner,
    Admin,
    Agent,
}

impl Role {
    pub const ALL: [Self; 4] = [Self::Guest, Self::Partner, Self::Admin, Self::Agent];

    pub fn name(self) -> &'static str {
        match self {
            Self::Guest => "guest",
            Self::Partner => "partner",
            Self::Admin => "admin",
            Self::Agent => "agent",
        }
    }

    /// With an article, for sentences.
    pub fn one(self) -> &'static str {
        match self {
            Self::Guest => "a guest",
            Self::Partner => "a partner",
            Self::Admin => "an admin",
            Self::Agent => "an agent",
        }
    }
}

/// The text is not a role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a role must be guest, partner, admin or agent")]
pub struct NoRole;

impl FromStr for Role {
    type Err = NoRole;

    fn from_str(name: &str) -> Result<Self, NoRole> {
        Self::ALL.into_iter().find(|role| role.name() == name).ok_or(NoRole)
    }
}

/// An authenticated caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Principal {
    pub role: Role,
    pub user: UserId,
    /// The organisation; set only for partners.
    pub org: Option<PartnerId>,
    /// The token's subject, for the audit trail.
    pub subject: String,
    /// When the token expires, in seconds since 1970.
    pub expires_s: u64,
    pub credential: Credential,
    /// What a clerk, a viewer or an API key is limited to.
    pub assignment: Option<Box<Assignment>>,
}

/// How a principal has proved who it is.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Credential {
    /// A token from the command line, or of an issuer's user who has no account. A partner has an owner's rights.
    #[default]
    Token,
    /// The access token of a signed-in user.
    Session {
        id: SessionId,
        /// Whether the user is an owner of the organisation, as opposed to staff.
        is_owner: bool,
    },
    /// The external issuer's token of somebody who has an account here.
    Issuer {
        /// It differs from the user's id only if the issuer's claims give the role.
        account: UserId,
        is_owner: bool,
        /// The log index that was applied before the account was read.
        as_of: u64,
    },
    /// An API key, whose id is the subject. A partner's user id has the digits of that id; an
    /// agent has the same user id with every key.
    ApiKey(Vec<Scope>),
    /// The token of a guest without an account.
    Visitor,
    /// The mailed token of one booking.
    BookingLink {
        booking: BookingId,
        /// Whether a visitor has made the booking, for whom the token then acts.
        may_change: bool,
    },
}

/// What an API key may do. Every key can read the organisation's catalogue.
// The tags are stored: append only.
#[derive(
    Debug,
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Encode,
    Decode,
    Serialize,
    Deserialize,
    ToSchema,
)]
#[schema(as = ApiKeyScope)]
pub enum Scope {
    #[serde(rename = "ari:read")]
    AriRead,
    #[serde(rename = "ari:write")]
    AriWrite,
    #[serde(rename = "bookings:read")]
    BookingsRead,
    #[serde(rename = "bookings:write")]
    BookingsWrite,
    #[serde(rename = "catalogue:write")]
    CatalogueWrite,
}

impl Scope {
    pub const ALL: [Self; 5] = [
        Self::AriRead,
        Self::AriWrite,
        Self::BookingsRead,
        Self::BookingsWrite,
        Self::CatalogueWrite,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::AriRead => "ari:read",
            Self::AriWrite => "ari:write",
            Self::BookingsRead => "bookings:read",
            Self::BookingsWrite => "bookings:write",
            Self::CatalogueWrite => "catalogue:write",
        }
    }
}

impl Principal {
    /// Whoever uses the admin commands of a node.
    pub fn operator() -> Self {
        Self {
            role: Role::Admin,
            user: user_of(Role::Admin, "operator"),
            org: None,
            subject: "operator".to_owned(),
            expires_s: u64::MAX,
            credential: Credential::Token,
            assignment: None,
        }
    }

    /// The session, for a signed-in user.
    pub fn session(&self) -> Option<SessionId> {
        if let Credential::Session { id, .. } = self.credential { Some(id) } else { None }
    }

    /// The account, for a user who has signed in here or at the external issuer.
    pub fn account(&self) -> Option<UserId> {
        match self.credential {
            Credential::Session { .. } => Some(self.user),
            Credential::Issuer { account, .. } => Some(account),
            _ => None,
        }
    }

    /// The id of its account, or else of its user.
    pub fn own_id(&self) -> UserId {
        self.account().unwrap_or(self.user)
    }

    /// The id of the user or API key that acts, for the audit trail.
    pub fn actor(&self) -> u128 {
        match (self.role, &self.credential) {
            (Role::Agent, Credential::ApiKey(_)) => {
                self.subject.parse::<ApiKeyId>().map_or(self.user.0, |key| key.0)
            }
            _ => self.user.0,
        }
    }

    /// Whether it acts for this hotel.
    pub fn manages(&self, hotel: &Hotel) -> bool {
        self.acting().acts_for(hotel.partner) && self.is_assigned_to(hotel)
    }

    /// Whether it may read and change what `owner` has made in this hotel.
    pub fn may_touch(&self, owner: EnginePrincipal, hotel: &Hotel) -> bool {
        self.acting().may_touch(owner, hotel.partner) && self.is_assigned_to(hotel)
    }

    /// Whether it may read the booking that `owner` has made in this hotel.
    pub fn may_see(&self, id: BookingId, owner: EnginePrincipal, hotel: &Hotel) -> bool {
        match self.credential {
            Credential::BookingLink { booking, .. } => booking == id,
            _ => self.may_touch(owner, hotel),
        }
    }

    fn is_assigned_to(&self, hotel: &Hotel) -> bool {
        self.assignment.as_ref().is_none_or(|it| it.hotels.contains(&hotel.id))
    }

    /// The engine's principal: a guest, agent or admin by user, a partner by organisation.
    pub fn acting(&self) -> EnginePrincipal {
        match (self.role, self.org) {
            (Role::Guest, _) => EnginePrincipal::Guest(self.user.0),
            (Role::Partner, Some(org)) => EnginePrincipal::Partner(org.0),
            // A partner token without an organisation is refused when it is read.
            (Role::Partner, None) => EnginePrincipal::Partner(self.user.0),
            (Role::Admin, _) => EnginePrincipal::Admin(self.user.0),
            (Role::Agent, _) => EnginePrincipal::Agent(self.user.0),
        }
    }
}

/// The organisation of a partner subject; the same subject always gives the same organisation.
pub fn org_of(subject: &str) -> PartnerId {
    PartnerId(in_first_group(digest_id("partner", subject)))
}

/// The user id of a subject in a role.
pub fn user_of(role: Role, subject: &str) -> UserId {
    let kind = match role {
        Role::Guest => "guest",
        Role::Partner => "partner-user",
        Role::Admin => "admin",
        Role::Agent => "agent",
    };
    UserId(in_first_group(digest_id(kind, subject)))
}

/// The bits that mark the id of an API key: the UUID's version, and 32 that are otherwise random.
const KEY_MASK: u128 = 0xF << 76 | 0xFFFF_FFFF << 16;
const KEY_MARK: u128 = 0x8 << 76 | 0x6B65_795F << 16;

/// Marks a new id as an API key's, so that records tell it from a user's after the key is gone.
pub fn api_key_id(minted: u128) -> ApiKeyId {
    ApiKeyId(minted & !KEY_MASK | KEY_MARK)
}

/// The public id of the user or API key in [`Principal::actor`].
pub fn actor_name(id: u128) -> String {
    if id & KEY_MASK == KEY_MARK { ApiKeyId(id).to_string() } else { UserId(id).to_string() }
}

/// First 128 bits of SHA-256 over `kind:subject`.
fn digest_id(kind: &str, subject: &str) -> u128 {
    let digest =
        Sha256::new().chain_update(kind).chain_update(":").chain_update(subject).finalize();
    digest.iter().take(16).fold(0, |id, byte| (id << 8) | u128::from(*byte))
}

/// An id's last 16 bits are its Raft group; every derived id starts in group 0.
fn in_first_group(id: u128) -> u128 {
    id & !0xFFFF
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subject_has_one_organisation_and_separate_ids_per_role() {
        assert_eq!(org_of("chain-a"), org_of("chain-a"));
        assert_ne!(org_of("chain-a"), org_of("chain-b"));
        assert_ne!({ user_of(Role::Guest, "a").0 }, { user_of(Role::Admin, "a").0 });
        assert_eq!(org_of("chain-a").group(), 0);
    }
}
