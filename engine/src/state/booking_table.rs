//! The bookings in memory, [packed], by id and by their lookups.
//!
//! A reader gets a copy. **Invariant**: no result depends on which bookings share a shape, or on the
//! place of a record.

use std::borrow::Cow;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::sync::Arc;

use crate::booking::{Booking, packed};
use crate::codec;
use crate::few::Few;
use crate::ids::BookingId;
use crate::lookup::Lookup;
use crate::money::Amount;
use crate::storage::{Postings, Table};
use crate::sync::{Mutex, lock};

/// Shapes that are offered for sharing. Beyond that, all are forgotten, and their bookings keep them.
const SHAPES_MAX: usize = 200_000;
/// A longer shape, as of a changed booking, hardly has an equal.
const SHARED_BYTES_MAX: usize = 512;

#[derive(Debug)]
pub(super) enum Shape {
    Encoded(Vec<u8>),
    /// A booking that waits for its capture, so it is about to be read several times, and replaced.
    Whole(Arc<Booking>),
}

#[derive(Debug, Clone)]
pub(super) struct Record {
    pub shape: Arc<Shape>,
    pub values: Box<[u8]>,
}

const _: () = assert!(size_of::<Option<(BookingId, Record)>>() <= 40);

impl Record {
    /// Every shape was encoded by this build, or decoded when it was loaded, so this is never `None`.
    pub fn unpack(&self, id: BookingId) -> Option<Arc<Booking>> {
        match &*self.shape {
            Shape::Whole(booking) => Some(Arc::clone(booking)),
            Shape::Encoded(shape) => {
                let (mut booking, _) = codec::decode_compact(shape).ok()?;
                packed::fill(&mut booking, id, &self.values);
                Some(Arc::new(booking))
            }
        }
    }

    /// Its encoded shape and its values.
    pub fn to_packed(&self) -> (Cow<'_, [u8]>, Box<[u8]>) {
        match &*self.shape {
            Shape::Encoded(shape) => (shape.into(), self.values.clone()),
            Shape::Whole(booking) => {
                let (shape, values) = packed::pack(booking);
                (shape.into(), values)
            }
        }
    }
}

/// Hashes an id to the lookup of its reference, so that one index finds bookings by both.
#[derive(Debug, Default)]
pub(super) struct ByReference(u64);

impl Hasher for ByReference {
    fn finish(&self) -> u64 {
        self.0
    }

    #[inline]
    fn write(&mut self, id: &[u8]) {
        let id = id.first_chunk().copied().map_or(0, u128::from_ne_bytes);
        self.0 = tag_of(Lookup::of_id(BookingId(id))).into();
    }
}

#[derive(Debug, Default)]
pub(crate) struct BookingTable {
    pub(super) records: Table<BookingId, Record, BuildHasherDefault<ByReference>>,
    /// The places of records, by the tags of their guests.
    pub(super) lookups: Postings<u32, u32>,
    shapes: Mutex<HashMap<Vec<u8>, Arc<Shape>>>,
}

/// What the table keeps of the lookups of a booking's guest.
pub(super) fn tags_of(booking: &Booking) -> Few<u32, 4> {
    Lookup::of_guest(booking).map(tag_of).collect()
}

const fn tag_of(lookup: Lookup) -> u32 {
    (lookup.0 >> u32::BITS) as u32
}

impl BookingTable {
    pub fn get(&self, id: &BookingId) -> Option<Arc<Booking>> {
        self.records.get(id)?.unpack(*id)
    }

    pub fn contains(&self, id: &BookingId) -> bool {
        self.records.contains(id)
    }

    /// A booking keeps its place while it is in memory.
    pub fn place_of(&self, id: BookingId) -> Option<u32> {
        self.records.place_of(&id)
    }

    pub fn id_at(&self, place: u32) -> Option<BookingId> {
        self.records.id_at(place)
    }

    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// As [`Table::iter`].
    pub fn iter(&self) -> impl Iterator<Item = (BookingId, Arc<Booking>)> {
        self.records.iter().filter_map(|(id, record)| Some((id, record.unpack(id)?)))
    }

    /// The bookings that have a lookup, by id.
    pub fn look_up(&self, lookup: Lookup) -> impl Iterator<Item = Arc<Booking>> {
        let tag = tag_of(lookup);
        let places = self.lookups.ids(tag, 0).chain(self.records.places_with(tag));
        let mut ids: Vec<_> = places.filter_map(|place| self.id_at(place)).collect();
        ids.sort_unstable();
        ids.dedup();
        let found = ids.into_iter().filter_map(|id| self.get(&id));
        found.filter(move |booking| Lookup::of(booking).any(|own| own == lookup))
    }

    /// Adds a booking whose id is free, and returns its place. This and the methods below are the writer's.
    pub fn add(&self, booking: &Arc<Booking>) -> u32 {
        let awaits_capture =
            booking.payment.authorised() > Amount::ZERO && !booking.payment.is_captured();
        let record = if awaits_capture {
            Record { shape: Shape::Whole(Arc::clone(booking)).into(), values: Box::default() }
        } else {
            self.pack(booking)
        };
        let place = self.records.add_at(booking.id, record);
        tags_of(booking).into_iter().for_each(|tag| self.lookups.set(tag, place, true));
        place
    }

    pub fn replace(&self, before: &Booking, booking: &Booking) {
        self.records.insert(booking.id, self.pack(booking));
        if before.guest.guest != booking.guest.guest
            && let Some(place) = self.place_of(booking.id)
        {
            let tags = tags_of(booking);
            for tag in tags.iter().chain(&tags_of(before)) {
                self.lookups.set(*tag, place, tags.contains(tag));
            }
        }
    }

    pub fn remove(&self, booking: &Booking) {
        let Some(place) = self.place_of(booking.id) else { return };
        self.records.remove(&booking.id);
        tags_of(booking).into_iter().for_each(|tag| self.lookups.set(tag, place, false));
    }

    fn pack(&self, booking: &Booking) -> Record {
        let (shape, values) = packed::pack(booking);
        let record = Record { shape: self.share(&shape), values };
        debug_assert_eq!(record.unpack(booking.id).as_deref(), Some(booking));
        record
    }

    /// The copy of a shape that other bookings have, or else a new one.
    pub(super) fn share(&self, shape: &[u8]) -> Arc<Shape> {
        let mut shapes = lock(&self.shapes);
        if let Some(known) = shapes.get(shape) {
            return Arc::clone(known);
        }
        if shapes.len() == SHAPES_MAX {
            shapes.clear();
        }
        let new = Arc::new(Shape::Encoded(shape.to_vec()));
        if shape.len() <= SHARED_BYTES_MAX {
            shapes.insert(shape.to_vec(), Arc::clone(&new));
        }
        new
    }

    /// Corrupts a booking as only a defect could.
    #[cfg(test)]
    pub fn plant(&self, id: BookingId, change: impl FnOnce(&mut Booking)) {
        let mut booking = Arc::unwrap_or_clone(self.get(&id).unwrap());
        change(&mut booking);
        self.replace(&booking, &booking);
    }
}
