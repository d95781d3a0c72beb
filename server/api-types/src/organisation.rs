//! Partner organisations, their users and their invitations.

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Appended, Decode, Encode};
use holdfast_engine::ids::{InvitationId, PartnerId};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::assignment::Assignment;
use crate::check::Check;
use crate::email::check_new;
use crate::instant;
use crate::language::Language;
use crate::limits::NAME_GRAPHEMES_MAX;
use crate::problem::Problem;
use crate::text::check_line;

/// A new organisation.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PartnerBody {
    /// The name of the business.
    #[schema(min_length = 1)]
    pub name: String,
}

/// A partner organisation.
#[derive(Debug, Serialize, ToSchema)]
pub struct PartnerView {
    #[schema(example = "ptn_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub name: String,
    pub status: Status,
    pub created_at: String,
}

/// The status of an organisation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = PartnerStatus)]
pub enum Status {
    /// It can prepare hotels, but none can go on sale.
    Pending,
    Approved,
    /// Its hotels are off sale. It can read, and serve existing bookings.
    Suspended,
}

/// Which organisations to list.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct PartnersQuery {
    /// Only organisations with this status.
    #[param(inline)]
    pub status: Option<Status>,
    /// Only organisations whose name contains this. Case and spaces do not matter.
    #[param(max_length = 254)]
    pub q: Option<String>,
    pub limit: Option<usize>,
    pub cursor: Option<String>,
    #[param(inline)]
    pub lang: Option<Language>,
}

/// Who gets a hotel.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TransferBody {
    pub partner: String,
}

/// Owners manage an organisation's users and API keys; staff do everything else. The front desk
/// makes and serves the bookings of named hotels, and a viewer reads their bookings and reports.
// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Rank {
    Owner,
    Staff,
    FrontDesk,
    Viewer,
}

impl Rank {
    /// Whether it is limited to named hotels. Such roles exist from rules 2 on.
    pub const fn is_limited(self) -> bool {
        matches!(self, Self::FrontDesk | Self::Viewer)
    }
}

/// A user's new role or hotels; what is left out stays.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MemberBody {
    /// The role within the organisation.
    pub role: Option<Rank>,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
}

/// A user of your organisation.
#[derive(Serialize, ToSchema)]
pub struct MemberView {
    #[schema(example = "usr_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// The user's e-mail address.
    pub email: String,
    pub name: Option<String>,
    /// The role within the organisation.
    pub role: Rank,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
}

/// Whom to invite.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InvitationBody {
    /// Where the invitation goes.
    pub email: String,
    /// The role within the organisation.
    pub role: Rank,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
    /// The language of the mail. Default: that of this request.
    pub language: Option<Language>,
}

/// An open invitation. Its token is only in the mail.
#[derive(Serialize, ToSchema)]
pub struct InvitationView {
    #[schema(example = "inv_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    /// Where it went.
    pub email: String,
    /// The role within the organisation.
    pub role: Rank,
    /// The ids of the hotels that the roles `front_desk` and `viewer` are limited to.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 200)]
    pub hotels: Option<Vec<String>>,
    pub expires_at: String,
}

/// Who accepts an invitation.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptBody {
    /// For a new account, its password. For an existing one, its password, unless you are signed in.
    pub password: Option<String>,
    /// Your name, for a new account.
    pub name: Option<String>,
}

/// An invalid id is unknown.
pub fn partner_id(text: &str) -> Result<PartnerId, Problem> {
    text.parse().map_err(|_| Problem::not_found("partner").of_request())
}

impl PartnerBody {
    pub fn check(&self) -> Result<String, Problem> {
        Check::one(|check| check_line("/name", &self.name, 1..=NAME_GRAPHEMES_MAX, check))
    }
}

impl InvitationBody {
    /// `spoken` is the language of the request.
    pub fn check(&self, spoken: Language) -> Result<InvitationDraft, Problem> {
        Check::one(|check| {
            let email = check_new("/email", &self.email, check);
            let language = self.language.unwrap_or(spoken);
            InvitationDraft {
                invitee: Invitee { email, language, rank: self.role },
                assignment: Assignment::check(self.role, self.hotels.as_deref(), check),
            }
        })
    }
}

impl InvitationView {
    pub fn of(id: InvitationId, expires_ms: LogTimeMs, draft: InvitationDraft) -> Self {
        let Invitee { email, rank: role, .. } = draft.invitee;
        let hotels = draft.assignment.as_ref().map(Assignment::hotel_ids);
        Self { id: id.to_string(), email, role, hotels, expires_at: instant::utc(expires_ms) }
    }
}

impl Status {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Approved => "approved",
            Self::Suspended => "suspended",
        }
    }
}

/// Who is invited.
#[derive(Clone, Encode, Decode)]
pub struct Invitee {
    pub email: String,
    pub language: Language,
    pub rank: Rank,
}

/// A validated invitation.
#[derive(Clone)]
pub struct InvitationDraft {
    pub invitee: Invitee,
    pub assignment: Option<Assignment>,
}

impl InvitationDraft {
    /// What makes two requests the same; a retry may be in another language.
    pub fn meaning(&self) -> impl Encode + use<> {
        Appended((self.invitee.email.clone(), self.invitee.rank), self.assignment.clone())
    }
}
