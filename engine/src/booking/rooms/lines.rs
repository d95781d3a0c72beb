//! Converts between the lines of a booking and its rooms.
//!
//! A room whose guests move has a line for each room type. **Invariant**: the lines on which rooms
//! begin come first, so a list in the order of the lines has each room once before any repeats.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Conditions, RoomNight, Rooms, total};
use crate::booking::account::beyond;
use crate::catalogue::policy::Priced;
use crate::catalogue::{Deposit, Penalty};
use crate::civil::Night;
use crate::codec::PerNight;
use crate::hold::{Line, Links, Terms};
use crate::money::{Amount, split};
use crate::quote::runs::Run;
use crate::quote::{Breakdown, Parts, RoomQuote};
use crate::stay::by_age;

/// A line that is being put together.
struct Gathered {
    line: Line,
    /// Whether its rooms have moved here from another line.
    is_continued: bool,
    numbers: Vec<u16>,
    deposit: Amount,
    /// Of each tier of its policy.
    fees: Vec<Amount>,
}

impl Terms {
    /// The numbers of the rooms of each line. A room whose guests move is on several lines.
    #[must_use]
    pub fn room_numbers(&self) -> Vec<Vec<u16>> {
        let Some(rooms) = self.stored_rooms() else {
            let mut numbers = 1..u16::MAX;
            let of_line = |line: &Line| numbers.by_ref().take(line.quantity.into()).collect();
            return self.lines.iter().map(of_line).collect();
        };
        gather(rooms, self.check_in).into_iter().flatten().map(|it| it.numbers).collect()
    }

    /// The number of each room that is not given up, in the order of the lines.
    #[must_use]
    pub fn room_order(&self) -> Vec<u16> {
        let mut seen = BTreeSet::new();
        self.room_numbers().into_iter().flatten().filter(|number| seen.insert(*number)).collect()
    }

    pub(super) fn rooms_of_lines(&self) -> Vec<Rooms> {
        let mut all: Vec<Rooms> = Vec::with_capacity(self.lines.len());
        for (position, line) in self.lines.iter().enumerate() {
            let first = all.last().map_or(1, |rooms| rooms.numbers.end);
            let numbers = first..first.saturating_add(line.quantity);
            let mut nights = RoomNight::all_of(line);
            let supplements = self.links.iter().flat_map(|links| &links.supplements);
            for supplement in supplements.filter(|it| usize::from(it.line) == position) {
                let amounts = nights.iter_mut().zip(supplement.amounts.iter());
                for (night, amount) in amounts.filter(|(_, amount)| **amount > Amount::ZERO) {
                    night.supplements.push((supplement.occupant, *amount));
                }
            }
            all.push(Rooms {
                numbers: numbers.clone(),
                is_given_up: false,
                fee_floor: Amount::ZERO,
                check_in: self.check_in,
                adults: line.adults,
                children: by_age(&line.children).to_vec(),
                conditions: Conditions {
                    policy: Arc::clone(&line.policy),
                    deadlines: line.deadlines.clone(),
                    deposit: line.deposit,
                    date_changes: line.date_changes,
                    sold_with: numbers,
                },
                nights: PerNight(nights),
            });
        }
        all
    }

    /// These terms with other rooms. `None` on overflow, and if all are given up.
    pub(crate) fn with_rooms(&self, rooms: Vec<Rooms>) -> Option<Self> {
        let stays = rooms.iter().filter(|rooms| !rooms.is_given_up).map(Rooms::stay);
        let stay = stays.reduce(crate::stay::Stay::spanning)?;
        let lines =
            Vec::from_iter(gather(&rooms, stay.check_in)?.into_iter().map(Gathered::finish));
        let total = lines.iter().try_fold(Amount::ZERO, |sum, line| {
            sum.checked_add(line.quote.total.checked_mul(line.quantity.into())?)
        })?;
        let others = self.links.as_deref().cloned().unwrap_or_default();
        Some(Self {
            check_in: stay.check_in,
            check_out: stay.check_out,
            lines: lines.into(),
            total,
            links: Links { rooms, supplements: Vec::new(), ..others }.boxed(),
            basis: self.basis.clone(),
            ..*self
        })
    }
}

/// `None` on overflow.
fn gather(all: &[Rooms], check_in: Night) -> Option<Vec<Gathered>> {
    let mut lines: Vec<Gathered> = Vec::new();
    for rooms in all.iter().filter(|rooms| !rooms.is_given_up) {
        let Conditions { policy, deadlines, deposit, date_changes, .. } = &rooms.conditions;
        let mut deposits =
            spread(rooms, rooms.deposit_due(), matches!(deposit, Deposit::Nights(_)));
        let tiers = policy.tiers.iter().zip(deadlines);
        let mut fees = Vec::from_iter(tiers.map(|(tier, deadline)| {
            spread(rooms, rooms.policy_fee(*deadline), matches!(tier.penalty, Penalty::Nights(_)))
        }));
        for (stay, first, nights) in rooms.segments() {
            let line = Line {
                room_type: first.room_type,
                rate_plan: first.rate_plan,
                quantity: 0,
                adults: rooms.adults,
                children: by_age(&rooms.children),
                quote: quote_of(nights)?,
                policy: Arc::clone(policy),
                deposit: *deposit,
                deadlines: deadlines.clone(),
                delay: stay.check_in.0.checked_sub(check_in.0)?,
                meals: first.meals,
                date_changes: *date_changes,
                is_agreed: nights.iter().any(|night| night.is_agreed),
            };
            let is_continued = stay.check_in != rooms.check_in;
            let is_alike =
                |it: &Gathered| it.is_continued == is_continued && it.line.is_alike(&line);
            let position = lines.iter().position(is_alike).unwrap_or(lines.len());
            if position == lines.len() {
                let fees = vec![Amount::ZERO; fees.len()];
                lines.push(Gathered {
                    line,
                    is_continued,
                    numbers: Vec::new(),
                    deposit: Amount::ZERO,
                    fees,
                });
            }
            let gathered = lines.get_mut(position)?;
            gathered.line.quantity = gathered.line.quantity.checked_add(rooms.count())?;
            gathered.numbers.extend(rooms.numbers.clone());
            gathered.deposit = gathered.deposit.checked_add(deposits.next()?)?;
            for (sum, of_tier) in gathered.fees.iter_mut().zip(&mut fees) {
                *sum = sum.checked_add(of_tier.next()?)?;
            }
        }
    }
    lines.sort_by_key(|it| it.is_continued);
    Some(lines)
}

/// Divides a fee or deposit among the segments of rooms: from the first night on, or else by price.
fn spread(
    rooms: &Rooms,
    mut amount: Amount,
    is_for_first_nights: bool,
) -> std::vec::IntoIter<Amount> {
    let of_all = |nights: &[RoomNight]| total(nights.iter()).saturating_mul(rooms.count().into());
    let mut shares: Vec<_> = rooms.segments().map(|(_, _, nights)| of_all(nights)).collect();
    if !is_for_first_nights {
        return split(amount, &shares).unwrap_or_default().into_iter();
    }
    for share in &mut shares {
        *share = amount.min(*share);
        amount = beyond(amount, *share);
    }
    shares.into_iter()
}

impl Gathered {
    /// Where the line's own rule would give another amount than its rooms owe, it names the amount.
    fn finish(self) -> Line {
        let mut line = self.line;
        if line.deposit_due() != self.deposit {
            line.deposit = Deposit::Fixed(self.deposit);
        }
        let nightly = line.nightly_total();
        let priced = Priced { total: line.total(), nightly: &nightly };
        for (position, (deadline, fee)) in line.deadlines.iter().zip(self.fees).enumerate() {
            if line.policy.fee(priced, *deadline, &line.deadlines) != fee
                && let Some(tier) = Arc::make_mut(&mut line.policy).tiers.get_mut(position)
            {
                tier.penalty = Penalty::Fixed(fee);
            }
        }
        line
    }
}

/// A quote that gives each night exactly its parts. Its listed prices have the basis of the first.
fn quote_of(nights: &[RoomNight]) -> Option<RoomQuote> {
    let inclusive = nights.first()?.inclusive;
    let sum = |nights: &[RoomNight]| {
        nights.iter().try_fold(Parts::default(), |sum, it| sum.plus(it.parts))
    };
    let run = |equal: &[RoomNight]| {
        let nights = equal.len().try_into().ok()?;
        Some(Run { nights, taxes: equal.first()?.taxes?, parts: sum(equal)? })
    };
    let runs =
        nights.chunk_by(|a, b| (a.taxes, a.parts, a.discount) == (b.taxes, b.parts, b.discount));
    let listed = |night: &RoomNight| night.parts.on_basis(inclusive).saturating_add(night.discount);
    let has_extras = nights.iter().any(|night| night.extra > Amount::ZERO);
    let nightly = Breakdown {
        prices: nights.iter().map(|night| beyond(listed(night), night.extra)).collect(),
        extras: nights.iter().filter(|_| has_extras).map(|it| it.extra.min(listed(it))).collect(),
        inclusive,
        runs: runs.map(run).collect::<Option<_>>()?,
        ..Breakdown::default()
    };
    let discounts = nights.iter().map(|night| night.discount);
    let discount = Amount::checked_sum(discounts.clone())?;
    let Parts { room, service, vat, fee, total } = sum(nights)?;
    let quote = RoomQuote { nightly: nightly.into(), discount, room, service, vat, fee, total };
    Some(quote.with_discounts(discounts.collect()))
}
