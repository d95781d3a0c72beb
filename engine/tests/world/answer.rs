//! Outcomes in a form that can be compared, with what a client would see of them.

use std::ops::Range;

use holdfast_engine::ari::LineOutcome;
use holdfast_engine::block;
use holdfast_engine::booking;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::catalogue::{DateChanges, HotelStatus, MealPlan};
use holdfast_engine::cold::Met;
use holdfast_engine::hold::{self, Hold};
use holdfast_engine::ids::WaitId;
use holdfast_engine::ids::{BlockId, BookingId, HoldId, HotelIx, PromoId, RatePlanIx, RoomTypeIx};
use holdfast_engine::refusal::Cap;
use holdfast_engine::stay::Occupant;
use holdfast_engine::waitlist;
use holdfast_engine::{Code, Outcome};

/// Codes whose refusals are not stored under their key, so that a retry is decided again.
pub const NOT_STORED: &[Code] = &[
    // The client can correct these.
    Code::Malformed,
    Code::NotFound,
    Code::KeyReused,
    Code::StayTooShort,
    Code::StayTooLong,
    Code::StayInPast,
    Code::StayBeyondHorizon,
    Code::OccupancyTooMany,
    Code::InventoryTooLarge,
    Code::PriceOutOfRange,
    Code::RatePlanParent,
    Code::RatePlanCycle,
    Code::RatePlanTooDeep,
    Code::PromoUnknown,
    // The client can wait for these to pass.
    Code::InventoryInsufficient,
    Code::HoldConfirming,
    Code::QuotaExceeded,
    Code::WaitlistLimit,
    Code::ReferenceLimit,
    Code::KeysShare,
    Code::ShareReached,
    Code::KeysFull,
    Code::CapacityReached,
    Code::NotConfigured,
    Code::Invariant,
];

/// One room of a booking.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BookedRoom {
    pub number: u16,
    pub is_given_up: bool,
    pub fee_floor: i64,
    pub check_in: u16,
    /// Adults, and the ages of children.
    pub party: (u8, Vec<u8>),
    pub date_changes: DateChanges,
    /// The numbers of the rooms of its line, as that was sold.
    pub sold_with: Range<u16>,
    pub nights: Vec<BookedNight>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BookedNight {
    pub room_type: u32,
    pub rate_plan: u32,
    pub discount: i64,
    /// Without service charge and taxes.
    pub room_part: i64,
    pub total: i64,
    pub supplements: Vec<(Occupant, i64)>,
    pub meals: Option<MealPlan>,
    pub is_agreed: bool,
}

/// What was answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    Done,
    Refused(No),
    Replayed(Box<Self>),
    Hotel {
        ix: HotelIx,
        version: u32,
        status: HotelStatus,
    },
    RoomType {
        ix: RoomTypeIx,
        version: u32,
    },
    RatePlan {
        ix: RatePlanIx,
        version: u32,
    },
    Allotted(Vec<LineOutcome>),
    Held {
        id: HoldId,
        total: i64,
        deposit: i64,
        expires_ms: u64,
    },
    HoldChanged {
        id: HoldId,
        status: hold::Status,
        expires_ms: u64,
        extensions: u8,
    },
    Booked {
        id: BookingId,
        hold: HoldId,
        total: i64,
    },
    Cancelled {
        id: BookingId,
        version: u32,
        fee: i64,
        refund: i64,
        owed: i64,
    },
    BookingChanged {
        id: BookingId,
        version: u32,
        status: booking::Status,
        /// Check-in and check-out.
        nights: (u16, u16),
        rooms: Vec<BookedRoom>,
        total: i64,
        price_of_stay: i64,
        deposit: i64,
        fee_floor: i64,
    },
    Swept {
        expired: u32,
    },
    Ticked {
        retired_nights: u16,
        forgotten: u32,
    },
    Taxes {
        version: u32,
    },
    Waitlist {
        id: WaitId,
        status: waitlist::Status,
    },
    Block {
        id: BlockId,
        version: u32,
        status: block::Status,
    },
    Archived {
        bookings: u32,
    },
    Promo {
        id: PromoId,
        version: u32,
        removed: bool,
    },
    Answered(Vec<u8>),
    Outdated,
    Cold(Met),
}

/// A refusal. Blockers are sorted text, so that their order does not matter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct No {
    pub code: Code,
    pub blockers: Vec<String>,
    pub total: Option<i64>,
    pub booking: Option<BookingId>,
    pub hold: Option<HoldId>,
    pub bookings: Vec<BookingId>,
    pub cap: Option<Cap>,
}

impl From<Code> for No {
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

impl From<Code> for Answer {
    fn from(code: Code) -> Self {
        Self::Refused(code.into())
    }
}

impl From<&Hold> for Answer {
    fn from(hold: &Hold) -> Self {
        Self::HoldChanged {
            id: hold.terms.id,
            status: hold.status,
            expires_ms: hold.expires_ms.0,
            extensions: hold.extensions,
        }
    }
}

impl From<&Outcome> for Answer {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Done => Self::Done,
            Outcome::Refused(refusal) => {
                let mut blockers: Vec<_> =
                    refusal.blockers.iter().map(|blocker| format!("{blocker:?}")).collect();
                blockers.sort();
                Self::Refused(No {
                    code: refusal.code,
                    blockers,
                    total: refusal.total.map(|amount| amount.0),
                    booking: refusal.booking,
                    hold: refusal.hold,
                    bookings: refusal.bookings.clone(),
                    cap: refusal.cap,
                })
            }
            Outcome::Replayed(first) => Self::Replayed(Box::new(first.as_ref().into())),
            Outcome::Hotel(hotel) => {
                Self::Hotel { ix: hotel.ix, version: hotel.version, status: hotel.status }
            }
            Outcome::RoomType(kind) => Self::RoomType { ix: kind.ix, version: kind.version },
            Outcome::RatePlan(plan) => Self::RatePlan { ix: plan.ix, version: plan.version },
            Outcome::Allotted(lines) => Self::Allotted(lines.to_vec()),
            Outcome::Held { terms, expires_ms } => Self::Held {
                id: terms.id,
                total: terms.total.0,
                deposit: terms.deposit_due().0,
                expires_ms: expires_ms.0,
            },
            Outcome::HoldChanged(hold) => hold.as_ref().into(),
            Outcome::Booked(booking) => Self::Booked {
                id: booking.id,
                hold: booking.terms.id,
                total: booking.terms.total.0,
            },
            Outcome::Cancelled(booking) => {
                let booking::Status::Cancelled(end) = booking.status else {
                    panic!("a cancelled booking that is not: {booking:?}");
                };
                let (id, version) = (booking.id, booking.version);
                let booking::Settlement { fee, refund, owed, .. } = end;
                Self::Cancelled { id, version, fee: fee.0, refund: refund.0, owed: owed.0 }
            }
            Outcome::BookingChanged(booking) => Self::BookingChanged {
                id: booking.id,
                version: booking.version,
                status: booking.status,
                nights: (booking.terms.check_in.0, booking.terms.check_out.0),
                rooms: booked_rooms(&booking.terms),
                total: booking.terms.total.0,
                price_of_stay: booking.price_of_stay().0,
                deposit: booking.terms.deposit_due().0,
                fee_floor: booking.fee_floor.0,
            },
            Outcome::Archived { bookings } => Self::Archived { bookings: *bookings },
            Outcome::Swept { expired } => Self::Swept { expired: *expired },
            Outcome::Ticked { retired_nights, forgotten } => {
                Self::Ticked { retired_nights: *retired_nights, forgotten: *forgotten }
            }
            Outcome::Taxes(table) => Self::Taxes { version: table.version() },
            Outcome::Waitlist(entry) => Self::Waitlist { id: entry.id, status: entry.status },
            Outcome::Block(block) => {
                Self::Block { id: block.id, version: block.version, status: block.status }
            }
            Outcome::Cold(met) => Self::Cold(**met),
            Outcome::Answered(bytes) => Self::Answered(bytes.to_vec()),
            Outcome::Outdated => Self::Outdated,
            Outcome::Promo(promo) => {
                Self::Promo { id: promo.id, version: promo.version, removed: promo.removed }
            }
        }
    }
}

fn booked_rooms(terms: &hold::Terms) -> Vec<BookedRoom> {
    let mut all = Vec::new();
    for equal in &*terms.numbered_rooms() {
        all.extend(equal.numbers.clone().map(|number| booked_room(equal, number)));
    }
    all
}

fn booked_room(equal: &Rooms, number: u16) -> BookedRoom {
    let nights = equal.dated_nights().map(|(_, night)| BookedNight {
        room_type: night.room_type.0,
        rate_plan: night.rate_plan.0,
        discount: night.discount.0,
        room_part: night.parts.room.0,
        total: night.parts.total.0,
        supplements: night.supplements.iter().map(|&(guest, amount)| (guest, amount.0)).collect(),
        meals: night.meals,
        is_agreed: night.is_agreed,
    });
    BookedRoom {
        number,
        is_given_up: equal.is_given_up,
        fee_floor: equal.only(number..number + 1).fee_floor.0,
        check_in: equal.check_in.0,
        party: (equal.adults, equal.children.clone()),

        date_changes: equal.conditions.date_changes,
        sold_with: equal.conditions.sold_with.clone(),
        nights: nights.collect(),
    }
}
