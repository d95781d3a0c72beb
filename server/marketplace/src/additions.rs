//! Admins review the photos and room types of approved hotels: they approve one, or take it down.
//!
//! Handlers check that the caller is an admin. Either decision can be made at any time, and
//! reverses the other.

use std::sync::Arc;

use holdfast_api_types::error::Thing;
use holdfast_api_types::moderation::{AdditionId, AdditionView, Review};
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::photo::{Photo, PhotoId, PhotoView};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::text::Text;
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::{Along, Withhold};
use holdfast_engine::registry::Note;

use crate::catalogue::additions::{Addition, Withheld};
use crate::catalogue::moderation::note;
use crate::photos::Media;
use crate::{Done, Error, Marketplace};

impl Marketplace {
    /// Oldest first.
    pub fn additions_waiting(
        &self,
        caller: &Principal,
        paging: &Paging,
    ) -> Result<Page<AdditionView>, Error> {
        let (after, most) = paging.by_id()?;
        let waiting = self.rows(after).filter_map(|(key, Addition(id))| {
            Some((key.to_be_bytes(), self.addition(caller, id)?.0))
        });
        Ok(cut(most, waiting))
    }

    /// All room types and photos of a hotel, whatever admins have made of them.
    pub fn additions_of(&self, caller: &Principal, hotel: &Hotel) -> Vec<AdditionView> {
        let room_types = self.room_types_of(hotel).map(|it| AdditionId::RoomType(it.id));
        let photos =
            self.photos.album(hotel.id).entries.into_iter().map(|it| AdditionId::Photo(it.id));
        room_types.chain(photos).filter_map(|id| Some(self.addition(caller, id)?.0)).collect()
    }

    /// With a reason, it is taken down; without one, it is approved.
    pub async fn review_addition(
        &self,
        caller: &Principal,
        id: AdditionId,
        reason: Option<String>,
        key: Idempotency,
    ) -> Result<Done<AdditionView>, Error> {
        self.require(Feature::Moderation)?;
        let by = self.on_behalf_of(caller);
        let (view, hotel) = self.addition(caller, id).ok_or(Thing::Addition)?;
        let applied = by.transact(Some(key), |transaction| {
            match (id, reason.clone()) {
                (AdditionId::RoomType(id), reason) => {
                    let room_type = by.own_room_type(id).or(Err(Thing::Addition))?.0.ix;
                    transaction.along(Along::Withhold(Withhold { room_type, reason }));
                }
                (AdditionId::Photo(id), Some(reason)) => transaction.put(id, &Withheld(reason)),
                (AdditionId::Photo(id), None) => transaction.remove::<Withheld>(id),
            }
            transaction.remove::<Addition>(id.bits());
            Media::outdate_covers(transaction);
            let action = if reason.is_some() { "taken_down" } else { "approved" };
            transaction.note(Note { after: reason.clone(), ..note(&id, &hotel, action) });
            Ok::<_, Error>(())
        });
        let applied = applied.await?;
        let review = reason.is_some().then_some(Review { waiting: false, withheld: true, reason });
        Ok(applied.with(AdditionView { review, ..view }))
    }

    /// `None` if it was removed, or is a photo without a file.
    fn addition(&self, caller: &Principal, id: AdditionId) -> Option<(AdditionView, Arc<Hotel>)> {
        let (hotel, name, photo) = match id {
            AdditionId::RoomType(id) => {
                let (room_type, hotel) = self.on_behalf_of(caller).own_room_type(id).ok()?;
                (hotel, Text::from(&room_type.draft.name), None)
            }
            AdditionId::Photo(id) => {
                let hotel = self.photos.own_hotel_of(caller, PhotoId(id)).ok()?;
                let ready =
                    self.photos.read(caller, PhotoId(id)).ok().filter(|it| !it.sizes.is_empty());
                let PhotoView { id, alt, sizes, .. } = ready?;
                (hotel, alt.clone(), Some(Photo { id, alt, sizes }))
            }
        };
        let review = self.review_of(id.bits());
        Some((
            AdditionView {
                id: id.to_string(),
                hotel_id: hotel.id.to_string(),
                name,
                photo,
                review,
            },
            hotel,
        ))
    }
}
