//! The fields of a night: how the feed's values are put back, and how a line writes them.

use holdfast_api_types::calendar::past::NightValues;
use holdfast_engine::ari::{Change, Rules};
use holdfast_engine::rates::{CutOff, Dated, DatedRules, OccupancyPrices};
use holdfast_replication::feed::record::Setting;
use holdfast_replication::feed::record::Term::{self, *};

/// What lines write. Here the allotment includes the rooms that are out of order.
pub const OF_ROOM_TYPE: [Term; 5] = [Allotment, OutOfOrder, Overbook, RoomTypeClosed, HotelClosed];
pub const OF_PLAN: [Term; 12] = [
    Price,
    OccupancyPrices,
    MinStayArrival,
    MaxStayArrival,
    MinStayThrough,
    MaxStayThrough,
    Closed,
    ClosedToArrival,
    ClosedToDeparture,
    MinAdvance,
    MaxAdvance,
    CutOff,
];

pub fn is_of_plan(term: Term) -> bool {
    OF_PLAN.contains(&term)
}

pub const fn is_price(term: Term) -> bool {
    matches!(term, Price | OccupancyPrices)
}

pub fn set(night: &mut NightValues, term: Term, setting: &Setting) {
    let number = if let Setting::Number(number) = setting { *number } else { 0 };
    let flag = *setting == Setting::Flag(true);
    let NightValues { cell, word, .. } = night;
    match (term, setting) {
        (Price, Setting::Price(price)) => *word = word.with_price(*price),
        (Price, _) => *word = word.without_price(),
        (Allotment, _) => *cell = cell.with_allotment(number),
        (Overbook, _) => *cell = cell.with_overbook(number),
        (Blocked, _) => *cell = cell.with_blocked(number),
        (Held, _) => *cell = cell.with_held(number),
        (Sold, _) => *cell = cell.with_sold(number),
        (RoomTypeClosed, _) => *cell = cell.with_closed(flag),
        (HotelClosed, _) => *cell = cell.with_hotel_closed(flag),
        (OutOfOrder, _) => night.withdrawn = number,
        (OutOfOrderExcess, _) => night.excess = number,
        (MinStayArrival, _) => *word = word.with_min_stay_arrival(dated(setting, number as u8)),
        (MaxStayArrival, _) => *word = word.with_max_stay_arrival(dated(setting, number as u8)),
        (MinStayThrough, _) => *word = word.with_min_stay_through(dated(setting, number as u8)),
        (MaxStayThrough, _) => *word = word.with_max_stay_through(dated(setting, number as u8)),
        (Closed, _) => *word = word.with_closed(flag),
        (ClosedToArrival, _) => *word = word.with_closed_to_arrival(flag),
        (ClosedToDeparture, _) => *word = word.with_closed_to_departure(flag),
        (MinAdvance, _) => set_rule(night, |it| it.min_advance = dated(setting, number as u16)),
        (MaxAdvance, _) => set_rule(night, |it| it.max_advance = dated(setting, number as u16)),
        (CutOff, Setting::CutOff(cut)) => {
            set_rule(night, |it| {
                it.cut_off = Dated::Set(CutOff { days: cut.days, minute: cut.minute });
            });
        }
        (CutOff, Setting::Lifted) => set_rule(night, |it| it.cut_off = Dated::Lifted),
        (CutOff, _) => set_rule(night, |it| it.cut_off = Dated::Unset),
        (OccupancyPrices, Setting::Prices(prices)) => {
            let prices = OccupancyPrices::new(prices.iter().map(|it| (it.adults, it.price)));
            set_rule(night, |it| it.occupancy = prices.unwrap_or_default());
        }
        (OccupancyPrices | Unlisted, _) => {}
    }
}

fn dated<T>(setting: &Setting, value: T) -> Dated<T> {
    match setting {
        Setting::Unset => Dated::Unset,
        Setting::Lifted => Dated::Lifted,
        _ => Dated::Set(value),
    }
}

fn set_rule(night: &mut NightValues, set: impl FnOnce(&mut DatedRules)) {
    set(night.rules.get_or_insert_default());
    night.rules.take_if(|rules| rules.is_empty());
    night.word = night.word.with_overlaid(night.rules.is_some());
}

/// Whether lines would write the same for this field of both.
pub fn are_equal(term: Term, nights: [&NightValues; 2]) -> bool {
    let [one, other] = nights.map(|night| {
        let mut change = Change::default();
        write(term, night, &mut change);
        change
    });
    one == other
}

/// Lets a line write one field as the night has it.
pub fn write(term: Term, night: &NightValues, change: &mut Change) {
    let NightValues { cell, word, .. } = *night;
    let rules = || night.rules.as_deref().copied().unwrap_or_default();
    let clear = &mut change.clear;
    let mut stay = |limit, rule| own(limit, rule, clear).map(Option::unwrap_or_default);
    match term {
        Allotment => change.allotment = Some(night.given().rooms as u16),
        OutOfOrder => change.out_of_order = Some(night.given().out_of_order as u16),
        Overbook => change.overbook = Some(cell.overbook() as u8),
        RoomTypeClosed => change.closed = Some(cell.room_type_closed()),
        HotelClosed => change.closed = Some(cell.hotel_closed()),
        Price if word.price().is_none() => *clear = clear.with(Rules::PRICE),
        Price => change.price = word.price(),
        MinStayArrival => {
            change.min_stay_arrival = stay(word.min_stay_arrival(), Rules::MIN_STAY_ARRIVAL);
        }
        MaxStayArrival => {
            change.max_stay_arrival = stay(word.max_stay_arrival(), Rules::MAX_STAY_ARRIVAL);
        }
        MinStayThrough => {
            change.min_stay_through = stay(word.min_stay_through(), Rules::MIN_STAY_THROUGH);
        }
        MaxStayThrough => {
            change.max_stay_through = stay(word.max_stay_through(), Rules::MAX_STAY_THROUGH);
        }
        Closed => change.closed = Some(word.closed()),
        ClosedToArrival => change.closed_to_arrival = Some(word.closed_to_arrival()),
        ClosedToDeparture => change.closed_to_departure = Some(word.closed_to_departure()),
        MinAdvance => change.min_advance = own(rules().min_advance, Rules::MIN_ADVANCE, clear),
        MaxAdvance => change.max_advance = own(rules().max_advance, Rules::MAX_ADVANCE, clear),
        CutOff => change.cut_off = own(rules().cut_off, Rules::CUT_OFF, clear),
        OccupancyPrices => change.occupancy = Some(rules().occupancy),
        OutOfOrderExcess | Blocked | Held | Sold | Unlisted => {}
    }
}

/// What a night says about a rule. If it says nothing, the rule is cleared.
fn own<T: Copy>(dated: Dated<T>, rule: Rules, clear: &mut Rules) -> Option<Option<T>> {
    if dated.is_unset() {
        *clear = clear.with(rule);
    }
    (!dated.is_unset()).then(|| dated.over(None))
}
