//! The records of a change: one for each kind of thing.
//!
//! The fields are written in the order in which they stand here. **Invariant**: within a version of
//! the format no field is changed, moved or removed; kinds are only added, each with a new tag.
//!
//! A released record gains a field as `name: Type = tag`, before a field whose first byte is below
//! 128. It must have its default, which takes no bytes, until the log has the field's feature.

use holdfast_engine::Night;
use holdfast_engine::booking::cause::Initiator;
use holdfast_engine::catalogue::{
    Adjustment, ChildCharge, DateChanges, Deposit, HotelStatus, MealPlan, OccupancyPrice, Penalty,
    Text,
};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{
    BlockId, BookingId, HoldId, HotelId, PromoId, RatePlanId, RoomTypeId, WaitId,
};
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::quote::Discount;

use super::change::Owner;
pub use super::fields::Opaque;
use super::fields::{Field, Value, choices, put_tagged, show_tagged, take_tagged};
use crate::Malformed;
use crate::format::Fields;

/// Writes, reads or shows a field, with or without a tag.
macro_rules! field {
    (put $value:expr, $out:ident) => {
        $value.put($out)
    };
    (put $value:expr, $out:ident, $tag:literal) => {
        put_tagged($tag, &$value, $out)
    };
    (take $from:ident) => {
        Field::take($from)
    };
    (take $from:ident, $tag:literal) => {
        take_tagged($tag, $from)
    };
    (show $value:expr) => {
        Some($value.show())
    };
    (show $value:expr, $tag:literal) => {
        show_tagged(&$value)
    };
}

macro_rules! records {
    ($($(#[$doc:meta])* $name:ident {
        $($(#[$of:meta])* $field:ident: $type:ty $(= $tag:literal)?,)*
    })*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub struct $name {
            $($(#[$of])* pub $field: $type,)*
        }

        impl Field for $name {
            #[inline]
            fn put(&self, out: &mut Vec<u8>) {
                $(field!(put self.$field, out $(, $tag)?);)*
            }

            #[inline]
            fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
                Ok(Self { $($field: field!(take from $(, $tag)?)?,)* })
            }

            fn show(&self) -> Value {
                let all = [$((stringify!($field), field!(show self.$field $(, $tag)?)),)*];
                let mut shown = Vec::with_capacity(all.len());
                shown.extend(all.into_iter().filter_map(|(name, value)| Some((name, value?))));
                Value::Record(shown)
            }
        }
    )*};
}

// After the macro, which it uses.
mod booking;
mod edit;
mod paid;
mod terms;

pub use booking::Booking;
pub use edit::{AdultsPrice, Edit, Setting, Term, Values};
pub use paid::Paid;
pub use terms::Terms;

/// The new version of something, with the old one where it was changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Changed<T> {
    pub after: T,
    pub before: Option<T>,
}

impl<T: Field> Field for Changed<T> {
    fn put(&self, out: &mut Vec<u8>) {
        self.after.put(out);
        self.before.put(out);
    }

    fn take(from: &mut Fields<'_>) -> Result<Self, Malformed> {
        Ok(Self { after: Field::take(from)?, before: Field::take(from)? })
    }

    fn show(&self) -> Value {
        Value::Record(vec![("after", self.after.show()), ("before", self.before.show())])
    }
}

records! {
    /// What happened to an account, an organisation, a key or a proposed change.
    Noted {
        /// Its public id.
        subject: String,
        /// A past participle, such as `revoked`.
        action: String,
        before: Option<String>,
        after: Option<String>,
    }

    Partner {
        name: String,
    }

    /// Everywhere, amounts are in minor units, shares in basis points, and minutes count from
    /// midnight at the hotel.
    Hotel {
        version: u32,
        status: HotelStatus,
        name: Text,
        description: Text,
        /// DOPA province code.
        province: u8,
        lat_e6: i32,
        lon_e6: i32,
        stars: u8,
        property_type: u8,
        amenities: u64,
        /// IANA name.
        zone: String,
        currency: Currency,
        max_stay: u16,
        check_in_minute: u16,
        check_out_minute: u16,
        service_charge: bool,
        vat: bool,
        age_bands: Vec<AgeBand>,
        created_ms: LogTimeMs,
    }

    AgeBand {
        up_to_age: u8,
        charge: ChildCharge,
        counts: bool,
    }

    RoomType {
        id: RoomTypeId,
        version: u32,
        name: Text,
        max_adults: u8,
        max_children: u8,
        max_occupancy: u8,
        beds: String,
        size_m2: u16,
        amenities: u64,
    }

    RatePlan {
        id: RatePlanId,
        room_type: RoomTypeId,
        version: u32,
        name: Text,
        meal_plan: MealPlan,
        tax_inclusive: bool,
        policy: Vec<Tier>,
        deposit: Deposit,
        min_stay_arrival: Option<u8>,
        max_stay_arrival: Option<u8>,
        min_stay_through: Option<u8>,
        max_stay_through: Option<u8>,
        min_advance: Option<u16>,
        max_advance: Option<u16>,
        cut_off: Option<CutOff>,
        price_min: Option<Amount>,
        price_max: Option<Amount>,
        base_occupancy: Option<u8>,
        occupancies: Vec<Occupancy>,
        extra_adult: Option<Amount>,
        date_changes: DateChanges = 1,
        derived_from: Option<Derivation>,
    }

    Tier {
        until_days: u16,
        until_minute: u16,
        penalty: Penalty,
    }

    CutOff {
        days: u16,
        minute: u16,
    }

    Occupancy {
        adults: u8,
        price: OccupancyPrice,
    }

    Derivation {
        parent: RatePlanId,
        by: Adjustment,
    }

    Promo {
        id: PromoId,
        code: String,
        version: u32,
        discount: Discount,
        currency: Currency,
        booking_first: Option<Night>,
        booking_last: Option<Night>,
        stay_first: Option<Night>,
        stay_last: Option<Night>,
        min_nights: u16,
        /// Empty: all hotels of the partner.
        hotels: Vec<HotelId>,
        uses_max: Option<u32>,
        money_max: Option<Amount>,
    }

    Block {
        id: BlockId,
        version: u32,
        name: String,
        definite: bool,
        check_in: Night,
        check_out: Night,
        lines: Vec<Rooms>,
        release_on: Option<Night>,
    }

    /// A number of rooms of one type.
    Rooms {
        room_type: RoomTypeId,
        rooms: u16,
    }

    Taxes {
        version: u32,
    }

    /// A partner wrote rooms or prices of these nights, `to` included.
    Written {
        room_type: RoomTypeId,
        /// The plan whose prices or rules were written; none if rooms were written.
        rate_plan: Option<RatePlanId>,
        from: Night,
        to: Night,
        values: Values,
    }

    /// A partner reduced the allotment of a night below the rooms that are already promised.
    Oversubscribed {
        room_type: RoomTypeId,
        night: Night,
        deficit: u32,
    }

    /// Nights before this one are no longer kept.
    Retired {
        first: Night,
    }

    /// How a stay was sold.
    Sale {
        channel: String,
        override_restrictions: bool = 1,
        complimentary: bool,
    }

    Line {
        room_type: RoomTypeId,
        rate_plan: RatePlanId,
        rooms: u16,
        /// In each room.
        adults: u8,
        /// Both dates, if either differs from the booking's.
        check_in: Option<Night> = 1,
        check_out: Option<Night> = 2,
        /// Empty while the booking's rooms count from 1 in the order of its lines.
        room_numbers: Vec<u16> = 3,
        agreed_price: bool = 4,
        /// Ages, in each room.
        children: Vec<u8>,
        /// For all rooms of the line.
        total: Amount,
        /// The same for each night; only in bookings.
        nightly: Vec<Amount>,
    }

    Taken {
        promo: PromoId,
        /// The discount for all rooms.
        off: Amount,
    }

    Held {
        terms: Terms,
        expires_ms: LogTimeMs,
    }

    /// An existing hold: its rooms and its end.
    Hold {
        id: HoldId,
        owner: Owner,
        check_in: Night,
        check_out: Night,
        rooms: Vec<Rooms>,
        /// When it expires or expired.
        expires_ms: LogTimeMs,
        extensions: u8,
    }

    Lapsed {
        hold: HoldId,
        owner: Owner,
        intent: u128,
    }

    /// Who asked for a cancellation, a change or a no-show.
    Decision {
        initiator: Initiator,
        /// What the policy would have cost beyond the fee.
        waived: Amount,
        override_restrictions: bool = 1,
        agreed_price: bool = 2,
        free_upgrade: bool = 3,
        /// That of a hotel or an admin. A guest's own words are never here.
        reason: Option<String>,
    }

    Settlement {
        fee: Amount,
        refund: Amount,
        owed: Amount,
    }

    /// Personal data, readable only with the guest's key.
    Sealed {
        guest: u128,
        key: u128,
        bytes: Opaque,
    }

    Payment {
        intent: u128,
        method: String,
        provider_reference: String,
        amount: Amount,
    }

    /// A guest on a waitlist.
    Waiting {
        id: WaitId,
        owner: Owner,
        check_in: Night,
        check_out: Night,
        lines: Vec<Wish>,
        /// The hold that was offered.
        offer: Option<HoldId>,
        booking: Option<BookingId>,
        created_ms: LogTimeMs,
    }

    Wish {
        room_type: RoomTypeId,
        rate_plan: RatePlanId,
        rooms: u16,
        adults: u8,
        children: Vec<u8>,
    }
}

/// The state of a booking.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BookingStatus {
    Confirmed,
    CheckedIn,
    /// On this date; the nights from then on can be sold again.
    CheckedOut(Night),
    Cancelled(Settlement),
    NoShow(Settlement),
}

choices!(BookingStatus {
    Confirmed = 0, "confirmed";
    CheckedIn = 1, "checked_in";
    CheckedOut(on: Night) = 2, "checked_out";
    Cancelled(left: Settlement) = 3, "cancelled";
    NoShow(left: Settlement) = 4, "no_show";
});

choices!(Initiator {
    Guest = 0, "guest";
    Hotel = 1, "hotel";
    Marketplace = 2, "marketplace";
});
