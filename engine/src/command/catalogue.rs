//! Catalogue commands: add and change partners, hotels, room types and rate plans.
//!
//! A change may name the version that the client expects. Each change increases the version by one.

mod locks;

use std::sync::Arc;

use crate::ari;
use crate::catalogue::{
    Hotel, HotelDraft, HotelStatus, Partner, RatePlan, RatePlanDraft, RoomType, RoomTypeDraft,
};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::event::{Before, Event};
use crate::ids::{HotelId, HotelIx, PartnerId, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx};
use crate::limits::{
    RATE_PLANS_PER_HOTEL_MAX, RATE_PLANS_PER_ROOM_TYPE_MAX, ROOM_TYPES_PER_HOTEL_MAX,
    TEXT_BYTES_MAX,
};
use crate::outcome::Outcome;
use crate::rates::derived;
use crate::refusal::{Cap, Code};
use crate::rules::Feature;
use crate::state::Writer;
use crate::state::owners::Stock;
use crate::zone::Zone;

/// Adds a partner when it is seen for the first time.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AddPartner {
    pub id: PartnerId,
    pub name: String,
}

/// A partner adds a hotel, as a draft.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AddHotel {
    pub id: HotelId,
    pub partner: PartnerId,
    pub draft: HotelDraft,
}

/// A partner replaces the description of a hotel.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeHotel {
    pub hotel: HotelIx,
    pub principal: Principal,
    pub version: Option<u32>,
    pub draft: HotelDraft,
}

/// Changes the status of a hotel: its partner submits it, an admin approves or suspends it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SetHotelStatus {
    pub hotel: HotelIx,
    pub principal: Principal,
    pub status: HotelStatus,
}

/// A partner adds a room type to a hotel.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AddRoomType {
    pub id: RoomTypeId,
    pub hotel: HotelIx,
    pub principal: Principal,
    pub draft: RoomTypeDraft,
}

/// A partner replaces the description of a room type.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeRoomType {
    pub room_type: RoomTypeIx,
    pub principal: Principal,
    pub version: Option<u32>,
    pub draft: RoomTypeDraft,
}

/// A partner adds a rate plan to a room type.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AddRatePlan {
    pub id: RatePlanId,
    pub room_type: RoomTypeIx,
    pub principal: Principal,
    pub draft: RatePlanDraft,
}

/// A partner replaces the description of a rate plan.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeRatePlan {
    pub rate_plan: RatePlanIx,
    pub principal: Principal,
    pub version: Option<u32>,
    pub draft: RatePlanDraft,
}

impl Steps for AddPartner {
    type Valid = ();

    /// Refused: a name that is too long. Adding a known partner changes nothing.
    fn validate(&self, writer: &Writer) -> Result<(), Stop> {
        if self.name.len() > TEXT_BYTES_MAX {
            return Err(Code::Malformed.into());
        }
        if writer.shared.partners.contains(&self.id) {
            return Err(Outcome::Done.into());
        }
        Ok(())
    }

    fn apply(&self, (): (), writer: &mut Writer) -> Outcome {
        let (id, name, created_ms) = (self.id, self.name.clone(), writer.now_ms);
        let partner = Arc::new(Partner { id, name, created_ms });
        writer.shared.partners.insert(id, Arc::clone(&partner));
        writer.events.push(Event::PartnerAdded(partner));
        Outcome::Done
    }
}

impl Steps for AddHotel {
    type Valid = Zone;

    /// Refusals in order: malformed, unknown partner, the id is taken, capacity, the partner's
    /// share of it.
    fn validate(&self, writer: &Writer) -> Result<Zone, Stop> {
        let zone = writer.zone(&self.draft.zone).filter(|_| self.draft.is_valid());
        let zone = zone.ok_or(Code::Malformed)?;
        if !writer.shared.partners.contains(&self.partner) {
            return Err(Code::NotFound.into());
        }
        if writer.shared.hotel_by_id(self.id).is_some() {
            return Err(Code::StateConflict.into());
        }
        if writer.shared.hotels.len() >= writer.bounds.hotels {
            return Err(Code::CapacityReached.into());
        }
        writer.check_hotels(self.partner)?;
        Ok(zone)
    }

    fn apply(&self, zone: Zone, writer: &mut Writer) -> Outcome {
        let hotel = Arc::new(Hotel {
            ix: HotelIx(writer.shared.hotels.len()),
            id: self.id,
            partner: self.partner,
            version: 1,
            status: HotelStatus::Draft,
            draft: self.draft.clone(),
            zone,
            room_types: Vec::new(),
            offerings: Arc::default(),
            created_ms: writer.now_ms,
        });
        writer.shared.hotels.push(Arc::clone(&hotel));
        writer.shared.hotel_ids.add(&self.id, hotel.ix.0);
        writer.shared.place(&hotel);
        writer.partner_hotels(self.partner, hotel.ix);
        writer.count_draft(None, &hotel);
        writer.events.push(Event::HotelChanged(Arc::clone(&hotel)));
        Outcome::Hotel(hotel)
    }
}

impl Steps for ChangeHotel {
    /// The hotel before the change, and its new zone.
    type Valid = (Arc<Hotel>, Zone);

    /// Refusals in order: malformed, not found, version mismatch, another currency or zone while
    /// prices, holds or bookings depend on it.
    fn validate(&self, writer: &Writer) -> Result<(Arc<Hotel>, Zone), Stop> {
        let zone = writer.zone(&self.draft.zone).filter(|_| self.draft.is_valid());
        let zone = zone.ok_or(Code::Malformed)?;
        let hotel = writer.hotel_for(self.hotel, self.principal).ok_or(Code::NotFound)?;
        if self.version.is_some_and(|version| version != hotel.version) {
            return Err(Code::VersionMismatch.into());
        }
        if !writer.is_legacy {
            locks::check(writer, &hotel, &self.draft)?;
        }
        Ok((hotel, zone))
    }

    fn apply(&self, (hotel, zone): (Arc<Hotel>, Zone), writer: &mut Writer) -> Outcome {
        let version = hotel.version + 1;
        let changed = Hotel { draft: self.draft.clone(), zone, version, ..Hotel::clone(&hotel) };
        let changed = writer.publish_hotel(changed);
        // The province may have changed, so earlier quotes must be made again. This comes after the
        // hotel is published, so that a quote from the old hotel has an old version.
        writer.touch_quotes(&changed.offerings);
        Outcome::Hotel(changed)
    }
}

impl Steps for SetHotelStatus {
    type Valid = Arc<Hotel>;

    /// `draft → pending` by the partner; `pending | suspended → live` and `live | pending →
    /// suspended` by an admin, and from rules 2 on `pending → draft`. Refusals in order: not found,
    /// state conflict. Setting the current status succeeds and changes nothing.
    fn validate(&self, writer: &Writer) -> Result<Arc<Hotel>, Stop> {
        use HotelStatus::{Draft, Live, Pending, Suspended};
        let hotel = writer.hotel_for(self.hotel, self.principal).ok_or(Code::NotFound)?;
        let is_admin = matches!(self.principal, Principal::Admin(_));
        if hotel.status == self.status {
            return Err(Outcome::Hotel(hotel).into());
        }
        let allowed = match (hotel.status, self.status) {
            (Draft, Pending) => true,
            (Pending, Draft) => is_admin && writer.shared.has(Feature::Moderation),
            (Pending | Suspended, Live) | (Live | Pending, Suspended) => is_admin,
            _ => false,
        };
        if allowed { Ok(hotel) } else { Err(Code::StateConflict.into()) }
    }

    fn apply(&self, hotel: Arc<Hotel>, writer: &mut Writer) -> Outcome {
        let version = hotel.version + 1;
        let changed = Hotel { status: self.status, version, ..Hotel::clone(&hotel) };
        writer.count_draft(Some(hotel.status), &changed);
        Outcome::Hotel(writer.publish_hotel(changed))
    }
}

impl Steps for AddRoomType {
    type Valid = Arc<Hotel>;

    /// Refusals in order: malformed, not found, the id is taken, the partner's share, the hotel's,
    /// capacity.
    fn validate(&self, writer: &Writer) -> Result<Arc<Hotel>, Stop> {
        if !self.draft.is_valid() {
            return Err(Code::Malformed.into());
        }
        let hotel = writer.hotel_for(self.hotel, self.principal).ok_or(Code::NotFound)?;
        if writer.shared.room_type_by_id(self.id).is_some() {
            return Err(Code::StateConflict.into());
        }
        writer.check_stock(hotel.partner, Stock::RoomTypes)?;
        if hotel.room_types.len() >= ROOM_TYPES_PER_HOTEL_MAX {
            return Err(Cap::HotelRoomTypes.into());
        }
        let at = writer.shared.room_types.len();
        // Validation may create the calendar: without its room type it is not part of the state.
        if at >= writer.bounds.room_types || !writer.shared.grow_room_type(at) {
            return Err(Code::CapacityReached.into());
        }
        Ok(hotel)
    }

    fn apply(&self, hotel: Arc<Hotel>, writer: &mut Writer) -> Outcome {
        let room_type = Arc::new(RoomType {
            ix: RoomTypeIx(writer.shared.room_types.len()),
            id: self.id,
            hotel: self.hotel,
            version: 1,
            draft: self.draft.clone(),
            removed: false,
            rate_plans: Vec::new(),
        });
        writer.shared.room_types.push(Arc::clone(&room_type));
        writer.owners.stock_up(hotel.partner, Stock::RoomTypes);
        writer.shared.room_type_ids.add(&self.id, room_type.ix.0);
        let mut changed = Hotel::clone(&hotel);
        changed.room_types.push(room_type.ix);
        writer.publish_hotel(changed);
        writer.events.push(Event::RoomTypeChanged(Arc::clone(&room_type)));
        ari::hotel::inherit(writer, &hotel, &room_type);
        Outcome::RoomType(room_type)
    }
}

impl Steps for ChangeRoomType {
    type Valid = (Arc<RoomType>, Arc<Hotel>);

    /// Refusals in order: malformed, not found, version mismatch.
    fn validate(&self, writer: &Writer) -> Result<Self::Valid, Stop> {
        if !self.draft.is_valid() {
            return Err(Code::Malformed.into());
        }
        let found = writer.room_type_for(self.room_type, self.principal);
        let (room_type, hotel) = found.ok_or(Code::NotFound)?;
        if self.version.is_some_and(|version| version != room_type.version) {
            return Err(Code::VersionMismatch.into());
        }
        Ok((room_type, hotel))
    }

    fn apply(&self, (room_type, hotel): Self::Valid, writer: &mut Writer) -> Outcome {
        let (draft, version) = (self.draft.clone(), room_type.version + 1);
        let changed = Arc::new(RoomType { draft, version, ..RoomType::clone(&room_type) });
        writer.shared.room_types.replace(self.room_type.0, Arc::clone(&changed));
        // Prices may depend on how many adults the room takes.
        for &rate_plan in &changed.rate_plans {
            writer.shared.bump_quote_version(rate_plan);
        }
        writer.republish_offerings(&hotel);
        writer.events.push(Event::Before(Before::RoomType(room_type)));
        writer.events.push(Event::RoomTypeChanged(Arc::clone(&changed)));
        Outcome::RoomType(changed)
    }
}

impl Steps for AddRatePlan {
    type Valid = (Arc<RoomType>, Arc<Hotel>);

    /// Refusals in order: malformed, not found, its derivation (no such parent in the hotel, too
    /// deep, too many plans below one parent), the id is taken, the partner's share, the room
    /// type's, the hotel's, capacity.
    fn validate(&self, writer: &Writer) -> Result<Self::Valid, Stop> {
        if !self.draft.is_valid() || !self.draft.is_known_to(writer.shared.rules()) {
            return Err(Code::Malformed.into());
        }
        let found = writer.room_type_for(self.room_type, self.principal);
        let (room_type, hotel) = found.ok_or(Code::NotFound)?;
        derived::check(&writer.shared, hotel.ix, None, self.draft.derived_from)?;
        if writer.shared.rate_plan_by_id(self.id).is_some() {
            return Err(Code::StateConflict.into());
        }
        writer.check_stock(hotel.partner, Stock::RatePlans)?;
        if room_type.rate_plans.len() >= RATE_PLANS_PER_ROOM_TYPE_MAX {
            return Err(Cap::RoomTypeRatePlans.into());
        }
        // Removed plans do not count: they are not in `offerings`, and searches skip them.
        if !writer.is_legacy && writer.shared.count_rate_plans(&hotel) >= RATE_PLANS_PER_HOTEL_MAX {
            return Err(Cap::HotelRatePlans.into());
        }
        let at = writer.shared.rate_plans.len();
        // As in `AddRoomType`.
        if at >= writer.bounds.rate_plans || !writer.shared.grow_rate_plan(at) {
            return Err(Code::CapacityReached.into());
        }
        Ok((room_type, hotel))
    }

    fn apply(&self, (room_type, hotel): Self::Valid, writer: &mut Writer) -> Outcome {
        let rate_plan = Arc::new(RatePlan {
            ix: RatePlanIx(writer.shared.rate_plans.len()),
            id: self.id,
            room_type: self.room_type,
            version: 1,
            draft: self.draft.clone(),
            derived: Vec::new(),
            removed: false,
        });
        writer.shared.rate_plans.push(Arc::clone(&rate_plan));
        writer.owners.stock_up(hotel.partner, Stock::RatePlans);
        writer.shared.rate_plan_ids.add(&self.id, rate_plan.ix.0);
        let mut changed = RoomType::clone(&room_type);
        changed.rate_plans.push(rate_plan.ix);
        writer.shared.room_types.replace(self.room_type.0, Arc::new(changed));
        writer.republish_offerings(&hotel);
        writer.events.push(Event::RatePlanChanged(Arc::clone(&rate_plan)));
        derived::move_plan(&writer.shared, rate_plan.ix, None, self.draft.derived_from);
        derived::rewrite_plan(writer, hotel.partner, &rate_plan);
        Outcome::RatePlan(rate_plan)
    }
}

impl Steps for ChangeRatePlan {
    type Valid = (Arc<RatePlan>, Arc<Hotel>);

    /// Refusals in order: malformed, not found, version mismatch, its derivation (no such parent in
    /// the hotel, cycle, too deep, too many plans below one parent). A plan that is no longer
    /// derived keeps the prices it had.
    fn validate(&self, writer: &Writer) -> Result<Self::Valid, Stop> {
        if !self.draft.is_valid() || !self.draft.is_known_to(writer.shared.rules()) {
            return Err(Code::Malformed.into());
        }
        let known = writer.shared.rate_plans.get_full(self.rate_plan.0);
        let rate_plan = known.filter(|plan| !plan.removed).ok_or(Code::NotFound)?;
        let found = writer.room_type_for(rate_plan.room_type, self.principal);
        let (_, hotel) = found.ok_or(Code::NotFound)?;
        if self.version.is_some_and(|version| version != rate_plan.version) {
            return Err(Code::VersionMismatch.into());
        }
        let after = self.draft.derived_from;
        derived::check(&writer.shared, hotel.ix, Some(rate_plan.ix), after)?;
        Ok((rate_plan, hotel))
    }

    fn apply(&self, (rate_plan, hotel): Self::Valid, writer: &mut Writer) -> Outcome {
        let (before, after) = (rate_plan.draft.derived_from, self.draft.derived_from);
        let (draft, version) = (self.draft.clone(), rate_plan.version + 1);
        let changed = Arc::new(RatePlan { draft, version, ..RatePlan::clone(&rate_plan) });
        writer.shared.rate_plans.replace(self.rate_plan.0, Arc::clone(&changed));
        writer.shared.bump_quote_version(self.rate_plan);
        writer.republish_offerings(&hotel);
        writer.events.push(Event::Before(Before::RatePlan(rate_plan)));
        writer.events.push(Event::RatePlanChanged(Arc::clone(&changed)));
        derived::move_plan(&writer.shared, changed.ix, before, after);
        derived::rewrite_plan(writer, hotel.partner, &changed);
        Outcome::RatePlan(changed)
    }
}
