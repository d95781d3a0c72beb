//! The records of [`Part::Sales`]: packed bookings, each with its hold and its answers if these have the
//! booking's terms. A record has the shapes of its own bookings, so any thread can read it alone.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Capture, Out, Part};
use crate::booking::{Booking, Payment, packed};
use crate::civil::LogTimeMs;
use crate::codec::{self, Decode, Encode};
use crate::hold::{self, Hold, Status};
use crate::ids::{BookingId, HoldId};
use crate::outcome::Outcome;
use crate::state::keys::{Answer, Key, Stored};

/// A record ends once its shapes and values have so many bytes.
const RECORD_BYTES: usize = 256 * 1_024;

/// One record. It has variable-length integers.
#[derive(Debug, Default, Encode, Decode)]
pub struct Sales {
    pub(super) shapes: Vec<Vec<u8>>,
    pub(super) sales: Vec<Sale>,
}

#[derive(Debug, Encode, Decode)]
pub(super) struct Sale {
    pub id: BookingId,
    /// Its position among the shapes.
    pub shape: usize,
    pub values: Box<[u8]>,
    references: Vec<Reference>,
}

/// A hold or an answer without what its booking says. The tags are stored: append only.
#[derive(Debug, Encode, Decode)]
enum Reference {
    Hold { expires_ms: LogTimeMs, extensions: u8 },
    Held { key: Key, fingerprint: u128, expires_ms: LogTimeMs },
    Booked { key: Key, fingerprint: u128, payment: Box<Payment> },
}

/// The same in full.
#[derive(Debug)]
pub(super) enum Related {
    Hold(hold::Record),
    Answer(Key, Answer),
}

impl Reference {
    /// `None` if the booking does not say all the rest, because it has changed.
    fn of(related: &Related, booking: &Booking) -> Option<Self> {
        let reference = match related {
            Related::Hold(record) => {
                let Hold { expires_ms, extensions, .. } = record.unpack();
                Self::Hold { expires_ms, extensions }
            }
            &Related::Answer(key, ref answer) => match answer.unpack() {
                Stored { fingerprint, outcome: Outcome::Held { expires_ms, .. }, .. } => {
                    Self::Held { key, fingerprint, expires_ms }
                }
                Stored { fingerprint, outcome: Outcome::Booked(first), .. } => {
                    Self::Booked { key, fingerprint, payment: first.payment.clone().into() }
                }
                _ => return None,
            },
        };
        (reference.resolve(booking).record() == related.record()).then_some(reference)
    }

    fn resolve(&self, booking: &Booking) -> Related {
        let terms = Arc::clone(&booking.terms);
        match *self {
            Self::Hold { expires_ms, extensions } => {
                let status = Status::Confirmed(booking.id);
                Related::Hold(
                    Hold {
                        terms,
                        status,
                        expires_ms,
                        extensions,
                        ended_ms: Some(booking.created_ms),
                    }
                    .into(),
                )
            }
            Self::Held { key, fingerprint, expires_ms } => {
                let at_ms = terms.created_ms;
                Related::Answer(
                    key,
                    Stored { fingerprint, outcome: Outcome::Held { terms, expires_ms }, at_ms }
                        .into(),
                )
            }
            Self::Booked { key, fingerprint, ref payment } => {
                let first = Booking { payment: Payment::clone(payment), ..booking.clone() };
                let outcome = Outcome::Booked(Arc::new(first));
                Related::Answer(
                    key,
                    Stored { fingerprint, outcome, at_ms: booking.created_ms }.into(),
                )
            }
        }
    }
}

impl Related {
    /// As a record of its own.
    fn record(&self) -> (Part, Vec<u8>) {
        let mut bytes = Vec::with_capacity(1_024);
        let part = match self {
            Self::Hold(record) => {
                codec::encode_into(&record.unpack(), &mut bytes);
                Part::Holds
            }
            Self::Answer(key, answer) => {
                answer.encode(*key, true, &mut bytes);
                Part::Keys
            }
        };
        (part, bytes)
    }
}

impl Sales {
    /// Visits each booking of successive records, with its hold if that is in no record of its own.
    pub fn scan<E: From<codec::Error>>(
        mut bytes: &[u8],
        mut visit: impl FnMut(&Booking, Option<Hold>) -> Result<(), E>,
    ) -> Result<(), E> {
        while !bytes.is_empty() {
            let (record, read) = codec::decode_compact::<Self>(bytes)?;
            record.unpack(|booking, related| {
                let hold = related.iter().find_map(|it| match it {
                    Related::Hold(record) => Some(record.unpack()),
                    Related::Answer(..) => None,
                });
                visit(booking, hold)
            })?;
            bytes = bytes.get(read..).unwrap_or_default();
        }
        Ok(())
    }

    /// Visits the bookings in order. Those of one shape take turns in the same memory.
    pub(super) fn unpack<E: From<codec::Error>>(
        &self,
        mut visit: impl FnMut(&Booking, Vec<Related>) -> Result<(), E>,
    ) -> Result<(), E> {
        let shapes = self.shapes.iter().map(|shape| codec::decode_compact::<Booking>(shape));
        let mut shapes = shapes.collect::<Result<Vec<_>, _>>()?;
        for sale in &self.sales {
            let missing = || codec::Error::Malformed("a booking without its shape".to_owned());
            let (booking, _) = shapes.get_mut(sale.shape).ok_or_else(missing)?;
            packed::fill(booking, sale.id, &sale.values);
            visit(booking, sale.references.iter().map(|it| it.resolve(booking)).collect())?;
        }
        Ok(())
    }

    /// Packs the bookings of an earlier format.
    pub(super) fn of(bookings: &[Booking]) -> Self {
        let mut filling = Filling::default();
        for booking in bookings {
            filling.add(booking.id, packed::pack(booking), Vec::new());
        }
        filling.record
    }
}

/// A record that is not complete.
#[derive(Default)]
struct Filling {
    record: Sales,
    positions: BTreeMap<Vec<u8>, usize>,
    bytes: usize,
}

impl Filling {
    fn add(
        &mut self,
        id: BookingId,
        (shape, values): (impl AsRef<[u8]>, Box<[u8]>),
        references: Vec<Reference>,
    ) {
        let shape = shape.as_ref();
        let shape = self.positions.get(shape).copied().unwrap_or_else(|| {
            let position = self.record.shapes.len();
            self.bytes += shape.len();
            self.positions.insert(shape.to_vec(), position);
            self.record.shapes.push(shape.to_vec());
            position
        });
        self.bytes += size_of::<Sale>() + values.len();
        self.record.sales.push(Sale { id, shape, values, references });
    }
}

impl Capture {
    /// Writes all holds, answers and bookings.
    pub(super) fn write_sales<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<(), E> {
        let mut related = self.write_unrelated(out)?;
        let mut differing = Vec::new();
        let mut filling = Filling::default();
        self.shared.bookings.records.captured(self.number, |&id, record| {
            let own = related.remove(&id).unwrap_or_default();
            let booking = own.first().and_then(|_| record.unpack(id));
            let mut references = Vec::new();
            for one in own {
                match booking.as_ref().and_then(|booking| Reference::of(&one, booking)) {
                    Some(reference) => references.push(reference),
                    None => differing.push(one),
                }
            }
            filling.add(id, record.to_packed(), references);
            if filling.bytes < RECORD_BYTES {
                return Ok(());
            }
            (out.put)(Part::Sales, &codec::encode_compact(&std::mem::take(&mut filling).record))
        })?;
        if filling.bytes > 0 {
            (out.put)(Part::Sales, &codec::encode_compact(&filling.record))?;
        }
        // These bookings are archived.
        differing.extend(related.into_values().flatten());
        differing.sort_by_key(|it| matches!(it, Related::Answer(..)));
        differing.iter().map(Related::record).try_for_each(|(part, bytes)| (out.put)(part, &bytes))
    }

    /// Writes the holds and answers that belong to no booking, and returns the others.
    fn write_unrelated<E>(
        &self,
        out: &mut Out<impl FnMut(Part, &[u8]) -> Result<(), E>>,
    ) -> Result<BTreeMap<BookingId, Vec<Related>>, E> {
        let mut related = BTreeMap::<_, Vec<_>>::new();
        let mut confirmed = BTreeMap::<HoldId, BookingId>::new();
        self.shared.holds.captured(self.number, |&id, record| {
            let hold = record.unpack();
            let Status::Confirmed(booking) = hold.status else {
                return out.put(Part::Holds, &hold);
            };
            confirmed.insert(id, booking);
            related.entry(booking).or_default().push(Related::Hold(record.clone()));
            Ok(())
        })?;
        self.shared.keys.captured(self.number, |&key, answer| {
            let Some(booking) =
                answer.booking().or_else(|| confirmed.get(&answer.hold()?).copied())
            else {
                return out.put_with(Part::Keys, |bytes| answer.encode(key, true, bytes));
            };
            related.entry(booking).or_default().push(Related::Answer(key, answer.clone()));
            Ok(())
        })?;
        Ok(related)
    }
}
