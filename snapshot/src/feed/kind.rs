//! The kinds of changes, each with its tag, its name and its record.
//!
//! **Invariant**: a tag and a name are never changed or used again.

use super::fields::{Field, Value};
use super::record::{
    Block, Booking, Changed, Held, Hold, Hotel, Lapsed, Noted, Oversubscribed, Paid, Partner,
    Promo, RatePlan, Retired, RoomType, Taxes, Waiting, Written,
};
use crate::Malformed;
use crate::format::Fields;

macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident($body:ty) = $tag:literal, $word:literal;)*) => {
        /// What happened.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum What {
            $($(#[$doc])* $name($body),)*
        }

        /// The kind of what happened.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Kind {
            $($name = $tag,)*
        }

        impl Kind {
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// The name for readers, such as `booking.confirmed`.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$name => $word,)*
                }
            }

            #[must_use]
            pub const fn of_tag(tag: u8) -> Option<Self> {
                match tag {
                    $($tag => Some(Self::$name),)*
                    _ => None,
                }
            }
        }

        impl What {
            #[must_use]
            pub const fn kind(&self) -> Kind {
                match self {
                    $(Self::$name(_) => Kind::$name,)*
                }
            }

            #[inline]
            pub(super) fn put(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$name(body) => body.put(out),)*
                }
            }

            #[inline]
            pub(super) fn take(kind: Kind, from: &mut Fields<'_>) -> Result<Self, Malformed> {
                match kind {
                    $(Kind::$name => <$body as Field>::take(from).map(Self::$name),)*
                }
            }

            /// The fields by name.
            #[must_use]
            pub fn show(&self) -> Value {
                match self {
                    $(Self::$name(body) => body.show(),)*
                }
            }
        }
    };
}

impl Kind {
    #[must_use]
    pub const fn tag(self) -> u8 {
        self as u8
    }

    /// Whether it only completes the history of calendars, and is nobody's action.
    #[must_use]
    pub const fn is_bookkeeping(self) -> bool {
        matches!(self, Self::NightsEnded | Self::RoomsBlocked | Self::HistoryBegun)
    }

    #[must_use]
    pub fn of_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }
}

kinds! {
    PartnerAdded(Partner) = 1, "partner.added";
    HotelAdded(Box<Changed<Hotel>>) = 2, "hotel.added";
    HotelChanged(Box<Changed<Hotel>>) = 3, "hotel.changed";
    HotelStatusChanged(Box<Changed<Hotel>>) = 4, "hotel.status_changed";
    RoomTypeAdded(Box<Changed<RoomType>>) = 5, "room_type.added";
    RoomTypeChanged(Box<Changed<RoomType>>) = 6, "room_type.changed";
    RoomTypeRemoved(Box<Changed<RoomType>>) = 7, "room_type.removed";
    RatePlanAdded(Box<Changed<RatePlan>>) = 8, "rate_plan.added";
    RatePlanChanged(Box<Changed<RatePlan>>) = 9, "rate_plan.changed";
    RatePlanRemoved(Box<Changed<RatePlan>>) = 10, "rate_plan.removed";
    PromoAdded(Box<Changed<Promo>>) = 11, "promo.added";
    PromoChanged(Box<Changed<Promo>>) = 12, "promo.changed";
    PromoRemoved(Box<Changed<Promo>>) = 13, "promo.removed";
    BlockAdded(Box<Changed<Block>>) = 14, "block.added";
    BlockChanged(Box<Changed<Block>>) = 15, "block.changed";
    BlockReleased(Box<Changed<Block>>) = 16, "block.released";
    TaxesChanged(Taxes) = 17, "taxes.changed";
    InventoryChanged(Written) = 32, "inventory.changed";
    InventoryOversubscribed(Oversubscribed) = 33, "inventory.oversubscribed";
    NightsRetired(Retired) = 34, "nights.retired";
    HoldCreated(Held) = 48, "hold.created";
    HoldExtended(Hold) = 49, "hold.extended";
    HoldReleased(Hold) = 50, "hold.released";
    HoldExpired(Hold) = 51, "hold.expired";
    /// A payment has begun.
    HoldPaying(Hold) = 52, "hold.paying";
    /// The payment was declined; the hold continues.
    HoldDeclined(Hold) = 53, "hold.declined";
    /// A hold expired during its payment. The money that the provider reserved must be released.
    PaymentLapsed(Lapsed) = 54, "payment.lapsed";
    BookingConfirmed(Box<Changed<Booking>>) = 64, "booking.confirmed";
    BookingChanged(Box<Changed<Booking>>) = 65, "booking.changed";
    BookingCancelled(Box<Changed<Booking>>) = 66, "booking.cancelled";
    BookingCheckedIn(Box<Changed<Booking>>) = 67, "booking.checked_in";
    BookingCheckedOut(Box<Changed<Booking>>) = 68, "booking.checked_out";
    BookingNoShow(Box<Changed<Booking>>) = 69, "booking.no_show";
    WaitlistJoined(Waiting) = 80, "waitlist.joined";
    WaitlistOffered(Waiting) = 81, "waitlist.offered";
    WaitlistUsed(Waiting) = 82, "waitlist.used";
    /// The offer was not taken.
    WaitlistLapsed(Waiting) = 83, "waitlist.lapsed";
    WaitlistLeft(Waiting) = 84, "waitlist.left";
    /// The stay has begun, so nothing can be offered any more.
    WaitlistClosed(Waiting) = 85, "waitlist.closed";
    UserChanged(Noted) = 96, "user.changed";
    SessionChanged(Noted) = 97, "session.changed";
    PartnerChanged(Noted) = 98, "partner.changed";
    InvitationChanged(Noted) = 99, "invitation.changed";
    ApiKeyChanged(Noted) = 100, "api_key.changed";
    SigningKeyChanged(Noted) = 101, "signing_key.changed";
    ModerationChanged(Noted) = 102, "moderation.changed";
    HotelTransferred(Noted) = 103, "hotel.transferred";
    /// The mirror was filled from a snapshot. Its history lacks the changes after position `before`
    /// up to `after`, if they are given.
    MirrorResynchronised(Noted) = 104, "mirror.resynchronised";
    /// The reference rates were replaced; `before` and `after` are their dates.
    FxChanged(Noted) = 110, "fx.changed";
    /// A capture, charge, refund or dispute was begun or has ended.
    PaymentChanged(Paid) = 112, "payment.changed";
    /// What no ledger has: money without a booking, and a hotel's payment settings.
    PaymentNoted(Noted) = 113, "payment.noted";
    /// The last values of a calendar's retired nights, as `before`.
    NightsEnded(Written) = 120, "history.nights_ended";
    RoomsBlocked(Written) = 121, "history.rooms_blocked";
    /// An upgraded cluster keeps the history of calendars from here on.
    HistoryBegun(Retired) = 122, "history.begun";
}
