//! Changes of what partners describe: hotels, room types, rate plans, promotions and blocks.
//!
//! Each carries the new version and, unless it was added, the old one.

use holdfast_engine::event::Before;
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::{Event, block, catalogue, promo};

use super::super::What;
use super::super::record::{
    AgeBand, Block, Changed, CutOff, Derivation, Hotel, Noted, Occupancy, Partner, Promo, RatePlan,
    RoomType, Rooms, Tier,
};
use super::{Found, PublicIds, Unknown};

impl PublicIds {
    pub(super) fn catalogue_change(&mut self, event: &Event, before: Option<&Before>) -> Found {
        let found = match event {
            Event::PartnerAdded(partner) => {
                let what = What::PartnerAdded(Partner { name: partner.name.clone() });
                ((None, Some(partner.id)), what)
            }
            Event::Noted(note) => ((note.hotel, note.partner), noted(note)),
            Event::HotelChanged(after) => {
                self.set_partner(after.ix, after.partner);
                let before = match before {
                    Some(Before::Hotel(before)) => Some(before),
                    _ => None,
                };
                let what = match before {
                    None => What::HotelAdded,
                    // Published again with a changed room type or plan.
                    Some(before) if before.version == after.version => return Ok(None),
                    Some(before) if before.status != after.status => What::HotelStatusChanged,
                    Some(_) => What::HotelChanged,
                };
                let before = before.map(|before| hotel(before));
                let changed = Changed { after: hotel(after), before };
                ((Some(after.id), Some(after.partner)), what(changed.into()))
            }
            Event::RoomTypeChanged(after) => {
                let before = match before {
                    Some(Before::RoomType(before)) => Some(room_type(before)),
                    _ => None,
                };
                let what = match before {
                    _ if after.removed => What::RoomTypeRemoved,
                    Some(_) => What::RoomTypeChanged,
                    None => What::RoomTypeAdded,
                };
                let changed = Changed { after: room_type(after), before };
                (self.at(after.hotel)?, what(changed.into()))
            }
            Event::RatePlanChanged(after) => {
                let before = match before {
                    Some(Before::RatePlan(before)) => Some(self.plan(before)?),
                    _ => None,
                };
                let what = match before {
                    _ if after.removed => What::RatePlanRemoved,
                    Some(_) => What::RatePlanChanged,
                    None => What::RatePlanAdded,
                };
                let (_, hotel) = self.room_type(after.room_type).ok_or(Unknown)?;
                let changed = Changed { after: self.plan(after)?, before };
                (self.at(hotel)?, what(changed.into()))
            }
            Event::PromoChanged(after) => {
                let before = match before {
                    Some(Before::Promo(before)) => Some(self.promo(before)?),
                    _ => None,
                };
                let what = match before {
                    _ if after.removed => What::PromoRemoved,
                    Some(_) => What::PromoChanged,
                    None => What::PromoAdded,
                };
                let changed = Changed { after: self.promo(after)?, before };
                ((None, Some(after.partner)), what(changed.into()))
            }
            Event::BlockChanged(after) => {
                let before = match before {
                    Some(Before::Block(before)) => Some(self.block(before)?),
                    _ => None,
                };
                let what = match before {
                    _ if after.status == block::Status::Released => What::BlockReleased,
                    Some(_) => What::BlockChanged,
                    None => What::BlockAdded,
                };
                let changed = Changed { after: self.block(after)?, before };
                (self.at(after.hotel)?, what(changed.into()))
            }
            // The caller handles the others.
            _ => return Ok(None),
        };
        Ok(Some(found))
    }

    fn plan(&mut self, plan: &catalogue::RatePlan) -> Result<RatePlan, Unknown> {
        let (draft, rules) = (&plan.draft, plan.draft.rules);
        let derived_from = match draft.derived_from {
            Some(from) => {
                let parent = self.rate_plan(from.parent).ok_or(Unknown)?;
                Some(Derivation { parent, by: from.by })
            }
            None => None,
        };
        let tier = |tier: &catalogue::Tier| Tier {
            until_days: tier.until_days,
            until_minute: tier.until_minute,
            penalty: tier.penalty,
        };
        let occupancy =
            |one: &catalogue::Occupancy| Occupancy { adults: one.adults, price: one.price };
        Ok(RatePlan {
            id: plan.id,
            room_type: self.room_type(plan.room_type).ok_or(Unknown)?.0,
            version: plan.version,
            name: draft.name.clone(),
            meal_plan: draft.meal_plan,
            tax_inclusive: draft.tax_inclusive,
            policy: draft.policy.tiers.iter().map(tier).collect(),
            deposit: draft.deposit,
            min_stay_arrival: rules.min_stay_arrival,
            max_stay_arrival: rules.max_stay_arrival,
            min_stay_through: rules.min_stay_through,
            max_stay_through: rules.max_stay_through,
            min_advance: rules.min_advance,
            max_advance: rules.max_advance,
            cut_off: rules.cut_off.map(|cut| CutOff { days: cut.days, minute: cut.minute }),
            price_min: draft.price_min,
            price_max: draft.price_max,
            base_occupancy: draft.occupancy.base,
            occupancies: draft.occupancy.prices.iter().map(occupancy).collect(),
            extra_adult: draft.occupancy.extra_adult,
            date_changes: draft.date_changes,
            derived_from,
        })
    }

    fn promo(&mut self, promo: &promo::Promo) -> Result<Promo, Unknown> {
        let draft = &promo.draft;
        let mut hotels = Vec::with_capacity(draft.hotels.len());
        for &hotel in &draft.hotels {
            hotels.push(self.hotel(hotel).ok_or(Unknown)?.0);
        }
        Ok(Promo {
            id: promo.id,
            code: promo.code.to_string(),
            version: promo.version,
            discount: draft.discount,
            currency: draft.currency,
            booking_first: draft.booking.first,
            booking_last: draft.booking.last,
            stay_first: draft.stay.first,
            stay_last: draft.stay.last,
            min_nights: draft.min_nights,
            hotels,
            uses_max: draft.uses_max,
            money_max: draft.money_max,
        })
    }

    fn block(&mut self, block: &block::Block) -> Result<Block, Unknown> {
        let draft = &block.draft;
        let mut lines = Vec::with_capacity(draft.lines.len());
        for line in &draft.lines {
            let (room_type, _) = self.room_type(line.room_type).ok_or(Unknown)?;
            lines.push(Rooms { room_type, rooms: line.rooms });
        }
        Ok(Block {
            id: block.id,
            version: block.version,
            name: draft.name.clone(),
            definite: draft.definite,
            check_in: draft.stay.check_in,
            check_out: draft.stay.check_out,
            lines,
            release_on: draft.release_on,
        })
    }
}

fn hotel(hotel: &catalogue::Hotel) -> Hotel {
    let draft = &hotel.draft;
    let band = |band: &catalogue::AgeBand| AgeBand {
        up_to_age: band.up_to_age,
        charge: band.charge,
        counts: band.counts,
    };
    Hotel {
        version: hotel.version,
        status: hotel.status,
        name: draft.name.clone(),
        description: draft.description.clone(),
        province: draft.province,
        lat_e6: draft.lat_e6,
        lon_e6: draft.lon_e6,
        stars: draft.stars,
        property_type: draft.property_type,
        amenities: draft.amenities,
        zone: draft.zone.clone(),
        currency: draft.currency,
        max_stay: draft.max_stay,
        check_in_minute: draft.check_in_minute,
        check_out_minute: draft.check_out_minute,
        service_charge: draft.tax_profile.service_charge,
        vat: draft.tax_profile.vat,
        age_bands: draft.age_bands.0.iter().map(band).collect(),
        created_ms: hotel.created_ms,
    }
}

fn room_type(room_type: &catalogue::RoomType) -> RoomType {
    let draft = &room_type.draft;
    RoomType {
        id: room_type.id,
        version: room_type.version,
        name: draft.name.clone(),
        max_adults: draft.max_adults,
        max_children: draft.max_children,
        max_occupancy: draft.max_occupancy,
        beds: draft.beds.clone(),
        size_m2: draft.size_m2,
        amenities: draft.amenities,
    }
}

fn noted(note: &Note) -> What {
    let Note { topic, subject, action, before, after, .. } = note.clone();
    let what = match topic {
        Topic::User => What::UserChanged,
        Topic::Session => What::SessionChanged,
        Topic::Partner => What::PartnerChanged,
        Topic::Invitation => What::InvitationChanged,
        Topic::ApiKey => What::ApiKeyChanged,
        Topic::SigningKey => What::SigningKeyChanged,
        Topic::Moderation => What::ModerationChanged,
        Topic::Transfer => What::HotelTransferred,
        Topic::Mirror => What::MirrorResynchronised,
        Topic::Payment => What::PaymentNoted,
        Topic::Fx => What::FxChanged,
    };
    what(Noted { subject, action, before, after })
}
