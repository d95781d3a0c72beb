//! The clauses of the laws, how often each was checked, and the first violation of each.

use std::collections::BTreeMap;

/// A clause that is checked less often does not count as exercised.
const CHECKS_MIN: u32 = 3;

macro_rules! laws {
    ($($name:ident: $text:literal,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Law { $($name,)* }

        const LAWS: &[(Law, &str)] = &[$((Law::$name, $text),)*];
    };
}

laws! {
    Sale: "free rooms are sold at today's price and conditions",
    AsRequested: "a room becomes what the request names",
    NumbersStay: "the other rooms keep their numbers, nights and guests",
    OwnLines: "a booking's own lines change nothing",
    PricesStay: "1: a night that is not named keeps its price",
    ConditionsStay: "1: a room keeps its policy, deposit and meals",
    BookingsStay: "1: nothing else reaches a booking",
    PromotionMinimum: "1: a stay below the minimum loses its discount, but costs no more",
    GivingUp: "2: giving up a room costs what cancelling it alone would",
    FeesAddUp: "2: a cancellation or no-show costs the fees of the rooms",
    FeeStaysDue: "2: no wish of the guest lowers a fee that is due",
    Retained: "2: a room costs its total or the fee that was due, less what staff waive",
    HotelRetainsNothing: "3: what the hotel takes away is refunded",
    HotelKeepsDiscount: "3: what the hotel leaves keeps its discount",
    HotelMove: "3: the hotel's move keeps the policy, and costs the lower price",
    GuestMove: "3: a guest's move takes the plan's conditions, also after the arrival",
    TodaysPrice: "3: other moves, added rooms and added nights have today's price",
    SmallerParty: "4: a smaller party never costs more",
    LargerParty: "4: a larger party adds at most today's difference",
    Supplements: "4: a guest leaves for the supplement paid, and joins for today's",
    ComingBack: "4: a guest who left without a refund comes back for nothing",
    PartyNeedsNoSale: "4: a party changes although its nights are not on sale",
    PastStays: "5: nights that are over do not change",
    LaterNights: "5: all later nights can change",
    MoveInHouse: "5: a guest in house can move",
    BlockChanges: "5: a booking from a block can change",
    WalkIn: "6: staff sell the running night until 06:00",
    RunningNight: "6: staff change the running night until 06:00",
    LateDesk: "6: staff check in or cancel until a booking is archived",
    OpenMoneyStays: "6: a booking with open money is not archived",
    Undo: "7: undo restores what was owed",
    Overrides: "8: staff can override restrictions",
    RestrictionsBind: "8: without an override, restrictions bind everybody",
    AgreedPrice: "8: an agreed price replaces the calendar's, and retains nothing new",
    AuditTrail: "8: the booking notes the initiator, an override and an agreed price",
    RoomCount: "8: the cells count the rooms of the bookings, and none is oversold",
    FixedDates: "9: a plan can fix the dates while a fee is due",
    QuotaOfChanges: "a guest's change adds no more than the quota",
    QuotaOfOffers: "a guest's offers from the waitlist hold no more than the quota",
    RoomsAddUp: "the rooms add up to the lines and to the total",
    Ledger: "every satang has one place",
    Codec: "a booking survives encoding and decoding",
    Verifier: "the verifier finds nothing",
}

#[derive(Default)]
pub struct Findings {
    pub seed: u64,
    pub step: u32,
    /// Set while a world waits for its upgrade, before which the laws do not hold.
    pub is_muted: bool,
    checks: BTreeMap<Law, u32>,
    /// The number of violations, and the first of them.
    violations: BTreeMap<Law, (u32, String)>,
}

impl Findings {
    pub fn check(&mut self, law: Law, holds: bool, detail: impl FnOnce() -> String) {
        if self.is_muted {
            return;
        }
        *self.checks.entry(law).or_default() += 1;
        if !holds {
            let first = || (0, format!("seed {}, step {}: {}", self.seed, self.step, detail()));
            self.violations.entry(law).or_insert_with(first).0 += 1;
        }
    }

    pub fn is_broken(&self, law: Law) -> bool {
        self.violations.contains_key(&law)
    }

    pub fn rarely_checked(&self) -> Vec<Law> {
        let laws = LAWS.iter().map(|entry| entry.0);
        laws.filter(|law| self.checks.get(law).is_none_or(|count| *count < CHECKS_MIN)).collect()
    }

    /// Empty if no law was broken.
    pub fn report(&self) -> String {
        let paragraphs = LAWS.iter().filter_map(|(law, text)| {
            let (count, first) = self.violations.get(law)?;
            let checks = self.checks[law];
            Some(format!("{law:?} ({text}) failed {count} of {checks} checks, first at {first}"))
        });
        paragraphs.collect::<Vec<_>>().join("\n\n")
    }
}
