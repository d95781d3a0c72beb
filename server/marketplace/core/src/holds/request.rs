//! Turns a request to hold into a command: resolves ids, quotes prices, waits for contended
//! rooms, and refuses hopeless demand.
//!
//! The quote contains the version of its inputs; the log accepts it if that is still current.
//! **Invariant:** this module refuses for missing rooms only after a leader whose leadership was
//! confirmed after the request arrived.

use std::sync::Arc;

use holdfast_api_types::error::permission::PermissionError;
use holdfast_api_types::error::refused::{Decided, Price, Quote, Refused, product_ids};
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::hold::draft::{HoldDraft, LineDraft, NamedBlock};
use holdfast_api_types::money::Expected;
use holdfast_engine::admission::{Admission, Demand, Ticket};
use holdfast_engine::catalogue::{Hotel, HotelStatus, RatePlan};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Hold, HoldLine};
use holdfast_engine::hold::Sale;
use holdfast_engine::ids::HoldId;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::promo::{PromoCode, PromoRequest};
use holdfast_engine::quote::Discount;
use holdfast_engine::refusal::Cap;
use holdfast_engine::state::Unpaid;
use holdfast_engine::stay::{self, RoomRequest};
use holdfast_engine::{Code, Idempotency, Principal as EnginePrincipal};
use holdfast_replication::limits::ADMISSION_ROUNDS_MAX;

use super::nearest;
use crate::app::{App, OnBehalfOf};
use crate::payments::failures::Payer;
use crate::waits;

/// A hold's command, and its hotel.
pub(crate) struct HoldRequest {
    pub hotel: Arc<Hotel>,
    pub hold: Hold,
    /// The discount of its promotion, or of a complimentary stay.
    discount: Option<Discount>,
}

impl OnBehalfOf<'_> {
    /// Resolves every id and quotes every line. Refuses unknown ids, objects that the caller may not
    /// hold, and dates against the hotel's restrictions.
    pub(crate) fn resolve(self, draft: &HoldDraft, now: LogTimeMs) -> Result<HoldRequest, Error> {
        let app = self.app;
        let reader = app.reader();
        let sale = draft.sale.clone().unless_usual(self.acting());
        if sale.is_some() && !self.acting().is_staff() {
            return Err(if draft.sale.overrides {
                Error::ExceptionByGuest
            } else {
                Error::SaleByGuest
            });
        }
        if draft.sale.complimentary && self.principal.assignment.is_some() {
            return Err(Error::Permission(PermissionError::LimitedRole));
        }
        let hotel = self.holdable_hotel(draft)?;
        let agreed = draft.lines.iter().filter_map(|line| line.agreed_total.as_ref());
        self.check_exceptions(draft.sale.overrides, agreed, hotel.draft.currency)?;
        let expected_total = expected_in(draft.expected_total.as_ref(), hotel.draft.currency)?;
        let mut rate_plans = Vec::with_capacity(draft.lines.len());
        for (position, line) in draft.lines.iter().enumerate() {
            check_offered(app, line, position)?;
            rate_plans.push(rate_plan_of(app, &hotel, line, position)?);
        }
        let sold_ms = stay::time_of_sale(reader, &hotel, self.acting(), draft.stay.check_in, now);
        stay::check_dates_of_sale(reader, &hotel, draft.stay, sold_ms, draft.sale.overrides)
            .map_err(|refused| Error::judged(refused, reader))?;
        // A text that is no id gets the log's answer to an unknown block.
        let unknown = || Error::judged(Code::NotFound.into(), reader);
        let block = draft.block.map(|NamedBlock(id)| id.ok_or_else(unknown)).transpose()?;
        // Prefetch for admission, so that the cells are loaded when the prices have been read.
        let wanted = draft.lines.iter().zip(&rate_plans);
        let wanted =
            wanted.map(|(line, rate_plan)| (rate_plan.room_type, u32::from(line.quantity)));
        reader.prefetch(&Demand::of(draft.stay, wanted));
        // Read before the quotes that use it, so that a change in between shows as an outdated version.
        let promo = draft.promo.as_ref().map(|code| named_promo(app, &hotel, code));
        let free = draft.sale.complimentary.then_some(Sale::DISCOUNT);
        let discount = promo.as_ref().and_then(|promo| promo.1).or(free);
        let lines = draft.lines.iter().zip(&rate_plans).map(|(line, rate_plan)| {
            let mut line = hold_line(line, rate_plan);
            let room = RoomRequest::of(draft.stay, &line).with(discount);
            line.quote = stay::quote_room(reader, &hotel, rate_plan, room);
            line
        });
        let strictness = self.strictness_in(&hotel)?;
        app.check_failures_of_network(Payer {
            principal: self.acting(),
            hotel: hotel.ix,
            strictness,
        })?;
        let hold = Hold {
            // A hold is in its hotel's Raft group.
            id: HoldId(app.mint(hotel.id.group())),
            hotel: hotel.ix,
            principal: self.acting(),
            stay: draft.stay,
            lines: lines.collect(),
            ttl_s: draft.ttl_s,
            expected_total,
            client_reference: draft.client_reference.clone(),
            block,
            promo: promo.map(|promo| promo.0),
            sale,
            strictness,
        };
        Ok(HoldRequest { hotel, hold, discount })
    }

    /// Guests and agents can hold rooms in hotels that were once visible to them, everyone else in
    /// hotels they manage.
    fn holdable_hotel(self, draft: &HoldDraft) -> Result<Arc<Hotel>, Error> {
        let hotel = draft.hotel.and_then(|id| self.app.reader().hotel_by_id(id));
        hotel
            .filter(|hotel| match self.acting() {
                // A suspended hotel remains known; the log refuses it as closed.
                EnginePrincipal::Guest(_) | EnginePrincipal::Agent(_) => {
                    matches!(hotel.status, HotelStatus::Live | HotelStatus::Suspended)
                }
                _ => self.principal.manages(hotel),
            })
            .ok_or(Error::NotFound(Thing::Hotel))
    }
}

/// The code for the command, and its discount. The log refuses an unknown code.
fn named_promo(
    app: &App,
    hotel: &Hotel,
    code: &PromoCode,
) -> (Box<PromoRequest>, Option<Discount>) {
    let known = app.reader().promo_named(hotel.partner, code);
    let quoted = known.as_ref().map(|promo| (promo.id, promo.version));
    let discount = known.map(|promo| promo.draft.discount);
    (Box::new(PromoRequest { code: code.clone(), quoted }), discount)
}

/// The plan of a line, if the hotel has it on the line's room type.
pub(crate) fn rate_plan_of(
    app: &App,
    hotel: &Hotel,
    named: &LineDraft,
    line: usize,
) -> Result<Arc<RatePlan>, Error> {
    let reader = app.reader();
    let room_type = named
        .room_type
        .and_then(|id| reader.room_type_in(hotel.ix, id))
        .ok_or(Error::LineNotFound { line, thing: Thing::RoomType })?;
    named
        .rate_plan
        .and_then(|id| reader.rate_plan_by_id(id))
        .filter(|rate_plan| rate_plan.room_type == room_type)
        .ok_or(Error::LineNotFound { line, thing: Thing::RatePlan })
}

/// Refuses a room type that an admin keeps from guests. The log's refusal would not name the line.
pub(crate) fn check_offered(app: &App, named: &LineDraft, line: usize) -> Result<(), Error> {
    if named.room_type.is_some_and(|id| app.reader().is_withheld(id.0)) {
        return Err(Error::LineNotFound { line, thing: Thing::RoomType });
    }
    Ok(())
}

/// A line of a command, without its price.
pub(crate) fn hold_line(line: &LineDraft, rate_plan: &RatePlan) -> HoldLine {
    HoldLine {
        room_type: rate_plan.room_type,
        rate_plan: rate_plan.ix,
        quantity: line.quantity,
        adults: line.adults,
        children: line.children.clone(),
        quote: None,
        agreed_total: line.agreed_total.as_ref().map(|total| total.amount),
        stay: None,
    }
}

/// The total that the caller agreed to pay, in minor units of the hotel's currency.
pub(crate) fn expected_in(
    expected: Option<&Expected>,
    currency: Currency,
) -> Result<Option<Amount>, Error> {
    match expected {
        Some(expected) if expected.currency != currency.code() => {
            Err(Error::CurrencyMismatch(currency))
        }
        other => Ok(other.map(|expected| expected.amount)),
    }
}

impl HoldRequest {
    /// Runs admission. Returns a ticket if the rooms are reserved, nothing if the log must decide,
    /// and a refusal with every short night if there are too few rooms.
    ///
    /// It waits for the tickets that cover its rooms. So a caller with several requests submits
    /// each as soon as it has a ticket, or it would wait for itself until the deadline.
    pub async fn admit(&self, app: &App, key: Idempotency) -> Result<Option<Ticket>, Error> {
        let hold = &self.hold;
        // The rooms available outside the block say nothing about those in the block, and a closed
        // night has none available.
        if hold.block.is_some() || hold.overrides() {
            return Ok(None);
        }
        let must_wait = match app.reader().admit(hold.hotel, hold.demand(), app.now_ms()) {
            Admission::Admitted(ticket) => return Ok(Some(ticket)),
            Admission::Contended => true,
            Admission::Refused => false,
        };
        // Boxed: its timers are large, and most holds are admitted at once.
        Box::pin(self.wait_or_refuse(app, key, must_wait)).await
    }

    async fn wait_or_refuse(
        &self,
        app: &App,
        key: Idempotency,
        mut must_wait: bool,
    ) -> Result<Option<Ticket>, Error> {
        let node = app.node();
        let reader = app.reader();
        let hold = &self.hold;
        let deadline = node.admission_deadline();
        for _ in 0..ADMISSION_ROUNDS_MAX {
            if must_wait {
                let wait = node.wait_for_rooms(hold.hotel, hold.demand(), deadline);
                let end = waits::outside(wait).await;
                count_wait(end.as_ref());
                match end {
                    Some(Admission::Admitted(ticket)) => return Ok(Some(ticket)),
                    Some(Admission::Refused) => {}
                    Some(Admission::Contended) | None => break,
                }
            }
            // The leader gives the log index and time, once a quorum has confirmed its leadership;
            // this node applies up to there before it checks again. A standalone node is its own
            // quorum, and has applied all that it has acknowledged.
            let index = if node.in_cluster() {
                Box::pin(app.confirmed()).await?.index
            } else {
                reader.applied_index()
            };
            let is_short = reader.is_short(hold.hotel, &hold.demand(), app.now_ms());
            // A retry may meet the rooms that its own first attempt has taken; the log knows the
            // key. It is read after the cells, because apply writes it after them.
            if reader.has_answer(key.key) {
                break;
            }
            if is_short {
                return self.refuse(app, index);
            }
            // Rooms came free or holds came due. Not all who see that may go to the log.
            must_wait = true;
        }
        Ok(None)
    }

    /// The refusal for lack of rooms by the state at `index`, or nothing if the log must decide.
    fn refuse(&self, app: &App, index: u64) -> Result<Option<Ticket>, Error> {
        let reader = app.reader();
        match stay::check_lines(reader, &self.hotel, &self.hold, app.now_ms()) {
            Err(refusal) if refusal.code == Code::InventoryInsufficient => {
                let refused = Refused::new(refusal, reader).ok_or(Error::Internal)?;
                let decided = Some(Decided { index, replayed: false });
                Err(Error::Refused(Refused { decided, ..refused }.into()))
            }
            // Other reasons than missing rooms, or none any more: the log decides, and stores the
            // answer.
            _ => Ok(None),
        }
    }

    /// Adds the new price, the guest's limit and the nearest stays to a refusal of this request.
    pub fn explain(&self, app: &App, error: Error) -> Error {
        let Error::Refused(mut refused) = error else { return error };
        match refused.refusal.code {
            Code::PriceChanged => refused.price = self.price(app, refused.refusal.total),
            Code::QuotaExceeded => self.explain_quota(app, &mut refused),
            _ => {}
        }
        if !refused.blockers.is_empty() {
            refused.nearest = Some(nearest::stays(app, &self.hotel, &self.hold, app.now_ms()));
        }
        Error::Refused(refused)
    }

    /// A repeated refusal repeats its own total; prices may have changed since.
    fn price(&self, app: &App, total: Option<Amount>) -> Option<Price> {
        let total = total?;
        let currency = self.hotel.draft.currency;
        let quote = self.quote(app).filter(|(_, now)| *now == total).map(|(quote, _)| quote);
        Some(Price { total, currency, quote })
    }

    /// What the request would cost now, with its total.
    fn quote(&self, app: &App) -> Option<(Quote, Amount)> {
        let reader = app.reader();
        let hotel = &self.hotel;
        let mut total = Amount::ZERO;
        let mut lines = Vec::with_capacity(self.hold.lines.len());
        for line in &self.hold.lines {
            let room = RoomRequest::of(self.hold.stay, line).with(self.discount);
            let (line, amount) = stay::price_line(reader, hotel, room, line).ok()?;
            total = total.checked_add(amount)?;
            lines.push(line);
        }
        let products =
            lines.iter().map(|line| product_ids(reader, line.room_type, line.rate_plan)).collect();
        let quote = Quote {
            check_in: self.hold.stay.check_in,
            lines,
            currency: hotel.draft.currency,
            tax_version: reader.tax_version(),
            zone: hotel.zone.clone(),
            products,
        };
        Some((quote, total))
    }

    fn explain_quota(&self, app: &App, refused: &mut Refused) {
        let alone = app.reader().check_unpaid(
            self.hold.principal,
            &self.hotel,
            Unpaid::of_hold(&self.hold),
        );
        explain_quota(app, refused, &self.hotel, alone.is_err());
    }
}

/// Adds to a refusal by a quota what its limit is in this hotel, and whether waiting is of no use.
pub(crate) fn explain_quota(app: &App, refused: &mut Refused, hotel: &Hotel, exceeds_alone: bool) {
    match refused.refusal.cap {
        Some(Cap::RoomNights) => {
            let longest = hotel.draft.max_stay.into();
            refused.limit = app.reader().settings().map(|it| it.quota.room_nights.max(longest));
        }
        Some(Cap::Holds | Cap::Rooms | Cap::AgentRoomNights) => {}
        _ => return,
    }
    refused.exceeds_alone = exceeds_alone;
}

fn count_wait(end: Option<&Admission>) {
    let result = match end {
        Some(Admission::Admitted(_)) => "admitted",
        Some(Admission::Refused) => "refused",
        Some(Admission::Contended) => "full",
        None => "timeout",
    };
    metrics::counter!("holdfast_admission_waits_total", "result" => result).increment(1);
}
