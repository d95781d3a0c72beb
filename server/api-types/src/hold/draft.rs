//! A request to hold after its validation, and what it means for its idempotency key.

use holdfast_engine::Night;
use holdfast_engine::codec::{Encode, Widened};
use holdfast_engine::hold::Sale;
use holdfast_engine::ids::{BlockId, HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::money::Amount;
use holdfast_engine::promo::PromoCode;
use holdfast_engine::stay::{Stay, by_age};

use crate::cause::draft::StatedAmount;
use crate::money::Expected;

/// The data of a request to hold.
#[derive(Debug, Clone)]
pub struct HoldDraft {
    /// `None` if the text is not a valid id.
    pub hotel: Option<HotelId>,
    pub stay: Stay,
    pub lines: Vec<LineDraft>,
    /// Seconds.
    pub ttl_s: u32,
    pub expected_total: Option<Expected>,
    pub client_reference: Option<String>,
    /// The block that the rooms are taken from.
    pub block: Option<NamedBlock>,
    pub promo: Option<PromoCode>,
    pub sale: Sale,
}

/// A block as a request names it; `None` if the text is not a valid id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamedBlock(pub Option<BlockId>);

/// A number of rooms of one type with one plan.
#[derive(Debug, Clone)]
pub struct LineDraft {
    pub room_type: Option<RoomTypeId>,
    pub rate_plan: Option<RatePlanId>,
    pub quantity: u16,
    /// Adults per room.
    pub adults: u8,
    /// Ages per room, in years.
    pub children: Vec<u8>,
    pub agreed_total: Option<StatedAmount>,
    /// Only in a change.
    pub check_in: Option<Night>,
    pub check_out: Option<Night>,
}

/// Rooms of one kind for one party; lines with the same meaning have the same kind.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind {
    room_type: Option<RoomTypeId>,
    rate_plan: Option<RatePlanId>,
    adults: u8,
    children: Vec<u8>,
    agreed_total: Option<Amount>,
    dates: (Option<Night>, Option<Night>),
}

holdfast_engine::stored!(Kind {} tagged { 1 => agreed_total, 2 => dates } { room_type, rate_plan, adults, children });

impl LineDraft {
    pub(crate) fn kind(&self) -> Kind {
        Kind {
            room_type: self.room_type,
            rate_plan: self.rate_plan,
            adults: self.adults,
            children: by_age(&self.children).to_vec(),
            agreed_total: self.agreed_total.as_ref().map(|total| total.amount),
            dates: (self.check_in, self.check_out),
        }
    }
}

/// The meaning of the lines, independent of the order of lines, rooms and ages.
pub fn meaning_of(lines: &[LineDraft]) -> Vec<(Kind, u32)> {
    let mut rooms: Vec<_> =
        lines.iter().map(|line| (line.kind(), u32::from(line.quantity))).collect();
    rooms.sort_unstable();
    rooms.dedup_by(|(kind, more), (kept, quantity)| {
        let is_same = kind == kept;
        if is_same {
            *quantity += *more;
        }
        is_same
    });
    rooms
}

impl HoldDraft {
    /// The meaning of the request; equal if and only if two requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        let total = self.expected_total.as_ref().map(Expected::meaning);
        let promo = self.promo.as_ref().map(|code| code.as_str().to_owned());
        let lines = meaning_of(&self.lines);
        let block = self.block.map(|NamedBlock(id)| id);
        let sale = Some(self.sale.clone()).filter(|sale| *sale != Sale::default());
        let terms = (total, promo, self.client_reference.clone(), Widened(block, sale));
        (self.hotel, self.stay, lines, self.ttl_s, terms)
    }
}
