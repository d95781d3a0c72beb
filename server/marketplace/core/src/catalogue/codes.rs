//! The hotel's own codes for its room types and rate plans, by which its files may name them.
//!
//! The codes of a hotel's room types are one record of the registry, and so are those of a room
//! type's plans. **Invariant:** a code is written in one transaction with what it names, and no
//! two codes of a record look the same to the reader of files.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_api_types::ari::format::{Hotels, name_key};
use holdfast_api_types::check::Check;
use holdfast_api_types::error::{Error, Unavailable};
use holdfast_engine::Feature;
use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::{HotelId, PartnerId, RatePlanId, RoomTypeId};

use crate::app::App;
use crate::registry::{Row, Table, Transaction};

/// The codes in a hotel, as they were typed. Removed room types and plans have none.
#[derive(Debug, Clone, Default)]
pub struct HotelCodes {
    pub room_types: Vec<(RoomTypeId, String)>,
    /// Plans of different room types may have the same code.
    pub rate_plans: Vec<(RatePlanId, String)>,
}

/// Has the id of a hotel or a room type, and lists the ids of its room types or plans. The entries
/// of removed ones stay until the next write.
#[derive(Default, Encode, Decode)]
struct Codes(Vec<(u128, String)>);

impl Row for Codes {
    type Id = u128;
    const TABLE: Table = Table::CatalogueCodes;
}

impl Codes {
    fn of(&self, id: u128) -> Option<String> {
        self.0.iter().find(|(named, _)| *named == id).map(|(_, code)| code.clone())
    }
}

impl App {
    /// What the reader of a partner's files knows of its hotels, or of one: names, and codes.
    pub fn hotels_in_files(&self, partner: PartnerId, hotel: Option<HotelId>) -> Hotels {
        let app = self.clone();
        let codes = move |hotel: &Hotel| -> HashMap<String, String> {
            let HotelCodes { room_types, rate_plans } = app.codes_of(hotel);
            let room_types = room_types.into_iter().map(|(id, code)| (id.to_string(), code));
            let rate_plans = rate_plans.into_iter().map(|(id, code)| (id.to_string(), code));
            room_types.chain(rate_plans).collect()
        };
        Hotels::of(self.reader().clone(), partner, hotel, Arc::new(codes))
    }

    pub fn codes_of(&self, hotel: &Hotel) -> HotelCodes {
        let mut codes = HotelCodes::default();
        let of_room_types = self.codes_within(hotel.id.0);
        for room_type in self.room_types_of(hotel) {
            let id = room_type.id;
            codes.room_types.extend(of_room_types.of(id.0).map(|code| (id, code)));
            let of_plans = self.codes_within(id.0);
            let plans = self.rate_plans_of(&room_type);
            let coded = plans.filter_map(|plan| Some((plan.id, of_plans.of(plan.id.0)?)));
            codes.rate_plans.extend(coded);
        }
        codes
    }

    pub fn room_type_code(&self, room_type: &RoomType) -> Option<String> {
        self.codes_within(self.reader().hotel(room_type.hotel)?.id.0).of(room_type.id.0)
    }

    pub fn rate_plan_code(&self, rate_plan: &RatePlan) -> Option<String> {
        self.codes_within(self.reader().room_type(rate_plan.room_type)?.id.0).of(rate_plan.id.0)
    }

    fn codes_within(&self, owner: u128) -> Codes {
        self.row(owner).ok().flatten().unwrap_or_default()
    }

    /// The code of a request, if there is anything to write. An older node could not apply the
    /// transaction, so there are no codes before rules 2.
    pub(super) fn code_to_write<'a>(
        &self,
        code: Option<&'a str>,
    ) -> Result<Option<&'a str>, Error> {
        match code.map(str::trim) {
            code if self.reader().has(Feature::CatalogueRecords) => Ok(code),
            None | Some("") => Ok(None),
            Some(_) => Err(Error::Unavailable(Unavailable::Upgrading)),
        }
    }

    /// Gives `id` a code among those of `owner`; an empty one removes it.
    pub(super) fn put_code(
        &self,
        transaction: &mut Transaction<'_>,
        owner: u128,
        id: u128,
        code: &str,
    ) -> Result<(), Error> {
        let Codes(mut codes) = transaction.get(owner)?.unwrap_or_default();
        codes.retain(|(other, _)| *other != id && !self.is_removed(*other));
        if !code.is_empty() {
            let wanted = name_key(code);
            let mut check = Check::new();
            if codes.iter().any(|(_, other)| name_key(other) == wanted) {
                check.fault_of_state("/code", "code.taken", "is already in use; choose another");
            }
            check.finish()?;
            codes.push((id, code.to_owned()));
        }
        if codes.is_empty() {
            transaction.remove::<Codes>(owner);
        } else {
            transaction.put(owner, &Codes(codes));
        }
        Ok(())
    }

    fn is_removed(&self, id: u128) -> bool {
        self.reader().room_type_by_id(RoomTypeId(id)).is_some_and(|it| it.removed)
            || self.reader().rate_plan_by_id(RatePlanId(id)).is_some_and(|it| it.removed)
    }
}
