//! The bookings in memory, [packed](crate::booking::packed), by id and by their lookups.
//!
//! A reader gets a copy. **Invariant**: no result depends on which bookings share a shape, or on the
//! place of a record.

use std::collections::HashSet;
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

/// Behind a thin pointer, of which every booking has one.
pub(super) type Shape = Arc<Vec<u8>>;

#[derive(Debug, Clone)]
pub(crate) struct Packed {
    pub(super) shape: Shape,
    pub(super) values: Box<[u8]>,
}

impl Packed {
    /// With a shape of its own.
    pub(super) fn of(booking: &Booking) -> Self {
        let (shape, values) = packed::pack(booking);
        Self { shape: shape.into(), values }
    }

    /// Every shape was encoded by this build, or decoded when it was loaded, so this is never `None`.
    pub(super) fn unpack(&self, id: BookingId) -> Option<Arc<Booking>> {
        let (mut booking, _) = codec::decode_compact(&self.shape).ok()?;
        packed::fill(&mut booking, id, &self.values);
        Some(Arc::new(booking))
    }
}

#[derive(Debug, Clone)]
pub(super) enum Record {
    /// It waits for its capture, so it is about to be read several times, and replaced.
    Fresh(Arc<Booking>),
    Packed(Packed),
}

impl Record {
    pub fn unpack(&self, id: BookingId) -> Option<Arc<Booking>> {
        match self {
            Self::Fresh(booking) => Some(Arc::clone(booking)),
            Self::Packed(packed) => packed.unpack(id),
        }
    }

    pub fn to_packed(&self) -> Packed {
        match self {
            Self::Fresh(booking) => Packed::of(booking),
            Self::Packed(packed) => packed.clone(),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct BookingTable {
    pub(super) records: Table<BookingId, Record>,
    /// The places of records, by half of a lookup.
    pub(super) lookups: Postings<u32, u32>,
    shapes: Mutex<HashSet<Shape>>,
}

/// What the table keeps of a booking's lookups.
pub(super) fn tags_of(booking: &Booking) -> Few<u32, 4> {
    Lookup::of(booking).map(tag_of).collect()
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

    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// As [`Table::iter`].
    pub fn iter(&self) -> impl Iterator<Item = (BookingId, Arc<Booking>)> {
        self.records.iter().filter_map(|(id, record)| Some((id, record.unpack(id)?)))
    }

    /// The bookings that have a lookup, by id.
    pub fn look_up(&self, lookup: Lookup) -> impl Iterator<Item = Arc<Booking>> {
        let places = self.lookups.ids(tag_of(lookup), 0);
        let mut ids: Vec<_> = places.filter_map(|place| self.records.id_at(place)).collect();
        ids.sort_unstable();
        let found = ids.into_iter().filter_map(|id| self.get(&id));
        found.filter(move |booking| Lookup::of(booking).any(|own| own == lookup))
    }

    /// Adds a booking whose id is free. This and the methods below are the writer's.
    pub fn add(&self, booking: &Arc<Booking>) {
        let awaits_capture =
            booking.payment.authorised() > Amount::ZERO && !booking.payment.is_captured();
        let record =
            if awaits_capture { Record::Fresh(Arc::clone(booking)) } else { self.pack(booking) };
        let place = self.records.add_at(booking.id, record);
        tags_of(booking).into_iter().for_each(|tag| self.lookups.set(tag, place, true));
    }

    pub fn replace(&self, before: &Booking, booking: &Booking) {
        self.records.insert(booking.id, self.pack(booking));
        if before.guest.guest != booking.guest.guest
            && let Some(place) = self.records.place_of(&booking.id)
        {
            let tags = tags_of(booking);
            for tag in tags.iter().chain(&tags_of(before)) {
                self.lookups.set(*tag, place, tags.contains(tag));
            }
        }
    }

    pub fn remove(&self, booking: &Booking) {
        let Some(place) = self.records.place_of(&booking.id) else { return };
        self.records.remove(&booking.id);
        tags_of(booking).into_iter().for_each(|tag| self.lookups.set(tag, place, false));
    }

    fn pack(&self, booking: &Booking) -> Record {
        let (shape, values) = packed::pack(booking);
        let packed = Packed { shape: self.share(&shape), values };
        debug_assert_eq!(packed.unpack(booking.id).as_deref(), Some(booking));
        Record::Packed(packed)
    }

    /// The copy of a shape that other bookings have, or else a new one.
    pub(super) fn share(&self, shape: &Vec<u8>) -> Shape {
        let mut shapes = lock(&self.shapes);
        if let Some(known) = shapes.get(shape) {
            return Arc::clone(known);
        }
        if shapes.len() == SHAPES_MAX {
            shapes.clear();
        }
        let new = Shape::new(shape.clone());
        if new.len() <= SHARED_BYTES_MAX {
            shapes.insert(Arc::clone(&new));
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
