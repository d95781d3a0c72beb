//! Bounds the photos that arrive at this node or wait on its disk, and lets partners take turns.
//!
//! A file is received at once, and waits afterwards. One that waited unread would fill the window
//! of its HTTP/2 connection, and so stall the files ahead of it.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_api_types::error::import::ImportError;
use holdfast_api_types::error::photo::PhotoError;
use holdfast_engine::ids::PartnerId;
use parking_lot::Mutex;
use tokio::sync::{Mutex as Queue, MutexGuard};

use crate::photos::limits::{
    ARRIVING_BYTES_MAX, ARRIVING_BYTES_PER_PARTNER_MAX, ARRIVING_MAX, ARRIVING_PER_PARTNER_MAX,
};

/// The files that are arriving at this node, by partner.
#[derive(Default)]
pub struct Seats(Mutex<HashMap<PartnerId, Arriving>>);

#[derive(Default)]
struct Arriving {
    files: usize,
    bytes: u64,
    queue: Arc<Queue<()>>,
}

/// Room for one file, until it is dropped.
pub struct Seat<'a> {
    seats: &'a Seats,
    partner: PartnerId,
    bytes: u64,
    queue: Arc<Queue<()>>,
}

impl Seats {
    /// A seat for a file of at most `bytes`.
    pub fn take(&self, partner: PartnerId, bytes: u64) -> Result<Seat<'_>, PhotoError> {
        let mut taken = self.0.lock();
        if let Some(own) = taken.get(&partner)
            && (own.files >= ARRIVING_PER_PARTNER_MAX
                || own.bytes + bytes > ARRIVING_BYTES_PER_PARTNER_MAX)
        {
            return Err(PhotoError::Upload(ImportError::TooMany { most: own.files }));
        }
        if taken.values().map(|it| it.files).sum::<usize>() >= ARRIVING_MAX
            || taken.values().map(|it| it.bytes).sum::<u64>() + bytes > ARRIVING_BYTES_MAX
        {
            return Err(PhotoError::Upload(ImportError::Full));
        }
        let own = taken.entry(partner).or_default();
        own.files += 1;
        own.bytes += bytes;
        Ok(Seat { seats: self, partner, bytes, queue: Arc::clone(&own.queue) })
    }
}

impl Seat<'_> {
    /// Waits for the partner's earlier files, so that each partner has one at most in the
    /// decoder's queue.
    pub async fn turn(&self) -> MutexGuard<'_, ()> {
        self.queue.lock().await
    }
}

impl Drop for Seat<'_> {
    fn drop(&mut self) {
        self.seats.0.lock().retain(|partner, arriving| {
            if *partner == self.partner {
                arriving.files -= 1;
                arriving.bytes -= self.bytes;
            }
            arriving.files > 0
        });
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    /// As many seats as the partner gets.
    fn fill(seats: &Seats, partner: u128, bytes: u64) -> Vec<Seat<'_>> {
        std::iter::from_fn(|| seats.take(PartnerId(partner), bytes).ok()).collect()
    }

    #[test]
    fn files_and_bytes_are_bounded_for_a_partner_and_for_the_node() {
        let seats = Seats::default();
        for (bytes, wanted) in [(1, [200, 200, 100]), (64 << 20, [32, 32, 0])] {
            let taken = [1, 2, 3].map(|partner| fill(&seats, partner, bytes));
            assert_eq!(taken.each_ref().map(Vec::len), wanted);
        }
        assert!(seats.0.lock().is_empty());
    }

    #[test]
    fn a_file_waits_for_its_own_partners_files_and_not_for_those_of_others() {
        let seats = Seats::default();
        let [first, second, other] = [1, 1, 2].map(|id| seats.take(PartnerId(id), 1).unwrap());
        let turn = first.turn().now_or_never().unwrap();
        assert!(second.turn().now_or_never().is_none());
        assert!(other.turn().now_or_never().is_some());
        drop(turn);
        assert!(second.turn().now_or_never().is_some());
    }
}
