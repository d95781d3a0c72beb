//! The result of every stay according to the reply codes: the books that the server is compared
//! with.
//!
//! It never asks the server. Invariant: a stay only moves `Waiting → Booked → Cancelled` or
//! `Waiting → Refused`.

use std::collections::BTreeMap;

use super::measure::Step;
use super::occupancy::Occupancy;
use super::plan::Plan;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    Waiting,
    Booked { booking: String },
    Cancelled,
    Refused,
}

/// A definite refusal.
#[derive(Clone, Debug)]
pub struct Refusal {
    pub stay: usize,
    pub step: Step,
    pub status: u16,
    pub code: String,
    pub detail: String,
}

#[derive(Debug)]
pub struct Books {
    pub fates: Vec<Fate>,
    pub sold: Occupancy,
    /// By step and code.
    pub refused: BTreeMap<(Step, String), u64>,
    pub first_refusal: Option<Refusal>,
    /// Cancellations that were not sent because the booking had been refused.
    pub cancellations_moot: u64,
    /// The first stay that was booked although these books had no room left on one of its nights.
    pub oversold: Option<usize>,
    /// A refusal for lack of rooms although these books had rooms on every night.
    pub unjust: Option<Refusal>,
    /// Refusals for lack of rooms in the current round.
    short: Vec<Refusal>,
    /// Whether holds that were never booked may have blocked others in the current round.
    clouded: bool,
}

impl Books {
    pub fn new(plan: &Plan) -> Self {
        Self {
            fates: vec![Fate::Waiting; plan.stays.len()],
            sold: Occupancy::new(plan.room_types.len(), plan.nights),
            refused: BTreeMap::new(),
            first_refusal: None,
            cancellations_moot: 0,
            oversold: None,
            unjust: None,
            short: Vec::new(),
            clouded: false,
        }
    }

    pub fn booked(&mut self, plan: &Plan, stay: usize, booking: String) {
        assert_eq!(self.fates[stay], Fate::Waiting, "a stay is booked once");
        self.fates[stay] = Fate::Booked { booking };
        let planned = &plan.stays[stay];
        self.sold.add(planned.room_type, planned.span());
        // Cancellations and bookings are in separate rounds, so the order of replies cannot cause
        // this.
        let rooms = plan.room_types[planned.room_type].rooms;
        if self.sold.fullest(planned.room_type, planned.span()) > rooms {
            self.oversold.get_or_insert(stay);
        }
    }

    pub fn cancelled(&mut self, plan: &Plan, stay: usize) {
        assert!(matches!(self.fates[stay], Fate::Booked { .. }), "only a booking is cancelled");
        self.fates[stay] = Fate::Cancelled;
        self.sold.take(plan.stays[stay].room_type, plan.stays[stay].span());
    }

    pub fn refused(&mut self, refusal: Refusal) {
        match refusal.step {
            Step::Hold => self.fates[refusal.stay] = Fate::Refused,
            Step::Book => {
                self.fates[refusal.stay] = Fate::Refused;
                self.clouded = true;
            }
            // A failed cancellation or release leaves the stay as it is.
            Step::Cancel | Step::Release => {}
        }
        *self.refused.entry((refusal.step, refusal.code.clone())).or_default() += 1;
        if refusal.step == Step::Hold && refusal.code == "inventory.insufficient" {
            self.short.push(refusal.clone());
        }
        self.first_refusal.get_or_insert(refusal);
    }

    /// Checks the refusals of a round of bookings. Rooms only fill up in such a round, so every
    /// refused stay must have a full night by its end.
    pub fn round_ends(&mut self, plan: &Plan) {
        let clouded = std::mem::take(&mut self.clouded);
        for refusal in std::mem::take(&mut self.short) {
            let stay = &plan.stays[refusal.stay];
            let rooms = plan.room_types[stay.room_type].rooms;
            if !clouded && self.sold.fullest(stay.room_type, stay.span()) < rooms {
                self.unjust.get_or_insert(refusal);
            }
        }
    }

    pub fn count(&self, of: impl Fn(&Fate) -> bool) -> u64 {
        self.fates.iter().filter(|fate| of(fate)).count() as u64
    }
}

#[cfg(test)]
mod tests;
