//! The shop's replies. Those to reads have the fields of Holdfast's, and those to writes fewer.

use std::fmt::{self, Display};

use holdfast_engine::Night;

use super::ROOMS_MAX;
use crate::market::{Hotel, Market, Plan, Tier};

/// A stay and its guests.
pub struct Asked<'a> {
    check_in: Night,
    pub nights: i16,
    pub adults: i16,
    children_ages: &'a str,
}

impl<'a> Asked<'a> {
    pub fn new(check_in: Night, check_out: Night, adults: i16, children_ages: &'a str) -> Self {
        Self { check_in, nights: (check_out.0 - check_in.0) as i16, adults, children_ages }
    }

    pub const fn from(&self) -> i16 {
        self.check_in.0 as i16
    }

    pub fn children(&self) -> i16 {
        self.children_ages.split_terminator(',').count() as i16
    }

    fn dates(&self) -> String {
        let (check_in, check_out) = (self.check_in, self.check_in.plus(self.nights as u16));
        format!(r#""check_in":"{check_in}","check_out":"{check_out}""#)
    }

    fn until(&self, tier: &Tier) -> String {
        format!(r#""{}T{}:00+07:00""#, self.check_in.minus(tier.until_days), tier.until_time)
    }

    /// The members with which every offer ends.
    fn terms(&self, plan: &Plan) -> String {
        let Self { adults, children_ages, .. } = self;
        let free = plan.tiers.first().filter(|tier| tier.percent_bp == Some(0));
        let until = free.map_or_else(|| "null".to_owned(), |tier| self.until(tier));
        format!(
            r#""party":[{{"quantity":1,"adults":{adults},"children_ages":[{children_ages}]}}],"free_cancellation_until":{until}"#
        )
    }
}

/// Satang.
#[derive(Clone, Copy)]
struct Money(i64);

impl Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, r#"{{"amount":{},"currency":"THB"}}"#, self.0)
    }
}

fn list(items: impl Iterator<Item = String>) -> String {
    Vec::from_iter(items).join(",")
}

/// Each hotel has its number, its offer as `search.sql` packs it, and its total.
pub fn search(
    market: &Market,
    asked: &Asked<'_>,
    found: impl Iterator<Item = (i32, i64, i64)>,
    total: i64,
) -> String {
    let items = list(found.map(|(hotel, offer, total)| {
        let hotel = &market.hotels[hotel as usize];
        let room = &hotel.rooms[(offer >> 18) as usize % ROOMS_MAX];
        let plan = &room.plans[(offer >> 16) as usize % 4];
        format!(
            r#"{{"hotel":{},"offer":{{"room_type_id":"{}","room_type_name":{},"rate_plan_id":"{}","meal_plan":"{}","nights":{},"available":{},"total":{},"average_night":{},{}}},"distance_km":null}}"#,
            hotel.card,
            room.id,
            room.name,
            plan.id,
            plan.meal_plan,
            asked.nights,
            offer as u16,
            Money(total),
            Money(total / i64::from(asked.nights)),
            asked.terms(plan),
        )
    }));
    format!(r#"{{"items":[{items}],"total":{total},"next_cursor":null}}"#)
}

/// Each room type has the nightly prices of one plan after the other, and its available rooms.
pub fn offers(
    hotel: &Hotel,
    asked: &Asked<'_>,
    rooms: impl Iterator<Item = (Vec<Option<i32>>, i16)>,
) -> String {
    let items = list(hotel.rooms.iter().zip(rooms).map(|(room, (prices, available))| {
        list(room.plans.iter().zip(prices.chunks(asked.nights as usize)).map(|(plan, prices)| {
            let members = &plan.members;
            if available <= 0 {
                return format!(r#"{{{members},"state":"closed","state_label":"Closed","available":0}}"#);
            }
            let prices = Vec::from_iter(prices.iter().flatten().copied().map(i64::from));
            format!(
                r#"{{{members},"state":"available","state_label":"Available","available":{available},"quote":{},{}}}"#,
                quote((hotel, plan), asked, &prices),
                asked.terms(plan),
            )
        }))
    }));
    let (id, dates, nights) = (&hotel.id, asked.dates(), asked.nights);
    format!(
        r#"{{"hotel_id":"{id}",{dates},"nights":{nights},"rooms":1,"items":[{items}],"next_cursor":null}}"#
    )
}

pub fn hold(id: i64, of: (&Hotel, &Plan), asked: &Asked<'_>, prices: &[i64]) -> String {
    let (hotel, dates, members, quote) =
        (&of.0.id, asked.dates(), &of.1.members, quote(of, asked, prices));
    format!(
        r#"{{"id":"hold_{id}","status":"active","hotel_id":"{hotel}",{dates},"lines":[{{{members}}}],"quote":{quote}}}"#
    )
}

pub fn booking(id: i64, total: i64) -> String {
    format!(r#"{{"id":"bkg_{id}","status":"confirmed","total":{}}}"#, Money(total))
}

fn quote((hotel, plan): (&Hotel, &Plan), asked: &Asked<'_>, prices: &[i64]) -> String {
    let parts = |price: i64| {
        let room = if hotel.adds_taxes { price } else { price * 10_000 / 11_770 };
        let service = (room + 5) / 10;
        let vat = ((room + service) * 700 + 5_000) / 10_000;
        [room, service, vat, if hotel.adds_taxes { room + service + vat } else { price }].map(Money)
    };
    let nights = list(prices.iter().zip(0..).map(|(price, at)| {
        let ([room, .., total], night) = (parts(*price), asked.check_in.plus(at));
        format!(r#"{{"night":"{night}","room":{room},"total":{total}}}"#)
    }));
    let [room, service, vat, total] = parts(prices.iter().sum());
    let tiers = list(plan.tiers.iter().map(|tier| {
        let (penalty, fee) = match tier.percent_bp {
            Some(share) => {
                (format!(r#""percent_bp":{share}"#), total.0 * i64::from(share) / 10_000)
            }
            None => {
                let [.., fee] = parts(prices.iter().take(tier.nights.into()).sum());
                (format!(r#""nights":{}"#, tier.nights), fee.0)
            }
        };
        format!(r#"{{"until":{},"penalty":{{{penalty}}},"fee":{}}}"#, asked.until(tier), Money(fee))
    }));
    let none = Money(0);
    format!(
        r#"{{"nights":[{nights}],"extras":{none},"promo":{none},"room":{room},"service_charge":{service},"vat":{vat},"provincial_fee":{none},"total":{total},"deposit":{total},"cancellation":[{tiers}]}}"#
    )
}
