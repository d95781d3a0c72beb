//! Why a use case failed: the one error of the service layer.
//!
//! Each feature nests its own reasons in it. `error/` gives each reason its HTTP status and text.

pub mod account;
pub mod account_status;
pub mod calendar;
pub mod events;
pub mod http_status;
pub mod import;
pub mod permission;
pub mod photo;
pub mod promo;
pub mod receipt;
pub mod refused;
pub mod search;
pub mod webhook;

use crate::problem::Problem;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::{Reader, Refusal};

use self::account::AccountError;
use self::calendar::CalendarError;
use self::events::EventError;
use self::receipt::ReceiptError;
use self::refused::{Decided, Refused};
use self::webhook::WebhookError;

/// Nothing was changed, unless the variant says that this is unknown.
#[derive(Debug, Clone)]
pub enum Error {
    /// The request has failed its validation.
    Invalid(Problem),
    /// The engine refused it.
    Refused(Box<Refused>),
    /// It does not exist, or the caller may not see it.
    NotFound(Thing),
    /// A line of the request names something that does not exist.
    LineNotFound {
        line: usize,
        thing: Thing,
    },
    /// It has changed since the caller read it.
    VersionMismatch,
    /// The expected total is not in this currency, which the hotel uses.
    CurrencyMismatch(Currency),
    /// A guest has named a channel, or asked for a complimentary stay.
    SaleByGuest,
    /// A guest or agent overrides restrictions, or names a price.
    ExceptionByGuest,
    /// An agreed price is not in this currency.
    AgreedCurrency(Currency),
    /// A change names a room that was given up.
    RoomGivenUp,
    /// The transfer has made its booking before the request to cancel could end the wait for it.
    PaidMeanwhile,
    /// A change contains only part of the guest's data, and the rest has been erased.
    GuestErased,
    /// The guest's data exceeds the limit per booking.
    PersonalTooLong,
    /// The hotel's status does not allow the requested one.
    HotelStatus(Option<Decided>),
    /// The caller's session has ended since the request began.
    Revoked,
    Account(AccountError),
    Event(EventError),
    Webhook(WebhookError),
    Permission(permission::PermissionError),
    /// An organisation that waits for approval has used up its writes.
    PendingWrites,
    /// The status of the partner organisation does not allow it.
    PartnerStatus(crate::organisation::Status),
    /// Guests could not book the hotel; these are missing.
    HotelIncomplete(Vec<Missing>),
    /// Guests could then book nothing at a hotel that is on sale.
    LastOffering,
    Photo(photo::PhotoError),
    Promo(promo::PromoError),
    /// A report would lack archived bookings; it can begin with this night.
    NightsArchived {
        first: holdfast_engine::Night,
    },
    Calendar(Box<CalendarError>),
    Import(import::ImportError),
    Search(search::SearchError),
    Key(KeyError),
    Payment(PaymentError),
    Receipt(ReceiptError),
    Unavailable(Unavailable),
    /// The command exceeds the size of a log entry.
    TooLarge,
    /// A bug; its cause was logged.
    Internal,
}

/// What was not found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Thing {
    Hotel,
    RoomType,
    RatePlan,
    Hold,
    Booking,
    Room,
    Receipt,
    Waitlist,
    Block,
    Import,
    Partner,
    PromoCode,
    Change,
    User,
    Session,
    Invitation,
    ApiKey,
    Webhook,
    Delivery,
    SavedSearch,
    Addition,
}

impl Thing {
    /// Its stable name, in snake case.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Hotel => "hotel",
            Self::RoomType => "room_type",
            Self::RatePlan => "rate_plan",
            Self::Hold => "hold",
            Self::Booking => "booking",
            Self::Room => "room",
            Self::Receipt => "receipt",
            Self::Waitlist => "waitlist",
            Self::Block => "block",
            Self::Import => "import",
            Self::Partner => "partner",
            Self::PromoCode => "promo_code",
            Self::Change => "change",
            Self::User => "user",
            Self::Session => "session",
            Self::Invitation => "invitation",
            Self::ApiKey => "api_key",
            Self::Webhook => "webhook",
            Self::Delivery => "delivery",
            Self::SavedSearch => "saved_search",
            Self::Addition => "addition",
        }
    }
}

/// What is wrong with an idempotency key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyError {
    /// It was used for another request.
    Reused,
    /// The first request with it is still in flight.
    InProgress,
    /// The caller has too many requests with keys in flight.
    ShareRunning,
}

/// Why a payment failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PaymentError {
    /// The deployment has these.
    MethodUnknown(Vec<&'static str>),
    /// The method cannot pay this hotel: not in its currency, or without a payee.
    MethodNotTaken,
    /// A guest who pays at the hotel asks for a plan with a deposit.
    NeedsDeposit,
    /// The caller has asked for too many PromptPay codes today.
    TooManyCodes { retry_after_s: u32 },
    /// Too many of the caller's cards were declined, or too many payments from its network have failed.
    TooManyFailures { retry_after_s: u32, of_network: bool },
    /// An amount that a hotel reports is not within what is open.
    NotOpen { most: Amount, currency: Currency },
    /// Only a hotel or an admin may name a fee, or another initiator than the guest.
    CauseByGuest,
    /// The fee that staff have named is higher than this, or in another currency.
    FeeTooHigh { most: Amount, currency: Currency },
    /// The fee is this, and not the one that the caller expects.
    FeeChanged { fee: Amount, currency: Currency },
    /// The booking has no such step, or the step cannot be reversed.
    NotReversible,
    /// The deployment takes no webhooks from this provider.
    WebhookProviderUnknown,
    /// A provider's webhook is not signed by the provider, or not now.
    WebhookSignature,
    /// A provider's webhook is genuine, but has not the documented form.
    WebhookMalformed,
    /// The provider did not say what its webhook is about.
    WebhookUnanswered,
    /// The provider of this method does not know the token.
    TokenUnknown { method: String },
    /// The guest has to open this URL of the provider; then the same request continues.
    RequiresAction { url: String },
    /// The provider refuses because of the deployment's account. Nothing was charged.
    Unavailable,
    /// The provider did not answer in time: the payment may have succeeded.
    Unknown,
}

/// Why this node cannot do it now; a retry may succeed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unavailable {
    /// Too many requests are in flight.
    Busy {
        retry_after_s: u32,
    },
    NoLeader,
    /// No leader confirmed this node's state in time.
    NotConfirmed,
    Stopping,
    DiskFull,
    /// It needs rules that come into force when all nodes are upgraded.
    Upgrading,
    /// It is unknown whether the command took effect.
    OutcomeUnknown {
        /// Whether a retry with the same key returns the outcome.
        keyed: bool,
    },
}

impl Error {
    /// A refusal that this node decided, without a log entry.
    pub fn judged(refusal: Refusal, reader: &Reader) -> Self {
        Refused::new(refusal, reader)
            .map_or(Self::Internal, |refused| Self::Refused(refused.into()))
    }

    /// The engine's refusal, if there is one.
    pub fn refused(&self) -> Option<&Refused> {
        match self {
            Self::Refused(refused) => Some(refused),
            _ => None,
        }
    }
}

impl From<CalendarError> for Error {
    fn from(error: CalendarError) -> Self {
        Self::Calendar(Box::new(error))
    }
}

/// Implements `From` for reasons that a variant only wraps.
macro_rules! from_reasons {
    ($($reason:ty => $variant:ident,)+) => {$(
        impl From<$reason> for Error {
            fn from(reason: $reason) -> Self {
                Self::$variant(reason)
            }
        }
    )+};
}

from_reasons! {
    Problem => Invalid,
    Thing => NotFound,
    KeyError => Key,
    ReceiptError => Receipt,
    PaymentError => Payment,
    AccountError => Account,
    EventError => Event,
    import::ImportError => Import,
    photo::PhotoError => Photo,
    promo::PromoError => Promo,
    search::SearchError => Search,
    WebhookError => Webhook,
}

/// What a hotel lacks.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Missing {
    RoomType,
    /// No room type has a rate plan.
    RatePlan,
    /// The hotel is this many kilometres from the nearest known place of its province.
    Province {
        away_km: f64,
    },
}
