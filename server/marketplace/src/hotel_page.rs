//! The views of the catalogue that include photos: a hotel's page, and a room type.

use holdfast_api_types::gazetteer::Gazetteer;
use holdfast_api_types::hotel_page::{HotelOwn, HotelPage, RatePlanPage, RoomTypePage};
use holdfast_api_types::instant;
use holdfast_api_types::language::Language;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::rate_plan::RatePlanBody;
use holdfast_api_types::room_type::{RoomTypeBody, RoomTypeView};
use holdfast_api_types::text::Text;
use holdfast_engine::catalogue::{RatePlan, RoomType};
use holdfast_engine::ids::HotelId;

use crate::catalogue::view::listing_change_view;
use crate::{Error, Marketplace};

impl Marketplace {
    /// The same for everyone who may see it, with additional data for its partner and admins.
    pub fn hotel_page(
        &self,
        caller: Option<&Principal>,
        id: HotelId,
        language: Language,
    ) -> Result<HotelPage, Error> {
        let (hotel, is_own) = self.visible_hotel(caller, id)?;
        let gallery = self.photos.gallery(id);
        let province = Gazetteer::get().province(hotel.draft.province);
        let shown =
            self.room_types_of(&hotel).filter(|it| is_own || !self.reader().is_withheld(it.id.0));
        let room_types = shown.map(|room_type| RoomTypePage {
            id: room_type.id.to_string(),
            display_name: language.of(&room_type.draft.name).to_owned(),
            body: RoomTypeBody::of(&room_type.draft),
            rate_plans: self.rate_plans_of(&room_type).map(|it| plan_page(&it, language)).collect(),
            photos: gallery.of_room_type(room_type.id),
        });
        let room_types = room_types.collect();
        Ok(HotelPage {
            id: hotel.id.to_string(),
            status: hotel.status.into(),
            display_name: language.of(&hotel.draft.name).to_owned(),
            province_name: province.map_or_else(Text::default, |province| Text {
                th: province.name_th.to_owned(),
                en: province.name_en.to_owned(),
            }),
            body: self.hotel_body(&hotel),
            room_types,
            photos: gallery.of_hotel(),
            own: is_own.then(|| HotelOwn {
                partner_id: hotel.partner.to_string(),
                version: hotel.version,
                return_reason: self.return_reason(&hotel),
                created_at: instant::local(hotel.created_ms, &hotel.zone),
                change: self.change_of(&hotel).map(listing_change_view),
            }),
        })
    }

    pub fn room_type_view(&self, room_type: &RoomType) -> RoomTypeView {
        let hotel = self.reader().hotel(room_type.hotel).map(|hotel| hotel.id);
        let gallery = hotel.map(|id| self.photos.gallery(id)).unwrap_or_default();
        RoomTypeView {
            id: room_type.id.to_string(),
            hotel_id: hotel.map(|id| id.to_string()).unwrap_or_default(),
            version: room_type.version,
            review: self.review_of(room_type.id.0),
            body: RoomTypeBody {
                code: self.room_type_code(room_type),
                ..RoomTypeBody::of(&room_type.draft)
            },
            rate_plans: self.rate_plans_of(room_type).map(|plan| plan.id.to_string()).collect(),
            photos: gallery.of_room_type(room_type.id),
        }
    }
}

fn plan_page(plan: &RatePlan, language: Language) -> RatePlanPage {
    let body = RatePlanBody::of(&plan.draft, None);
    RatePlanPage {
        id: plan.id.to_string(),
        display_name: language.of(&plan.draft.name).to_owned(),
        body: RatePlanBody { price_min: None, price_max: None, ..body },
    }
}
