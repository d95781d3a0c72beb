//! The requests of a guest that need numbered rooms. They replace plainer requests, and have random
//! numbers of their own.

use holdfast_engine::command::{Hold, HoldLine};
use holdfast_engine::hold::{Sale, Strictness, Terms};
use holdfast_engine::money::Amount;
use holdfast_engine::stay::{Move, RoomChange, StayRequest};
use holdfast_engine::{Feature, Principal};

use super::Client;
use crate::sim::dice::Dice;
use crate::sim::hotel::DEARER_PLAN;
use crate::sim::world::world;

const AGREED_TOTAL: Amount = Amount(77_777);

impl Client {
    pub(super) fn has_room_rules(&self) -> bool {
        let mut processes = self.cluster.processes().into_iter();
        processes.any(|(_, process)| process.node.reader().has(Feature::Rooms))
    }

    /// The random numbers for this request. `None` until some node has the rules.
    fn room_dice(&self, request: &Hold) -> Option<Dice> {
        let purpose = u64::try_from(request.id.0).ok()?;
        self.has_room_rules().then(|| Dice::new(world().seed, purpose))
    }

    /// Sometimes agrees the price and overrides restrictions, or holds for a guest under the strict quota.
    pub(super) fn with_exceptions(&self, mut request: Hold) -> Hold {
        let Some(mut dice) = self.room_dice(&request) else { return request };
        if dice.one_in(8) {
            request.sale = Some(Box::new(Sale { overrides: true, ..Sale::default() }));
            for line in &mut request.lines {
                line.agreed_total = Some(AGREED_TOTAL);
            }
        } else if dice.one_in(8) {
            request.principal = Principal::Guest(request.id.0);
            request.strictness = Strictness::Network(1);
        }
        request
    }

    /// A change of a booking to the dates and rooms of `other`, or a change of one of its rooms.
    pub(super) fn change_request(&self, terms: &Terms, other: &Hold) -> StayRequest {
        let check_in = Some(other.stay.check_in);
        let check_out = Some(other.stay.check_out);
        let lines = Some(other.lines.clone());
        let whole = StayRequest { check_in, check_out, lines, ..StayRequest::default() };
        let Some(mut dice) = self.room_dice(other) else { return whole };
        let by_staff = StayRequest {
            overrides: dice.one_in(2),
            names_initiator: dice.one_in(2),
            ..StayRequest::default()
        };
        let first = RoomChange { number: 1, ..RoomChange::default() };
        let room = match dice.below(7) {
            0 => RoomChange { check_in, check_out, ..first },
            1 => RoomChange { gives_up: true, ..first },
            2 => RoomChange { adults: Some(1), agreed_total: Some(AGREED_TOTAL), ..first },
            3 => {
                let from = Some(terms.check_out.minus(1));
                RoomChange { moves: Some(Move { rate_plan: DEARER_PLAN, from }), ..first }
            }
            4 => {
                let lines = other.lines.iter().flat_map(|line| {
                    [None, Some(other.stay)].map(|stay| HoldLine {
                        quantity: 1,
                        stay,
                        ..line.clone()
                    })
                });
                return StayRequest { lines: Some(lines.collect()), ..by_staff };
            }
            _ => return whole,
        };
        StayRequest { room: Some(Box::new(room)), ..by_staff }
    }
}
