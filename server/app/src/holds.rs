//! Holds: create, extend, release.

mod request;

use std::sync::Arc;

use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Encode, Widened};
use holdfast_engine::command::{Extend, Release};
use holdfast_engine::hold::{Hold, Sale, Terms};
use holdfast_engine::ids::{BlockId, HoldId, HotelId, RatePlanId, RoomTypeId};
use holdfast_engine::money::Amount;
use holdfast_engine::promo::PromoCode;
use holdfast_engine::stay::{Stay, by_age};
use holdfast_engine::{Code, Command, Idempotency, Outcome, Verb};

use crate::app::{Applied, Done, OnBehalfOf};
use crate::error::{Error, Thing};
use crate::idempotency::Begun;
use crate::stages::{self, Stage};
pub(crate) use request::{expected_in, hold_line, rate_plan_of};

/// The data of a request to hold.
#[derive(Debug, Clone)]
pub struct HoldDraft {
    /// `None` if the text is not a valid id.
    pub hotel: Option<HotelId>,
    pub stay: Stay,
    pub lines: Vec<LineDraft>,
    /// Seconds.
    pub ttl_s: u32,
    pub expected_total: Option<Expected>,
    pub client_reference: Option<String>,
    /// The block that the rooms are taken from.
    pub block: Option<NamedBlock>,
    pub promo: Option<PromoCode>,
    pub sale: Sale,
}

/// A block as a request names it; `None` if the text is not a valid id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamedBlock(pub Option<BlockId>);

/// A number of rooms of one type with one plan.
#[derive(Debug, Clone)]
pub struct LineDraft {
    pub room_type: Option<RoomTypeId>,
    pub rate_plan: Option<RatePlanId>,
    pub quantity: u16,
    /// Adults per room.
    pub adults: u8,
    /// Ages per room, in years.
    pub children: Vec<u8>,
}

/// The total that the caller agreed to pay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Expected {
    /// Minor units.
    pub amount: Amount,
    /// As sent; compared when the hotel is known.
    pub currency: String,
}

impl Expected {
    pub fn meaning(&self) -> (Amount, String) {
        (self.amount, self.currency.clone())
    }
}

/// Rooms of one kind for one party; lines with the same meaning have the same kind.
type Kind = (Option<RoomTypeId>, Option<RatePlanId>, u8, Vec<u8>);

/// The meaning of the lines, independent of the order of lines, rooms and ages.
pub fn meaning_of(lines: &[LineDraft]) -> Vec<(Kind, u32)> {
    let of_line = |line: &LineDraft| {
        let children = by_age(&line.children).to_vec();
        ((line.room_type, line.rate_plan, line.adults, children), u32::from(line.quantity))
    };
    let mut rooms: Vec<_> = lines.iter().map(of_line).collect();
    rooms.sort_unstable();
    rooms.dedup_by(|(kind, more), (kept, quantity)| {
        let is_same = kind == kept;
        if is_same {
            *quantity += *more;
        }
        is_same
    });
    rooms
}

impl HoldDraft {
    /// The meaning of the request; equal if and only if two requests ask for the same.
    pub fn meaning(&self) -> impl Encode + use<> {
        let total = self.expected_total.as_ref().map(Expected::meaning);
        let promo = self.promo.as_ref().map(|code| code.as_str().to_owned());
        let lines = meaning_of(&self.lines);
        let block = self.block.map(|NamedBlock(id)| id);
        let sale = Some(self.sale.clone()).filter(|sale| *sale != Sale::default());
        let terms = (total, promo, self.client_reference.clone(), Widened(block, sale));
        (self.hotel, self.stay, lines, self.ttl_s, terms)
    }
}

/// A new hold.
#[derive(Debug, Clone)]
pub struct Held {
    pub terms: Arc<Terms>,
    pub expires_ms: LogTimeMs,
}

impl OnBehalfOf<'_> {
    /// Holds rooms: all lines on all nights, or nothing. A refusal has the new price, or stays that
    /// can be booked instead.
    pub async fn hold(self, draft: &HoldDraft, key: Idempotency) -> Result<Done<Held>, Error> {
        let app = self.app;
        let applied = match app.begin(key) {
            Ok(Begun::Stored(applied)) => applied,
            Ok(Begun::First(_claim)) => {
                let request = self.resolve(draft)?;
                stages::enter(Stage::Admission);
                let ticket = match request.admit(app, key).await {
                    Ok(ticket) => ticket,
                    Err(error) => {
                        stages::enter(Stage::Reply);
                        return Err(request.explain(app, error));
                    }
                };
                let command = Command::keyed(key, Verb::Hold(request.hold));
                let submitted = app.submit(command, ticket).await;
                submitted.map_err(|error| self.explain(draft, error))?
            }
            Err(error) => return Err(self.explain(draft, error)),
        };
        applied.of_kind(|outcome| match outcome {
            Outcome::Held { terms, expires_ms } => Ok(Held { terms, expires_ms }),
            other => Err(other),
        })
    }

    /// Adds what the caller needs to continue to a refusal; other errors do not change. Alternative
    /// stays are searched again for every answer, including repeated ones.
    fn explain(self, draft: &HoldDraft, error: Error) -> Error {
        let needs_more = error.refused().is_some_and(|refused| {
            let code = refused.refusal.code;
            !refused.blockers.is_empty() || matches!(code, Code::PriceChanged | Code::QuotaExceeded)
        });
        if !needs_more {
            return error;
        }
        match self.resolve(draft) {
            Ok(request) => request.explain(self.app, error),
            Err(_) => error,
        }
    }

    /// The hold and its hotel, if the caller made it or manages the hotel.
    pub fn visible_hold(self, id: Option<HoldId>) -> Result<(Hold, Arc<Hotel>), Error> {
        let reader = self.app.reader();
        id.and_then(|id| reader.hold(id))
            .and_then(|hold| Some((reader.hotel(hold.terms.hotel)?, hold)))
            .filter(|(hotel, hold)| self.acting().may_touch(hold.terms.principal, hotel.partner))
            .map(|(hotel, hold)| (hold, hotel))
            .ok_or(Error::NotFound(Thing::Hold))
    }

    /// Extends a hold to `ttl_s` seconds from now.
    pub async fn extend_hold(
        self,
        hold: HoldId,
        ttl_s: u32,
        key: Idempotency,
    ) -> Result<Done<Arc<Hold>>, Error> {
        let extend = || {
            self.visible_hold(Some(hold))?;
            Ok::<_, Error>(Verb::Extend(Extend { hold, principal: self.acting(), ttl_s }))
        };
        changed(self.app.submit_keyed(key, extend).await?)
    }

    /// Releases the rooms. A repetition returns the first answer.
    pub async fn release_hold(self, hold: HoldId) -> Result<Done<Arc<Hold>>, Error> {
        self.visible_hold(Some(hold))?;
        let verb = Verb::Release(Release { hold, principal: self.acting() });
        changed(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn changed(applied: Applied) -> Result<Done<Arc<Hold>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::HoldChanged(hold) => Ok(hold),
        other => Err(other),
    })
}
