//! Refusals: every reason why the engine does not carry out a request, with the nights and layers
//! concerned.
//!
//! A refusal is an outcome: it is the same on every node. If [`Code::is_stored`] says so, it is
//! stored under its idempotency key, and a retry gets it again. The names of codes are part of the
//! API and never change.

mod cap;

pub use cap::Cap;

use crate::civil::Night;
use crate::codec::{Decode, Encode};
use crate::ids::{BookingId, HoldId, RatePlanIx, RoomTypeIx};
use crate::limits::BLOCKERS_MAX;
use crate::money::Amount;
use crate::rates::CutOff;

/// The layer at which a blocker was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub enum Layer {
    Hotel,
    RoomType(RoomTypeIx),
    RatePlan(RatePlanIx),
    /// The promotion that was asked for.
    Promo,
}

/// Why a stay cannot be booked, on one night or as a whole.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub enum Reason {
    HotelNotLive,
    Closed,
    NoPrice,
    ClosedToArrival,
    ClosedToDeparture,
    MinStayArrival(u8),
    MaxStayArrival(u8),
    MinStayThrough(u8),
    MaxStayThrough(u8),
    /// Rooms that are `free`, of the rooms `wanted`. `held` rooms may become free.
    Insufficient {
        free: u16,
        wanted: u16,
        held: u16,
    },
    TooManyGuests,
    /// Fewest days from booking to check-in.
    MinAdvance(u16),
    /// Most days from booking to check-in.
    MaxAdvance(u16),
    /// Sales of the night have ended.
    CutOff(CutOff),
    /// Rooms that the block has left, of the rooms wanted from it.
    BlockInsufficient {
        left: u16,
        wanted: u16,
    },
    /// The hotel's partner has no such code.
    PromoUnknown,
    /// It is not for this hotel.
    PromoHotel,
    /// Its amounts are not of the hotel's currency.
    PromoCurrency,
    /// It cannot be booked on this date.
    PromoBookingWindow,
    /// It is not for this night.
    PromoStayWindow,
    /// Fewest nights.
    PromoMinNights(u16),
    /// It has no uses left.
    PromoUses,
    /// It has less money left than the discount needs.
    PromoMoney,
    /// Rooms of the cell that the guest holds and wants, and the share that one guest may hold.
    OverShare {
        held: u16,
        wanted: u16,
        share: u16,
    },
    /// The night has a price, which depends on the hotel's currency and time zone.
    Priced,
    /// The rate plan has amounts in the hotel's currency.
    PlanAmounts,
}

/// One reason why a stay cannot be booked, with its night and where it was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Blocker {
    pub reason: Reason,
    pub layer: Layer,
    /// The night concerned; the check-out date for departures.
    pub night: Night,
}

/// Stable names of refusals. Clients see [`Code::name`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub enum Code {
    NotConfigured,
    Invariant,
    NotFound,
    Malformed,
    CapacityReached,
    VersionMismatch,
    StateConflict,
    KeyReused,
    KeysFull,
    ReferenceDuplicate,
    StayTooShort,
    StayTooLong,
    StayInPast,
    StayBeyondHorizon,
    StayRestricted,
    StayClosed,
    RateMissing,
    OccupancyTooMany,
    InventoryInsufficient,
    InventoryTooLarge,
    PriceChanged,
    PriceOutOfRange,
    QuotaExceeded,
    HoldExpired,
    HoldReleased,
    HoldAlreadyConfirmed,
    HoldConfirming,
    HoldNotConfirming,
    HoldExtensionLimit,
    PaymentDeclined,
    BookingState,
    BlockState,
    WaitlistNotNeeded,
    WaitlistLimit,
    WaitlistState,
    HoldWaitlistWaiting,
    RatePlanParent,
    RatePlanCycle,
    RatePlanTooDeep,
    InUse,
    PromoUnknown,
    PromoNotValid,
    PromoExhausted,
    PromoTaken,
    HotelCurrencyLocked,
    HotelZoneLocked,
    ReferenceLimit,
    /// The principal has reached its limit of idempotency keys.
    KeysShare,
    /// A principal, partner, hotel or room type has reached a limit; [`Refusal::cap`] says which.
    ShareReached,
    /// The plan lets a guest move the dates only while cancelling is free.
    DatesFixed,
    /// A change would give a booking too many different rooms.
    BookingTooLarge,
}

impl Code {
    /// The dotted name in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotConfigured => "engine.not_configured",
            Self::Invariant => "internal.invariant",
            Self::NotFound => "not_found",
            Self::Malformed => "request.invalid",
            Self::CapacityReached => "capacity.reached",
            Self::VersionMismatch => "precondition.failed",
            Self::StateConflict => "state.conflict",
            Self::KeyReused => "idempotency.key_reused",
            Self::KeysFull => "idempotency.capacity",
            Self::ReferenceDuplicate => "reference.duplicate",
            Self::StayTooShort => "stay.too_short",
            Self::StayTooLong => "stay.too_long",
            Self::StayInPast => "stay.in_past",
            Self::StayBeyondHorizon => "stay.beyond_horizon",
            Self::StayRestricted => "stay.restricted",
            Self::StayClosed => "stay.closed",
            Self::RateMissing => "rate.missing",
            Self::OccupancyTooMany => "occupancy.too_many",
            Self::InventoryInsufficient => "inventory.insufficient",
            Self::InventoryTooLarge => "inventory.too_large",
            Self::PriceChanged => "price.changed",
            Self::PriceOutOfRange => "price.out_of_range",
            Self::QuotaExceeded => "hold.quota_exceeded",
            Self::HoldExpired => "hold.expired",
            Self::HoldReleased => "hold.released",
            Self::HoldAlreadyConfirmed => "hold.already_confirmed",
            Self::HoldConfirming => "hold.confirming",
            Self::HoldNotConfirming => "hold.not_confirming",
            Self::HoldExtensionLimit => "hold.extension_limit",
            Self::PaymentDeclined => "payment.declined",
            Self::BookingState => "booking.state",
            Self::BlockState => "block.state",
            Self::WaitlistNotNeeded => "waitlist.not_needed",
            Self::WaitlistLimit => "waitlist.limit",
            Self::WaitlistState => "waitlist.state",
            Self::HoldWaitlistWaiting => "hold.waitlist_waiting",
            Self::RatePlanParent => "rate_plan.parent_unknown",
            Self::RatePlanCycle => "rate_plan.cycle",
            Self::RatePlanTooDeep => "rate_plan.too_deep",
            Self::InUse => "state.in_use",
            Self::PromoUnknown => "promo.unknown",
            Self::PromoNotValid => "promo.not_valid",
            Self::PromoExhausted => "promo.exhausted",
            Self::PromoTaken => "promo.code_taken",
            Self::HotelCurrencyLocked => "hotel.currency_locked",
            Self::HotelZoneLocked => "hotel.zone_locked",
            Self::ReferenceLimit => "reference.limit",
            Self::KeysShare => "idempotency.share_reached",
            Self::ShareReached => "capacity.share_reached",
            Self::DatesFixed => "booking.dates_fixed",
            Self::BookingTooLarge => "booking.too_large",
        }
    }

    /// Whether the requested promotion is the reason.
    #[must_use]
    pub const fn is_promo(self) -> bool {
        matches!(self, Self::PromoUnknown | Self::PromoNotValid | Self::PromoExhausted)
    }

    /// Whether a refusal with this code is stored under its idempotency key, so that a retry gets
    /// it again. Otherwise a retry is decided again.
    /// This is part of the replicated state: changing it for a code needs a new version of the
    /// [`crate::rules`].
    #[must_use]
    pub const fn is_stored(self) -> bool {
        match self {
            // The answer to this request, whatever happens later.
            Self::VersionMismatch
            | Self::StateConflict
            | Self::ReferenceDuplicate
            | Self::StayRestricted
            | Self::StayClosed
            | Self::RateMissing
            | Self::PriceChanged
            | Self::HoldExpired
            | Self::HoldReleased
            | Self::HoldAlreadyConfirmed
            | Self::HoldNotConfirming
            | Self::HoldExtensionLimit
            | Self::PaymentDeclined
            | Self::BookingState
            | Self::DatesFixed
            | Self::BookingTooLarge
            | Self::BlockState
            | Self::WaitlistNotNeeded
            | Self::WaitlistState
            | Self::HoldWaitlistWaiting
            | Self::InUse
            | Self::PromoNotValid
            | Self::PromoExhausted
            | Self::PromoTaken
            | Self::HotelCurrencyLocked
            | Self::HotelZoneLocked => true,
            // The request is wrong or names something that does not exist; the client may correct
            // it.
            Self::Malformed
            | Self::NotFound
            | Self::KeyReused
            | Self::StayTooShort
            | Self::StayTooLong
            | Self::StayInPast
            | Self::StayBeyondHorizon
            | Self::OccupancyTooMany
            | Self::InventoryTooLarge
            | Self::PriceOutOfRange
            | Self::RatePlanParent
            | Self::RatePlanCycle
            | Self::RatePlanTooDeep
            | Self::PromoUnknown => false,
            // Temporary: rooms become available, another payment ends, a share or table has room
            // again.
            Self::InventoryInsufficient
            | Self::HoldConfirming
            | Self::QuotaExceeded
            | Self::WaitlistLimit
            | Self::ReferenceLimit
            | Self::KeysShare
            | Self::ShareReached
            | Self::KeysFull
            | Self::CapacityReached
            | Self::NotConfigured
            | Self::Invariant => false,
        }
    }
}

/// A refusal with everything that a client needs to act on it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Refusal {
    pub code: Code,
    /// By line, then night, at most [`BLOCKERS_MAX`]; empty if the code says everything.
    pub blockers: Vec<Blocker>,
    /// The current total, for `price.changed`.
    pub total: Option<Amount>,
    /// The booking that is the reason, for `hold.already_confirmed` and a duplicate reference.
    pub booking: Option<BookingId>,
    /// The hold that is the reason, for a duplicate reference and for a change of a hotel's
    /// currency or zone.
    pub hold: Option<HoldId>,
    /// The bookings that prevent a removal, or a change of currency or zone, by id, at most 20.
    pub bookings: Vec<BookingId>,
    /// The limit that was reached, for `hold.quota_exceeded` and `capacity.share_reached`.
    pub cap: Option<Cap>,
}

impl From<Cap> for Refusal {
    /// The limit on these was reached.
    fn from(cap: Cap) -> Self {
        Self { cap: Some(cap), ..Code::ShareReached.into() }
    }
}

impl From<Code> for Refusal {
    fn from(code: Code) -> Self {
        Self {
            code,
            blockers: Vec::new(),
            total: None,
            booking: None,
            hold: None,
            bookings: Vec::new(),
            cap: None,
        }
    }
}

impl Refusal {
    /// A refusal with its blockers. The code is that of the most severe one: closed, then no price,
    /// then restrictions, then guests, then the promotion, then missing rooms. Only the first
    /// [`BLOCKERS_MAX`] blockers are kept, because a refusal may be stored for a day.
    #[must_use]
    pub fn blocked(mut blockers: Vec<Blocker>) -> Self {
        let rank = |blocker: &Blocker| match blocker.reason {
            Reason::HotelNotLive | Reason::Closed => 0,
            Reason::NoPrice => 1,
            Reason::TooManyGuests => 3,
            Reason::PromoUnknown => 4,
            reason if reason.is_promo() => 5,
            Reason::Insufficient { .. } | Reason::BlockInsufficient { .. } => 6,
            _ => 2,
        };
        let code = match blockers.iter().map(rank).min() {
            Some(0) => Code::StayClosed,
            Some(1) => Code::RateMissing,
            Some(2) => Code::StayRestricted,
            Some(3) => Code::OccupancyTooMany,
            Some(4) => Code::PromoUnknown,
            Some(5) => Code::PromoNotValid,
            _ => Code::InventoryInsufficient,
        };
        blockers.truncate(BLOCKERS_MAX);
        blockers.shrink_to_fit();
        Self { blockers, ..Self::from(code) }
    }
}

impl Reason {
    /// Whether it is a closure or a rule about the stay, which staff may override.
    #[must_use]
    pub const fn is_restriction(self) -> bool {
        matches!(
            self,
            Self::Closed
                | Self::ClosedToArrival
                | Self::ClosedToDeparture
                | Self::MinStayArrival(_)
                | Self::MaxStayArrival(_)
                | Self::MinStayThrough(_)
                | Self::MaxStayThrough(_)
                | Self::MinAdvance(_)
                | Self::MaxAdvance(_)
                | Self::CutOff(_)
        )
    }

    /// Whether it concerns the promotion: the stay could be booked without it.
    #[must_use]
    pub const fn is_promo(self) -> bool {
        matches!(
            self,
            Self::PromoUnknown
                | Self::PromoHotel
                | Self::PromoCurrency
                | Self::PromoBookingWindow
                | Self::PromoStayWindow
                | Self::PromoMinNights(_)
                | Self::PromoUses
                | Self::PromoMoney
        )
    }

    /// The dotted name in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::HotelNotLive => "hotel.not_live",
            Self::Closed => "stay.closed",
            Self::NoPrice => "rate.missing",
            Self::ClosedToArrival => "stay.closed_to_arrival",
            Self::ClosedToDeparture => "stay.closed_to_departure",
            Self::MinStayArrival(_) => "stay.min_stay_arrival",
            Self::MaxStayArrival(_) => "stay.max_stay_arrival",
            Self::MinStayThrough(_) => "stay.min_stay_through",
            Self::MaxStayThrough(_) => "stay.max_stay_through",
            Self::Insufficient { .. } => "inventory.insufficient",
            Self::TooManyGuests => "occupancy.too_many",
            Self::MinAdvance(_) => "stay.min_advance",
            Self::MaxAdvance(_) => "stay.max_advance",
            Self::CutOff(_) => "stay.cut_off",
            Self::BlockInsufficient { .. } => "block.insufficient",
            Self::PromoUnknown => "promo.unknown",
            Self::PromoHotel => "promo.other_hotel",
            Self::PromoCurrency => "promo.other_currency",
            Self::PromoBookingWindow => "promo.booking_window",
            Self::PromoStayWindow => "promo.stay_window",
            Self::PromoMinNights(_) => "promo.min_nights",
            Self::PromoUses => "promo.uses_exhausted",
            Self::PromoMoney => "promo.money_exhausted",
            Self::OverShare { .. } => "hold.share_exceeded",
            Self::Priced => "rate.present",
            Self::PlanAmounts => "rate_plan.amounts",
        }
    }
}
