//! The records of photos in the registry. Their layouts are stored: a change needs a new version.
//!
//! **Invariant:** an album is written only together with the mark that tells searches so.

use bincode::{Decode, Encode};
use holdfast_api_types::error::photo::PhotoError;
use holdfast_api_types::limits::PHOTOS_PER_HOTEL_MAX;
use holdfast_api_types::photo::{Draft, PhotoId, Refusal, Status};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::{Hotel, Text};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::{HotelId, RoomTypeId};
use holdfast_images::drawing::Drawing;

use crate::Error;
use crate::photos::files::{Digest, PhotoFile, Set};
use crate::photos::limits::{DELETED_MS_KEPT, DELETED_PER_HOTEL_MAX, FAILED_MS_KEPT};
use crate::registry::{Row, Table, Transaction};

/// The photos of a hotel in their order, by hotel.
#[derive(Debug, Default, Encode, Decode)]
pub struct Album {
    pub entries: Vec<Entry>,
    /// The sets of the last deleted photos, oldest first.
    deleted: Vec<u128>,
}

#[derive(Debug, Clone, Encode, Decode)]
pub struct Entry {
    pub id: u128,
    pub version: u32,
    pub room_type: Option<RoomTypeId>,
    pub alt: Text,
    pub state: State,
}

/// `sent` is the digest of the uploaded file, by which a repeated upload is known.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub enum State {
    Awaited {
        bytes: u64,
        until_ms: LogTimeMs,
    },
    /// `frame` is the width and the height of the largest size.
    Ready {
        set: Set,
        frame: (u32, u32),
        sent: Digest,
    },
    Refused {
        why: Refusal,
        at_ms: LogTimeMs,
        sent: Digest,
    },
    Drawn(Drawing),
}

/// The hotel of a photo, by photo.
#[derive(Encode, Decode)]
pub struct Owner(pub HotelId);

/// The end of an upload that is open in the object store, by photo.
#[derive(Encode, Decode)]
pub struct Open(pub LogTimeMs);

/// The files of a photo, by the id of their set. Files without this record are swept away.
#[derive(Encode, Decode)]
pub struct Stored {
    /// By name.
    pub digests: Vec<(String, Digest)>,
    /// Set when the photo is deleted.
    pub kept_until_ms: Option<LogTimeMs>,
}

/// A record that tells something by being there, or by its version.
#[derive(Encode, Decode)]
pub struct Mark;

impl Mark {
    /// Written after every change of an album.
    pub const EDITION: u128 = 0;
    /// The deployment has illustrations.
    pub const ILLUSTRATED: u128 = 1;
}

impl Row for Album {
    type Id = HotelId;
    const TABLE: Table = Table::Albums;
}

impl Row for Owner {
    type Id = PhotoId;
    const TABLE: Table = Table::PhotoHotels;
}

impl Row for Open {
    type Id = PhotoId;
    const TABLE: Table = Table::PhotosAwaited;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.0)
    }
}

impl Stored {
    pub fn into_files(self) -> Vec<PhotoFile> {
        self.digests.into_iter().map(|(name, digest)| PhotoFile { name, digest }).collect()
    }
}

impl Row for Stored {
    type Id = u128;
    const TABLE: Table = Table::PhotoFiles;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        self.kept_until_ms
    }
}

impl Row for Mark {
    type Id = u128;
    const TABLE: Table = Table::PhotoMarks;
}

impl Entry {
    pub fn new(id: u128, draft: &Draft, state: State) -> Self {
        Self { id, version: 1, room_type: draft.room_type, alt: draft.alt.clone(), state }
    }

    pub fn status(&self, now_ms: LogTimeMs) -> Status {
        match self.state {
            State::Awaited { until_ms, .. } if now_ms < until_ms => Status::Pending,
            State::Awaited { .. } => Status::Expired,
            State::Ready { .. } | State::Drawn(_) => Status::Ready,
            State::Refused { .. } => Status::Refused,
        }
    }

    /// When it was refused, or has expired.
    fn failed_ms(&self, now_ms: LogTimeMs) -> Option<LogTimeMs> {
        match self.state {
            State::Awaited { until_ms: at_ms, .. } if at_ms <= now_ms => Some(at_ms),
            State::Refused { at_ms, .. } => Some(at_ms),
            _ => None,
        }
    }
}

impl Album {
    pub fn read(transaction: &mut Transaction<'_>, hotel: HotelId) -> Result<Self, Error> {
        Ok(transaction.get(hotel)?.unwrap_or_default())
    }

    pub fn save(&self, transaction: &mut Transaction<'_>, hotel: HotelId) {
        transaction.put(hotel, self);
        // Last, so that whoever sees the new mark sees the new album.
        transaction.put(Mark::EDITION, &Mark);
    }

    /// Saves several, with one mark.
    pub fn save_all(albums: &[(HotelId, Self)], transaction: &mut Transaction<'_>) {
        albums.iter().for_each(|(hotel, album)| transaction.put(*hotel, album));
        transaction.put(Mark::EDITION, &Mark);
    }

    /// The index of a photo, and the photo.
    pub fn find(&self, id: PhotoId) -> Result<(usize, &Entry), Error> {
        let found = self.entries.iter().enumerate().find(|(_, entry)| entry.id == id.0);
        found.ok_or(Error::Photo(PhotoError::NotFound))
    }

    pub fn check_room(&self, now_ms: LogTimeMs) -> Result<(), Error> {
        let counted = self.entries.iter().filter(|entry| entry.failed_ms(now_ms).is_none());
        if counted.count() < PHOTOS_PER_HOTEL_MAX {
            Ok(())
        } else {
            Err(PhotoError::AlbumFull.into())
        }
    }

    /// Adds a photo at the end, and forgets failed ones that are old or in the way.
    pub fn add(
        &mut self,
        transaction: &mut Transaction<'_>,
        hotel: HotelId,
        entry: Entry,
        now_ms: LogTimeMs,
    ) -> Result<(), Error> {
        self.check_room(now_ms)?;
        let is_full = self.entries.len() >= PHOTOS_PER_HOTEL_MAX;
        let is_over = |at_ms| is_full || now_ms.since(at_ms) >= FAILED_MS_KEPT;
        for failed in self.entries.extract_if(.., |it| it.failed_ms(now_ms).is_some_and(is_over)) {
            transaction.remove::<Owner>(PhotoId(failed.id));
        }
        transaction.put(PhotoId(entry.id), &Owner(hotel));
        self.entries.push(entry);
        Ok(())
    }

    /// Removes a photo. Its files stay for a while.
    pub fn delete(
        &mut self,
        transaction: &mut Transaction<'_>,
        id: PhotoId,
        now_ms: LogTimeMs,
    ) -> Result<(), Error> {
        let entry = self.entries.remove(self.find(id)?.0);
        transaction.remove::<Owner>(id);
        transaction.remove::<Open>(id);
        if let State::Ready { set, .. } = entry.state
            && let Some(stored) = transaction.get::<Stored>(set.id)?
        {
            let kept_until_ms = Some(now_ms + DELETED_MS_KEPT);
            transaction.put(set.id, &Stored { kept_until_ms, ..stored });
            self.deleted.push(set.id);
        }
        if self.deleted.len() > DELETED_PER_HOTEL_MAX {
            transaction.remove::<Stored>(self.deleted.remove(0));
        }
        Ok(())
    }

    /// Puts a photo at a place among those of its room type, or of the hotel.
    pub fn insert(&mut self, entry: Entry, position: usize) {
        let mut peers =
            self.entries.iter().enumerate().filter(|it| it.1.room_type == entry.room_type);
        let at = peers.nth(position).map_or(self.entries.len(), |(at, _)| at);
        self.entries.insert(at, entry);
    }

    /// The place of the photo at an index, as [`Self::insert`] takes it.
    pub fn position(&self, at: usize, entry: &Entry) -> usize {
        self.entries.iter().take(at).filter(|it| it.room_type == entry.room_type).count()
    }
}

/// Whether this is a room type of the hotel that was not removed.
pub fn has_room_type(reader: &Reader, hotel: &Hotel, id: RoomTypeId) -> bool {
    reader.room_type_by_id(id).is_some_and(|it| it.hotel == hotel.ix && !it.removed)
}
