//! Writes the replies to holds and searches with their keys ready as bytes. Serde would scan each
//! of hundreds of keys for characters to escape.
//!
//! **Invariant:** the bytes are those of `serde_json`. A view with a new field does not compile
//! until the field is listed here.

use std::io::{self, Write};

use compact_str::CompactString;
use holdfast_engine::Night;
use holdfast_engine::ids::{self, HoldId, HotelId, RatePlanId, RoomTypeId};
use serde::Serialize;

use crate::batch::{MinimalBooking, MinimalHold, MinimalQuote, Preferred};
use crate::booking::BookingView;
use crate::fx::FxUsed;
use crate::hold::{HoldStatus, HoldView, LineView};
use crate::instant::Local;
use crate::money::Money;
use crate::quote::{Amounts, LineQuote, NightView, QuoteView, StayQuote, TierView};
use crate::rate_plan::{MealPlan, Penalty};
use crate::search::availability::{AvailabilityItem, AvailabilityList};
use crate::search::cards::Card;
use crate::search::results::{FoundItem, FoundOffer, SearchPage};
use crate::shown::Shown;
use crate::stay::RoomsView;

/// A value that may have a faster way to its JSON than serde.
pub trait ToJson: Serialize {
    /// Appends the value.
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        serde_json::to_writer(json, self).map_err(io::Error::from)
    }
}

/// Lists the fields of structs in their order, with what their `serde` attributes say.
macro_rules! objects {
    ($($name:ty { $first:ident $(, $field:ident $(: $how:ident)?)* })*) => {$(
        impl ToJson for $name {
            fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
                let Self { $first, $($field),* } = self;
                json.extend_from_slice(concat!("{\"", stringify!($first), "\":").as_bytes());
                $first.write_json(json)?;
                $(member!(json, $field $(, $how)?);)*
                json.push(b'}');
                Ok(())
            }
        }
    )*};
}

/// Writes a field other than the first.
macro_rules! member {
    ($json:ident, $field:ident) => {
        $json.extend_from_slice(concat!(",\"", stringify!($field), "\":").as_bytes());
        $field.write_json($json)?;
    };
    ($json:ident, $field:ident, if_some) => {
        if let Some($field) = $field {
            member!($json, $field);
        }
    };
    ($json:ident, $field:ident, if_true) => {
        if *$field {
            member!($json, $field);
        }
    };
    ($json:ident, $field:ident, as_rooms) => {
        let $field = Vec::from_iter($field.iter().map(RoomsView::from));
        member!($json, $field);
    };
    ($json:ident, $field:ident, flatten) => {
        write_members($field, $json)?;
    };
}

objects! {
    HoldView {
        id, status, hotel_id, check_in, check_out, lines, quote, balance_due_on: if_some,
        expires_at, extensions_left, booking_id: if_some, client_reference: if_some,
        promo_code: if_some, block_id: if_some, channel, complimentary, created_at
    }
    LineView {
        room_type_id, rate_plan_id, quantity, adults, children_ages, total, check_in: if_some,
        check_out: if_some
    }
    QuoteView { lines, amounts: flatten, deposit, tax_version }
    LineQuote { room_type_id, rate_plan_id, quantity, quote: flatten }
    StayQuote { nights, amounts: flatten, deposit, cancellation }
    Amounts { extras, promo, room, service_charge, vat, provincial_fee, total }
    NightView { night, room, total }
    TierView { until, penalty, fee }
    Money { amount, currency }
    MinimalHold { id, status, quote, expires_at }
    MinimalQuote { total }
    SearchPage<'_> { items, total, total_is_lower_bound: if_true, next_cursor }
    FoundItem<'_> { hotel, offer, distance_km }
    AvailabilityList<'_> { items }
    AvailabilityItem<'_> { hotel_id, offer }
    FoundOffer<'_> {
        room_type_id, room_type_name, rate_plan_id, meal_plan, nights, available, party: as_rooms,
        total, approx: if_some, fx: if_some, no_rate: if_true, average_night,
        free_cancellation_until
    }
    RoomsView { quantity, adults, children_ages }
}

/// Continues an open object with the members of `object`.
fn write_members(object: &impl ToJson, json: &mut Vec<u8>) -> io::Result<()> {
    let start = json.len();
    object.write_json(json)?;
    if let Some(brace) = json.get_mut(start) {
        *brace = b',';
    }
    json.pop();
    Ok(())
}

/// Writes a text that has no character to escape.
#[inline]
fn write_plain(parts: &[&[u8]], json: &mut Vec<u8>) -> io::Result<()> {
    json.push(b'"');
    parts.iter().for_each(|part| json.extend_from_slice(part));
    json.write_all(b"\"")
}

macro_rules! ids {
    ($($name:ident),*) => {$(
        impl ToJson for Shown<$name> {
            fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
                write_plain(&[$name::PREFIX.as_bytes(), b"_", &ids::digits(self.0.0)], json)
            }
        }
    )*};
}

ids!(HoldId, HotelId, RatePlanId, RoomTypeId);

macro_rules! integers {
    ($($name:ident),*) => {$(
        impl ToJson for $name {
            fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
                json.write_all(itoa::Buffer::new().format(*self).as_bytes())
            }
        }
    )*};
}

integers!(u8, u16, u32, usize, i64);

impl ToJson for Shown<Night> {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        write_plain(&[&self.0.ascii()], json)
    }
}

impl ToJson for Shown<Local> {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        json.push(b'"');
        self.0.write_to(json)?;
        json.write_all(b"\"")
    }
}

impl ToJson for Card {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        json.write_all(self.json().as_bytes())
    }
}

impl ToJson for bool {}
impl ToJson for f64 {}
impl ToJson for str {}
impl ToJson for String {}
impl ToJson for HoldStatus {}
impl ToJson for MealPlan {}
impl ToJson for Penalty {}
impl ToJson for FxUsed {}
impl ToJson for BookingView {}
impl ToJson for MinimalBooking {}

/// Most are currency codes.
impl ToJson for CompactString {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        match *self.as_bytes() {
            [a @ b'A'..=b'Z', b @ b'A'..=b'Z', c @ b'A'..=b'Z'] => {
                json.write_all(&[b'"', a, b, c, b'"'])
            }
            _ => serde_json::to_writer(json, self).map_err(io::Error::from),
        }
    }
}

impl<T: ToJson> ToJson for Option<T> {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        match self {
            Some(value) => value.write_json(json),
            None => json.write_all(b"null"),
        }
    }
}

impl<T: ToJson> ToJson for Vec<T> {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        json.push(b'[');
        for (position, item) in self.iter().enumerate() {
            if position > 0 {
                json.push(b',');
            }
            item.write_json(json)?;
        }
        json.write_all(b"]")
    }
}

impl<Full: ToJson, Minimal: ToJson> ToJson for Preferred<Full, Minimal> {
    fn write_json(&self, json: &mut Vec<u8>) -> io::Result<()> {
        match self {
            Self::Full(view) => view.write_json(json),
            Self::Minimal(view) => view.write_json(json),
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::civil::LogTimeMs;
    use holdfast_engine::party::{Guests, Share};
    use holdfast_engine::zone::Zone;

    use super::*;

    fn money(amount: i64) -> Money {
        Money { amount, currency: "THB".into() }
    }

    /// With every optional field and two items in each list, or with none of these.
    fn hold(is_full: bool) -> HoldView {
        let count = if is_full { 2 } else { 0 };
        let text = |text: &str| is_full.then(|| text.to_owned());
        let at = Shown(Local::of(LogTimeMs(1_500), &Zone::find("Asia/Bangkok").unwrap()));
        let night = Shown(Night(20_000));
        let room_type_id = is_full.then_some(Shown(RoomTypeId(1)));
        let rate_plan_id = is_full.then_some(Shown(RatePlanId(u128::MAX)));
        let [extras, promo, room, service_charge, vat, provincial_fee, total] =
            [0, -1, 2, 3, 4, 5, i64::MAX].map(money);
        let amounts = Amounts { extras, promo, room, service_charge, vat, provincial_fee, total };
        let tier = TierView { until: at, penalty: Penalty::Nights(1), fee: money(6) };
        let quote = StayQuote {
            nights: vec![NightView { night, room: money(7), total: money(8) }; count],
            amounts: amounts.clone(),
            deposit: money(9),
            cancellation: vec![tier; count],
        };
        let lines = vec![LineQuote { room_type_id, rate_plan_id, quantity: 2, quote }];
        let line = LineView {
            room_type_id,
            rate_plan_id,
            quantity: 2,
            adults: 3,
            children_ages: vec![5; count],
            total: money(10),
            check_in: (count > 0).then_some(night),
            check_out: (count > 0).then_some(night),
        };
        HoldView {
            id: Shown(HoldId(2)),
            status: HoldStatus::AwaitingPayment,
            hotel_id: Shown(HotelId(3)),
            check_in: night,
            check_out: Shown(Night(20_002)),
            lines: vec![line],
            quote: QuoteView { lines, amounts, deposit: money(11), tax_version: 12 },
            balance_due_on: is_full.then_some(night),
            expires_at: at,
            extensions_left: 1,
            booking_id: text("bkg_1"),
            client_reference: text("\"ก\\\n"),
            promo_code: text("SONGKRAN"),
            block_id: text("blk_1"),
            channel: CompactString::new(if is_full { "A\"B" } else { "direct" }),
            complimentary: is_full,
            created_at: at,
        }
    }

    fn assert_like_serde(view: &impl ToJson) {
        let mut json = Vec::new();
        view.write_json(&mut json).unwrap();
        assert_eq!(String::from_utf8(json).unwrap(), serde_json::to_string(view).unwrap());
    }

    #[test]
    fn the_bytes_of_offers_are_those_of_serde() {
        let guests = Guests { adults: 2, children: [8, 5].into_iter().collect() };
        let party = [Share { rooms: 3, guests }];
        let fx = FxUsed { rate: "0.03".into(), date: "2027-01-04".into(), source: "ECB".into() };
        let offer = |is_full: bool| FoundOffer {
            room_type_id: Shown(RoomTypeId(1)),
            room_type_name: "\"ก\\\n",
            rate_plan_id: Shown(RatePlanId(2)),
            meal_plan: MealPlan::Breakfast,
            nights: 4,
            available: 5,
            party: &party,
            total: money(6),
            approx: is_full.then(|| money(7)),
            fx: is_full.then(|| Box::new(fx.clone())),
            no_rate: is_full,
            average_night: money(8),
            free_cancellation_until: is_full.then_some(hold(false).expires_at),
        };
        let offers = [Some(offer(true)), Some(offer(false)), None];
        let items = offers.map(|offer| AvailabilityItem { hotel_id: Shown(HotelId(3)), offer });
        assert_like_serde(&AvailabilityList { items: items.into() });
        assert_like_serde(&SearchPage {
            items: Vec::new(),
            total: 9,
            total_is_lower_bound: true,
            next_cursor: None,
        });
    }

    #[test]
    fn the_bytes_of_holds_are_those_of_serde() {
        let HoldView { id, status, expires_at, .. } = hold(false);
        let quote = MinimalQuote { total: money(1) };
        let minimal = Preferred::Minimal(MinimalHold { id, status, quote, expires_at });
        for view in [Preferred::Full(hold(true)), Preferred::Full(hold(false)), minimal] {
            assert_like_serde(&view);
        }
    }
}
