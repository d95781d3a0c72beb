//! What partners do with photos: add one with its file, change it, delete it.

use bytes::Bytes;
use futures_util::Stream;
use holdfast_api_types::error::photo::PhotoError;
use holdfast_api_types::limits::PHOTO_BYTES_MAX;
use holdfast_api_types::moderation::AdditionId;
use holdfast_api_types::photo::{Amendment, Draft, PhotoId, PhotoView, Refusal};
use holdfast_api_types::principal::Principal;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Idempotency;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{HotelId, RoomTypeId};

use crate::catalogue::additions::{Addition, Withheld};
use crate::catalogue::check_version;
use crate::photos::Media;
use crate::photos::album::{Album, Entry, has_room_type};
use crate::{Done, Error, waits};

impl Media {
    /// Adds a photo from the pieces of its file; it is ready when this returns. A refused file is a
    /// fault of the field `file`, and leaves nothing behind.
    pub async fn add(
        &self,
        caller: &Principal,
        hotel: HotelId,
        draft: &Draft,
        file: impl Stream<Item = Result<Bytes, Problem>> + Send,
        key_for_digest: impl FnOnce(u128) -> Result<Option<Idempotency>, Problem> + Send,
    ) -> Result<Done<PhotoId>, Error> {
        self.app.catch_up().await?;
        let hotel = self.app.on_behalf_of(caller).own_hotel(hotel)?;
        self.check_room_type(&hotel, draft.room_type)?;
        self.album(hotel.id).check_room(self.app.now_ms())?;
        let made = waits::outside(Box::pin(async {
            let seat = self.seats.take(hotel.partner, PHOTO_BYTES_MAX)?;
            let received = self.receive(file, PHOTO_BYTES_MAX).await?;
            let received = received.ok_or(PhotoError::Refused(Refusal::Size))?;
            let _turn = seat.turn().await;
            Ok::<_, Error>(self.process(received).await?.map_err(PhotoError::Refused)?)
        }));
        let made = made.await?;
        let id = self.app.mint(hotel.id.group());
        let key = key_for_digest(made.sent.0)?;
        let added = self.app.on_behalf_of(caller).transact(key, |transaction| {
            let mut album = Album::read(transaction, hotel.id)?;
            let entry = Entry::new(id, draft, made.record(transaction));
            album.add(transaction, hotel.id, entry, self.app.now_ms())?;
            self.app.queue_addition(transaction, &hotel, AdditionId::Photo(id));
            album.save(transaction, hotel.id);
            transaction.answer(&id);
            Ok::<_, Error>(())
        });
        let done: Done<u128> = added.await?.answer()?;
        if done.made != id {
            self.discard(&made).await;
        }
        Ok(done.with(PhotoId(done.made)))
    }

    /// Changes a photo, if it still has the version that the caller has `seen`.
    pub async fn change(
        &self,
        caller: &Principal,
        id: PhotoId,
        seen: Option<u32>,
        amendment: &Amendment,
    ) -> Result<Done<PhotoView>, Error> {
        let hotel = self.own_hotel_of(caller, id)?;
        self.check_room_type(&hotel, amendment.room_type.flatten())?;
        let changed = self.app.transact(|transaction| {
            transaction.by_caller(caller)?;
            let mut album = Album::read(transaction, hotel.id)?;
            let (at, found) = album.find(id)?;
            check_version(seen, found.version)?;
            let position = album.position(at, found);
            let before = album.entries.remove(at);
            let room_type = amendment.room_type.unwrap_or(before.room_type);
            let usual = if room_type == before.room_type { position } else { usize::MAX };
            let alt = amendment.alt.clone().unwrap_or(before.alt);
            let entry = Entry { version: before.version.wrapping_add(1), room_type, alt, ..before };
            match amendment.position.map_or(usual, usize::from) {
                same if same == position && room_type == before.room_type => {
                    album.entries.insert(at, entry);
                }
                other => album.insert(entry, other),
            }
            if amendment.alt.is_some() || amendment.room_type.is_some() {
                self.app.queue_correction(transaction, AdditionId::Photo(id.0));
            }
            album.save(transaction, hotel.id);
            self.view(hotel.id, &album, id)
        });
        changed.await
    }

    /// Takes a photo off every page. Nodes no longer serve its files, but keep them for a while.
    pub async fn delete(&self, caller: &Principal, id: PhotoId) -> Result<Done<()>, Error> {
        let hotel = self.own_hotel_of(caller, id)?.id;
        let deleted = self.app.transact(|transaction| {
            transaction.by_caller(caller)?;
            let mut album = Album::read(transaction, hotel)?;
            album.delete(transaction, id, self.app.now_ms())?;
            album.save(transaction, hotel);
            transaction.remove::<Addition>(id.0);
            transaction.remove::<Withheld>(id.0);
            Ok(())
        });
        deleted.await
    }

    pub(crate) fn check_room_type(
        &self,
        hotel: &Hotel,
        id: Option<RoomTypeId>,
    ) -> Result<(), Error> {
        let is_known = id.is_none_or(|id| has_room_type(self.app.reader(), hotel, id));
        is_known.then_some(()).ok_or(Error::Photo(PhotoError::OtherRoomType))
    }
}
