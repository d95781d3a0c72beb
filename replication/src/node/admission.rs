//! The bounds of a wait for rooms: the engine keeps the lines, and the node has the timer.

use std::time::Duration;

use holdfast_engine::ids::HotelIx;
use holdfast_engine::{Admission, Demand};

use super::Node;
use crate::limits::{ADMISSION_PLACES_MAX, ADMISSION_WAIT_MAX};

/// When a request has waited long enough for rooms, however often it joins the lines.
#[derive(Debug, Clone, Copy)]
pub struct AdmissionDeadline(Duration);

impl Node {
    /// The deadline of a request that begins to wait now.
    pub fn admission_deadline(&self) -> AdmissionDeadline {
        AdmissionDeadline(self.0.replica.time.elapsed().saturating_add(ADMISSION_WAIT_MAX))
    }

    /// Waits until the tickets ahead of a contended hold are settled, as
    /// [`Reader::wait`](holdfast_engine::Reader::wait) describes. `None` at the deadline: the hold
    /// goes to the log without a ticket.
    pub async fn wait_for_rooms(
        &self,
        hotel: HotelIx,
        demand: Demand,
        deadline: AdmissionDeadline,
    ) -> Option<Admission> {
        let time = &self.0.replica.time;
        let waiter = self.reader().wait(hotel, demand, self.now_ms(), ADMISSION_PLACES_MAX);
        // In a block, so that an answer that is there at once needs no timer.
        let too_late = async { time.sleep(deadline.0.saturating_sub(time.elapsed())).await };
        tokio::select! {
            biased;
            admission = waiter => Some(admission),
            () = too_late => None,
        }
    }
}
