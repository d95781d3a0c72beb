//! Rules: the versions of what apply computes from a command and the state.
//!
//! Owns the versions, their features and the limits that differ. If a later build decides
//! something differently (a refusal, an order, an amount, a limit), it does so only under a new
//! version, and decides as before under the earlier ones. **Invariant**: what a log means under a
//! version never changes.

use crate::limits::{HOLD_EXTENSIONS_MAX, ORGANISATION_SHARE_FACTOR};
use crate::trial;

/// Something that an older build would decide differently, or could not read. Code asks for a
/// feature, and never for a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    /// A cancellation or change says who asked for it.
    WhoPays,
    /// A ledger has corrections and the provider's own refunds, a chargeback is not owed again, and
    /// a booking with open money is not archived. Mails, events and the mirror tell of these.
    FullLedger,
    /// A payment waits for the guest on the provider's page.
    HostedCheckout,
    /// Credit notes, and amounts in baht on a tax invoice in another currency.
    TaxDocuments,
    /// Answers and ended holds leave memory when there are many ([`crate::cold`]).
    ColdRecords,
    /// Old records of the registry move to the archive.
    ArchivedRecords,
    /// Operators can raise capacities, and the number of guests has one.
    Capacities,
    Agents,
    /// Guests book without an account.
    Visitors,
    /// Undo, paying at the hotel, and bookings with more names or without an address.
    FrontDesk,
    /// Clerks and viewers.
    LimitedRoles,
    SecondFactor,
    /// Admins return hotels, and review what approved hotels add.
    Moderation,
    /// A change of the catalogue writes records along with it, such as codes and contact details.
    CatalogueRecords,
    /// A calendar edit is written only if its nights have not changed.
    ConditionalEdits,
    /// Imports take workbooks and instructions, and write all rows or none.
    StagedImports,
    /// Staff sell and change the running night until it ends in the morning.
    NightDesk,
    /// Staff can check in or cancel until a booking is archived, which an unpaid stay is not.
    ForgottenArrivals,
    /// Undoing a no-show takes back what was forgiven of its fee.
    UndoRestoresDebt,
    /// The quotas of holds also limit the waitlist, and what changes add.
    UnpaidQuota,
    /// An expired hold frees its use of a promotion at once, even if its hotel has another partner.
    PromoFollowsHolds,
    /// A booking is made of numbered rooms, which keep what they were sold with and change one by one.
    /// Staff agree prices and override restrictions, and a plan can fix the dates.
    Rooms,
    /// Snapshots have packed bookings, guests' data is abbreviated, and blocks of cold records begin with digests.
    PackedFiles,
    /// The log names the deployment key.
    KeyFingerprint,
    /// The visitors of a network share a guest's quota in each hotel, and a hold can ask for the strict quota.
    NetworkQuota,
    /// Sessions know their access token, second factors have recovery codes, and changes of access are mailed.
    AccountSecurity,
    /// Hotels are told of PromptPay codes, a guest's claim to have paid keeps the rooms, and guests pay at the hotel.
    PaymentClaims,
    /// The people of an external issuer have accounts, and admins are mailed what waits for them.
    IssuerAccounts,
    /// Events have every value that a calendar loses, and a line can remove a price.
    CalendarHistory,
}

impl Feature {
    /// The first version that has it.
    const fn since(self) -> Rules {
        match self {
            Self::WhoPays
            | Self::FullLedger
            | Self::HostedCheckout
            | Self::TaxDocuments
            | Self::ColdRecords
            | Self::ArchivedRecords
            | Self::Capacities
            | Self::Agents
            | Self::Visitors
            | Self::FrontDesk
            | Self::LimitedRoles
            | Self::SecondFactor
            | Self::Moderation
            | Self::CatalogueRecords
            | Self::ConditionalEdits
            | Self::StagedImports => Rules(2),
            Self::NightDesk
            | Self::ForgottenArrivals
            | Self::UndoRestoresDebt
            | Self::UnpaidQuota
            | Self::PromoFollowsHolds
            | Self::Rooms
            | Self::PackedFiles
            | Self::KeyFingerprint
            | Self::NetworkQuota
            | Self::AccountSecurity
            | Self::PaymentClaims
            | Self::IssuerAccounts
            | Self::CalendarHistory => Rules(3),
        }
    }
}

/// A version of the rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rules(u32);

impl Rules {
    /// The version of a log that names none.
    pub const BASE: Self = Self(1);
    const NEWEST: Self = Self(3);
    /// As a later build would have it, for the test of an upgrade: a hold can be extended once
    /// more.
    const NEXT: Self = Self(Self::NEWEST.0 + 1);

    /// The newest version that this build can apply.
    #[must_use]
    pub fn newest() -> Self {
        if trial::is_next_format() { Self::NEXT } else { Self::NEWEST }
    }

    /// `None` for a version that this build does not have.
    #[must_use]
    pub fn of(version: u32) -> Option<Self> {
        Some(Self(version)).filter(|rules| (Self::BASE..=Self::newest()).contains(rules))
    }

    #[must_use]
    pub const fn version(self) -> u32 {
        self.0
    }

    #[must_use]
    pub const fn has(self, feature: Feature) -> bool {
        self.0 >= feature.since().0
    }

    /// Whether these are the trial rules, under which files are written in their trial formats.
    #[must_use]
    pub fn is_next_format(self) -> bool {
        trial::is_next_format() && self == Self::NEXT
    }

    /// The factor for an organisation's shares of the keys and the holds in memory.
    #[must_use]
    pub const fn organisation_share_factor(self) -> usize {
        if self.has(Feature::ColdRecords) { ORGANISATION_SHARE_FACTOR } else { 1 }
    }

    /// Times a hold may be extended.
    #[must_use]
    pub fn hold_extensions_max(self) -> u8 {
        HOLD_EXTENSIONS_MAX + u8::from(self.is_next_format())
    }
}
