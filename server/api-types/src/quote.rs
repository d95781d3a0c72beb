//! The price of a stay for guests: by line and night, with taxes and cancellation fees.
//!
//! It does not calculate prices: the engine gives the amounts for one room, which are multiplied by
//! the number of rooms.

use holdfast_engine::Night;
use holdfast_engine::booking::{Booking, fees};
use holdfast_engine::catalogue::policy::Priced as PricedNights;
use holdfast_engine::catalogue::{Deposit, Hotel, Policy};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::hold::{Line, Terms};
use holdfast_engine::ids::{RatePlanId, RoomTypeId};
use holdfast_engine::money::{Amount, Currency, ratio};
use holdfast_engine::quote::RoomQuote;
use holdfast_engine::zone::Zone;
use serde::Serialize;
use utoipa::ToSchema;

use super::money::Money;
use super::rate_plan::Penalty;
use super::shown::Shown;
use crate::error::refused::ProductIds;
use crate::instant::Local;

/// One night of a line, for all its rooms.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct NightView {
    #[schema(value_type = String, example = "2027-04-13", format = Date)]
    pub night: Shown<Night>,
    /// Before service charge and taxes; includes charges for children, but not the discount of a
    /// promotion.
    pub room: Money,
    /// Including its share of service charge and taxes.
    pub total: Money,
}

/// The components of a price: `room`, `service_charge`, `vat` and `provincial_fee` add up to
/// `total`.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Amounts {
    /// Charges for children on top of the listed prices; already included in the components below.
    pub extras: Money,
    /// The discount of a promotion; already deducted from the components below.
    pub promo: Money,
    /// Price of the nights after the discount, before service charge and taxes.
    pub room: Money,
    pub service_charge: Money,
    /// Value-added tax.
    pub vat: Money,
    pub provincial_fee: Money,
    pub total: Money,
}

/// The cancellation fee until a deadline.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct TierView {
    /// The last moment at which this fee applies, RFC 3339.
    #[schema(value_type = String, format = DateTime)]
    pub until: Shown<Local>,
    pub penalty: Penalty,
    pub fee: Money,
}

/// The price of one offer for a stay, for all rooms.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct StayQuote {
    pub nights: Vec<NightView>,
    #[serde(flatten)]
    pub amounts: Amounts,
    /// The part of the total that is paid at booking; the rest is paid later.
    pub deposit: Money,
    /// Sorted by deadline; after the last one the fee is the whole total. Empty: free until
    /// check-in. After a change, a fee that was already due remains: see the booking's `policy`.
    pub cancellation: Vec<TierView>,
}

/// The price of one line of a hold or booking, for all its rooms.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct LineQuote {
    #[schema(value_type = String)]
    pub room_type_id: Option<Shown<RoomTypeId>>,
    #[schema(value_type = String)]
    pub rate_plan_id: Option<Shown<RatePlanId>>,
    pub quantity: u16,
    #[serde(flatten)]
    pub quote: StayQuote,
}

/// The price of a hold or booking.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct QuoteView {
    pub lines: Vec<LineQuote>,
    #[serde(flatten)]
    pub amounts: Amounts,
    /// The part of the total that is paid at booking; the rest is paid later.
    pub deposit: Money,
    /// Version of the tax table that was used.
    pub tax_version: u32,
}

/// The current price in a refusal: complete if it could be calculated, otherwise only the total.
#[derive(ToSchema)]
#[expect(dead_code, reason = "the form of what problems carry, which is filled by name")]
pub struct QuoteNow {
    total: Money,
    lines: Option<Vec<LineQuote>>,
    /// Charges for children on top of the listed prices; already included in the components below.
    extras: Option<Money>,
    /// The discount of a promotion.
    promo: Option<Money>,
    /// Price of the nights, before service charge and taxes.
    room: Option<Money>,
    service_charge: Option<Money>,
    vat: Option<Money>,
    provincial_fee: Option<Money>,
    deposit: Option<Money>,
    tax_version: Option<u32>,
}

/// The fee for cancelling a whole booking, by time.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PolicyView {
    /// Sorted by deadline.
    pub tiers: Vec<PolicyTier>,
    /// The fee after the last deadline.
    pub fee_after: Money,
}

/// Cancelling until `until` costs `fee`.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct PolicyTier {
    #[schema(value_type = String, format = DateTime)]
    pub until: Shown<Local>,
    pub fee: Money,
}

/// The data for converting a price.
#[derive(Debug, Clone, Copy)]
pub struct Priceable<'a> {
    pub check_in: Night,
    pub quantity: u16,
    pub currency: Currency,
    pub policy: &'a Policy,
    /// The deadlines of its tiers.
    pub deadlines: &'a [LogTimeMs],
    pub deposit: Deposit,
    pub zone: &'a Zone,
}

impl Amounts {
    /// Amounts from their components, in the order of the fields.
    fn of(parts: [Amount; PARTS], currency: Currency) -> Self {
        let code = Money::new(Amount::ZERO, currency).currency;
        let [extras, promo, room, service_charge, vat, provincial_fee, total] =
            parts.map(|amount| Money { amount: amount.0, currency: code.clone() });
        Self { extras, promo, room, service_charge, vat, provincial_fee, total }
    }
}

/// The number of fields of [`Amounts`].
const PARTS: usize = 7;
/// The time after its deadline at which a tier no longer applies, in milliseconds.
const AFTER_DEADLINE_MS: u64 = 1_000;

/// The fields of [`Amounts`] for `quantity` rooms.
fn parts(quote: &RoomQuote, quantity: u16) -> [Amount; PARTS] {
    // The engine has checked that the total of all rooms fits, and no component is larger.
    let RoomQuote { discount, room, service, vat, fee, total, .. } = *quote;
    [quote.extras_listed(), discount, room, service, vat, fee, total]
        .map(|part| part.saturating_mul(i64::from(quantity)))
}

impl StayQuote {
    pub fn of(quote: &RoomQuote, about: Priceable<'_>) -> Self {
        let rooms = i64::from(about.quantity);
        let money = |amount: Amount| Money::new(amount.saturating_mul(rooms), about.currency);
        let nightly = quote.nightly_total();
        let rooms_part = quote.nightly_room();
        let total = quote.total.saturating_mul(rooms);
        let all_rooms: Vec<Amount> =
            nightly.iter().map(|night| night.saturating_mul(rooms)).collect();
        let due = about.deposit.due(total, &all_rooms);
        let nights = rooms_part.iter().zip(&nightly).zip(about.check_in.0..);
        Self {
            nights: nights
                .map(|((room, total), night)| NightView {
                    night: Shown(Night(night)),
                    room: money(*room),
                    total: money(*total),
                })
                .collect(),
            amounts: Amounts::of(parts(quote, about.quantity), about.currency),
            deposit: Money::new(due, about.currency),
            cancellation: tiers(total, &all_rooms, about),
        }
    }

    /// Adds the prices of rooms with the same room type, rate plan and stay, so nights and
    /// deadlines are equal.
    #[must_use]
    pub fn plus(mut self, other: Self) -> Self {
        for (night, more) in self.nights.iter_mut().zip(other.nights) {
            night.room.amount = night.room.amount.saturating_add(more.room.amount);
            night.total.amount = night.total.amount.saturating_add(more.total.amount);
        }
        let own = &mut self.amounts;
        let more = other.amounts;
        for (part, more) in [
            (&mut own.extras, more.extras),
            (&mut own.promo, more.promo),
            (&mut own.room, more.room),
            (&mut own.service_charge, more.service_charge),
            (&mut own.vat, more.vat),
            (&mut own.provincial_fee, more.provincial_fee),
            (&mut own.total, more.total),
            (&mut self.deposit, other.deposit),
        ] {
            part.amount = part.amount.saturating_add(more.amount);
        }
        for (tier, more) in self.cancellation.iter_mut().zip(other.cancellation) {
            tier.fee.amount = tier.fee.amount.saturating_add(more.fee.amount);
        }
        self
    }
}

fn tiers(total: Amount, nightly: &[Amount], about: Priceable<'_>) -> Vec<TierView> {
    let priced = PricedNights { total, nightly };
    let tiers = about.policy.tiers.iter().zip(about.deadlines);
    let one = |(tier, &deadline): (&holdfast_engine::catalogue::Tier, &LogTimeMs)| TierView {
        until: Shown(Local::of(deadline, about.zone)),
        penalty: tier.penalty.into(),
        fee: Money::new(about.policy.fee(priced, deadline, about.deadlines), about.currency),
    };
    tiers.map(one).collect()
}

/// Lines with their prices, of an actual or a possible hold.
#[derive(Debug, Clone, Copy)]
pub struct Priced<'a> {
    pub check_in: Night,
    pub lines: &'a [Line],
    pub currency: Currency,
    pub tax_version: u32,
}

impl<'a> From<&'a Terms> for Priced<'a> {
    fn from(terms: &'a Terms) -> Self {
        let Terms { check_in, ref lines, currency, tax_version, .. } = *terms;
        Self { check_in, lines, currency, tax_version }
    }
}

impl QuoteView {
    /// The price of all lines. `ids` has the room type and rate plan of each line, in order.
    pub fn of(priced: Priced<'_>, zone: &Zone, ids: &[ProductIds]) -> Self {
        let Priced { check_in, currency, tax_version, .. } = priced;
        let mut sums = [Amount::ZERO; PARTS];
        let mut due = Amount::ZERO;
        let mut lines = Vec::with_capacity(priced.lines.len());
        for (line, ids) in priced.lines.iter().zip(ids) {
            due = due.saturating_add(line.deposit_due());
            for (sum, part) in sums.iter_mut().zip(parts(&line.quote, line.quantity)) {
                *sum = sum.saturating_add(part);
            }
            let about = Priceable {
                check_in: check_in.plus(line.delay),
                quantity: line.quantity,
                currency,
                policy: &line.policy,
                deadlines: &line.deadlines(check_in, zone),
                deposit: line.deposit,
                zone,
            };
            lines.push(LineQuote {
                room_type_id: ids.room_type.map(Shown),
                rate_plan_id: ids.rate_plan.map(Shown),
                quantity: line.quantity,
                quote: StayQuote::of(&line.quote, about),
            });
        }
        let amounts = Amounts::of(sums, currency);
        let deposit = Money::new(due, currency);
        Self { lines, amounts, deposit, tax_version }
    }
}

impl PolicyView {
    /// Combines the policies of all lines: every deadline, with the sum of all fees.
    pub fn of(booking: &Booking, zone: &Zone) -> Self {
        let terms = &booking.terms;
        let of_line = |line: &Line| line.deadlines(terms.check_in, zone);
        let mut deadlines: Vec<LogTimeMs> = terms.lines.iter().flat_map(of_line).collect();
        deadlines.sort_unstable();
        deadlines.dedup();
        let fee = |at: LogTimeMs| Money::new(fees::cancelling(booking, at, zone), terms.currency);
        let after =
            deadlines.last().map_or(LogTimeMs(0), |last| last.saturating_add(AFTER_DEADLINE_MS));
        Self {
            fee_after: fee(after),
            tiers: deadlines
                .into_iter()
                .map(|at| PolicyTier { until: Shown(Local::of(at, zone)), fee: fee(at) })
                .collect(),
        }
    }
}

/// The last second of free cancellation as of `now`; `None` if cancelling already costs something.
pub fn free_until(
    policy: &Policy,
    hotel: &Hotel,
    check_in: Night,
    now: LogTimeMs,
) -> Option<Shown<Local>> {
    policy.free_until(check_in, &hotel.zone, now).map(|until| Shown(Local::of(until, &hotel.zone)))
}

/// A total divided by the number of nights, rounded half up.
pub fn average_night(total: Amount, nights: u16, currency: Currency) -> Money {
    Money::new(ratio(total, 1, i64::from(nights)).unwrap_or(total), currency)
}
