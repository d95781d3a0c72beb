//! The catalogue as replies show it to partners and admins.

use holdfast_api_types::block::{BlockLineView, BlockNight, BlockView};
use holdfast_api_types::hotel::HotelView;
use holdfast_api_types::instant;
use holdfast_api_types::moderation::{ChangeStatus, ListingChange, ListingView, Verdict};
use holdfast_api_types::money::Money;
use holdfast_api_types::organisation::PartnerView;
use holdfast_api_types::promo::{Discount, PromoStatus, PromoView, TallyView};
use holdfast_api_types::rate_plan::{RatePlanBody, RatePlanView};
use holdfast_api_types::text::Text;
use holdfast_engine::Feature;
use holdfast_engine::Night;
use holdfast_engine::block::Block;
use holdfast_engine::catalogue::{Hotel, RatePlan, RatePlanDraft};
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::promo::{Promo, Tally};
use holdfast_engine::quote::Discount as EngineDiscount;

use super::moderation::{Change, Listing};
use super::partners::Organisation;
use crate::app::App;

impl App {
    pub fn hotel_view(&self, hotel: &Hotel) -> HotelView {
        HotelView {
            id: hotel.id.to_string(),
            partner_id: hotel.partner.to_string(),
            status: hotel.status.into(),
            version: hotel.version,
            body: self.hotel_body(hotel),
            return_reason: self.return_reason(hotel),
            room_types: self.room_types_of(hotel).map(|it| it.id.to_string()).collect(),
            created_at: instant::local(hotel.created_ms, &hotel.zone),
            change: self.change_of(hotel).map(listing_change_view),
        }
    }

    pub fn rate_plan_view(&self, rate_plan: &RatePlan) -> RatePlanView {
        RatePlanView {
            id: rate_plan.id.to_string(),
            room_type_id: self.room_type_id_text(rate_plan.room_type),
            version: rate_plan.version,
            body: RatePlanBody {
                code: self.rate_plan_code(rate_plan),
                ..self.rate_plan_body(&rate_plan.draft)
            },
        }
    }

    /// The body that would create this plan, without its code.
    pub fn rate_plan_body(&self, draft: &RatePlanDraft) -> RatePlanBody {
        let parent = draft.derived_from.and_then(|it| self.reader().rate_plan(it.parent));
        let body = RatePlanBody::of(draft, parent.map(|parent| parent.id.to_string()));
        // Until then, it may be sent back to a node that does not know the field.
        RatePlanBody {
            date_changes: body.date_changes.filter(|_| self.reader().has(Feature::Rooms)),
            ..body
        }
    }

    pub fn block_view(&self, hotel: &Hotel, block: &Block) -> BlockView {
        let stay = block.draft.stay;
        let lines = block.draft.lines.iter().map(|line| {
            let nights = stay.check_in.until(stay.check_out).map(|night| BlockNight {
                night: night.to_string(),
                blocked: block.left(line.room_type, night),
                picked_up: block.picked_up(line.room_type, night),
            });
            let room_type_id = self.room_type_id_text(line.room_type);
            BlockLineView { room_type_id, rooms: line.rooms, nights: nights.collect() }
        });
        BlockView {
            id: block.id.to_string(),
            hotel_id: hotel.id.to_string(),
            name: block.draft.name.clone(),
            from: stay.check_in.to_string(),
            to: stay.check_out.to_string(),
            lines: lines.collect(),
            status: block.status.into(),
            release_at: block.draft.release_on.map(|day| day.to_string()),
            created_at: instant::local(block.created_ms, &hotel.zone),
            version: block.version,
        }
    }

    pub fn promo_view(&self, promo: &Promo) -> PromoView {
        let draft = &promo.draft;
        let money = |amount| Money::new(amount, draft.currency);
        let tally = |tally: Tally| TallyView { uses: tally.uses, money: money(tally.money) };
        let date = |date: Option<Night>| date.map(|date| date.to_string());
        let hotels = draft.hotels.iter().filter_map(|ix| self.reader().hotel(*ix));
        PromoView {
            code: promo.code.to_string(),
            partner_id: promo.partner.to_string(),
            status: if promo.removed { PromoStatus::Removed } else { PromoStatus::Active },
            discount: match draft.discount {
                EngineDiscount::PercentBp(share) => Discount::PercentBp(share),
                EngineDiscount::Fixed(amount) => Discount::Fixed(amount.0),
            },
            currency: draft.currency.code().to_owned(),
            book_from: date(draft.booking.first),
            book_until: date(draft.booking.last),
            stay_from: date(draft.stay.first),
            stay_until: date(draft.stay.last),
            min_nights: draft.min_nights,
            hotel_ids: hotels.map(|hotel| hotel.id.to_string()).collect(),
            uses_max: draft.uses_max,
            money_max: draft.money_max.map(money),
            reserved: tally(promo.reserved),
            committed: tally(promo.committed),
            created_at: instant::utc(promo.created_ms),
            version: promo.version,
        }
    }

    fn room_type_id_text(&self, ix: RoomTypeIx) -> String {
        self.reader().room_type(ix).map(|it| it.id.to_string()).unwrap_or_default()
    }
}

pub fn partner_view(Organisation { partner, status }: &Organisation) -> PartnerView {
    PartnerView {
        id: partner.id.to_string(),
        name: partner.name.clone(),
        status: *status,
        created_at: instant::utc(partner.created_ms),
    }
}

pub fn listing_change_view(change: Change) -> ListingChange {
    let (status, reason) = match change.verdict {
        None => (ChangeStatus::Pending, None),
        Some(Verdict::Approved) => (ChangeStatus::Approved, None),
        Some(Verdict::Returned { reason }) => (ChangeStatus::Returned, Some(reason)),
    };
    ListingChange {
        id: change.id.to_string(),
        hotel_id: change.hotel.to_string(),
        status,
        reason,
        current: listing_view(&change.current),
        proposed: listing_view(&change.proposed),
        created_at: instant::utc(change.created_ms),
    }
}

fn listing_view(listing: &Listing) -> ListingView {
    ListingView {
        name: Text::from(&listing.name),
        description: Text::from(&listing.description),
        province: format!("TH-{:02}", listing.province),
        lat: f64::from(listing.lat_e6) / 1e6,
        lon: f64::from(listing.lon_e6) / 1e6,
    }
}
